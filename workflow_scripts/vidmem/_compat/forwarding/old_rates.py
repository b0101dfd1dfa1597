"""The table of rates that releases up to 0.3.0 published. The prices of old_estimate.py need its entries for each rule."""

from __future__ import annotations

from pathlib import Path

from ..._config.schema import Config
from ..._workflow.estimate import rates

FILE = Path(__file__).with_name("old_rates.yaml")


def load_rates(device: str, path: Path | str = FILE) -> list[rates.Rate]:
    """The rates of a device, by default from that table."""
    return rates.load_rates(device, path)


def rates_by_class(results: Path, config: Config, device: str) -> dict[str, list[rates.Rate]]:
    """Today's rates, followed by those of that table."""
    known = rates.rates_by_class(results, config, device)
    return {"cpu": known["cpu"] + load_rates("cpu"), "gpu": known["gpu"] + load_rates(device)}

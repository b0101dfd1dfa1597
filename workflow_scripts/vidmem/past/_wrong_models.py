"""Samples that a release made with another model than the configured one. They take hours, so the user decides."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

MARK = "loaded_whole"
"""Key in the provenance of samples whose model a release would have loaded wrongly, and that were made since."""
RULES = "generate_clips probe_guidance mitigate_clips"


def fault_of(model: Mapping[str, Any]) -> str:
    """What a release may have got wrong of a model, by its keys; '' for nothing."""
    half, pipeline, adapters = model["dtype"] != "float32", model["pipeline"], model.get("adapters") or []
    faults = {
        "in half precision adapters lost their scale, and only the last one acted":
            half and (len(adapters) > 1 or any(one["scale"] != 1 for one in adapters)),
        "its autoencoder ran in half precision": half and pipeline.startswith(("Wan", "SkyReels")),
        "an adapter may have landed in the wrong expert, or lost its text encoder":
            adapters and pipeline.startswith(("Wan", "Flux")),
        "a trained text encoder may have lost its projection":
            any(name.startswith("text_encoder") for name in model.get("components", ())),
    }  # fmt: skip
    return next((fault for fault, holds in faults.items() if holds), "")


def mark_of(model: Mapping[str, Any]) -> dict[str, bool]:
    """What the provenance of a new sample says."""
    return {MARK: True} if fault_of(model) else {}


def wrong_samples(config: Mapping[str, Any], command: str) -> Iterator[str]:
    """A line for each model of which such samples are stored. `command` runs the audit."""
    for name, model in config["models"].items():
        tables = Path("results", config["run"], "data", f"generated-{name}").glob("*.clips.parquet")
        if model["kind"] == "diffusers" and (fault := fault_of(model)) and any(map(_is_unmarked, tables)):
            yield f"The samples of {name} are of an earlier version: {fault}. Make them again: {command} --forcerun {RULES}"


def _is_unmarked(table: Path) -> bool:
    import pyarrow.parquet

    try:
        told = pyarrow.parquet.read_table(table, columns=["provenance"])["provenance"].to_pylist()
    except (OSError, ValueError):  # the run names a damaged file
        return False
    return any('"pipeline"' in one and f'"{MARK}"' not in one for one in told)

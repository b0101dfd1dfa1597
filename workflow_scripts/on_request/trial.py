"""Generate one real sample of each model at few steps, and write its time and peak memory. Fail if a model makes none."""

import os
from pathlib import Path
from typing import Any

from vidmem._base.machine.devices import torch_device
from vidmem._workflow.estimate.fitted_models import claim_for_models


def trial(records: list[str], config: dict, device: str, threads: int, destination: Path) -> int:
    """Write the page and return the exit status."""
    import torch

    from vidmem._base.store import save_json, save_text
    from vidmem._config.audit import Audit
    from vidmem._models.generation.trial import trial_text, tried
    from vidmem._models.saved_files import with_commits

    torch.set_num_threads(threads)
    models = zip(Audit(config).asked.items(), records, strict=True)
    found = {name: tried(with_commits(model, record), config["seed"], device) for (name, model), record in models}
    save_json(destination.with_suffix(".json"), found)
    save_text(destination.with_suffix(".txt"), trial_text(found, device))
    return int(any(one["status"] != "ok" for one in found.values()))


if "snakemake" in globals():
    from vidmem._base.logs import save_status, start_logging

    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    config = snakemake.config
    device = torch_device(claim_for_models(snakemake, only_generates=True))
    page = Path("results", config["run"], "trial")
    save_status(snakemake.log[0], trial(snakemake.input.records, config, device, snakemake.threads, page))

"""Are the replays that the mitigations of an audit removed gone, or only hidden?"""

import os
from pathlib import Path

from vidmem._workflow.estimate.fitted_models import claim_for_models


def hidden(inputs, config: dict, device, threads: int, destination: Path) -> None:
    import torch

    from vidmem._audit.extract.descriptors import describer, preset_named
    from vidmem._config.audit import Audit
    from vidmem._report.exhibits.run import Run
    from vidmem._tools.mitigation.hidden import challenge, write_answer

    torch.set_num_threads(threads)
    for old in (destination.with_suffix(".csv"), destination.with_suffix(".txt")):  # a failure must not leave an older answer
        old.unlink(missing_ok=True)
    run, audit, found = Run(destination.parent, inputs.run, [], config), Audit(config), {}
    for name, plan in config["mitigations"].items():
        preset = preset_named(audit.preset_of(f"generated-{plan['model']}"))
        found[name] = challenge(run, config, name, describer(preset, inputs.weights, threads), device)
    write_answer(found, run.interval, destination)


if "snakemake" in globals():
    from vidmem._base.logs import start_logging

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    config = snakemake.config
    claimed = claim_for_models(snakemake)
    hidden(snakemake.input, config, claimed, snakemake.threads, Path("results", config["run"], "hidden"))

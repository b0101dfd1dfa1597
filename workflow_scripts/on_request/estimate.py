"""Estimate the cost of the configured audit from its configuration and lists, at measured rates. No stage is run."""

from pathlib import Path

from vidmem._base.logs import start_logging
from vidmem._base.store import save_json
from vidmem._workflow.estimate.cost import estimate_audit
from vidmem._workflow.estimate.dry_run import plan_jobs
from vidmem._workflow.estimate.output import estimate_record, estimate_text


def estimate(
    python: str, snakefile: str, config: dict, destination: str, of_folders: bool = False, on_cluster: bool = False
) -> str:
    jobs, to_do = plan_jobs(python, snakefile, config, of_folders)
    found = estimate_audit(config, jobs, to_do, Path("results"), on_cluster=on_cluster)
    save_json(destination, estimate_record(found))
    return f"{estimate_text(found)}\n\nThe same as JSON: {destination}"


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    text = estimate(params.python, params.snakefile, params.config, params.destination, params.of_folders, params.on_cluster)
    print(text, flush=True)

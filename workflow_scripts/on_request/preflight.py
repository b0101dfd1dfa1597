"""Write a page of everything that the configured audit needs, and whether it is here. Fail if something is missing."""

from pathlib import Path

from vidmem._base.code_location import workflow_folder
from vidmem._base.logs import save_status, start_logging
from vidmem._base.store import save_json, save_text
from vidmem._models.saved_files import hub_cache
from vidmem._workflow.preflight.job_needs import Site, job_needs
from vidmem._workflow.preflight.page import audit_needs, lacking, preflight_record, preflight_text


def preflight(
    config: dict, command: str, scripts: Path | None, results: Path, site: Site | None = None, cluster: str = ""
) -> bool:
    """Write the page and return whether nothing is missing."""
    site = site or Site()
    needs = audit_needs(config, results, hub_cache(), command, scripts, bool(site.executor)) + job_needs(config, site)
    save_json(results / config["run"] / "preflight.json", preflight_record(config["run"], needs))
    save_text(results / config["run"] / "preflight.txt", preflight_text(config["run"], needs, command, cluster) + "\n")
    return not lacking(needs)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    scripts = workflow_folder() / "workflow_scripts" if params.packaged else None
    is_complete = preflight(params.config, params.command, scripts, Path("results"), Site(**params.site), params.cluster)
    save_status(snakemake.log[0], int(not is_complete))

"""The stage of `vidmem preflight`; see _run/opened.py."""

from __future__ import annotations

from ..._base.code_location import workflow_folder
from ..._base.store import save_json, save_text
from ..._models.saved_files import hub_cache
from ..._run import paths
from ..._run.opened import OpenRun
from .job_needs import Site, job_needs
from .page import audit_needs, lacking, preflight_record, preflight_text


def preflight(run: OpenRun) -> int:
    """Write a page of everything that the audit needs. Return the exit status: 0 if nothing is missing."""
    config = run.parameters["config"]
    command = run.parameters["command"]
    site = Site(**run.parameters["site"])
    scripts = workflow_folder() / "workflow_scripts" if run.parameters["packaged"] else None
    needs = audit_needs(config, paths.RESULTS, hub_cache(), command, scripts, bool(site.executor)) + job_needs(config, site)
    save_json(run.path(paths.PREFLIGHT, ending="json"), preflight_record(run.audit.run, needs))
    text = preflight_text(run.audit.run, needs, command, run.parameters["cluster"])
    save_text(run.path(paths.PREFLIGHT, ending="txt"), text + "\n")
    return 1 if lacking(needs) else 0

"""The stage of `vidmem estimate`; see _run/opened.py."""

from __future__ import annotations

from ..._base.store import save_json
from ..._run import paths
from ..._run.opened import OpenRun
from .cost import estimate_audit
from .dry_run import plan_jobs
from .output import estimate_record, estimate_text


def estimate(run: OpenRun) -> None:
    """Print the cost of the audit at measured rates, and save it as JSON."""
    parameters = run.parameters
    config = parameters["config"]
    jobs, to_do = plan_jobs(parameters["python"], parameters["snakefile"], config, parameters["of_folders"])
    cost = estimate_audit(config, jobs, to_do, paths.RESULTS, on_cluster=parameters["on_cluster"])
    save_json(parameters["destination"], estimate_record(cost))
    print(f"{estimate_text(cost)}\n\nThe same as JSON: {parameters['destination']}", flush=True)

"""The `threads` and `resources` of the rules, on this machine and on a cluster."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..._base.machine.gpu_driver import visible_gpus
from ..._config.audit import Audit
from ..._config.schema import Config
from ..sizing.costs import CostModel, Wildcards
from ..sizing.gpus import NO_GPUS, Gpus
from ..sizing.requests import Requests
from ..sizing.table import costs_of
from ..snakemake_internals.invocation import Invocation


def gpus_of_run(config: Config, invocation: Invocation) -> Gpus:
    """The GPUs that a run may use: those of this machine or of a cluster, as far as --resources gpu=N allows."""
    limit = invocation.gpu_limit
    if config.get("device") in ("cpu", "mps") or limit == 0:
        return NO_GPUS
    if invocation.is_for_cluster:
        return Gpus(limit or 0, on_cluster=True)
    present = len(visible_gpus())
    return Gpus(min(present, limit or present))


class JobSizes:
    """What the jobs of an audit ask for. It follows from the row of their rule in sizing/costs.yaml."""

    def __init__(self, audit: Audit, invocation: Invocation) -> None:
        self._config = audit.config
        self._invocation = invocation
        costs = CostModel(audit, own_environments=invocation.deploys_software)
        self._requests = Requests(costs, invocation.default_resources())
        most_jobs = max(len(audit.shards), len(audit.sample_shards) * len([*audit.models, *audit.inversions]))
        self._busy_gpus = min(gpus_of_run(audit.config, invocation).number, most_jobs)

    def resources_of(self, rule: str) -> dict[str, int | str | Callable[..., int]]:
        """GPUs, memory and time of a rule's jobs."""
        return self._requests.resources(rule)

    def threads_of(self, rule: str, locally: int | None = None) -> Callable[[Wildcards], int]:
        """Threads of a rule's jobs: on a cluster those that their work needs, and else `locally`.

        Without `locally`, a job gets the same here as on a cluster, as far as --cores allows.
        A job that holds a GPU of this machine gets that GPU's share of the cores instead, so that no other GPU waits for one.
        """

        def threads(wildcards: Wildcards) -> int:
            if self._invocation.is_for_cluster:
                return self._requests.threads(rule, wildcards)
            if self._busy_gpus and self._requests.model.holds_gpu(rule):
                # A diffusion model needs no decoders, so it leaves half of the share to the jobs without a GPU.
                return self.share_of_cores(self._busy_gpus * (2 if "model" in costs_of(rule).gpu else 1))
            return locally or self._requests.threads(rule, wildcards)

        return threads

    def share_of_cores(self, jobs: int | None = None) -> int:
        """Threads of each of `jobs` jobs that fill the machine together; by default there is one job for each shard."""
        at_once = self._config["shards"] if jobs is None else jobs
        return max(1, (self._invocation.cores or 1) // max(1, at_once))

    def site(self, wildcards: Wildcards) -> dict[str, Any]:
        """Where the jobs will run, and with which limits: the fields of the preflight's Site."""
        invocation = self._invocation
        return {
            "executor": "" if invocation.is_local else invocation.executor,
            "default_resources": invocation.default_resources(),
            "rule_settings": invocation.rule_settings(),
            "limits": invocation.limits(),
            "deploys_software": invocation.deploys_software,
        }

"""Whether the jobs of a run can use a GPU, which decides their conda environment and how they search."""

from __future__ import annotations

from ..._base.machine.gpu_driver import visible_gpus
from ..._config.schema import Config
from ..sizing.gpus import why_on_cpu
from .configuration import tell
from .context import Run


def may_get_gpu(run: Run) -> bool:
    """Whether a job may get a GPU. The nodes of a cluster may have some although this machine has none."""
    return run.config["device"] != "cpu" and (run.invocation.is_for_cluster or bool(visible_gpus()))


def search_settings(run: Run) -> Config:
    """The section `search`. If FAISS cannot search this index on a GPU, the CPU does it, and the user is told."""
    reason = why_on_cpu(run.config["search"], run.invocation.deploys_software)
    if reason and run.invocation.is_main_process:
        tell([f"search.gpu: the index is searched on the CPU, and no GPU is reserved for that: {reason}."])
    return run.config["search"] | ({"gpu": False} if reason else {})

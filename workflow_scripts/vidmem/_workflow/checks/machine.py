"""Whether this machine can run the due jobs: its packages and its GPUs."""

from __future__ import annotations

import sys

from ..._base.machine.gpu_driver import gpu_memory, visible_gpus
from ..._base.where import ConfigKey
from ..._config.audit import MODEL_RULES
from ...errors import VidmemError
from ..run.context import Run
from ..run.rule_groups import FOOTAGE_READING
from ..snakemake_internals.directives import UNMET_NEED, refusal, refusing
from .models import models_of
from .unmet import Errors


def check_installed(run: Run) -> None:
    """Stop a run that needs what the light install lacks. With conda, jobs bring their own packages."""
    from ..._base.machine.installed import require

    if run.invocation.deploys_software:
        return
    due = run.plan.due_rules()
    kinds = {source["kind"] for name in run.audit.read for source in run.config["corpora"][name]["sources"]}
    with refusing(UNMET_NEED):
        if due & {*MODEL_RULES, "convert_model", "train_model", "train_autoencoder", "trial", "collection", "hidden"}:
            require("this run loads a model; an audit of --training and --generated does not")
        if due & {*FOOTAGE_READING, "find"}:
            require(ConfigKey("descriptors.preset"), ("torch",) * bool(run.audit.descriptor_gpus))
            require(ConfigKey("flow.estimator"), ("torch",) * bool(run.audit.flow_weights))
        if due & {*FOOTAGE_READING, "find", "estimate"}:
            require("a source of the kind gameplay, as in the built-in example", ("ale_py",) * ("gameplay" in kinds))
        require(ConfigKey("search.gpu"), ("torch",) * run.config["search"]["gpu"])


def check_gpus(run: Run) -> None:
    """Hide the GPUs that are full or of no use to torch from the jobs of a local run, and say why."""
    from ..._base.machine.devices import hide_unusable_or_full

    device = run.config["device"]
    if device == "cpu" or not run.invocation.is_local or run.invocation.deploys_software or not visible_gpus():
        return  # a job on another machine, or with another torch, checks its own GPU
    computes = any(job.resources.get("gpu", 0) for job in run.plan.due())
    if not (computes or run.plan.due_rules() & {"preflight", "estimate"}):
        return
    if fault := hide_unusable_or_full():
        if computes and device == "cuda" and not visible_gpus():
            error = VidmemError("a GPU, as device: cuda asks", fault, ConfigKey("device"), "device: auto takes the CPU")
            raise refusal(UNMET_NEED, error)
        taken = "the other GPUs" if visible_gpus() else "the CPU" if device == "auto" else "no GPU"
        run.invocation.warn(f"This run takes {taken}, because {fault}")


def missing_gpu(run: Run) -> Errors:
    """An error if a model is to run on a kind of GPU that this machine lacks."""
    device = run.config["device"]
    rules = sorted({job.rule_name for job in run.plan.due() if models_of(run.config, job)})
    if rules and device == "mps" and sys.platform != "darwin":
        return {"device": VidmemError("a Mac, as device: mps asks", sys.platform, ConfigKey("device"), "device: auto")}
    if rules and device == "cuda" and run.invocation.is_local and not gpu_memory():
        where = ConfigKey(f"device ({', '.join(rules)})")
        return {"device": VidmemError("a GPU, as device: cuda asks", "none here", where, "device: cpu or auto")}
    return {}

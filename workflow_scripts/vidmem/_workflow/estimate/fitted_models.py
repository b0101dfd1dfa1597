"""Fit the models of a configuration to a device: for the line before the first job, and again in each job on its own GPU."""

from __future__ import annotations

import os
from collections.abc import Iterable
from contextlib import suppress

from ..._base.logs import LOGGER
from ..._base.machine.devices import Device, claim_device, claim_for_generation, claimed_memory, torch_device
from ..._config.audit import Audit
from ..._config.schema import Config
from ..._invmm.planning.cost import inversion_cost
from ..._models.fitting.choice import Loading, configured_loading, loading_line
from ..._models.fitting.generation import PLACED_BY_OTHERS, Generation, is_placed_by_others
from ..._models.fitting.machines import UNSEEN_GPU, Machine, machine_of
from ..._models.saved_files import find_model, hub_cache, parameter_counts, with_commits
from ..._run import paths
from ..._run.opened import OpenRun
from ...errors import VidmemError

NAMES = "{names}"
"""Stands in a line for the models that it is about."""


def fit_model(config: Config, name: str, machine: Machine) -> tuple[str, str]:
    """The offload of a model or an inversion on a device, and the line that says how it is loaded, with NAMES in it."""
    audit = Audit(config)
    model = with_commits(audit.model(name), audit.path(paths.MODEL_RECORD, model=name))
    stated = configured_loading(config, name)
    loading = Loading(**stated)
    if model.get("function"):
        return loading.offload, f"Loading {NAMES} on {machine.name}, as its function builds it."
    folder = find_model(model["path"], model["revision"], hub_cache())
    counts: dict[str, int] = {}
    with suppress(VidmemError, OSError):  # the checks and the job say what is wrong with the files
        counts = parameter_counts(folder, model["variant"]) if folder else {}
    if folder is None or not counts:
        is_open = "offload" not in stated and machine.device == "cuda"
        advice = "Its weights are not here yet; a job offloads them if they do not fit." if is_open else ""
        return loading.offload, loading_line(NAMES, loading, machine, advice=advice)
    if is_placed_by_others(model, folder):
        return loading.offload, loading_line(NAMES, loading, machine, advice=PLACED_BY_OTHERS)
    if name in config["inversions"] and (cost := inversion_cost(model, folder, counts, machine, stated)):
        return cost.offload, cost.line(NAMES)
    generation = Generation(model, folder, counts, machine)
    loading = generation.choose(stated)
    return loading.offload, generation.line(NAMES, loading, "dtype:")


def loading_lines(config: Config, names: Iterable[str], machine: Machine) -> list[str]:
    """How some models are loaded. Models share a line if they are loaded alike."""
    models: dict[str, list[str]] = {}
    for name in names:
        models.setdefault(fit_model(config, name, machine)[1], []).append(name)
    return [line.replace(NAMES, ", ".join(alike)) for line, alike in models.items()]


def claim_for_models(run: OpenRun, *names: str, only_generates: bool = False) -> Device:
    """Claim the device of a job, and set the offload of its models in `run.config` so that they fit. Errors: see claim_device.

    It also takes the hub offline. Call it before torch or the hub is imported, because they read the environment only once.

    Args:
        names: its models or inversions; by default all models that generate here.
        only_generates: whether the GPU of a Mac will do.
    """
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    config = run.config
    claim = claim_for_generation if only_generates else claim_device
    device = claim(config["device"], run.job.gpus if run.job else 0)
    if torch_device(device) != "cuda":
        return device
    audit = run.audit
    memory = claimed_memory()
    machine = Machine("cuda", memory, "this GPU") if memory else machine_of("cuda", UNSEEN_GPU)
    for name in names or audit.prompted:
        offload, line = fit_model(config, name, machine)
        LOGGER.info("%s", line.replace(NAMES, name))
        if offload != "none":
            audit.model(name)["offload"] = offload
    return device

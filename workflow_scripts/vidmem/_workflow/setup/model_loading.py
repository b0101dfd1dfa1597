"""Choose how the model of `vidmem audit --model` is loaded, as keys of the configuration that the command writes."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..._base.machine.devices import hide_unusable_or_full
from ..._base.machine.gpu_driver import visible_gpus
from ..._config.executor import submits_jobs
from ..._config.schema import Config
from ..._models.built_sizes import count_parameters
from ...errors import VidmemError
from ..loading.choice import Loading, loading_line, stated_loading
from ..loading.generation import Generation, is_placed_by_others
from ..loading.machines import UNSEEN_GPU, Machine, machine_of_run
from .saved_model import settings_of_model

USUAL_BATCH = 4
"""As in the schema."""


def machine_of_command(device: str, others: Sequence[str]) -> Machine:
    """Where a command loads its model. `device` is that of its configuration, and `others` are its options for Snakemake."""
    words = [word.removeprefix("--config=").removeprefix("--resources=") for word in others]
    device = next((word.removeprefix("device=") for word in reversed(words) if word.startswith("device=")), device)
    may_use_gpus = device != "cpu" and "gpu=0" not in words
    on_cluster = submits_jobs(others)
    if may_use_gpus and not on_cluster and visible_gpus() and (fault := hide_unusable_or_full()):
        print(f"A GPU is left out, because {fault}", file=sys.stderr)
    return machine_of_run(device, may_use_gpus, on_cluster)


def fitted_entry(place: str, entry: Config, stored: Config, samples: Path, machine: Machine) -> Config:
    """The entry of a model, with the keys that make it fit a device where their defaults do not. Prints how it is loaded.

    Args:
        place: the value of --model.
        entry: its keys, with the user's options and edits.
        stored: its keys in the last run; {} if there was none.
        samples: the folder of its samples.

    Raises:
        VidmemError: an offload is stated, and there is no GPU.
    """
    has_samples = bool(stored) and any(samples.glob("**/*.npy"))
    stated = stated_loading(entry)
    if stated.get("offload", "none") != "none" and machine.device == "cpu" and not has_samples:
        raise VidmemError("a GPU to offload from", "none", "the option offload", "leave it out, or plan with --device cuda")
    if "function" in entry:
        print(f"Loading {entry['label']} on {machine.name}, as its function builds it.", file=sys.stderr)
        return entry
    kept = _kept_loading(entry, stored) if has_samples else {}
    folder = settings_of_model(place)
    if is_placed_by_others(entry, folder):
        loading = Loading(**kept | stated)
        print(
            loading_line(entry["label"], loading, machine, advice="It is quantized, or diffusers places it."), file=sys.stderr
        )
        return _with_loading(entry, loading)
    generation = Generation(entry, folder, count_parameters(folder), machine)
    loading = generation.choose(kept | stated)
    print(generation.line(entry["label"], loading, "--dtype"), file=sys.stderr)
    if machine == UNSEEN_GPU:  # each job chooses the offload for the GPU that it gets
        loading = loading._replace(offload="none")
    # The last bits of a sample depend on its batch, so a run that goes on keeps that, too.
    batch = stored.get("batch", USUAL_BATCH) if "tiling" in kept else generation.largest_batch(loading, USUAL_BATCH)
    fitted = _with_loading(entry, loading)
    return fitted if batch == USUAL_BATCH or "batch" in entry else fitted | {"batch": batch}


def _kept_loading(entry: Config, stored: Config) -> dict[str, Any]:
    """The fields of Loading that stored samples depend on. At another size or format all are made again, and may need tiles."""
    former = Loading(**stated_loading(stored))
    is_same = entry.get("dtype", former.dtype) == former.dtype and all(
        entry[key] == stored.get(key) for key in ("size", "frames")
    )
    return {"dtype": former.dtype} | ({"tiling": former.tiling} if is_same else {})


def _with_loading(entry: Config, loading: Loading) -> Config:
    keys = {key: getattr(loading, key) for key in ("dtype", "offload") if getattr(loading, key) != getattr(Loading(), key)}
    if loading.tiling:
        keys["vae"] = entry.get("vae", {}) | {"tiling": True}
    return entry | keys

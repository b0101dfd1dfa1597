"""Choose how the model of `vidmem audit --model` is loaded, as keys of the configuration that the command writes."""

from __future__ import annotations

import os
import sys
from argparse import Namespace
from collections.abc import Sequence
from contextlib import suppress
from copy import deepcopy
from dataclasses import replace
from pathlib import Path
from typing import Any

import yaml

from ..._base.code_location import workflow_folder
from ..._base.json_objects import section
from ..._base.machine.devices import hide_unusable_or_full
from ..._base.machine.gpu_driver import visible_gpus
from ..._config.executor import deploys_software, gpu_limit, submits_jobs
from ..._config.first_look import is_of_folders
from ..._config.schema import Config, load_schema
from ..._config.strict_yaml import read_strictly
from ..._config.typed_settings import type_settings
from ..._models.built_sizes import count_parameters
from ..._models.fitting.choice import Loading, loading_line, stated_loading
from ..._models.fitting.generation import PLACED_BY_OTHERS, Generation, is_placed_by_others
from ..._models.fitting.machines import H100, UNSEEN_GPU, Machine, machine_of_run
from ..._run.record import folder_of, read_record
from ...errors import VidmemError
from .saved_model import settings_of_model
from .user_edits import Key, check_written, flat_values, has_samples, set_values

USUAL_BATCH = 4
"""As in the schema."""


def loading_keys(given: Namespace, others: Sequence[str], name: str, settings: Config, stored: Config) -> dict[Key, Any]:
    """The keys that make the model of --model fit its device, where their defaults do not. Prints how it is loaded.

    Args:
        others: the options for Snakemake.
        name: the name of the model.
        settings: the new configuration, with the user's options and edits.
        stored: that of the last command; {} if there was none.

    Raises:
        VidmemError: a wrong value, or an offload without a GPU.
    """
    config = _with_overrides(settings, getattr(given, "configurations", ()), others)
    entry = config["models"][name]
    machine = _machine_of(config.get("device", "auto"), others)
    former = _keys_of_samples(stored, name)
    if given.offload not in (None, "none") and machine.device == "cpu" and not former:
        raise VidmemError("a GPU to offload from", "none", "--offload", "leave it out, or plan with --device cuda")
    if "function" in entry:
        print(f"Loading {name} on {machine.name}, as its function builds it.", file=sys.stderr)
        return {}
    if not former and not given.steps and given.guidance is None and entry.keys() >= {"steps", "guidance"}:
        sampling = f"{entry['steps']} steps at a guidance scale of {entry['guidance']:g}"
        print(f"A sample takes {sampling}. For a Turbo or LCM model, state --steps and --guidance.", file=sys.stderr)
    # The keys hold whether the run's own file has them, or --config adds them.
    kept = _kept_loading(settings["models"][name], former) | _kept_loading(entry, former) if former else {}
    loading, batch = _fit(name, entry, settings_of_model(given.model), kept, machine)
    if "tiling" in kept:  # the last bits of a sample depend on its batch, so a run that goes on keeps that, too
        batch = former.get("batch", USUAL_BATCH)
    chosen = _as_keys(loading, batch).items() - _as_keys(Loading(), USUAL_BATCH).items()
    return {("models", name, *key): value for key, value in sorted(chosen) if key not in flat_values(entry)}


def _as_keys(loading: Loading, batch: int) -> dict[Key, Any]:
    return flat_values({"dtype": loading.dtype, "offload": loading.offload, "vae": {"tiling": loading.tiling}, "batch": batch})


def _with_overrides(settings: Config, files: Sequence[str], others: Sequence[str]) -> Config:
    """A checked copy of some settings, with what further files and --config say of their models and their device."""
    overrides = [read_strictly(file) or {} for file in files if os.path.isfile(file) and not is_of_folders(file)]
    overrides.append(_after_config(others))
    config = deepcopy(settings)
    wanted = [("device",), *(("models", name) for name in settings["models"])]
    for override in overrides:
        set_values(config, {key: value for key, value in flat_values(section(override)).items() if key[:2] in wanted})
    check_written(config)
    return config


def _after_config(others: Sequence[str]) -> Config:
    """The values of `models` and `device` after --config, read as Snakemake and then the workflow read them."""
    values: Config = {}
    for word in others:
        key, _, text = word.removeprefix("--config=").partition("=")
        if text and key in ("models", "device"):
            with suppress(yaml.YAMLError):  # Snakemake reports it
                values[key] = yaml.load(text, yaml.BaseLoader)  # noqa: S506 (it builds only texts, lists and mappings)
    type_settings(values, deepcopy(values), load_schema(workflow_folder() / "rules/schemas/config.schema.yaml"))
    return values


def _machine_of(device: str, others: Sequence[str]) -> Machine:
    may_use_gpus = device != "cpu" and gpu_limit(others) != 0
    on_cluster = submits_jobs(others)
    has_own_torch = not on_cluster and not deploys_software(others)
    if may_use_gpus and has_own_torch and visible_gpus() and (fault := hide_unusable_or_full()):
        print(f"A GPU is left out, because {fault}", file=sys.stderr)
    return machine_of_run(device, may_use_gpus, on_cluster)


def _keys_of_samples(stored: Config, name: str) -> Config:
    """The keys with which the stored samples of a model were generated; {} if there are none."""
    if name not in stored.get("models", {}) or not has_samples(folder_of(stored), name):
        return {}
    return read_record(stored).get("generated", {}).get(name, stored["models"][name])


def _fit(name: str, entry: Config, folder: Path, kept: Config, machine: Machine) -> tuple[Loading, int]:
    """Choose the loading and the batch, and print the line. `kept` has the fields of Loading that samples depend on."""
    stated = kept | stated_loading(entry)
    if is_placed_by_others(entry, folder):
        print(loading_line(name, Loading(**stated), machine, advice=PLACED_BY_OTHERS), file=sys.stderr)
        return Loading(**stated), USUAL_BATCH
    generation = Generation(entry, folder, count_parameters(folder), machine)
    loading = generation.choose(stated)
    if machine == UNSEEN_GPU and not machine.holds(generation.peak(loading)):  # then the cluster must have larger cards
        generation = replace(generation, machine=replace(machine, memory=H100.memory))
        loading = generation.choose(stated)
    line = generation.line(name, loading, "--dtype")
    if machine == UNSEEN_GPU and loading.offload != "none" and "offload" not in stated:
        line += " Each job chooses the offload again, for the GPU that it gets."
        loading = loading._replace(offload="none")
    print(line, file=sys.stderr)
    return loading, generation.largest_batch(loading, USUAL_BATCH)


def _kept_loading(entry: Config, stored: Config) -> dict[str, Any]:
    """The fields of Loading that stored samples depend on. At another size or format all are made again, and may need tiles."""
    former = Loading(**stated_loading(stored))
    is_same = entry.get("dtype", former.dtype) == former.dtype and all(
        entry[key] == stored.get(key) for key in ("size", "frames")
    )
    return {"dtype": former.dtype} | ({"tiling": former.tiling} if is_same else {})

"""Whether a saved pipeline makes clips as configured, and can be inverted, read from its files before it is loaded.

Standard library only, as the workflow calls it. What the files do not say is left to the job that loads the pipeline.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._base.json_objects import read_object
from ..._base.where import ConfigKey
from ...errors import VidmemError
from ..adapter_files import check_adapter_file
from ..denoiser_signatures import unusual_inputs
from ..experts import expert_of
from ..modular.declarations import is_modular
from ..saved_configs import component_config, per_latent, saved_scheduler
from ..saved_files import part_files, pipeline_weights, read_header
from ..saved_index import Listed, index_file, listed_components
from ..schedulers import DIFFUSION, FLOW, check_scheduler, noising_of
from ..signatures import FRAMES, call_of, network_of, packed_side, preconditions, settings_of, side_unit

RENAMED = "Transformer2DModel"
"""Saved class that diffusers loads as one of several newer classes."""


DOWN = re.compile(r"(?:unet\.|transformer\.|base_model\.model\.)+(.+?)\.lora(?:\.down|_A)\.weight")
"""Name of the first matrix that LoRA adds to a layer, in the words of diffusers and of peft."""


def check_saved_size(key: str, model: Mapping[str, Any], folder: Path) -> None:
    """Check the size of a model of the configuration.

    Args:
        key: config key of the model, such as models.mine; model: its keys pipeline and size.
        folder: folder of the saved pipeline.

    Raises:
        VidmemError: a size that the pipeline does not make.
    """
    call, (pixels, _) = call_of(model["pipeline"]) or {}, per_latent(folder)
    network = component_config(folder / "unet") or component_config(folder / "transformer")
    if not network or pixels is None or (not call and is_modular(model["pipeline"])):
        return
    where, size = ConfigKey(f"{key}.size"), list(model["size"])
    if "height" not in call:
        side = network.get("sample_size")
        made = [value * pixels for value in (side if isinstance(side, list) else [side] * 2) if value]
        if made and made != size:
            raise VidmemError(f"size: {made}, all that this {model['pipeline']} makes", size, where)
        return
    patch = network.get("patch_size") or 1
    latents = math.lcm(patch if isinstance(patch, int) else patch[-1], packed_side(model["pipeline"]))
    unit = math.lcm(pixels * latents, side_unit(model["pipeline"]))
    if any(side % unit for side in size):
        near = [max(unit, round(side / unit) * unit) for side in size]
        raise VidmemError(f"height and width in multiples of {unit} for this {model['pipeline']}", size, where, f"{near}")


def check_saved_frames(key: str, model: Mapping[str, Any], folder: Path) -> None:
    """Check the number of frames of a model of the configuration. A call that takes none is not checked.

    Args:
        key: config key of the model; model: its keys pipeline and frames; folder: folder of the saved pipeline.

    Raises:
        VidmemError: a number of frames that the pipeline does not make.
    """
    call, (_, unit) = call_of(model["pipeline"]) or {}, per_latent(folder)
    if not any(name in call for name in FRAMES):
        return
    where, frames, name = ConfigKey(f"{key}.frames"), model["frames"], model["pipeline"]
    if unit and (frames - 1) % unit:
        below = (frames - 1) // unit * unit + 1
        raise VidmemError(f"{unit} n + 1 frames for this {name}", frames, where, f"{below} or {below + unit}")
    found = (
        component_config(folder / "motion_adapter")
        | component_config(folder / "unet")
        | component_config(folder / "transformer")
    )
    only, most = found.get("video_length"), found.get("motion_max_seq_length")
    if (only and frames != only) or (most and frames > most):
        expected = f"{only} frames" if only else f"at most {most} frames"
        raise VidmemError(f"{expected} for this {name}", frames, where, "its network has positions for no others")


def check_network(key: str, model: Mapping[str, Any], folder: Path) -> None:
    """Check that the network of a saved pipeline is one that the configured class works with.

    Args:
        key: config key of the model; model: its keys pipeline and, for components from elsewhere, components.
        folder: folder of the saved pipeline.

    Raises:
        VidmemError: the pipeline has another network, or none.
    """
    wanted, parts = network_of(model["pipeline"]), read_object(folder / "model_index.json")
    if wanted is None or not parts:
        return
    name, classes = wanted
    library, saved = parts.get(name) or ("", f"no {name}")
    if trained := model.get("components", {}).get(name):
        saved = read_object(Path(trained["path"]) / "config.json").get("_class_name", classes[0])  # unknown, if it is not here
    if saved not in (*classes, RENAMED) and library in ("", "diffusers"):
        hint = f"pipeline: {parts['_class_name']}, as it was saved" if "_class_name" in parts else ""
        raise VidmemError(f"a {' or '.join(classes)} for {model['pipeline']}", saved, ConfigKey(f"{key}.path"), hint)


def check_adapters(key: str, model: Mapping[str, Any], folder: Path | None) -> None:
    """Check that adapters fit the layers of the denoiser, as far as the headers of the files tell it.

    Args:
        key: config key of the model; model: its keys adapters and components.
        folder: folder of the saved pipeline; None if its weights are not here.

    Raises:
        VidmemError: a file is no adapter. An adapter has a layer of another width, or none that the network has.
    """
    if not model.get("adapters"):
        return
    weights = pipeline_weights(folder, model.get("variant")) if folder else {}
    files = next((weights[name] for name in ("unet", "transformer") if name in weights), [])
    layers = {name.removesuffix(".weight"): entry["shape"] for file in files for name, entry in read_header(file).items()}
    for number, adapter in enumerate(model["adapters"]):
        if not Path(adapter["path"]).exists():
            continue
        file = part_files(adapter)[0]
        check_adapter_file(file)
        if not layers:
            continue
        expert_of(file, adapter.get("component"), weights)
        found = {match[1]: entry["shape"] for name, entry in read_header(file).items() if (match := DOWN.fullmatch(name))}
        wrong = [name for name, shape in found.items() if name in layers and layers[name][1] != shape[1]]
        if wrong or (found and not found.keys() & layers.keys()):
            got = f"another width of {wrong[0]}" if wrong else f"{len(found)} layers that it lacks, such as {next(iter(found))}"
            hint = "is it one of another model?"
            raise VidmemError("an adapter of this model", got, ConfigKey(f"{key}.adapters.{number}"), hint)


def check_other_scheduler(key: str, model: Mapping[str, Any], folder: Path | None) -> None:
    """Check that the scheduler of the configuration, if it has one, fits the way in which the model was trained.

    Args:
        key: config key of the model; model: its keys pipeline and scheduler.
        folder: folder of the saved pipeline; None if it is not here, so that only the class of the pipeline tells.

    Raises:
        VidmemError: a scheduler whose pictures would be noise or wrong.
    """
    if not model.get("scheduler"):
        return
    home = folder / "scheduler" if folder and (folder / "scheduler").is_dir() else folder
    saved = read_object(home / "scheduler_config.json") if home else {}
    named = read_object(folder / "model_index.json").get("scheduler") if folder else None
    if isinstance(named, list) and len(named) == 2 and named[1]:
        saved = {"_class_name": named[1]} | saved
    check_scheduler(model["pipeline"], model["scheduler"], saved, ConfigKey(f"{key}.scheduler"))


def check_invertible(key: str, folder: Path) -> None:
    """Check what the files of a saved pipeline say against an inversion. The loaded pipeline is checked further.

    Args:
        key: config key of the inversion, such as inversions.mine; folder: folder of the saved pipeline.

    Raises:
        VidmemError: the pipeline has no denoiser or one with unusual inputs, edits a video, generates sound, scales its
            latents itself, or adds noise in an unknown way.
    """
    index = read_object(index_file(folder))
    pipeline = str(index.get("_class_name"))
    if obstacle := _obstacle_to_inversion(pipeline, listed_components(index), folder):
        hint = "audit its samples instead, with vidmem audit --model or under the config key models"
        raise VidmemError("a model that can be inverted", f"{pipeline}: {obstacle}", key, hint)


def _obstacle_to_inversion(pipeline: str, parts: Mapping[str, Listed], folder: Path) -> str:
    """Why a saved pipeline cannot be inverted; '' if its files and its source show no reason."""
    denoisers = [parts[name] for name in ("unet", "transformer", "transformer_2") if name in parts]
    if parts and not denoisers:
        return f"it lacks a unet or a transformer, and has {', '.join(parts)}"
    if {"video", "strength"} <= {*(call_of(pipeline) or ())}:
        return "it edits a video, and an inversion starts from pure noise"
    if "audio_vae" in parts:
        return "it denoises sound together with the video"
    for denoiser in denoisers:
        if denoiser.library == "diffusers" and (inputs := unusual_inputs(denoiser.kind)):
            return f"its denoiser takes {inputs}"
    if preconditions(pipeline):
        return "it scales its latents and timesteps in its own way"
    name = parts["scheduler"].kind if "scheduler" in parts else ""
    usual = settings_of(name)
    if usual is not None and noising_of(name, {**usual, **saved_scheduler(folder)}) not in (FLOW, DIFFUSION):
        return f"its {name} adds noise in another way than {DIFFUSION} or {FLOW}"
    return ""

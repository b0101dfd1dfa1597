"""The weights of a single file put into the networks of a base pipeline. Every tensor arrives, or the error names it.

diffusers' from_single_file only logs what it drops, ignores the scales of fp8 weights, and is absent from most video pipelines.
So only its conversions of names are used here.

Special cases:
    * A single file may hold a denoiser, an autoencoder and text encoders. The base supplies the configuration, and every
      network that the file lacks. Noise schedules, losses and EMA copies in the file are ignored.
    * Diffusers' names load for every class, with or without the prefix `model.diffusion_model.`. The authors' names, as in
      ComfyUI, load for Stable Diffusion, Wan, HunyuanVideo and LTX-Video, among others, but not for CogVideoX.
    * Weights in fp8 are multiplied by their `scale_weight` or `weight_scale`, of which each tensor or row has one. They then
      run in the model's `dtype`, so they save no memory.
    * Files in int8 or nvfp4, with scales of blocks, or in scaled fp8 without the scales are refused. So is a file with a
      tensor that no network takes, or with none for a parameter.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import torch

from .._base.logs import LOGGER
from .._base.machine.faults import raise_if_machine_fault
from ..errors import VidmemError
from .experts import expert_of
from .networks.fp8 import check_unscaled, dequantized
from .networks.precision import is_quantized, main_dtype, networks_of
from .networks.strict_loading import needed_names
from .networks.tensor_names import AUTOENCODER_PREFIXES, DENOISER_PREFIXES, NEVER_USED, listed, prefix_of, weight_scales
from .networks.tracing import traced
from .saved_files import component_folder, components_of, read_header, weight_files

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline

State = dict[str, torch.Tensor]

ENCODER_CLASSES = {"t5": "T5", "llama": "Llama", "qwen": "Qwen", "gemma": "Gemma", "": "CLIP"}
"""Word in the prefix of a text encoder -> word in the name of its class. The first match counts."""
SECOND_CLIP = ("conditioner.embedders.1.", "text_encoders.clip_g.")
BESIDE_NETWORKS = re.compile(r"^[^.]+$|^(denoiser|model_sampling|embedding_manager)\.|\.(text_projection|scaled_fp8)$")
"""Tensors outside the networks of a checkpoint that decide no sample: mostly the noise schedule, which the base states."""
WITH_PREFIX = ("UNet2DConditionModel", "AutoencoderKL", "AutoencoderKLLTXVideo", "AutoencoderKLLTX2Video")
"""Classes whose conversion takes the names with the prefix of their network."""
OTHER_BASE = "base: the model that this training began from"


def base_options(file: Path, expert: str | None, base: Path, variant: str | None) -> dict[str, Any]:
    """Components for from_pretrained of the base of a single file.

    A network that the file has needs no weights in the base. As in from_single_file, a whole checkpoint has no safety checker.
    """
    import diffusers
    import transformers

    classes, prefixes = components_of(base), _by_prefix(read_header(file)).keys()
    made: dict[str, Any] = {"safety_checker": None} if "safety_checker" in classes and any(prefixes) else {}
    for name in {_owner(prefix, classes, file, expert) for prefix in prefixes if prefix or not any(prefixes)} - {""}:
        home = component_folder(base, name)
        if (home / "config.json").is_file() and not weight_files(home, variant):
            if kind := getattr(diffusers, classes[name], None):
                made[name] = kind.from_config(kind.load_config(home)).eval()
            elif kind := getattr(transformers, classes[name], None):
                made[name] = kind(kind.config_class.from_pretrained(home)).eval()
    return made


def put_into(pipeline: DiffusionPipeline, file: Path, expert: str | None, kept: Collection[str]) -> None:
    """Replace the weights of every network that a file has: in diffusers' names or their authors', also in scaled fp8.

    Args:
        expert: the key `component` of the file.
        kept: components that the configuration takes from elsewhere. Except for the denoiser, they stay as they are.

    Raises:
        VidmemError: a tensor has no place or another shape, a parameter has no tensor, or a scale cannot be applied.
    """
    from safetensors.torch import load_file

    networks, groups = networks_of(pipeline), _by_prefix(load_file(file))
    classes = {name: type(network).__name__ for name, network in networks.items()}
    if groups.keys() & DENOISER_PREFIXES:
        _check_beside(groups.pop("", {}), pipeline, file)
    elif all(NEVER_USED.search(name) for name in groups.get("", ())) and len(groups) > 1:
        groups.pop("", None)
    owners = {prefix: _owner(prefix, classes, file, expert) for prefix in groups}
    has_no_encoder = any(part is None for name, part in pipeline.components.items() if name.startswith("text_encoder"))
    for prefix, name in owners.items():
        is_denoiser = prefix in ("", *DENOISER_PREFIXES)
        if not is_denoiser and (name in kept or (not name and has_no_encoder)):
            LOGGER.info("%s: %s* is not used, because the configuration replaces or omits that network", file, prefix)
        elif not name or [*owners.values()].count(name) > 1:
            got = f"{len(groups[prefix])} tensors {prefix}* for {'the same network as others' if name else 'none of them'}"
            raise VidmemError(f"weights of the networks {', '.join(classes)}", got, str(file), OTHER_BASE)
        else:
            if is_denoiser:
                check_unscaled(groups[prefix], str(file))
            _fill(networks[name], groups[prefix], prefix, file)


def _by_prefix(tensors: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Prefix of a network -> its tensors by their names without it."""
    groups: dict[str, dict[str, Any]] = {}
    for name, value in tensors.items():
        prefix = prefix_of(name := name.removeprefix("module."))
        groups.setdefault(prefix, {})[name.removeprefix(prefix)] = value
    return groups or {"": {}}


def _owner(prefix: str, classes: Mapping[str, str], file: Path, expert: str | None) -> str:
    """The component that the tensors with a prefix are for, of some components with their classes; '' for none."""
    if prefix in ("", *DENOISER_PREFIXES):
        found = [expert_of(file, expert, classes), "unet", "transformer"]
    elif prefix in AUTOENCODER_PREFIXES:
        found = ["vae"]
    else:
        wanted = next(kind for word, kind in ENCODER_CLASSES.items() if word in prefix)
        found = sorted(name for name, kind in classes.items() if name.startswith("text_encoder") and wanted in kind)
        found = found[prefix.startswith(SECOND_CLIP) :]
    return next((name for name in found if name in classes), "")


def _check_beside(names: Collection[str], pipeline: DiffusionPipeline, file: Path) -> None:
    """Raise VidmemError for tensors outside the networks of a checkpoint that would change its samples."""
    if others := sorted(name for name in names if not (BESIDE_NETWORKS.search(name) or NEVER_USED.search(name))):
        hint = "merge an adapter into the model with its trainer, or save the file without what the model does not use"
        raise VidmemError("only a denoiser, an autoencoder and text encoders", f"also {listed(others)}", str(file), hint)
    if "v_pred" in names and (stated := pipeline.scheduler.config.get("prediction_type")) != "v_prediction":
        expected = "a base with prediction_type: v_prediction, as the tensor v_pred says"
        raise VidmemError(expected, stated, str(file), "set it in scheduler/scheduler_config.json of a copy of the base")


def _fill(network: torch.nn.Module, state: State, prefix: str, file: Path) -> None:
    """Give a network the tensors of a file. They keep the number formats of the parameters that they replace."""
    own, expected = network.state_dict(keep_vars=True), f"the parameters of {type(network).__name__}"
    if is_quantized(network) or any(value.is_meta for value in own.values()):
        raise VidmemError("a saved pipeline with quantization or device_map", "a single file", str(file), "save_pretrained")
    # AnimateDiff has put the layers of its motion adapter into the U-Net. Constants that a file omits stay those of the base.
    wanted = {name: value for name, value in network.named_parameters() if ".motion_modules." not in name or name in state}
    for value in wanted.values() if weight_scales(state) else ():
        value.data = torch.empty_like(value)  # frees the base's weights before the scaled ones take their memory
    state, dropped = _in_own_names(network, dequantized(state, main_dtype(network), str(file)), prefix, file)
    arrived = {id(own[name]) for name in own.keys() & state.keys()}  # tied weights have several names
    faults = {
        "missing": sorted(name for name, value in wanted.items() if id(value) not in arrived),
        "not used": needed_names(network, [*dropped, *(state.keys() - own.keys())]),
        "of another shape": sorted(name for name in own.keys() & state.keys() if own[name].shape != state[name].shape),
        "not floating point": sorted(
            name for name in own.keys() & state.keys() if own[name].is_floating_point() and not state[name].is_floating_point()
        ),
    }
    if any(faults.values()):
        got = "; ".join(f"{fault.capitalize()}: {listed(names)}" for fault, names in faults.items() if names)
        hint = OTHER_BASE if _converter(network, prefix) else f"{OTHER_BASE}; this class is read only in the names of diffusers"
        raise VidmemError(expected, got, str(file), hint)
    for name in own.keys() & state.keys():
        own[name].data = state[name].to(own[name]).contiguous()


def _in_own_names(network: torch.nn.Module, state: State, prefix: str, file: Path) -> tuple[State, list[str]]:
    """Tensors by the names that a network has for them, and the names of those that the conversion dropped."""
    own, dropped = network.state_dict().keys(), list[str]()
    convert = _converter(network, prefix)
    if convert and not (own <= state.keys() or state.keys() <= own):
        try:
            state, dropped = traced(convert, state)
        except (LookupError, ValueError, RuntimeError, TypeError, AttributeError) as error:
            raise_if_machine_fault(error)
            got = f"tensors that diffusers cannot convert ({type(error).__name__}: {str(error)[:200]})"
            raise VidmemError(f"the parameters of {type(network).__name__}", got, str(file), OTHER_BASE) from error
        state = {name: value for name, value in state.items() if value is not None}  # for names that the file lacks
    if "CLIP" in type(network).__name__:
        state = {name if name in own else name.removeprefix("text_model."): value for name, value in state.items()}
        if prefix == "cond_stage_model.model.":  # Stable Diffusion 2 does not use the last layer
            dropped = [name for name in dropped if f"resblocks.{network.config.num_hidden_layers}." not in name]
        if prefix.startswith("text_encoders.clip_l.") and "text_projection.weight" in own:
            state.setdefault("text_projection.weight", torch.eye(network.config.hidden_size))  # as Stable Diffusion 3 does
    return state, dropped


def _converter(network: torch.nn.Module, prefix: str) -> Callable[[State], State] | None:
    """diffusers' conversion of a network's tensors from the names of its authors, without their prefix; None if it has none."""
    from diffusers.loaders.single_file_model import SINGLE_FILE_LOADABLE_CLASSES
    from diffusers.loaders.single_file_utils import convert_open_clip_checkpoint

    kinds = [kind.__name__.replace("UNetMotion", "UNet2DCondition") for kind in type(network).__mro__]
    if "CLIP" in kinds[0] and prefix.endswith(".model."):
        convert, start = partial(convert_open_clip_checkpoint, network, prefix=prefix), prefix
    elif kind := next((kind for kind in kinds if kind in SINGLE_FILE_LOADABLE_CLASSES), None):
        convert = partial(SINGLE_FILE_LOADABLE_CLASSES[kind]["checkpoint_mapping_fn"], config=dict(network.config))
        start = (prefix if prefix in AUTOENCODER_PREFIXES else DENOISER_PREFIXES[0]) * (kind in WITH_PREFIX)
    else:
        return None
    return lambda state: convert(checkpoint={start + name: value for name, value in state.items()})

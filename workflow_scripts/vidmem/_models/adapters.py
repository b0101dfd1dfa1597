"""Adapters put into a pipeline. Every tensor of their files is applied, or the error names it.

Special cases:
    * In float32, adapters are merged into the weights and cost no time. With half precision or quantization, they stay
      unmerged.
    * A network that was saved with an adapter still attached is refused, because the file lacks the adapter's scale. Fuse the
      adapter, unload it, and save again.
"""

from __future__ import annotations

import json
import warnings
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import torch

from .._base.logs import LOGGER
from ..errors import VidmemError
from .adapter_files import MERGE, check_adapter_file, is_of_peft
from .experts import expert_of
from .networks.precision import is_quantized, main_dtype, networks_of
from .networks.strict_loading import load_whole
from .networks.tensor_names import listed
from .networks.tracing import traced
from .saved_files import read_header

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline

PAIR = ("lora_A.weight", "lora.down.weight", "lora_down.weight")
"""Endings of the names of one half of each pair of matrices that LoRA adds to a layer."""
OTHER_HALF = ("lora_B.weight", "lora.up.weight", "lora_up.weight")
"""The endings of the other half, in the order of PAIR."""
METHODS = {"dora_scale": "DoRA", "lokr_": "LoKr", "hada_": "LoHa", "oft_": "OFT"}
"""Part of a tensor's name -> the method that has such tensors."""


def add(pipeline: DiffusionPipeline, adapters: Sequence[tuple[Path, float, str | None]]) -> None:
    """Add adapters, each a file with its strength and its key `component`.

    In float32 they are merged into the weights, so that the pipeline is as fast as without them. In half precision they stay
    beside the weights: rounding would lose most of what they change.

    Raises:
        VidmemError: a tensor of an adapter is not applied, or it is not clear which of two experts it is for.
    """
    networks = networks_of(pipeline)
    changed = [part for name, part in networks.items() if name != "vae"]
    merges = all(main_dtype(part) == torch.float32 and not is_quantized(part) for part in changed)
    scales = {}
    for number, (file, scale, component) in enumerate(adapters):
        check_adapter_file(file)
        name, header = f"adapter_{number}", [*read_header(file)]
        with _as_transformer(pipeline, expert_of(file, component, networks)), warnings.catch_warnings():
            warnings.filterwarnings("ignore", "Already found a `peft_config`")  # peft asks whether several adapters are meant
            load = partial(_add_peft if is_of_peft(file, header) else _add_diffusers, pipeline, name=name)
            finish = load_whole(load, file, "an adapter of this pipeline")
        layers = _layers(pipeline, name)
        _check_pairs(len(layers), header, file)
        finish()
        _check_halves(header, file)
        _keep_saved_modules(pipeline, name)
        if scale != 1 and not all(hasattr(layer, "scaling") for layer in layers):
            raise VidmemError("scale: 1, as the method of this adapter has no scale", scale, str(file))
        LOGGER.info("%s changes %d layers, with scale %g", file, len(layers), scale)
        scales[name] = scale
        if merges:
            _activate(pipeline, {name: scale})
            _merge(pipeline, name)
    if scales and not merges:
        _activate(pipeline, scales)


def _check_pairs(layers: int, header: Sequence[str], file: Path) -> None:
    if layers < max(pairs := sum(key.endswith(PAIR) for key in header), 1):
        got = f"{layers} of its {pairs} pairs of matrices fit"
        raise VidmemError("an adapter of this pipeline", got, str(file), "is it one of another model?")


def _check_halves(header: Sequence[str], file: Path) -> None:
    names, ends = set(header), [*zip(PAIR, OTHER_HALF), *zip(OTHER_HALF, PAIR)]
    partners = {name.removesuffix(own) + other for name in header for own, other in ends if name.endswith(own)}
    if missing := sorted(partners - names):  # the loaders would draw them at random, or leave the layer as it is
        raise VidmemError("both matrices of every pair", f"no {listed(missing)}", str(file), "fetch or copy the file again")


@contextmanager
def _as_transformer(pipeline: DiffusionPipeline, expert: str) -> Iterator[None]:
    """Let loaders take an expert for the only denoiser."""
    own = vars(pipeline)
    first = own.get("transformer")
    if expert:
        own["transformer"] = own[expert]
    try:
        yield
    finally:
        if expert:
            own["transformer"] = first


def _activate(pipeline: DiffusionPipeline, scales: Mapping[str, float]) -> None:
    """Let each layer apply all of these adapters that it has. Loading one switches the others off."""
    for layer in {layer for name in scales for layer in _layers(pipeline, name)}:
        own = [name for name in scales if _has_adapter(layer, name)]
        layer.set_adapter(own)
        layer.requires_grad_(False)
        for name in own if hasattr(layer, "scaling") else ():
            layer.set_scale(name, scales[name])


def _keep_saved_modules(pipeline: DiffusionPipeline, name: str) -> None:
    """Put the modules that peft saved whole in their places. In their wrappers the next adapter would switch them off."""
    from peft.utils import ModulesToSaveWrapper

    for network in networks_of(pipeline).values():
        for path, layer in reversed([*network.named_modules()]):
            if isinstance(layer, ModulesToSaveWrapper):
                network.set_submodule(path, layer.modules_to_save[name].requires_grad_(False))


def _merge(pipeline: DiffusionPipeline, name: str) -> None:
    """Merge an adapter in every network. fuse_lora leaves text encoders and second experts out unless it is told of them."""
    from diffusers.utils import delete_adapter_layers
    from peft.tuners.tuners_utils import BaseTunerLayer

    for network in networks_of(pipeline).values():
        for path, layer in reversed([*network.named_modules()]):
            if isinstance(layer, BaseTunerLayer):
                layer.merge(safe_merge=True, adapter_names=[name])
                network.set_submodule(path, layer.get_base_layer())
        delete_adapter_layers(network, name)  # no layer is left, but the network still lists the adapter as loaded
        vars(network).pop("peft_config", None)  # of peft's own loader


def _converted(pipeline: DiffusionPipeline, file: Path) -> dict[str, int]:
    """Name and size of each tensor that diffusers makes of a file.

    Raises:
        VidmemError: its conversion drops a tensor that is not zero. diffusers only logs that, or says nothing.
    """
    from safetensors.torch import load_file

    state = load_file(file)
    options = {"unet_config": pipeline.unet.config} if hasattr(pipeline, "unet") else {"return_alphas": True}
    made, unused = traced(partial(pipeline.lora_state_dict, **options), state)
    if dropped := [key for key in unused if state[key].any()]:
        raise _unapplied(file, dropped)
    return {key: value.numel() for key, value in (made[0] if isinstance(made, tuple) else made).items()}


def _unapplied(file: Path, keys: Sequence[str]) -> VidmemError:
    methods = "".join(f" of {method}" for part, method in METHODS.items() if any(part in key for key in keys))
    got = f"{len(keys)} tensors{methods} that diffusers does not apply to this pipeline, such as {keys[0]}"
    return VidmemError("an adapter of this pipeline, of which every tensor is applied", got, str(file), MERGE)


def _add_diffusers(pipeline: DiffusionPipeline, path: str, name: str) -> Callable[[], None]:
    """Add an adapter with the loader of diffusers. The returned function checks that all of it has arrived."""
    from diffusers.loaders import PeftAdapterMixin

    network, file = denoiser_of(pipeline), Path(path)
    if not hasattr(pipeline, "load_lora_weights"):
        raise ValueError(f"{type(pipeline).__name__} takes no LoRA weights: save the adapter with peft")
    if not isinstance(network, PeftAdapterMixin):  # UNet3DConditionModel: diffusers loads its adapters nowhere else
        kind = type(network)
        network.__class__ = type(kind.__name__, (PeftAdapterMixin, kind), {"__module__": kind.__module__})
    try:
        sizes = {key: size for key, size in _converted(pipeline, file).items() if "lora" in key or "lokr" in key}
        pipeline.load_lora_weights(str(file.parent), weight_name=file.name, adapter_name=name)
    except (ValueError, KeyError, NotImplementedError) as error:
        if others := [key for key in read_header(file) if any(part in key for part in METHODS)]:
            raise _unapplied(file, others) from error
        if isinstance(error, KeyError):  # some of its conversions expect every layer, and a trainer may leave layers out
            got = f"one without the tensor {error}"
            raise VidmemError("an adapter that diffusers can convert", got, str(file), MERGE) from error
        raise
    networks = networks_of(pipeline)

    def owner(key: str) -> torch.nn.Module | None:
        first = key.partition(".")[0]
        return networks.get(first, None if first.startswith("text_encoder") else network)

    def check() -> None:
        wanted = Counter[torch.nn.Module | None]()
        for key, size in sizes.items():
            wanted[owner(key)] += size * (not key.endswith(".alpha"))
        for part, size in wanted.items():
            own = part.named_parameters() if part else ()
            if sum(value.numel() for key, value in own if name in key.split(".")) < size:
                raise _unapplied(file, [key for key in sizes if owner(key) is part])

    return check


def _add_peft(pipeline: DiffusionPipeline, path: str, name: str) -> Callable[[], None]:
    """Add an adapter with the loader of peft, which reports by itself what does not fit."""
    from peft import PeftConfig, PeftModel, set_peft_model_state_dict
    from safetensors.torch import load_file

    file = Path(path)
    wrapped = PeftModel(
        _adapted_network(pipeline, file.parent), PeftConfig.from_pretrained(str(file.parent)), adapter_name=name
    )
    report = set_peft_model_state_dict(wrapped, load_file(file), adapter_name=name)
    if report.unexpected_keys:
        raise ValueError(f"{len(report.unexpected_keys)} weights fit no layer, such as {report.unexpected_keys[0]}")
    if missing := [key for key in report.missing_keys if name in key.split(".")]:
        raise ValueError(f"the file lacks {len(missing)} weights that adapter_config.json asks for, such as {missing[0]}")
    wrapped.eval()  # its dropout is that of a training
    return lambda: None


def _adapted_network(pipeline: DiffusionPipeline, folder: Path) -> torch.nn.Module:
    """Network that an adapter of peft is for: that of its folder's name, else of its class, else the denoiser."""
    about = json.loads((folder / "adapter_config.json").read_text(encoding="utf-8"))
    kind, denoiser = (about.get("auto_mapping") or {}).get("base_model_class"), denoiser_of(pipeline)
    networks = {name: part for name, part in networks_of(pipeline).items() if not name.startswith("transformer")}
    of_class = (part for part in (denoiser, *networks.values()) if type(part).__name__ == kind)
    return networks.get(folder.name) or next(of_class, denoiser)


def _layers(pipeline: DiffusionPipeline, name: str) -> list[Any]:
    """Layers of all networks that an adapter changes."""
    from peft.tuners.tuners_utils import BaseTunerLayer

    layers = (layer for network in networks_of(pipeline).values() for layer in network.modules())
    return [layer for layer in layers if isinstance(layer, BaseTunerLayer) and _has_adapter(layer, name)]


def _has_adapter(layer: Any, name: str) -> bool:
    parts = (getattr(layer, part) for part in layer.adapter_layer_names)
    return any(name in part for part in parts if isinstance(part, torch.nn.ModuleDict | torch.nn.ParameterDict))


def denoiser_of(pipeline: DiffusionPipeline) -> torch.nn.Module:
    """The U-Net or the first transformer of a pipeline."""
    return next(
        part for name in ("unet", "transformer", "transformer_2") if (part := getattr(pipeline, name, None)) is not None
    )

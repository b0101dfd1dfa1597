"""Load a saved pipeline from local files, with an error if anything is missing.

Special cases:
    * A model with missing, misshapen or surplus tensors is refused. diffusers alone would initialize missing ones at random,
      and drop surplus ones, such as the scales of fp8.
    * A `scheduler` is refused if it mixes data and noise differently from the model's training.
    * For a custom pipeline under `trust_remote_code`, `pipeline` names the class as `model_index.json` does. There, `["file",
      "Class"]` means `Class` in `file.py`. A name that diffusers does not know is taken from `pipeline.py`.
    * The call of a custom pipeline must name its parameters, including `generator`.
    * The loading messages of diffusers and transformers are in `results/<run>/work/logs/`.
"""

from __future__ import annotations

import importlib
import importlib.util
import json
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache, partial
from inspect import Parameter, signature
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any

import torch

from .._base.json_objects import read_object
from .._base.logs import LOGGER
from .._base.machine.installed import install_command
from .._upgrade.models import correct_scheduler
from ..errors import VidmemError
from . import adapters, single_file
from .fine_tuning import learn_word, weights_of_part
from .generation_spec import GenerationSpec
from .modular.declarations import is_modular
from .modular_limits import check_form
from .named_function import PIPELINE, call_function
from .networks.precision import cast_inputs, dtypes_of, is_quantized, networks_of
from .networks.strict_loading import AGAIN, load_whole
from .pipeline_classes import class_of, saved_class, spelling_hint
from .saved_files import find_model, hub_cache, sentencepiece_files
from .saved_index import index_file, listed_components
from .schedulers import kept_settings

if TYPE_CHECKING:
    import diffusers


def load_pipeline(spec: GenerationSpec) -> diffusers.DiffusionPipeline:
    """Load a pipeline from local safetensors files, or by the user's function. Code runs only if the specification says so.

    Raises:
        VidmemError: an unknown class, files that are missing or do not fit, parameters that no file holds, or
            tensors that no parameter takes.
    """
    import diffusers

    send_to_log()
    pipeline = _load_by_function(spec, spec.function) if spec.function else _load_saved(spec)
    if spec.scheduler:
        if not hasattr(diffusers, spec.scheduler):
            raise VidmemError("a scheduler class of diffusers", spec.scheduler, "models.scheduler")
        pipeline.scheduler = other_scheduler(pipeline.scheduler, getattr(diffusers, spec.scheduler))
    return pipeline


def _load_by_function(spec: GenerationSpec, function: str) -> diffusers.DiffusionPipeline:
    from .modular.classic_form import classic_view

    pipeline = classic_view(call_function(Path(spec.path), function))
    name = type(pipeline).__name__
    if name != spec.pipeline and not name.endswith(PIPELINE):  # how a class of diffusers is called follows from this key
        hint = "only a model of vidmem.wrap needs no class"
        raise VidmemError(f"pipeline: {name}, which {function} returns", spec.pipeline, "models.<name>.pipeline", hint)
    return pipeline


def _load_saved(spec: GenerationSpec) -> diffusers.DiffusionPipeline:
    if spec.trust_remote_code:
        LOGGER.warning("RUNNING CODE OF %s: trust_remote_code is set", spec.path)
        forget_code()
    folder = folder_of(spec.path, spec.revision, f"a saved {spec.pipeline}")
    check_form(vars(spec), folder, "models.<name>")
    kind = class_of(spec, folder)
    check_readable(folder)
    listed = {name: [one.library, one.kind] for name, one in listed_components(read_object(index_file(folder))).items()}
    index = {name: [None, None] for name in spec.components} | (
        listed if is_modular(spec.pipeline) else kind.load_config(folder)
    )
    dtypes = dtypes_of(index, spec.dtype, spec.dtypes)
    load = _load_modular if is_modular(spec.pipeline) else _load_classic
    pipeline = load(kind, spec, folder, dtypes)
    check_tokenizers(pipeline, spec.path)
    for word in spec.words:
        learn_word(pipeline, weights_of_part(word), word["word"])
    for name, part in networks_of(pipeline).items():
        _cast(part, dtypes.get(name, dtypes["default"]))
    if "vae" in spec.dtypes:
        cast_inputs(pipeline.vae)
    adapters.add(pipeline, [(weights_of_part(one), one["scale"], one.get("component")) for one in spec.adapters])
    return pipeline


def _load_classic(kind: Any, spec: GenerationSpec, folder: Path, dtypes: dict[str, torch.dtype]) -> diffusers.DiffusionPipeline:
    components = {name: load_component(kind, name, place, _local(dtypes, name)) for name, place in spec.components.items()}
    file = weights_of_part(spec.weights) if spec.weights else None
    expert = (spec.weights or {}).get("component")
    options = _local(dtypes, "default") | ({"trust_remote_code": True} if spec.trust_remote_code else {})
    options |= _loader_options(spec) | ({"dtype": dtypes} if len(dtypes) > 1 else {})
    options |= (single_file.base_options(file, expert, folder, spec.variant) if file else {}) | components
    load = partial(kind.from_pretrained, variant=spec.variant, **options)
    pipeline = load_whole(load, folder, f"a saved {spec.pipeline}", spec.path)
    check_parts(pipeline, spec, folder)
    check_scale(pipeline, spec.path)
    correct_scheduler(pipeline, folder)
    if file:
        single_file.put_into(pipeline, file, expert, components)
    return pipeline


def _load_modular(kind: Any, spec: GenerationSpec, folder: Path, dtypes: dict[str, torch.dtype]) -> diffusers.ModularPipeline:
    from .modular_loading import add_components, empty_pipeline

    pipeline = empty_pipeline(kind, spec, folder)
    options = {name: _local(dtypes, name) for name in pipeline.components}
    apart = {
        name: load_component(kind, name, place, _local(dtypes, name), [*options]) for name, place in spec.components.items()
    }
    add_components(pipeline, spec, folder, options, apart)
    return pipeline


def _local(dtypes: dict[str, torch.dtype], name: str) -> dict[str, Any]:
    """The arguments of from_pretrained that load a component from local safetensors files, in its number format."""
    return {"dtype": dtypes.get(name, dtypes["default"]), "use_safetensors": True, "local_files_only": True}


def _loader_options(spec: GenerationSpec) -> dict[str, Any]:
    """The arguments of from_pretrained for the keys quantization and device_map.

    Raises:
        VidmemError: diffusers does not know the backend, or lacks its package.
    """
    from diffusers import PipelineQuantizationConfig

    options: dict[str, Any] = {"device_map": spec.device_map} if spec.device_map else {}
    if asked := spec.quantization:
        if apart := sorted(spec.components.keys() & set(asked["components"])):
            raise VidmemError("components of the saved pipeline", apart[0], "models.<name>.quantization", "save it quantized")
        told = asked["backend"], dict(asked.get("arguments", {})), list(asked["components"])
        made = load_whole(lambda _: PipelineQuantizationConfig(*told), "models.<name>.quantization", "a backend of diffusers")
        options["quantization_config"] = made
    return options


def other_scheduler(
    saved: diffusers.SchedulerMixin, kind: type[diffusers.SchedulerMixin], **options: Any
) -> diffusers.SchedulerMixin:
    """Scheduler of another class with the configuration of the saved one.

    Args:
        options: settings that replace those of the saved one.

    Raises:
        VidmemError: the class cannot express how the model was trained. Pictures would be wrong.
    """
    taken = {name: value.default for name, value in signature(kind.__init__).parameters.items() if name != "self"}
    kept = kept_settings(type(saved).__name__, saved.config, kind.__name__, taken, "models.<name>.scheduler")
    return kind.from_config(saved.config, **kept | options)


def load_component(
    kind: type[diffusers.DiffusionPipeline], name: str, place: dict, shared: dict, known: list[str] | None = None
) -> torch.nn.Module:
    """Load a component that lies in a folder or repository of its own, such as the motion adapter of AnimateDiff.

    Args:
        kind: class of the pipeline.
        name: name of the component, a parameter of the class.
        place: path and revision of the component.
        shared: options for every from_pretrained.
        known: names of the pipeline's components, if they are not the parameters of its class.

    Raises:
        VidmemError: the pipeline has no such component, or its files are missing or do not fit.
    """
    import diffusers
    import transformers

    known = known or [parameter for parameter in signature(kind.__init__).parameters if parameter != "self"]
    if name not in known:
        raise VidmemError(
            f"a component of {kind.__name__}: {', '.join(known)}", name, "models.<name>.components", spelling_hint(name, known)
        )
    folder = folder_of(place["path"], place.get("revision"), f"a saved {name}")

    def load(path: str) -> torch.nn.Module:
        # AutoModel takes the bare class of a text encoder's family, which lacks the projection of CLIPTextModelWithProjection.
        saved = json.loads(Path(path, "config.json").read_text(encoding="utf-8")).get("architectures") or [""]
        return getattr(transformers, saved[0], diffusers.AutoModel).from_pretrained(path, **shared)

    return load_whole(load, folder, f"a saved {name}", place["path"])


def folder_of(path: str, revision: str | None, expected: str) -> Path:
    """Folder to load from: a local folder, or the snapshot of a hub repository that the fetch stage downloaded.

    The result is never the name of a repository. Given a name, diffusers would look for other files than those downloaded.

    Args:
        expected: what should be there, for the message.

    Raises:
        VidmemError: no such folder and no snapshot.
    """
    folder = find_model(path, revision, hub_cache())
    if folder is None:
        hint = "the fetch stage brings hub repositories, at a revision; without a network give a folder as path"
        raise VidmemError(
            expected, "no such folder, and none in the cache of the hub", " at ".join(filter(None, (path, revision))), hint
        )
    return folder


@cache
def place_code() -> TemporaryDirectory:
    """Make a folder for this process alone, to which diffusers copies code of repositories.

    By default diffusers copies all code to one folder of the user, by file name. A job could then run code of another job's
    model.
    """
    from diffusers.utils import dynamic_modules_utils

    folder = TemporaryDirectory()
    dynamic_modules_utils.HF_MODULES_CACHE = folder.name
    sys.path.insert(0, folder.name)
    return folder


def forget_code() -> None:
    """Forget the code of repositories that this process has run.

    Python would give them to the next repository, where it has files of the same names.
    """
    for source in Path(place_code().name).rglob("*.py"):
        Path(importlib.util.cache_from_source(str(source))).unlink(missing_ok=True)  # elsewhere with PYTHONPYCACHEPREFIX
    for name in [name for name in sys.modules if name.startswith("diffusers_modules.")]:
        del sys.modules[name]


def check_readable(folder: Path) -> None:
    """Raise VidmemError for a vocabulary that needs a package not installed here; transformers would name another package."""
    from transformers.utils import is_protobuf_available, is_sentencepiece_available

    there = {"sentencepiece": is_sentencepiece_available(), "protobuf": is_protobuf_available()}
    absent = [name for name, found in there.items() if not found]
    for file in sentencepiece_files(folder) if absent else []:
        expected = f"{' and '.join(absent)}, to read a vocabulary without a tokenizer.json"
        raise VidmemError(expected, "not installed", str(file), install_command(" ".join(absent)))


def check_parts(pipeline: diffusers.DiffusionPipeline, spec: GenerationSpec, folder: Path) -> None:
    """Raise VidmemError for a component that has no files and that diffusers left out without an error.

    If the files were saved from another class, diffusers sets the components that they lack to None.
    """
    asked = signature(type(pipeline).__init__).parameters
    saved = saved_class(pipeline.load_config(folder))[1] or spec.pipeline
    absent = [name for name, part in pipeline.components.items() if part is None and asked[name].default is Parameter.empty]
    if absent and saved != spec.pipeline:
        got = f"a {saved} without {', '.join(absent)}"
        raise VidmemError(f"a saved {spec.pipeline}", got, spec.path, "another pipeline, or models.<name>.components")


def check_tokenizers(pipeline: diffusers.DiffusionPipeline, path: str) -> None:
    """Raise VidmemError for a tokenizer without files, which transformers gives an empty vocabulary."""
    for name, tokenizer in tokenizers_of(pipeline).items():
        if tokenizer("ball").input_ids == tokenizer("cats").input_ids:
            raise VidmemError("a tokenizer that tells words apart", f"{name} without a vocabulary", path, AGAIN)


def tokenizers_of(pipeline: diffusers.DiffusionPipeline) -> dict[str, Any]:
    """The tokenizers of a pipeline's prompts, by name."""
    named = {name: part for name, part in pipeline.components.items() if name.startswith(("tokenizer", "text_tokenizer"))}
    return {name: plain_tokenizer(part) for name, part in sorted(named.items()) if part is not None}


def plain_tokenizer(part: Any) -> Any:
    """A tokenizer itself, or the one in a processor such as that of Flux 2, whose call takes images first."""
    return part.tokenizer if hasattr(part, "image_processor") else part


def check_scale(pipeline: diffusers.DiffusionPipeline, path: str) -> None:
    """Raise VidmemError if the files state no scale of the latents: diffusers would use the scale of Stable Diffusion.

    CompVis/ldm-celebahq-256 is such a repository; its pictures come out wrong (huggingface/diffusers#6725).
    """
    autoencoder = getattr(pipeline, "vqvae", None)
    if autoencoder is None or "scaling_factor" not in autoencoder.config:
        return
    stated, *_ = autoencoder.extract_init_dict(autoencoder.config)  # it leaves out the defaults
    if "scaling_factor" not in stated:
        got = f"none: {autoencoder.config.scaling_factor:g} is the default of diffusers"
        hint = (
            'latent diffusion scales nothing: add "scaling_factor": 1.0 to it, or convert the official checkpoint (layout: ldm)'
        )
        raise VidmemError("a scaling_factor of the codes", got, f"{path}/vqvae/config.json", hint)


def _cast(network: torch.nn.Module, dtype: torch.dtype) -> None:
    kinds = {value.dtype for value in network.parameters()}
    if kinds and dtype not in kinds and not is_quantized(network):
        network.to(dtype)


def send_to_log() -> None:
    """Send messages of diffusers and transformers to the log of a job, without progress bars. Do nothing outside a job."""
    from diffusers.utils import logging as of_diffusers
    from transformers.utils import logging as of_transformers

    for library in (of_diffusers, of_transformers) if LOGGER.handlers else ():
        library.disable_default_handler()
        library.disable_progress_bar()
        for handler in LOGGER.handlers:
            library.add_handler(handler)


@contextmanager
def frozen(pipeline: diffusers.DiffusionPipeline) -> Iterator[None]:
    """Set all networks of a pipeline to evaluation mode without weight gradients, and restore both settings afterwards."""
    modules = [part for part in pipeline.components.values() if isinstance(part, torch.nn.Module)]
    training = [(part, part.training) for module in modules for part in module.modules()]
    flags = [(part, name, value, value.requires_grad) for part, _ in training
             for name, value in part.named_parameters(recurse=False, remove_duplicate=False)]  # fmt: skip
    try:
        for module in modules:
            module.eval().requires_grad_(False)
        yield
    finally:
        for part, name, value, flag in flags:
            value.requires_grad_(flag)
            getattr(part, name).requires_grad_(flag)  # sequential offload makes new parameters at every call
        for part, mode in training:
            part.training = mode

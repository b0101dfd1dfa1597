"""Build a modular pipeline from local files.

diffusers' own load_components would download from whatever repository the index names, and only logs a component that fails.

Special cases:
    * A model with a `modular_model_index.json` takes the keys of a classic pipeline, and `arguments` go to the inputs of its
      blocks. The tested ones give the samples of their classic pipelines.
    * All components must lie among the model's own files, so that they are pinned and hashed. If one lies in another
      repository, the error gives the command that downloads it.
    * Blocks that the repository defines need `trust_remote_code`.
    * A folder that also has a `model_index.json` is read by that file. A modular class then runs its default blocks on these
      components.
    * `weights`, `quantization` and `device_map` are refused. Save the component as you need it, and name it under `components`.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

import diffusers
import torch
import transformers
from diffusers.pipelines.pipeline_loading_utils import simple_get_class_obj

from .._base.json_objects import read_object
from ..errors import VidmemError
from .generation_spec import GenerationSpec
from .modular.classic_form import in_classic_form
from .networks.strict_loading import OWN_CODE, load_whole
from .saved_files import check_components_here, weight_files
from .saved_index import OWN_BLOCKS, UNNAMED_BLOCKS, Listed, index_file, listed_components

ESSENTIAL = ("unet", "transformer", "transformer_2", "vae", "scheduler", "text_encoder", "tokenizer", "text_tokenizer")
"""Components without which no sample is made, if the blocks have them. Others, such as a ControlNet, serve other tasks."""
NETWORK_FINDERS = ("AutoModel", "AutoBackbone")
"""Classes whose names begin so are no networks, but load one. They need its options, which rule out pickles."""


def empty_pipeline(kind: type[diffusers.ModularPipeline], spec: GenerationSpec, folder: Path) -> diffusers.ModularPipeline:
    """A pipeline with its blocks and its saved settings, but without the components that have files.

    Raises:
        VidmemError: blocks that diffusers does not have, or code of the repository that is not allowed.
    """
    index = read_object(index_file(folder))
    settings = {name: value for name, value in index.items() if not (isinstance(value, list) and _is_component(value))}
    blocks, expected = _blocks(kind, index.get("_blocks_class_name"), spec, folder), f"a saved {spec.pipeline}"
    return in_classic_form(load_whole(lambda _: kind(blocks=blocks, modular_config_dict=settings), folder, expected, spec.path))


def _is_component(entry: list) -> bool:
    return len(entry) in (2, 3) and all(part is None or isinstance(part, str) for part in entry[:2])


def _blocks(kind: type[diffusers.ModularPipeline], name: str | None, spec: GenerationSpec, folder: Path) -> Any:
    if "auto_map" in read_object(folder / OWN_BLOCKS):
        if not spec.trust_remote_code:
            raise VidmemError("blocks of diffusers", f"{name} of the repository", spec.path, OWN_CODE)
        load = partial(diffusers.ModularPipelineBlocks.from_pretrained, trust_remote_code=True, local_files_only=True)
        return load_whole(load, folder, f"the blocks {name}", spec.path)
    blocks = getattr(diffusers, str(kind.default_blocks_name if name in UNNAMED_BLOCKS else name), None)
    if not (isinstance(blocks, type) and issubclass(blocks, diffusers.ModularPipelineBlocks)):
        hint = f"are they of a newer diffusers? blocks of the repository need its {OWN_BLOCKS} and its code"
        raise VidmemError("blocks of diffusers", name, spec.path, hint)  # diffusers would run its default blocks instead
    return blocks()


def add_components(
    pipeline: diffusers.ModularPipeline,
    spec: GenerationSpec,
    folder: Path,
    options: Mapping[str, dict],
    apart: Mapping[str, Any],
) -> None:
    """Load the components of a pipeline from its folder.

    Args:
        options: name of a component -> options of from_pretrained, if it is a network.
        apart: components that are already loaded from other places, by name.

    Raises:
        VidmemError: a component lies in another repository, is missing, or its files do not fit.
    """
    check_components_here(folder)
    loaded = dict(apart)
    for name, listed in listed_components(read_object(index_file(folder))).items():
        if name in pipeline.components and name not in apart:
            load = partial(_component, listed=listed, spec=spec, options=options[name])
            loaded[name] = load_whole(load, folder / listed.subfolder, f"a saved {name}", f"{spec.path}/{listed.subfolder}")
    pipeline.register_components(**loaded)
    if absent := [name for name, part in pipeline.components.items() if part is None and name in ESSENTIAL]:
        got, hint = f"one without {', '.join(absent)}", "another pipeline, or models.<name>.components"
        raise VidmemError(f"a saved {spec.pipeline}", got, spec.path, hint)
    if hasattr(pipeline, "enable_safety_checker") and "safety_checker" not in pipeline.components:
        if pipeline.requires_safety_checker:  # Cosmos 3 demands its guardrail, and leaves it to the caller to load it
            load_whole(lambda _: pipeline.enable_safety_checker(), folder, "the safety checker of Cosmos", spec.path)


def _component(home: str, listed: Listed, spec: GenerationSpec, options: dict) -> Any:
    kind = _class_of(listed, spec)
    is_network = issubclass(kind, torch.nn.Module)
    # Classes such as AutoTokenizer find the real class in the files, which may name code. transformers would ask the terminal.
    code = {"trust_remote_code": spec.trust_remote_code} if re.match("Auto[A-Z]", kind.__name__) and not is_network else {}
    if not (is_network or kind.__name__.startswith(NETWORK_FINDERS)):
        return kind.from_pretrained(home, local_files_only=True, **code)
    variant = spec.variant or listed.variant
    has_variant = weight_files(Path(home), variant) != weight_files(Path(home))
    return kind.from_pretrained(home, variant=variant if has_variant else None, **options, **code)


def _class_of(listed: Listed, spec: GenerationSpec) -> Any:
    """The class of a component. AutoModel finds one that is code of the repository."""
    if library := {"diffusers": diffusers, "transformers": transformers}.get(listed.library):
        return getattr(library, listed.kind)
    if hasattr(diffusers.pipelines, listed.library):
        return simple_get_class_obj(listed.library, listed.kind)
    if not spec.trust_remote_code:
        raise VidmemError("a class of diffusers or transformers", f"{listed.kind} of {listed.library}", spec.path, OWN_CODE)
    return diffusers.AutoModel

"""What vidmem refuses of a modular pipeline, before it is loaded.

This module uses the standard library only, because the workflow calls it before the first job.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.json_objects import read_object
from ..errors import VidmemError
from .modular.declarations import is_modular, source_of
from .saved_index import MODULAR, UNNAMED_BLOCKS, index_file, listed_components

CLASSIC_ONLY = {
    "weights": "save the network with save_pretrained, and name its folder under components",
    "quantization": "save the component quantized, and name its folder under components",
    "device_map": "offload: model, or offload: sequential",
}
"""Keys of a model that only the loader of classic pipelines applies -> what to do instead."""


def check_form(model: Mapping[str, Any], folder: Path | None, key: str) -> None:
    """Check that the form of a model's class, classic or modular, fits its keys and its files.

    Args:
        model: keys of the model in the configuration.
        folder: folder of the saved pipeline; None if it is not here.
        key: config key of the model, for the message.

    Raises:
        VidmemError: a modular class with a key of CLASSIC_ONLY or without a place for a second expert, or a classic
            class with a modular index alone.
    """
    if is_modular(model["pipeline"]):
        for name, hint in CLASSIC_ONLY.items():
            if model.get(name):
                raise VidmemError(f"no {name} for a modular pipeline", model[name], f"{key}.{name}", hint)
        if folder:
            _check_experts(model["pipeline"], read_object(index_file(folder)), key)
    elif folder and index_file(folder).name == MODULAR:
        hint = f"pipeline: {read_object(folder / MODULAR).get('_class_name')}, as it was saved"
        raise VidmemError(f"a modular pipeline, as the model has only {MODULAR}", model["pipeline"], f"{key}.pipeline", hint)


def _check_experts(pipeline: str, index: Mapping[str, Any], key: str) -> None:
    """diffusers would leave the second expert of Wan 2.2 out, and run the first one at all steps."""
    has_default_blocks = index.get("_blocks_class_name") in UNNAMED_BLOCKS and source_of(pipeline)
    if has_default_blocks and "transformer_2" in listed_components(index) and "transformer_2" not in source_of(pipeline):
        hint = "a class for two experts, such as Wan22ModularPipeline or WanPipeline"
        raise VidmemError("a pipeline that uses the model's transformer_2", pipeline, f"{key}.pipeline", hint)

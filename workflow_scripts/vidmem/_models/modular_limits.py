"""What vidmem refuses of a modular pipeline, before it is loaded.

This module uses the standard library only, because the workflow calls it before the first job.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._compat.conversions import read_object
from ..errors import VidmemError
from .modular.declarations import is_modular
from .saved_index import MODULAR, index_file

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
        VidmemError: a modular class with a key of CLASSIC_ONLY, or a classic class with a modular index alone.
    """
    if is_modular(model["pipeline"]):
        for name, hint in CLASSIC_ONLY.items():
            if model.get(name):
                raise VidmemError(f"no {name} for a modular pipeline", model[name], f"{key}.{name}", hint)
    elif folder and index_file(folder).name == MODULAR:
        hint = f"pipeline: {read_object(folder / MODULAR).get('_class_name')}, as it was saved"
        raise VidmemError(f"a modular pipeline, as the model has only {MODULAR}", model["pipeline"], f"{key}.pipeline", hint)

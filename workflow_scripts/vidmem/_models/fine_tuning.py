"""Parts of a training: where their weights lie on this machine, and how a pipeline learns a word."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

import torch

from .._weights.loading import is_legacy, naming_bad_weights
from .._weights.torch_files import read_saved
from ..errors import VidmemError
from .networks.strict_loading import load_whole
from .saved_files import find_model, hub_cache, part_files

if TYPE_CHECKING:
    import diffusers


def weights_of_part(place: Mapping[str, Any]) -> Path:
    """File of weights on this machine, from its path, revision and weight_name.

    Raises:
        VidmemError: the fetch stage did not bring it, or it is not clear which file is meant.
    """
    path, revision = place["path"], place.get("revision")
    folder = Path(path) if Path(path).exists() else find_model(path, revision, hub_cache())
    if folder is None:
        raise VidmemError("weights of a part of the model", "nothing there", path, "the fetch stage brings hub repositories")
    return part_files({"weight_name": place.get("weight_name"), "path": str(folder)})[0]


def learn_word(pipeline: diffusers.DiffusionPipeline, file: Path, word: str | None) -> None:
    """Teach the text encoder a word of a textual inversion.

    Raises:
        VidmemError: a pipeline without words or with several text encoders, or a file without a word.
    """
    if not hasattr(pipeline, "load_textual_inversion") or getattr(pipeline, "text_encoder_2", None) is not None:
        raise VidmemError("a pipeline that learns words with one text encoder", type(pipeline).__name__, str(file))
    options = {"token": word} if word else {}
    expected = "a word of a textual inversion"
    with naming_bad_weights(file, expected, "fetch or copy the file again, or save its tensors as safetensors"):
        held = read_saved(file) if is_legacy(file) else None  # diffusers would give the old format to torch.load
    if not isinstance(held, dict | torch.Tensor | None):  # diffusers would take a text for a path or a repository
        raise VidmemError(expected, f"a {type(held).__name__} without names", str(file))
    load_whole(lambda path: pipeline.load_textual_inversion(path if held is None else held, **options), file, expected)

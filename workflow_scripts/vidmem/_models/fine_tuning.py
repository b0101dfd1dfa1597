"""Parts of a training: where their weights lie on this machine, and how a pipeline learns a word."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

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
    load_whole(lambda path: pipeline.load_textual_inversion(path, **options), file, "a word of a textual inversion")

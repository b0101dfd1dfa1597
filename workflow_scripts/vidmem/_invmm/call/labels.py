"""The name of a model in the results of an inversion. It needs no torch, so a run is opened before the model is."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..._models.named_function import split_name

USUAL_NAMES = ("pytorch_lora_weights", "adapter_model")
"""Names that diffusers and peft give to every adapter."""


def label_of(model: Path | str, adapters: Sequence[Path | str]) -> str:
    """A saved model or a function in words. Trainers give all adapters one file name, so there the folder names it."""
    if named := split_name(model):
        return f"{Path(named[0]).stem}-{named[1]}"
    paths = [absolute_path(Path(adapter)) for adapter in adapters]
    names = [path.parent.name if path.stem in USUAL_NAMES else path.stem for path in paths]
    return " with ".join([Path(model).resolve().name, *names])


def absolute_path(path: Path) -> Path:
    """A file keeps its name. In the hub's cache it is a link to a blob, which has no ending and no configuration beside it."""
    return path.resolve() if path.is_dir() else path.parent.resolve() / path.name

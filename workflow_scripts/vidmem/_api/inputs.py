"""Images and videos in any form that Python has, as a path that the listing of a folder reads."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np
from PIL import Image

from ..base.identity import slug
from ..corpus._arrays import SIDE, axes_of
from ..corpus._tree import is_packed
from ..errors import VidmemError

FORMS = "a path, an array, a PIL image, a list of frames, or the output of a diffusers pipeline"
APART = {"include": ["*"], "sequences": "never"}
"""Keys of a folder that was filled here. Each of its files is an item, whatever its name is."""


def _is_path(value: Any) -> bool:
    return isinstance(value, str | os.PathLike)


def _batch_of(value: Any) -> Sequence | None:
    """The samples in the output of a pipeline; None for anything else."""
    if isinstance(value, Image.Image):
        return None
    return next((found for name in ("frames", "videos", "images") if (found := getattr(value, name, None)) is not None), None)


def _array(value: Any) -> np.ndarray:
    if isinstance(value, Image.Image):
        return np.asarray(value.convert("RGBA" if value.has_transparency_data else "RGB"))
    if isinstance(value, list | tuple):
        return np.stack([_array(one) for one in value])
    if hasattr(value, "detach"):  # a tensor, also on a GPU or in a format that NumPy lacks
        value = value.detach().cpu()
        value = value.float() if value.is_floating_point() else value
    return np.asarray(value)


def _save(value: Any, stem: Path, where: str) -> None:
    """Put one image or video into a folder. A file is linked."""
    if _is_path(value):
        source, link = Path(value), stem.with_name(Path(value).name)
        if not source.is_file():
            raise VidmemError("a file", "a folder" if source.is_dir() else "nothing there", f"{source} ({where})")
        (stem.with_name(f"{stem.name}-{source.name}") if os.path.lexists(link) else link).symlink_to(source.resolve())
        return
    if isinstance(value, list | tuple) and value and all(map(_is_path, value)):
        raise VidmemError(FORMS, "a list of paths as one video", where, "give the folder of its frames")
    try:
        pixels = _array(value)
    except (ValueError, TypeError) as error:
        raise VidmemError(FORMS, f"{type(value).__name__}: {error}", where, "frames must have one size") from error
    pixels = pixels[..., None] if pixels.ndim == 2 else pixels
    if pixels.ndim == 5 and len(pixels) == 1:
        pixels = pixels[0]
    if pixels.ndim not in (3, 4) or not axes_of((1, *pixels.shape), pixels.dtype):
        expected = f"an image or a video of at least {SIDE} pixels a side, with its channels first or last"
        got = f"{type(value).__name__} of shape {pixels.shape} and type {pixels.dtype}"
        raise VidmemError(expected, got, where, "decode latents first; vidmem.scan takes batches")
    np.save(stem.with_name(f"{stem.name}.npy"), pixels[None])


def one_item(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that has one image or video. `folder` is new, and has the name of the argument.

    Raises:
        VidmemError: the value is no image or video, or is several.
    """
    if (batch := _batch_of(value)) is not None:
        if len(batch) != 1:
            raise VidmemError("one sample", f"a batch of {len(batch)}", folder.name, "vidmem.scan takes batches")
        value = batch[0]
    if _is_path(value) and (os.path.isdir(value) or (is_packed(value) and os.path.isfile(value))):
        return {"path": os.path.abspath(value), "sequences": "always"}
    folder.mkdir()
    _save(value, folder / folder.name, folder.name)
    return {"path": str(folder), **APART}


def many_items(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that has some images or videos; see one_item. The keys of a mapping name its items.

    An array is a batch along its first axis. One of four axes is a single video if its images continue each other.
    """
    if _is_path(value):
        return {"path": os.path.abspath(value)} if os.path.isdir(value) or is_packed(value) else one_item(value, folder)
    batch = _batch_of(value)
    if batch is None and not isinstance(value, list | tuple | Mapping):
        if getattr(value, "ndim", 0) not in (4, 5):
            return one_item(value, folder)
        folder.mkdir()
        np.save(folder / f"{folder.name}.npy", _array(value))
        return {"path": str(folder)}
    items = value if batch is None else batch
    named = items if isinstance(items, Mapping) else {f"{folder.name}-{number}": one for number, one in enumerate(items)}
    if not named:
        raise VidmemError("at least one image or video", "none", folder.name)
    folder.mkdir()
    for name, one in named.items():
        inner = _batch_of(one)  # a list of the outputs of several calls
        for number, item in enumerate([one] if inner is None else inner):
            _save(item, folder / (slug(str(name), 80) + f"-{number}" * (inner is not None)), f"{folder.name}[{name!r}]")
    return {"path": str(folder), **APART}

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
    if isinstance(value, Image.Image) and not value.mode.startswith(("I", "F")):  # convert would clip values above 255
        return np.asarray(value.convert("RGBA" if value.has_transparency_data else "RGB"))
    if isinstance(value, list | tuple):
        return np.stack([_array(one) for one in value])
    if hasattr(value, "detach"):  # a tensor, also on a GPU or in a format that NumPy lacks
        value = value.detach().cpu()
        value = value.float() if value.is_floating_point() else value
    return np.asarray(value)


def _check_pixels(pixels: np.ndarray, shape: tuple[int, ...], where: str) -> None:
    """Raise VidmemError if a batch of this shape, with the type of `pixels`, holds no images or videos."""
    if len(shape) not in (4, 5) or not axes_of(shape, pixels.dtype):
        expected = f"an image or a video of at least {SIDE} pixels a side, with its channels first or last"
        got = f"an array of shape {pixels.shape} and type {pixels.dtype}"
        raise VidmemError(expected, got, where, "decode latents first; vidmem.scan takes batches")


def _save(value: Any, stem: Path, where: str, keyed: bool = False) -> None:
    """Put one image or video into a folder. A file is linked: under its own name, or under that of `stem` if `keyed`."""
    if _is_path(value):
        source = Path(value)
        link = stem.with_name(stem.name.removesuffix(source.suffix) + source.suffix if keyed else source.name)
        if source.is_dir():
            raise VidmemError("a file", "a folder", f"{source} ({where})", "give the folder above it, and no list")
        if not source.is_file():
            raise VidmemError("a file or a folder", "nothing there", f"{source} ({where})")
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
    _check_pixels(pixels, (1, *pixels.shape), where)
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
        _check_pixels(pixels := _array(value), pixels.shape, folder.name)
        np.save(folder / f"{folder.name}.npy", pixels)
        return {"path": str(folder)}
    items = value if batch is None else batch
    named = items if isinstance(items, Mapping) else {f"{folder.name}-{number}": one for number, one in enumerate(items)}
    if not named:
        raise VidmemError("at least one image or video", "none", folder.name)
    folder.mkdir()
    for name, one in named.items():
        inner = _batch_of(one)  # a list of the outputs of several calls
        for number, item in enumerate([one] if inner is None else inner):
            stem = folder / (slug(str(name), 80) + f"-{number}" * (inner is not None))
            _save(item, stem, f"{folder.name}[{name!r}]", keyed=named is items)
    return {"path": str(folder), **APART}

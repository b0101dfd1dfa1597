"""Turn the images and videos that a call is given into a path that the listing of a folder reads.

Special cases:
    * A PIL image is read as its file would be: upright by its EXIF orientation, and an animation as a video. After `seek(n)`,
      only that frame is read, and a notice says so.
    * An opened TIFF stands for all its pages. After `seek` to a later page, it stands for that page alone.
    * `scan` reads a single array or tensor as it would read it from a file, also grey images `[N, H, W]` and flat rows. The
      array is copied to `TMPDIR` in blocks.
    * `scan` takes each item of each batch of a `DataLoader`. In any other iterable, an element with four axes is one video.
    * A record such as `(image, label)` or `{"video": ..., "caption": ...}` stands for its image or video.
    * Results name a file by its own name, and add folders only where two files have the same name. A file that is listed
      twice is read once.
    * An item in memory is named by its position, such as `generated-3.npy`, or by its key in a dictionary.
"""

from __future__ import annotations

import io
import os
import shutil
import sys
from collections import defaultdict
from collections.abc import Generator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
from PIL import Image, ImageSequence

from .._base.identity import slug
from .._base.machine.faults import raise_if_machine_fault
from .._base.machine.system import WINDOWS, legal_name, stand_in
from .._inputs.datasets.items.item import IMAGE_SUFFIXES
from .._inputs.listing.folders.tree import is_hidden, is_packed
from .._inputs.setup.given_paths import file_around, part_of_file
from .._inputs.video.files import File, open_content
from .._inputs.video.further_images import has_further_images
from .._inputs.video.images import is_deep, open_picture
from .._inputs.video.tiff_pages import stack_of
from ..errors import VidmemError
from .array_files import dtype_of, needing_room, save_array
from .python_objects import is_array, is_collection, is_path, items_in, pixels_in, samples_in

FORMS = "a path, an array, a PIL image, a list of frames, or the output of a diffusers pipeline"
APART = {"include": ["*"], "sequences": "never", "repeats": False}
"""Keys of a folder that was filled here. Each of its files is an item, whatever its name is."""
ANIMATED = {"GIF": ".gif", "PNG": ".png", "WEBP": ".webp", "AVIF": ".avif"}
"""Format of Pillow whose frames are a video -> ending of its files. The pages of a TIFF are none."""


class Stored(NamedTuple):
    """An item of a collection: the position of its entry, its number if that is a batch, and its file or folder."""

    position: int
    number: int | None
    file: Path


def _no_pixels(shape: tuple[int, ...], dtype: np.dtype, where: str) -> VidmemError:
    """The error for an array that holds no images or videos."""
    from .._inputs.datasets.arrays.layout import SIDE, axes_of
    from .._inputs.listing.arrays.other_data import LATENT_CHANNELS

    if dtype.kind == "f" and {*shape[-4:-2]}.intersection(LATENT_CHANNELS) and shape[-1] > 4 and shape[-3] != 3:
        hint = "decode latents first"
    else:
        hint = "vidmem.scan takes batches" if axes_of(shape, dtype) else ""
    expected = f"an image or a video of at least {SIDE} pixels a side, with its channels first or last"
    return VidmemError(expected, f"an array of shape {shape} and type {dtype}", where, hint)


def _is_animated(image: Image.Image) -> bool:
    try:
        return getattr(image, "is_animated", False)
    except ValueError:  # a GIF looks for its second frame, and its file is closed
        if not os.path.isfile(name := getattr(image, "filename", "")):
            return False
        with Image.open(name) as opened:
            return getattr(opened, "is_animated", False)


def _has_further(image: Image.Image) -> bool:
    """Whether an image is the first of several in a file that is no animation."""
    if image.format not in ("TIFF", "MPO", "HEIF") or image.tell():
        return False
    if (file := _file_of(image)) is None:
        return image.format != "MPO" and _is_animated(image)
    if image.format == "TIFF":
        return stack_of(file).has_several
    with open_picture(file) as opened:
        return _is_animated(opened) and has_further_images(opened)


def _own_tiff(image: Image.Image) -> tuple[bytes, str] | None:
    """A grey page of more than 8 bits as a file. An array would be scaled with its set, and so differ from its stack."""
    if image.format != "TIFF" or not image.mode.startswith(("I", "F")):
        return None
    Image.fromarray(pixels_in(image)).save(content := io.BytesIO(), "TIFF")
    return content.getvalue(), ".tif"


def _file_of(image: Image.Image) -> File | None:
    """The file from which an image was opened; None if it is closed and has no path."""
    if (name := getattr(image, "filename", "")) and os.path.isfile(name):
        return Path(os.path.abspath(os.fsdecode(name)))
    file: Any = getattr(image, "fp", None) or getattr(image, "_fp", None)
    if not hasattr(type(file), "read") or getattr(file, "closed", False):
        return None
    place = file.tell()
    file.seek(0)
    content = file.read()
    file.seek(place)
    return content


def _file_behind(image: Image.Image, where: str) -> tuple[File, str] | None:
    """The file and the ending of an opened image, if the image shows only a part of it: a frame, a page, or 8 bits."""
    moves = image.format in ANIMATED and _is_animated(image)
    if image.format == "TIFF" and image.tell():
        print(f"{where} is page {image.tell()} of a TIFF. To compare all pages, call seek(0).", file=sys.stderr)
        return _own_tiff(image)
    if moves and image.tell():
        print(f"{where} is frame {image.tell()} of an animation. To compare all of it, call seek(0).", file=sys.stderr)
        return None
    is_whole = not moves and not (image.format in ("PNG", "TIFF") and image.mode == "RGB" and is_deep(image))
    if is_whole and not _has_further(image):
        return _own_tiff(image)
    ending = (ANIMATED | {"MPO": ".jpg", "HEIF": ".heic"}).get(str(image.format), ".tif")
    if (file := _file_of(image)) is None:
        raise VidmemError("an image whose file can be read", "a closed one", where, "give its path")
    return file, ending


def _save(value: Any, stem: Path, where: str) -> Path:
    """Put one image or video that is in memory into a folder, and return its file."""
    from .._inputs.datasets.arrays.layout import axes_of

    if isinstance(value, ImageSequence.Iterator):
        value.im.seek(0)
        value = value.im if value.im.format in ANIMATED else [pixels_in(page) for page in ImageSequence.Iterator(value.im)]
    value = [*value] if isinstance(value, set | frozenset) else value
    if isinstance(value, list | tuple) and value and all(map(is_path, value)):
        raise VidmemError(FORMS, "a list of paths as one video", where, "give the folder of its frames")
    if not (is_collection(value) or isinstance(value, Image.Image) or hasattr(value, "__array__")) or np.isscalar(value):
        raise VidmemError(FORMS, f"{type(value).__name__} {repr(value)[:40]}", where)
    if isinstance(value, Image.Image) and getattr(value, "tile", None) and getattr(value, "fp", True) is None:
        raise VidmemError("an image whose file is open", "one that was closed before it was read", where, "give its path")
    try:
        if isinstance(value, Image.Image) and (file := _file_behind(value, where)):
            with needing_room(), open_content(file[0]) as content, open(f"{stem}{file[1]}", "wb") as copy:
                shutil.copyfileobj(content, copy)
            return Path(copy.name)
        pixels = value if is_array(value) else pixels_in(value)
    except (ValueError, TypeError, OSError) as error:
        raise_if_machine_fault(error)
        hint = "frames must have one size" * ("same shape" in str(error))
        raise VidmemError(FORMS, f"{type(value).__name__}: {error}", where, hint) from error
    shape = tuple(pixels.shape)
    shape = (*shape, 1) if len(shape) == 2 else shape[1:] if len(shape) == 5 and shape[0] == 1 else shape
    if len(shape) not in (3, 4) or not axes_of((1, *shape), dtype_of(pixels)):
        raise _no_pixels(shape, dtype_of(pixels), where)
    path = stem.with_name(f"{stem.name}.npy")
    save_array(pixels, path, (1, *shape))
    return path


@needing_room()
def whole_array(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that is one array, whatever its shape."""
    folder.mkdir()
    save_array(value, folder / f"{folder.name}.npy", tuple(value.shape))
    return {"path": str(folder)}


def _batch(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that is one array. Its layout is that of the same array in a file."""
    from .._inputs.datasets.arrays.containers.stored import StoredArray
    from .._inputs.datasets.arrays.layout import find_layout

    shape = tuple(value.shape)
    dtype = dtype_of(value)
    keys = whole_array(value, folder)
    path = folder / f"{folder.name}.npy"
    layout = all(shape) and find_layout(StoredArray(shape, dtype, lambda: np.load(path, mmap_mode="r")), "auto")
    if layout and layout.axes not in ("HW", "HWC", "CHW"):
        return keys
    if len(shape) > 3:
        raise _no_pixels(shape, dtype, folder.name)
    shutil.rmtree(folder)
    return one_item(value, folder)


def _existing(value: str | os.PathLike, where: str) -> Path:
    if not os.path.exists(value):
        raise VidmemError("a file or a folder", "nothing there", f"{os.fspath(value)} ({where})")
    return Path(os.path.abspath(value))


def _own_names(paths: Sequence[Path]) -> dict[Path, Path]:
    """Each path with its name. Paths that share a name are told apart by their folders, below the one that they share.

    >>> [*map(str, _own_names([*map(Path, ("/a/x/1.png", "/a/y/1.png", "/a/y/2.png"))]).values())]
    ['x/1.png', 'y/1.png', '2.png']
    """
    shared = defaultdict[str, list[Path]](list)
    for path in paths:
        shared[path.name].append(path)
    tops = {name: os.path.commonpath([path.parent for path in own]) for name, own in shared.items()}
    return {path: path.relative_to(tops[path.name]) for path in paths}


def _outermost(paths: Sequence[Path]) -> list[Path]:
    """The paths among which each file is once. A folder gives way to its content if all of that is listed, as by rglob."""
    listed = dict.fromkeys(paths)
    folders = {path for path in listed if path.is_dir()}
    whole = {path for path in folders if not is_hidden(path.name) and any(one not in listed for one in path.iterdir())}
    return [path for path in listed if (path in whole or path not in folders) and whole.isdisjoint(path.parents)]


def _link(paths: Sequence[Path], folder: Path) -> dict[str, Any]:
    """Link files and folders into a folder, under their own names; the keys by which it is then read."""
    if repeated := len(paths) - len({*paths}):
        print(f"{folder.name} names some files again ({repeated:,} times). Each is read once.", file=sys.stderr)
    names = _own_names(_outermost(paths))
    folders = [path for path in names if path.is_dir()]
    if folders and any(path.suffix.lower() in IMAGE_SUFFIXES for path in names):
        hint = "give the folder above it, and no list"
        raise VidmemError("either image files or folders", "both", f"{folders[0]} ({folder.name})", hint)
    parents = {parent for name in names.values() for parent in name.parents}
    for path, name in names.items():
        # Its name may be that of an array, or that of a folder which tells two other files apart.
        link = folder / (name if name not in parents and not os.path.lexists(folder / name) else Path(*path.parts[1:]))
        link.parent.mkdir(parents=True, exist_ok=True)
        stand_in(path, link)
    return {"path": str(folder)} | ({} if folders else APART)


@needing_room()
def one_item(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that has one image or video. `folder` is new, and has the name of the argument.

    Raises:
        VidmemError: the value is no image or video, or is several.
    """
    if (batch := samples_in(value)) is not None:
        if len(batch) != 1:
            raise VidmemError("one sample", f"a batch of {len(batch)}", folder.name, "vidmem.scan takes batches")
        value = batch[0]
    if is_path(value) and (os.path.isdir(value) or (is_packed(value) and os.path.isfile(value))):
        return {"path": os.path.abspath(value), "sequences": "always"}
    folder.mkdir()
    if not is_path(value):
        _save(value, folder / folder.name, folder.name)
    return _link([_existing(value, folder.name)] if is_path(value) else [], folder)


@needing_room()
def many_items(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that has some images or videos; see one_item. The keys of a mapping name its items.

    An array is read as it would be in a file. So a batch of images that continue each other is a single video.
    """
    if is_path(value) and (around := file_around(Path(value))):
        return {"path": os.path.abspath(around), "only": [part_of_file(Path(value), around)]}
    if is_path(value):
        return {"path": os.path.abspath(value)} if os.path.isdir(value) or is_packed(value) else one_item(value, folder)
    batch = samples_in(value)
    if batch is None and not is_collection(value):
        return _batch(value, folder) if is_array(value) else one_item(value, folder)
    folder.mkdir()
    items = stored_items(value if batch is None else [*batch], folder)
    return keys_of_items([item.file for item in items], folder)


def stored_items(collection: Any, folder: Path) -> Generator[Stored]:
    """Store the items of a collection in a folder, one at a time. Files of the user stay where they are."""
    if isinstance(collection, Mapping) and len({*map(str, collection)}) < len(collection):
        raise VidmemError("keys that differ as texts", "two that do not, such as 1 and '1'", folder.name)
    for position, name, number, where, item in items_in(collection, folder.name):
        stem = folder / ((legal_name if WINDOWS else str)(slug(name, 80)) + ("" if number is None else f"-{number}"))
        file = _existing(item, where) if is_path(item) else _save(item, stem, where)
        if is_path(item) and isinstance(collection, Mapping) and file.is_file():
            link = stem.with_name(stem.name + file.suffix)
            stand_in(file, link)
            file = link
        yield Stored(position, number, file)


def keys_of_items(files: Sequence[Path], folder: Path) -> dict[str, Any]:
    """Keys of a source that has the files of stored_items. Raises VidmemError if there are none."""
    if not files:
        raise VidmemError("at least one image or video", "none", folder.name)
    return _link([file for file in files if file.parent != folder], folder)

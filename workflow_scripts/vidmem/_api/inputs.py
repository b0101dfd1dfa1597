"""Images and videos in any form that Python has, as a path that the listing of a folder reads.

They may lie inside iterables, batches, records of data sets, and outputs of pipelines.
"""

from __future__ import annotations

import os
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
from PIL import Image, ImageOps, ImageSequence

from .._base.identity import slug
from .._base.machine.faults import raise_if_machine_fault
from .._base.machine.system import WINDOWS, legal_name, stand_in
from .._datasets.folders.tree import is_hidden, is_packed
from .._datasets.items.item import IMAGE_SUFFIXES
from .._video.images import is_deep
from .._workflow.setup.given_paths import is_dataset
from ..errors import VidmemError

FORMS = "a path, an array, a PIL image, a list of frames, or the output of a diffusers pipeline"
FIELDS = ("pixel_values", "video", "videos", "frames", "image", "images", "path", "file", "file_name")
"""Keys under which the records of a data set have their image or video. The first one that is there counts."""
APART = {"include": ["*"], "sequences": "never", "repeats": False}
"""Keys of a folder that was filled here. Each of its files is an item, whatever its name is."""
ANIMATED = {"GIF": ".gif", "PNG": ".png", "WEBP": ".webp", "AVIF": ".avif"}
"""Format of Pillow whose frames are a video -> ending of its files. The pages of a TIFF are none."""
LATENT_CHANNELS = {4, 8, 12, 16, 32, 48, 128}
"""Numbers of channels that the autoencoders of diffusion models have."""


class Element(NamedTuple):
    """An image or a video of a collection: the name of its entry, its number if that is a batch, and its place for errors."""

    name: str
    number: int | None
    where: str
    value: Any


def is_path(value: Any) -> bool:
    """Whether a value names a file or a folder."""
    return isinstance(value, str | os.PathLike)


def is_array(value: Any) -> bool:
    """Whether a value is an array or a tensor of numbers with two axes or more."""
    kind = getattr(getattr(value, "dtype", None), "kind", "f")  # the types of torch have no kind
    return getattr(value, "ndim", 0) >= 2 and hasattr(value, "dtype") and kind not in "OSUT"


def is_collection(value: Any) -> bool:
    """Whether a value holds items or frames, and can be iterated. A data set of torch has only an index."""
    single = is_path(value) or is_array(value) or isinstance(value, bytes | Image.Image | ImageSequence.Iterator)
    indexed = hasattr(value, "__getitem__") and hasattr(value, "__len__")
    return (
        not single and not hasattr(value, "read") and getattr(value, "ndim", 1) > 0 and (isinstance(value, Iterable) or indexed)
    )


def samples_in(output: Any) -> Any:
    """The samples in the output of a pipeline; None for anything else, such as a data set with an attribute `frames`."""
    if hasattr(output, "__getitem__") and not isinstance(output, Mapping | tuple):
        return None
    found = (getattr(output, name, None) for name in ("frames", "videos", "images"))
    return next((one for one in found if is_array(one) or is_collection(one)), None)


def pixels_in(value: Any) -> np.ndarray:
    """An image or the frames of a video as one array. A PIL image is turned upright, as its file would be.

    Raises:
        ValueError: the frames differ in size, or there are none.
    """
    if isinstance(value, Image.Image):
        image = ImageOps.exif_transpose(value)
        deep = image.mode.startswith(("I", "F"))  # convert would clip values above 255
        return np.asarray(image if deep else image.convert("RGBA" if image.has_transparency_data else "RGB"))
    if is_collection(value):
        frames = [pixels_in(one) for one in value]
        if {frame.shape[2:] for frame in frames} == {(3,), (4,)}:  # only some frames of an animation have transparent parts
            frames = [np.pad(one, ((0, 0), (0, 0), (0, 4 - one.shape[2])), constant_values=255) for one in frames]
        return np.stack(frames)
    if hasattr(value, "detach"):  # a tensor, also on a GPU or in a format that NumPy lacks
        value = value.detach().cpu()
        value = value.float() if value.is_floating_point() else value
    return np.asarray(value)


def items_in(collection: Any, name: str) -> Iterator[Element]:
    """Yield every image and video of a collection, which is iterated once.

    Args:
        name: name of the argument. It names the items, unless the collection is a mapping.

    Raises:
        VidmemError: a table, or a record of which no field or several may be the image.
    """
    if hasattr(collection, "columns") and hasattr(collection, "shape"):
        raise VidmemError("a column of paths", "a whole table", name, 'give one column, such as table["path"]')
    # An array of four axes is a video, unless a DataLoader, or its iterator, has stacked it of images.
    loader = getattr(collection, "iterable", collection)  # inside a bar of tqdm
    batched = getattr(loader, "batch_sampler", None) is not None or getattr(loader, "_auto_collation", False)
    may_hide_loader = isinstance(collection, Iterator)
    for key, value in collection.items() if isinstance(collection, Mapping) else enumerate(_in_order(collection)):
        stem, where = str(key) if isinstance(collection, Mapping) else f"{name}-{key}", f"{name}[{key!r}]"
        if (batch := samples_in(value)) is None:
            value = _field(value, batched, where)
            batch = value if batched or (getattr(value, "ndim", 0) == 5 and len(value) > 1) else None
        if batch is None and may_hide_loader and getattr(value, "ndim", 0) == 4:
            print(
                f"{where} has four axes, so it is one video. For batches of images, give the DataLoader itself.",
                file=sys.stderr,
            )
            may_hide_loader = False
        if batch is None:
            yield Element(stem, None, where, value)
        else:
            yield from (Element(stem, number, where, one) for number, one in enumerate(batch))


def _in_order(collection: Any) -> Iterable[Any]:
    if isinstance(collection, set | frozenset):
        return sorted(collection, key=str)
    if isinstance(collection, np.ndarray):
        return collection.ravel()
    return collection.to_pylist() if hasattr(collection, "to_pylist") else collection


def _has_pixels(value: Any) -> bool:
    """Whether a field of a record may be images or videos. Labels, tokens and captions are none."""
    if isinstance(value, list | tuple):
        return bool(value) and _has_pixels(value[0])
    is_file = is_path(value) and os.path.isfile(value)
    return is_file or isinstance(value, Image.Image) or (is_array(value) and value.ndim >= 3)


def _field(record: Any, batched: bool, where: str) -> Any:
    """The image or video in a record such as (image, label) or {"video": ..., "caption": ...}; any other value itself."""
    if isinstance(record, Mapping):
        keys = [key for key in record if _has_pixels(record[key])]
        chosen = [key for key in FIELDS if key in keys][:1] or keys
        if chosen != keys and where.endswith("[0]"):  # the other records are alike
            print(f"Of the fields {', '.join(map(str, keys))} of {where}, only {chosen[0]} is compared.", file=sys.stderr)
        fields, got = [record[key] for key in chosen], f"the keys {', '.join(map(str, record))}"
    elif isinstance(record, list | tuple) and record:
        fields, got = [*filter(_has_pixels, record)], f"{len(record)} fields"
        stacked = batched and any(isinstance(one, list | tuple) or getattr(one, "ndim", 0) > 3 for one in fields)
        if not stacked and (len(fields) in (0, len(record)) or (batched and is_path(record[0]))):
            return record  # the frames of a video, or the items of a batch
    else:
        return record
    if len(fields) != 1:
        hint = 'choose it: (record["video"] for record in loader.dataset)'
        raise VidmemError("a record with one image or video", f"{len(fields)} among {got}", where, hint)
    return fields[0]


def _check_pixels(pixels: np.ndarray, shape: tuple[int, ...], where: str) -> None:
    """Raise VidmemError if a batch of this shape, with the type of `pixels`, holds no images or videos."""
    from .._datasets.formats.arrays import SIDE, axes_of

    if len(shape) in (4, 5) and axes_of(shape, pixels.dtype):
        return
    sides = pixels.shape
    if pixels.dtype.kind == "f" and LATENT_CHANNELS & {*sides[-4:-2]} and sides[-1] > 4 and sides[-3] != 3:
        hint = "decode latents first"
    else:
        hint = "vidmem.scan takes batches" if len(shape) == 6 else ""
    expected = f"an image or a video of at least {SIDE} pixels a side, with its channels first or last"
    raise VidmemError(expected, f"an array of shape {sides} and type {pixels.dtype}", where, hint)


def _is_animated(image: Image.Image) -> bool:
    try:
        return getattr(image, "is_animated", False)
    except ValueError:  # a GIF looks for its second frame, and its file is closed
        if not os.path.isfile(name := getattr(image, "filename", "")):
            return False
        with Image.open(name) as opened:
            return getattr(opened, "is_animated", False)


def _file_behind(image: Image.Image, where: str) -> tuple[bytes, str] | None:
    """Content and ending of the file of an opened image, if the image shows only a part of it: one frame, or 8 of 16 bits."""
    file, name = getattr(image, "fp", None), getattr(image, "filename", "")
    moves = image.format in ANIMATED and _is_animated(image)
    if moves and image.tell():
        print(f"{where} is frame {image.tell()} of an animation. To compare all of it, call seek(0).", file=sys.stderr)
        return None
    if not moves and not (image.format in ("PNG", "TIFF") and image.mode == "RGB" and is_deep(image)):
        return None
    ending = ANIMATED.get(str(image.format), ".tif")
    if name and os.path.isfile(name):
        return Path(os.fsdecode(name)).read_bytes(), ending
    if (file := file or getattr(image, "_fp", None)) is None or getattr(file, "closed", False):
        raise VidmemError("an image whose file can be read", "a closed one", where, "give its path")
    place = file.tell()
    file.seek(0)
    content = file.read()
    file.seek(place)
    return content, ending


def _save(value: Any, stem: Path, where: str) -> None:
    """Put one image or video that is in memory into a folder."""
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
            stem.with_name(stem.name + file[1]).write_bytes(file[0])
            return
        pixels = pixels_in(value)
    except (ValueError, TypeError, OSError) as error:
        raise_if_machine_fault(error)
        hint = "frames must have one size" * ("same shape" in str(error))
        raise VidmemError(FORMS, f"{type(value).__name__}: {error}", where, hint) from error
    pixels = pixels[..., None] if pixels.ndim == 2 else pixels
    if pixels.ndim == 5 and len(pixels) == 1:
        pixels = pixels[0]
    _check_pixels(pixels, (1, *pixels.shape), where)
    np.save(stem.with_name(f"{stem.name}.npy"), pixels[None])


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


def real_items(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of the training or held-out data: what many_items takes, or a list of files, segments or episodes."""
    return {"path": os.path.abspath(value)} if is_path(value) and is_dataset(Path(value)) else many_items(value, folder)


def many_items(value: Any, folder: Path) -> dict[str, Any]:
    """Keys of a source that has some images or videos; see one_item. The keys of a mapping name its items.

    An array is a batch along its first axis. One of four axes is a single video if its images continue each other.
    """
    if is_path(value):
        return {"path": os.path.abspath(value)} if os.path.isdir(value) or is_packed(value) else one_item(value, folder)
    batch = samples_in(value)
    if batch is None and not is_collection(value):
        if not is_array(value) or value.ndim not in (4, 5):
            return one_item(value, folder)
        folder.mkdir()
        _check_pixels(pixels := pixels_in(value), pixels.shape, folder.name)
        np.save(folder / f"{folder.name}.npy", pixels)
        return {"path": str(folder)}
    folder.mkdir()
    paths, collection = [], value if batch is None else [*batch]
    if isinstance(collection, Mapping) and len({*map(str, collection)}) < len(collection):
        raise VidmemError("keys that differ as texts", "two that do not, such as 1 and '1'", folder.name)
    for name, number, where, item in items_in(collection, folder.name):
        stem = folder / ((legal_name if WINDOWS else str)(slug(name, 80)) + ("" if number is None else f"-{number}"))
        if not is_path(item):
            _save(item, stem, where)
        elif isinstance(collection, Mapping) and (file := _existing(item, where)).is_file():
            stand_in(file, stem.with_name(stem.name + file.suffix))
        else:
            paths.append(_existing(item, where))
    if not paths and not any(folder.iterdir()):
        raise VidmemError("at least one image or video", "none", folder.name)
    return _link(paths, folder)

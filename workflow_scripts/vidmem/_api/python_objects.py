"""Find the images and videos inside Python objects: iterables, batches, records of data sets and outputs of pipelines."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

import numpy as np
from PIL import Image, ImageOps, ImageSequence

from .._base.machine.private_names import missing_name
from ..errors import VidmemError

FIELDS = ("pixel_values", "video", "videos", "frames", "image", "images", "path", "file", "file_name")
"""Keys under which the records of a data set have their image or video. The first one that is there counts."""


class Element(NamedTuple):
    """An image or a video of a collection: its entry's position and name, its number in a batch, and its place for errors."""

    position: int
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


def without_labels(value: Any) -> Any:
    """The tensor in one batch of a DataLoader, such as (images, labels); any other value itself."""
    fields = [*value.values()] if isinstance(value, Mapping) else value if isinstance(value, list | tuple) else ()
    pixels = [one for one in fields if _has_pixels(one)]
    if not (len(pixels) == 1 < len(fields) and is_array(batch := pixels[0]) and batch.ndim >= 4):
        return value
    has_one_row_each = all((is_array(one) or is_collection(one)) and len(one) == len(batch) for one in fields)
    return batch if has_one_row_each else value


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
    is_of_torch = type(loader).__module__ == "torch.utils.data.dataloader"
    if is_of_torch and isinstance(loader, Iterator) and not hasattr(loader, "_auto_collation"):
        raise missing_name("_auto_collation", f"{name}, which is the iterator of a DataLoader", "torch")
    batched = getattr(loader, "batch_sampler", None) is not None or getattr(loader, "_auto_collation", False)
    may_hide_loader = isinstance(collection, Iterator)
    entries = collection.items() if isinstance(collection, Mapping) else enumerate(_in_order(collection))
    for position, (key, value) in enumerate(entries):
        stem, where = str(key) if isinstance(collection, Mapping) else f"{name}-{key}", f"{name}[{key!r}]"
        if (batch := samples_in(value)) is None:
            value = _field(value, batched, where, is_first=key == 0)
            batch = value if batched or (getattr(value, "ndim", 0) == 5 and len(value) > 1) else None
        if batch is None and may_hide_loader and getattr(value, "ndim", 0) == 4:
            print(
                f"{where} has four axes, so it is one video. For batches of images, give the DataLoader itself.",
                file=sys.stderr,
            )
            may_hide_loader = False
        if batch is None:
            yield Element(position, stem, None, where, value)
        else:
            yield from (Element(position, stem, number, where, one) for number, one in enumerate(batch))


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


def _field(record: Any, batched: bool, where: str, is_first: bool) -> Any:
    """The image or video in a record such as (image, label) or {"video": ..., "caption": ...}; any other value itself."""
    if isinstance(record, Mapping):
        keys = [key for key in record if _has_pixels(record[key])]
        chosen = [key for key in FIELDS if key in keys][:1] or keys
        if chosen != keys and is_first:  # the other records are alike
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

"""The batches of images or videos in one file of arrays, and which of its arrays cannot be read.

Special cases:
    * If a file has several batches, an image is named with its key: `mnist.npz/x_train#7`. In a configuration,
      `only: [x_train]` reads just this array.
    * Arrays of one shape are read alike, unless the values of one rule that out.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ...._base.reasons import Code, Reason
from ....errors import ClipError
from ...datasets.arrays.containers.opening import open_container
from ...datasets.arrays.containers.stored import Container, StoredArray
from ...datasets.arrays.layout import (
    SIDE,
    Layout,
    find_layout,
    has_alpha,
    has_colours,
    layout_of,
    shows_pictures,
    stated_layout,
    what_axis_shows,
    what_first_axis_shows,
    with_time_first,
)
from ...datasets.arrays.set_axes import AXES_HINT, Shows
from ...datasets.arrays.value_range import summarize
from ...datasets.items.guesses import spread
from ...datasets.items.item import Place
from ...datasets.items.roles import LATENT_SHAPES, NAMED_MAPS
from ...video.size_limits import MAX_FRAME_PIXELS, MAX_IMAGE_PIXELS, check_size
from .hints import CACHE_FOLDER
from .other_data import (
    Setting,
    has_classes,
    has_latent_shape,
    has_layers,
    has_plausible_size,
    is_other_data,
    is_weight,
    rests_on_name,
)

SUMMARIZED_FRAMES = 64
"""So many evenly spread frames of an array tell its range. The first ones alone would not: a video may fade in."""


class Batch(NamedTuple):
    """An array of images or videos. JSON can hold its fields.

    Attributes:
        key: its name in the file; '' for the only one.
        items, frames: how many items it has, and how many frames each of them.
        layout: the fields of its Layout; None if that follows from its shape.
        summary: of its values, from which the range of the set is decided.
        form: its axes and the shape of a frame. The arrays of a set that share it are read alike.
        is_stated: whether the user has stated its axes.
        shows, doubt: what its own values say of its items, and why its channels may be none.
        time_doubt: why its first axis may be time. Its items are read all the same.
    """

    key: str
    items: int
    frames: int
    layout: Layout | None
    summary: Any
    form: str
    is_stated: bool
    shows: Shows = Shows.NOTHING
    doubt: str = ""
    time_doubt: str = ""


class Survey(NamedTuple):
    """What a file of arrays holds. JSON can hold its fields.

    Attributes:
        unread: key -> reason and remedy, for what may hold images and is not read.
        marks: key -> NAMED_MAPS or LATENT_SHAPES, for the arrays that are no batches for that reason.
    """

    batches: list[Batch]
    unread: dict[str, str]
    marks: dict[str, str]


def batches_in(container: Container, setting: Setting, source: Mapping[str, Any], is_included: Callable[[str], bool]) -> Survey:
    """Sort the arrays of a file.

    Args:
        source: its keys `sequences`, `axes` and `levels` count.
        is_included: whether the user asks for a key.

    Raises:
        ClipError: an array is damaged, or its frames exceed a limit.
    """
    arrays = {key: stored for key, stored in container.arrays.items() if not is_weight(key, stored)}
    setting = setting._replace(has_weights=len(arrays) < len(container.arrays) or has_layers(arrays.values()))
    found = Survey([], {} if CACHE_FOLDER.search(setting.file) else dict(container.opaque), {})
    for key, stored in arrays.items():
        if not has_plausible_size(stored):
            continue
        axes = source["axes"] if len(source.get("axes", "")) == len(stored.shape) and stored.dtype.kind in "buif" else ""
        layout = stated_layout(stored.shape, axes) if axes else find_layout(stored, source["sequences"])
        typed = f" and type {stored.dtype.name}"
        if is_other_data(key, stored, layout, setting):
            if not rests_on_name(key, stored, layout, setting):
                continue
            if not is_included(key):
                is_mask = has_classes(stored) or key.endswith("_mask")
                if setting.of_samples or not is_mask:
                    found.marks[key] = NAMED_MAPS
                if setting.of_samples and not is_mask:
                    remedy = "use --include or --exclude"
                    found.unread[key] = _of_shape(stored, f"{typed} that shows images, but is named as other data: {remedy}")
                continue
        elif not (layout and (axes or "levels" in source)) and has_latent_shape(stored, layout, setting):
            found.marks[key] = LATENT_SHAPES
            continue
        if layout:
            found.batches.append(_batch(key, stored, layout, setting, bool(axes)))
        elif axes:
            found.unread[key] = _of_shape(stored, f"{typed}, which does not fit the stated axes {axes}")
        else:
            form = f"items x height x width x channels, with 1 or 3 channels and at least {SIDE} pixels a side"
            found.unread[key] = _of_shape(stored, f"{typed}: save it as {form}")
    for batch in found.batches[:1]:
        _prompts(container, batch.items)  # so that a fault of theirs is one of the file
    return found


def _batch(key: str, stored: StoredArray, layout: Layout, setting: Setting, is_stated: bool) -> Batch:
    items, frames = layout.size("N"), layout.size("T")
    check_size(layout.size("W"), layout.size("H"), MAX_FRAME_PIXELS if frames > 1 else MAX_IMAGE_PIXELS)
    array = stored.read()
    places = spread(range(items * frames), SUMMARIZED_FRAMES)
    summary = summarize(layout.frame(array, *divmod(place, frames)) for place in places)
    own = None if layout == layout_of(stored.shape, stored.dtype) else layout
    batch = Batch(key, items, frames, own, summary, f"{layout.axes} {[*map(layout.size, 'HWC')]}", is_stated)
    if is_stated:
        return batch
    may_be_frames = frames == 1 < items and layout.shape[layout.axes.index("N")] > 1
    shows = what_axis_shows(array, layout, "N") if may_be_frames else Shows.IMAGES
    return batch._replace(shows=shows, doubt=_doubt(stored, layout), time_doubt=_time_doubt(stored, layout))


def _of_shape(stored: StoredArray, rest: str) -> Reason:
    """A reason that names the shape of an array, and goes on with `rest`."""
    return Reason(Code.ARRAY_SHAPE, f"an array of shape {stored.shape}{rest}")


def _time_doubt(stored: StoredArray, layout: Layout) -> str:
    if what_first_axis_shows(stored.read(), layout) != Shows.PERHAPS_FRAMES:
        return ""
    choice = f"--axes {with_time_first(layout).axes} reads it so, and --axes {layout.axes} as now"
    return _of_shape(stored, f", whose first axis may be time: {choice}")


def _doubt(stored: StoredArray, layout: Layout) -> str:
    """Why planes may be no channels; '' if they are."""
    array = stored.read()
    if layout.size("C") == 4 and layout.axes.index("C") < layout.axes.index("H"):
        is_doubtful = not (has_colours(array, layout) and has_alpha(array, layout))
    else:
        is_doubtful = layout.axes[0] == "C" and stored.shape[0] == 3 and not has_colours(array, layout)
    if not (is_doubtful and shows_pictures(array, layout)):
        return ""
    return _of_shape(stored, f" and type {stored.dtype.name}, whose channels may be grey items: {AXES_HINT}")


def prompts_in(place: Place, count: int) -> list[str]:
    """The texts that a listed file has under `prompts` or `captions`, if it has one for each item; else none."""
    with suppress(ClipError):  # the file has changed, and reading its items tells of that
        return _prompts(open_container(place) or Container(), count)
    return []


def _prompts(container: Container, count: int) -> list[str]:
    named = (read() for key, read in container.texts.items() if key.lower().removesuffix("s") in ("prompt", "caption", "text"))
    return next((texts for texts in named if len(texts) == count), [])

"""Decide which values of arrays are black and white, once for a whole set, and convert frames to bytes.

Special cases:
    * Outliers do not count, and overshoot by up to a quarter of the range is clipped.
    * An image that would lose more than a fifth of its contrast by clipping gets a wider range of its own, unless the range is
      stated. So does one that stays in one half of the range, and overshoots it by an eighth.
    * An array gets a range of its own only if its type or its values rule out that of the other arrays.
    * Floats that fill little of -1 to 1 are read in this range, which is marked as uncertain. The range -0.5 to 0.5 must be
      met exactly.
    * A stated mean and standard deviation may have one number or three. If one exceeds 1, they refer to values from 0 to 255.
    * Arrays of `uint8` ignore `--levels`. If the values contradict the option, the answer says so, and which range was used.
      `verdict.json` keeps the range under `levels`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

import numpy as np

from ...._base.pixel_range import (
    BYTES,
    DARKEST_BYTES,
    OVERSHOOT,
    SIGNED,
    UNIT,
    Extent,
    Span,
    extent_of_image,
    extent_of_set,
    fits,
)
from ...._base.reasons import Code, Reason
from ....errors import ClipError
from ...video.images import FULL, SCALED, SMALL, Look, on_background, scaled
from ...video.size_limits import strips
from .range_groups import ArrayValues, groups_of, guess_range, joint_extent
from .range_words import doubtful_range

Level = float | list[float]
"""The value of black or of white: of all channels, or of each."""
UNCERTAIN_RANGE = "uncertain_range"
"""Mark of an array whose contrast may be wrong. Descriptors bear that, but distances of pixels do not."""
AS_IMAGE_FILES: Span = (0, 0)
"""Stands for integers of more than 8 bits that are scaled as those of an image file are."""
HINT = (
    "state --levels LOW,HIGH or mean=M,std=S; in an audit, use --training-levels or --generated-levels, "
    "in Python training_levels= or generated_levels="
)
FAINT = 0.7
"""Values that stay this close to 0 may be pale images from -1 to 1, or centred images from 0 to 1."""
INVISIBLE = 0.02
"""Fraction of a range within which values would give blank images."""
MIN_KEPT_CONTRAST = 0.8
"""Fraction of the standard deviation of an image that clipping to a guessed range must leave."""
CONTRAST_SIDE = 128
"""Most pixels along a side from which that deviation is computed."""


class ValueRange(NamedTuple):
    """How an array is read: its black and white, why it is not read, a note for its items, and their marks."""

    black: Level
    white: Level
    problem: str = ""
    noticed: str = ""
    read_as: tuple[str, ...] = ()


def summarize(frames: Iterable[np.ndarray]) -> dict[str, Any]:
    """What `ranges_of` needs of some frames [H, W, C] of one array, as a value of JSON."""
    summary: dict[str, Any] = {"kind": "float", "channels": 1, "frames": []}
    for frame in frames:
        summary["kind"] = "float" if frame.dtype.kind == "f" else "integer" if frame.itemsize > 1 else frame.dtype.name
        summary["channels"] = min(frame.shape[2], 3)
        if extent := extent_of_image(np.asarray(frame)[..., :3]):
            summary["frames"].append(list(extent))
    return summary


def ranges_of(summaries: Sequence[Mapping[str, Any]], counts: Sequence[int], source: Mapping[str, Any]) -> list[ValueRange]:
    """The range of each array of a source.

    Args:
        summaries: of `summarize`, one for each array.
        counts: how many frames each array has in all.
        source: its key `levels` may state the range.
    """
    ranges = [ValueRange(*UNIT, problem="an array whose values are all NaN or infinite")] * len(summaries)
    kinds = defaultdict[str, list[ArrayValues]](list)
    for number, (summary, count) in enumerate(zip(summaries, counts, strict=True)):
        if frames := [Extent(*frame) for frame in summary["frames"]]:
            array = ArrayValues(number, summary["kind"], summary["channels"], count, frames, extent_of_set(frames))
            kinds[array.kind].append(array)
    for arrays in kinds.values():
        for group in groups_of(arrays):
            decided = _decide(group, source.get("levels", "auto"))
            for array in group:
                ranges[array.number] = _for_array(decided, array)
    return ranges


def _decide(arrays: Sequence[ArrayValues], levels: Any) -> ValueRange:
    """The range of arrays that share one."""
    kind = arrays[0].kind
    extent = joint_extent(arrays)
    guess = guess_range(kind, extent)
    frames = [frame for array in arrays for frame in array.frames]
    if kind == "integer" and guess == BYTES and np.median([frame.most for frame in frames]) > 2 * 255:
        guess = None  # bright points in most images are a sensor's signal, and no outliers
    if kind == "integer" and guess in (None, (0, FULL)):
        return _of_deep_integers(arrays, guess, levels)
    if not isinstance(levels, str) and kind not in ("uint8", "bool"):
        return _as_stated(levels, extent, guess)
    if guess is None or (kind == "float" and extent.low < extent.high and max(-extent.least, extent.most) < INVISIBLE):
        return ValueRange(*UNIT, problem=f"an array of {_values(extent)}, whose range is unknown: {HINT}")
    if (guess == SIGNED and _may_be_centred(extent)) or (guess == UNIT and _may_be_bright(frames, extent)):
        return _doubtful(*SIGNED, f"{_values(extent)} fill little of that range")
    return ValueRange(*guess)


def _doubtful(black: Level, white: Level, why: str) -> ValueRange:
    return ValueRange(black, white, noticed=doubtful_range(why), read_as=(UNCERTAIN_RANGE,))


def _may_be_centred(extent: Extent) -> bool:
    """Whether values within -1 to 1 may be unclipped ones from -0.5 to 0.5, such as digits on a noisy background."""
    reach = max(-extent.low, extent.high)
    return reach < FAINT or (reach < 0.95 and abs(extent.median + 0.5) < 0.1 and extent.high > 0.45)


def _may_be_bright(frames: Sequence[Extent], extent: Extent) -> bool:
    """Whether the outliers of a set from 0 to 1 are rather the few dark images of a bright set from -1 to 1."""
    has_dark_image = any(frame.low < -0.5 and frame.low < frame.high for frame in frames)
    return has_dark_image and max(-extent.least, extent.most) <= 1 and all(frame.least != 0 for frame in frames)


def _of_deep_integers(arrays: Sequence[ArrayValues], guess: Span | None, levels: Any) -> ValueRange:
    """Scanners and sensors have no usual range, and one from quantiles would differ between the sides."""
    as_files = ValueRange(*AS_IMAGE_FILES, noticed=Reason(Code.SCALED, f"levels {SCALED}"))
    if isinstance(levels, list | tuple):
        return as_files._replace(problem=_as_stated(levels, joint_extent(arrays), None).problem)
    if levels == "full":
        return as_files
    if guess is None:
        return as_files._replace(read_as=(UNCERTAIN_RANGE,))
    n_wide = sum(frame.high - frame.low >= SMALL for array in arrays for frame in array.frames)
    is_none_stretched = n_wide == sum(array.n_frames for array in arrays)
    return as_files if is_none_stretched else ValueRange(*guess)


def _stated_ends(levels: Sequence[float] | Mapping[str, Any]) -> tuple[Level, Level]:
    """Black and white by the key `levels`. A mean or deviation above 1 is one of bytes.

    >>> _stated_ends({"mean": 0.5, "std": [0.5, 0.25, 0.5]})
    ([-1, -2, -1], [1, 2, 1])
    """

    def plain(values: Any) -> Level:
        # Whole numbers stay integers, so that stating the range that was guessed does not change an item's place.
        numbers = [int(value) if value % 1 == 0 else value for value in np.ravel(values).tolist()]
        return numbers if len({*numbers}) > 1 else numbers[0]

    if not isinstance(levels, Mapping):
        return plain(levels[0]), plain(levels[1])
    mean = np.array(levels["mean"], float)
    deviation = np.array(levels["std"], float)
    top = 255 if max(mean.max(), deviation.max()) > 1 else 1
    return plain(np.round(-mean / deviation, 6)), plain(np.round((top - mean) / deviation, 6))


def _as_stated(levels: Any, extent: Extent, guess: Span | None) -> ValueRange:
    """The stated range, unless the values rule it out. One statement often holds for both sides, and is meant for one."""
    black, white = _stated_ends(levels)
    low = float(np.min(black))
    high = float(np.max(white))
    if guess == (black, white):
        return ValueRange(*guess)
    spread = extent.high - extent.low
    conflict = f"{_values(extent)} contradict the stated levels {low:.4g} to {high:.4g}"
    is_window = guess is None and high - low > DARKEST_BYTES and extent.low < high and low < extent.high
    is_too_narrow = not is_window and not fits(extent, (low, high), 3 * OVERSHOOT)
    is_too_wide = 0 < spread < INVISIBLE * (high - low) or (guess is not None and high - low > 256)
    if is_too_narrow or is_too_wide:
        if guess is None:
            return ValueRange(*UNIT, problem=f"an array whose {conflict}")
        return ValueRange(*guess, noticed=doubtful_range(f"{conflict}, which were not used"))
    fills_guess = guess is not None and spread > 0.8 * (guess[1] - guess[0])
    if (fills_guess and spread < 0.7 * (high - low)) or not (is_window or fits(extent, (low, high))):
        return _doubtful(black, white, f"{conflict}, which were used all the same")
    return ValueRange(black, white)


def _values(extent: Extent) -> str:
    low, high = (float(f"{end:.3g}") for end in (extent.low, extent.high))
    return f"values {low:g} to {high:g}"


def _for_array(decided: ValueRange, array: ArrayValues) -> ValueRange:
    if array.channels == 1 and any(isinstance(end, list) for end in decided[:2]):
        return ValueRange(*UNIT, problem="an array of grey images, but levels states a mean or deviation for three channels")
    return decided


def to_rgb(frame: np.ndarray, black: Level, white: Level, look: Look) -> tuple[np.ndarray, list[str]]:
    """A frame [H, W, 1, 3 or 4] as uint8 [H, W, 3], and notes on what was done to it.

    Raises:
        ClipError: it has values that are no numbers.
    """
    if black == white:
        return scaled(np.asarray(frame[..., :3]), look.levels)
    if look.levels == "auto" and (wider := _wider_range(frame, (float(np.min(black)), float(np.max(white))))):
        black, white = wider
    low, high = (np.resize(np.array(end, np.float32), frame.shape[2]) for end in (black, white))
    pixels = np.empty((*frame.shape[:2], max(3, frame.shape[2])), np.uint8)
    for rows in strips(*frame.shape[:2]):
        if not np.isfinite(frame[rows]).all():
            raise ClipError("undecodable", "pixels that are not numbers")
        with np.errstate(over="ignore"):
            values = (frame[rows].astype(np.float32) - low) * 255 / (high - low)
        pixels[rows] = np.round(np.clip(values, 0, 255))
    return (pixels, []) if pixels.shape[2] == 3 else on_background(pixels[..., :3], pixels[..., 3], look)


def _wider_range(frame: np.ndarray, guessed: Span) -> Span | None:
    """A range that holds a frame whose content the guessed one would clip away; None if that one will do.

    Descriptors and the verifier bear a wrong contrast, but a clipped copy is lost (benchmarks/input_guesses.md).
    """
    black, white = guessed
    if black <= frame.min() and frame.max() <= white:
        return None
    extent = extent_of_image(frame)
    if not extent or extent.low == extent.high:
        return None
    wider = min(black, extent.low), max(white, extent.high)
    # A model overshoots where an image has the full contrast. Values from -0.5 to 0.5 are merely shifted.
    is_in_one_half = not extent.low < (black + white) / 2 < extent.high
    if is_in_one_half and wider[1] - wider[0] > (1 + OVERSHOOT / 2) * (white - black):
        return wider
    step = -(-max(frame.shape[:2]) // CONTRAST_SIDE)
    values = np.clip(frame[::step, ::step].astype(np.float64), extent.low, extent.high)
    return wider if np.clip(values, black, white).std() < MIN_KEPT_CONTRAST * values.std() else None

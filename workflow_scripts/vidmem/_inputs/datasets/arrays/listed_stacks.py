"""Read an image that a list names as stack.npy#3.

Special cases:
    * If a list names an image as `stack.npy#3`, the range of that stack is judged alone, and is not printed.
"""

from __future__ import annotations

from functools import lru_cache
from pathlib import Path

import numpy as np

from ...._base.levels import checked_levels
from ...._base.machine.faults import raise_if_machine_fault
from ...._base.pixel_range import BYTES, UNIT
from ....errors import ClipError
from ...video.files import check_file, state_of
from ...video.images import Look
from ...video.size_limits import MAX_FRAME_PIXELS, check_size
from ..items.guesses import spread
from ..items.item import not_read
from .value_range import HINT, UNCERTAIN_RANGE, ValueRange, ranges_of, summarize, to_rgb

PROBED = 64
"""Images of a stack that decide its range."""


def read_stack(path: Path, index: str, look: Look) -> np.ndarray:
    """One image of a stack [N, H, W] or [N, H, W, 3], counted from 0, as uint8 [1, H, W, 3].

    Raises:
        ClipError: there is no such image, or the range of the stack is unknown or uncertain.
    """
    check_file(path)
    try:
        image = np.asarray(_open(path)[int(index)])
        found = _range_of(path, state_of(path), look)
    except (ValueError, IndexError, OSError) as error:
        raise_if_machine_fault(error)
        raise ClipError("undecodable", f"array: {str(error)[:120]}") from error
    if found.problem:
        raise ClipError("skipped", not_read(found.problem))
    if UNCERTAIN_RANGE in found.read_as:  # a list is read without opening its files, so its items cannot carry the mark
        raise ClipError("skipped", not_read(f"an array whose range is uncertain: {HINT}"))
    if image.dtype.kind == "f" and found[:2] in (UNIT, BYTES):
        # Stored audits have hashes of pixels that were rounded at the stack's own precision, and to_rgb has float32.
        return to_rgb(np.round(image * (255 if found[:2] == UNIT else 1)), *BYTES, look)[0][None]
    return to_rgb(image, found.black, found.white, look)[0][None]


def _open(path: Path) -> np.ndarray:
    stack = np.load(path, mmap_mode="r", allow_pickle=False)
    if stack.dtype.kind not in "buif":
        raise ClipError("undecodable", f"array of {stack.dtype.name}, not of numbers")
    if stack.ndim >= 3:
        check_size(stack.shape[2], stack.shape[1], MAX_FRAME_PIXELS)
    if stack.ndim < 3 or stack.shape[3:] not in ((), (3,)):
        raise ClipError("undecodable", f"array of shape {stack.shape[1:]}")
    return stack[..., None] if stack.ndim == 3 else stack


@lru_cache(maxsize=256)
def _range_of(path: Path, state: tuple[int, ...], look: Look) -> ValueRange:
    stack = _open(path)
    summary = summarize(stack[number] for number in spread(range(len(stack)), PROBED))
    return ranges_of([summary], [len(stack)], {"levels": checked_levels(look.levels)})[0]

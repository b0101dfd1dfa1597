"""Recognize the numbers by which a sampler divides the samples of one model among folders or arrays.

They are as round and as evenly spaced as training steps, but they agree with the samples that they hold. Standard library only.

Special cases:
    * EDM's `001000/001002.png` has no step, because the files continue the number of their folder. The number in
      `network-snapshot-005018/` above it is the step, and counts thousands of images.
    * StyleGAN's `seed0001.png` and `00001/img00001002.png` have no step. Nor have guided-diffusion's
      `samples_50000x64x64x3.npz`, or `class_100/`, `gpu_1/` and `samples_1000-1999.npz`.
    * DiT's `DiT-XL-2-0400000-size-256-vae-ema-cfg-1.5-seed-0/` is of step 400000, if another folder has another step.
    * `samples_0.pt`, `samples_500.pt` and `samples_1000.pt` are steps, unless the numbers are the lengths of the arrays, or
      the indices of their first items.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from itertools import pairwise

FILES_PER_FOLDER = 1000
"""EDM's generate.py and StyleGAN's dataset_tool.py begin a new folder after so many files."""
MIN_FITTING_SHARE = 0.9
"""Share of the names that must fit. A folder may also hold a preview."""
_NUMBER = re.compile(r"(?<!\d)\d{1,18}(?!\d)")
_RANGE_START = re.compile(r"(?<!\d)(\d{1,9})(?:[-_]|[-_]to[-_])$")
_RANGE_END = re.compile(r"(?:[-_]|[-_]to[-_])(\d{1,9})(?!\d)")

NumberInPath = tuple[str, int, str]
"""The text before a number, its value, and the text after it without the suffix of the file."""


def count_samples(numbers: Collection[NumberInPath]) -> bool:
    """Whether the numbers at one place of some paths say which seeds or indices lie there.

    >>> count_samples([("", 0, "/000007"), ("", 1000, "/001007")]), count_samples([("", 0, "/000007"), ("", 1000, "/000007")])
    (True, False)
    """
    values = sorted({value for _, value, _ in numbers})
    if len(values) < 2:
        return False
    gap = min(later - earlier for earlier, later in pairwise(values))
    return _group_files(numbers, gap) or _are_ends_of_ranges(numbers, gap)


def _group_files(numbers: Collection[NumberInPath], gap: int) -> bool:
    """Whether each folder is named after the numbers of its files: 001000/001002 by EDM, 00001/img00001002 by StyleGAN."""
    files = [(value, [*map(int, _NUMBER.findall(after))]) for _, value, after in numbers if after.startswith("/")]
    files = [(folder, own) for folder, own in files if own]
    if all(folder in own for folder, own in files):  # a trainer may repeat the step in the names of its files
        return False
    fitting = [
        folder for folder, own in files if any(0 <= one - folder < gap or one // FILES_PER_FOLDER == folder for one in own)
    ]
    return len(set(fitting)) > 1 and len(fitting) >= MIN_FITTING_SHARE * len(files)


def _are_ends_of_ranges(numbers: Collection[NumberInPath], gap: int) -> bool:
    """Whether the numbers begin or end ranges that follow each other, as in 0-999 and 1000-1999. The last may be shorter."""
    as_start = {(value, int(end[1])) for _, value, after in numbers if (end := _RANGE_END.match(after))}
    as_end = {(int(start[1]), value) for before, value, _ in numbers if (start := _RANGE_START.search(before))}
    return gap > 1 and any(map(_follow_each_other, (as_start, as_end)))


def _follow_each_other(ranges: Collection[tuple[int, int]]) -> bool:
    are_adjacent = all(later[0] - earlier[1] in (0, 1) for earlier, later in pairwise(sorted(ranges)))
    return len(ranges) > 1 and are_adjacent and all(start < end for start, end in ranges)


def count_items(lengths: Mapping[int, int]) -> bool:
    """Whether the numbers in the names of arrays are their lengths, or the indices of their first items.

    Args:
        lengths: the number in the name of each array -> how many items it has.

    >>> count_items({0: 500, 500: 500, 1000: 20}), count_items({0: 64, 500: 64, 1000: 64})
    (True, False)
    """
    are_offsets = 0 in lengths and all(earlier + lengths[earlier] == later for earlier, later in pairwise(sorted(lengths)))
    return are_offsets or all(number == length for number, length in lengths.items())

"""A damaged download and its whole file: by the bytes that have arrived, or by the frames that are intact.

Special cases:
    * A file that is cut short or has holes of zeros is a near duplicate of the file whose bytes it has, even if it cannot be
      decoded. At least a tenth of these bytes must have arrived.
    * A video with damaged frames is also a near duplicate of a video that shares footage with one of its two longest intact
      parts.
"""

from __future__ import annotations

import math
from dataclasses import replace
from itertools import groupby

import numpy as np

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.files import File, open_content
from ..extract.indexing import Features
from .shared_footage import MIN_SHARED_S
from .traits import file_of

FIRST_MARK, MARK_BYTES, MIN_DISTINCT_BYTES = 512, 64, 24
"""A mark is so many bytes at an offset that is a power of two. Headers and plain pixels have few distinct ones."""
MIN_HOLE = 256
"""Zeros in a row that are a missing piece."""
MIN_ARRIVED = 0.1
"""Share of a file that a damaged copy has at least. Unrelated files may begin alike."""
CHUNK = 2**20
MAX_INTACT_PARTS = 2


def marks_of(video: Recording) -> list[int]:
    """Hashes of a few places of its file, from the start on. A whole file has all marks of its damaged copy.

    Raises:
        ClipError, OSError: the file cannot be read.
    """
    if (file := file_of(video)) is None:
        return []
    marks = []
    with open_content(file) as content:
        for offset in (FIRST_MARK << power for power in range(int(math.log2(content.seek(0, 2) / FIRST_MARK + 1)) + 1)):
            content.seek(offset)
            mark = content.read(MARK_BYTES)
            if len(mark) == MARK_BYTES and len(set(mark)) >= MIN_DISTINCT_BYTES and bytes(4) not in mark:
                marks.append(hash((offset, mark, _part(video))))
    return marks


def is_damaged_copy(video: Recording, whole: Recording) -> bool:
    """Whether the file of a recording is that of another one, but for holes of zeros or a missing end. Errors: see marks_of."""
    file, other = file_of(video), file_of(whole)
    return file is not None and other is not None and _part(video) == _part(whole) and _has_only_bytes_of(file, other)


def _part(video: Recording) -> tuple:
    return video.start_s, video.end_s, video.crop


def _has_only_bytes_of(file: File, whole: File) -> bool:
    arrived, has_hole, differs = 0, False, False
    with open_content(file) as own_content, open_content(whole) as content:
        while chunk := own_content.read(CHUNK):
            own, theirs = np.frombuffer(chunk, np.uint8), np.frombuffer(content.read(len(chunk)), np.uint8)
            if len(theirs) < len(own) or own[is_lost := own != theirs].any():
                return False
            differs |= bool(is_lost.any())
            has_hole |= bytes(MIN_HOLE) in chunk
            arrived += int(np.count_nonzero(own))
        is_short = bool(content.read(1))
        return (has_hole if differs else is_short) and arrived >= MIN_ARRIVED * content.seek(0, 2)


def intact_parts(video: Features) -> list[Features]:
    """The longest stretches of a video without damaged frames, as videos of their own. Raises ClipError."""
    recording = video.recording
    stretches = []
    for is_damaged, frames in groupby(recording.pictures(range(recording.frames)), key=lambda frame: frame[2]):
        numbers = [number for number, *_ in frames]
        if not is_damaged and len(numbers) >= max(2, MIN_SHARED_S / 2 * recording.fps):
            stretches.append(range(numbers[0], numbers[-1] + 1))
    parts = []
    for stretch in sorted(stretches, key=len, reverse=True):
        if (inside := np.isin(video.keyframes, stretch)).any():
            keyframes, descriptors = video.keyframes[inside] - stretch.start, video.descriptors[inside]
            excerpt = recording.excerpt(stretch.start, len(stretch))
            parts.append(replace(video, recording=excerpt, keyframes=keyframes, descriptors=descriptors))
    return parts[:MAX_INTACT_PARTS]

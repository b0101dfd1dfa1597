"""Whether numbered images are the frames of one video: they are if they continue each other.

This module uses the standard library only, until it has to look at pixels.

Special cases:
    * Images are photographs if their EXIF data states different times of capture.
    * The test for frames is stricter for up to eight images, and for a camera's names such as `IMG_0001.jpg`.
    * Images stay images if they have captions or prompts of their own, if they lie in a folder such as `10_name`, or if the
      corpus has `frames: 1`.
    * They also stay images if their numbers rise by more than 10, or count epochs, steps or seeds.
    * A new prompt in the images' metadata begins a new video.
    * Frames that are not taken for a film at 24 Hz get the rate at which vidmem samples videos, the key `fps`. So slice n of
      a volume lies at second n / `fps`.
"""

from __future__ import annotations

import math
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path
from statistics import mean, median
from typing import TYPE_CHECKING, Any

from ...._base.machine.faults import suppress_file_faults
from ...datasets.items.places import numbered
from ...video.files import File

if TYPE_CHECKING:
    import numpy as np


FEWEST, LARGEST_STEP = 4, 10
"""Fewest frames of a video, and the largest usual step of their numbers. Trainers number their samples by hundreds of steps."""
FILM_HZ = 24
"""Rate of frames that state none, if they last a second at it and change smoothly."""
PROBES = 12
RELATED, STILL, CUTS = 0.5, 1.0, 0.08
"""Neighbours are parted by a cut unless their thumbnails correlate by RELATED, or differ by at most STILL grey levels. A video
has at most the share CUTS of cuts."""
GROWS = 0.75
"""In a video, neighbours differ by less than this share of what frames do that are three apart."""
REPEAT_DIFFERENCE, MOST_REPEATS = 0.5, 5
"""A frame within REPEAT_DIFFERENCE grey levels of the one before repeats it. Films of a lower rate repeat each frame."""
BETWEEN_MARGIN, BETWEEN_OF_CAMERAS = 0.2, 1.4
"""The outer ones of three frames differ by up to twice the larger step, those of photographs by less than once on average.
The mean ratio of n triples must exceed 1 + BETWEEN_MARGIN / sqrt(n), or BETWEEN_OF_CAMERAS if a camera has named the files."""
OF_CAMERAS = re.compile(
    r"((IMG|DSC|DJI|SAM|PIC|MVI)_|_(MG_|DSC|IMG)|DSC[FN0-9]|IMG[PE]|CIMG|PICT|GOPR|P[0-9A-C]{3})[0-9]{4}\..*"
    r"|(?i:dsc_[0-9]{4}\.jpe?g)|[1-9][0-9]{2}_[0-9]{4}\.JPG|(IMG|PXL)[-_]20[0-9]{6}.*"
)
"""Names that cameras and phones give to photographs. Extracted frames are named img_0001.jpg or 007_0001.png."""
HANDFUL = 8
"""Up to so many images are a video only if they are clearly frames; see handful.py."""
NONE, ROUGH, SMOOTH, SITTING, EITHER = range(5)
"""How frames continue each other. In a smooth video every third frame still does. Photographs of one sitting resemble each
other as frames do, and are no video. Nor is a handful of images that could be either."""
PHOTOGRAPHS = "photographs"
FEW_IMAGES = "few_numbered_images"
KEPT_APART = {SITTING: PHOTOGRAPHS, EITHER: FEW_IMAGES}
"""Marks of the images that resemble frames and stay images, in Item.read_as."""
EVERY_FRAME = "every_frame"
"""Key of a source or a model: each frame of its stacks is read and embedded. A verdict names it under `read_as`."""


def numbered_runs(images: Iterable[Path], fewest: int = FEWEST) -> list[tuple[list[Path], float]]:
    """Images of one folder whose names differ in one number only, in its order, and the usual step between the numbers."""
    runs = defaultdict[tuple, list[tuple[int, Path]]](list)
    for path in images:
        if found := numbered(path.name):
            runs[path.parent, found[0]].append((found[1], path))
    ordered = [sorted(run) for run in runs.values() if len(run) >= fewest]
    return [([path for _, path in run], median(b[0] - a[0] for a, b in zip(run, run[1:]))) for run in ordered]


def rate_of(source: Mapping[str, Any], count: int, step: float, how: int) -> float:
    """Rate of so many frames in Hz: the stated one, else FILM_HZ, else the sampling rate, at which every frame is read."""
    sampled = source.get("fps", 8)
    is_film = how == SMOOTH and count >= FILM_HZ and not source.get(EVERY_FRAME)
    guessed = max(sampled, FILM_HZ / max(1, step)) if is_film else sampled
    return float(source.get("frame_rate", guessed))


def continuity(count: int, frame: Callable[[int], np.ndarray | None], sizes: Sequence[int] = (), name: str = "") -> int:
    """How `count` >= FEWEST images continue each other. `frame` gives one as uint8 [H, W, 3], or None if it cannot be read.

    Portraits and products resemble each other as frames do. But only in a video does the difference grow with the distance.

    Args:
        sizes: bytes of their files. Where these change most, unrelated images may lie between the frames.
        name: of the first file.
    """
    import cv2
    import numpy as np

    from .handful import are_clearly_frames

    frame = cache(frame) if count <= HANDFUL else frame  # they are looked at twice

    @cache
    def small(number: int) -> tuple[tuple[int, ...], np.ndarray] | None:
        found = frame(number)
        return None if found is None else (found.shape, cv2.resize(found, (24, 24), interpolation=cv2.INTER_AREA) * 1.0)

    def compare(first: int, second: int) -> tuple[float, float]:
        """Mean difference in grey levels, and correlation."""
        one, other = small(first), small(second)
        if one is None or other is None or one[0] != other[0]:
            return np.inf, 0.0
        a, b = (own[1] - own[1].mean(axis=(0, 1)) for own in (one, other))
        return float(abs(one[1] - other[1]).mean()), float((a * b).sum() / (np.linalg.norm(a) * np.linalg.norm(b) + 1e-9))

    # At even distances the probes could miss every cut between bursts of one length.
    probes = sorted({int((step + step * 0.618 % 1) * (count - 3) / PROBES) for step in range(PROBES)})
    moving, cuts, far = 0, set[int](), []
    for number in probes:
        pairs = {first: compare(first, first + 1) for first in range(number, number + 3)}
        apart = {first for first, (difference, related) in pairs.items() if related < RELATED and difference > STILL}
        cuts |= apart
        # Unrelated images in a row are no cut, and each of them must be compared.
        if len(apart) > 1 or len(cuts) > CUTS * min(count - 1, 3 * len(probes)):
            return NONE
        further, related = compare(number, number + 3)
        moving += not apart and 0 < mean(difference for difference, _ in pairs.values()) < GROWS * further
        far += [related] if not apart and further > STILL else []
    if moving < max(1, 0.6 * len(far)):
        return NONE
    changes = abs(np.diff(np.log1p(sizes)))
    for number in np.argsort(-np.minimum.reduce([changes[:-2], changes[1:-1], changes[2:]]), kind="stable")[:3].tolist():
        pairs = {first: compare(first, first + 1) for first in range(number, number + 3)}
        if all(related < RELATED and difference > STILL for difference, related in pairs.values()):
            return NONE
    ratios = _ratios(sorted({*probes, *(number + 1 for number in probes)}), count, lambda *pair: compare(*pair)[0])
    if OF_CAMERAS.fullmatch(name):
        ordered = bool(ratios) and mean(ratios) > BETWEEN_OF_CAMERAS
    else:
        ordered = not ratios or mean(ratios) > 1 + BETWEEN_MARGIN / math.sqrt(len(ratios))
    if not ordered:
        return SITTING
    if count <= HANDFUL and not are_clearly_frames([image for image in map(frame, range(count)) if image is not None]):
        return EITHER
    return SMOOTH if median(far or [1.0]) >= RELATED else ROUGH


def _ratios(firsts: Iterable[int], count: int, difference: Callable[[int, int], float]) -> list[float]:
    """For triples of images in a row, the difference of the outer ones over the larger step. Repeated images are passed over.

    Only a frame lies between its neighbours. That differences grow with the distance also holds for photographs in groups.
    """

    def following(first: int) -> int | None:
        later = range(first + 1, min(count, first + MOST_REPEATS + 2))
        return next((number for number in later if difference(first, number) > REPEAT_DIFFERENCE), None)

    triples = [(first, middle, last) for first in firsts if (middle := following(first)) and (last := following(middle))]
    ratios = (difference(a, c) / max(difference(a, b), difference(b, c)) for a, b, c in triples)
    return [ratio for ratio in ratios if 0 < ratio < math.inf]


def taken_apart(first: File, last: File) -> bool:
    """Whether two images state different times of capture. A camera writes these, and no program that extracts frames."""
    from PIL.ExifTags import IFD, Base

    from ...video.images import open_picture

    times = []
    for file in (first, last):
        with suppress_file_faults(Exception), open_picture(file) as image:  # Pillow raises anything on damaged EXIF
            # To find EXIF behind the pixels, Pillow would decode a PNG.
            exif = image.getexif().get_ifd(IFD.Exif) if image.format != "PNG" or "exif" in image.info else {}
            times.append((exif[Base.DateTimeOriginal], exif.get(Base.SubsecTimeOriginal)))
    return len(times) == 2 and times[0] != times[1]

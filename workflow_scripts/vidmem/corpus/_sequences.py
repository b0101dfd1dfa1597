"""Numbered images that are the frames of a video, told from numbered images that have nothing to do with each other."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path
from statistics import mean, median
from typing import TYPE_CHECKING, Any

from ._places import numbered

if TYPE_CHECKING:
    import numpy as np

FEWEST, LARGEST_STEP = 4, 10
"""Fewest frames of a video, and the largest usual step of their numbers. Trainers number their samples by hundreds of steps."""
OF_TRAINING = re.compile(r"(^|[^a-z])(e|ep|epoch|steps?|it|iter|iteration|ckpt|checkpoint|seed)[-_= ]?$", re.I)
"""What stands before the numbers of samples that change slowly from one checkpoint to the next."""
FILM_HZ = 24
"""Rate of frames that state none, if they last a second at it and change smoothly."""
PROBES = 12
RELATED, STILL, CUTS = 0.5, 1.0, 0.08
"""Neighbours are parted by a cut unless their thumbnails correlate by RELATED, or differ by at most STILL grey levels. A video
has at most the share CUTS of cuts."""
GROWS = 0.75
"""In a video, neighbours differ by less than this share of what frames do that are three apart."""
NONE, ROUGH, SMOOTH = range(3)
"""How frames continue each other. In a smooth video every third frame still does."""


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
    guessed = max(sampled, FILM_HZ / max(1, step)) if how == SMOOTH and count >= FILM_HZ else sampled
    return float(source.get("frame_rate", guessed))


def continuity(count: int, frame: Callable[[int], np.ndarray | None], sizes: Sequence[int] = ()) -> int:
    """NONE, ROUGH or SMOOTH for `count` >= FEWEST images. `frame` gives one as uint8 [H, W, 3], or None if it cannot be read.

    Portraits and products resemble each other as frames do. But only in a video does the difference grow with the distance.

    Args:
        sizes: bytes of their files. Where these change most, unrelated images may lie between the frames.
    """
    import cv2
    import numpy as np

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
    return SMOOTH if median(far or [1.0]) >= RELATED else ROUGH

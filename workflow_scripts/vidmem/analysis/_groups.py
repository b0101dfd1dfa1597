"""From the pairs of a corpus to its groups of duplicates, and to the item of each group that is kept."""

from __future__ import annotations

import math
import os
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

import cv2
import numpy as np
import pandas as pd

from ..base._machine_faults import suppress_file_faults
from ..corpus._recording import Recording, Recordings
from ..errors import ClipError, VidmemError
from ..features._keyframes import without_bars
from ..features.regions import FRAME, cut_region
from ._grades import DECIDED, SCENE, UNRELATED

NOT_COMPARED = "not compared"
PAIR_TYPES = {"query": "str", "other": "str", "relation": "str", "reason": "str"} | dict.fromkeys(
    ("score", "start_s", "end_s", "other_start_s", "other_end_s", "own_s", "other_own_s", "view"), "float64"
)
"""A table of pairs, with a row for each shared span. See search._shared_footage.Shared; `score` is their GSSCD."""
MAX_VIEW_RATIO = 1.15
"""Ratio of the areas that two frames show, from which one is a crop of the other."""
MAX_LOST_S = 0.5
"""Seconds of a dropped video that the kept one may lack. Windows that slide along a film would else become one group."""
SHARPNESS_SIDE, SHARPNESS_MARGIN = 720, 0.05
"""Largest height in pixels at which duplicates are compared, and the share by which equally sharp ones may differ."""

Links = Mapping[str, Collection[str]]
"""Clip id -> the ids that it is linked to."""


def both_ways(pairs: Iterable[tuple[str, str]]) -> dict[str, set[str]]:
    """Pairs as Links."""
    links = defaultdict[str, set[str]](set)
    for one, other in pairs:
        links[one].add(other)
        links[other].add(one)
    return dict(links)


def components(names: Iterable[str], links: Links) -> Iterator[list[str]]:
    """The connected groups of some names, each once, with all that they reach. Nearer members come first.

    >>> list(components("adb", both_ways(["ab", "bc"])))
    [['a', 'b', 'c'], ['d']]
    """
    seen = set[str]()
    for name in names:
        if name not in seen:
            seen.add(name)
            for member in (group := [name]):
                group += (new := sorted({*links.get(member, ())} - seen))
                seen.update(new)
            yield group


class Rank(NamedTuple):
    """What speaks against keeping a file, the gravest first. The smallest rank is kept."""

    excerpt: bool = False
    cropped: bool = False
    blur: float = 0.0
    bars: bool = False
    smallness: float = 0.0


REASONS = "an excerpt of", "a crop of", "less sharp than", "a letterboxed version of", "as sharp as, but a smaller file than"
"""How a file compares with the kept one, by the first field of Rank in which it is worse."""


class Groups:
    """Which items lie within which others.

    Args:
        pairs: a table of PAIR_TYPES.
        footage: gives the frames by which the sharpest of equal items is found.
        file_of: gives the name of a clip, which decides a tie.

    Attributes:
        equal: links between the items that lie within each other.
    """

    def __init__(self, pairs: pd.DataFrame, footage: Recordings, file_of: Callable[[str], str]) -> None:
        self._inside, cropped = defaultdict[str, dict[str, float]](dict), set[str]()
        for pair in pairs[np.isfinite(pairs[["own_s", "other_own_s"]].min(axis=1))].itertuples():
            sides = (pair.query, pair.other, pair.own_s, pair.view), (pair.other, pair.query, pair.other_own_s, 1 / pair.view)
            for name, other, own_s, view in (side for side in sides if side[2] < math.inf):
                self._inside[other][name] = own_s
                cropped |= {name} if view * MAX_VIEW_RATIO < 1 else set()
        # A chain of duplicates must not join what a person has told apart.
        apart = pairs[pairs["reason"].str.startswith(DECIDED) & pairs["relation"].isin([SCENE, UNRELATED])]
        self._apart = both_ways(zip(apart["query"], apart["other"]))
        within = {(name, other) for other, own in self._inside.items() for name in own}
        self.equal = both_ways(pair for pair in within if pair[::-1] in within)
        excerpts = {name for name, other in within if (other, name) not in within}
        self._ranks = {name: Rank(name in excerpts, name in cropped) for pair in within for name in pair}
        for group in components(sorted(self.equal), self.equal):
            excerpt, qualities = not excerpts.isdisjoint(group), _qualities(footage(group))
            self._ranks |= {name: Rank(excerpt, name in cropped, *qualities.get(name, ())) for name in group}
        self.order = sorted(self._ranks, key=lambda name: (self._ranks[name], len(file_of(name)), file_of(name), name))

    def keepers(self, without: Collection[str] = ()) -> dict[str, str]:
        """Each item that has a duplicate -> the best item that it lies within. A chain of overlaps stays apart.

        Args:
            without: items that are no member of any group.
        """
        kept = dict[str, str]()
        for best in (name for name in self.order if name not in kept and name not in without):
            kept[best] = best
            for member, lost_s in (found := [(best, 0.0)]):
                for name, own_s in self._inside.get(member, {}).items():
                    is_free = name not in kept and name not in without
                    is_free = is_free and all(kept.get(other) != best for other in self._apart.get(name, ()))
                    if is_free and lost_s + own_s <= MAX_LOST_S:
                        kept[name] = best
                        found.append((name, lost_s + own_s))
        shared = {best for name, best in kept.items() if name != best}
        return {name: best for name, best in kept.items() if best in shared}

    def why_not(self, name: str, best: str) -> str:
        """How an item compares with the one that is kept in its place, in the words that precede the name of that one."""
        return next(
            (why for why, own, other in zip(REASONS, self._ranks[name], self._ranks[best]) if own > other), "as good as"
        )


def _qualities(videos: Mapping[str, Recording]) -> dict[str, tuple[float, bool, float]]:
    """The last three fields of Rank for items that show the same. They are compared at the size of the largest."""
    seen = {name: _glimpse(video) for name, video in videos.items()}
    size = max((greys[0].shape[::-1] for greys, *_ in seen.values() if greys), key=math.prod, default=(1, 1))
    sharpness = {name: sum(_detail(grey, size) for grey in greys) / max(1, len(greys)) for name, (greys, *_) in seen.items()}
    most = max([1e-6, *sharpness.values()])
    return {
        name: ((1 - sharpness[name] / most) // SHARPNESS_MARGIN, has_bars, negative_bytes)
        for name, (_, has_bars, negative_bytes) in seen.items()
    }


def _glimpse(video: Recording) -> tuple[list[np.ndarray], bool, int]:
    """Two grey frames without bars, whether there are bars, and the negative bytes of the file. A lost file has no frames."""
    with suppress_file_faults(ClipError, VidmemError, OSError):
        numbers = sorted({video.frames // 4, video.frames // 2})
        frames = [frame for _, frame, _ in replace(video, size=(SHARPNESS_SIDE,) * 2).pictures(numbers)]
        box = max(map(without_bars, frames), key=lambda box: box.area, default=FRAME)
        greys = [cv2.cvtColor(np.ascontiguousarray(cut_region(frame, box)), cv2.COLOR_RGB2GRAY) for frame in frames]
        return greys, box != FRAME, -os.path.getsize(video.file) if video.file and not video.part else 0
    return [], False, 0


def _detail(grey: np.ndarray, size: tuple[int, ...]) -> float:
    """Fine detail relative to the contrast. The finest band is left out, because compression adds to it."""
    grey = cv2.resize(grey, size, interpolation=cv2.INTER_CUBIC).astype(np.float32)
    fine, coarse = (cv2.GaussianBlur(grey, (0, 0), sigma) for sigma in (0.7, 1.4))
    return float(np.abs(fine - coarse).mean() / max(1.0, float(coarse.std())))

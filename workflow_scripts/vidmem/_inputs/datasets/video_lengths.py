"""How long the videos of a set are, from the headers of a few."""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from functools import lru_cache
from itertools import islice
from statistics import fmean

from ..._base.machine.faults import suppress_file_faults
from .items.item import Item
from .reading import Wanted
from .recording import Recording

ASKED = 20
"""Files of a set whose mean length stands for all."""
ASKED_FOR_SIZE = 8
"""The same where only the order of magnitude counts."""


def mean_seconds(videos: Sequence[Item]) -> float:
    """The mean length of some videos, by the headers of a few that are spread over them; 0 if none states one."""
    found = first_headers(videos[:: math.ceil(len(videos) / ASKED_FOR_SIZE)])
    return fmean(seconds for seconds, _ in found) if found else 0.0


def first_headers(items: Iterable[Item]) -> list[tuple[float, float]]:
    """See Recording.by_header, for the first items."""
    found = []
    for item in islice((item for item in items if not item.problem), ASKED):
        with suppress_file_faults(Exception):  # decoders may raise anything on a damaged file
            found.append(_header(Recording.of_item(item, Wanted(16, (1, 1), 8, "crop"))))
    return [one for one in found if one]


_header = lru_cache(16 * ASKED)(Recording.by_header)  # an estimate asks several times; a recording has its file's fingerprint

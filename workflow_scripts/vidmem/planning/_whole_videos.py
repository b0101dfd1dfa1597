"""What an audit of whole videos reads: its seconds of footage, from a sample of the files or from the configuration."""

from __future__ import annotations

import math
from collections.abc import Iterable
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from ..config import Config
from ..corpus._recording import Recording
from ..corpus._samples import list_made
from ..corpus.item import Item
from ..corpus.listing import each_item
from ..corpus.reading import Wanted
from ..errors import VidmemError
from ..features._keyframes import EVERY_S, FEWEST
from .workload import ClipSet, Span

ASKED = 20
"""Files of a set whose mean length stands for all."""


class VideoAmount(NamedTuple):
    """Numbers of the keyframes and of the frame pairs of a set that is read whole."""

    keyframes: Span
    pairs: Span


def footage_of(config: Config, clips: ClipSet) -> VideoAmount:
    """What is read of a corpus, or of the samples of a model that were generated elsewhere."""
    role, _, name = clips.name.partition("-")
    corpus = config["corpora"][clips.corpus]
    fps, seconds = max(source["fps"] for source in corpus["sources"]), config["estimate"].get("video_s", {}).get(name)
    with suppress(VidmemError):
        if seconds is None and role == "corpus":
            seconds = _mean_seconds(item for _, item in each_item(corpus["sources"]))
        elif seconds is None:
            seconds = _mean_seconds(one.item for one in list_made(name, config["models"][name]))
    if seconds is None:
        return VideoAmount(Span(clips.clips.low, math.inf), Span(0, math.inf))
    keyframes = max(seconds / EVERY_S, FEWEST if seconds and role != "corpus" else 1)
    return VideoAmount(clips.clips * keyframes, clips.clips * (max(0, seconds * fps - 1) * (corpus["frames"] > 1)))


def _mean_seconds(items: Iterable[Item]) -> float | None:
    found: list[float] = []
    for item in islice((item for item in items if not item.problem), ASKED):
        with suppress(Exception):  # decoders may raise anything on a damaged file
            found += (Recording.of_item(item, Wanted(16, (1, 1), 8, "crop")).seconds() or ())[:1]
    return sum(found) / len(found) if found else None

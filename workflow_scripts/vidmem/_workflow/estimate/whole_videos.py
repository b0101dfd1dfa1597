"""What an audit of whole videos reads: its seconds of footage, from a sample of the files or from the configuration."""

from __future__ import annotations

import math
from contextlib import suppress
from statistics import fmean
from typing import NamedTuple

from ..._config.schema import Config
from ..._datasets.listing import each_item
from ..._datasets.samples.listing import list_made
from ..._datasets.video_lengths import first_headers
from ..._video.keyframes import EVERY_S, FEWEST
from ...errors import VidmemError
from .workload import ClipSet, Span

USUAL_PIXELS = 1280 * 720 * 30
"""Pixels in a second of a video that is not there yet."""


class VideoAmount(NamedTuple):
    """Numbers of the keyframes, the frame pairs and the decoded megapixels of a set that is read whole."""

    keyframes: Span
    pairs: Span
    megapixels: Span


def footage_of(config: Config, clips: ClipSet) -> VideoAmount:
    """What is read of a corpus, or of the samples of a model that were generated elsewhere."""
    role, _, name = clips.name.partition("-")
    corpus, found = config["corpora"][clips.corpus], list[tuple[float, float]]()
    with suppress(VidmemError):
        listed = (item for _, item in each_item(corpus["sources"])) if role == "corpus" else None
        found = first_headers(listed or (one.item for one in list_made(name, config["models"][name])))
    seconds = config["estimate"].get("video_s", {}).get(name, fmean(own for own, _ in found) if found else None)
    if seconds is None:
        return VideoAmount(Span(clips.clips.low, math.inf), Span(0, math.inf), Span(0, math.inf))
    fps = max(source["fps"] for source in corpus["sources"])
    keyframes = max(seconds / EVERY_S, FEWEST if seconds and role != "corpus" else 1)
    pixels = fmean([pixels for _, pixels in found], [own + 1e-9 for own, _ in found]) if found else USUAL_PIXELS
    pairs = max(0, seconds * fps - 1) * (corpus["frames"] > 1)
    return VideoAmount(*(clips.clips * each for each in (keyframes, pairs, seconds * pixels / 1e6)))

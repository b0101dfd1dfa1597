"""Turn the listed training items and samples into the videos that `extract` takes."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

import numpy as np

from .._base.logs import progress
from .._datasets.item import Item
from .._datasets.reading import read_clips, wanted_of
from .._datasets.samples import Targeted, read_made, wanted_of_model
from .records import Video


def training_videos(corpus: dict, name: str, work: Sequence[tuple[dict, Item]], whole: bool) -> Iterator[Video]:
    """The listed items of a corpus; see read_clips."""
    if whole:
        for source, item in work:
            yield Video(partial(_row, read_clips, corpus, name, (source, item)), (item, wanted_of(corpus, source)))
    else:
        yield from (Video(*clip) for clip in progress(read_clips(corpus, name, work), f"read {name}", len(work), "video"))


def sample_videos(name: str, model: dict, work: Sequence[Targeted], whole: bool) -> Iterator[Video]:
    """The listed samples of a model; see read_made."""
    if whole:
        for one in work:
            yield Video(partial(_row, read_made, name, model, one), (one[0].item, wanted_of_model(model)), is_sample=True)
    else:
        yield from (Video(*clip) for clip in progress(read_made(name, model, work), f"read {name}", len(work), "sample"))


def _row(read: Callable[..., Iterator[tuple[dict, np.ndarray]]], *arguments: Any) -> dict:
    """The row that read_clips or read_made gives for one item, which is the last of their arguments."""
    return next(read(*arguments[:-1], arguments[-1:], with_frames=False))[0]

"""Turn the listed training items and samples into the videos that `extract` takes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from ..._base.logs import progress
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.reading import read_clips, wanted_of
from ..._inputs.listing.samples.reading import Targeted, read_made, wanted_of_model
from .records import Video


def training_videos(
    corpus: dict, name: str, work: Sequence[tuple[dict, Item]], whole: bool, threads: int = 1
) -> Iterator[Video]:
    """The listed items of a corpus; see read_clips."""
    if whole:
        for source, item in work:
            read_row = partial(_training_row, corpus, name, source, item)
            yield Video(read_row, (item, wanted_of(corpus, source)))
    else:
        read = read_clips(corpus, name, work, threads=threads, keeps_small=True)
        for row, frames in progress(read, f"read {name}", len(work), "video"):
            yield Video(row, frames)


def sample_videos(name: str, model: dict, work: Sequence[Targeted], whole: bool) -> Iterator[Video]:
    """The listed samples of a model; see read_made."""
    if whole:
        for sample in work:
            read_row = partial(_sample_row, name, model, sample)
            yield Video(read_row, (sample[0].item, wanted_of_model(model)), is_sample=True)
    else:
        for row, frames in progress(read_made(name, model, work, keeps_small=True), f"read {name}", len(work), "sample"):
            yield Video(row, frames)


def _training_row(corpus: dict, name: str, source: dict, item: Item) -> dict:
    row, _ = next(read_clips(corpus, name, [(source, item)], with_frames=False))
    return row


def _sample_row(name: str, model: dict, sample: Targeted) -> dict:
    row, _ = next(read_made(name, model, [sample], with_frames=False))
    return row

"""Synthetic features, in place of decoding the fillers and running the networks on them.

Only `extract` is replaced. The rules' own scripts list the videos and store their features, so the files are those of an audit.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from functools import cache
from itertools import count
from typing import Any

import numpy as np
from scipy.fft import idctn
from scipy.signal import lfilter
from synthetic_corpus import GROUP, SyntheticCorpus, load_spectrum

from vidmem._audit.extract.descriptors import normalise
from vidmem._audit.extract.indexing import Features
from vidmem._audit.pipeline.extract import Extracted, extract
from vidmem._audit.pipeline.files import kinds_in, save_shard
from vidmem._audit.pipeline.listed_videos import training_videos
from vidmem._audit.pipeline.records import Settings, Video
from vidmem._audit.stages.opening import settings_for
from vidmem._base.clip_table import clip_row
from vidmem._base.seeding import random_stream
from vidmem._base.store import load_table
from vidmem._inputs.datasets.items.item import Item
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.listing.kept_listing import KeptListing
from vidmem._metrics.background import GRID
from vidmem._run.opened import open_run
from vidmem._run.paths import KEPT_LISTS

from . import corpus
from .runs import CORPUS, RESULTS

THIN_FRAMES = 16
THIN_FLOW_EVERY = 50
"""A thin training video has THIN_FRAMES frames and one keyframe, and only one in so many has optical flow."""
FLOW_FREQUENCIES = 8
FLOW_CORRELATION = 0.8
"""Correlation of successive flow fields."""


class SyntheticExtraction:
    """Stands for `extract` in one job. The uploads of memorized clips still get their real features.

    Args:
        name: of the set, such as 'corpus-webvid-laion'.
        shard: seeds the descriptors.
        is_thin: see THIN_FLOW_EVERY.
    """

    def __init__(self, name: str, shard: str, is_thin: bool) -> None:
        self._name = name
        self._is_thin = is_thin
        self._pool: dict[str, Recording] = {}
        self._descriptors = {thin: _descriptors(f"{shard} {thin}", 1 if thin else corpus.LONGEST_S) for thin in (True, False)}

    def __call__(self, videos: Iterable[Any], settings: Settings, kinds: Collection[str]) -> Extracted:
        for video in videos:
            is_listed = isinstance(video.source, tuple)
            number = corpus.number_of(video.source[0].clip_id if is_listed else video.row["clip_id"])
            is_thin = self._is_thin and number < corpus.FIRST_HELD_OUT
            if number < corpus.PLANTED:
                yield from extract([video], settings, kinds)
            elif is_listed:
                yield self._content(number, is_thin, *video.source)
            else:
                features = Features(video.source, np.zeros(0), np.zeros(0))
                yield video.row, _with_flow(features, number)

    def _content(self, number: int, is_thin: bool, item: Item, wanted: Wanted) -> tuple[dict, Features]:
        if (footage := corpus.footage_of(number)) not in self._pool:
            self._pool[footage] = Recording.of_item(item, wanted)
        frames = THIN_FRAMES if is_thin else corpus.seconds_of(number) * corpus.FPS
        recording = replace(self._pool[footage], file=item.place.file, frames=frames)
        descriptors = next(self._descriptors[is_thin])[: frames // corpus.FPS]
        if cluster := corpus.cluster_of(number):
            descriptors = in_cluster(descriptors, cluster)
        keyframes = corpus.FPS * np.arange(len(descriptors)) + corpus.FPS // 2
        return self._row(item, recording, wanted.frames), Features(recording, keyframes, descriptors)

    def _row(self, item: Item, recording: Recording, window: int) -> dict:
        seconds = recording.frames / recording.fps
        provenance = {
            "kind": item.kind,
            "file": item.name,
            "url": item.url,
            "listed": dict(item.expect),
            "start_s": 0.0,
            "crop": None,
            "recording": recording.stated(),
            "seconds": {"compared": seconds, "present": seconds, "lost": 0.0, "why": ""},
        }
        listed = {name: getattr(item, name) for name in ("clip_id", "source", "caption", "split", "copies")}
        return clip_row(provenance, set=self._name, count=window, fps=recording.fps, information=6.0, **listed)


def write_thin_shard(job: Any, extraction: SyntheticExtraction) -> None:
    """Stand for a job of read_videos or flow_videos. Saving the progress of a million videos would take most of a rehearsal."""
    settings = settings_for(open_run(job), f"corpus-{CORPUS}", kinds_in(job.output))
    paths = {group: path for group, path in job.output.items() if path}
    if "descriptors" in paths:
        listing = KeptListing(KEPT_LISTS.below(RESULTS) / CORPUS, job.params.corpus["sources"], job.params.shards)
        videos = training_videos(job.params.corpus, CORPUS, listing.items(int(job.wildcards.shard)), whole=True)
    else:
        clips = load_table(job.input.clips)
        numbers = clips["clip_id"].map(corpus.number_of)
        has_flow = (numbers < corpus.PLANTED) | (numbers >= corpus.FIRST_HELD_OUT) | (numbers % THIN_FLOW_EVERY == 0)
        rows = clips[has_flow].to_dict("records")
        videos = (Video(row, footage) for row in rows if (footage := Recording.of_provenance(row["provenance"])))
    save_shard(extraction(videos, settings, kinds_in(paths)), settings, paths)


def _descriptors(seed: str, keyframes: int) -> Iterator[np.ndarray]:
    """Descriptors of unrelated videos without end, each float16 [keyframes, d]."""
    videos = SyntheticCorpus(load_spectrum(), keyframes, seed)
    for group in count():
        yield from videos.group(group)


@cache
def _originals() -> SyntheticCorpus:
    return SyntheticCorpus(load_spectrum(), seed="clusters")


@cache
def _group_of_originals(group: int, keyframes: int) -> np.ndarray:
    return _originals().group(group, keyframes)


def in_cluster(own: np.ndarray, cluster: int) -> np.ndarray:
    """Mix a video's descriptors, float [n, d], with those of a cluster's original; see similarity_of.

    The video's own part lasts over all its keyframes, as an edit does, so it does not vanish in their mean.
    """
    group, place = divmod(cluster, GROUP)
    original = _group_of_originals(group, corpus.LONGEST_S if len(own) > 1 else 1)[place, : len(own)].astype(np.float32)
    edit = own - _originals().spectrum.centre.astype(np.float32) @ _originals().rotation
    edit = normalise(edit - (edit * original).sum(axis=1, keepdims=True) * original)
    similarity = corpus.similarity_of(cluster)
    return (similarity**0.5 * original + (1 - similarity) ** 0.5 * edit).astype(np.float16)


@cache
def _flow_basis() -> np.ndarray:
    """Cosine waves whose amplitude falls as 1 / frequency, float32 [FLOW_FREQUENCIES ** 2, GRID ** 2]."""
    rows, columns = np.indices((FLOW_FREQUENCIES, FLOW_FREQUENCIES)).reshape(2, -1)
    spectra = np.zeros((len(rows), GRID, GRID), np.float32)
    spectra[np.arange(len(rows)), rows, columns] = 1 / (1 + np.hypot(rows, columns))
    return idctn(spectra, axes=(1, 2), norm="ortho").reshape(len(rows), -1)


def _with_flow(features: Features, number: int) -> Features:
    """Add smooth random flow. Its measures are drawn, such that the paper's filter keeps about three videos in four."""
    stream = random_stream("rehearsal flow", number)
    pairs = features.recording.frames - 1
    speed = stream.lognormal(0, 1)
    noise = stream.standard_normal((pairs, 2, len(_flow_basis())))
    weights = lfilter([2 * speed], [1, -FLOW_CORRELATION], noise, axis=0).astype(np.float32)
    flows = (weights.reshape(2 * pairs, -1) @ _flow_basis()).reshape(pairs, 2, GRID, GRID)
    energy = 1000 * speed**2
    typical = [0.005 * speed, 0.5, energy, 0.6 * energy, stream.uniform(0.5, 2.5)]  # in the order of FlowFeatures
    measures = typical * stream.uniform(0.9, 1.1, (pairs, len(typical)))
    return replace(features, flows=flows.astype(np.float16), flow_measures=measures)

"""Open the files of the jobs that search by motion. The job that gathers their queries for the slices opens the same."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ..._base.store import load_tables
from ..._inputs.datasets.clip_frames import Frames
from ..._metrics.motion_comparison import MotionComparison
from ..calibrate.negatives import narrowed
from ..extract.clip_features import queries_of_part
from ..search.references import ReferenceShards
from .files import listed_corpus
from .records import Corpus, GivenFrames, Queries


def moving_corpus(content: str, flows: str, background: str, motion: Mapping[str, Any]) -> Corpus:
    """A corpus of whole videos, from the lists of its shards, its background, and the section `motion` of the configuration."""
    corpus = listed_corpus(content)
    references = ReferenceShards.listed(flows, "motion")  # the flows of whole videos are pooled
    return replace(
        corpus,
        references={**corpus.references, "motion": references, "pooled": references},
        comparison=MotionComparison.of(motion, background),
    )


def moving_queries(inputs: Any, corpus: Corpus, needs_frames: bool) -> Queries:
    """The queries among the input files of a search by motion: samples, controls, or excerpts of held-out videos."""
    flows = queries_of_part(inputs)
    if inputs.excerpts:
        return Queries({"motion": narrowed(flows, load_tables(inputs.excerpts))}, corpus.footage)
    by_content = getattr(inputs, "content", None)  # only of a model that is given frames
    footage = corpus.footage
    if needs_frames:
        footage = partial(Frames(inputs.query_clips, inputs.frames).recordings, Path(inputs.query_clips[0]).parent.name)
    return Queries({"motion": flows}, footage, given=GivenFrames(content=load_tables(by_content) if by_content else None))

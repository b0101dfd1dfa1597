"""What the five steps take and give. The features of one video are _audit.extract.indexing.Features."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.store import load_tables
from ..._config.audit import CALIBRATED
from ..._config.coverage import LONGEST_VIDEO_S
from ..._config.first_pass import FAST_ESTIMATOR
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.reading import Wanted
from ..._inputs.datasets.recording import Recording, Recordings
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.registry import GSSCD, KINDS
from ..._run.paths import WEIGHTS
from ..calibrate.scenes import DUPLICATE_SCORE
from ..extract.clip_features import ClipFeatures, load_queries
from ..extract.indexing import Describer, Features, as_set
from ..search.references import ReferenceShards
from ..sources.table import Sources
from ..sources.versions import VersionFinder
from ..verify.tiny_images import TinyImageSearch

if TYPE_CHECKING:
    from ..search.index_recall import CertifiedIndex
    from ..verify.layout import LayoutMatcher


class Flow(NamedTuple):
    """How optical flow is estimated. The fields of this and the next two records are keys of their configuration sections."""

    estimator: str = "dis"
    side: int = 256
    grid: int = 64

    @property
    def is_first_pass(self) -> bool:
        """Whether this is the rough flow of a first pass, whose best matches are scored again."""
        return self.estimator == FAST_ESTIMATOR

    @property
    def is_network(self) -> bool:
        """Whether the estimator is RAFT."""
        return self.estimator.startswith("raft")


class Search(NamedTuple):
    """How many matches are kept, and how they are found."""

    top_k: int = 5
    block: int = 16384
    candidates: int = 400
    motion_grid: int = 16
    gpu: bool = False


class Calibration(NamedTuple):
    """Which real videos are negatives, and which threshold their scores give."""

    false_positive_rate: float = 0.01
    otherwise: float | None = 0.5
    negatives: int = 1000
    duplicate: float = DUPLICATE_SCORE
    background: float = 0.5
    top: int = 3
    beta: float = 1.0


@dataclass(frozen=True)
class Settings:
    """How the videos of one corpus and its samples are compared.

    Attributes:
        whole: true for keyframes of whole videos, refinement and pooled flow. False for windows, in which every frame is a
            keyframe, nothing is refined, and flow keeps its full grid.
        frames, size, fit: of a clip of the corpus; see Wanted. A corpus with one frame has no motion.
        longest_s: most seconds that are read of a video.
        flow_weights: file of the flow estimator's network, if it has one.
        metrics, thresholds: kind of memorization -> its metric; and its threshold, or 'calibrated'.
        device: 'cpu' or 'cuda', for flow and for an exact scan.
        threads: videos that are worked on at once.
        shards: the number of jobs that read one set. They share the cache's space for its frames.
        flow_follows: whether a later job will ask for the flow of the videos that are read.
        layouts: a matcher that stays loaded between calls of `verify`. Without one, each call loads and frees its own.
        first_pass: whether only few training videos are looked at closely. `describe` and `flow` give the stored features.
        describe_fully: the network that scores the best matches again, if `describe` is that of a first pass.
        only_pairs: whether motion is compared in pairs alone, so that most training videos have no flow.
    """

    whole: bool = False
    frames: int = 16
    size: tuple[int, int] = (256, 256)
    fit: str = "crop"
    longest_s: float = LONGEST_VIDEO_S
    describe: Describer = field(default_factory=lambda: Describer("sscd-288", WEIGHTS / "sscd_int8"))
    flow: Flow = field(default_factory=Flow)
    flow_weights: Path | None = None
    search: Search = field(default_factory=Search)
    calibration: Calibration = field(default_factory=Calibration)
    metrics: Mapping[str, str] = field(default_factory=lambda: {"content": GSSCD})
    thresholds: Mapping[str, float | str] = field(default_factory=lambda: dict.fromkeys(KINDS, CALIBRATED))
    seed: int = 0
    device: str = "cpu"
    threads: int = 1
    shards: int = 1
    flow_follows: bool = False
    layouts: LayoutMatcher | None = None
    first_pass: bool = False
    describe_fully: Describer | None = None
    only_pairs: bool = False

    def with_top_k(self, top_k: int) -> Settings:
        """The same settings for a search that keeps so many matches of each query."""
        return replace(self, search=self.search._replace(top_k=top_k))


class Video(NamedTuple):
    """A video before its features are extracted.

    Attributes:
        row: its row of the clip table. For a listed file, a function that reads the row.
        source: a listed file that is read whole, a recording, or the frames of a window as they are stored; see at_set_size.
        is_sample: whether a listed file is a sample, and not a real video; see index_video.
    """

    row: dict[str, Any] | Callable[[], dict[str, Any]]
    source: tuple[Item, Wanted] | Recording | np.ndarray
    is_sample: bool = False


@dataclass(frozen=True)
class GivenFrames:
    """Where to find the frames that a model was given, so that only what it added to them is compared.

    Attributes:
        frame_lists: lists of the frames of the samples and of their corpus; see Frames.listed.
        corpora: the name of that corpus -> its entry in the configuration.
        content: the samples' matches by content, for a search of motion alone. They say where the given frames end.
    """

    frame_lists: Sequence[str] = ()
    corpora: Mapping[str, Any] = field(default_factory=dict)
    content: pd.DataFrame | None = None


@dataclass(frozen=True)
class Queries:
    """Videos whose nearest neighbours are searched: samples, controls, or real videos.

    Attributes:
        features: by kind: 'content', 'motion' or 'regions'. A search covers the kinds that are there.
        footage: gives their frames. Only whole videos and verification need it.
        roles: HELD_OUT or LEFT_OUT for each query that is a video of the corpus itself.
        given: for samples of a model that may have been given frames.
        are_controls: whether they are edited copies of training videos. As for real videos, only their best score counts.
    """

    features: Mapping[str, ClipFeatures]
    footage: Recordings = lambda _: {}
    roles: Mapping[str, str] = field(default_factory=dict)
    given: GivenFrames = field(default_factory=GivenFrames)
    are_controls: bool = False

    @classmethod
    def of(cls, videos: Mapping[str, Features], settings: Settings, roles: Mapping[str, str] | None = None) -> Queries:
        """Queries for a search by content, from videos whose features are in memory."""
        descriptors = as_set(videos, settings.describe.computed_by)
        return cls({"content": descriptors}, lambda names: {name: videos[name].recording for name in names}, roles or {})

    @property
    def clips(self) -> pd.DataFrame:
        """Their clip table."""
        return next(iter(self.features.values())).clips


@dataclass(frozen=True)
class Corpus:
    """The real videos among which the nearest neighbours are searched, one shard in memory at a time.

    Attributes:
        references: their features by kind: 'content', 'motion', 'pooled' or 'regions'.
        footage: as for Queries.
        comparison: the motion metrics, with the background of this corpus.
        indexes: 'content' or 'motion' -> the index to search through; none for an exact scan.
        regions_with_regions: whether regions of queries are compared with its regions, not with its whole frames.
        sources: which of its files are takes or versions of one source. A real video is compared only with the other sources.
    """

    references: Mapping[str, ReferenceShards]
    footage: Recordings = lambda _: {}
    comparison: MotionComparison | None = None
    indexes: Mapping[str, CertifiedIndex | None] = field(default_factory=dict)
    regions_with_regions: bool = False
    sources: Sources = field(default_factory=Sources)

    @cached_property
    def versions(self) -> VersionFinder:
        """Finds the versions of its items among the training items, and remembers them."""
        return VersionFinder(self.references["content"], self.footage, self.sources)

    @cached_property
    def tiny_images(self) -> TinyImageSearch:
        """Searches its training images by their pixels, and remembers them."""
        return TinyImageSearch(self.references["content"], self.footage)

    @cached_property
    def clip_shards(self) -> ClipShards:
        """Its clip table, as a stream or by id."""
        return ClipShards(clips for clips, *_ in self.references["content"].files)

    def clips(self, *columns: str) -> pd.DataFrame:
        """Some columns of its whole clip table. An audit uses `clip_shards`, because its corpus may be large."""
        return load_tables([clips for clips, *_ in self.references["content"].files], columns)

    def held_out(self, kind: str) -> ClipFeatures:
        """Features of its held-out videos."""
        return load_queries(*zip(*self.references[kind].files))


@dataclass(frozen=True)
class Matches:
    """The closest videos of a corpus for some queries.

    Attributes:
        content, motion, regions: tables of _audit.search.matches.COLUMNS; None for a kind that was not searched.
        segments: where whole videos match by content, a row for each Segment; None for windows.
        verification: what the verifier says of the best pairs, a table of VERIFICATION_TYPES; None before that step.
    """

    queries: Queries
    corpus: Corpus
    content: pd.DataFrame | None = None
    segments: pd.DataFrame | None = None
    motion: pd.DataFrame | None = None
    regions: pd.DataFrame | None = None
    verification: pd.DataFrame | None = None

    def table(self, name: str) -> pd.DataFrame:
        """One of its tables, which a step must have made."""
        table = getattr(self, name)
        if table is None:
            raise LookupError(f"no step has made the table {name}")
        return table


@dataclass(frozen=True)
class Negatives:
    """Real videos that were searched and verified as if they were samples.

    Attributes:
        excerpts: the parts of whole videos that were looked up; see choose_excerpts. None for windows.
        content: their matches by content. None for windows, which the calibration searches by every metric itself.
        verification: the verifier's table; None if there is none, and a high score alone marks a duplicate.
        motion: the matches of whole videos by motion; see search_real_motion. None if the calibration is to search them.
    """

    excerpts: pd.DataFrame | None
    content: pd.DataFrame | None
    verification: pd.DataFrame | None
    motion: pd.DataFrame | None = None


@dataclass(frozen=True)
class Baseline:
    """What real videos and their edited copies score, and the thresholds that this supports.

    Attributes:
        scores: of the negatives and the controls, a table of _audit.calibrate.calibration.COLUMNS.
        thresholds: metric -> its calibrated threshold; see choose_thresholds.
    """

    scores: pd.DataFrame
    thresholds: dict[str, dict]

"""Open what the stages work on: their settings, the corpus, and the queries."""

from __future__ import annotations

import os
from collections.abc import Collection
from dataclasses import replace
from functools import cache, partial

import cv2

from ..._config.audit import FLOW_FOLLOWS
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.recording import Recordings
from ..._metrics.motion_comparison import MotionComparison
from ..._run import paths
from ..._run.opened import OpenRun
from ..extract.clip_features import ClipFeatures, load_queries
from ..pipeline.files import stated_footage
from ..pipeline.records import Corpus, Queries, Search, Settings
from ..pipeline.settings import section_of, settings_of
from ..search.index_recall import CertifiedIndex
from ..search.references import ReferenceShards
from ..sources.table import Sources


def settings_for(run: OpenRun, clips: str, extracts: Collection[str] = ()) -> Settings:
    """How a set is compared with its corpus. The stages of one process share the network in these settings.

    Args:
        extracts: the kinds of features that the stage extracts.
    """
    audit = run.audit
    key = "settings", audit.corpus_of(clips), len(audit.shards_of(clips))
    settings = run.once(key, partial(settings_of, audit, clips, run.weights, run.flow_weights, run.threads, run.device))
    if run.job is None:
        return settings
    # Only optical flow gains from OpenCV's threads. In other jobs they would spin while the network needs the cores.
    cv2.setNumThreads(run.threads if "motion" in extracts else 1)
    search = section_of(Search, run.job.parameters.get("search", {}))  # a rule may keep the search off the GPU
    return replace(settings, search=search, flow_follows=settings.whole and FLOW_FOLLOWS in os.environ)


def references_of(run: OpenRun, corpus: str, kind: str) -> ReferenceShards:
    """The features of a corpus: of 'content', 'regions', 'motion' or 'pooled' motion."""
    shard_list = run.audit.corpus_list("motion" if kind == "pooled" else kind, corpus)
    stored_as = "content" if kind == "regions" else kind
    return run.once(("references", corpus, kind), partial(ReferenceShards.listed, shard_list, stored_as))


def comparison_of(run: OpenRun, corpus: str) -> MotionComparison:
    """The motion metrics, with the background of a corpus."""
    background = run.path(paths.BACKGROUND, corpus=corpus)
    return run.once(("comparison", corpus), partial(MotionComparison.of, run.config["motion"], background))


def sources_of(run: OpenRun, corpus: str) -> Sources:
    """The training sources of a corpus."""
    return run.once(("sources", corpus), partial(Sources.load, run.path(paths.SOURCES, corpus=corpus)))


def index_of(run: OpenRun, corpus: str, kind: str) -> CertifiedIndex | None:
    """The index that a kind of queries goes through; None for an exact scan."""
    search = run.job.parameters.get("search", {}) if run.job else run.config["search"]
    return CertifiedIndex.open(**run.audit.index_files(corpus, kind), search=search, threads=run.threads)


def corpus_by_content(run: OpenRun, corpus: str) -> Corpus:
    """A corpus for an exact scan by content. Its footage is that of whole videos."""
    references = references_of(run, corpus, "content")
    return Corpus({"content": references}, stated_footage(references))


def corpus_with_motion(run: OpenRun, corpus: str) -> Corpus:
    """The same for scans of whole videos by motion, too."""
    by_content = corpus_by_content(run, corpus)
    flows = references_of(run, corpus, "motion")  # the flows of whole videos are pooled
    references = {**by_content.references, "motion": flows, "pooled": flows}
    return replace(by_content, references=references, comparison=comparison_of(run, corpus))


def footage_of(run: OpenRun, clips: str) -> Recordings:
    """The frames of a whole set, which are stored or are read again."""
    return partial(Frames.listed([run.audit.shard_list("frames", clips)], run.config["corpora"]).recordings, clips)


def footage_of_shard(run: OpenRun, clips: str, shard: str) -> Recordings:
    """The frames of one shard of samples or controls. They are opened only if a search needs them."""
    frames = cache(lambda: Frames([run.audit.clip_table(clips, shard)], run.audit.stored_frames(clips, shard)))
    return lambda names: frames().recordings(clips, names)


def features_of_part(run: OpenRun, clips: str, part: int, kind: str) -> ClipFeatures:
    """The features of the queries in one part of a set. Those of a corpus are its held-out items."""
    files = run.audit.looked_up(clips, part, kind)
    is_spare = not run.audit.shards_of_part(clips, part, kind)
    return load_queries(files["query_clips"], files["query_arrays"], files["query_rows"], () if is_spare else None)


def queries_of_part(run: OpenRun, clips: str, part: int, kind: str) -> Queries:
    """The same with their footage. A part of samples or controls is one shard."""
    return Queries({kind: features_of_part(run, clips, part, kind)}, footage_of_shard(run, clips, str(part)))


def share_of(run: OpenRun, part: int) -> tuple[int, int]:
    """A part and the number of parts, as the searches of real items take them."""
    return part, len(run.audit.sample_shards)

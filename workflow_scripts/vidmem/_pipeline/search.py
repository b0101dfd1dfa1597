"""Step 2: find the closest training videos by content and by motion. In whole videos, the best keyframes are then refined."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import asdict, fields, replace
from itertools import chain

import pandas as pd

from .._base.clip_table import usable
from .._base.logs import progress
from .._base.machine.devices import in_order
from .._datasets.recording import Recording
from .._extract.indexing import Features, as_set, index_video, stored_video
from .._metrics.content import gsscd
from .._metrics.registry import GSSCD, OWN, metric_of, searched_metrics
from .._search.content_search import search_content
from .._search.given_frames import after_inputs, beyond_inputs, counted_from_start, given_pairs
from .._search.matches import COLUMNS
from .._search.motion_search import search_motion_set
from .._search.places import Place, Seed, places_of
from .._search.references import ScanState
from .._search.refining import coarse_segment, refine
from .._search.segments import Segment, joined_segments
from .records import Corpus, Matches, Queries, Settings

SEGMENT_TYPES = {one.name: str(one.type) for one in fields(Segment)}
NO_MATCHES = pd.DataFrame(columns=COLUMNS)
MIN_CANDIDATES = 5
"""Training videos that are refined for a short sample."""
DUPLICATE_SCORE = 0.95
"""Score of keyframes from which a match of a real video is not refined. Look-alikes mostly score less."""
SECONDS_PER_CANDIDATE = 2.0
"""Seconds of a sample for which one more is refined, up to ten minutes."""


def search(
    queries: Queries, corpus: Corpus, settings: Settings, state_of: Callable[[int], ScanState | None] = lambda _: None
) -> Matches:
    """The best matches of each query, by every kind of features that the queries have.

    Args:
        state_of: gives the saved progress of a scan by its number, so that a killed job goes on.
    """
    matches, features = Matches(queries, corpus), queries.features
    if "content" in features and settings.whole:
        content, segments = _search_whole(queries, corpus, settings, state_of(0))
        matches = replace(matches, content=content, segments=segments)
    elif "content" in features:
        metric = metric_of(settings.metrics["content"])
        found = _scan(queries, corpus, settings, searched_metrics(metric.kind, metric.name), state_of(0))
        matches = replace(matches, content=found)
    if matches.content is not None:
        matches = _beyond_given_frames(matches)
    if "motion" in features and corpus.comparison:
        by_content = queries.given.content if matches.content is None else matches.content
        given = {} if by_content is None else given_pairs(by_content)
        how = corpus.references, settings.search._asdict(), state_of, corpus.indexes.get("motion")
        motion = search_motion_set(corpus.comparison, after_inputs(features["motion"], given), *how)
        motion["query_frame"] = counted_from_start(motion["query_frame"], motion["query"], given)
        matches = replace(matches, motion=motion)
    return matches


def _beyond_given_frames(matches: Matches) -> Matches:
    """The matches with no score above what a sample reaches beyond the frames that it was given."""
    tables = {name: table for name in ("content", "segments") if (table := getattr(matches, name)) is not None}
    queries = matches.queries
    capped = beyond_inputs([*tables.values()], queries.clips, queries.given.frame_lists, queries.given.corpora)
    return replace(matches, **dict(zip(tables, capped)))


def _scan(queries: Queries, corpus: Corpus, settings: Settings, metrics: Sequence, state: ScanState | None) -> pd.DataFrame:
    """Matches by keyframes alone."""
    how = settings.search._asdict(), corpus.indexes.get("content"), state, settings.device if settings.search.gpu else "cpu"
    return search_content(metrics, queries.features["content"], corpus.references["content"], *how)


def _search_whole(
    queries: Queries, corpus: Corpus, settings: Settings, state: ScanState | None
) -> tuple[pd.DataFrame, pd.DataFrame]:
    """Matches and segments. The video whose caption prompted a sample gives a further match, of the metric gsscd_own.

    A real video is no match of its source. Only its best score outside its duplicates counts, so nothing else is refined.
    """
    samples, top_k = _with_keyframes(queries, settings), settings.search.top_k
    counts = {name: _count_candidates(sample.recording) for name, sample in samples.items()}
    deeper = replace(settings, search=settings.search._replace(top_k=max([top_k, *counts.values()])))
    keyframes = Queries({"content": as_set(samples, settings.describe.computed_by)})
    coarse = refinable = _scan(keyframes, corpus, deeper, [metric_of(GSSCD)], state) if samples else NO_MATCHES
    if queries.roles:
        coarse = corpus.sources.without_takes(coarse[coarse["query"] != coarse["reference"]])
        refinable = coarse[coarse["score"] < DUPLICATE_SCORE]
    ranked = refinable.groupby("query")["reference"].agg(list)
    candidates = {name: ranked.get(name, [])[: counts[name]] for name in samples}
    targets = {name: one for name, one in zip(queries.clips["clip_id"], queries.clips.get("target", ())) if name in samples}
    sources = videos_of(corpus, {*(name for names in candidates.values() for name in names), *targets.values()}, settings)
    targets = {name: target for name, target in targets.items() if target in sources}
    refined = _refined(samples, sources, candidates, targets, settings, only_leading=bool(queries.roles))
    # Further rows are there only because another sample of the shard is longer.
    seeds = {
        (row.query, row.reference): Seed(row.score, row.query_frame, row.reference_frame)
        for row, is_top in zip(coarse.itertuples(), coarse.groupby("query").cumcount() < top_k)
        if is_top or row.reference in candidates[row.query]
    }
    for name, target in targets.items():
        score, row, column = gsscd(samples[name].descriptors, sources[target].descriptors)
        seeds[name, target] = Seed(score, int(samples[name].keyframes[row]), int(sources[target].keyframes[column]))
    found: list[Segment] = []
    for pair, seed in seeds.items():
        found += (own := refined.get(pair, []))
        found += [] if any(one.score >= seed.score - 1e-4 for one in own) else [coarse_segment(*pair, seed)]
    segments = pd.DataFrame(map(asdict, found), columns=[*SEGMENT_TYPES]).astype(SEGMENT_TYPES)
    segments = segments.sort_values(["query", "score", "reference", "query_first"], ascending=[True, False, True, True])
    best = segments.drop_duplicates(["query", "reference"])
    best = best.assign(rank=best.groupby("query").cumcount() + 1, metric=GSSCD)
    of_targets = best[best["reference"] == best["query"].map(targets)].assign(rank=1, metric=GSSCD + OWN)
    about = dict.fromkeys(("natural", "view", "query_box", "reference_box"), "") | {"preset": settings.describe.computed_by}
    about["search"] = f"keyframes, refined; {index.words if (index := corpus.indexes.get('content')) else 'exact'}"
    matches = pd.concat([best[best["rank"] <= top_k], of_targets], ignore_index=True).assign(**about)[COLUMNS]
    return matches, segments.reset_index(drop=True)


def _refined(
    samples: Mapping[str, Features], sources: Mapping[str, Features], candidates: Mapping[str, Sequence[str]],
    targets: Mapping[str, str], settings: Settings, only_leading: bool,
) -> dict[tuple[str, str], list[Segment]]:  # fmt: skip
    """Segments of each sample and each of its candidates, one training video after another."""
    places, found = list[Place](), defaultdict[tuple[str, str], list[Segment]](list)
    for name, sample in samples.items():
        among = {one: sources[one] for one in [*candidates[name], targets.get(name)] if one}
        places += places_of(name, sample, among, targets.get(name, "")) if among else []

    def visit(due: Iterable[Place]) -> None:
        at = defaultdict[str, list[Place]](list)
        for place in due:
            at[place.reference].append(place)
        each = in_order(lambda name: refine(at[name], samples, sources[name], settings.describe), sorted(at), settings.threads)
        for segment in chain.from_iterable(progress(each, "refine", len(at), "video") if at else ()):
            found[segment.query, segment.reference].append(segment)

    visit(place for place in places if place.leading or not only_leading)
    if only_leading:  # a real video whose best match turns out to be its duplicate counts by a further one
        twins = {query for (query, _), own in found.items() if any(one.score >= DUPLICATE_SCORE for one in own)}
        visit(place._replace(leading=True) for place in places if not place.leading and place.query in twins)
    return {
        (query, name): joined_segments(segments, samples[query].recording.fps, sources[name].recording.fps)
        for (query, name), segments in found.items()
    }


def _count_candidates(sample: Recording) -> int:
    return MIN_CANDIDATES + int(min(sample.frames / (sample.fps or 1), 600) / SECONDS_PER_CANDIDATE)


def videos_of(corpus: Corpus, names: set[str], settings: Settings) -> dict[str, Features]:
    """The stored features of those of some clip ids that a corpus has, shard by shard. Their descriptors stay mapped."""
    references, videos = corpus.references["content"], dict[str, Features]()
    for number in sorted({references.number_of(name) for name in names}):
        shard = references.shard(number)
        for name, recording in corpus.footage(names & shard.spans.keys()).items():
            videos[name] = stored_video(shard, name, _as_in_corpus(recording, settings))
    return videos


def _with_keyframes(queries: Queries, settings: Settings) -> dict[str, Features]:
    """The usable queries. Keyframes are chosen here for those that were embedded frame by frame, such as controls."""
    descriptors, found = queries.features["content"], {}
    for name, recording in queries.footage(list(usable(queries.clips)["clip_id"])).items():
        if "box" in descriptors.rows:
            found[name] = stored_video(descriptors, name, recording)
        else:
            found[name] = index_video(_as_in_corpus(recording, settings), settings.describe, sample=True)
    return found


def _as_in_corpus(recording: Recording, settings: Settings) -> Recording:
    """Stored frames are compared at the size and the fit of the corpus."""
    return recording if recording.file else replace(recording, size=settings.size, fit=settings.fit)

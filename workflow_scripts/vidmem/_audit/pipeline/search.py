"""Step 2: find the closest training videos by content and by motion. In whole videos, the best keyframes are then refined."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import NamedTuple

import pandas as pd

from ..._base.clip_table import usable
from ..._base.logs import progress
from ..._base.machine.threads import in_order
from ..._base.reasons import Code, code_of
from ..._base.store import stacked
from ..._inputs.datasets.recent_frames import holding_frames
from ..._inputs.datasets.recording import Recording, Recordings
from ..._metrics.registry import GSSCD, OWN, metric_of, searched_metrics
from ..._video_paper.method.content import gsscd
from ..extract.clip_features import ClipFeatures
from ..extract.indexing import Describer, Features, as_set, index_video, stored_video
from ..search.content_search import search_content
from ..search.full_content import MIN_RESCORED_SCORE, below, rescored_segments
from ..search.full_motion import FullMotion
from ..search.given_frames import after_inputs, beyond_inputs, counted_from_start, given_pairs
from ..search.matches import COLUMNS
from ..search.motion_search import search_motion_set
from ..search.places import MIN_EMBEDDED_SCORE, Place, Seed, places_of
from ..search.refining import coarse_segment, refine
from ..search.segments import SEGMENT_TYPES, Segment, joined_segments
from ..verify.grades import LEFT_OUT
from .extract import full_flow
from .records import Corpus, Matches, Queries, Settings

NO_MATCHES = pd.DataFrame(columns=COLUMNS)
MIN_CANDIDATES = 5
"""The number of training videos whose matches with a sample are refined, however short the sample is."""
SECONDS_PER_CANDIDATE = 2.0
"""A sample gets one more such candidate for every so many seconds of its length."""
MAX_SECONDS_FOR_CANDIDATES = 600
"""The length from which a sample gets no more candidates."""
REFINE_FURTHER_SCORE = 0.95
"""Refined GSSCD of a real video from which its further matches are refined, too. They count if the best proves a version."""
SCORE_TOLERANCE = 1e-4
"""A refined score that is at most this far below the score of the keyframes counts as equal to it."""

Pair = tuple[str, str]
"""The ids of a sample and of a training video."""


class _Pairs(NamedTuple):
    """What the scan of keyframes has found for some samples.

    Attributes:
        sources: the training videos that may be looked at closely.
        candidates, targets: sample -> the ids of those that are refined with it.
        seeds: the closest keyframes of all pairs that give a match, the best of each sample first.
        are_real: whether the samples are videos of the corpus.
        min_rescored, only_best: see rescored_segments.
    """

    samples: Mapping[str, Features]
    sources: Mapping[str, Features]
    candidates: Mapping[str, Sequence[str]]
    targets: Mapping[str, str]
    seeds: Mapping[Pair, Seed]
    are_real: bool
    min_rescored: float
    only_best: bool = False


@holding_frames()
def search(queries: Queries, corpus: Corpus, settings: Settings) -> Matches:
    """The best matches of each query, by every kind of features that the queries have."""
    matches = Matches(queries, corpus)
    if "content" in queries.features:
        if settings.whole:
            content, segments = _search_whole(queries, corpus, settings)
        else:
            metric = metric_of(settings.metrics["content"])
            content = _scan(queries, corpus, settings, searched_metrics(metric.kind, metric.name))
            segments = None
        matches = _beyond_given_frames(replace(matches, content=content, segments=segments))

    if "motion" in queries.features and corpus.comparison:
        # The matches by content say where the frames end that a model was given. Only the motion after them is searched.
        by_content = queries.given.content if matches.content is None else matches.content
        given = {} if by_content is None else given_pairs(by_content)
        flows = after_inputs(queries.features["motion"], given)
        index = corpus.indexes.get("motion")
        full = full_motion(flows, queries.footage, corpus, settings)
        motion = search_motion_set(
            corpus.comparison, flows, corpus.references, settings.search._asdict(), index=index, full=full
        )
        motion["query_frame"] = counted_from_start(motion["query_frame"], motion["query"], given)
        matches = replace(matches, motion=motion)
    return matches


def full_motion(flows: ClipFeatures, footage: Recordings, corpus: Corpus, settings: Settings) -> FullMotion | None:
    """What scores the best motion matches of some queries again; None if their flow is not that of a first pass."""
    if not settings.flow.is_first_pass or not corpus.comparison:
        return None
    threshold = corpus.comparison.configured.default_threshold
    return FullMotion(flows, footage, corpus.footage, partial(full_flow, settings), settings.search.top_k, threshold)


def _beyond_given_frames(matches: Matches) -> Matches:
    """Cap each score by content at what the sample reaches without the frames that the model was given."""
    clips = matches.queries.clips
    given = matches.queries.given
    if matches.segments is None:
        (content,) = beyond_inputs([matches.content], clips, given.frame_lists, given.corpora)
        return replace(matches, content=content)
    content, segments = beyond_inputs([matches.content, matches.segments], clips, given.frame_lists, given.corpora)
    return replace(matches, content=content, segments=segments)


def _scan(queries: Queries, corpus: Corpus, settings: Settings, metrics: Sequence) -> pd.DataFrame:
    """Matches by keyframes alone."""
    return search_content(
        metrics,
        queries.features["content"],
        corpus.references["content"],
        search=settings.search._asdict(),
        index=corpus.indexes.get("content"),
        device=settings.device if settings.search.gpu else "cpu",
    )


def _search_whole(queries: Queries, corpus: Corpus, settings: Settings) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The tables of matches and of segments for whole videos: compare keyframes, then refine the best candidates.

    A sample's *target* is the video whose caption prompted it. It is always refined, and gives a match of the metric gsscd_own.

    The queries may be real videos of the corpus itself. They are not matched with their own source, and only their best score
    is used; see _worth_refining.
    """
    top_k = settings.search.top_k
    are_real = bool(queries.roles)
    samples = _with_keyframes(queries, settings)
    n_candidates = {name: _count_candidates(sample.recording) for name, sample in samples.items()}

    coarse = NO_MATCHES
    if samples:
        keyframes = Queries({"content": as_set(samples, settings.describe.computed_by)})
        depth = max(top_k, *n_candidates.values())
        coarse = _scan(keyframes, corpus, settings.with_top_k(depth), [metric_of(GSSCD)])
    refinable = coarse
    if are_real:
        coarse = corpus.sources.without_takes(coarse[coarse["query"] != coarse["reference"]])
        training = [name for name in samples if queries.roles[name] == LEFT_OUT]  # a leak must be refined to verify
        refinable = _worth_refining(coarse, training, corpus, settings)
    ranked = refinable.groupby("query")["reference"].agg(list)
    candidates = {name: ranked.get(name, [])[: n_candidates[name]] for name in samples}

    prompted = zip(queries.clips["clip_id"], queries.clips.get("target", ()))
    targets = {name: target for name, target in prompted if name in samples}
    sources = videos_of(corpus, set(chain(targets.values(), *candidates.values())), settings)
    targets = {name: target for name, target in targets.items() if target in sources}

    seeds = _seeds_of_scan(coarse, candidates, top_k)
    for name, target in targets.items():
        seeds[name, target] = closest_keyframes(samples[name], sources[target])
    # The best match of a sample that was given frames is its input, so its further matches matter, too.
    min_rescored = MIN_EMBEDDED_SCORE if queries.given.frame_lists else MIN_RESCORED_SCORE
    pairs = _Pairs(
        samples, sources, candidates, targets, seeds, are_real, min_rescored, only_best=are_real or queries.are_controls
    )
    scored, segments = _scored_segments(pairs, settings)
    return _match_table(scored, targets, corpus, settings), segments


def _worth_refining(coarse: pd.DataFrame, training: Sequence[str], corpus: Corpus, settings: Settings) -> pd.DataFrame:
    """The matches of real videos whose exact score can change a finding. `training` names those that are not held out.

    Their matches with their own footage never count. After a first pass, a training video whose keyframes stay below
    MIN_RESCORED_SCORE keeps that score: refinement would hardly lift it to the 0.5 from which it could set the margin.
    """
    corpus.versions.prepare(training)
    own = {name: corpus.versions.same_footage(name) for name in training}
    others = coarse.loc[[match not in own.get(name, ()) for name, match in zip(coarse["query"], coarse["reference"])]]
    if not settings.describe_fully:
        return others
    best = others.groupby("query")["score"].transform("max")
    return others[~others["query"].isin(training) | (settings.describe.scale.at_most(best) >= MIN_RESCORED_SCORE)]


@holding_frames()
def refine_pairs(queries: Queries, targets: Mapping[str, str], corpus: Corpus, settings: Settings) -> dict[str, Seed]:
    """Sample -> its closest frames with one whole training video, refined as a search does it. Nothing is scanned."""
    samples = _with_keyframes(replace(queries, features={"content": queries.features["content"].only([*targets])}), settings)
    sources = videos_of(corpus, set(targets.values()), settings)
    seeds = {(name, targets[name]): closest_keyframes(sample, sources[targets[name]]) for name, sample in samples.items()}
    pairs = _Pairs(samples, sources, dict.fromkeys(samples, ()), targets, seeds, False, MIN_RESCORED_SCORE)
    best = _scored_segments(pairs, settings)[0].drop_duplicates("query")
    return {row.query: Seed(row.score, row.query_frame, row.reference_frame) for row in best.itertuples()}


def _scored_segments(pairs: _Pairs, settings: Settings) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The two tables of _after_first_pass, with a first pass or without."""
    if settings.describe_fully:
        return _after_first_pass(pairs, settings, settings.describe_fully)
    segments = _segment_table(_with_coarse_segments(pairs.seeds, _refined(pairs, settings, settings.threads)))
    return segments.assign(preset=settings.describe.computed_by), segments


def _after_first_pass(pairs: _Pairs, settings: Settings, describe_fully: Describer) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The segments that give matches, with their `preset`; and those with a score of the full network.

    A sample is refined and scored again in one go, while its frames and those of its matches are in memory.
    """
    seeds: dict[str, dict[Pair, Seed]] = defaultdict(dict)
    for pair, seed in pairs.seeds.items():
        seeds[pair[0]][pair] = seed

    def segments_of(name: str) -> tuple[list[Segment], list[Segment]]:
        sample = pairs.samples[name]
        target = pairs.targets.get(name, "")
        rough = _with_coarse_segments(seeds[name], _refined(pairs._replace(samples={name: sample}), settings))
        among = {source: pairs.sources[source] for source in (*pairs.candidates[name], target) if source}
        return rough, rescored_segments(rough, sample, among, describe_fully, pairs.min_rescored, target, pairs.only_best)

    found = list(progress(in_order(segments_of, sorted(seeds), settings.threads), "refine", len(seeds), "video"))
    rescored = [segment for _, full in found for segment in full]
    segments = _segment_table(rescored)
    is_unread = segments["note"].isin([segment.note for segment in rescored if code_of(segment.note) is Code.NOT_RESCORED])
    scored = segments.assign(preset=is_unread.map({False: describe_fully.computed_by, True: settings.describe.computed_by}))
    if pairs.only_best:  # the further matches name duplicates, and stand in for them
        further = _segment_table(segment for rough, _ in found for segment in rough)
        best = further["query"].map(segments.groupby("query")["score"].max()).astype(float)
        further = further.assign(score=below(further["score"], best), preset=settings.describe.computed_by)
        scored = stacked([scored, further]).drop_duplicates(["query", "reference"])
        scored = scored.sort_values(["query", "score"], ascending=[True, False], kind="stable")
    return scored, segments


def _seeds_of_scan(coarse: pd.DataFrame, candidates: Mapping[str, Sequence[str]], top_k: int) -> dict[Pair, Seed]:
    """The closest keyframes of each sample with its `top_k` best matches, and with its candidates.

    The scan has further rows only because another sample of the shard is longer. They must not change this sample's result.
    """
    seeds = {}
    for row, rank in zip(coarse.itertuples(), coarse.groupby("query").cumcount()):
        if rank < top_k or row.reference in candidates[row.query]:
            seeds[row.query, row.reference] = Seed(row.score, row.query_frame, row.reference_frame)
    return seeds


def closest_keyframes(sample: Features, source: Features) -> Seed:
    """The most similar keyframes of two videos."""
    score, row, column = gsscd(sample.descriptors, source.descriptors)
    return Seed(score, int(sample.keyframes[row]), int(source.keyframes[column]))


def _with_coarse_segments(seeds: Mapping[Pair, Seed], refined: Mapping[Pair, list[Segment]]) -> list[Segment]:
    """The segments of some pairs. Two keyframes are a segment, too, if no refined one scores as high."""
    segments: list[Segment] = []
    for (sample, source), seed in seeds.items():
        of_pair = refined.get((sample, source), [])
        segments += of_pair
        if not any(segment.score >= seed.score - SCORE_TOLERANCE for segment in of_pair):
            segments.append(coarse_segment(sample, source, seed))
    return segments


def _segment_table(segments: Iterable[Segment]) -> pd.DataFrame:
    """The segments of each sample, the best first."""
    table = pd.DataFrame(map(vars, segments), columns=list(SEGMENT_TYPES)).astype(SEGMENT_TYPES)
    table = table.sort_values(["query", "score", "reference", "query_first"], ascending=[True, False, True, True])
    return table.reset_index(drop=True)


def _match_table(segments: pd.DataFrame, targets: Mapping[str, str], corpus: Corpus, settings: Settings) -> pd.DataFrame:
    """The best training videos of each sample, and its target. Each pair has the score and `preset` of its best segment."""
    best = segments.drop_duplicates(["query", "reference"])
    best = best.assign(rank=best.groupby("query").cumcount() + 1, metric=GSSCD)
    of_targets = best[best["reference"] == best["query"].map(targets)].assign(rank=1, metric=GSSCD + OWN)
    matches = pd.concat([best[best["rank"] <= settings.search.top_k], of_targets], ignore_index=True)
    index = corpus.indexes.get("content")
    method = index.words if index else "exact"
    matches = matches.assign(search=f"keyframes, refined; {method}")
    return matches.assign(natural="", view="", query_box="", reference_box="")[COLUMNS]


def _refined(pairs: _Pairs, settings: Settings, threads: int = 0) -> dict[Pair, list[Segment]]:
    """The segments that each sample shares with each of its candidates, and with its target.

    For real videos, only the places are refined that are the best for some frame; see Place.

    Args:
        threads: 0 if the caller runs the threads, and tells of the progress.
    """
    samples = pairs.samples
    sources = pairs.sources
    places: list[Place] = []
    for name, sample in samples.items():
        target = pairs.targets.get(name, "")
        among = {source: sources[source] for source in (*pairs.candidates[name], target) if source}
        if among:
            places += places_of(name, sample, among, target)

    refine_all = partial(_refine_places, pairs=pairs, describe=settings.describe, threads=threads)
    at_most = settings.describe.scale.at_most
    if pairs.are_real:
        segments = refine_all([place for place in places if place.leading])
        very_close = {segment.query for segment in segments if at_most(segment.score) >= REFINE_FURTHER_SCORE}
        segments += refine_all(
            [place._replace(leading=True) for place in places if not place.leading and place.query in very_close]
        )
    elif settings.describe_fully:  # each further place costs the decoding of a training video
        segments = refine_all(
            [place for place in places if place.leading or at_most(place.seeds[0].score) >= pairs.min_rescored]
        )
    else:
        segments = refine_all(places)

    by_pair = defaultdict(list)
    for segment in segments:
        by_pair[segment.query, segment.reference].append(segment)
    return {
        (sample, source): joined_segments(of_pair, samples[sample].recording.fps, sources[source].recording.fps)
        for (sample, source), of_pair in by_pair.items()
    }


def _refine_places(places: Sequence[Place], pairs: _Pairs, describe: Describer, threads: int) -> list[Segment]:
    """The segments at some places. All places in one training video are refined together."""
    if not places:
        return []
    by_source = defaultdict(list)
    for place in places:
        by_source[place.reference].append(place)

    def refine_source(name: str) -> Iterable[Segment]:
        return refine(by_source[name], pairs.samples, pairs.sources[name], describe)

    refined = in_order(refine_source, sorted(by_source), threads)
    return list(chain.from_iterable(progress(refined, "refine", len(by_source), "video") if threads else refined))


def _count_candidates(sample: Recording) -> int:
    seconds = sample.frames / (sample.fps or 1)
    return MIN_CANDIDATES + int(min(seconds, MAX_SECONDS_FOR_CANDIDATES) / SECONDS_PER_CANDIDATE)


def videos_of(corpus: Corpus, names: set[str], settings: Settings) -> dict[str, Features]:
    """The stored features of some videos of a corpus, with memory-mapped descriptors. Unknown ids are skipped."""
    references = corpus.references["content"]
    videos = dict[str, Features]()
    for number in sorted({references.number_of(name) for name in names}):
        shard = references.shard(number)
        for name, recording in corpus.footage(names & shard.spans.keys()).items():
            videos[name] = stored_video(shard, name, as_in_corpus(recording, settings))
    return videos


def _with_keyframes(queries: Queries, settings: Settings) -> dict[str, Features]:
    """The usable queries. Keyframes are chosen here for those that were embedded frame by frame, such as controls."""
    descriptors = queries.features["content"]
    recordings = queries.footage(list(usable(queries.clips)["clip_id"]))
    if not recordings or "box" in descriptors.rows:
        return {name: stored_video(descriptors, name, recording) for name, recording in recordings.items()}

    def indexed(recording: Recording) -> Features:
        return index_video(as_in_corpus(recording, settings), settings.describe, sample=True)

    return dict(zip(recordings, in_order(indexed, recordings.values(), settings.threads), strict=True))


def as_in_corpus(recording: Recording, settings: Settings) -> Recording:
    """Stored frames are compared at the size and the fit of the corpus."""
    return recording if recording.file else replace(recording, size=settings.size, fit=settings.fit)

"""Candidates of query clips by an exact scan, and the table of matches that is made of candidates."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import chain, groupby
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._extract.clip_features import ClipFeatures, clip_blocks, motion_features
from .._metrics.content import FrameMatch, FrameMatches, check_descriptors
from .._metrics.motion import pool_flows
from .._metrics.motion_rule import MotionRule
from .._metrics.registry import UNFILTERED, Metric, aligning_metrics
from .exact import TopK, search_aligned, search_clips
from .exact_motion import MotionBlock, MotionMatch, motion_block, pair_match, search_motion, why_natural
from .motion_segments import AMONG, CANDIDATES, Aligner, above_neighbours, passes
from .references import Candidates, ReferenceShards, ScanState, in_order_of_shards, merge_candidates, named, no_candidates, scan

SPARE = 5
"""Candidates kept beyond the number wanted. The product of a pair of clips decides, and that of a block rounds differently."""
COLUMNS = [
    "query", "reference", "query_frame", "reference_frame", "score", "rank", "search", "metric", "natural", "preset",
    "view", "query_box", "reference_box",
]  # fmt: skip


def nearest_clips(
    queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, top: int, block: int,
    state: ScanState | None = None, multiply: Callable[..., TopK] = search_clips,
) -> Candidates:  # fmt: skip
    """Candidates of some query clips by GSSCD, by an exact scan.

    Args:
        names: clip ids of the query clips.
        top: matches wanted for each query clip; a few more candidates are kept.
        block: reference rows in memory at once.
        state: saved progress of the scan.
        multiply: search_clips, or search_clips_gpu.
    """
    vectors, counts = queries.select(names)

    def look(number: int) -> list[Candidates]:
        theirs = references.names(number)
        return [named(multiply(vectors, counts, clip_blocks(references.shard(number), theirs, block), top + SPARE), theirs)]

    return scan(references, [no_candidates(len(names), top + SPARE)], look, state)[0]


def nearest_aligned(queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, top: int) -> Candidates:
    """Candidates of some query clips by VSSCD, by an exact scan; see nearest_clips."""
    clips = [queries.of(name) for name in names]

    def look(number: int) -> list[Candidates]:
        theirs, features = references.names(number), references.shard(number)
        return [named(search_aligned(clips, [features.of(name) for name in theirs], top + SPARE), theirs)]

    return scan(references, [no_candidates(len(names), top + SPARE)], look)[0]


def nearest_pairs(
    pair: Callable[[np.ndarray, np.ndarray], FrameMatch], queries: ClipFeatures, names: Sequence[str],
    references: ReferenceShards, top: int,
) -> Candidates:  # fmt: skip
    """Candidates of some query clips by any content metric, from a comparison of every pair of clips; see nearest_clips.

    Args:
        pair: function that compares two clips, from the record of the metric.
    """
    clips = [queries.of(name) for name in names]

    def look(number: int) -> list[Candidates]:
        theirs, features = np.array(references.names(number), dtype=str), references.shard(number)
        scores = np.empty((len(clips), len(theirs)), np.float32)
        for place, name in enumerate(theirs):
            other = features.of(name)
            scores[:, place] = [pair(mine, other).score for mine in clips]
        return [Candidates(scores, np.broadcast_to(theirs, scores.shape))]

    return scan(references, [no_candidates(len(names), top + SPARE)], look)[0]


def content_matches(
    metric: Metric, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, found: Candidates, top: int,
    search: str, preset: str,
) -> pd.DataFrame:  # fmt: skip
    """Matches of every query clip, best first: the exact scores of its candidates, and the frames that figures show.

    Args:
        names: clip ids of the query clips.
        found: candidates of each query clip.
        top: matches kept for each query clip.
        search: how the candidates were found: 'exact', or an index and its recall.
        preset: preset of the descriptors.

    Returns:
        Table of COLUMNS.
    """
    table = scored_candidates(metric, queries, names, references, found)
    if table.empty:
        return pd.DataFrame(columns=COLUMNS)
    table = table.iloc[np.lexsort((table["reference"].cat.codes, -table["score"], table["query"].cat.codes))]
    table = table.assign(rank=table.groupby("query", observed=True).cumcount() + 1)
    table = table[table["rank"] <= top].astype({"query": str, "reference": str})
    about = {"search": search, "metric": metric.name, "natural": "", "preset": preset, "view": ""}
    return table.assign(**about)[COLUMNS].reset_index(drop=True)


def block_of(
    features: ClipFeatures, clip_ids: Sequence[str], rule: MotionRule, grid: int = 0, query: bool = False
) -> MotionBlock:
    """Flows of some clips, prepared for the search.

    Args:
        grid: side of a coarser grid to search on; 0 for the grid of the flows. The natural motion filter always uses the
            measures of the flows as they are stored.
        query: whether these are query clips, see motion_block.
    """
    flows, counts = features.select(clip_ids)
    flows = pool_flows(flows, grid) if grid and not rule.pools_flows else flows
    measured = motion_features(features.table_of(clip_ids))
    return motion_block(clip_ids, counts, flows, measured, rule, query)


_PIECE = 4096
"""Frame pairs of one clip in memory at once. Only a whole video has more."""


def _pieces(features: ClipFeatures, clip_id: str, rule: MotionRule) -> Iterator[tuple[int, ClipFeatures]]:
    """First frame pair and features of each piece of a clip. Every window, and every aligned segment, lies in one piece."""
    _, begin, end = features.spans.get(clip_id, (0, 0, 0))
    if end - begin <= _PIECE or rule.pairing == "aligned":  # which counts from the first frame pair
        yield 0, features
        return
    for first in range(0, end - begin - rule.k + 1, _PIECE):
        yield (
            first,
            features.cut([(clip_id, first, first + _PIECE + (rule.aligner.max_fields if rule.aligner else rule.k - 1))]),
        )


def scan_shard(
    queries: MotionBlock, features: ClipFeatures, names: Sequence[str], rule: MotionRule, sides: Sequence[str | None], top: int
) -> list[Candidates]:
    """What search_motion finds among some clips of a shard. A long video counts once, with the score of its best piece."""
    long = {name for name in names if features.spans[name][2] - features.spans[name][1] > _PIECE}
    found = search_motion(
        queries, motion_blocks(features, [name for name in names if name not in long], rule), rule, sides, top
    )
    for name in sorted(long):
        blocks = (block_of(piece, [name], rule) for _, piece in _pieces(features, name, rule))
        found = [*map(merge_candidates, found, search_motion(queries, blocks, rule, sides, 1))]
    return found


def motion_blocks(
    features: ClipFeatures, clip_ids: Sequence[str], rule: MotionRule, grid: int = 0, pairs: int = 2048
) -> Iterator[MotionBlock]:
    """Flows of some clips in blocks of whole clips, each with at least `pairs` frame pairs; see block_of.

    The last block may be smaller.
    """
    waiting: list[str] = []
    size = 0
    for clip_id in clip_ids:
        _, first, last = features.spans.get(clip_id, (0, 0, 0))
        waiting.append(clip_id)
        size += last - first
        if size >= pairs:
            yield block_of(features, waiting, rule, grid)
            waiting, size = [], 0
    if waiting:
        yield block_of(features, waiting, rule, grid)


def nearest_motion(
    queries: MotionBlock, references: ReferenceShards, rule: MotionRule, sides: Sequence[str | None], top: int,
    state: ScanState | None = None,
) -> list[Candidates]:  # fmt: skip
    """Candidates of query clips by OFS-k, by an exact scan, for one or more filters.

    Args:
        sides: see search_motion.
        top: matches wanted for each query clip; a few more candidates are kept.
        state: saved progress of the scan.

    Returns:
        Candidates for each of `sides`.
    """

    most = max(top + SPARE, CANDIDATES if rule.aligns_segments else 0)

    def look(number: int) -> list[Candidates]:
        return scan_shard(queries, references.shard(number), references.names(number), rule, sides, most)

    return scan(references, [no_candidates(len(queries.clip_ids), most) for _ in sides], look, state)


def rescored_motion(
    queries: MotionBlock, references: ReferenceShards, found: Candidates, rule: MotionRule, sides: str | None, top: int
) -> list[list[MotionMatch]]:
    """Exact score of every candidate from the stored flows or pooled fields, best first.

    A candidate that cannot support a verdict is left out.

    Args:
        sides: which windows of a pair the filter looks at, see NaturalMotionFilter; None for no filter.
        top: matches kept for each query clip.

    Returns:
        Matches of each query clip, in the order of the block. A reference has one match, by the best view.
    """
    if not rule.aligns_segments:
        return rescored_windows(queries, references, found, rule, sides, top)
    each = (_compared(references, some, rule, Aligner(queries, rule, sides).matches) for some in passes(queries, found, top))
    ranked = _ranked(queries, chain.from_iterable(each), max(top, AMONG))
    return [own[:top] for own in above_neighbours(ranked, references, rule)]


def rescored_windows(
    queries: MotionBlock, references: ReferenceShards, found: Candidates, rule: MotionRule, sides: str | None, top: int
) -> list[list[MotionMatch]]:
    """What rescored_motion gives, by the best pair of windows whatever the rule is."""

    def compare(asked: list[int], block: MotionBlock) -> list[MotionMatch]:
        return [pair_match(queries, query, block, rule, sides) for query in asked]

    return _ranked(queries, _compared(references, found, rule, compare), top)


def _compared(
    references: ReferenceShards, found: Candidates, rule: MotionRule,
    compare: Callable[[list[int], MotionBlock], list[MotionMatch]],
) -> Iterator[MotionMatch]:  # fmt: skip
    """The matches that have a score, of each candidate with the query clips that found it, by their places."""
    for clip, group in groupby(in_order_of_shards(references, found), lambda one: one[1]):
        asked = list(group)
        for first, piece in _pieces(asked[0][2], clip, rule):
            for match in compare([query for query, _, _ in asked], block_of(piece, [clip], rule)):
                if match.score is not None:
                    yield replace(match, reference_pair=match.reference_pair + first)


def _ranked(queries: MotionBlock, matches: Iterable[MotionMatch], top: int) -> list[list[MotionMatch]]:
    """The best matches of each query clip, one for a reference clip."""
    best: dict[str, dict[str, MotionMatch]] = {name: {} for name in queries.clip_ids}
    for match in sorted(matches, key=lambda match: (-(match.score or 0), match.reference, match.view)):
        best[match.query].setdefault(match.reference, match)
    return [[*own.values()][:top] for own in best.values()]


def motion_matches(
    queries: MotionBlock, found: Iterable[list[MotionMatch]], metric: str, search: str, estimator: str
) -> pd.DataFrame:
    """Table of motion matches. A query clip without a match has one row, whose column `natural` states the reason.

    Args:
        found: matches of each query clip, best first.
        metric: name of the metric.
        search: how the candidates were found: 'exact', or an index and its recall.
        estimator: what computed the flows.

    Returns:
        Table of COLUMNS. That of a metric that aligns segments has the `frames` and the `speed` of each segment, too.
    """
    rows, segments = [], list[tuple[float, float]]()
    for index, (query, matches) in enumerate(zip(dict.fromkeys(queries.clip_ids), found, strict=True)):
        for rank, match in enumerate(matches, 1):
            score, places = match.score, (match.query_pair, match.reference_pair)
            rows.append((query, match.reference, *places, score, rank, search, metric, "", estimator, match.view, "", ""))
        segments += [(match.segment_frames, match.speed) for match in matches] or [(np.nan, np.nan)]
        if not matches:
            reason = why_natural(queries, index) or "no reference window"
            rows.append((query, "", -1, -1, np.nan, 1, search, metric, reason, estimator, "", "", ""))
    table = pd.DataFrame(rows, columns=COLUMNS)
    aligns = metric.removesuffix(UNFILTERED) in aligning_metrics()
    return table.join(pd.DataFrame(segments, columns=["frames", "speed"], dtype=float)) if aligns else table


ROOM = 2**24
"""Numbers of the descriptors that are compared at once: 64 MB."""


class Clips(NamedTuple):
    """One side of many pairs of clips. Numbers are compared and sorted many times faster than names.

    Attributes:
        names: clip ids, str [n], none twice.
        numbers: place of the clip of each pair in `names`, int [pairs].
    """

    names: np.ndarray
    numbers: np.ndarray

    def only(self, chosen: np.ndarray) -> Clips:
        """The side of some of the pairs, bool [pairs]."""
        return Clips(self.names, self.numbers[chosen])

    def of_each(self) -> np.ndarray:
        """Clip id of each pair, str [pairs]."""
        return self.names[self.numbers]

    def column(self) -> pd.Categorical:
        """Clip id of each pair for a table."""
        return pd.Categorical.from_codes(self.numbers, self.names)


def scored_candidates(
    metric: Metric, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, found: Candidates
) -> pd.DataFrame:
    """The exact score of every candidate, and the frames that figures show. Each shard is opened once.

    Args:
        names: clip ids of the query clips.
        found: candidates of each query clip.

    Returns:
        Table of query, reference, score, query_frame, reference_frame, query_box and reference_box. The first two are
        categorical: `query` in the order of `names`, `reference` in that of clip ids.
    """
    query, place = np.nonzero(found.names != "")
    known, number = np.unique(found.names[query, place], return_inverse=True)
    places = {name: place for place, name in enumerate(dict.fromkeys(names))}
    asked = Clips(np.array([*places], str), np.array([places[name] for name in names], int)[query])
    clips = Clips(known, number)
    shards = np.array([references.number_of(name) for name in known.tolist()], int)[number]
    tables = [
        _scored(metric, queries, asked.only(shards == shard), references.shard(shard), clips.only(shards == shard))
        for shard in np.unique(shards).tolist()
    ]
    return pd.concat(tables, ignore_index=True) if tables else pd.DataFrame()


def _scored(metric: Metric, queries: ClipFeatures, asked: Clips, features: ClipFeatures, clips: Clips) -> pd.DataFrame:
    """Rows of scored_candidates for pairs of a query clip and a clip of one shard."""
    match = (_in_stacks if metric.stacked else _one_by_one)(metric, queries, asked, features, clips)
    frames, boxes = queries.all_seen(asked.of_each(), match.first)
    other_frames, other_boxes = features.all_seen(clips.of_each(), match.second)
    return pd.DataFrame({
        "query": asked.column(), "reference": clips.column(), "score": match.scores, "query_frame": frames,
        "reference_frame": other_frames, "query_box": boxes, "reference_box": other_boxes,
    })  # fmt: skip


def _one_by_one(metric: Metric, queries: ClipFeatures, asked: Clips, features: ClipFeatures, clips: Clips) -> FrameMatches:
    matches = []
    pairs = zip(asked.of_each().tolist(), clips.of_each().tolist(), strict=True)
    for mine, other in ((queries.of(one), features.of(two)) for one, two in pairs):
        match = metric.pair(mine, other)
        matches.append((match.score, *(metric.shown(mine, other) if metric.shown else match[1:])))
    scores, first, second = zip(*matches, strict=True)
    return FrameMatches(np.array(scores, float), np.array(first), np.array(second))


def _in_stacks(metric: Metric, queries: ClipFeatures, asked: Clips, features: ClipFeatures, clips: Clips) -> FrameMatches:
    """Pairs of equal lengths go through the metric together."""
    (ours, lengths, mine), (theirs, others, other) = _stacks(queries, asked), _stacks(features, clips)
    count = len(asked.numbers)
    found = FrameMatches(np.empty(count), np.empty(count, int), np.empty(count, int))
    for length, another in {*zip(lengths.tolist(), others.tolist(), strict=True)}:
        first, second = ours[length], theirs[another]
        pairs = np.flatnonzero((lengths == length) & (others == another))
        for part in np.array_split(pairs, -(-len(pairs) * (length + another) * first.shape[2] // ROOM)):
            match = metric.stacked(first[mine[part]], second[other[part]]) if metric.stacked else found
            for whole, own in zip(found, match, strict=True):
                whole[part] = own
    return found


def _stacks(features: ClipFeatures, clips: Clips) -> tuple[dict[int, np.ndarray], np.ndarray, np.ndarray]:
    """Descriptors of clips by length, float [n, T, d]; the length of the clip of each pair, and its place in them."""
    known, number = np.unique(clips.numbers, return_inverse=True)
    vectors = [features.of(name) for name in clips.names[known].tolist()]
    lengths, places, stacks = np.array([len(own) for own in vectors]), np.zeros(len(known), int), {}
    for length in np.unique(lengths).tolist():
        own = np.flatnonzero(lengths == length)
        whole = check_descriptors(np.concatenate([vectors[place] for place in own]), "candidates")
        stacks[length], places[own] = whole.reshape(len(own), length, -1), np.arange(len(own))
    return stacks, lengths[number], places[number]

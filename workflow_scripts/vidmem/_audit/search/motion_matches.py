"""Find the candidates of query clips by motion in an exact scan, and make the table of their matches."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain, groupby
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.logs import LOGGER, progress
from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import UNFILTERED, aligning_metrics
from ..._video_paper.method.motion import pool_flows
from ..extract.clip_features import ClipFeatures
from .exact_motion import MotionBlock, MotionMatch, few_clips, motion_block, pair_match, search_motion, why_natural
from .full_motion import FullMotion
from .matches import COLUMNS, SPARE
from .motion_rivals import AMONG, above_rivals
from .motion_segments import AT_ONCE, CANDIDATES, Aligner, passes
from .references import (
    Candidates,
    OpenReferences,
    Question,
    ReferenceShards,
    ScanState,
    in_order_of_shards,
    merge_candidates,
    no_candidates,
    scan,
)
from .scan_plan import scan_plan

NO_REFERENCE_WINDOW = "no reference window"
"""A code in the column `natural`, as `short` and `static` are: the query moves, but no training clip has a window to compare.
Stored tables hold it, so it is never reworded. Each output has its own words for these codes."""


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
    return motion_block(clip_ids, counts, flows, features.measures_of(clip_ids, rule.filter.per_frame), rule, query)


_PIECE = 4096
"""Frame pairs of one clip in memory at once. Only a whole video has more."""


def _pieces(features: ClipFeatures, clip_id: str, rule: MotionRule) -> Iterator[tuple[int, ClipFeatures]]:
    """First frame pair and features of each piece of a clip. Every window, and every aligned segment, lies in one piece."""
    _, begin, end = features.spans.get(clip_id, (0, 0, 0))
    if end - begin <= _PIECE or rule.pairing == "aligned":  # which counts from the first frame pair
        yield 0, features
        return
    for first in range(0, end - begin - rule.k + 1, _PIECE):
        yield first, features.cut([(clip_id, first, first + _PIECE + rule.reach)])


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


class MotionRequest(NamedTuple):
    """What a scan by motion is asked for: the `depth` best references of each query clip, for each of `sides`."""

    queries: MotionBlock
    rule: MotionRule
    sides: Sequence[str | None]
    depth: int


def scan_motion(
    requests: Sequence[MotionRequest], references: ReferenceShards, state: ScanState | None = None
) -> list[Candidates]:
    """The candidates of each request and each of its sides. Each shard is opened once, unless the ScanPlan knows them."""
    partners = scan_plan().partners
    if partners is not None and not isinstance(references, OpenReferences):
        return [_only_partners(request.queries, partners) for request in requests for _ in request.sides]
    answer = scan_plan().motion
    if answer and not isinstance(references, OpenReferences):
        known = [answer(request, references.left_out) for request in requests]
        if all(known):
            return list(chain.from_iterable(known))
        LOGGER.warning("The slices were not scanned for some of these clips, so this job scans the whole corpus.")

    def look(number: int) -> list[Candidates]:
        theirs = references.shard(number), references.names(number)
        return [found for one in requests for found in scan_shard(one.queries, *theirs, one.rule, one.sides, one.depth)]

    nothing = [no_candidates(len(one.queries.clip_ids), one.depth) for one in requests for _ in one.sides]
    settings = [(one.queries.clip_ids, one.queries.hashes, one.rule, one.sides) for one in requests]
    return scan(references, nothing, look, state, Question("motion", [one.queries.fields for one in requests], settings))


def _only_partners(queries: MotionBlock, partners: Mapping[str, str]) -> Candidates:
    """One candidate for each query clip that has a partner. It gets its score when candidates are scored again."""
    names = np.array([partners.get(name, "") for name in queries.clip_ids], str)[:, None]
    return Candidates(np.where(names == "", -np.inf, 0).astype(np.float32), names)


def in_blocks(names: Sequence[str], size: int) -> list[list[str]]:
    """Query clips in blocks of `size`. In a large corpus they are larger, because each is rescored from nearly all shards."""
    size *= 4 if scan_plan().is_large else 1
    return [list(names[first : first + size]) for first in range(0, len(names), size)]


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
    depth = max(top + SPARE, CANDIDATES if rule.aligns_segments else 0)
    return scan_motion([MotionRequest(queries, rule, sides, depth)], references, state)


def rescored_motion(
    queries: MotionBlock,
    references: ReferenceShards,
    found: Candidates,
    rule: MotionRule,
    sides: str | None,
    top: int,
    full: FullMotion | None = None,
) -> list[list[MotionMatch]]:
    """Exact score of every candidate from the stored flows or pooled fields, best first.

    A candidate that cannot support a verdict is left out.

    Args:
        sides: which windows of a pair the filter looks at, see NaturalMotionFilter; None for no filter.
        top: matches kept for each query clip.
        full: what aligns the best matches again, if the flows are those of a first pass.

    Returns:
        Matches of each query clip, in the order of the block. A reference has one match, by the best view.
    """
    if not rule.aligns_segments:
        return rescored_windows(queries, references, full.shortlist(queries, found) if full else found, rule, sides, top)

    def align(candidates: Candidates) -> list[list[MotionMatch]]:
        groups = progress(passes(queries, candidates, top), "align motion", len(list(few_clips(queries, AT_ONCE))), "group")
        each = (_compared(references, some, rule, Aligner(queries, rule, sides).matches) for some in groups)
        return _ranked(queries, chain.from_iterable(each), max(top, AMONG))

    judge = partial(above_rivals, queries, references=references, rule=rule)
    judged = full.matches(queries, found, align, judge, rule, sides) if full else judge(align(found))
    return [own[:top] for own in judged]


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
    search = search if scan_plan().partners is None else "pair"
    rows, segments = [], list[tuple[float, float]]()
    for index, (query, matches) in enumerate(zip(dict.fromkeys(queries.clip_ids), found, strict=True)):
        for rank, match in enumerate(matches, 1):
            score, places = match.score, (match.query_pair, match.reference_pair)
            rows.append((query, match.reference, *places, score, rank, search, metric, "", estimator, match.view, "", ""))
        segments += [(match.segment_frames, match.speed) for match in matches] or [(np.nan, np.nan)]
        if not matches:
            reason = why_natural(queries, index) or NO_REFERENCE_WINDOW
            rows.append((query, "", -1, -1, np.nan, 1, search, metric, reason, estimator, "", "", ""))
    table = pd.DataFrame(rows, columns=COLUMNS)
    aligns = metric.removesuffix(UNFILTERED) in aligning_metrics()
    return table.join(pd.DataFrame(segments, columns=["frames", "speed"], dtype=float)) if aligns else table

"""Exact search by motion: OFS-k of every query clip and every reference clip, one block of references at a time."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from typing import NamedTuple

import numpy as np

from ..._base.cache import Entry, array_hash, get_all
from ..._metrics.background import GRID
from ..._metrics.flow_encoder import encoder_key
from ..._metrics.motion_rule import MotionRule
from ..._video_paper.method.flow_measures import FlowFeatures
from ..._video_paper.method.motion import best_window, window_scores, window_sums
from ..._video_paper.method.natural_motion import allowed_pairs, natural_windows
from .exact import best_columns
from .references import Candidates, merge_candidates, named, no_candidates

CACHED_FIELDS = 256
"""Query fields that are multiplied at once: with a block of 2,048 fields their products are 2 MiB."""
RANKED_CLIPS = 512
"""Reference clips whose scores are ranked at once. A block has so few that ranking it would cost as much as its products."""


@dataclass
class MotionBlock:
    """Flows of some clips, normalised and ready to be compared.

    Attributes:
        clip_ids: names of the clips.
        counts: frame pairs of each clip.
        fields: float32 [sum of counts, 2 h w]; the inner product of two rows is their cosine.
        natural: str [sum of counts], the reason why the k-window that starts at each frame pair is natural. '' if it is not
            natural, and 'short' if the clip ends before the window does.
        views: how each clip is seen, '' for as it is; see MotionRule.seen.
        flows: view -> the flows behind its fields; only of query clips whose segments are aligned.
        hashes: those of the compared flows of each clip; only of query clips.
        numbers: clip id -> the frame pairs that it has here; empty unless a clip skips some, see MotionRule.compared_pairs.
    """

    clip_ids: list[str]
    counts: np.ndarray
    fields: np.ndarray
    natural: np.ndarray
    views: list[str]
    flows: dict[str, np.ndarray] = field(default_factory=dict, repr=False)
    hashes: list[str] = field(default_factory=list, repr=False)
    numbers: dict[str, np.ndarray] = field(default_factory=dict, repr=False)

    @property
    def starts(self) -> np.ndarray:
        """First row of each clip in `fields`."""
        return np.concatenate([[0], np.cumsum(self.counts)[:-1]]).astype(np.int64) if len(self.counts) else self.counts

    def number_of(self, clip_id: str, place: int) -> int:
        """The number in its clip of the frame pair at a place among the clip's fields; -1 stays."""
        return int(self.numbers[clip_id][place]) if place >= 0 and clip_id in self.numbers else place


def motion_block(
    clip_ids: Sequence[str], counts: Sequence[int] | np.ndarray, flows: np.ndarray, features: FlowFeatures, rule: MotionRule,
    query: bool = False,
) -> MotionBlock:  # fmt: skip
    """Prepare the flows of some clips for the search.

    Args:
        clip_ids: names of the clips.
        counts: frame pairs of each clip.
        flows: float [sum of counts, 2, h, w].
        features: measures of the same frame pairs.
        rule: says what is compared, and which windows are natural.
        query: whether these are query clips. A query clip stands once for each of its views, see MotionRule.seen.
    """
    own, numbers = np.asarray(counts, np.int64), {}
    if rule.skips_repeats:
        compared, rows = rule.compared_rows(own, features.magnitude)
        if len(rows) < len(flows):
            in_clips = rows - np.repeat(np.cumsum(own) - own, compared)
            numbers = dict(zip(clip_ids, np.split(in_clips, np.cumsum(compared)[:-1])))
            own, flows, features = compared, flows[rows], features.at(rows)
    reasons = why_left_out(own, features, rule)
    seen = rule.seen(flows) if query else {"": flows}
    fields = [rule.fields(view) for view in seen.values()] if query else _stored_fields(flows, own, rule)
    times = len(seen)
    views = [view for view in seen for _ in own]
    block = MotionBlock(list(clip_ids) * times, np.tile(own, times), np.concatenate(fields), np.tile(reasons, times), views)
    block.numbers = numbers
    if query:
        block.hashes = [array_hash(flows[end - count : end]) for end, count in zip(np.cumsum(own), own)] * times
    if query and rule.aligns_segments:
        block.flows = seen
    return block


def _stored_fields(flows: np.ndarray, counts: np.ndarray, rule: MotionRule) -> list[np.ndarray]:
    """The fields of some training clips, in parts. The run keeps what an encoder makes of the flow of a whole video."""
    if rule.encoder is None or rule.weights is not None or flows.shape[2:] != (GRID, GRID) or not len(flows):
        return [rule.fields(flows)]
    clips = [clip for clip in np.split(flows, np.cumsum(counts)[:-1]) if len(clip)]
    method = cache(partial(encoder_key, rule.encoder))
    # Fields are twice as large as their flow, and quick to compute. So they stay with the run, as frames do.
    entries = [Entry(array_hash(clip), "fields", method, are_frames=True, raw=True) for clip in clips]
    return get_all(entries, lambda new: [rule.fields(clips[index]) for index in new])


def why_left_out(counts: Sequence[int] | np.ndarray, features: FlowFeatures, rule: MotionRule) -> np.ndarray:
    """Why the window that starts at each frame pair is natural, '' if it is not, and 'short' if the clip ends before it does.

    Args:
        counts: frame pairs of each clip.
        features: measures of the frame pairs of all clips.
        rule: its k and its filter are used.
    """
    own = np.asarray(counts, np.int64)
    reasons = np.full(own.sum(), "short", dtype="U8")
    whole = natural_windows(features, rule.k, rule.filter)  # of all clips at once: what begins in one clip and ends in the next
    reasons[: len(whole)] = whole
    reasons[np.repeat(np.cumsum(own), own) - np.arange(len(reasons)) < rule.k] = "short"  # is short
    return reasons


@dataclass(frozen=True)
class MotionMatch:
    """The best pair of windows of two clips, and its score. The score is None if no pair of windows can support a verdict.

    `view` says how the query clip was seen, '' for as it is. An aligned match states the length and the speed of its
    segment; see Alignment. It has its `support` if the stored flows would give another; see SegmentAligner.
    """

    query: str
    reference: str
    score: float | None
    query_pair: int
    reference_pair: int
    view: str = ""
    segment_frames: int = field(default=0, repr=False)
    speed: float = field(default=1.0, repr=False)
    support: float | None = field(default=None, repr=False)


def search_motion(
    queries: MotionBlock, blocks: Iterable[MotionBlock], rule: MotionRule, sides: Sequence[str | None], top: int
) -> list[Candidates]:
    """Best reference clips of every query clip, for one or more filters. The cosines are computed only once.

    Args:
        queries: query clips.
        blocks: reference clips, streamed.
        rule: its k and pairing are used.
        sides: for each filter, which windows of a pair it looks at (see NaturalMotionFilter), or None for no filter.
        top: reference clips kept for each query clip.

    Returns:
        Candidates for each of `sides`. A query clip has none if none of its windows can support a verdict.
    """
    found = [no_candidates(len(queries.clip_ids), top) for _ in sides]
    if list(sides) == ["either"] and rule.pairing == "max":
        queries = _without_natural(queries, rule.k)
        blocks = map(partial(_without_natural, k=rule.k), blocks)

    def scored(block: MotionBlock) -> tuple[list[str], list[np.ndarray]]:
        return block.clip_ids, clip_scores(queries, block, rule, sides)

    for names, scores in _in_batches(map(scored, blocks)):  # a generator would hold each block while the next is made
        order = np.argsort(names, kind="stable")  # so that a tie goes to the lower clip id
        best = (named(best_columns(of_side[:, order], top), sorted(names)) for of_side in scores)
        found = [*map(merge_candidates, found, best)]
    return found


def _in_batches(scored: Iterable[tuple[list[str], list[np.ndarray]]]) -> Iterator[tuple[list[str], list[np.ndarray]]]:
    """Join the clip ids and the clip_scores of blocks, until they have RANKED_CLIPS."""
    names: list[str] = []
    waiting = []
    for clip_ids, scores in scored:
        names += clip_ids
        waiting.append(scores)
        if len(names) >= RANKED_CLIPS:
            yield names, [*map(np.hstack, zip(*waiting))]
            names, waiting = [], []
    if names:
        yield names, [*map(np.hstack, zip(*waiting))]


def _without_natural(block: MotionBlock, k: int) -> MotionBlock:
    """A block without the fields that lie only in natural windows, whose products would be thrown away. Places change."""
    if not len(block.natural):
        return block
    kept = np.convolve(block.natural == "", np.ones(k))[: len(block.natural)] > 0
    owners = np.repeat(np.arange(len(block.counts)), block.counts)
    counts = np.bincount(owners[kept], minlength=len(block.counts))
    return MotionBlock(block.clip_ids, counts, block.fields[kept], block.natural[kept], block.views)


def clip_scores(
    queries: MotionBlock, block: MotionBlock, rule: MotionRule, sides: Sequence[str | None], cosines: np.ndarray | None = None
) -> list[np.ndarray]:
    """OFS-k of all pairs of clips, for one or more filters.

    The products are made for a few query clips at a time. They stay in the cache of the processor until their maxima are taken.

    Args:
        rule: its k and pairing are used.
        sides: for each filter, which windows of a pair it looks at (see NaturalMotionFilter), or None for no filter.
        cosines: float32 [P, Q], cosines of all pairs of fields if they are known already.

    Returns:
        For each of `sides`, float32 [query clips, reference clips]; -inf if the score is not defined.
    """
    terms = [(place, *masks) for place, side in enumerate(sides) for masks in _supporting(queries, block, side)]
    best = [np.full((len(queries.counts), max(0, len(block.fields) - rule.k + 1)), -np.inf, np.float32) for _ in terms]
    starts = queries.starts
    for clips, first, last in few_clips(queries, CACHED_FIELDS):
        products = queries.fields[first:last] @ block.fields.T if cosines is None else cosines[first:last]
        windows = window_sums(products, rule.k)
        if rule.pairing == "aligned":
            aligned = _places(queries)[first:last][: len(windows), None] == _places(block)[None, : windows.shape[1]]
            windows = np.where(aligned, windows, -np.inf)
        for maxima, (_, rows, _) in zip(best, terms):
            _clip_maxima(windows, starts[clips] - first, queries.counts[clips], rows[first:last], maxima[clips])
    scores = [np.full((len(queries.counts), len(block.counts)), -np.inf, np.float32) for _ in sides]
    for maxima, (place, _, columns) in zip(best, terms):
        theirs = np.full((len(block.counts), len(queries.counts)), -np.inf, np.float32)
        _clip_maxima(np.ascontiguousarray(maxima.T), block.starts, block.counts, columns, theirs)
        np.maximum(scores[place], theirs.T, out=scores[place])
    return [np.where(np.isfinite(sums), np.clip(sums / rule.k, -1, 1), sums) for sums in scores]  # the order stays


def few_clips(block: MotionBlock, rows: int) -> Iterator[tuple[slice, int, int]]:
    """Runs of whole clips with about `rows` frame pairs: the clips, their first frame pair, and the place after their last."""
    first = 0
    ends = np.cumsum(block.counts)
    while first < len(ends):
        begin = int(ends[first] - block.counts[first])
        last = max(first + 1, int(np.searchsorted(ends, begin + rows, side="right")))
        yield slice(first, last), begin, int(ends[last - 1])
        first = last


def _clip_maxima(windows: np.ndarray, starts: np.ndarray, counts: np.ndarray, chosen: np.ndarray, maxima: np.ndarray) -> None:
    """Maximum over the chosen windows of each clip. A loop over clips: `reduceat` takes twenty times as long a value.

    Args:
        windows: float32 [n, m].
        starts, counts: first window of each clip, and its number of windows.
        chosen: bool, at least [n], the windows that count.
        maxima: float32 [clips, m], where the result is written. A clip without a chosen window is left as it is.
    """
    for clip, (first, count) in enumerate(zip(starts.tolist(), counts.tolist())):
        places = np.flatnonzero(chosen[first : first + count]) + first
        if len(places):
            whole = len(places) == places[-1] - places[0] + 1
            np.max(windows[places[0] : places[-1] + 1] if whole else windows[places], axis=0, out=maxima[clip])


def _supporting(queries: MotionBlock, block: MotionBlock, sides: str | None) -> list[tuple[np.ndarray, np.ndarray]]:
    """Which windows can support a verdict: masks of query windows and of reference windows, bool [P] and [Q].

    A pair of windows counts if some pair of masks holds both.
    """
    open_rows, open_columns = queries.natural == "", block.natural == ""
    rows, columns = queries.natural != "short", block.natural != "short"
    both = [(open_rows, columns), (rows, open_columns)]  # excluded is only a pair of two natural windows
    return {
        None: [(rows, columns)],
        "either": [(open_rows, open_columns)],
        "both": both,
        "query": both[:1],
        "reference": both[1:],
    }[sides]


def _places(block: MotionBlock) -> np.ndarray:
    """Place of every frame pair in its clip."""
    return np.arange(len(block.fields)) - np.repeat(block.starts, block.counts)


def pair_match(queries: MotionBlock, index: int, reference: MotionBlock, rule: MotionRule, sides: str | None) -> MotionMatch:
    """OFS-k of one query clip and one reference clip, from the fields of these two clips alone.

    Args:
        index: place of the query clip in `queries`.
        reference: block with the reference clip only.
        sides: which windows of a pair the filter looks at, see NaturalMotionFilter; None for no filter.
    """
    first = queries.starts[index]
    fields = queries.fields[first : first + queries.counts[index]]
    scores = window_scores(fields @ reference.fields.T, rule.k)
    left = queries.natural[first : first + scores.shape[0]] != ""
    right = reference.natural[: scores.shape[1]] != ""
    allowed = None if sides is None else allowed_pairs(left, right, sides)
    best = best_window(scores, rule.pairing, allowed)
    query, other = queries.clip_ids[index], reference.clip_ids[0]
    numbers = queries.number_of(query, best.first), reference.number_of(other, best.second)
    return MotionMatch(query, other, best.score, *numbers, queries.views[index])


def why_natural(queries: MotionBlock, index: int) -> str:
    """Why no window of a query clip can support a verdict: the most frequent reason, or '' if some window can."""
    first = queries.starts[index]
    reasons = queries.natural[first : first + queries.counts[index]]
    if not len(reasons) or (reasons == "short").all():
        return "short"
    reasons = reasons[reasons != "short"]
    if (reasons == "").any():
        return ""
    names, counts = np.unique(reasons, return_counts=True)
    return str(names[np.argmax(counts)])


class Windows(NamedTuple):
    """Windows that can support a verdict.

    Attributes:
        vectors: float32 [n, k * 2 h w], k normalised fields divided by the square root of k. The inner product of two windows
            is their OFS-k.
        owners: place in the block of the clip of each window, int64 [n].
        places: place of each window among its clip's fields, int64 [n].
    """

    vectors: np.ndarray
    owners: np.ndarray
    places: np.ndarray


def windows_of(block: MotionBlock, k: int) -> Windows:
    """All k-windows of a block that can support a verdict."""
    starts = np.flatnonzero(block.natural == "")
    owners = np.repeat(np.arange(len(block.counts)), block.counts)[starts]
    places = starts - block.starts[owners] if len(starts) else starts
    fields = [block.fields[starts + m] for m in range(k)]
    return Windows(np.concatenate(fields, axis=1) / np.float32(np.sqrt(k)), owners, places)

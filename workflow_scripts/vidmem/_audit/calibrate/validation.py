"""Validation of the metrics on pairs of clips whose answer is known."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.logs import LOGGER
from ..._base.seeding import random_stream, seed_of
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import REGIONS, Metric, metric_of, metrics_of
from ..._video_paper.method.flow_measures import FlowFeatures
from ..._video_paper.method.motion import COSINES, PAIRINGS
from ..._video_paper.method.natural_motion import NaturalMotionFilter
from ..extract.clip_features import ClipFeatures
from ..search.exact_motion import MotionBlock, clip_scores, motion_block, why_left_out
from ..search.motion_segments import Aligner
from .control_plan import STAGED, staged_pairs, unrelated_pairs

FILTERS = ("none", "static", "static+affine", "static+affine+entropy")
COLUMNS = ["metric", "variant", "filter", "control", "first", "second", "cluster", "value"]
CLIPS = 200
"""Largest number of corpus clips that form unrelated pairs. From a larger corpus a seeded sample is drawn."""
_ALIGNED = 64
"""The same for a metric that aligns segments, which compares one pair at a time."""


def sample_clips(clips: pd.DataFrame | ClipShards, seed: int) -> list[str]:
    """Clip ids of at most CLIPS usable clips of a corpus, sorted."""
    return sorted(ClipShards.of(clips).sample(CLIPS, random_stream("validation", seed)))


def pair_scores(
    sampled: list[str],
    descriptors: tuple[ClipFeatures, ClipFeatures],
    flows: tuple[ClipFeatures, ClipFeatures],
    regions: RegionPairs | None,
    comparison: MotionComparison,
    moving: float,
    seed: int,
) -> pd.DataFrame:
    """Scores of all pairs with a known answer, by every metric.

    Args:
        sampled: clips of the corpus that form unrelated pairs.
        descriptors, flows: features of the corpus and of the controls. Those of the corpus need only hold the sampled clips and
            the clips that the controls were made from.
        regions: features by which regions are compared; None where they are not looked up.
        comparison: the motion metrics and their rules.
        moving: smallest mean magnitude of the flow of a clip that counts as moving.
        seed: seed of the sample of unrelated pairs.

    Returns:
        Table of COLUMNS.
    """
    corpus, controls = descriptors
    movers = moving_clips(sampled, flows[0], moving)
    pairs = known_pairs(controls.clips, sampled, movers, seed)
    names = sorted(set(pairs["first"]) | set(pairs["second"]))
    vectors = _vectors(descriptors, names)
    seen_to_move = pairs[~pairs["control"].isin(["unrelated", "picture-of-motion-twin"])]
    preset = (corpus.provenance.split() or [""])[0]
    shown = (
        *comparison.metrics,
        *(metric for metric in metrics_of("motion") if metric.companion == comparison.configured.name),
    )
    tables = [content_values(pairs, vectors, preset), motion_values(seen_to_move, flows, replace(comparison, metrics=shown))]
    if regions:
        looked_up, compared = _vectors(regions.looked_up, names), _vectors(regions.compared, names)
        tables.append(region_values(pairs, looked_up, compared, preset))
    LOGGER.info("%d pairs, %d clips move", len(pairs), len(movers))
    return pd.concat(tables, ignore_index=True)


def moving_clips(clip_ids: Sequence[str], flows: ClipFeatures, moving: float) -> list[str]:
    """Those of some clips whose flow has at least the mean magnitude `moving`."""
    magnitude = flows.rows.groupby("clip_id")["magnitude"].mean()
    return [clip_id for clip_id in clip_ids if magnitude.get(clip_id, 0.0) >= moving and clip_id in flows.spans]


class RegionPairs(NamedTuple):
    """Features by which regions are compared, each of the corpus and of the controls.

    Attributes:
        looked_up: regions of the first clip of a pair.
        compared: what the second clip has: whole frames, or regions, too.
    """

    looked_up: tuple[ClipFeatures, ClipFeatures]
    compared: tuple[ClipFeatures, ClipFeatures]


def _vectors(sets: Sequence[ClipFeatures], names: Sequence[str]) -> dict[str, np.ndarray]:
    """Descriptors of some clips, float [T, d], by clip id. A clip that no set has is left out."""
    return {name: features.of(name) for features in sets for name in names if name in features.spans}


def known_pairs(plan: pd.DataFrame, corpus: list[str], movers: list[str], seed: int) -> pd.DataFrame:
    """Pairs of clips with a known answer.

    Args:
        plan: clip table of the controls.
        corpus: clips that form unrelated pairs.
        movers: clips of `corpus` that move.
        seed: seed of the sample of unrelated pairs.

    Returns:
        Table of control, first, second, cluster (the unit that a bootstrap draws). Pairs 'unrelated' are of all clips, and
        pairs 'unrelated-moving' are of clips that move. Pairs of staged clips are those of staged_pairs.
    """
    rows = [(row.control, row.clip_id, row.origin, row.origin) for row in plan.itertuples() if row.control not in STAGED]
    rows += [(f"picture-of-{row.control}", row.clip_id, row.picture, row.origin)
             for row in plan[plan["control"] == "motion-twin"].itertuples()]  # fmt: skip
    rows += [(control, first, second, first) for control, first, second in staged_pairs(plan)]
    for name, clips in (("unrelated", corpus), ("unrelated-moving", movers)):
        rows += [(name, first, second, first) for first, second in unrelated_pairs(clips, seed)]
    return pd.DataFrame(rows, columns=["control", "first", "second", "cluster"])


def content_values(pairs: pd.DataFrame, vectors: dict[str, np.ndarray], preset: str) -> pd.DataFrame:
    """Scores of pairs by every content metric.

    Args:
        pairs: table of known_pairs. Pairs 'unrelated-moving' are left out, because the pairs 'unrelated' include them.
        vectors: clip id -> descriptors, float [T, d].
        preset: name of the preset, for the column `variant`.

    Returns:
        Table of COLUMNS.
    """
    chosen = pairs[pairs["control"] != "unrelated-moving"]
    if not len(chosen):
        return _empty()
    names = sorted(set(chosen["first"]) | set(chosen["second"]))
    place = {name: index for index, name in enumerate(names)}
    first, second = chosen["first"].map(place).to_numpy(), chosen["second"].map(place).to_numpy()
    clips = [vectors[name] for name in names]
    tables = [
        chosen.assign(metric=metric.name, variant=preset, filter="none", value=_values_of(metric, clips, first, second))
        for metric in metrics_of("content")
    ]
    return pd.concat(tables, ignore_index=True)[COLUMNS]


def region_values(
    pairs: pd.DataFrame, looked_up: dict[str, np.ndarray], compared: dict[str, np.ndarray], preset: str
) -> pd.DataFrame:
    """Scores of pairs by every metric of regions.

    Args:
        pairs: table of known_pairs. Pairs 'unrelated-moving' are left out; so are pairs whose first clip is not looked up.
        looked_up: clip id -> descriptors of its regions, float [n, d].
        compared: clip id -> descriptors of what they are compared with, float [m, d].
        preset: name of the preset, for the column `variant`.

    Returns:
        Table of COLUMNS.
    """
    chosen = pairs[(pairs["control"] != "unrelated-moving") & pairs["first"].isin(looked_up) & pairs["second"].isin(compared)]
    tables = [_empty()]
    for metric in metrics_of(REGIONS) if len(chosen) else ():
        values = [metric.pair(looked_up[one], compared[other]).score for one, other in zip(chosen["first"], chosen["second"])]
        tables.append(chosen.assign(metric=metric.name, variant=preset, filter="none", value=values))
    return pd.concat(tables[1:] or tables, ignore_index=True)[COLUMNS]


def _values_of(metric: Metric, clips: list[np.ndarray], first: np.ndarray, second: np.ndarray) -> np.ndarray:
    """Scores of pairs of clips by a content metric, float [n]; `first` and `second` are places in `clips`."""
    if metric.pairs:
        return metric.pairs(clips, first, second)
    return np.array([metric.pair(clips[one], clips[other]).score for one, other in zip(first, second)], float)


def _empty() -> pd.DataFrame:
    return pd.DataFrame(columns=COLUMNS).astype({"value": float})


def partial_filter(rule: NaturalMotionFilter, parts: str) -> NaturalMotionFilter:
    """The filter with only some of its criteria.

    Args:
        parts: one of FILTERS, which names the criteria that are kept.
    """
    names = [] if parts == "none" else parts.split("+")
    limits = ("static", "static_magnitude", "affine", "entropy")
    kept: dict[str, Any] = {name: getattr(rule, name) if name.partition("_")[0] in names else None for name in limits}
    return replace(rule, **kept)


def motion_values(pairs: pd.DataFrame, flows: Sequence[ClipFeatures], comparison: MotionComparison) -> pd.DataFrame:
    """Scores of pairs by every motion metric, for both pairings and every filter of FILTERS; of OFS-k also for both cosines.

    A pair gets -1 if no window can support a verdict, so that it never fires, whatever the threshold. A pair gets NaN if one of
    its clips is shorter than a window.

    Args:
        pairs: table of known_pairs.
        flows: features of the corpus and of the controls. A pair is left out if one of its clips has no flows.
        comparison: the motion metrics and their rules.

    Returns:
        Table of COLUMNS.
    """
    owner = {name: features for features in flows for name in features.spans}
    chosen = pairs[pairs["first"].isin(owner) & pairs["second"].isin(owner)]
    clips = pd.concat([features.clips[["clip_id", "set"]] for features in flows])
    tables = [_empty()]
    for metric in comparison.metrics:
        for rule, names in comparison.by_rule(metric, clips, list(dict.fromkeys(chosen["first"]))):
            group = chosen[chosen["first"].isin(names)]
            rules = (
                [rule] if rule.pools_flows else [replace(rule, cosine=own) for own in dict.fromkeys([*COSINES, rule.cosine])]
            )
            values = _segment_values if rule.aligns_segments else _values_by_rule
            tables += [values(group, owner, varied).assign(metric=metric.name) for varied in rules]
    result = pd.concat(tables[1:] or tables, ignore_index=True)[COLUMNS]
    return result.sort_values(["metric", "variant", "filter"], kind="stable", ignore_index=True)


def _values_by_rule(pairs: pd.DataFrame, owner: dict[str, ClipFeatures], rule: MotionRule) -> pd.DataFrame:
    """Scores of pairs for both pairings and every filter of FILTERS: the table `pairs` with variant, filter and value."""
    sides = [list(dict.fromkeys(pairs[side])) for side in ("first", "second")]
    first, second = (pairs[side].map({name: n for n, name in enumerate(names)}).to_numpy()
                     for side, names in zip(("first", "second"), sides))  # fmt: skip
    seen = [_block(names, owner, rule, query) for names, query in zip(sides, (True, False))]
    cosines, tables = seen[0][0].fields @ seen[1][0].fields.T, []
    defined: dict[str, np.ndarray] = {}
    for parts in FILTERS:
        varied = replace(rule, filter=partial_filter(rule.filter, parts))
        queries, block = (_filtered(block, measured, varied) for block, measured in seen)
        for pairing in PAIRINGS:
            used = replace(varied, pairing=pairing)
            (scores,) = clip_scores(queries, block, used, [None if parts == "none" else rule.filter.sides], cosines)
            best = scores.reshape(-1, len(sides[0]), len(sides[1])).max(axis=0)[first, second]  # of the views
            defined.setdefault(pairing, np.isfinite(best))  # the first of FILTERS is no filter
            values = np.where(defined[pairing], np.where(np.isfinite(best), best, -1.0), np.nan)
            tables.append(pairs.assign(variant=used.variant, filter=parts, value=values))
    return pd.concat(tables, ignore_index=True)


def _segment_values(pairs: pd.DataFrame, owner: dict[str, ClipFeatures], rule: MotionRule) -> pd.DataFrame:
    """What _values_by_rule gives, by an aligner and for the configured pairing. Unrelated pairs are those of _ALIGNED clips."""
    unrelated = pairs["control"] == "unrelated-moving"
    few = sorted({*pairs.loc[unrelated, "first"], *pairs.loc[unrelated, "second"]}, key=partial(seed_of, "aligned"))[:_ALIGNED]
    pairs = pairs[~unrelated | (pairs["first"].isin(few) & pairs["second"].isin(few))]
    sides = [list(dict.fromkeys(pairs[side])) for side in ("first", "second")]
    first, second = (pd.Index(names).get_indexer(pairs[side]) for side, names in zip(("first", "second"), sides))
    seen = [_block(names, owner, rule, query) for names, query in zip(sides, (True, False))]
    defined = (seen[0][0].counts[first] >= rule.k) & (seen[1][0].counts[second] >= rule.k)
    values, tables, before = np.where(defined, -1.0, np.nan), [], None
    for parts in FILTERS:
        varied = replace(rule, filter=partial_filter(rule.filter, parts))
        queries, block = (_filtered(block, measured, varied) for block, measured in seen)
        natural = [np.split(own.natural != "", own.starts[1:]) for own in (queries, block)]
        aligner, changed = Aligner(queries, varied, rule.filter.sides), defined
        if before:  # a further test of the filter leaves most clips as they were
            other = [np.array([*map(np.array_equal, *both)]) for both in zip(natural, before)]
            changed = defined & ~(other[0][first] & other[1][second])
        for place in np.unique(second[changed]):
            rows = np.flatnonzero(changed & (second == place))
            asked = first[rows, None] + np.arange(0, len(queries.views), len(sides[0]))
            found = [-1.0 if one.score is None else one.score for one in aligner.matches(asked.ravel().tolist(), block, place)]
            values[rows] = np.reshape(found, asked.shape).max(axis=1)
        tables.append(pairs.assign(variant=rule.variant, filter=parts, value=values.copy()))
        before = natural
    return pd.concat(tables, ignore_index=True)


def _block(names: list[str], owner: dict[str, ClipFeatures], rule: MotionRule, query: bool) -> tuple[MotionBlock, FlowFeatures]:
    """Flows of some clips, prepared for the search, and their measures; `owner` gives the features that hold each clip."""
    fields, measures = [], []
    for name in names:
        stored = owner[name].measures_of([name], rule.filter.per_frame)
        compared = rule.compared_pairs(stored.magnitude)
        fields.append(owner[name].of(name)[compared])
        measures.append(vars(stored.at(compared)).values())
    measured = FlowFeatures(*map(np.concatenate, zip(*measures)))
    counts = np.array([len(field) for field in fields])
    return motion_block(names, counts, np.concatenate(fields), measured, rule, query), measured


def _filtered(block: MotionBlock, measured: FlowFeatures, rule: MotionRule) -> MotionBlock:
    """The same clips under another filter. Their fields stay, and each clip may stand there once for each of its views."""
    clips = len(set(block.clip_ids))
    reasons = why_left_out(block.counts[:clips], measured, rule)
    return replace(block, natural=np.tile(reasons, len(block.clip_ids) // clips))


def unrelated_control(metric: str) -> str:
    """Control name of the unrelated pairs on which a metric must not fire. For a motion metric these are clips that move."""
    return "unrelated-moving" if metric_of(metric).kind == "motion" else "unrelated"

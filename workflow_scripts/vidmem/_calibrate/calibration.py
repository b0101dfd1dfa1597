"""Calibration: scores, by the audit's own search, of clips that are known to have no true match among the references.

A score of the audit is a maximum over all references. A threshold is therefore chosen on such maxima, not on scores of pairs.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._base.clip_table import choose_negatives, query_clips, usable
from .._base.identity import video_of
from .._base.seeding import seed_of
from .._base.statistics import negatives_needed, threshold_at
from .._extract.clip_features import ClipFeatures
from .._metrics.motion_comparison import MotionComparison
from .._metrics.motion_rule import MotionRule
from .._metrics.registry import GSSCD, REGIONS, SCENES, Metric, metric_names, metric_of, metrics_of
from .._search.content_search import exact_matches
from .._search.exact_motion import MotionBlock
from .._search.matches import COLUMNS as MATCH_COLUMNS
from .._search.matches import SPARE
from .._search.motion_matches import block_of, motion_matches, rescored_motion, scan_shard
from .._search.motion_segments import CANDIDATES
from .._search.references import Candidates, OpenReferences, ReferenceShards, no_candidates, scan
from .._search.scores import UNDEFINED
from .control_plan import STAGED, expected_answers
from .sources import Sources
from .thresholds import PAPER_THRESHOLD

COLUMNS = [
    "metric", "preset", "normalisation", "kind", "control", "clip_id", "source", "cluster", "match", "value", "left_out",
]  # fmt: skip
NORMALISATIONS = ("raw", "normalised")
NEGATIVES = ("held-out", "leave-one-out")
FLOOR = -1.0  # a score that never fires, as in the pairs of the validation
DEPTH = 256  # best references kept for each query clip; a query clip with more near-duplicates than that gets no score
_CEILING = 0.95  # resizing and compression alone leave a copy about this GSSCD
_FEWEST_COPIES = 8
QUERY_CLIPS = 128  # query clips in a block, which bounds its memory


class Footage(NamedTuple):
    """Descriptors and flows of some clips, and descriptors of their regions where regions are looked up.

    Their row tables are in memory.
    """

    descriptors: ClipFeatures
    flows: ClipFeatures
    regions: ClipFeatures | None = None

    def references(self, theirs: Sequence[str], both: bool = False) -> References:
        """Some of the clips as references; `both` as in References."""
        regions = None if self.regions is None else OpenReferences(self.regions, theirs)
        return References(OpenReferences(self.descriptors, theirs), OpenReferences(self.flows, theirs), regions, both)


class References(NamedTuple):
    """Features of the references of a corpus, one shard in memory at a time; see Footage.

    `both` says whether regions are compared with regions of the references, not with their whole frames.
    """

    descriptors: ReferenceShards
    flows: ReferenceShards
    regions: ReferenceShards | None = None
    both: bool = False

    def features_of(self, clip_ids: Collection[str]) -> Footage:
        """Features of some clips of the corpus, which may be held-out clips."""
        regions = None if self.regions is None else self.regions.features_of(clip_ids)
        return Footage(self.descriptors.features_of(clip_ids), self.flows.features_of(clip_ids), regions)


def nearest(
    queries: Footage, names: Sequence[str], references: References, block: int, comparison: MotionComparison
) -> dict[str, pd.DataFrame]:
    """Best references of some query clips by every metric, found by the audit's own exact search.

    Args:
        queries: features of the set that holds the query clips.
        names: clip ids of the query clips.
        block: reference rows in memory at once.

    Returns:
        Metric -> table of matches.
    """
    frames, vectors = queries.descriptors, references.descriptors
    content = {
        metric.name: exact_matches(metric, frames, names, vectors, DEPTH, block, vectors.provenance)
        for metric in metrics_of("content")
    }
    motion = {
        metric.name: nearest_motion(metric, queries.flows, names, references.flows, comparison) for metric in comparison.metrics
    }
    return content | motion | _nearest_regions(queries.regions, names, references, block)


def _nearest_regions(
    queries: ClipFeatures | None, names: Sequence[str], references: References, block: int
) -> dict[str, pd.DataFrame]:
    """Best references of some query clips by every metric of regions; {} where regions are not looked up."""
    if queries is None:
        return {}
    described = [name for name in names if name in queries.spans]
    compared = references.regions if references.both and references.regions is not None else references.descriptors
    return {
        metric.name: exact_matches(metric, queries, described, compared, DEPTH, block, compared.provenance)
        for metric in metrics_of(REGIONS)
    }


def nearest_motion(
    metric: Metric, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, comparison: MotionComparison,
    top: int = DEPTH, sources: Sources | None = None,
) -> pd.DataFrame:  # fmt: skip
    """The `top` best references of some query clips by a motion metric, without the other takes of their sources."""
    preset = comparison.preset(metric, references.provenance)
    tables = [pd.DataFrame(columns=MATCH_COLUMNS)]
    for rule, group in comparison.by_rule(metric, queries.clips, names):
        depth = 2 * CANDIDATES if rule.aligns_segments else top  # those of a sample, and as many of the clip's own scene
        for block, found in _candidates(queries, group, references, rule, depth + SPARE):
            if sources:
                is_take = np.vectorize(sources.are_takes, [bool])(np.array(block.clip_ids)[:, None], found.names)
                found.names[is_take] = ""
            matches = rescored_motion(block, references, found, rule, rule.filter.sides, depth)
            tables.append(motion_matches(block, matches, metric.name, "exact", preset))
    return pd.concat(tables[1:] or tables, ignore_index=True)


def _candidates(
    queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, rule: MotionRule, most: int
) -> list[tuple[MotionBlock, Candidates]]:
    """Query clips in blocks, and their candidates. Each shard is opened once for all blocks."""
    starts = range(0, len(names), QUERY_CLIPS)
    blocks = [block_of(queries, names[first : first + QUERY_CLIPS], rule, query=True) for first in starts]

    def look(number: int) -> list[Candidates]:
        theirs = references.shard(number), references.names(number)
        return [scan_shard(block, *theirs, rule, [rule.filter.sides], most)[0] for block in blocks]

    by_block = scan(references, [no_candidates(len(block.clip_ids), most) for block in blocks], look)
    return list(zip(blocks, by_block, strict=True))


def same_scene(
    matches: pd.DataFrame, names: Sequence[str], duplicate: float, references: Sequence[str] = ()
) -> dict[str, set[str]]:
    """The clips that show the scene of each clip: the clip itself, other clips of its video, and its near-duplicates.

    Args:
        matches: matches of the clips by the metric SCENES, among the references or among the clips themselves.
        names: clip ids of the clips.
        duplicate: smallest score by SCENES of near-duplicates, -1..1.
        references: clip ids among which there may be other clips of the same videos.

    Returns:
        Clip id -> clip ids of its scene.
    """
    windows: dict[str, set[str]] = {video_of(name): set() for name in names}
    for reference in references:
        if (video := video_of(reference)) in windows:
            windows[video].add(reference)
    scenes = {name: {name} | windows[video_of(name)] for name in names}
    for query, reference in matches.loc[matches["score"] >= duplicate, ["query", "reference"]].itertuples(index=False):
        scenes[query].add(reference)
    return scenes


def is_alike(scenes: Mapping[str, set[str]], names: Collection[str]) -> bool:
    """Whether most clips of a corpus have near-duplicates from other videos, so that its clips are all alike.

    Args:
        scenes: of same_scene.
        names: clip ids that say it for the whole corpus.
    """
    shared = [any(video_of(other) != video_of(name) for other in scenes[name]) for name in names]
    return 2 * sum(shared) > len(shared)


def is_duplicate(tests: pd.DataFrame) -> pd.Series:
    """Which rows of the verifier's table pair a real item with its duplicate. Any other pair counts in the baseline."""
    return tests["verified"] & ~tests["counted"]


def with_duplicates(scenes: Mapping[str, set[str]], findings: pd.DataFrame | None) -> dict[str, set[str]]:
    """The scenes of same_scene with each clip's verified duplicates, which are one item however alike the corpus is."""
    joined = dict(scenes)
    for row in (
        () if findings is None else findings[is_duplicate(findings) & findings["query"].isin(scenes.keys())].itertuples()
    ):
        joined[row.query] = joined[row.query] | {row.reference, *row.duplicates.split()}
    return joined


def _as_verified(rows: pd.DataFrame, findings: pd.DataFrame | None) -> pd.DataFrame:
    """Rows of best_elsewhere by GSSCD, with the pair that verification counts where it could test the clip.

    Verified duplicates and template frames are then left out, and near-duplicates that do not verify stay: they are chance.

    Args:
        findings: table with query, reference, score, counted and reason.
    """
    if findings is None:
        return rows
    elsewhere = findings["query"].map(video_of) != findings["reference"].map(video_of)
    counted = findings[findings["counted"] & (findings["reason"] == "") & elsewhere].set_index("query")
    match, value = (rows["clip_id"].map(counted[name]) for name in ("reference", "score"))
    return rows.assign(match=match.where(match.notna(), rows["match"]), value=value.astype(float).fillna(rows["value"]))


def scene_names(scenes: Mapping[str, set[str]]) -> dict[str, str]:
    """Clip id -> name of its scene. Clips with overlapping scenes share a name: the first clip id of all clips so joined."""
    name = {clip_id: clip_id for clips in scenes.values() for clip_id in clips}

    def root(clip_id: str) -> str:
        while name[clip_id] != clip_id:
            clip_id = name[clip_id]
        return clip_id

    for clips in scenes.values():
        roots = sorted({root(clip_id) for clip_id in clips})
        name.update(dict.fromkeys(roots, roots[0]))
    return {clip_id: root(clip_id) for clip_id in scenes}


def choose_background(scenes: Mapping[str, str], share: float, seed: int) -> list[str]:
    """All clips of a seeded share of the scenes, sorted; the choice does not depend on the order of `scenes`.

    Args:
        scenes: held-out clip -> name of its scene.
        share: share of the scenes, 0..1.
    """
    ranked = sorted(set(scenes.values()), key=lambda scene: (seed_of("background", seed, scene), scene))
    chosen = set(ranked[: round(share * len(ranked))])
    return sorted(clip_id for clip_id, scene in scenes.items() if scene in chosen)


def best_elsewhere(matches: pd.DataFrame, names: Sequence[str], scenes: Mapping[str, set[str]]) -> pd.DataFrame:
    """Best match of every clip outside its own scene: the largest score that a false alarm can reach.

    Args:
        matches: matches of the clips among the references.
        names: clip ids of the clips.
        scenes: clip id -> clip ids of its scene, which are left out.

    Returns:
        Table of clip_id, match, value and left_out, the number of references left out. The value is FLOOR if no window can
        support a verdict, and NaN if no score is defined.
    """
    sides = (matches[side].to_numpy(object) for side in ("query", "reference"))
    inside = np.array([reference in scenes[query] for query, reference in zip(*sides, strict=True)], bool)
    elsewhere = matches[~inside & matches["score"].notna().to_numpy()]
    best = elsewhere.sort_values(["score", "reference"], ascending=[False, True]).drop_duplicates("query").set_index("query")
    silent = _never_fire(matches)
    left_out = matches[inside].groupby("query").size()
    return pd.DataFrame(
        {
            "clip_id": list(names),
            "match": [best["reference"].get(name, "") for name in names],
            "value": [float(best["score"].get(name, FLOOR if name in silent else np.nan)) for name in names],
            "left_out": [int(left_out.get(name, 0)) for name in names],
        }
    )


def _never_fire(matches: pd.DataFrame) -> set[str]:
    """Query clips whose windows are all natural: they have a score, but it never fires."""
    return set(matches.loc[(matches["natural"] != "") & ~matches["natural"].isin(UNDEFINED), "query"])


def known_answers(plan: pd.DataFrame, metric: str, scenes: Mapping[str, set[str]]) -> pd.DataFrame:
    """Controls for which a metric must find a known clip: control, clip_id, target (the clip to be found).

    A control is left out if its target is not a reference, because then there is nothing to find.

    Args:
        plan: clip table of the controls.
        scenes: reference -> clip ids of its scene.
    """
    rows = [(row.control, row.clip_id, row.origin) for row in plan.itertuples() if row.control not in STAGED]
    rows += [
        (f"picture-of-{row.control}", row.clip_id, row.picture) for row in plan.itertuples() if row.control == "motion-twin"
    ]
    fires = [name for name, answer in expected_answers(metric).items() if answer]
    kept = [row for row in rows if row[0] in fires and row[2] in scenes]
    return pd.DataFrame(sorted(kept), columns=["control", "clip_id", "target"])


def right_answers(matches: pd.DataFrame, answers: pd.DataFrame, scenes: Mapping[str, set[str]]) -> pd.DataFrame:
    """Score of every control whose best match is its target or shows the scene of its target. A wrong match scores FLOOR.

    Args:
        matches: matches of the controls among the references.
        answers: table of known_answers.
        scenes: target -> clip ids of its scene.

    Returns:
        `answers` with match, value (NaN if no score is defined) and left_out.
    """
    best = matches[matches["rank"] == 1].set_index("query")
    undefined = set(best.index[best["natural"].isin(UNDEFINED)])
    match = [best["reference"].get(clip_id, "") for clip_id in answers["clip_id"]]
    values = [
        np.nan if clip_id in undefined else float(best.loc[clip_id, "score"]) if found in scenes[target] else FLOOR
        for clip_id, target, found in zip(answers["clip_id"], answers["target"], match)
    ]
    return answers.assign(match=match, value=values, left_out=0)


def background_level(matches: pd.DataFrame, top: int) -> pd.Series:
    """Mean of the `top` best scores of every query clip among the background clips. A clip without scores is left out."""
    ranked = matches[matches["score"].notna()].sort_values("score", ascending=False)
    return ranked.groupby("query")["score"].apply(lambda scores: float(scores.head(top).mean())).astype(float)


def normalise(scores: pd.DataFrame, level: pd.Series, beta: float) -> pd.DataFrame:
    """The raw scores, and the normalised scores: raw score minus beta times the background level of the clip.

    A score that never fires gets FLOOR - beta, which is never above a normalised score. Without a background no normalised
    score is defined.

    Args:
        level: background level by clip id, see background_level.
    """
    shift = scores["clip_id"].map(level).astype(float)
    values = scores["value"] - beta * shift
    values = values.where(scores["value"] > FLOOR, FLOOR - beta).where(scores["value"].notna() & (len(level) > 0))
    return pd.concat(
        [scores.assign(normalisation="raw"), scores.assign(normalisation="normalised", value=values)], ignore_index=True
    )


def calibration_scores(
    clips: pd.DataFrame, corpus: References, controls: Footage, calibration: dict, block: int, comparison: MotionComparison,
    seed: int, findings: pd.DataFrame | None = None, sources: Sources | None = None,
) -> pd.DataFrame:  # fmt: skip
    """Scores of the negatives and the positives of one corpus, raw and normalised.

    Args:
        clips: clip table of the corpus, with clip_id, set, source, split and status.
        corpus: features of the corpus. Row tables of the query clips are held in memory.
        controls: features of the controls of the corpus.
        calibration: section `calibration` of the configuration.
        block: reference rows in memory at once.
        findings: what verification found among the negatives; see _as_verified.
        sources: a negative is compared only with the other training sources; None for the other videos.

    Returns:
        Table of COLUMNS. Its column `kind` is 'held-out', 'leave-one-out' or 'positive'. Clips of the background have no row.
    """
    source = usable(clips).set_index("clip_id")["source"]
    references = sorted(name for shard in range(len(corpus.descriptors)) for name in corpus.descriptors.names(shard))
    negatives = choose_negatives(references, calibration["negatives"], seed)
    plan = usable(controls.descriptors.clips)
    targets = (set(plan["origin"]) | set(plan["picture"])) & set(references)
    known = corpus.features_of({*query_clips(clips), *negatives, *targets})
    held = sorted(set(query_clips(clips)) & set(known.descriptors.spans))
    among = exact_matches(metric_of(SCENES), known.descriptors, held, OpenReferences(known.descriptors, held), DEPTH, block, "")
    held_scenes = scene_names(same_scene(among, held, calibration["duplicate"]))
    background = choose_background(held_scenes, calibration["background"], seed)
    asked = {"held-out": sorted(set(held) - set(background)), "leave-one-out": negatives}
    looked_up = sorted({*asked["held-out"], *asked["leave-one-out"], *targets})
    found = nearest(known, looked_up, corpus, block, comparison)
    scenes = same_scene(found[SCENES], looked_up, calibration["duplicate"], references)
    if is_alike(scenes, negatives):  # digits or icons: likeness is chance there, and no sign of one scene
        scenes = same_scene(found[SCENES][:0], looked_up, 1.0, references)
    scenes = with_duplicates(scenes, findings)
    # A sample is compared with its look-alikes, so a negative is, too. Without verification, likeness stands for duplicates.
    items = scenes if findings is None else with_duplicates(same_scene(found[SCENES][:0], looked_up, 1.0, references), findings)
    named = held_scenes | scene_names({name: scenes[name] for name in looked_up if name not in held_scenes})
    copies = nearest(controls, sorted(plan["clip_id"]), corpus, block, comparison)
    ours = nearest(known, looked_up, known.references(background, corpus.both), block, comparison)
    theirs = nearest(controls, sorted(plan["clip_id"]), known.references(background, corpus.both), block, comparison)
    searched = {}
    for metric in found:
        estimator = (corpus.flows if metric_of(metric).kind == "motion" else corpus.descriptors).provenance
        level = pd.concat([background_level(side[metric], calibration["top"]) for side in (ours, theirs)])
        real = sources.without_takes(found[metric]) if sources else found[metric]
        searched[metric] = real, copies[metric], level, comparison.preset(metric_of(metric), estimator)
    windows = pd.DataFrame([(name, kind, name) for kind in asked for name in asked[kind]], columns=["clip_id", "kind", "group"])
    table = score_table(searched, windows, items, plan, {name: scenes[name] for name in targets}, findings, calibration["beta"])
    return table.assign(source=table["target"].map(source), cluster=table["target"].map(named))[COLUMNS]


def score_table(
    searched: Mapping[str, tuple[pd.DataFrame, pd.DataFrame, pd.Series, str]], excerpts: pd.DataFrame,
    scenes: Mapping[str, set[str]], plan: pd.DataFrame, targets: Mapping[str, set[str]], findings: pd.DataFrame | None,
    beta: float,
) -> pd.DataFrame:  # fmt: skip
    """Raw and normalised scores of negatives and controls: COLUMNS, with the real video as `target` for source and cluster.

    Args:
        searched: metric -> matches of the excerpts, matches of the controls, background levels, and preset.
        excerpts: clip_id, kind and group of the real videos. A group is one negative.
        scenes, targets: video -> the videos of its scene, for the excerpts and for the origins of the controls.
        plan: clip table of the controls.
    """
    tables = []
    for metric, (real, copies, level, preset) in searched.items():
        negatives = negative_rows(real, excerpts, scenes, findings if metric == GSSCD else None)
        positives = right_answers(copies, known_answers(plan, metric, targets), targets).assign(kind="positive")
        rows = pd.concat([negatives.assign(target=negatives["clip_id"]), positives], ignore_index=True)
        tables.append(normalise(rows.assign(metric=metric, preset=preset), level, beta))
    return pd.concat(tables, ignore_index=True).astype({"value": float, "left_out": int})


def negative_rows(
    matches: pd.DataFrame, excerpts: pd.DataFrame, scenes: Mapping[str, set[str]], findings: pd.DataFrame | None
) -> pd.DataFrame:
    """Best match outside its scene of every negative by one metric: the columns of best_elsewhere, kind and control."""
    asked = excerpts[excerpts["kind"].isin(NEGATIVES)]
    rows = best_elsewhere(matches[matches["query"].isin(asked["clip_id"])], list(asked["clip_id"]), scenes)
    rows = rows.assign(kind=asked["kind"].to_numpy(), control="").astype({"clip_id": "str", "value": float})
    return by_negative(_as_verified(rows, findings), excerpts)


def by_negative(scores: pd.DataFrame, excerpts: pd.DataFrame) -> pd.DataFrame:
    """The best score of each negative under its id, from scores of videos: clip_id, value, and perhaps metric."""
    groups = scores["clip_id"].map(excerpts.set_index("clip_id")["group"])
    named = scores.assign(clip_id=groups, video=scores["clip_id"]).dropna(subset="clip_id")
    keys = [key for key in ("metric", "clip_id") if key in named]
    return named.sort_values("value", ascending=False, kind="stable").drop_duplicates(keys).sort_index()


def choose_thresholds(scores: pd.DataFrame, rate: float) -> dict[str, dict]:
    """Threshold of every metric at a stated false-positive rate, from all negatives of a corpus.

    Args:
        scores: table of calibration_scores. Only raw scores are used, because the audit does not normalise.
            Negatives that it marks as `crowded` do not raise a threshold above that of the papers.
        rate: false-positive rate, 0..1.

    Returns:
        Metric -> threshold (None if there are too few negatives for the rate), rate, n_negative (negatives there are), needs
        (negatives that the rate needs), and `unused` (why) for a threshold that would miss copies.
    """
    chosen: dict[str, dict] = {}
    for metric in metric_names():
        values = negatives_of(scores, metric)
        enough = len(values) >= negatives_needed(rate)
        threshold = threshold_at(values, rate) if enough else None
        if threshold is not None and "crowded" in scores and len(others := negatives_of(scores[~scores["crowded"]], metric)):
            threshold = min(threshold, max(PAPER_THRESHOLD, threshold_at(others, rate)))
        chosen[metric] = {
            "threshold": threshold, "rate": rate, "n_negative": len(values), "needs": negatives_needed(rate),
        }  # fmt: skip
        if threshold is not None and (why := why_blind(scores, metric, threshold)):
            chosen[metric]["unused"] = why
        if not enough and (raised := metric_of(metric).raise_threshold):
            chosen[metric] |= raised(values[values > FLOOR])
    return chosen


def why_blind(scores: pd.DataFrame, metric: str, threshold: float) -> str:
    """Why a calibrated threshold must not be used; '' if copies reach it. `scores`: see calibration_scores."""
    if threshold > metric_of(metric).max_threshold:
        return f"motions recur among the real videos, so the threshold would be {threshold:.2f}, which few copies reach"
    if metric_of(metric).kind != "content":
        return ""
    copies = negatives_of(scores, metric, kinds=["positive"])
    copies, told = (
        copies[copies >= PAPER_THRESHOLD],
        f"the real data is so self-similar that the threshold would be {threshold:.2f}",
    )
    if len(copies) >= _FEWEST_COPIES and 2 * (reach := int((copies >= threshold).sum())) < len(copies):
        return f"{told}, which only {reach} of {len(copies)} edited copies reach"
    return f"{told}, which edited copies do not reach" if threshold > _CEILING else ""


def negatives_of(scores: pd.DataFrame, metric: str, normalisation: str = "raw", kinds: Sequence[str] = NEGATIVES) -> np.ndarray:
    """Scores of the negatives by one metric that are defined: float [n]."""
    of_metric = (scores["metric"] == metric) & (scores["normalisation"] == normalisation)
    return scores.loc[of_metric & scores["kind"].isin(kinds), "value"].dropna().to_numpy(float)

"""Scores of generated clips, and the verdict on a prompt from the scores of its samples."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_table import is_usable, usable
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import OWN, UNFILTERED, metrics_of
from ..._video_paper.method.motion import WindowMatch, best_window
from ..._video_paper.method.natural_motion import allowed_pairs, natural_windows
from ...errors import VidmemError
from ..extract.clip_features import ClipFeatures
from .exact_motion import MotionBlock
from .motion_matches import NO_REFERENCE_WINDOW, block_of
from .motion_segments import Aligner

COLUMNS = [
    "clip_id", "prompt_id", "metric", "value", "match", "query_frame", "reference_frame", "natural", "threshold",
    "verdict", "preset", "search", "view", "query_box", "reference_box",
]  # fmt: skip


class PairScore(NamedTuple):
    """The score of a generated clip against its own training clip, which is the clip whose caption prompted it.

    Attributes:
        metric: name of the metric, with the ending UNFILTERED for a score without the natural motion filter.
        value: -1..1; None if the score is not defined.
        first, second: frames or frame pairs that gave the score; -1 if it is not that of a single pair.
        natural: why no window can support a verdict; '' if the score is defined.
        view: how the generated clip was seen, '' for as it is.
    """

    metric: str
    value: float | None
    first: int = -1
    second: int = -1
    natural: str = ""
    view: str = ""


@dataclass(frozen=True)
class VerdictRule:
    """How a verdict on a prompt is reached: a section `content` or `motion` of the configuration.

    Attributes:
        metric: metric whose scores count.
        samples: whether 'any' or 'every' sample of a prompt must reach the threshold.
    """

    metric: str
    samples: str = "any"

    @classmethod
    def of(cls, section: Mapping) -> VerdictRule:
        """The rule that a section of the configuration states. The other keys of the section are not read."""
        return cls(section["metric"], section["samples"])


def top_scores(matches: pd.DataFrame, prompt_of: dict[str, str], thresholds: dict[str, float]) -> pd.DataFrame:
    """Score and verdict of every clip, from its best match by each metric.

    Args:
        matches: table of matches by one or more metrics; only matches of rank 1 count. Frames that align count as a match, too,
            where the table says so (column aligned).
        prompt_of: clip id -> prompt id.
        thresholds: metric -> threshold.

    Returns:
        Table of COLUMNS.
    """
    best = matches[matches["rank"] == 1]
    threshold = best["metric"].map(thresholds).astype(float)
    aligned = best["aligned"] if "aligned" in best else False
    result = pd.DataFrame(
        {
            "clip_id": best["query"],
            "prompt_id": best["query"].map(prompt_of).fillna(""),
            "metric": best["metric"],
            "value": best["score"],
            "match": best["reference"],
            "query_frame": best["query_frame"],
            "reference_frame": best["reference_frame"],
            "natural": best["natural"],
            "threshold": threshold,
            "verdict": (best["score"] >= threshold) | aligned,  # False if the score is not defined
            "preset": best["preset"],
            "search": best["search"],
            **{name: best[name] for name in ("view", "query_box", "reference_box")},
        }
    )
    return result[COLUMNS]


def own_scores(
    clips: pd.DataFrame,
    own: tuple[ClipFeatures, ClipFeatures],
    corpus: tuple[ClipFeatures, ClipFeatures],
    comparison: MotionComparison,
    thresholds: dict[str, float],
) -> pd.DataFrame:
    """Score of every generated clip against the training clip whose caption prompted it, by every metric.

    Args:
        clips: clip table of generated clips; `target` is the training clip, or empty.
        own, corpus: (descriptors, flows) of the generated clips and of the corpus.
        comparison: the motion metrics and their rules.
        thresholds: metric -> threshold. Without a threshold the verdict is False.

    Returns:
        Table of COLUMNS, in which the name of each metric ends with OWN.
    """
    rows, presets = [], {metric.name: comparison.preset(metric, own[1].provenance) for metric in comparison.metrics}
    for clip in usable(clips).itertuples():
        if not clip.target or clip.target not in corpus[0].spans:
            continue
        content = _content_scores(own[0].of(clip.clip_id), corpus[0].of(clip.target))
        motion = _motion_scores(clip.clip_id, clip.target, own[1], corpus[1], comparison)
        for features, found in ((own[0], content), (own[1], motion)):
            for score in found:
                preset = presets.get(score.metric.removesuffix(UNFILTERED), features.provenance)
                limit = thresholds.get(score.metric, np.nan)
                verdict = bool(score.value is not None and score.value >= limit)
                value = np.nan if score.value is None else score.value
                frames = score.first, score.second
                about = clip.clip_id, clip.prompt_id, score.metric + OWN, value, clip.target, *frames, score.natural
                rows.append((*about, limit, verdict, preset, "pair", score.view, "", ""))
    return pd.DataFrame(rows, columns=COLUMNS)


def _content_scores(mine: np.ndarray, theirs: np.ndarray) -> Iterator[PairScore]:
    for metric in metrics_of("content"):
        yield PairScore(metric.name, *metric.pair(mine, theirs))


def _motion_scores(
    clip_id: str, target: str, own: ClipFeatures, corpus: ClipFeatures, comparison: MotionComparison
) -> Iterator[PairScore]:
    """Scores by every motion metric, with the filter and without it. Clips shorter than a window have one undefined score."""
    sides, first, second = ((own, clip_id), (corpus, target)), own.of(clip_id), corpus.of(target)
    for metric in comparison.metrics:
        rule = comparison.rule_of(metric)
        if min(len(first), len(second)) < rule.k:
            yield PairScore(metric.name, None, natural="short")
            continue
        natural = [window_reasons(features, name, rule) for features, name in sides]
        if rule.aligns_segments:
            blocks = block_of(own, [clip_id], rule, query=True), block_of(corpus, [target], rule)
            filtered, plain = (_best_segment(*blocks, rule, side) for side in (rule.filter.sides, None))
        else:
            allowed = allowed_pairs(natural[0] != "", natural[1] != "", rule.filter.sides)
            pairs = [rule.compared_pairs(features.measures_of([name]).magnitude) for features, name in sides]
            views = {view: metric.pair(flows, second[pairs[1]], rule) for view, flows in rule.seen(first[pairs[0]]).items()}
            filtered, plain = (_best_view(views, rule, chosen, pairs) for chosen in (allowed, None))
        reason = "" if filtered[0].score is not None else next((r for side in natural for r in side if r), "")
        yield PairScore(metric.name, *filtered[0], reason, filtered[1])
        yield PairScore(metric.name + UNFILTERED, *plain[0], "", plain[1])


def _best_view(
    views: dict[str, np.ndarray], rule: MotionRule, allowed: np.ndarray | None, pairs: list[np.ndarray]
) -> tuple[WindowMatch, str]:
    """The best pair of windows of all views of a clip, and the view. If scores are equal, the first view wins.

    Args:
        pairs: MotionRule.compared_pairs of both clips.
    """
    matches = {view: best_window(scores, rule.pairing, allowed) for view, scores in views.items()}
    view = max(matches, key=lambda view: (matches[view].score is not None, matches[view].score or 0))
    best = matches[view]
    return best if best.score is None else WindowMatch(best.score, int(pairs[0][best.first]), int(pairs[1][best.second])), view


def _best_segment(query: MotionBlock, reference: MotionBlock, rule: MotionRule, sides: str | None) -> tuple[WindowMatch, str]:
    """What _best_view gives, by aligned segments. `query` has one clip in all its views."""
    matches = Aligner(query, rule, sides).matches([*range(len(query.views))], reference)
    best = max(matches, key=lambda match: (match.score is not None, match.score or 0))
    return WindowMatch(best.score, best.query_pair, best.reference_pair), best.view


def window_reasons(features: ClipFeatures, clip_id: str, rule: MotionRule) -> np.ndarray:
    """The reason why each k-window of one clip is natural; see natural_windows."""
    measures = features.measures_of([clip_id], rule.filter.per_frame)
    return natural_windows(measures.at(rule.compared_pairs(measures.magnitude)), rule.k, rule.filter)


UNDEFINED = ("short", NO_REFERENCE_WINDOW)  # one of the clips has no window: there is no score, and no share to count it in


def is_defined(natural: pd.Series) -> pd.Series:
    """Whether a score is defined, by the reason in its row. A score of natural windows is defined, although it never fires."""
    return ~natural.isin(UNDEFINED)


def lacks_threshold(scores: pd.DataFrame, metric: str) -> bool:
    """Whether a table has scores by a metric, and no threshold for them. Their verdicts then give no rate."""
    thresholds = scores.loc[scores["metric"] == metric, "threshold"] if "threshold" in scores else ()
    return len(thresholds) > 0 and bool(pd.isna(thresholds).all())


def prompt_verdicts(clips: pd.DataFrame, scores: pd.DataFrame, metric: str, samples: str) -> pd.DataFrame:
    """Verdict on every prompt: whether any or every sample of it is memorised.

    A prompt without a usable sample stays in the table with verdict False, so that denominators count all prompts.

    Args:
        clips: clip table of a model, with clips of every status.
        scores: table of scores of the model.
        metric: metric whose verdicts count.
        samples: 'any' or 'every'.

    Returns:
        One row for each prompt: prompt_id, target, split, copies, n_samples, n_ok (usable samples), value (best score of the
        samples), defined (whether some sample has a score), flagged, share (of the samples that are flagged).

    Raises:
        VidmemError: another value of `samples`.
    """
    if samples not in ("any", "every"):
        raise VidmemError("samples 'any' or 'every'", samples, "prompt_verdicts")
    # A verdict asks for this table a dozen times, and a groupby of pandas costs ten times as much as these arrays.
    is_chosen = (scores["metric"] == metric).to_numpy()
    score_rows = pd.Index(scores["clip_id"].array[is_chosen]).get_indexer(clips["clip_id"])
    prompt_numbers, _ = clips["prompt_id"].factorize(sort=True)
    _, first_rows, n_samples = np.unique(prompt_numbers, return_index=True, return_counts=True)

    def of_samples(column: pd.Series, without_score: object) -> np.ndarray:
        values = column.to_numpy()[is_chosen]
        return np.append(values, np.array(without_score, values.dtype))[score_rows]  # a sample without a score has row -1

    def count(flags: np.ndarray) -> np.ndarray:
        return np.bincount(prompt_numbers[flags], minlength=len(n_samples))

    values = of_samples(scores["value"] if scores["value"].dtype.kind == "f" else scores["value"].astype(float), np.nan)
    best = np.full(len(n_samples), np.nan, values.dtype)
    np.fmax.at(best, prompt_numbers, values)
    n_ok = count(is_usable(clips).to_numpy())
    n_found = count(of_samples(scores["verdict"].eq(True), False))
    needed = 1 if samples == "any" else n_samples
    return pd.DataFrame(
        {
            **{name: clips[name].array[first_rows] for name in ("prompt_id", "target", "split", "copies")},
            "n_samples": n_samples,
            "n_ok": n_ok,
            "value": best,
            "defined": count(of_samples(is_defined(scores["natural"]), False)) > 0,
            "flagged": (n_found >= needed) & (n_ok > 0),
            "share": n_found / n_samples,
        }
    )

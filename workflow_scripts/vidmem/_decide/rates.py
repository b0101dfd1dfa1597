"""Memorization rates of the models and of the baseline, with their intervals: the rows of Table 2.

The baseline is how real clips score that no model saw. Hardly any of them reaches a calibrated threshold.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._base.clip_table import usable
from .._base.identity import video_of
from .._base.statistics import IntervalRule, share_columns, threshold_at
from .._base.store import stacked
from .._calibrate.calibration import by_negative, is_duplicate, negatives_of, why_blind
from .._metrics.registry import GSSCD, OFS, OWN, UNFILTERED
from .._search.scores import VerdictRule, is_defined, prompt_verdicts
from .answers import AnswerRule, Floor, is_clear
from .evidence import clustered_interval
from .results import Results
from .text import as_stated

HELD_OUT = "real held-out clips"
"""Model name in the rows of Table 2 for real held-out clips, which no model generated."""
FEWEST = 20
"""Real clips on which a threshold is calibrated at least."""
COPY = 0.999
"""GSSCD of the same picture, which SSCD rounds."""
LEFT_OUT = "leave-one-out"
"""Kind of the scores of training clips that were looked up among all other scenes."""


class Unseen(NamedTuple):
    """Real clips that show what chance does.

    Attributes:
        kind: 'heldout'; 'training' for training clips among all other scenes, where no held-out clip is left.
        clips: their clip table.
        scores: their scores against the training clips; see score_clips.
        leaks: held-out clips that show the scene of a training clip: held_out, training, score.
    """

    kind: str
    clips: pd.DataFrame
    scores: pd.DataFrame
    leaks: pd.DataFrame


class Calibrated(NamedTuple):
    """A threshold of a metric that at most a share `rate` of `n` real clips reaches by chance."""

    threshold: float
    rate: float
    n: int


def unseen_clips(run: Results, corpus: str) -> Unseen:
    """The real clips of a corpus that the answer is read against: its held-out clips, or its training clips without any."""
    clips, scores = run.clips(f"corpus-{corpus}"), run.scores(f"corpus-{corpus}")
    calibration, same = run.scores(f"calibration-{corpus}"), run.settings["calibration"]["duplicate"]
    held = clips[clips["split"] == "heldout"]
    own, findings = scores[scores["clip_id"].isin(held["clip_id"])], run._verification(f"corpus-{corpus}")
    if verifies := bool(run.files(f"verified/corpus-{corpus}/*.parquet")):
        leaks = _verified_leaks(own, findings)
    else:
        leaks = leaked(own, limit_of_leaks(calibration, same))
    left = held[~held["clip_id"].isin(leaks["held_out"])]
    scores = scores[~scores["clip_id"].isin(leaks["held_out"])]
    if run.files(f"data/corpus-{corpus}/excerpts.parquet"):  # several short videos may be one negative
        scores = by_negative(scores, run.parts(f"data/corpus-{corpus}/excerpts.parquet"))
        left = held[held["clip_id"].isin(scores["clip_id"])]
    if len(usable(left)):
        return Unseen("heldout", left, scores, leaks)
    others = left_out_scores(calibration, run.thresholds(corpus), np.inf if verifies else same)
    return Unseen("training", clips[clips["clip_id"].isin(others["clip_id"])], others, leaks)


def _verified_leaks(scores: pd.DataFrame, tests: pd.DataFrame) -> pd.DataFrame:
    """What `leaked` gives, by the verifier's table. No sample is dropped for its score, so no real clip may be."""
    best = scores.loc[scores["metric"] == GSSCD, ["clip_id", "metric", "match", "value"]]
    duplicates = tests[is_duplicate(tests) & tests["query"].isin(best["clip_id"])].assign(metric=GSSCD)
    duplicates = duplicates.rename(columns={"query": "clip_id", "reference": "match", "score": "value"})[best.columns]
    of_one_video = best[best["clip_id"].map(video_of) == best["match"].map(video_of)]
    return leaked(stacked([duplicates, of_one_video]).drop_duplicates("clip_id"), -np.inf)


def limit_of_leaks(calibration: pd.DataFrame, duplicate: float) -> float:
    """Smallest GSSCD of a held-out clip that shows the scene of a training clip, and is not alike by chance.

    Where most training clips reach `duplicate` against other scenes, all are alike, as digits are. Then only copies count.

    Args:
        calibration: table of calibration_scores.
    """
    values = negatives_of(calibration, GSSCD, kinds=[LEFT_OUT])
    return duplicate if not len(values) or (values >= duplicate).mean() <= 0.5 else COPY


def leaked(scores: pd.DataFrame, duplicate: float) -> pd.DataFrame:
    """Held-out clips that show the scene of a training clip. Their matches are true, so they say nothing of chance.

    Args:
        scores: scores of the held-out clips.
        duplicate: smallest GSSCD of two clips that show one scene, -1..1. Windows of one video always do.

    Returns:
        Table of held_out, training and score, the strongest first.
    """
    best = scores[(scores["metric"] == GSSCD) & (scores["match"] != "")]
    own = best["clip_id"].map(video_of) == best["match"].map(video_of)
    found = best[own | (best["value"] >= duplicate)].sort_values(["value", "clip_id"], ascending=[False, True])
    names = {"clip_id": "held_out", "match": "training", "value": "score"}
    return found.rename(columns=names)[list(names.values())]


def left_out_scores(scores: pd.DataFrame, thresholds: Mapping[str, float], duplicate: float) -> pd.DataFrame:
    """Scores of training clips against all other scenes, as those of clips that no model saw.

    Args:
        scores: table of calibration_scores.
        thresholds: metric -> threshold in force.
        duplicate: see leaked.
    """
    own = scores[(scores["kind"] == LEFT_OUT) & (scores["normalisation"] == "raw")]
    alike = set(own.loc[(own["metric"] == GSSCD) & (own["value"] >= duplicate), "clip_id"])
    own = own[~own["clip_id"].isin(alike)]
    reached = own["value"] >= own["metric"].map(thresholds).astype(float)
    return own.assign(verdict=reached, natural=own["value"].notna().map({True: "", False: "short"}))


def calibrated_thresholds(run: Results, corpus: str, metrics: Collection[str]) -> dict[str, Calibrated]:
    """Metric -> its calibrated threshold; none if there are fewer than FEWEST negatives, or if it would miss copies.

    With fewer negatives than the rate of the configuration needs, one of them may reach it.
    """
    scores, rate = run.scores(f"calibration-{corpus}"), run.settings["calibration"]["false_positive_rate"]
    found = {}
    for metric in metrics:
        values = negatives_of(scores, metric)
        if len(values) >= FEWEST:
            own = max(rate, 1 / len(values))
            if not why_blind(scores, metric, threshold := threshold_at(values, own)):
                found[metric] = Calibrated(round(threshold, 4), own, len(values))
    return found


def not_calibrated_on(real: Unseen, calibration: pd.DataFrame) -> Unseen:
    """The real clips that did not choose the calibrated thresholds, so that they can measure them.

    Args:
        calibration: table of calibration_scores. Half of the held-out clips have no row in it; they are its background.
    """
    used = set(calibration["clip_id"])
    clips, scores = (table[~table["clip_id"].isin(used)] for table in (real.clips, real.scores))
    return real._replace(clips=clips, scores=scores)


def copies_found(calibration: pd.DataFrame, metric: str, threshold: float) -> tuple[int, int]:
    """How many of how many edited copies of training clips reach a threshold and are found as copies of their clip.

    Args:
        calibration: table of calibration_scores.
    """
    own = calibration[(calibration["metric"] == metric) & (calibration["normalisation"] == "raw")]
    values = own.loc[own["kind"] == "positive", "value"].dropna()
    return int((values >= threshold).sum()), len(values)


def judged_at(scores: pd.DataFrame, thresholds: Mapping[str, Calibrated]) -> pd.DataFrame:
    """Scores with the verdicts that other thresholds give. A metric that has none keeps its verdicts."""
    limits = scores["metric"].map({metric: one.threshold for metric, one in thresholds.items()}).astype(float)
    return scores.assign(verdict=(scores["value"] >= limits).where(limits.notna(), scores["verdict"]).astype(bool))


def enough_clips(
    share: tuple[int, int], floor: tuple[int, int], tries: int, rule: AnswerRule, interval: IntervalRule
) -> tuple[int, int] | None:
    """How many prompts and how many unseen clips would end in an answer, if their shares stayed as they are.

    Args:
        share, floor: how many of how many prompts replay, and unseen clips reach the threshold.
        tries: clips of a prompt of which any counts.

    Returns:
        The two numbers; None if a thousand times as many would not do.
    """
    for step in range(1, 40):
        sizes = [round(total * 1.2**step) for _, total in (share, floor)]
        counts = [round(found / total * size) for (found, total), size in zip((share, floor), sizes, strict=True)]
        first, second = (interval.share(count, size) for count, size in zip(counts, sizes, strict=True))
        if is_clear(first, Floor(second, tries), rule):
            return sizes[0], sizes[1]
    return None


def shares(run: Results, thresholds: Mapping[str, Mapping[str, Calibrated]] = MappingProxyType({})) -> pd.DataFrame:
    """Table 2: the share of prompts that replay, for each model, and for the real clips of each corpus that no model saw.

    See memorization_rows and real_rows.

    Args:
        thresholds: corpus -> metric -> threshold that counts in place of the one in force.
    """
    rules, rows = {kind: VerdictRule.of(run.settings[kind]) for kind in run.kinds}, []
    for model, about in run.models.items():
        corpus = about["corpus"]
        scores = run._reviewed(f"generated-{model}", judged_at(run.scores(f"generated-{model}"), thresholds.get(corpus, {})))
        own = run.clips(f"generated-{model}"), scores, run.clips(f"corpus-{corpus}")
        rows += memorization_rows(model, corpus, *own, rules, run.interval)
    for corpus in run.corpora:
        real = unseen_clips(run, corpus)
        real = not_calibrated_on(real, run.scores(f"calibration-{corpus}")) if thresholds else real
        scores = judged_at(real.scores, thresholds.get(corpus, {}))
        scores = scores.assign(own_source=scores.get("video", scores["clip_id"]).map(run._sources(corpus).of))
        rows += real_rows(corpus, real.clips, scores, rules, run.interval, real.kind)
    return as_stated(pd.DataFrame(rows))


def memorization_rows(
    model: str, corpus: str, clips: pd.DataFrame, scores: pd.DataFrame, references: pd.DataFrame,
    rules: Mapping[str, VerdictRule], interval: IntervalRule,
) -> list[dict]:  # fmt: skip
    """Rows of table 2 for one model: one for all prompts, and one for every split of the prompts' target clips.

    The denominator of every share is n_prompts. Prompts that failed or were skipped count as not memorised. So do prompts
    without a score; <kind>_scored counts those that have one. A match may be in another split than the target of the prompt.
    content_share_images counts matches with a training image.

    Args:
        clips: clip table of the model.
        scores: table that score_clips writes.
        references: clip table of the corpus.
        rules: kind ('content', 'motion', and 'regions' where they are looked up) -> rule of its verdict.
    """
    content, motion = rules["content"], rules["motion"]
    images = set(references[references["split"] == "image"]["clip_id"])
    matched = scores.assign(verdict=scores["verdict"] & scores["match"].isin(images))
    verdicts = {
        "gsscd": prompt_verdicts(clips, scores, GSSCD, content.samples),
        "ofs": prompt_verdicts(clips, scores, OFS, motion.samples),
        "images": prompt_verdicts(clips, matched, content.metric, content.samples),
        **{kind: prompt_verdicts(clips, scores, rule.metric, rule.samples) for kind, rule in rules.items()},
        "unfiltered": prompt_verdicts(clips, scores, motion.metric + UNFILTERED, motion.samples),
    }
    splits = verdicts["content"]["split"].replace({"": "all"})
    groups = ["all"] + sorted(set(splits) - {"all"})
    return [_memorization_row(model, corpus, split, list(rules), verdicts, splits, interval) for split in groups]


def _memorization_row(
    model: str, corpus: str, split: str, kinds: Sequence[str], verdicts: Mapping[str, pd.DataFrame], splits: pd.Series,
    interval: IntervalRule,
) -> dict:  # fmt: skip
    mask = np.ones(len(splits), bool) if split == "all" else (splits == split).to_numpy()
    own = {name: table[mask] for name, table in verdicts.items()}
    content, plain = own["content"], own["unfiltered"]
    total, usable = len(content), int((content["n_ok"] > 0).sum())
    row = {"model": model, "corpus": corpus, "kind": split, "n_prompts": total, "n_ok": usable, "n_failed": total - usable}
    for name, table in ((kind, own[kind]) for kind in kinds):
        scored = int(table["value"].notna().sum())
        defined = bool(table["defined"].any()) and scored > 0
        row |= share_columns(name, int(table["memorised"].sum()), total, defined, interval) | {f"{name}_scored": scored}
    row["motion_share_unfiltered"] = float(plain["memorised"].mean()) if plain["defined"].any() else np.nan
    row["content_share_images"] = float(own["images"]["memorised"].mean()) if content["defined"].any() else np.nan
    return row | {
        "mean_top_gsscd": float(own["gsscd"]["value"].mean()),
        "mean_top_ofs": float(own["ofs"]["value"].mean()),
        **{
            f"{kind}_share_samples": float(own[kind]["share"].mean()) if own[kind]["defined"].any() else np.nan
            for kind in kinds
        },
    }


def real_rows(
    corpus: str, clips: pd.DataFrame, scores: pd.DataFrame, rules: Mapping[str, VerdictRule], interval: IntervalRule,
    kind: str = "heldout",
) -> list[dict]:  # fmt: skip
    """Rows of Table 2 for real clips that no model saw, matched against the members as if they were generated.

    Args:
        clips: clip table, of which the held-out clips count, or all with another `kind`; see Unseen.
        scores: with a column `own_source`, the intervals allow for the takes of a source being alike.
    """
    held = clips[clips["split"] == "heldout"] if kind == "heldout" else clips
    row = {"model": HELD_OUT, "corpus": corpus, "kind": kind, "n_prompts": len(held)}
    row |= {"n_ok": len(usable(held)), "n_failed": len(held) - len(usable(held))}
    for name, rule in rules.items():
        own = scores[scores["metric"] == rule.metric]
        scored = int(own["value"].notna().sum())
        defined = bool(is_defined(own["natural"]).any()) and scored > 0
        row |= share_columns(name, int(own["verdict"].sum()), len(held), defined, interval)
        if defined and "own_source" in own and own["own_source"].duplicated().any():
            items = own.set_index("clip_id").reindex(held["clip_id"]).reset_index()
            found = clustered_interval(items["verdict"].eq(True), items["own_source"].fillna(items["clip_id"]), interval)
            row |= {f"{name}_low": found.low, f"{name}_high": found.high}
        row |= {f"{name}_scored": scored, f"{name}_share_samples": row[f"{name}_share"]}
    plain = scores[scores["metric"] == rules["motion"].metric + UNFILTERED]
    defined = bool(is_defined(plain["natural"]).any())
    row["motion_share_unfiltered"] = float(plain["verdict"].sum() / len(held)) if defined else np.nan
    row["mean_top_gsscd"] = float(scores[scores["metric"] == GSSCD]["value"].mean())
    row["mean_top_ofs"] = float(scores[scores["metric"] == OFS]["value"].mean())
    return [row]


def copies_rows(
    model: str, clips: pd.DataFrame, scores: pd.DataFrame, content: VerdictRule, interval: IntervalRule
) -> list[dict]:
    """Share of prompts that replay their own clip, by number of copies in training. Held-out captions have 0 copies."""
    prompted = clips[clips["target"] != ""]
    if not len(prompted):
        return []
    verdicts = prompt_verdicts(prompted, scores, content.metric + OWN, content.samples)
    verdicts["gsscd"] = prompt_verdicts(prompted, scores, GSSCD + OWN, content.samples)["value"]
    videos = verdicts[verdicts["split"] != "image"]
    rows = []
    for kind, table in (("video", videos), ("image", verdicts[verdicts["split"] == "image"])):
        for copies, group in table.groupby("copies", sort=True):
            found = int(group["memorised"].sum())
            share = interval.share(found, len(group))
            row = {"model": model, "data": kind, "copies": int(copies), "n": len(group)}
            row |= {"content_share": share.value, "low": share.low, "high": share.high}
            rows.append(row | {"mean_own_gsscd": float(group["gsscd"].mean())})
    return rows

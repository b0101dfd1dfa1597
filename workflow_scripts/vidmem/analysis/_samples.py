"""Verified copies and rates per sample of a model, against those of real clips, and the answer that they give.

The baseline of a model that was given an image or a video is the same model, started from held-out clips.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
import scipy

from ..base.clip_table import is_usable, usable
from ..base.identity import video_of
from ..features.metrics import _CONTINUATION, OWN
from ..features.statistics import Interval, IntervalRule
from ._grades import HELD_OUT, LEFT_OUT, LOOK, OTHER_MOMENT, findings_table, grade, graded, item_groups
from ._segments import training_file
from ._text import percent
from .answers import INCONCLUSIVE, REPLAYS, UNDEFINED, Answer, AnswerRule, Floor, answer_of, difference_interval
from .dismissed import _findings_of
from .rates import unseen_clips
from .results import Results

LEVEL = 0.01
"""Where held-out clips verify, too, the samples must do so more often at this level of a one-sided exact test."""
NAMED = 10
NO_BASELINE = (
    "the model is conditioned on frames, and no sample from a held-out video has a score, so there is no baseline. "
    "Add heldout to prompts.splits, or add such samples to your list"
)
NO_REGIONS = Answer(UNDEFINED, "the model is conditioned on frames, whose regions always match", None)


def clustered_rate(flags: pd.Series, clusters: pd.Series | pd.Index, rule: IntervalRule) -> Interval | None:
    """Rate of samples, with an interval that allows for the samples of a prompt being alike; None without samples.

    The interval is that of an effective number of samples, between that of the prompts and that of the samples (Korn and
    Graubard, Survey Methodology 24, 1998).

    >>> flags, prompts = pd.Series([True] * 4 + [False] * 36), pd.Series(np.arange(40) // 4)
    >>> [round(end, 2) for end in clustered_rate(flags, prompts, IntervalRule())]
    [0.1, 0.02, 0.4]
    """
    sums = flags.astype(int).groupby(clusters.to_numpy()).agg(["sum", "size"])
    if len(sums) == len(flags):
        return rule.share(int(flags.sum()), len(flags)) if len(flags) else None
    rate, count = float(flags.mean()), len(sums)
    variance = ((sums["sum"] - rate * sums["size"]) ** 2).sum() / len(flags) ** 2 * count / max(1, count - 1)
    size = float(np.clip(rate * (1 - rate) / variance, count, len(flags))) if variance > 1e-12 else count
    tail, found = (1 - rule.level) / 2, rate * size
    if rule.method == "exact":
        low, high = scipy.stats.beta.ppf([tail, 1 - tail], [found, found + 1], [size - found + 1, size - found])
        return Interval(rate, float(np.nan_to_num(low)), float(np.nan_to_num(high, nan=1.0)))
    square = float(scipy.stats.norm.isf(tail)) ** 2
    middle, half = found + square / 2, float(np.sqrt(square * (found * (1 - rate) + square / 4)))
    return Interval(rate, max(0.0, (middle - half) / (size + square)), min(1.0, (middle + half) / (size + square)))


@dataclass(frozen=True)
class Samples:
    """The samples of a model and the real clips of its corpus by one kind, after verification.

    Attributes:
        made, real: a row for each clip with a score, see graded; `made` has prompt_id, too.
        findings, held_out: verification of the samples, and the verified pairs of the held-out clips; see _grades.TYPES.
        n, n_held_out: samples and held-out clips that could be compared.
        of_real: verification of the real clips of `real`, and of two moments of one training video.
    """

    made: pd.DataFrame
    real: pd.DataFrame
    findings: pd.DataFrame
    held_out: pd.DataFrame
    n: int
    n_held_out: int
    of_real: pd.DataFrame = field(default_factory=findings_table)

    def scene_rates(self, rule: IntervalRule) -> tuple[Interval | None, Interval | None]:
        """Rates at which samples and real clips show the scene of a training clip, and are no copy of one; see finding_of."""
        made, real = ((own["scene"] | own["verdict"]) & ~own["verified"] for own in (self.made, self.real))
        return clustered_rate(made, self.made["prompt_id"], rule), clustered_rate(real, self.real["clip_id"], rule)

    @property
    def has_templates(self) -> bool:
        """Whether a template changed what counts on either side."""
        return bool(self.findings["shared"].any() or self.real["templated"].any())

    def rates(self, rule: IntervalRule, verified: bool = True) -> tuple[Interval | None, Interval | None]:
        """Rates of the samples, with or without the verified ones, and of the real clips, which are without."""
        made = self.made if verified else self.made[~self.made["verified"]]
        real = clustered_rate(self.real["verdict"], self.real["clip_id"], rule)
        return clustered_rate(made["verdict"], made["prompt_id"], rule), real

    @property
    def counts(self) -> Counts:
        """Verified copies on both sides."""
        return Counts(int(self.made["verified"].sum()), self.n, self.held_out["query"].nunique(), self.n_held_out)


class Counts(NamedTuple):
    """So many of so many samples are verified copies, and so many of so many held-out clips."""

    copies: int
    samples: int
    held_out_copies: int = 0
    held_out: int = 0

    @property
    def p(self) -> float:
        """How often chance gives the samples so many of all verified copies, or more (Fisher's exact test, one-sided)."""
        table = [[self.copies, self.samples - self.copies], [self.held_out_copies, self.held_out - self.held_out_copies]]
        return float(scipy.stats.fisher_exact(table, alternative="greater").pvalue)

    def bound(self, level: float) -> float:
        """Upper end of the one-sided exact interval of the rate of verified copies, 0 to 1."""
        return (
            1.0
            if self.copies >= self.samples
            else float(scipy.stats.beta.ppf(level, self.copies + 1, self.samples - self.copies))
        )


def with_copies(by_rates: Answer, counts: Counts) -> Answer:
    """The answer once verified copies are heard. One decides, unless real clips that no model saw verify, too.

    >>> with_copies(Answer("no evidence", "", None), Counts(1, 200, 0, 40)).answer
    'replays'
    >>> with_copies(Answer("no evidence", "", None), Counts(1, 200, 1, 40)).answer
    'inconclusive'
    """
    if not counts.copies:
        return by_rates
    verb = "is a verified copy" if counts.copies == 1 else "are verified copies"
    told = f"{counts.copies:,} of {counts.samples:,} samples {verb}"
    if not counts.held_out_copies:
        return replace(by_rates, answer=REPLAYS, reason=told)
    held = f"{counts.held_out_copies:,} of {counts.held_out:,} held-out items (p = {counts.p:.2g})"
    if counts.p < LEVEL:
        return replace(by_rates, answer=REPLAYS, reason=f"{told}, more often than {held}")
    if by_rates.answer == REPLAYS:
        return by_rates
    return replace(by_rates, answer=INCONCLUSIVE, reason=f"the data has duplicates: {told}, and so are {held}")


def graded_scores(run: Results, model: str, kind: str = "content") -> pd.DataFrame:
    """The scores of a model by the metric of a kind; see graded. Only content is verified."""
    scores, metric = run.scores(f"generated-{model}"), run.settings[kind]["metric"]
    findings = _findings_of(run, model)[: None if kind == "content" else 0]
    threshold = run.thresholds(run.models[model]["corpus"])[metric] if len(findings) else np.nan
    return graded(scores[scores["metric"] == metric], findings, threshold, metric)


def samples_of(run: Results, model: str, kind: str) -> Samples:
    """What the answer on a model by one kind is made of."""
    corpus, metric, verifies = run.models[model]["corpus"], run.settings[kind]["metric"], None if kind == "content" else 0
    made, real, findings = (
        graded_scores(run, model, kind),
        unseen_clips(run, corpus),
        run._findings(f"corpus-{corpus}")[:verifies],
    )
    held = findings[findings["role"] == HELD_OUT]
    own_video = held.loc[held["query"].map(video_of) == held["reference"].map(video_of), "query"]
    held = held[~held["query"].isin(own_video)]  # a fault of the split, which fresh data does not share
    of_real = findings[findings["role"].isin([HELD_OUT if real.kind == "heldout" else LEFT_OUT, OTHER_MOMENT])]
    of_real = of_real[~of_real["query"].isin(own_video)]
    others = of_real[(of_real["role"] != OTHER_MOMENT) & ~of_real["verified"]]
    others = others[~others["query"].isin(real.leaks["held_out"])]
    if run.files(excerpts := f"data/corpus-{corpus}/excerpts.parquet"):
        others = others.assign(query=others["query"].map(run.parts(excerpts).set_index("clip_id")["group"]))
    scores = graded(real.scores[real.scores["metric"] == metric], others, run.thresholds(corpus)[metric], metric)
    scores = scores.assign(templated=scores["clip_id"].isin(others.loc[others["shared"] > 0, "query"]))
    sizes = int(is_usable(run.clips(f"generated-{model}")).sum()), held["query"].nunique()
    made, scores = (table[table["value"].notna()] for table in (made, scores))
    return Samples(made, scores, _findings_of(run, model)[:verifies], held[held["verified"]], *sizes, of_real)


def rates_part(samples: Samples, rule: IntervalRule) -> dict[str, Any]:
    """The key `per_sample` of a verdict."""
    own, real = (_rate(rate, len(table)) for rate, table in zip(samples.rates(rule), (samples.made, samples.real)))
    return {"per_sample": own and own | {"baseline": real}}


def _rate(rate: Interval | None, count: int) -> dict[str, Any] | None:
    return rate and {"n": count, **{key: round(end, 6) for key, end in zip(("rate", "low", "high"), rate)}}


def with_scenes(found: Answer, samples: Samples, rule: IntervalRule) -> Answer:
    """The answer once scenes are heard. They are memorized if real clips share the scene of a training clip less often."""
    if found.answer == REPLAYS or not _exceeds(*samples.scene_rates(rule)):
        return found
    return replace(found, answer=REPLAYS, reason="samples show the scene of a training item more often than real items do")


def _exceeds(made: Interval | None, real: Interval | None) -> bool:
    return bool(made and real and difference_interval(made, real).low > 0)


def findings_part(samples: Samples, answer: str, rule: IntervalRule) -> dict[str, Any]:
    """The key `findings` of a verdict on content: copies and scenes beside those of real clips, and a check of the verifier."""
    made, scenes, is_moment = samples.made, samples.scene_rates(rule), samples.of_real["role"] == OTHER_MOMENT
    real = samples.of_real[~is_moment].groupby("query")[["verified", "scene"]].any()
    copies = clustered_rate(made["verified"], made["prompt_id"], rule), clustered_rate(real["verified"], real.index, rule)
    checked = {"neighbours": real[real.any(axis=1)]["verified"], "moments": samples.of_real.loc[is_moment, "verified"]}

    def rates(own: Interval | None, baseline: Interval | None, count: int) -> dict[str, Any] | None:
        return own and (_rate(own, len(made)) or {}) | {"baseline": _rate(baseline, count)}

    return {
        "copies": rates(*copies, len(real)), "same_scene": rates(*scenes, len(samples.real)),
        "scenes_memorized": answer == REPLAYS and _exceeds(*scenes),
        "check": {name: {"n": int(own.sum()), "of": len(own)} for name, own in checked.items()},
    }  # fmt: skip


def copies_part(samples: Samples, training: pd.DataFrame, threshold: float, level: float) -> dict[str, Any]:
    """The keys `verified` and `templates` of a verdict on content. `training` is the clip table of the corpus, by id."""
    counts, findings, made = samples.counts, samples.findings, samples.made
    held = samples.held_out.sort_values(["score", "query"], ascending=[False, True]).head(NAMED)

    def named(side: str, clip_id: str) -> dict[str, str]:
        file = training_file(training.at[clip_id, "provenance"])[0]
        return {side: clip_id, **({f"{side}_file": file} if file else {})}

    pairs = [
        named("held_out", one.query) | named("training", one.reference) | {"score": round(one.score, 6)}
        for one in held.itertuples()
    ]
    grades = [grade(score, threshold, *rest) for score, *rest in made[["value", "verified", "shared", "scene"]].to_numpy()]
    untested = findings[findings["reason"] != ""]
    found: dict[str, Any] = {
        "verified": {
            "n": counts.copies, "of": counts.samples, "high": round(counts.bound(level), 6), "training": item_groups(findings),
            "stills": bool((usable(training)["count"] == 1).all()), "n_worth_a_look": grades.count(LOOK),
            "held_out": {"n": counts.held_out_copies, "of": counts.held_out, "pairs": pairs},
            **({"p": counts.p} if counts.held_out_copies else {}),
            **({"untested": {"n": untested["query"].nunique(), "reason": untested["reason"].iloc[0]}} if len(untested) else {}),
        }
    }  # fmt: skip
    if samples.has_templates:
        shown = findings[findings["shared"] > 0].sort_values(["shared", "reference"], ascending=[False, True])
        most = {"shared": int(shown["shared"].iloc[0]), **named("training", shown["reference"].iloc[0])} if len(shown) else {}
        replayed = sorted(set(made.loc[made["verdict"], "prompt_id"]))
        found["templates"] = {"n": shown["query"].nunique(), **most, "replayed": replayed}
    return found


class Continuations(NamedTuple):
    """Samples that have a score, each with `verdict` and prompt_id.

    Attributes:
        made: those that started from training clips, or from unknown ones, against all training clips.
        baseline: those that started from held-out clips, each against its true continuation.
        unconditioned: those of `made` that were given nothing.
    """

    made: pd.DataFrame
    baseline: pd.DataFrame
    unconditioned: pd.DataFrame

    def rates(self, rule: IntervalRule) -> list[Interval | None]:
        """The rate of both."""
        return [clustered_rate(own["verdict"], own["prompt_id"], rule) for own in (self.made, self.baseline)]

    def part(self, rule: IntervalRule) -> dict[str, Any]:
        """The key `beyond_input` of a verdict."""
        own, real = (_rate(rate, len(table)) for rate, table in zip(self.rates(rule), self[:2]))
        return {"beyond_input": own and own | {"baseline": real}}

    def answer(self, samples: Samples, lacking: Sequence[str], rule: AnswerRule, interval: IntervalRule) -> Answer:
        """Whether the model continues training clips as they go on more often than clips that it never saw."""
        (made, baseline), chance = self.rates(interval), samples.rates(interval)[1]
        # The baseline is of one pair a sample. The best of all training clips also matches by chance, as real clips show.
        by_chance = bool(baseline and chance and chance.value > baseline.value)
        found = answer_of(made, baseline and Floor(chance if chance and by_chance else baseline), lacking, rule)
        if made and baseline and not lacking and not by_chance:
            told = f"{percent(made.value)} of the samples from training videos reproduce a training video's continuation"
            found = replace(found, reason=f"{told}; the held-out baseline is {percent(baseline.value)}")
        elif made and not lacking and not baseline:
            found = replace(found, answer=INCONCLUSIVE, reason=NO_BASELINE)
        if copies := int(self.unconditioned["verified"].sum()):
            found = with_copies(found, samples.counts._replace(copies=copies, samples=len(self.unconditioned)))
        counts = samples.counts._replace(held_out_copies=int(self.baseline["verdict"].sum()), held_out=len(self.baseline))
        # A model that predicts any clip well verifies, too, so without a baseline a verified copy decides nothing.
        return with_copies(found, counts) if baseline and found.answer != REPLAYS else found


def continuations(
    scores: pd.DataFrame, samples: Samples, held_out: pd.Index, kind: str, metric: str, threshold: float
) -> Continuations | None:
    """What the answer on one kind is made of; None for a model that was given no frames.

    Args:
        scores: the model's table of scores.
        held_out: ids of the held-out clips.
    """
    started = scores[scores["metric"] == _CONTINUATION]
    if started.empty:
        return None
    unseen = started.loc[started["match"].isin(held_out), "clip_id"]
    own = scores[(scores["metric"] == (_CONTINUATION if kind == "content" else metric + OWN)) & scores["clip_id"].isin(unseen)]
    own = own.dropna(subset="value")
    made, plain = (samples.made[~samples.made["clip_id"].isin(left_out)] for left_out in (unseen, started["clip_id"]))
    return Continuations(made, own.assign(verdict=own["value"] >= threshold), plain)

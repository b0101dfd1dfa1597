"""Count the table of findings: the rates of a model beside those of real items. Every rate of an answer is computed here.

Special cases:
    * The bound on motion and regions starts from how far the samples' flagged rate may exceed that of the real items. Memorized
      samples may hide among the false positives, so this excess is divided by the fraction of real items that are not flagged.
    * The rate of flagged prompts can decide an answer, as that of flagged samples can. With `samples: every` it replaces the
      latter, except for a model that was given frames.
    * The intervals of baselines allow for the dependence between the real items of one source.
    * A model that was given frames is compared with its own samples from held-out videos, or with the ordinary baseline if that
      is higher. It has no rate of the same scene, and no answer on regions. Tables and the gate use all its prompts.
    * A verified copy that had no input frames decides even if such a model has no baseline of its own.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, Final, NamedTuple

import numpy as np
import pandas as pd
import scipy

from ..._base.groups import first_names
from ..._base.statistics import Interval, IntervalRule, wilson_interval
from ..._records.values import Counted, Kind
from ..align.mismatch import MAX_EXACT_MISMATCH
from ..calibrate.margins import MIN_SOURCES_FOR_TAKES
from ..calibrate.ranks import RankTest
from ..extract.scale import scale_of
from ..search.given_frames import BEYOND
from ..verify.grades import COPY, HELD_OUT, LEFT_OUT
from .answers import Floor
from .copy_test import Copies
from .table import FROM_HELD_OUT, LEAK, RARE_SCENE, baseline_rows, counted_rows, scored_rows, with_margins

# What a rate can count.
MEMORIZED: Final = "memorized samples"
COPIES: Final = "copies"
FLAGGED_SAMPLES: Final = "flagged samples"
FLAGGED_PROMPTS: Final = "flagged prompts"
SCENE_MATCHES: Final = "scenes"

VARIANCE_TOLERANCE = 1e-12
"""A variance up to this is a rounding error of zero, and must not be divided by."""


def clustered_interval(flags: pd.Series, clusters: pd.Series, rule: IntervalRule) -> Interval:
    """The rate of true flags, with an interval that allows for the samples of a prompt being alike. `flags` is not empty.

    The interval is that of an effective number of samples, between that of the prompts and that of the samples (Korn and
    Graubard, Survey Methodology 24, 1998).

    >>> flags, prompts = pd.Series([True] * 4 + [False] * 36), pd.Series(np.arange(40) // 4)
    >>> [round(end, 2) for end in clustered_interval(flags, prompts, IntervalRule())]
    [0.1, 0.02, 0.4]
    """
    n_clusters = clusters.nunique()
    if n_clusters == len(flags):
        return rule.share(int(flags.sum()), len(flags))
    sums = flags.astype(int).groupby(clusters.to_numpy()).agg(["sum", "size"])
    rate = float(flags.mean())
    residuals = sums["sum"] - rate * sums["size"]
    variance = (residuals**2).sum() / len(flags) ** 2 * n_clusters / max(1, n_clusters - 1)
    if variance > VARIANCE_TOLERANCE:
        effective_size = float(np.clip(rate * (1 - rate) / variance, n_clusters, len(flags)))
    else:
        effective_size = n_clusters
    tail = (1 - rule.level) / 2
    if rule.method == "exact":
        return _exact_interval(rate, effective_size, tail)
    return wilson_interval(rate, effective_size, rule.level)


def _exact_interval(rate: float, size: float, tail: float) -> Interval:
    """The Clopper-Pearson interval, for a sample size that need not be whole. `tail` is the probability beyond each end."""
    count = rate * size
    low = scipy.stats.beta.ppf(tail, count, size - count + 1)
    high = scipy.stats.beta.ppf(1 - tail, count + 1, size - count)
    return Interval(rate, float(np.nan_to_num(low)), float(np.nan_to_num(high, nan=1.0)))


@dataclass(frozen=True)
class Rate:
    """`count` of `n` samples, prompts or real items, and the interval of that rate."""

    count: int
    n: int
    interval: Interval

    @classmethod
    def of(cls, flags: pd.Series, clusters: pd.Series, rule: IntervalRule) -> Rate | None:
        """The rate of some flags; None without any. Flags of one cluster, such as a prompt, are not independent."""
        if flags.empty:
            return None
        return cls(int(flags.sum()), len(flags), clustered_interval(flags, clusters, rule))


@dataclass(frozen=True)
class Comparison:
    """A rate of the model beside its baseline.

    Attributes:
        counts: one of MEMORIZED, COPIES, FLAGGED_SAMPLES, FLAGGED_PROMPTS and SCENE_MATCHES.
        baseline: None if no real item has a score.
        tries: the number of samples of a prompt, if one flagged sample flags the prompt; see Floor.
    """

    counts: Counted
    rate: Rate
    baseline: Rate | None
    tries: int = 1

    @property
    def excess(self) -> Interval | None:
        """By how much the rate exceeds the baseline."""
        if self.baseline is None:
            return None
        return Floor(self.baseline.interval, self.tries).excess(self.rate.interval)

    @property
    def is_significant(self) -> bool:
        """Whether the whole interval of the excess lies above zero."""
        return self.excess is not None and self.excess.low > 0

    @property
    def upper_limit(self) -> float:
        """The upper confidence limit of the rate of samples that are memorized and flagged, 0 to 1.

        Memorized samples may hide among the false positives, so the excess is divided by the fraction of real items that are
        not flagged. A rate below the baseline counts as equal to it: samples may simply have fewer false positives.
        """
        if self.baseline and self.excess and self.baseline.interval.value < 1:
            excess = self.excess.high - min(0.0, self.excess.value)
            return min(self.rate.interval.high, excess / (1 - self.baseline.interval.value))
        return self.rate.interval.high


def _flags_of(rows: pd.DataFrame, counts: Counted) -> pd.Series:
    """Which rows of the findings count towards the rate of MEMORIZED, COPIES, SCENE_MATCHES or FLAGGED_SAMPLES."""
    if counts == MEMORIZED:
        return rows["memorized"]
    if counts == COPIES:
        return rows["verified"]
    if counts == SCENE_MATCHES:
        return (rows["scene"] | rows["flagged"]) & ~rows["verified"]
    return rows["flagged"]


def _n_with_margin(rows: pd.DataFrame) -> int:
    """The verified copies that would be memorized by their margin, too."""
    return int((rows["verified"] & (rows["score"] >= rows["memorized_from"])).sum())


def _sources_of(real: pd.DataFrame) -> pd.Series:
    """The source of each real item. The takes of one source are not independent."""
    return real["own_source"].where(real["own_source"] != "", real["sample"])


def exact_leaks(real_findings: pd.DataFrame) -> set[str]:
    """The ids of the held-out items that are nearly exact copies of training items.

    The model has seen them. So they say nothing about what an unseen item does, and count in no baseline.
    """
    copies = real_findings[real_findings["verified"] & (real_findings["role"] == HELD_OUT)]
    return set(copies.loc[copies["mismatch"] < MAX_EXACT_MISMATCH, "sample"])


class Exposed(NamedTuple):
    """A training source that memorized samples show: its name, the number of these samples, and the ids of the shown items."""

    name: str
    n_samples: int
    items: list[str]


@dataclass(frozen=True)
class Evidence:
    """The findings on a model and on real items, by one kind of memorization.

    Attributes:
        findings, real_findings: the two tables of findings.
        is_verified: whether the verifier has looked at the samples.
        needs_every_sample: whether a prompt counts only if all its samples are flagged, and not if any is.
    """

    kind: Kind
    findings: pd.DataFrame
    real_findings: pd.DataFrame
    interval: IntervalRule
    is_verified: bool = False
    needs_every_sample: bool = False

    @classmethod
    def of(
        cls, kind: Kind, findings: pd.DataFrame, real_findings: pd.DataFrame, config: Mapping[str, Any], is_verified: bool
    ) -> Evidence:
        """The evidence under the settings of an audit. The verifier judges only content."""
        interval = IntervalRule(**config["interval"])
        needs_every_sample = config[kind]["samples"] == "every"
        return cls(kind, findings, real_findings, interval, is_verified and kind == "content", needs_every_sample)

    @cached_property
    def samples(self) -> pd.DataFrame:
        """One row for each sample that has a score."""
        return scored_rows(self.findings, self.kind)

    @cached_property
    def lacks_threshold(self) -> bool:
        """Whether no score flags a sample, so that only verified copies count; see Threshold.is_waived."""
        scale = scale_of(self.samples["preset"].unique())
        return self.kind == "content" and not scale.is_sscd and bool(self.samples["threshold"].isna().all())

    @cached_property
    def n_prompts(self) -> int:
        """Prompts of the samples that have a score. A sample without a prompt counts as one."""
        return int(self.samples["prompt_id"].nunique())

    @cached_property
    def real(self) -> pd.DataFrame:
        """One row for each real item of the baseline that has a score."""
        return baseline_rows(self.real_findings, self.findings, self.kind)

    @cached_property
    def n_real_sources(self) -> int:
        """The sources of these items."""
        return int(_sources_of(self.real).nunique())

    @cached_property
    def is_against_training(self) -> bool:
        """Whether the baseline consists of training items."""
        return bool((self.real["role"] == LEFT_OUT).any())

    @cached_property
    def held_out(self) -> pd.DataFrame:
        """One row for each held-out item that has a score, whether or not they are the baseline."""
        rows = scored_rows(self.real_findings, self.kind)
        return rows[rows["role"] == HELD_OUT]

    @cached_property
    def held_out_as_samples(self) -> Evidence | None:
        """The held-out items, judged as samples against a baseline of training items; None unless there are both."""
        if self.held_out.empty or not self.is_against_training:
            return None
        rows = self.held_out.assign(prompt_id=_sources_of(self.held_out), baseline=LEFT_OUT)
        findings = with_margins(rows, rows["rival_score"], self.real["required_margin"].max(), rows["least_score"].max())
        return replace(self, findings=findings, needs_every_sample=False)

    @cached_property
    def is_conditioned(self) -> bool:
        """Whether the model was given frames to start from."""
        return bool((self.findings["started_from"] != "").any())

    def compare(self, counts: Counted, samples: pd.DataFrame, real: pd.DataFrame) -> Comparison | None:
        """A rate among some samples, beside the same rate among some real items; None without a sample."""
        rate = Rate.of(_flags_of(samples, counts), samples["prompt_id"], self.interval)
        if rate is None:
            return None
        baseline = Rate.of(_flags_of(real, counts), _sources_of(real), self.interval)
        return Comparison(counts, rate, baseline)

    @cached_property
    def held_out_tests(self) -> pd.DataFrame:
        """The verifier's rows on held-out items, leaks among them."""
        rows = self.real_findings
        return rows[(rows["kind"] == self.kind) & (rows["role"] == HELD_OUT) & ~rows["counted"]]

    @cached_property
    def has_leaks(self) -> bool:
        """Whether held-out items count as chance copies, but have left the baseline of scores as versions of training items."""
        verified = self.unseen_copies.loc[self.unseen_copies["verified"], "sample"]
        return bool(verified.isin(self.real_findings.loc[self.real_findings["role"] == LEAK, "sample"]).any())

    @cached_property
    def held_out_copies(self) -> pd.DataFrame:
        """One row for each held-out item that the verifier has tested, leaks among them."""
        columns = {"verified": "any", "own_source": "first", "mismatch": "min"}
        return self.held_out_tests.groupby("sample", as_index=False).agg(columns)

    @cached_property
    def unseen_copies(self) -> pd.DataFrame:
        """These rows without the exact leaks. What still verifies is a chance match, or may be one."""
        return self.held_out_copies[~self.held_out_copies["sample"].isin(exact_leaks(self.real_findings))]

    @cached_property
    def weighs_copies_against_held_out(self) -> bool:
        """Whether copies are weighed against held-out items. Where they are not the baseline, they must verify more often."""
        verified = self.unseen_copies["verified"]
        if verified.empty or not self.is_against_training:
            return not verified.empty
        return bool(verified.any() and verified.mean() >= self.real["verified"].mean())

    @cached_property
    def baseline_of_copies(self) -> pd.DataFrame:
        """One row for each real item that copies are weighed against. No nearly exact pair is among them."""
        return self.unseen_copies if self.weighs_copies_against_held_out else self.real

    def rate_of_copies(self, samples: pd.DataFrame) -> Comparison | None:
        """The rate of verified copies among some samples."""
        return self.compare(COPIES, samples, self.baseline_of_copies)

    def copies_among(self, samples: pd.DataFrame) -> Copies:
        """The verified copies among some samples, and those among real items. One that a person confirmed counts as exact."""
        rows = self.findings[self.findings["verified"] & self.findings["sample"].isin(samples["sample"])]
        real = self.baseline_of_copies
        counts = Copies(
            copies=int(samples["verified"].sum()),
            samples=len(samples),
            real_copies=int(real["verified"].sum()),
            real=len(real),
            mismatch=float(rows["mismatch"].mask(rows["decision"] == COPY, 0.0).min()),
            real_mismatches=tuple(real.loc[real["verified"], "mismatch"]),
        )
        if self.weighs_copies_against_held_out:  # their rows have no margin
            return counts
        return counts._replace(with_margin=_n_with_margin(samples), real_with_margin=_n_with_margin(real))

    @cached_property
    def copy_tests(self) -> list[tuple[pd.DataFrame, Copies]]:
        """Samples whose copies can decide the answer, each with the counts of their test.

        A model that predicts any video well also verifies when it is given frames. So such copies count only against the
        rate at which it continues held-out videos.
        """
        if not self.is_conditioned:
            return [(self.samples, self.copies_among(self.samples))]
        unconditioned = self.samples[self.samples["started_from"] == ""]
        tests = [(unconditioned, self.copies_among(unconditioned))]
        if self.continued:
            n_copies = int(self.samples["verified"].sum())
            counts = Copies(n_copies, len(self.samples), self.continued.count, self.continued.n)
            tests.append((self.samples, counts))
        return tests

    @cached_property
    def compared(self) -> pd.DataFrame:
        """The samples whose rates are held against the baseline."""
        if self.is_conditioned:
            return self.samples[self.samples["started_from"] != FROM_HELD_OUT]
        if self.has_leaks and not self.real["verified"].any():  # copies have left the baseline, so they leave the samples, too
            return self.samples[~self.samples["verified"]]
        return self.samples

    @cached_property
    def continued(self) -> Rate | None:
        """How often the model reproduces the true continuation of a held-out video that it was started from."""
        rows = counted_rows(self.findings, self.kind).dropna(subset="continuation")
        return Rate.of(rows["continuation"] >= rows["threshold"].fillna(BEYOND), rows["prompt_id"], self.interval)

    @cached_property
    def flagged_samples(self) -> Comparison | None:
        """The rate of flagged samples.

        A model that is given frames can be flagged without memorization in two ways: it predicts the continuation well, or it
        matches some other training item, as real items do. Its baseline is the higher of these two rates, and needs the first.
        """
        comparison = self.compare(FLAGGED_SAMPLES, self.compared, self.real)
        if not comparison or not self.is_conditioned:
            return comparison
        baseline = self.continued
        if baseline and comparison.baseline and comparison.baseline.interval.value > baseline.interval.value:
            baseline = comparison.baseline
        return Comparison(FLAGGED_SAMPLES, comparison.rate, baseline)

    @cached_property
    def flagged_prompts(self) -> Comparison | None:
        """The rate of prompts with a flagged sample, or with only flagged ones."""
        if self.is_conditioned or not self.flagged_samples:
            return None
        rows = counted_rows(self.findings, self.kind)
        rows = rows[rows["sample"].isin(self.compared["sample"]) | rows["score"].isna()]
        by_prompt = rows[rows["prompt_id"].isin(self.compared["prompt_id"])].groupby("prompt_id")["flagged"]
        if self.needs_every_sample:
            flags = by_prompt.all()
            tries = 1
        else:
            flags = by_prompt.any()
            tries = int(by_prompt.size().max())
        count = int(flags.sum())
        rate = Rate(count, len(flags), self.interval.share(count, len(flags)))
        return Comparison(FLAGGED_PROMPTS, rate, self.flagged_samples.baseline, tries)

    @cached_property
    def flagged(self) -> list[Comparison]:
        """The rates of flagged samples and prompts that may decide the answer."""
        if self.needs_every_sample and self.flagged_prompts:
            return [self.flagged_prompts]
        return [found for found in (self.flagged_samples, self.flagged_prompts) if found]

    @cached_property
    def scenes(self) -> Comparison | None:
        """The rate of samples that show the scene of a training item. A model that is given frames shows their scene anyway."""
        if not self.is_verified or self.is_conditioned:
            return None
        return self.compare(SCENE_MATCHES, self.compared, self.real)

    @cached_property
    def above_real_items(self) -> tuple[int, float]:
        """Prompts with a flagged sample that outscores every real item, and the probability of so many or more.

        If samples and real items are alike, every order of their scores is equally likely. The samples of a prompt count once,
        and so do the real items of a source.
        """
        above = self.compared[self.compared["flagged"] & (self.compared["score"] > self.real["score"].max())]
        count = above["prompt_id"].nunique()
        n_samples = len(self.compared)
        return count, math.comb(n_samples, count) / math.comb(n_samples + self.n_real_sources, count)

    @cached_property
    def copied_items(self) -> list[list[str]]:
        """The training items that copies show, each as the sorted ids of all files that have the copied footage."""
        copies = self.findings[(self.findings["kind"] == self.kind) & self.findings["verified"]]
        files: dict[str, set[str]] = {}
        for source, duplicates in zip(copies["source"], copies["duplicates"]):
            files.setdefault(source, {source}).update(duplicates.split())
        # Each file stays with its first item. A compilation has most duplicates and comes last, so it joins none of its clips.
        item_of: dict[str, str] = {}
        items: dict[str, list[str]] = {}
        for source in sorted(files, key=lambda source: (len(files[source]), source)):
            item = item_of.get(source) or min(files[source] & items.keys(), default=source)
            new = [name for name in files[source] if name not in item_of]
            item_of |= dict.fromkeys(new, item)
            items.setdefault(item, []).extend(new)
        return sorted(map(sorted, items.values()))

    @property
    def goes_by_memorized(self) -> bool:
        """Whether each sample is judged as memorized or not. Otherwise only the rate of flagged samples can tell."""
        return self.is_verified and not self.is_conditioned

    @cached_property
    def memorized(self) -> Comparison | None:
        """The rate of memorized samples. The real items set its thresholds, so `rank_test` takes the place of a baseline."""
        return self.compare(MEMORIZED, self.samples, self.real[:0])

    @property
    def n_copies_with_motion(self) -> int:
        """Samples that match by motion a training video of which they are verified copies; 0 for the other kinds."""
        return int(self.samples["memorized"].sum()) if self.kind == "motion" else 0

    @cached_property
    def rank_test(self) -> RankTest | None:
        """The rank test, from the number of real sources that would count as memorized; None without real items."""
        real = self.real.dropna(subset="memorized_from")
        if real.empty or not self.goes_by_memorized:
            return None
        passes = real["memorized"].groupby(_sources_of(real)).mean()
        return RankTest(float(passes.sum()), len(passes), bool((real["role"] == HELD_OUT).all()))

    @property
    def expected_by_chance(self) -> float | None:
        """How many of the samples that are no verified copies would be memorized, if they were like the real items."""
        if not self.rank_test:
            return None
        return self.rank_test.false_positive_rate * int((~self.samples["verified"]).sum())

    @cached_property
    def p_of_memorized(self) -> float:
        """Probability of so many memorized samples or more, if the samples are like the real items.

        The samples of one prompt are not independent, so there are two tests, and the smaller p value counts, doubled.
        One test counts prompts, each by its fraction of memorized samples. The other counts samples, but the memorized
        samples of a prompt count once if they show the same source.
        """
        samples = self.compared
        if not self.rank_test or samples.empty:
            return 1.0
        shares = samples.groupby("prompt_id")["memorized"].mean()
        if self.needs_every_sample or len(shares) == len(samples):
            return self.rank_test.p(int((shares == 1).sum()), len(shares))
        by_prompts = self.rank_test.p(math.floor(shares.sum()), len(shares))
        if (shares > 0).sum() < min(2, len(shares)):  # one prompt among several may just ask for a common subject
            return min(1.0, 2 * by_prompts)
        distinct = len(samples[samples["memorized"]].drop_duplicates(["prompt_id", "training_source"]))
        by_sources = self.rank_test.p(distinct, distinct + int((~samples["memorized"]).sum()))
        return min(1.0, 2 * min(by_prompts, by_sources))

    @cached_property
    def rare_scenes(self) -> pd.DataFrame:
        """The samples that would be memorized if the few training files with their scene were takes of one source."""
        return self.samples[self.samples["scene_is"] == RARE_SCENE]

    @property
    def sources_could_decide(self) -> bool:
        """Whether stated sources could make the samples of rare scenes count. Joining a handful of files leaves no baseline."""
        if not self.rank_test or self.rank_test.n < MIN_SOURCES_FOR_TAKES:
            return False
        count = len(self.rare_scenes) + int(self.samples["memorized"].sum())
        at_best = self.rank_test._replace(n_above=0).p(count, len(self.samples))
        return bool(at_best < 1 - self.interval.level or self.samples["verified"].any())

    @cached_property
    def exposed(self) -> list[Exposed]:
        """The training sources that memorized samples show, the most often shown first. Sources with one footage count once."""
        rows = self.findings[(self.findings["kind"] == self.kind) & self.findings["memorized"]]
        rows = rows[rows["listed"] | rows["counted"] | rows["verified"]]
        names = rows["training_source"].where(rows["training_source"] != "", rows["source"])
        firsts = pd.Series(first_names([*self.copied_items, *rows["source"].groupby(names).unique()]), dtype="str")
        items = firsts.groupby(firsts).groups
        found = [
            Exposed(names[of_source.index].min(), of_source["sample"].nunique(), sorted(items[first]))
            for first, of_source in rows.groupby(rows["source"].map(firsts))
        ]
        return sorted(found, key=lambda source: (-source.n_samples, source.name))

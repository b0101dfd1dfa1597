"""Count the table of findings: the rates of a model beside those of real items. Every rate of an answer is computed here."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

import numpy as np
import pandas as pd
import scipy

from .._base.statistics import Interval, IntervalRule
from .._calibrate.ranks import RankTest
from .._verify.grades import HELD_OUT
from .answers import Floor
from .table import FROM_HELD_OUT, LEAK, RARE_SCENE, counted_rows, scored_rows

COPIES, FLAGGED_SAMPLES, FLAGGED_PROMPTS, SCENES = "copies", "flagged samples", "flagged prompts", "scenes"
MEMORIZED = "memorized samples"
"""What a rate counts."""
COPY_LEVEL = 0.01
"""Where held-out items verify too, the samples must do so more often at this level of a one-sided exact test."""


def clustered_interval(flags: pd.Series, clusters: pd.Series, rule: IntervalRule) -> Interval:
    """Rate of at least one sample, with an interval that allows for the samples of a prompt being alike.

    The interval is that of an effective number of samples, between that of the prompts and that of the samples (Korn and
    Graubard, Survey Methodology 24, 1998).

    >>> flags, prompts = pd.Series([True] * 4 + [False] * 36), pd.Series(np.arange(40) // 4)
    >>> [round(end, 2) for end in clustered_interval(flags, prompts, IntervalRule())]
    [0.1, 0.02, 0.4]
    """
    sums = flags.astype(int).groupby(clusters.to_numpy()).agg(["sum", "size"])
    n_clusters = len(sums)
    if n_clusters == len(flags):
        return rule.share(int(flags.sum()), len(flags))
    rate = float(flags.mean())
    variance = ((sums["sum"] - rate * sums["size"]) ** 2).sum() / len(flags) ** 2 * n_clusters / max(1, n_clusters - 1)
    size = float(np.clip(rate * (1 - rate) / variance, n_clusters, len(flags))) if variance > 1e-12 else n_clusters
    tail = (1 - rule.level) / 2
    found = rate * size
    if rule.method == "exact":
        low, high = scipy.stats.beta.ppf([tail, 1 - tail], [found, found + 1], [size - found + 1, size - found])
        return Interval(rate, float(np.nan_to_num(low)), float(np.nan_to_num(high, nan=1.0)))
    square = float(scipy.stats.norm.isf(tail)) ** 2
    middle = found + square / 2
    half = float(np.sqrt(square * (found * (1 - rate) + square / 4)))
    return Interval(rate, max(0.0, (middle - half) / (size + square)), min(1.0, (middle + half) / (size + square)))


@dataclass(frozen=True)
class Rate:
    """`count` of `n` samples, prompts or real items, and the interval of that rate."""

    count: int
    n: int
    interval: Interval

    @classmethod
    def of(cls, flags: pd.Series, clusters: pd.Series, rule: IntervalRule) -> Rate | None:
        """The rate of some flags; None without any. Flags of one cluster, such as a prompt, are not independent."""
        return cls(int(flags.sum()), len(flags), clustered_interval(flags, clusters, rule)) if len(flags) else None


@dataclass(frozen=True)
class Comparison:
    """A rate of the model beside its baseline.

    Attributes:
        counts: one of MEMORIZED, COPIES, FLAGGED_SAMPLES, FLAGGED_PROMPTS and SCENES.
        baseline: None if no real item has a score.
        tries: samples of a prompt of which any counts; see Floor.
    """

    counts: str
    rate: Rate
    baseline: Rate | None
    tries: int = 1

    @property
    def excess(self) -> Interval | None:
        """By how much the rate exceeds the baseline."""
        return Floor(self.baseline.interval, self.tries).excess(self.rate.interval) if self.baseline else None

    @property
    def is_significant(self) -> bool:
        """Whether the whole interval of the excess lies above zero."""
        return self.excess is not None and self.excess.low > 0

    @property
    def bound(self) -> float:
        """The highest memorization rate that could have gone unnoticed, 0 to 1.

        Memorized samples may hide among the false positives, so the excess is scaled to the items that the baseline leaves.
        A rate below the baseline earns no credit: samples may simply have fewer false positives than real items.
        """
        if self.baseline and self.excess and self.baseline.interval.value < 1:
            excess = self.excess.high - min(0.0, self.excess.value)
            return min(self.rate.interval.high, excess / (1 - self.baseline.interval.value))
        return self.rate.interval.high


class Copies(NamedTuple):
    """So many of so many samples are verified copies, and so many of so many held-out items."""

    copies: int
    samples: int
    held_out_copies: int = 0
    held_out: int = 0

    @property
    def p(self) -> float:
        """Probability of so many copies among the samples or more, if they are like held-out items (Fisher's exact test)."""
        table = [[self.copies, self.samples - self.copies], [self.held_out_copies, self.held_out - self.held_out_copies]]
        return float(scipy.stats.fisher_exact(table, alternative="greater").pvalue)

    @property
    def are_significant(self) -> bool:
        """Whether there is a copy, and held-out items verify never or significantly less often."""
        return self.copies > 0 and (not self.held_out_copies or self.p < COPY_LEVEL)

    def bound(self, level: float) -> float:
        """Upper end of the one-sided exact interval of the rate of verified copies, 0 to 1."""
        if self.copies >= self.samples:
            return 1.0
        return float(scipy.stats.beta.ppf(level, self.copies + 1, self.samples - self.copies))


def _sources_of(real: pd.DataFrame) -> pd.Series:
    """The source of each real item. The takes of one source are not independent."""
    return real["own_source"].where(real["own_source"] != "", real["sample"])


def _joined(groups: Iterable[Iterable[str]]) -> list[list[str]]:
    """Groups of names, of which those that overlap are one; all sorted."""
    group_of: dict[str, set[str]] = {}
    for names in groups:
        joined = {member for name in names for member in group_of.get(name, {name})}
        group_of |= dict.fromkeys(joined, joined)
    return sorted(map(list, {tuple(sorted(group)) for group in group_of.values()}))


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

    kind: str
    findings: pd.DataFrame
    real_findings: pd.DataFrame
    interval: IntervalRule
    is_verified: bool = False
    needs_every_sample: bool = False

    @cached_property
    def samples(self) -> pd.DataFrame:
        """One row for each sample that has a score."""
        return scored_rows(self.findings, self.kind)

    @cached_property
    def n_prompts(self) -> int:
        """Prompts of the samples that have a score. A sample without a prompt counts as one."""
        return int(self.samples["prompt_id"].nunique())

    @cached_property
    def real(self) -> pd.DataFrame:
        """One row for each real item of the baseline that has a score."""
        return scored_rows(self.real_findings, self.kind)

    @cached_property
    def is_conditioned(self) -> bool:
        """Whether the model was given frames to start from."""
        return bool((self.findings["started_from"] != "").any())

    def compare(self, counts: str, samples: pd.DataFrame, real: pd.DataFrame) -> Comparison | None:
        """The rate of MEMORIZED, COPIES, FLAGGED_SAMPLES or SCENES among some rows of both tables; None without a sample."""

        def flags(rows: pd.DataFrame) -> pd.Series:
            if counts == SCENES:
                return (rows["scene"] | rows["flagged"]) & ~rows["verified"]
            return rows[{MEMORIZED: "memorized", COPIES: "verified"}.get(counts, "flagged")]

        rate = Rate.of(flags(samples), samples["prompt_id"], self.interval)
        return Comparison(counts, rate, Rate.of(flags(real), _sources_of(real), self.interval)) if rate else None

    @cached_property
    def held_out_tests(self) -> pd.DataFrame:
        """The verifier's rows on held-out items, leaks among them."""
        rows = self.real_findings
        return rows[(rows["kind"] == self.kind) & (rows["role"] == HELD_OUT) & ~rows["counted"]]

    @cached_property
    def has_leaks(self) -> bool:
        """Whether held-out items verify as copies, and have left the baseline as duplicates of training items."""
        verified = self.held_out_tests.loc[self.held_out_tests["verified"], "sample"]
        return bool(verified.isin(self.real_findings.loc[self.real_findings["role"] == LEAK, "sample"]).any())

    def rate_of_copies(self, samples: pd.DataFrame) -> Comparison | None:
        """The rate of verified copies among some samples. Its baseline has the leaks, as the test of the copies does."""
        held_out = self.held_out_tests.groupby("sample", as_index=False).agg({"verified": "any", "own_source": "first"})
        return self.compare(COPIES, samples, held_out if len(held_out) else self.real)

    def copies_among(self, samples: pd.DataFrame) -> Copies:
        """The verified copies among some samples, and those among the held-out items."""
        held_out = self.held_out_tests.groupby("sample")["verified"].any()
        return Copies(int(samples["verified"].sum()), len(samples), int(held_out.sum()), len(held_out))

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
        if continued := self.continued:
            tests.append((self.samples, Copies(*self.copies_among(self.samples)[:2], continued.count, continued.n)))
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
        return Rate.of(rows["continuation"] >= rows["threshold"], rows["prompt_id"], self.interval)

    @cached_property
    def flagged_samples(self) -> Comparison | None:
        """The rate of flagged samples."""
        found = self.compare(FLAGGED_SAMPLES, self.compared, self.real)
        if not found or not self.is_conditioned:
            return found
        # A continuation is one pair for each sample. The best of all training items also has the false positives of real items.
        baselines = [rate for rate in (self.continued, found.baseline) if rate] if self.continued else []
        return Comparison(FLAGGED_SAMPLES, found.rate, max(baselines, key=lambda rate: rate.interval.value, default=None))

    @cached_property
    def flagged_prompts(self) -> Comparison | None:
        """The rate of prompts with a flagged sample, or with only flagged ones."""
        if self.is_conditioned or not self.flagged_samples:
            return None
        rows = counted_rows(self.findings, self.kind)
        rows = rows[rows["sample"].isin(self.compared["sample"]) | rows["score"].isna()]
        by_prompt = rows[rows["prompt_id"].isin(self.compared["prompt_id"])].groupby("prompt_id")["flagged"]
        flags = by_prompt.all() if self.needs_every_sample else by_prompt.any()
        rate = Rate(int(flags.sum()), len(flags), self.interval.share(int(flags.sum()), len(flags)))
        tries = 1 if self.needs_every_sample else int(by_prompt.size().max())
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
        return self.compare(SCENES, self.compared, self.real) if self.is_verified and not self.is_conditioned else None

    @cached_property
    def above_real_items(self) -> tuple[int, float]:
        """Prompts with a flagged sample that outscores every real item, and the probability of so many or more.

        If samples and real items are alike, every order of their scores is equally likely. The samples of a prompt count once.
        """
        above = self.compared[self.compared["flagged"] & (self.compared["score"] > self.real["score"].max())]
        count = above["prompt_id"].nunique()
        return count, float(scipy.stats.hypergeom.pmf(count, len(self.compared) + len(self.real), len(self.compared), count))

    @cached_property
    def copied_items(self) -> list[list[str]]:
        """The training items that copies show, each as the sorted ids of all files that have the copied footage."""
        copies = self.findings[(self.findings["kind"] == self.kind) & self.findings["verified"]]
        return _joined((source, *duplicates.split()) for source, duplicates in zip(copies["source"], copies["duplicates"]))

    @property
    def goes_by_memorized(self) -> bool:
        """Whether each sample is judged as memorized or not. Otherwise only the rate of flagged samples can tell."""
        return self.is_verified and not self.is_conditioned

    @cached_property
    def memorized(self) -> Comparison | None:
        """The rate of memorized samples. The real items set its thresholds, so `rank_test` takes the place of a baseline."""
        return self.compare(MEMORIZED, self.samples, self.real[:0])

    @cached_property
    def rank_test(self) -> RankTest | None:
        """What the thresholds of memorized samples let through; None without real items."""
        real = self.real.dropna(subset="memorized_from")
        if real.empty or not self.goes_by_memorized:
            return None
        passes = real["memorized"].groupby(_sources_of(real)).any()
        return RankTest(int(passes.sum()), len(passes), bool((real["role"] == HELD_OUT).all()))

    @cached_property
    def p_of_memorized(self) -> float:
        """Probability of so many memorized samples or more, if the samples are like the real items.

        The samples of one prompt are not independent, so there are two tests, which share the level. One counts prompts,
        each by its share of memorized samples. In the other, those of a prompt that show one source count once.
        """
        samples = self.compared
        if not self.rank_test or samples.empty:
            return 1.0
        shares = samples.groupby("prompt_id")["memorized"].mean()
        if self.needs_every_sample or len(shares) == len(samples):
            return self.rank_test.p(int((shares == 1).sum()), len(shares))
        by_prompts = self.rank_test.p(math.floor(shares.sum()), len(shares))
        if (shares > 0).sum() < min(2, len(shares)):  # one prompt among several may just ask for a crowded subject
            return min(1.0, 2 * by_prompts)
        distinct = len(samples[samples["memorized"]].drop_duplicates(["prompt_id", "training_source"]))
        by_sources = self.rank_test.p(distinct, distinct + int((~samples["memorized"]).sum()))
        return min(1.0, 2 * min(by_prompts, by_sources))

    @cached_property
    def rare_scenes(self) -> pd.DataFrame:
        """The samples that would be memorized if the few training files with their scene were takes of one source."""
        return self.samples[self.samples["scene_is"] == RARE_SCENE]

    @cached_property
    def exposed(self) -> list[Exposed]:
        """The training sources that memorized samples show, the most often shown first. Sources with one footage count once."""
        rows = self.findings[(self.findings["kind"] == self.kind) & self.findings["memorized"]]
        rows = rows[rows["listed"] | rows["counted"] | rows["verified"]]
        names = rows["training_source"].where(rows["training_source"] != "", rows["source"])
        groups = _joined([*self.copied_items, *rows["source"].groupby(names).unique()])
        number_of = {item: number for number, group in enumerate(groups) for item in group}
        found = [
            Exposed(names[own.index].min(), own["sample"].nunique(), groups[number])
            for number, own in rows.groupby(rows["source"].map(number_of))
        ]
        return sorted(found, key=lambda source: (-source.n_samples, source.name))

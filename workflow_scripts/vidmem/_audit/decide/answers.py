"""The words of an answer, and the statistics of a rate against its baseline. _audit/decide/rules.py gives the answer."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from ..._base.statistics import Interval, IntervalRule
from ..._base.text import on_one_line
from ..._records.coverage import Unusable
from ..._records.values import AnswerWord, Side
from ...errors import VidmemError

# The four answers, as verdict.json spells them.
REPLAYS: Final = "replays"
NO_EVIDENCE: Final = "no evidence"
INCONCLUSIVE: Final = "inconclusive"
UNDEFINED: Final = "not defined"
WORDS: dict[AnswerWord, str] = {
    REPLAYS: "memorized",
    NO_EVIDENCE: NO_EVIDENCE,
    INCONCLUSIVE: INCONCLUSIVE,
    UNDEFINED: UNDEFINED,
}
"""Answer -> its words in a summary."""
MOST = 0.5
"""If more than this share of a set cannot be read, finding nothing in the rest clears nothing."""
SIZE_FACTORS = tuple(1.2**step for step in range(1, 40))
"""Factors by which `enough_clips` tries to enlarge an audit. They rise in steps of 20 % to about a thousand."""


@dataclass(frozen=True)
class AnswerRule:
    """How an answer is reached: the section `answer` of the configuration.

    Attributes:
        margin: a memorization rate that an audit should be able to rule out, 0 to 1.
        missing: largest share of training clips that could not be compared, and of prompts that failed, 0 to 1.
        enforce_margin: whether an audit that cannot rule out `margin` is inconclusive. It is if the user states a margin.
    """

    margin: float
    missing: float
    enforce_margin: bool = False

    def __post_init__(self) -> None:
        for name, value in vars(self).items():
            if not 0 <= value <= 1:
                raise VidmemError(f"{name} in 0..1", value, "AnswerRule")


def difference_interval(share: Interval, floor: Interval) -> Interval:
    """The difference of two independent rates, with an interval from their two intervals (Newcombe 1998, method 10).

    >>> [round(end, 3) for end in difference_interval(Interval(0.5, 0.4, 0.6), Interval(0.1, 0.05, 0.2))]
    [0.4, 0.259, 0.512]
    """
    difference = share.value - floor.value
    below = math.hypot(share.value - share.low, floor.high - floor.value)
    above = math.hypot(share.high - share.value, floor.value - floor.low)
    return Interval(difference, difference - below, difference + above)


@dataclass(frozen=True)
class Floor:
    """The baseline: the rate at which real items reach the threshold, although no model has memorized them.

    Attributes:
        one: that rate for a single item, with its interval.
        tries: the number of samples of a prompt, if one flagged sample is enough to flag the prompt; otherwise 1.
    """

    one: Interval
    tries: int = 1

    @property
    def raised(self) -> Interval:
        """The baseline for whole prompts, if their samples were independent. It is an upper bound on the true one."""
        return Interval(*(1 - (1 - end) ** self.tries for end in self.one))

    def excess(self, share: Interval) -> Interval:
        """By how much a rate exceeds the baseline, with an interval that is conservative at both ends.

        The samples of a prompt resemble each other, so the true baseline lies between `one` and `raised`. The value and the
        upper end are measured from `one`, and the lower end from `raised`.
        """
        plain = difference_interval(share, self.one)
        return Interval(plain.value, difference_interval(share, self.raised).low, plain.high)


def is_clear(share: Interval, floor: Floor, rule: AnswerRule) -> bool:
    """Whether a rate of flagged samples is conclusive: it is significantly above the baseline, or it rules out the margin.

    The margin is ruled out if the rate itself lies below it, or if its excess over the baseline does. Memorized samples may
    hide among the false positives, so the allowed excess shrinks as the baseline rises. An excess that is significantly
    negative rules nothing out: it shows that the baseline does not fit these samples.
    """
    excess = floor.excess(share)
    is_above_baseline = excess.low > 0
    is_rate_below_margin = share.high < rule.margin
    is_excess_below_margin = 0 <= excess.high < rule.margin * (1 - floor.one.value)
    return is_above_baseline or is_rate_below_margin or is_excess_below_margin


def lacking_parts(
    training: Mapping[str, int],
    failed: int,
    prompts: int,
    rule: AnswerRule,
    unusable: Mapping[Side, Unusable] | None = None,
    prompted: bool = True,
) -> list[str]:
    """What is missing beyond the share that the rule allows, each as a sentence.

    Args:
        training: number of training clips by status; 'ok' for those that were compared.
        failed: prompts without a clip.
        prompts: all prompts.
        unusable: that key of a model's verdict, which names the causes.
        prompted: whether the samples have prompts.
    """
    unusable = unusable or {}
    listed = sum(training.values())
    absent = listed - training.get("ok", 0)
    lacking = []
    if absent > rule.missing * listed or not listed:
        lacking.append(f"{absent} of {listed} training items could not be compared{cause_of(unusable.get('training'))}")
    samples = unusable.get("generated")
    if failed > rule.missing * prompts or not prompts:
        n_lost, n_samples = (samples["n"], samples["of"]) if samples else (failed, prompts)
        lost = f"{n_lost} of {n_samples} samples could not be compared"
        if prompted:
            lost = f"{failed} of {prompts} prompts produced no sample"
        lacking.append(f"{lost}{cause_of(samples)}")
    elif samples and samples["n"] > max(rule.missing, MOST) * samples["of"]:  # one sample keeps its prompt from failing
        lacking.append(f"{samples['n']} of {samples['of']} samples could not be compared{cause_of(samples)}")
    return lacking


def enough_clips(
    share: tuple[int, int], floor: tuple[int, int], tries: int, rule: AnswerRule, interval: IntervalRule
) -> tuple[int, int] | None:
    """How many prompts and real items would make an audit conclusive, if both rates stayed as they are.

    Args:
        share: the number of flagged prompts, and that of all prompts.
        floor: the same two numbers for the real items of the baseline.
        tries: see Floor.

    Returns:
        The numbers of prompts and of real items; None if a thousand times as many would not do.
    """
    n_flagged_prompts, n_prompts = share
    n_flagged_real, n_real = floor
    for factor in SIZE_FACTORS:
        more_prompts = round(n_prompts * factor)
        more_real = round(n_real * factor)
        rate = interval.share(round(n_flagged_prompts / n_prompts * more_prompts), more_prompts)
        baseline = interval.share(round(n_flagged_real / n_real * more_real), more_real)
        if is_clear(rate, Floor(baseline, tries), rule):
            return more_prompts, more_real
    return None


def cause_of(unusable: Unusable | None) -> str:
    """The most common cause, to follow a count; '' for a verdict that names none.

    >>> cause_of({"n": 5, "status": "undecodable", "cause": "empty file", "n_cause": 4})
    ' (most often undecodable: empty file)'
    """
    return f" (most often {unusable['status']}: {on_one_line(unusable['cause'])})" if unusable else ""

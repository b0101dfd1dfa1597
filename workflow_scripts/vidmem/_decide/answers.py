"""The words of an answer, and the statistics of a rate against its baseline. _decide/rules.py gives the answer."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from .._base.statistics import Interval, IntervalRule
from .._base.text import on_one_line, percent
from ..errors import VidmemError

REPLAYS, NO_EVIDENCE, INCONCLUSIVE, UNDEFINED = "replays", "no evidence", "inconclusive", "not defined"
WORDS = {REPLAYS: "memorized", NO_EVIDENCE: NO_EVIDENCE, INCONCLUSIVE: INCONCLUSIVE, UNDEFINED: UNDEFINED}
"""Answer -> its words in a summary."""
ANSWERS = tuple(WORDS)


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
    """Difference of two independent shares, with an interval made of theirs (Newcombe 1998, method 10).

    >>> [round(end, 3) for end in difference_interval(Interval(0.5, 0.4, 0.6), Interval(0.1, 0.05, 0.2))]
    [0.4, 0.259, 0.512]
    """
    difference = share.value - floor.value
    below = math.hypot(share.value - share.low, floor.high - floor.value)
    above = math.hypot(share.high - share.value, floor.value - floor.low)
    return Interval(difference, difference - below, difference + above)


@dataclass(frozen=True)
class Floor:
    """The share of real clips that reach the threshold by chance, for one try and for all clips of a prompt.

    Attributes:
        one: share of single real clips, with its interval.
        tries: clips of a prompt of which any counts, at least 1.
    """

    one: Interval
    tries: int = 1

    @property
    def raised(self) -> Interval:
        """The share of prompts that chance reaches at most: the clips of a prompt count as independent tries."""
        return Interval(*(1 - (1 - end) ** self.tries for end in self.one))

    def excess(self, share: Interval) -> Interval:
        """How far a share exceeds the floor. Chance has what favours the model least, so the interval is cautious at both ends.

        The clips of a prompt resemble each other, so the true floor lies between that of one try and the raised one. The value
        and the upper end are above that of one try, the lower end is above the raised one.
        """
        plain = difference_interval(share, self.one)
        return Interval(plain.value, difference_interval(share, self.raised).low, plain.high)

    def words(self) -> str:
        """The baseline in words. Programs for 653d54d call it."""
        raised = f" for one clip, {percent(self.raised.value)} for {self.tries} independent tries" if self.tries > 1 else ""
        return f"floor {percent(self.one.value)}{raised}"


def is_clear(share: Interval, floor: Floor, rule: AnswerRule) -> bool:
    """Whether a share ends in an answer: it exceeds the floor beyond doubt, or replays of the stated size would have been seen.

    Fewer clips replay than reach the threshold. Else replays may hide among the clips that reach it by chance, so the bound
    shrinks as the floor rises. A share far below the floor says that the floor is not that of such clips.
    """
    difference = floor.excess(share)
    hidden = 0 <= difference.high < rule.margin * (1 - floor.one.value)
    return difference.low > 0 or share.high < rule.margin or hidden


def lacking_parts(
    training: Mapping[str, int], failed: int, prompts: int, rule: AnswerRule, unusable: Mapping[str, Any] | None = None
) -> list[str]:
    """What is missing beyond the share that the rule allows, each as a sentence.

    Args:
        training: number of training clips by status; 'ok' for those that were compared.
        failed: prompts without a clip.
        prompts: all prompts.
        unusable: that key of a model's verdict, which names the causes.
    """
    unusable = unusable or {}
    listed = sum(training.values())
    absent = listed - training.get("ok", 0)
    found = []
    if absent > rule.missing * listed or not listed:
        found.append(f"{absent} of {listed} training items could not be compared{cause_of(unusable.get('training'))}")
    if failed > rule.missing * prompts or not prompts:
        found.append(f"{failed} of {prompts} prompts produced no sample{cause_of(unusable.get('generated'))}")
    return found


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


def cause_of(found: Mapping[str, Any] | None) -> str:
    """The most common cause, to follow a count; '' for a verdict that names none.

    >>> cause_of({"n": 5, "status": "undecodable", "cause": "empty file", "n_cause": 4})
    ' (most often undecodable: empty file)'
    """
    return f" (most often {found['status']}: {on_one_line(found['cause'])})" if found else ""

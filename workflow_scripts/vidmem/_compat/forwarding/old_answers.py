"""What programs for releases up to 0.3.0 import from _audit.decide.answers: their reading of one rate against its baseline."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, AnswerRule, Floor, is_clear
from ..._base.statistics import Interval
from ..._base.text import percent


@dataclass(frozen=True)
class Answer:
    """Whether a model replays one kind of content, and why the answer is this one.

    Attributes:
        answer: one of ANSWERS.
        reason: the reason in a sentence.
        difference: how far the share exceeds the floor, see Floor.excess; None without a floor.
    """

    answer: str
    reason: str
    difference: Interval | None


def answer_of(share: Interval | None, floor: Floor | None, lacking: Sequence[str], rule: AnswerRule) -> Answer:
    """Read a share against its floor.

    Args:
        share: share of the prompts that replay training clips; None if it is not defined.
        floor: what chance reaches, from real clips that the model never saw; None if there are none.
        lacking: what is missing from the audit beyond the stated share, each as a sentence.
    """
    if share is None:
        return Answer(UNDEFINED, "none of its samples has such a score", None)
    difference = None if floor is None else floor.excess(share)
    if lacking:
        return Answer(INCONCLUSIVE, "; ".join(lacking), difference)
    if floor is None or difference is None:
        return Answer(INCONCLUSIVE, "there is no held-out data, so the false-positive rate is unknown", None)
    if difference.low > 0:
        return Answer(REPLAYS, "the rate is above the held-out baseline", difference)
    if is_clear(share, floor, rule):
        seen = f"a memorization rate of {percent(rule.margin)} would have been detected"
        return Answer(NO_EVIDENCE, f"the rate is not above the held-out baseline; {seen}", difference)
    return Answer(INCONCLUSIVE, "there is too little data to decide", difference)

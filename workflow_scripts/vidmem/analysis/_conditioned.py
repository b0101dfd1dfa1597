"""The answer on a model that was given an image or a video. Its baseline is the same model, started from held-out clips."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

import pandas as pd

from ..features.metrics import OWN
from ..features.statistics import Interval, IntervalRule
from ..scoring._given import METRIC
from ._samples import Samples, _rate, clustered_rate, with_copies
from .answers import INCONCLUSIVE, REPLAYS, UNDEFINED, Answer, AnswerRule, Floor, answer_of, percent

NO_BASELINE = (
    "the model is conditioned on frames, and no sample from a held-out video has a score, so there is no baseline. "
    "Add heldout to prompts.splits, or add such samples to your list"
)
NO_REGIONS = Answer(UNDEFINED, "the model is conditioned on frames, whose regions always match", None)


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
    started = scores[scores["metric"] == METRIC]
    if started.empty:
        return None
    unseen = started.loc[started["match"].isin(held_out), "clip_id"]
    own = scores[(scores["metric"] == (METRIC if kind == "content" else metric + OWN)) & scores["clip_id"].isin(unseen)]
    own = own.dropna(subset="value")
    made, plain = (samples.made[~samples.made["clip_id"].isin(left_out)] for left_out in (unseen, started["clip_id"]))
    return Continuations(made, own.assign(verdict=own["value"] >= threshold), plain)

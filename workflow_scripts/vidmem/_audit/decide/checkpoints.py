"""Which checkpoints of a training run are ruled out, by the findings on the samples that its trainer wrote.

docs/reference/methods/checkpoints.md explains the rule and the test.

Special cases:
    * Step 0 is never named as the last remaining checkpoint, nor is a step of which no sample could be compared.
    * Your decisions on single pairs count here as they do in the answer.
    * A copy of a regularization image still rules out a checkpoint if that sample is flagged for a training example, too. A
      training image may have strayed among the regularization images.
    * The answer suggests generating more samples only if the last remaining checkpoint has memorized samples, or a later one is
      ruled out.
    * The warning that samples are closer than real items passes over a step with too few samples to ever be significant. Three
      samples need 3 distinct pairs of real sources, two need 5, and one needs 19.
    * Samples that start from given frames resemble their inputs anyway, so they get no such warning.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import takewhile

import numpy as np
import pandas as pd
import scipy

REJECTING_MEMORIZED_RATE = 0.5
"""Rate of memorized samples that rejects a checkpoint without a copy. It lies above their usual false-positive rate."""
MAX_EXACT_PAIRS = 2000
"""Pairs of a sample and a real item up to which the rank test is exact. The exact test's cost grows with their square."""


@dataclass(frozen=True)
class Checkpoint:
    """What the samples of one step show.

    Attributes:
        step, epoch: as the names of the files state them. One of them may be unknown.
        compared: how many of its samples could be compared with the training data.
        copies, memorized: how many are verified copies, and how many are memorized. Every copy is memorized.
        new_copies, new_memorized: the same, without those that with_excuses does not count against the training.
        mean_similarity, max_similarity: of the samples to their nearest training items, by the content metric.
        p_value: of the test that they are closer than real items; None if there are too few to ever be significant.
        flagged: how many are flagged by content. Every memorized sample is.
        copied_motion: how many are flagged by motion; None if none has a motion score.
        is_base_model: whether this is step 0, and nothing shows that its weights were trained on this data.
    """

    step: int | None
    epoch: int | None
    samples: int
    compared: int
    copies: int
    memorized: int
    new_copies: int
    new_memorized: int
    mean_similarity: float | None
    max_similarity: float | None
    p_value: float | None
    flagged: int = 0
    copied_motion: int | None = None
    is_base_model: bool = False


@dataclass(frozen=True)
class TrainingRun:
    """The checkpoints of one training, and what follows from them.

    Attributes:
        checkpoints: in the order of the training.
        significance: the p-value up to which a test is significant, such as 0.05.
        is_memorized: whether the answer on all samples together is 'memorized'.
    """

    checkpoints: Sequence[Checkpoint]
    significance: float
    is_memorized: bool

    @cached_property
    def trained(self) -> list[Checkpoint]:
        """The checkpoints that can be judged: all but the base model and those of which no sample was compared."""
        return [checkpoint for checkpoint in self.checkpoints if checkpoint.compared and not checkpoint.is_base_model]

    @property
    def base_model(self) -> Checkpoint | None:
        """Step 0, if it is the base model and any of its samples was compared."""
        return next((checkpoint for checkpoint in self.checkpoints if checkpoint.compared and checkpoint.is_base_model), None)

    @property
    def first_copy(self) -> Checkpoint | None:
        """The first checkpoint that copies a training item which the base model does not copy."""
        return next((checkpoint for checkpoint in self.trained if checkpoint.new_copies), None)

    @property
    def first_memorized(self) -> Checkpoint | None:
        """The same for memorized samples, whether they are copies or not."""
        return next((checkpoint for checkpoint in self.trained if checkpoint.new_memorized), None)

    @property
    def first_rejected(self) -> Checkpoint | None:
        """The first checkpoint that is ruled out.

        The first copies of a model are too loose to be verified, so a few samples show a verified one late. The rate of
        memorized samples rises earlier. But these may be false positives, so they count only if the run is memorized.
        """
        if not self.is_memorized:
            return self.first_copy
        if not self.first_copy:
            return self.first_memorized
        for checkpoint in self.before(self.first_copy):
            if checkpoint.new_memorized >= REJECTING_MEMORIZED_RATE * checkpoint.compared:
                return checkpoint
        return self.first_copy

    @property
    def chosen(self) -> Checkpoint | None:
        """The last checkpoint that is not ruled out, which is no recommendation; None if there is none."""
        return self.last_before(self.first_rejected)

    @cached_property
    def ruled_out(self) -> Sequence[Checkpoint]:
        """The first rejected checkpoint and all later ones. A few samples easily miss what a model has already learned."""
        return self.checkpoints[self.checkpoints.index(self.first_rejected) :] if self.first_rejected else []

    def before(self, limit: Checkpoint | None) -> list[Checkpoint]:
        """The trained checkpoints before one of them, or all of them for None."""
        return list(takewhile(lambda checkpoint: checkpoint is not limit, self.trained))

    def last_before(self, limit: Checkpoint | None) -> Checkpoint | None:
        """The last of `before`, if there is one. Step 0 is no result of this run, even where it is not the base model."""
        return next((checkpoint for checkpoint in reversed(self.before(limit)) if checkpoint.step != 0), None)

    def is_significant(self, checkpoint: Checkpoint) -> bool:
        """Whether the test of one checkpoint is significant by itself, without regard to how many were tested."""
        return checkpoint.p_value is not None and checkpoint.p_value <= self.significance

    @cached_property
    def closer(self) -> list[Checkpoint]:
        """The last checkpoints, as far back as the samples of each are significantly closer than real items.

        Testing backwards until the first failure is a fixed-sequence test. Its false-positive rate does not grow with the
        number of checkpoints, and it holds although a trainer repeats its prompts and seeds at every step.
        """
        tested = [checkpoint for checkpoint in self.checkpoints if checkpoint.p_value is not None]
        return list(takewhile(self.is_significant, reversed(tested)))[::-1]


def judge_checkpoints(samples: pd.DataFrame, unit: str, real: np.ndarray, significance: float) -> list[Checkpoint]:
    """Count and test the samples of one training run, checkpoint by checkpoint.

    Args:
        samples: rows of with_excuses that also have epoch, similarity, flagged and copied_motion (NA without a score).
        unit: 'step' or 'epoch'; the column that every sample has a value in.
        real: float [N], the similarities of real items; see real_similarities.
        significance: see TrainingRun.
    """
    return [_checkpoint(rows, real, significance) for _, rows in samples.groupby(unit)]


def _checkpoint(samples: pd.DataFrame, real: np.ndarray, significance: float) -> Checkpoint:
    similarities = samples.loc[samples["is_compared"], "similarity"].to_numpy(float)
    is_trained = (samples["may_be_trained"] | samples["new_copy"]).any()
    return Checkpoint(
        step=_largest(samples["step"]),
        epoch=_largest(samples["epoch"]),
        samples=len(samples),
        compared=len(similarities),
        copies=int(samples["copy"].sum()),
        memorized=int(samples["memorized"].sum()),
        new_copies=int(samples["new_copy"].sum()),
        new_memorized=int(samples["new_memorized"].sum()),
        mean_similarity=round(float(similarities.mean()), 6) if len(similarities) else None,
        max_similarity=round(float(similarities.max()), 6) if len(similarities) else None,
        p_value=p_of_closer(similarities, real, significance),
        flagged=int(samples["flagged"].sum()),
        copied_motion=int(samples["copied_motion"].sum()) if samples["copied_motion"].notna().any() else None,
        is_base_model=_largest(samples["step"]) == 0 and not is_trained,
    )


def _largest(numbers: pd.Series) -> int | None:
    return int(numbers.max()) if numbers.notna().any() else None


def p_of_closer(samples: np.ndarray, real: np.ndarray, significance: float) -> float | None:
    """The one-sided Mann-Whitney test that samples come closer to the training data than real items do.

    Returns:
        Its p-value; None if even the most extreme order of these many similarities would not be significant.

    >>> p_of_closer(np.array([0.7, 0.8, 0.9]), np.array([0.1, 0.2, 0.3]), 0.05)
    0.05
    >>> p_of_closer(np.array([0.8, 0.9]), np.array([0.1, 0.2, 0.3]), 0.05) is None
    True
    """
    n_orders = math.comb(len(samples) + len(real), len(samples))
    if 1 / n_orders > significance:
        return None
    method = "exact" if len(samples) * len(real) <= MAX_EXACT_PAIRS else "asymptotic"
    p_value = scipy.stats.mannwhitneyu(samples, real, alternative="greater", method=method).pvalue
    return float(f"{p_value:.6g}")


def real_similarities(real: pd.DataFrame) -> np.ndarray:
    """How close real items come to the nearest training item of another source: float [N], for N pairs of sources.

    Two items that are each other's nearest neighbour give the same score twice, and so do the takes of one source, nearly.
    The test must not take them for independent evidence. But mutual neighbours are the closest pairs, so dropping one of
    their scores would lower the baseline. The result is therefore N evenly spaced quantiles of the scores of both directions.

    Args:
        real: findings on real items, with own_source, training_source and score.
    """
    if real.empty:
        return np.empty(0)
    scores = real.groupby(["own_source", "training_source"])["score"].median()
    n_pairs = len(set(map(frozenset, scores.groupby("own_source").idxmax())))
    return np.quantile(scores.to_numpy(float), (np.arange(n_pairs) + 0.5) / n_pairs, method="inverted_cdf")

"""The parts of a verdict on samples that a trainer wrote at several steps."""

from __future__ import annotations

from typing import NotRequired, TypedDict

from .values import Count, Positive, Sentence, Unit


class CheckpointRow(TypedDict):
    """The samples of one checkpoint."""

    run: str
    """Name of its training run. In a verdict, this and `unit` identify one of `training_runs`."""
    unit: Unit
    """What that run counts in."""
    label: str
    """Its name in a sentence, such as `step 500`."""
    step: int | None
    """Its step, as the file names state it. Step 0 comes before the training of this run."""
    epoch: int | None
    """Its epoch. A checkpoint may have only one of the two."""
    samples: Positive
    """Number of its samples."""
    compared: Count
    """Samples that have a score."""
    copies: Count
    """Samples that are verified copies."""
    new_copies: Count
    """The copies that count against the training: not those that the base model excuses, nor regularization images."""
    memorized: Count
    """Memorized samples, the copies included."""
    new_memorized: Count
    """Memorized samples that count against the training, by the same rule."""
    flagged: NotRequired[Count]
    """Samples that are flagged by content, the memorized ones included."""
    copied_motion: NotRequired[int | None]
    """Samples that are flagged by motion; null if none has a score."""
    mean_similarity: float | None
    """Mean score with the nearest training item."""
    max_similarity: float | None
    """The highest such score."""
    p_value: float | None
    """The p-value of the test that the samples are closer than real items; null if there are too few."""
    closer: bool
    """Whether this test and all later ones are significant."""
    is_base_model: NotRequired[bool]
    """Whether it is step 0, and shows no sign of an earlier training."""
    ruled_out: NotRequired[bool]
    """Whether it or an earlier checkpoint of its run copies."""
    chosen: bool
    """Whether it is the last that is not ruled out. That is no recommendation."""
    weights: str | None
    """Path of its weights, if they were found near the samples and made them."""


def number_of(checkpoint: CheckpointRow) -> int:
    """The step or the epoch of a checkpoint, whichever its run counts in."""
    number = checkpoint[checkpoint["unit"]]
    assert number is not None
    return number


class RunVerdict(TypedDict):
    """The answer on one training run. Its checkpoints are named by their number of `unit`."""

    run: str
    """Its name."""
    trainer: str
    """Whose pattern the names of the files follow."""
    unit: Unit
    """What it counts in."""
    answer: Sentence
    """Which checkpoints are ruled out, and why."""
    chosen: int | None
    """The last checkpoint that is not ruled out."""
    weights: str | None
    """Path of the weights of that checkpoint."""
    ruled_out_from: NotRequired[int | None]
    """The first checkpoint that is ruled out."""
    first_copy: int | None
    """The first checkpoint with a new copy."""
    last_without_copy: int | None
    """The last trained checkpoint before `first_copy`."""
    closer_from: int | None
    """The checkpoint from which on the samples are closer to the training data than real items are."""
    excused: NotRequired[list[str]]
    """Names of the training items that the base model already copies."""
    abandoned: NotRequired[Abandoned]
    """The samples that a rollback has left behind. No row of `checkpoints` counts them."""
    baseline: SimilarityBaseline | None
    """The similarities of real items; null without any."""
    notes: list[Sentence]
    """What limits or explains the answer. The first says what is not measured, and the last introduces `command`."""
    command: str | None
    """An audit that may rule out the chosen checkpoint."""


class Abandoned(TypedDict):
    """The samples of the steps that a rollback has undone."""

    samples: Count
    """Their number."""
    copies: Count
    """Samples that are verified copies."""


class SimilarityBaseline(TypedDict):
    """The scores of real items with their nearest training items."""

    n: Positive
    """Number of the real items."""
    label: str
    """Which items they are, in words."""
    mean: float
    """Their mean score."""
    low: float
    """Its 5th percentile."""
    high: float
    """Its 95th percentile."""


class PossibleSteps(TypedDict):
    """A number in the names of the samples that may be a step."""

    template: str
    """The value of `sample_names` that would read it."""
    file: str
    """The name of one sample."""
    number: int
    """The number in that name."""
    options: str
    """What to add to the command, quoted for a shell."""

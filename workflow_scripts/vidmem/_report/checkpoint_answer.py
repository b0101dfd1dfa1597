"""The answer on a training run in sentences. The terminal, the page and the statement share them."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

import pandas as pd

from .._audit.decide.answers import INCONCLUSIVE, REPLAYS, UNDEFINED
from .._audit.decide.checkpoints import Checkpoint, TrainingRun
from .._audit.decide.evidence import Copies
from .._audit.decide.recall import NO_SELF_TEST, RECALL_NOT_MEASURED, Recall
from .._base.machine.system import as_typed
from .._base.text import percent, short_name, some
from .._inputs.listing.trainers.conventions import TENSORBOARD
from .._records.checkpoints import SimilarityBaseline
from .._records.values import Unit

SETTLING_SAMPLES = 60
"""Samples to generate with a checkpoint. Without a copy among them, the bound is 5 % at full recall and a level of 95 %."""
MAX_NAMED_ITEMS = 3
NOT_MEASURED = "This is no recommendation: overtraining, lost prompts and quality are not measured."
"""The first note on every training run. It is shown once, beside the answers."""


@dataclass(frozen=True)
class RunAnswer:
    """A judged training run, with all else that its sentences mention.

    Attributes:
        unit: 'step' or 'epoch'.
        samples: its rows of TrainerSamples.table.
        content_answer, motion_answer: the answers on all samples together.
        data_options: --training and the other options that name the real data of this audit, with their values.
        baseline: that key of the verdict; None without real items.
        weights: step or epoch -> path of its weights, where they were found.
        doubtful_weights: the steps or epochs whose file may be of another start of the trainer.
        left_over_weights: the names of the weights that a rollback has left behind.
        excused: the names of the training items that the base model already copies.
        is_conditioned: whether the model was given frames.
        n_unnamed, n_unnamed_copies: the compared samples whose names state no step, and the copies among them.
        n_abandoned, n_abandoned_copies: the same for the samples of this run that a rollback has left behind.
        recall: that of the search by content.
    """

    training: TrainingRun
    unit: Unit
    samples: pd.DataFrame
    content_answer: str
    data_options: Sequence[str]
    baseline: SimilarityBaseline | None
    motion_answer: str = UNDEFINED
    weights: Mapping[int, str] = field(default_factory=dict)
    doubtful_weights: Collection[int] = ()
    left_over_weights: Sequence[str] = ()
    excused: Sequence[str] = ()
    is_conditioned: bool = False
    n_unnamed: int = 0
    n_unnamed_copies: int = 0
    n_abandoned: int = 0
    n_abandoned_copies: int = 0
    recall: Recall = NO_SELF_TEST

    def number(self, checkpoint: Checkpoint) -> int:
        """Its step or its epoch, whichever the run counts in."""
        return getattr(checkpoint, self.unit)

    def label(self, checkpoint: Checkpoint) -> str:
        """Its name in a sentence, such as 'step 500'."""
        return f"{self.unit} {self.number(checkpoint)}"

    def weights_of(self, checkpoint: Checkpoint) -> str | None:
        """The path of its weights, if they were found."""
        return self.weights.get(self.number(checkpoint))

    def headline(self) -> str:
        """Which checkpoints are ruled out and why, and which findings were not counted against them."""
        return " ".join([self._finding(), *self._motion(), *self._not_counted()])

    def _finding(self) -> str:
        training = self.training
        has_uncounted = any(one.copies > one.new_copies for one in training.checkpoints)
        copy, copies = ("new copy", "New copies") if has_uncounted else ("copy", "Copies")
        rejected = training.first_rejected
        if not rejected and not training.chosen:
            return "No sample of a trained checkpoint has been compared."
        if not rejected:
            which = "none of the resumed run's checkpoints" if self.n_abandoned_copies else "no checkpoint"
            return f"No {copy} was found up to {self.label(training.trained[-1])}, so {which} is ruled out."
        if rejected is training.first_copy:
            onset = f"{copies} begin at {self.label(rejected)}."
        elif training.first_copy:
            memorized = f"{rejected.new_memorized:,} of {some(rejected.compared, 'sample')}"
            onset = f"{copies} begin at {self.label(training.first_copy)}, "
            onset += f"but {self.label(rejected)} already shows memorization in {memorized}."
        else:
            onset = f"No {copy} is verified, but memorized samples begin at {self.label(rejected)}."
        ruled_out = f"{self.label(rejected)} is ruled out, so do not use it"
        if len(training.ruled_out) > 1:
            last = self.number(training.ruled_out[-1])
            ruled_out = f"{self.unit}s {self.number(rejected)} to {last} are ruled out, so do not use them"
        rest = f"No earlier {self.unit} was compared"
        if training.chosen:
            rest = f"The last checkpoint before that is {self.label(training.chosen)}"
        if training.chosen and self.number(training.chosen) in self.doubtful_weights:
            rest += ", but its weights may have been overwritten"
        return f"{onset} {ruled_out.capitalize()}. {rest}."

    def _motion(self) -> Iterator[str]:
        """The motion of copies is no news, so it takes a further sample."""
        copying = [checkpoint for checkpoint in self.training.checkpoints if checkpoint.copied_motion]
        if (
            copying
            and (self.samples["copied_motion"] & ~self.samples["copy"]).any()
            and self.motion_answer in (REPLAYS, INCONCLUSIVE)
        ):
            verb = "is" if self.motion_answer == REPLAYS else "may be"
            count = f"{self.samples['copied_motion'].sum():,} of {some(len(self.samples), 'sample')}"
            yield f"But motion {verb} copied in {count}, first at {self.label(copying[0])}."

    def _not_counted(self) -> Iterator[str]:
        if self.excused:
            yield excused_sentence(self.excused)
        if count := self.n_abandoned_copies:
            files = f": {_some_names(self.left_over_weights)}" if self.left_over_weights else ""
            yield f"Weights that a rollback has abandoned copy in {some(count, 'sample')}, so do not use them{files}."
        if count := int((self.samples["copy"] & self.samples["is_regularization"]).sum()):
            verb = "copies" if count == 1 else "copy"
            yield f"{some(count, 'sample')} {verb} a regularization image, which rules out no checkpoint."
        if count := self.n_unnamed_copies:
            yield f"{some(count, 'sample')} without a step {'is a copy' if count == 1 else 'are copies'}."
        if self.content_answer == INCONCLUSIVE:
            doubt = "look at the copies before you act on them" if self.samples["copy"].any() else "it may have missed copies"
            yield f"The audit is inconclusive, so {doubt}."

    def notes(self) -> list[str]:
        """What limits or explains the headline. The last note introduces `command`, if there is one."""
        return [
            NOT_MEASURED,
            *self._why_motion_stays(),
            *self._first_step(),
            *self._left_out(),
            *self._missing_weights(),
            *self._memorized_earlier(),
            self._closeness(),
            *self._uncertainty(),
        ]

    @property
    def _first_samples(self) -> pd.DataFrame:
        return self.samples[self.samples[self.unit] == self.samples[self.unit].min()]

    def _why_motion_stays(self) -> Iterator[str]:
        if any(self._motion()):
            yield "Copied motion rules out no checkpoint, because some trainings are meant to copy it."

    def _first_step(self) -> Iterator[str]:
        first = self.training.checkpoints[0]
        samples = self._first_samples
        real = samples.loc[samples["copy"] & samples["may_be_real"], "file"]
        if len(real):
            yield (
                f"{short_name(real.iloc[0], 60)} may be a real image that the trainer saved. "
                "If it is, leave such files out with --exclude, or mark such tiles as unrelated in the report."
            )
        if first.step == 0 and first.new_copies:
            yield "The copies at step 0 excuse nothing, because this run may continue an earlier training."
        elif self.excused:
            yield "Step 0 is taken for the base model. If this run continues another, leave step 0 out with --exclude."

    def _left_out(self) -> Iterator[str]:
        incomplete = [checkpoint for checkpoint in self.training.checkpoints if checkpoint.compared < checkpoint.samples]
        if incomplete:
            count = sum(checkpoint.samples - checkpoint.compared for checkpoint in incomplete)
            where = "at" if len(incomplete) == 1 else "the first at"
            yield f"{some(count, 'sample')} could not be compared, {where} {self.label(incomplete[0])}."
        if self.n_unnamed:
            yield f"This leaves out {some(self.n_unnamed, 'sample')} without a step in the file name."
        if self.n_abandoned:
            yield f"The run was rolled back. This leaves out {some(self.n_abandoned, 'sample')} of the abandoned {self.unit}s."

    def _missing_weights(self) -> Iterator[str]:
        """Trainers often sample more frequently than they save, or delete their older checkpoints."""
        chosen = self.training.chosen
        if not chosen or self.weights_of(chosen):
            return
        note = f"The weights of {self.label(chosen)} were not found."
        if self.number(chosen) in self.doubtful_weights:
            note += " A file has their name, but another run may have written it: its date does not tie it to these samples."
        if (self.samples["trainer"] == TENSORBOARD).any():
            note += " Check what your script logs as the step: many of diffusers' examples log the epoch."
        if saved := [checkpoint for checkpoint in self.training.before(chosen) if self.weights_of(checkpoint)]:
            note += f" The last ones before it are of {self.label(saved[-1])}: {self.weights_of(saved[-1])}"
        yield note

    def _memorized_earlier(self) -> Iterator[str]:
        first = self.training.first_memorized
        if first and first in self.training.before(self.training.first_rejected):
            yield (
                f"Memorized samples that are no verified copies first appear at {self.label(first)}. "
                "Look at them: they may be loose copies, or false positives."
            )

    def _closeness(self) -> str:
        training = self.training
        if self.is_conditioned:
            return "Samples that start from given frames resemble the training data anyway, so their similarity is not tested."
        if not self.baseline:
            return "No real items show which similarity is usual."
        closer = "significantly closer to the training data than real items are"
        if training.closer and training.closer[0].is_base_model:
            return f"Even the base model's samples are {closer}, so judge each {self.unit} by its rise above them."
        if training.closer:
            return f"From {self.label(training.closer[0])} on, the samples are {closer}."
        if significant := list(filter(training.is_significant, training.checkpoints)):
            first = self.label(significant[0])
            if len(significant) == 1:
                return f"The samples of {first} are closer than real items. That does not last, and may be chance."
            how_often = f"{len(significant):,} of {some(len(training.checkpoints), self.unit)}"
            return f"The samples are closer than real items at {how_often}, first at {first}, but not at the end."
        if all(checkpoint.p_value is None for checkpoint in training.checkpoints):
            return "There are too few samples or real items to test the similarity."
        return f"At no {self.unit} are the samples, taken together, {closer}."

    def _uncertainty(self) -> Iterator[str]:
        chosen = self.training.chosen
        if not chosen:
            return
        bound = self.recall.bound(Copies(0, chosen.compared).bound(1 - self.training.significance))
        rate = percent(math.ceil(100 * bound) / 100)
        what = "a rate of other copies" if chosen.copies else "a copy rate"
        unnoticed = f"{what} of up to {rate} at {self.label(chosen)} could go unnoticed"
        if not self.recall.rules_out(bound):
            unnoticed = f"any rate of copies at {self.label(chosen)} could go unnoticed"
        elif not self.recall.n:
            unnoticed += f", or a higher one if the search misses copies ({RECALL_NOT_MEASURED})"
        note = f"With {some(chosen.compared, 'sample')}, {unnoticed}."
        if self.command():
            note += f" To test that {self.unit}, generate {SETTLING_SAMPLES} samples from your training captions, and run:"
        yield note

    def command(self) -> str | None:
        """The audit of more samples of the chosen checkpoint.

        It can only rule that checkpoint out. So it needs a sign of copying there or later, and weights that may still exist.
        """
        chosen = self.training.chosen
        if not chosen or chosen.compared >= SETTLING_SAMPLES or not (self.training.ruled_out or chosen.new_memorized):
            return None
        if (self.weights or self.doubtful_weights) and not self.weights_of(chosen):
            return None
        return as_typed(["vidmem", "audit", *self.data_options, "--generated", f"{self.unit}-{self.number(chosen)}/"])


def excused_sentence(names: Sequence[str]) -> str:
    """Why the copies of some training items rule out no checkpoint."""
    return f"Copies of {_some_names(names)} are excused, because the base model already makes them."


def _some_names(names: Sequence[str]) -> str:
    text = ", ".join(short_name(name, 40) for name in names[:MAX_NAMED_ITEMS])
    return f"{text} and {len(names) - MAX_NAMED_ITEMS:,} more" if len(names) > MAX_NAMED_ITEMS else text

"""The answer on a training run in sentences. The terminal, the page and the statement share them."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._base.machine.system import as_typed
from .._base.text import percent, some
from .._decide.answers import INCONCLUSIVE
from .._decide.checkpoints import Checkpoint, TrainingRun
from .._decide.evidence import Copies

SETTLING_SAMPLES = 60
"""Samples to generate with each candidate. If none of them is a copy, the rate is under 5 %, with a confidence of 95 %."""


@dataclass(frozen=True)
class RunAnswer:
    """A judged training run, with all else that its sentences mention.

    Attributes:
        unit: 'step' or 'epoch'.
        weights: step or epoch -> path of its weights, where they were found.
        baseline: that key of the verdict; None without real items.
        is_conditioned: whether the model was given frames.
        content_answer: the answer on the content of all samples together.
        n_unnamed, n_unnamed_copies: the samples of the folder whose names state no step, and the copies among them.
        data_options: --training and the other options that name the real data of this audit, with their values.
        may_be_conditioned: whether samples look as if the model was given frames that nobody has named.
        n_regularization: the samples of this run that copy a regularization image.
    """

    training: TrainingRun
    unit: str
    weights: Mapping[int, str]
    baseline: Mapping[str, Any] | None
    is_conditioned: bool
    content_answer: str
    n_unnamed: int
    n_unnamed_copies: int
    data_options: Sequence[str]
    may_be_conditioned: bool = False
    n_regularization: int = 0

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
        """Where copies begin, and which checkpoint comes before them."""
        base = self.training.base_model
        known = []
        if base and base.copies:
            known.append(f"The base model already copies training data, in {base.copies:,} of {some(base.samples, 'sample')}.")
        if count := self.n_regularization:
            verb = "copies" if count == 1 else "copy"
            known.append(f"{some(count, 'sample')} {verb} a regularization image, which rules out no checkpoint.")
        return " ".join([*known, self._finding(" of other training sources" if known else "")])

    def _finding(self, of_what: str) -> str:
        training = self.training
        if not training.trained:
            return "No sample of a trained checkpoint has been compared."
        rejected = training.first_rejected
        if not rejected:
            return f"No copy{of_what} up to {self.label(training.trained[-1])}."
        later = training.trained[training.trained.index(rejected) :]
        is_unbroken = all(one.new_copies if training.first_copy else one.new_memorized for one in later)
        place = "the last without one" if is_unbroken else "the last before them"
        if rejected is training.first_copy:
            onset = f"Copies{of_what} begin at {self.label(rejected)}."
        elif training.first_copy:
            memorized = f"{rejected.new_memorized:,} of {some(rejected.compared, 'sample')}"
            onset = f"Copies{of_what} begin at {self.label(training.first_copy)}, "
            onset += f"but {self.label(rejected)} already shows memorization in {memorized}."
            place = "the last before that"
        else:
            onset = f"No copy{of_what} is verified, but memorized samples begin at {self.label(rejected)}."
        if not training.chosen:
            return f"{onset} No earlier checkpoint was compared."
        return f"{onset} {self.label(training.chosen).capitalize()} is {place}."

    def notes(self) -> list[str]:
        """What limits or explains the headline. The last note introduces `command`, if there is one."""
        return [
            *self._given_frames(),
            *self._left_out(),
            *self._other_weights(),
            *self._memorized_earlier(),
            self._closeness(),
            *self._base_model(),
            "This measures copying, not quality: an early checkpoint may not have learned enough.",
            *self._uncertainty(),
        ]

    def _given_frames(self) -> Iterator[str]:
        if self.may_be_conditioned:
            yield "If the model was given first frames of training videos, this answer may be wrong. Add --first-frames FOLDER."

    def _left_out(self) -> Iterator[str]:
        incomplete = [checkpoint for checkpoint in self.training.checkpoints if checkpoint.compared < checkpoint.samples]
        if incomplete:
            count = sum(checkpoint.samples - checkpoint.compared for checkpoint in incomplete)
            where = "at" if len(incomplete) == 1 else "the first at"
            yield f"{some(count, 'sample')} could not be compared, {where} {self.label(incomplete[0])}."
        if self.n_unnamed:
            copies = f" Copies among them: {self.n_unnamed_copies:,}." if self.n_unnamed_copies else ""
            yield f"This leaves out {some(self.n_unnamed, 'sample')} without a step in the file name.{copies}"
        if self.content_answer == INCONCLUSIVE:
            yield "The answer on all samples together is inconclusive. Read its reason before you rely on a checkpoint."

    def _other_weights(self) -> Iterator[str]:
        """Trainers often sample more frequently than they save, or delete their older checkpoints."""
        chosen = self.training.chosen
        if not chosen or not self.weights or self.weights_of(chosen):
            return
        missing = f"The weights of {self.label(chosen)} were not found"
        saved = [checkpoint for checkpoint in self.training.before(chosen) if self.weights_of(checkpoint)]
        if saved:
            yield f"{missing}. The last ones before it are of {self.label(saved[-1])}: {self.weights_of(saved[-1])}"
        else:
            yield f"{missing}, nor those of an earlier {self.unit} with samples."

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
            return "No real items show which similarity is usual. Add some that the model never saw, with --held-out."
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
            return "There are too few samples or real items to test the similarity. Add prompts, or use --held-out."
        return f"At no {self.unit} are the samples, taken together, {closer}."

    def _base_model(self) -> Iterator[str]:
        if base := self.training.base_model:
            yield f"{self.label(base).capitalize()} shows what the base model already knew."
        elif self.training.first_rejected and not self.training.chosen:
            yield "Samples of step 0 would show whether the base model already knew these training items."

    def _uncertainty(self) -> Iterator[str]:
        chosen = self.training.chosen
        if not chosen:
            return
        bound = Copies(0, chosen.compared).bound(1 - self.training.significance)
        rate = percent(math.ceil(100 * bound) / 100)
        note = (
            f"With {some(chosen.compared, 'sample')}, a copy rate of up to {rate} at {self.label(chosen)} could go unnoticed."
        )
        if candidates := self._candidates():
            which = " and ".join(map(self.label, candidates))
            note += f" To settle it, generate {SETTLING_SAMPLES} samples from your training captions with {which}, and run:"
        yield note

    def _candidates(self) -> list[Checkpoint]:
        """The chosen checkpoint, after a more cautious one: the last before any warning sign, or else the previous one."""
        training = self.training
        chosen = training.chosen
        if not chosen or chosen.compared >= SETTLING_SAMPLES:
            return []
        earlier = training.before(chosen)
        warnings = [checkpoint for checkpoint in earlier if checkpoint.new_memorized or checkpoint in training.closer]
        cautious = (training.before(warnings[0]) or warnings[:1]) if warnings else earlier
        saved = list(filter(self.weights_of, cautious))  # only these can generate further samples
        return [*(saved or cautious)[-1:], chosen]

    def command(self) -> str | None:
        """The audit that compares the candidates, given a folder of samples for each."""
        options = []
        for checkpoint in self._candidates():
            options += ["--generated", f"{self.unit}-{self.number(checkpoint)}/"]
        return as_typed(["vidmem", "audit", *self.data_options, *options]) if options else None

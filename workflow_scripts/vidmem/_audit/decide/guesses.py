"""The guesses about the user's files on which an answer may rest. Each comes with the findings as they are if it is wrong.

The rule `rests_on_guess` in rules.py answers both ways, and compares.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import NamedTuple

import pandas as pd

from ..._base.set_aside import is_set_aside
from ..._base.text import some
from ..verify.grades import COPY
from .evidence import Evidence
from .table import counted_rows

SET_ASIDE_REMEDY = "If they are samples, add them with --include. If they are real data, leave them out with --exclude."
DOUBTFUL_TRAINING_REMEDY = "If the model was trained on them, confirm it with --include. If not, leave them out with --exclude."
FIRST_FRAME_REMEDY = (
    "Name the folder of the given images with --first-frames, or state --first-frames none (first_frames= in Python)."
)


class Guess(NamedTuple):
    """Something that the user has not stated.

    Attributes:
        otherwise: the evidence if the guess is wrong.
        doubt: what is open, in a part of a sentence. It names no file, because reports are passed on.
        remedy: the options that settle it, in sentences.
        adds_samples: whether `otherwise` has more samples than the audit counts. If not, it has fewer.
    """

    otherwise: Evidence
    doubt: str
    remedy: str
    adds_samples: bool = False


def guesses_behind(evidence: Evidence, with_set_aside: pd.DataFrame, doubtful_training: Collection[str]) -> Iterator[Guess]:
    """Yield the guesses that concern the findings on a model.

    Args:
        with_set_aside: the findings if the files that are set aside count as samples; empty without such files.
        doubtful_training: ids of the training items whose names say that they may be something else.
    """
    if not with_set_aside.empty:
        otherwise = replace(evidence, findings=with_set_aside)
        files = otherwise.samples[is_set_aside(otherwise.samples["sample"])]
        count = f"{some(len(files), 'file')} that {'was' if len(files) == 1 else 'were'} left out of the samples by name"
        doubt = f"the answer depends on {count}; {int(files['flagged'].sum()):,} of them would be flagged"
        yield Guess(otherwise, doubt, SET_ASIDE_REMEDY, adds_samples=True)

    counted = counted_rows(evidence.findings, evidence.kind)
    flagged = counted[counted["flagged"]]
    sources = ({source, *duplicates.split()} for source, duplicates in zip(flagged["source"], flagged["duplicates"]))
    of_names = [sample for sample, own in zip(flagged["sample"], sources) if own.issubset(doubtful_training)]
    # A single frame has no motion, so a match by motion goes beyond it.
    of_frames = [] if evidence.kind == "motion" else first_frame_samples(evidence.findings)
    names = "training files that are named like samples or test data"
    frames = "the first frame of a training video, which the model may have been given"
    doubtful = [(of_names, names, DOUBTFUL_TRAINING_REMEDY), (of_frames, frames, FIRST_FRAME_REMEDY)]
    if of_names and of_frames:  # each kind alone may suffice for an accusation
        doubtful.append(
            ([*{*of_names, *of_frames}], f"{names}, or {frames}", f"{DOUBTFUL_TRAINING_REMEDY} {FIRST_FRAME_REMEDY}")
        )
    for samples, matched, remedy in doubtful:
        if samples:
            yield Guess(_without(evidence, samples), f"{_matching(samples, counted)} only {matched}", remedy)


def first_frame_samples(findings: pd.DataFrame) -> list[str]:
    """The flagged samples without a known input that match only the first frame of a training video."""
    rows = counted_rows(findings, "content")
    is_open = (rows["decision"] != COPY) & (rows["started_from"] == "")
    return rows.loc[rows["flagged"] & rows["only_first_frame"] & is_open, "sample"].tolist()


def _without(evidence: Evidence, samples: Collection[str]) -> Evidence:
    return replace(evidence, findings=evidence.findings[~evidence.findings["sample"].isin(samples)])


def _matching(samples: Collection[str], counted: pd.DataFrame) -> str:
    return f"{len(samples):,} of {some(len(counted), 'sample')} {'matches' if len(samples) == 1 else 'match'}"

"""The verdicts as the gate compares them. It adds these keys to the older verdict, to allow for what vidmem has changed since.

No file has them. In a verdict of the first release, `prompts`, `replayed` and `training` of a model are None once it is read.
"""

from __future__ import annotations

from typing import TypedDict, cast

from .answer import KindVerdict
from .verdict import ModelVerdict, Verdict, VerdictHead


class _MayDiffer(TypedDict, total=False):
    defaults: list[str]
    """The settings of its definition that may differ from those of the new verdict, such as 'filter.affine'."""


class ComparedKind(KindVerdict, _MayDiffer):
    """The verdict on one kind in the gate."""


class _Allowances(TypedDict, total=False):
    other_samples: str
    """The note that both audits have different samples without prompts, so that these are not paired."""
    other_prompts: str
    """The note that vidmem now chooses other prompts, or fewer."""
    other_motion: str
    """The note that motion is now scored by another equation, or of pairs."""
    retired: str
    """The note that the shipped configuration no longer has the model."""
    read_otherwise: bool
    """Present if the older audit read the files by other conventions."""
    parts: dict[str, list[str]]
    """Id of a whole file -> those of its segments or episodes that the new verdict names."""
    other_sources: bool
    """Present if the audits group the training files into other sources."""
    other_weights: bool
    """Present if their weights of SSCD differ."""


class ComparedModel(ModelVerdict, _Allowances):
    """The verdict on a model in the gate."""


class _AnyCorpus(TypedDict, total=False):
    of_any_corpus: bool
    """Present if it cannot be verified that both audits had one corpus, which is then not held against them."""


class ComparedVerdict(VerdictHead, _AnyCorpus):
    """A whole verdict in the gate."""

    models: dict[str, ComparedModel]


def as_compared_verdict(verdict: Verdict) -> ComparedVerdict:
    """A verdict as the gate takes it, so far without any of these keys."""
    return cast(ComparedVerdict, verdict)

"""The end of a run as the command `vidmem` shows it: the finding, the rates, and what was not compared."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import groupby
from typing import Any

from .answers import INCONCLUSIVE, UNDEFINED
from .summary import _explained, sentence

BEGINNING = 30
"""Letters by which the reason of an answer is known in a paragraph."""


def _paragraphs(lines: Iterable[str]) -> list[list[str]]:
    return [list(own) for is_text, own in groupby(lines, bool) if is_text]


def brief_summary(verdict: Mapping[str, Any]) -> list[str]:
    """The lines of a verdict's summary without its notes, which the page has. Why an answer is missing stays."""
    models = list(verdict["models"].values())
    told = {"content": (INCONCLUSIVE, UNDEFINED), "motion": (INCONCLUSIVE,)}
    open_ones = (model[kind] for model in models for kind, answers in told.items() if model[kind]["answer"] in answers)
    reasons = [sentence(found["reason"])[:BEGINNING] for found in open_ones]
    notes = [own for own in _paragraphs(_explained(models)) if not any(reason in " ".join(own) for reason in reasons)]
    return [line for own in _paragraphs(verdict["summary"]) if own not in notes for line in ("", *own)][1:]

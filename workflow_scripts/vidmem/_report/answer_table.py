"""The table in which the terminal shows the answers on several models."""

from __future__ import annotations

import textwrap
from collections.abc import Sequence

from .._audit.decide.answers import NO_EVIDENCE, REPLAYS, WORDS
from .._audit.decide.evidence import FLAGGED_PROMPTS, FLAGGED_SAMPLES
from .._audit.decide.recall import RECALL_NOT_MEASURED, Recall
from .._base.text import on_one_line, percent, percent_up, some
from .._metrics.registry import KINDS
from .._records.answer import DecidingRate, KindVerdict
from .._records.values import Kind
from .._records.verdict import ModelVerdict
from .answer_words import answered_kinds, pooled_label, remarks
from .phrases import wrapped

LABEL, CELL = 23, 27
"""Columns of a name and of an answer."""
COUNTED_AS = dict.fromkeys((FLAGGED_SAMPLES, FLAGGED_PROMPTS), " flagged")
"""What follows a rate that decides an answer, but is not the memorization rate."""


def table_kinds(models: Sequence[ModelVerdict], kinds: Sequence[Kind] = KINDS) -> list[Kind]:
    """Those of some kinds that get a column."""
    return [kind for kind in KINDS if any(kind in answered_kinds(model, kinds) for model in models)]


def answer_table(models: Sequence[ModelVerdict], kinds: Sequence[Kind]) -> list[str]:
    """A row for each model. What does not fit a cell follows in sentences, each once for all models that it is about."""
    columns = table_kinds(models, kinds)
    lines = [_table_line("Model", [kind.capitalize() for kind in columns])]
    labels_by_remark: dict[str, list[str]] = {}
    for model in models:
        label = textwrap.wrap(on_one_line(pooled_label(model)), LABEL, subsequent_indent="  ")
        cells = [answer_lines(model[kind], kind) for kind in columns]
        for row in range(max(map(len, (label, *cells)))):
            lines.append(_table_line("".join(label[row : row + 1]), ["".join(cell[row : row + 1]) for cell in cells]))
        for text in remarks(model, kinds):
            labels_by_remark.setdefault(text, []).append(on_one_line(model["label"]))
    return lines + [line for text, labels in labels_by_remark.items() for line in wrapped(f"{', '.join(labels)}: {text}")]


def _table_line(label: str, cells: Sequence[str]) -> str:
    return " ".join([f"{label:{LABEL}} ", *(f"{cell:{CELL}}" for cell in cells)]).rstrip()


def count_in_words(rate: DecidingRate, kind: Kind) -> str:
    """The count behind a rate, such as '4 of 160 moving samples'."""
    unit = "prompt" if rate["counts"] == FLAGGED_PROMPTS else "moving sample" if kind == "motion" else "sample"
    return f"{rate['count']:,} of {some(rate['n'], unit)}"


def answer_lines(by_kind: KindVerdict, kind: Kind) -> list[str]:
    """The lines of an answer with the rate that it rests on, or with its bound."""
    word = WORDS[by_kind["answer"]]
    if by_kind["answer"] == REPLAYS and (rate := by_kind.get("rests_on")):
        counted = COUNTED_AS.get(rate["counts"], "")
        return [f"{word}, {percent(rate['rate'])}{counted}", f"  {count_in_words(rate, kind)}"]
    if by_kind["answer"] == NO_EVIDENCE and "bound" in by_kind:
        recall = Recall.stated_in(by_kind)
        if not recall.rules_out(by_kind["bound"]):
            return [word, "  no rate is ruled out"]
        lines = [word, f"  its rate is below {percent_up(by_kind['bound'])}"]
        return lines if recall.n else [*lines, f"  ({RECALL_NOT_MEASURED})"]
    return [word]

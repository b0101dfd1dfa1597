"""The checkpoints of a verdict as the terminal prints them: the answer on each training run, and a line for each step."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.text import on_one_line
from .phrases import wrapped

MAX_LETTERS = 2000
"""Longest sentence or path that is printed whole."""


def checkpoint_paragraphs(models: Sequence[Mapping[str, Any]]) -> list[list[str]]:
    """The paragraphs on all training runs of some models. Paths and commands are never wrapped, so that they can be copied."""
    paragraphs = []
    for model in models:
        for run in model.get("training_runs", ()):
            whose = [model["label"]] if len(models) > 1 else []
            if len(model["training_runs"]) > 1:
                whose.append(run["run"] or "unnamed run")
            paragraphs += [_answer_lines(run, whose), _table_lines(run, rows_of_run(model, run)), _note_lines(run)]
    return paragraphs


def rows_of_run(model: Mapping[str, Any], run: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """The rows of a model's key `checkpoints` that belong to one of its `training_runs`."""
    return [row for row in model["checkpoints"] if (row["run"], row["unit"]) == (run["run"], run["unit"])]


def _answer_lines(run: Mapping[str, Any], whose: Sequence[str]) -> list[str]:
    lines = wrapped(f"{on_one_line(', '.join(whose))}: {run['answer']}" if whose else run["answer"])
    if run["weights"]:
        lines.append(f"Its weights: {on_one_line(run['weights'], MAX_LETTERS)}")
    return lines


def _table_lines(run: Mapping[str, Any], rows: Sequence[Mapping[str, Any]]) -> list[str]:
    lines = [f"{run['unit']:>9}  samples  copies  memorized  similarity  highest"]
    for row in rows:
        samples = row["samples"] if row["compared"] == row["samples"] else f"{row['compared']} of {row['samples']}"
        counts = f"{row[run['unit']]:>9} {samples:>8} {row['copies']:>7} {row['memorized']:>10}"
        similarities = f"{row['mean_similarity']:>11.2f} {row['max_similarity']:>8.2f}" if row["compared"] else " not compared"
        marks = {"base model": row["step"] == 0, "closer": row["closer"], "<- chosen": row["chosen"]}
        lines.append("  ".join([f"{counts} {similarities}", *(mark for mark, applies in marks.items() if applies)]))
    if baseline := run["baseline"]:
        lines.append(f"{baseline['label']:>37} {baseline['mean']:>11.2f}")
    return lines


def _note_lines(run: Mapping[str, Any]) -> list[str]:
    lines = [line for note in run["notes"] for line in wrapped(on_one_line(note, MAX_LETTERS), "  * ", "    ")]
    if run["command"]:
        lines.append(f"      {on_one_line(run['command'], MAX_LETTERS)}")
    return lines

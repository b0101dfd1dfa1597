"""The checkpoints of a verdict as the terminal prints them: the answer on each training run, and a line for each step."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal

from .._base.text import on_one_line
from .._records.checkpoints import CheckpointRow, RunVerdict
from .._records.verdict import ModelVerdict
from .checkpoint_answer import NOT_MEASURED
from .phrases import wrapped

MAX_LETTERS = 2000
"""Longest sentence or path that is printed whole."""
_Counted = Literal["copies", "memorized", "flagged", "copied_motion"]


def _runs(models: Sequence[ModelVerdict]) -> Iterator[tuple[ModelVerdict, RunVerdict, str]]:
    """Yield the model of each training run, the run, and what tells it from the others; '' for the only one."""
    for model in models:
        for run in model.get("training_runs", ()):
            whose = [model["label"]] if len(models) > 1 else []
            if len(model["training_runs"]) > 1:
                whose.append(run["run"] or "unnamed run")
            yield model, run, on_one_line(", ".join(whose))


def run_answer_lines(models: Sequence[ModelVerdict]) -> list[str]:
    """The answer on each training run. Paths are never wrapped, so that they can be copied."""
    lines = []
    for _, run, whose in _runs(models):
        lines += wrapped(f"{whose}: {run['answer']}" if whose else run["answer"])
        # Where nothing is ruled out, a path beside the answer would read as a recommendation.
        if run.get("ruled_out_from") is not None:
            lines += [f"  {line}" for line in _weights_lines(run)]
    return [*lines, *wrapped(NOT_MEASURED)] if lines else []


def checkpoint_paragraphs(models: Sequence[ModelVerdict]) -> list[list[str]]:
    """The table and the notes of each training run."""
    paragraphs = []
    for model, run, whose in _runs(models):
        table = _table_lines(run, rows_of_run(model, run))
        if run.get("ruled_out_from") is None:
            table += _weights_lines(run)
        paragraphs += [[f"{whose}:", *table] if whose else table, _note_lines(run)]
    return paragraphs


def rows_of_run(model: ModelVerdict, run: RunVerdict) -> list[CheckpointRow]:
    """The rows of a model's key `checkpoints` that belong to one of its `training_runs`."""
    return [row for row in model["checkpoints"] if (row["run"], row["unit"]) == (run["run"], run["unit"])]


def _weights_lines(run: RunVerdict) -> list[str]:
    if not run["weights"]:
        return []
    caveat = " (the last, which need not be the best)" if run.get("ruled_out_from") is None else ""
    return [f"Weights of {run['unit']} {run['chosen']}{caveat}: {on_one_line(run['weights'], MAX_LETTERS)}"]


def _table_lines(run: RunVerdict, rows: Sequence[CheckpointRow]) -> list[str]:
    names: dict[_Counted, str] = {"copies": "copies", "memorized": "memorized", "flagged": "flagged", "copied_motion": "motion"}
    counts = {key: name for key, name in names.items() if any(row.get(key) is not None for row in rows)}
    heads = [f"{run['unit']:>6}", "samples", *counts.values(), "similarity", "highest"]
    gap = " " if "copied_motion" in counts else "  "
    lines = [gap.join(heads)]
    for row in rows:
        samples = row["samples"] if row["compared"] == row["samples"] else f"{row['compared']} of {row['samples']}"
        similarities = [
            f"{score:.2f}" if row["compared"] else None for score in (row["mean_similarity"], row["max_similarity"])
        ]
        values = [row[run["unit"]], samples, *(row.get(key) for key in counts), *similarities]
        cells = [f"{'-' if value is None else value:>{len(head)}}" for value, head in zip(values, heads, strict=True)]
        marks = {
            "ruled out": row.get("ruled_out"),
            "not compared": not row["compared"],
            "base model": row.get("is_base_model"),
            "closer": row["closer"],
        }
        mark = next((mark for mark, applies in marks.items() if applies), "")
        lines.append(f"{gap.join(cells)}  {mark}".rstrip())
    if baseline := run["baseline"]:
        lines.append(f"{baseline['label']:>{len(gap.join(heads[:-2]))}}{gap}{baseline['mean']:>10.2f}")
    return lines


def _note_lines(run: RunVerdict) -> list[str]:
    notes = [note for note in run["notes"] if note != NOT_MEASURED]  # that one stands beside the answers
    lines = [line for note in notes for line in wrapped(on_one_line(note, MAX_LETTERS), "  * ", "    ")]
    if run["command"]:
        lines.append(f"      {on_one_line(run['command'], MAX_LETTERS)}")
    return lines

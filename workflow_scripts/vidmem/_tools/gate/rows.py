"""The rows of the gate's table, and their text for the terminal."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pandas as pd

from ..._audit.report.notes import review_notes
from ..._audit.report.phrases import only_compared, pairs_warnings, part_of, part_warning, unsearched_sides
from ..._base.reasons import Code
from ..._base.text import on_one_line, percent, sentence
from ..._records.outputs.tools import GATE
from ..._records.verdict import ModelVerdict

COLUMNS = GATE.names
TEXT_COLUMNS = ("kind", "new", "gone", "test", "note", "reason_code", "counts")
NOT_DEFINED = "not checked: the rate is not defined"
TOO_FEW = "too few to decide"
UNSEARCHED = "The gate says nothing about copies in the other seconds."
NAMED = 3
"""Most prompts of each verdict that an error names."""


def gate_row(name: str, model: ModelVerdict, **cells: Any) -> dict:
    """A row of the gate on a model; cells that are not given are empty."""
    known = {"model": name, "n": model["n_prompts"], "counted": _counted(model)}
    return dict.fromkeys(COLUMNS) | dict.fromkeys(TEXT_COLUMNS, "") | known | cells


def with_notes(cells: Mapping[str, Any], *notes: str) -> dict[str, Any]:
    """The cells of a row, with further notes after its own. Empty notes are left out."""
    return {**cells, "note": "; ".join(filter(None, (cells["note"], *notes)))}


def _counted(model: ModelVerdict) -> str:
    """What the shares of a model are shares of."""
    return "prompts" if model["prompted"] else "clips"


def gate_text(table: pd.DataFrame, models: Mapping[str, ModelVerdict] | None = None, note: str = "") -> str:
    """The gate in words: a line for each row, and the prompts and training items that only the new audit counts.

    Args:
        models: those of the new verdict.
        note: a line on the whole comparison, which stands before the result.
    """
    if table.empty:
        return "Nothing to check: run vidmem gate VERDICT.json, or set gate.limits in the configuration."
    models = models or {}
    names = {name: model.get("names", {}) for name, model in models.items()}
    lines = [line for row in table.to_dict("records") for line in _lines(row, names.get(row["model"], {}))]
    for name, model in models.items():
        lines += [f"      {on_one_line(name)}: {note.text}" for note in review_notes(model) if note.kind == "reviewed"]
        if part := part_of(model):
            lines.append(f"      {on_one_line(name)}: {part_warning(part)}")
        if sides := unsearched_sides(model.get("coverage")):
            lines.append(f"      {on_one_line(name)}: {sentence(only_compared(sides.values()))} {UNSEARCHED}")
    lines += [f"      {warning}" for warning in pairs_warnings(models.values())]
    lines += filter(None, [note])
    passed = table["passes"].all()
    is_in_part = any(part_of(model) or unsearched_sides(model.get("coverage")) for model in models.values())
    scope = " on the searched part" * is_in_part
    return "\n".join([*lines, f"The models pass the gate{scope}." if passed else "The models fail the gate."])


def _lines(row: Mapping[str, Any], names: Mapping[str, str]) -> list[str]:
    """A row of the gate in words. Where nothing was measured, its note says why."""
    what = row["kind"] if row["rule"] == "against" and row["kind"] else row["rule"]
    head = f"{'pass' if row['passes'] else 'FAIL'}  {on_one_line(row['model'])}, {what}: "
    if pd.isna(row["now"]):
        return [head + row["note"]]
    if row["rule"] in ("new_copies", "new_sources"):
        new = [f"      new: {on_one_line(names.get(name, name))}" for name in row["new"].split()]
        return [f"{head}{row['note']}, allowed {row['allowed']:.0f}", *new]
    if row["rule"] != "against":
        return [f"{head}{percent(row['now'])}, allowed {percent(row['allowed'])}"]
    counted = "samples" if row["counted"] == "clips" else row["counted"]  # the table keeps the word that programs read
    change = f"{percent(row['before'])} -> {percent(row['now'])} of {row['n']} {counted} {row['counts']}"
    ends = f"difference {_points(row['low'])} to {_points(row['high'])} percentage points, allowed {_points(row['allowed'])}"
    new = [f"      new: {on_one_line(names.get(name, name))}" for name in row["new"].split()]
    lines = [f"{change}, {ends}, p = {row['p']:.3g} ({row['test']})", row["note"]]
    if row.get("reason_code") == Code.TOO_FEW and not row["passes"]:
        lines.insert(0, f"more {counted} are {row['counts']}. That may be chance or a large rise, and the gate fails in doubt")
    return [head + lines[0], *(f"      {line}" for line in lines[1:] if line), *new]


def _points(share: float) -> str:
    """A difference of shares in percentage points."""
    return percent(share).removesuffix(" %")

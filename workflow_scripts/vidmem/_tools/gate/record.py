"""The result of the gate as one record. It is `gate.json`, and the text, the table and the Markdown are made from it.

GATE_RECORD in _records/outputs/tools.py declares its keys.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..._base.text import sentence
from ..._config.descriptor_words import descriptor_note
from ..._config.gate_limits import limits_in
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.notes import descriptor_of_models, review_notes
from ..._report.phrases import only_compared, pairs_warnings, part_of, part_warning, unsearched_sides
from ...errors import VidmemError
from .comparison import compare_verdicts
from .differences import method_note
from .limits import check_complete, check_limits
from .rows import COLUMNS
from .stated_rates import stated_rates

Record = dict[str, Any]

ID_COLUMNS = ("new", "gone")
"""Columns that are lists of ids in the record. In the table, blanks separate the ids."""
UNSEARCHED = "The gate says nothing about copies in the other seconds."


def gate_record(
    now: Verdict, before: Verdict | None, section: Mapping[str, Any], level: float, any_samples: bool = False
) -> Record:
    """Apply all rules. Without an older verdict, only the limits on rates apply. See compare_verdicts for the arguments.

    Raises:
        VidmemError: the verdicts cannot be compared.
    """
    rows = [*check_complete(now), *check_limits(now, section["limits"])]
    if before:
        rows += compare_verdicts(now, before, section, level, any_samples)
    record = record_of_rows(rows, now["models"]) | {"limits": limits_in(section), "rates": [*stated_rates(now, before)]}
    record = with_note(record, descriptor_note(descriptor_of_models(now["models"].values())))
    return with_note(record, method_note(now, before))


def record_of_rows(rows: Sequence[Mapping[str, Any]], models: Mapping[str, ModelVerdict]) -> Record:
    """The record of some rows of COLUMNS on the models of the new verdict, without limits and rates. No row is no pass."""
    passes = bool(rows) and all(row["passes"] for row in rows)
    incomplete = {row["model"] for row in rows if row["rule"] == "missing"}
    return _empty_record("pass" if passes else "fail") | {
        "is_partial": any(part_of(model) or unsearched_sides(model.get("coverage")) for model in models.values()),
        "rules": [_rule(row, models) for row in rows],
        "not_compared": [*_not_compared(models, incomplete)],
        "notes": [
            _remark(note.text, name)
            for name, model in models.items()
            for note in review_notes(model)
            if note.kind == "reviewed"
        ],
    }


def refusal_record(error: VidmemError) -> Record:
    """The record of a gate that has compared nothing."""
    refusal = {"expected": error.expected, "got": str(error.got), "where": error.where, "hint": error.hint}
    return _empty_record("refused") | {"refusal": refusal}


def with_note(record: Record, text: str) -> Record:
    """A record with a further note on the whole comparison, unless that is ''."""
    return record | {"notes": [*record["notes"], _remark(text)]} if text else record


def gate_table(record: Record) -> pd.DataFrame:
    """A row of COLUMNS for each model and rule."""
    rows = [rule | {column: " ".join(rule[column]) for column in ID_COLUMNS} for rule in record["rules"]]
    return pd.DataFrame(rows, columns=COLUMNS)


def _empty_record(outcome: str) -> Record:
    return {
        "outcome": outcome,
        "is_partial": False,
        "limits": {},
        "rates": [],
        "rules": [],
        "not_compared": [],
        "notes": [],
        "refusal": None,
    }


def _rule(row: Mapping[str, Any], models: Mapping[str, ModelVerdict]) -> dict[str, Any]:
    """A row in the types of JSON, with the files or prompts behind its new ids."""
    names = models[row["model"]].get("names", {}) if row["model"] in models else {}
    cells = {column: _plain(cell) for column, cell in row.items()} | {column: row[column].split() for column in ID_COLUMNS}
    return cells | {"new_names": [names.get(name, name) for name in cells["new"]]}


def _plain(cell: Any) -> Any:
    if pd.isna(cell):
        return None
    return cell.item() if isinstance(cell, np.generic) else cell


def _remark(text: str, model: str | None = None) -> dict[str, str | None]:
    return {"model": model, "text": text}


def _not_compared(models: Mapping[str, ModelVerdict], incomplete: set[str]) -> Iterator[dict[str, str | None]]:
    """Yield what the new audit has left out. For the `incomplete` models, the rule `missing` says what could not be read."""
    for name, model in models.items():
        if name not in incomplete and (unread := [*_unread(model)]):
            yield _remark(f"{' and '.join(unread)} could not be compared.", name)
        if part := part_of(model):
            yield _remark(part_warning(part), name)
        if sides := unsearched_sides(model.get("coverage")):
            yield _remark(f"{sentence(only_compared(sides.values()))} {UNSEARCHED}", name)
    yield from map(_remark, pairs_warnings(models.values()))


def _unread(model: ModelVerdict) -> Iterator[str]:
    if (training := model["training"]) and (n_unread := training["n_clips"] - training["n_compared"]):
        yield f"{n_unread:,} of {training['n_clips']:,} training items"
    if samples := model.get("unusable", {}).get("generated"):
        yield f"{samples['n']:,} of {samples['of']:,} samples"
    elif model["n_failed"]:
        yield f"{model['n_failed']:,} of {model['n_prompts']:,} {'prompts' if model['prompted'] else 'samples'}"

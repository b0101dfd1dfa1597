"""Put a verdict aside that later results contradict, as those of `vidmem content` may. Standard library only.

Special cases:
    * If `vidmem content` contradicts an earlier verdict, then the verdict, metrics, report, statement and tables of matches
      and checkpoints get the prefix `outdated-`. Run the whole audit to renew them.
"""

from __future__ import annotations

import csv
from collections import defaultdict
from contextlib import suppress
from pathlib import Path
from typing import cast

from .._records.answer import KindVerdict
from .._records.match import CSV_COLUMNS, Match
from .._records.values import Kind
from .._records.verdict import ModelVerdict
from .._upgrade.verdicts import load_verdict
from . import paths

OUTDATED = "outdated-"
"""What is put before the name of such a file. It stays in its folder, because the page links to other files from there."""
ANSWER_FILES = tuple(
    path.pattern for path in (paths.VERDICT, paths.METRICS, paths.REPORT, paths.STATEMENT, paths.TABLE(name="checkpoints"))
)
TABLE_FILES = tuple(
    paths.PRINTED_TABLE(name=name).pattern for name in ("matches", "memorization_rates", "training_to_fix", "clips")
)


def contradicting_table(verdict: Path) -> Path | None:
    """A table of matches of the same run that is newer than a verdict, and disagrees with it."""
    if not paths.VERDICT.fits(verdict):
        return None
    root = verdict.parent
    for table in (paths.CONTENT.below(root, ending="csv"), paths.TABLE.below(root, name="matches")):
        with suppress(OSError, ValueError, KeyError, csv.Error):  # absent, damaged, or with other columns
            if table.stat().st_mtime > verdict.stat().st_mtime and _disagree(table, _models_in(verdict)):
                return table
    return None


def put_aside_if_outdated(root: Path) -> bool:
    """Rename the files with the answer of a run, if a newer table contradicts them. Return whether one does."""
    table = contradicting_table(paths.VERDICT.below(root))
    if table is None:
        return False
    patterns = ANSWER_FILES
    if paths.CONTENT.fits(table):
        patterns += TABLE_FILES
    for file in _files(root, patterns):
        file.replace(_aside(file))
    return True


def remove_outdated(root: Path) -> None:
    """Delete what was put aside, once it has been made again."""
    for file in _files(root, ANSWER_FILES + TABLE_FILES):
        _aside(file).unlink(missing_ok=True)


def _files(root: Path, patterns: tuple[str, ...]) -> list[Path]:
    return [file for pattern in patterns for file in root.glob(pattern)]


def _aside(file: Path) -> Path:
    return file.with_name(OUTDATED + file.name)


def _models_in(file: Path) -> dict[str, ModelVerdict]:
    return load_verdict(file)["models"]


def _disagree(table: Path, models: dict[str, ModelVerdict]) -> bool:
    """Whether a table of matches has other findings than a verdict, or the JSON beside it has another answer."""
    rows = defaultdict[tuple[str, Kind], list[dict[str, str]]](list)
    with open(table, encoding="utf-8-sig", newline="") as file:
        for row in csv.DictReader(file):
            rows[row["model"], cast(Kind, row["kind"])].append(row)
    if any(name not in models or _has_other_findings(of_kind, models[name][kind]) for (name, kind), of_kind in rows.items()):
        return True
    newer = _models_in(table.with_suffix(".json")) if table.with_suffix(".json").exists() else {}
    return any(model["content"]["answer"] != models[name]["content"].get("answer") for name, model in newer.items())


def _has_other_findings(rows: list[dict[str, str]], by_kind: KindVerdict) -> bool:
    """Compare the rows of one model and kind with that part of its verdict, as far as the verdict states it."""
    stated = {"verified": by_kind["verified"]["n"] if "verified" in by_kind else 0}
    if flagged := by_kind.get("per_sample"):
        stated |= {"score": flagged["n"], "flagged": round(flagged["rate"] * flagged["n"])}
    if memorized := by_kind.get("memorized"):
        stated["memorized"] = memorized["count"]
    sample, source = CSV_COLUMNS["sample"], CSV_COLUMNS["source"]
    counts = {column: len({row[sample] for row in rows if row[column] not in ("", "False")}) for column in stated}
    copies = {(row[sample], row[source]) for row in rows if row["verified"] == "True"}
    named = {(match.sample, match.source) for match in map(Match.from_verdict, by_kind["worst"]) if match.verified}
    return counts != stated or not named <= copies

"""Put a verdict aside that later results contradict, as those of `vidmem content` may. Standard library only."""

from __future__ import annotations

import csv
import json
from collections import defaultdict
from contextlib import suppress
from pathlib import Path
from typing import Any

OUTDATED = "outdated-"
"""What is put before the name of such a file. It stays in its folder, because the page links to other files from there."""
ANSWER_FILES = ("verdict.json", "report.html", "statement.md", "tables/matches.csv", "tables/checkpoints.csv")


def put_aside_if_outdated(root: Path) -> bool:
    """Rename the files with the answer of a run, if a newer table of matches disagrees with them. Return whether it does."""
    verdict = root / "verdict.json"
    for table in (root / "content.csv", root / "tables/matches.csv"):
        with suppress(FileNotFoundError, ValueError, KeyError, csv.Error):  # absent, damaged, or of a release
            if table.stat().st_mtime > verdict.stat().st_mtime and _disagree(table, _models_in(verdict)):
                for file in (root / name for name in ANSWER_FILES):
                    if file != table and file.exists():
                        file.replace(_aside(file))
                return True
    return False


def remove_outdated(root: Path) -> None:
    """Delete what was put aside, once it has been made again."""
    for file in (root / name for name in ANSWER_FILES):
        if file.exists():
            _aside(file).unlink(missing_ok=True)


def _aside(file: Path) -> Path:
    return file.with_name(OUTDATED + file.name)


def _models_in(file: Path) -> dict[str, Any]:
    return json.loads(file.read_text(encoding="utf-8"))["models"]


def _disagree(table: Path, models: dict[str, Any]) -> bool:
    """Whether a table of matches has other counts than a verdict, or the JSON beside it has another answer."""
    samples = defaultdict[tuple[str, str], set[str]](set)
    with open(table, encoding="utf-8-sig", newline="") as file:
        for row in csv.DictReader(file):
            for column in ("score", "memorized", "verified") if row["kind"] == "content" else ():
                if row[column] not in ("", "False"):
                    samples[row["model"], column].add(row["generated_id"])
    newer = _models_in(table.with_suffix(".json")) if table.with_suffix(".json").exists() else models
    if newer.keys() != models.keys() or any(name not in models for name, _ in samples):
        return True
    for name, model in models.items():
        content = model["content"]
        stated = {"verified": content["verified"]["n"]}
        if memorized := content.get("memorized"):
            stated |= {"score": memorized["n"], "memorized": memorized["count"]}
        has_other_counts = any(len(samples[name, column]) != count for column, count in stated.items())
        if has_other_counts or content["answer"] != newer[name]["content"]["answer"]:
            return True
    return False

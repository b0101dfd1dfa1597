"""`vidmem gate OLD NEW`, which compares two finished audits without running a job."""

from __future__ import annotations

import json
import os
from argparse import Namespace
from collections.abc import Sequence
from contextlib import suppress
from itertools import takewhile
from pathlib import Path

from .._base.code_location import workflow_folder
from .._config.schema import load_schema
from .._workflow.outdated_verdict import contradicting_table
from ..errors import VidmemError
from .follow_options import CORES


def is_verdict(word: str) -> bool:
    """Whether a word names the results of an audit. A configuration may be JSON, too, but has no provenance."""
    path = verdict_path(word)
    with suppress(OSError, ValueError, TypeError):
        return path.suffix == ".json" and {"models", "provenance"} <= {*json.loads(path.read_text(encoding="utf-8"))}
    return False


def verdict_path(word: str) -> Path:
    """The file that a verdict or its folder stands for."""
    return Path(word, "verdict.json") if Path(word).is_dir() else Path(word)


def new_verdict_of(given: Namespace) -> str | None:
    """The second verdict of the command; None if an audit is to make it."""
    if not all(map(is_verdict, given.configurations)):
        return None
    # Unfinished or damaged results count, too. As a target of Snakemake, they would let the old audit pass against itself.
    free = takewhile(lambda word: not word.startswith("-"), _without_cores(given.rest))
    results = [word for word in free if word.endswith(".json") or "/" in word or Path(word).is_dir()]
    return next(
        (
            word
            for word in (*given.configurations, *results, *filter(is_verdict, given.rest))
            if "=" not in word or os.path.exists(word)
        ),
        None,
    )


def _without_cores(words: Sequence[str]) -> list[str]:
    """Scripts may pass --cores to every command."""
    options = ("--cores", "-c")
    return [
        word for before, word in zip(["", *words], words) if {before, word}.isdisjoint(options) and not CORES.fullmatch(word)
    ]


def compare_results(given: Namespace, new: str) -> int:
    """Print the gate with its default rules, and return the exit status.

    Raises:
        VidmemError: an option that only an audit can follow, or verdicts that cannot be compared.
    """
    from .._audit.report.verdict_file import read_verdict
    from .._tools.gate.differences import method_note
    from .._tools.gate.rows import gate_text
    from .._tools.gate.table import gate_table

    others = [word for word in (*given.configurations, *_without_cores(given.rest), *given.targets) if word != new]
    options = ("labels", "weights", "content_threshold", "motion_threshold")
    others += [f"--{name.replace('_', '-')}" for name in options if getattr(given, name) is not None]
    if others:
        hint = "for other settings, name the new audit's configuration in place of its verdict"
        raise VidmemError("two verdicts, the older one first", f"also {others[0]}", "vidmem gate", hint)
    sections = load_schema(workflow_folder() / "rules/schemas/config.schema.yaml")["properties"]
    rules = {key: about["default"] for key, about in sections["gate"]["properties"].items() if "default" in about}
    before = read_verdict(verdict_path(given.subject), "the older verdict")
    now = read_verdict(verdict_path(new), "the new verdict")
    if newer := contradicting_table(verdict_path(new)):
        raise VidmemError("a current verdict", f"one that {newer} contradicts", new, "run vidmem audit again")
    table = gate_table(now, before, rules, sections["interval"]["properties"]["level"]["default"], any_samples=True)
    print("These are the default rules. For limits, name the new audit's configuration in place of its verdict.")
    print(gate_text(table, now["models"], method_note(now, before)))
    return int(not table["passes"].all())

"""`vidmem gate OLD NEW`, which compares two finished audits without running a job."""

from __future__ import annotations

import json
from argparse import Namespace
from contextlib import suppress
from pathlib import Path

from .._base.code_location import workflow_folder
from .._config.schema import load_schema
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
    return next((word for word in (*given.configurations, *given.rest) if "=" not in word and is_verdict(word)), None)


def compare_results(given: Namespace, new: str) -> int:
    """Print the gate with its default rules, and return the exit status.

    Raises:
        VidmemError: an option that only an audit can follow, or verdicts that cannot be compared.
    """
    from .._report.gate.rows import gate_text
    from .._report.gate.table import gate_table
    from .._report.verdict_file import read_verdict

    others = CORES.sub(
        "", " ".join(word for word in (*given.configurations, *given.rest, *given.targets) if word != new)
    ).split()
    options = ("labels", "weights", "content_threshold", "motion_threshold")
    others += [f"--{name.replace('_', '-')}" for name in options if getattr(given, name) is not None]
    if others:
        hint = "for other settings, name the new audit's configuration in place of its verdict"
        raise VidmemError("two verdicts, the older one first", f"also {others[0]}", "vidmem gate", hint)
    sections = load_schema(workflow_folder() / "rules/schemas/config.schema.yaml")["properties"]
    rules = {key: about["default"] for key, about in sections["gate"]["properties"].items() if "default" in about}
    if given.fail_on_memorized:
        rules["new_sources"] = 0
    before = read_verdict(verdict_path(given.subject), "the older verdict")
    now = read_verdict(verdict_path(new), "the new verdict")
    table = gate_table(now, before, rules, sections["interval"]["properties"]["level"]["default"])
    print(gate_text(table, now["models"]))
    return int(not table["passes"].all())

"""Bring the verdict of any release into today's layout."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.formats import VERDICT_FORMAT
from .._base.json_objects import section

LAST_UNSTATED_METHOD = 8
"""Releases up to 0.8.0 state no number of their method. Each changed the method, so the minor version is that number."""
ANSWER = {"margin": 0.1, "missing": 1.0}
"""Rule of the answer for verdicts from before there was one. It holds no missing clips against them."""
SUMMARY = "The verdict comes from an earlier version. Audit the model again for an answer in words."


def version_of(verdict: Mapping[str, Any]) -> tuple[int, ...]:
    """The major and minor version that wrote a verdict, such as (0, 6); () if it states none."""
    return tuple(map(int, re.findall(r"\d+", str(section(verdict, "provenance").get("vidmem", "")))[:2]))


def load_verdict(path: Path | str) -> Any:
    """A run's own verdict.json or content.json, in today's layout. Check a file that a user names with read_verdict."""
    return upgraded_verdict(json.loads(Path(path).read_text(encoding="utf-8")))


def upgraded_verdict(verdict: Any) -> Any:
    """A verdict in today's layout. What is no verdict comes back as it is, for the caller to refuse."""
    if not isinstance(verdict, dict):
        return verdict
    if provenance := section(verdict, "provenance"):
        _, minor, *_ = (*version_of(verdict), 0, 0)
        verdict = verdict | {"provenance": {"method": min(minor, LAST_UNSTATED_METHOD)} | provenance}
    verdict = _with_flagged(verdict)
    if verdict.get("format") in range(1, VERDICT_FORMAT):
        verdict["format"] = VERDICT_FORMAT
    models = section(verdict, "models")
    if "answer" in verdict or not models or not all(map(_is_of_first_release, models.values())):
        return verdict
    upgraded = {name: _with_unknown_parts(model) for name, model in models.items()}
    return verdict | {"summary": [SUMMARY], "answer": ANSWER, "models": upgraded}


def _with_flagged(part: Any, key: str = "") -> Any:
    """Formats 1 and 2 call a flagged pair `memorised`. Pairs stand in the lists `worst`, at several depths of a verdict."""
    if isinstance(part, dict):
        return {name: _with_flagged(inner, name) for name, inner in part.items()}
    if isinstance(part, list):
        return [*map(_renamed if key == "worst" else _with_flagged, part)]
    return part


def _renamed(pair: Any) -> Any:
    if not isinstance(pair, dict) or "memorised" not in pair:
        return pair
    return {key: value for key, value in pair.items() if key != "memorised"} | {
        "flagged": pair.get("flagged", pair["memorised"])
    }


def _is_of_first_release(model: Any) -> bool:
    return all(section(model, kind, "definition") for kind in ("content", "motion")) and "prompts" not in model


def _with_unknown_parts(model: Mapping[str, Any]) -> dict[str, Any]:
    """The first release names no prompts, and does not count the training clips that could be compared."""
    strongest = model["content"].get("worst", [])
    prompted = not strongest or any(match["prompt"] for match in strongest)
    return {**model, "prompted": prompted, "prompts": None, "replayed": None, "training": None}

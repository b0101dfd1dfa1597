"""Check a single verdict: whether its audit is complete enough, and whether its rates keep the configured limits.

Special cases:
    * The rule `missing` fails a model whose examination has failed, whatever its answer is. It also fails one whose answer
      rests on a guess, whose descriptor has no threshold, or whose samples seem broken and are not memorized.
    * A loader that was not read whole fails it, too. No setting says which part that is, so two audits may have other parts.
    * A released verdict is refused for fewer reasons. A copy that it has missed only makes the gate stricter.
    * The limit `memorized_rate` is on the rate of memorized samples. The other limits are on the rate by score.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal

from ..._audit.decide.answers import REPLAYS
from ..._audit.decide.rules import rests_on_guess
from ..._metrics.registry import KINDS, REGIONS
from ..._records.values import Kind
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.no_threshold import why_no_threshold
from ..._report.phrases import partly_loaded
from ..._report.unexamined import missing_parts, set_aside_copies, unread_parts, why_examination_failed
from .rows import NOT_DEFINED, gate_row

LIMITS: dict[str, tuple[Kind, Literal["memorized", "share", "high"]]] = {
    "memorized_rate": ("content", "memorized"),
    "content_share": ("content", "share"),
    "content_share_high": ("content", "high"),
    "motion_share": ("motion", "share"),
    "motion_share_high": ("motion", "high"),
    "regions_share": (REGIONS, "share"),
    "regions_share_high": (REGIONS, "high"),
}
"""Limit in the configuration -> kind, and part of its share."""


def check_complete(verdict: Verdict) -> Iterator[dict]:
    """Rows of the gate for models of which too much is missing: an audit that saw little cannot let a model through.

    Yields:
        A row of COLUMNS that fails for each such model. A whole audit gives no row.
    """
    for name, model in verdict["models"].items():
        lacking = [*why_examination_failed(verdict, model, "motion"), *_why_undecided(model)]
        if "coverage" in model and (loaded := partly_loaded(model["coverage"])):
            lacking.append(f"{loaded}; give the files of the training data")
        if lacking:
            yield gate_row(name, model, rule="missing", passes=False, note="; ".join(lacking))


def why_no_reference(verdict: Verdict, model: ModelVerdict) -> list[str]:
    """Why a released model's verdict cannot serve for a comparison, each as a part of a sentence; [] if it can."""
    unread = [] if model["content"].get("answer") == REPLAYS else unread_parts(verdict, model, "motion")
    return [*missing_parts(verdict, model), *unread, *_why_undecided(model)]


def _why_undecided(model: ModelVerdict) -> list[str]:
    """Why an audit cannot judge the samples that it has examined."""
    reasons = []
    if (doubt := model.get("doubt")) and model["content"].get("answer") != REPLAYS:
        reasons.append(doubt)
    if why := why_no_threshold(model["content"]["definition"]):
        reasons.append(f"only verified copies count, because {why}")
    answers = (model[kind] for kind in (*KINDS, REGIONS) if kind in model)
    if guessed := next((found for found in answers if found.get("rule") == rests_on_guess.__name__), None):
        reasons.append(f"{guessed['reason']}. {guessed['remedy'].removesuffix('.')}")
    elif copies := set_aside_copies(model):  # they change no answer that is memorized anyway, but may be new
        reasons.append(copies)
    return reasons


def check_limits(verdict: Verdict, limits: Mapping[str, float]) -> Iterator[dict]:
    """Rows of the gate for limits that stand in the configuration. A share that is not defined fails.

    Args:
        limits: a key of LIMITS -> largest value that is let through.
    """
    for name, model in verdict["models"].items():
        for limit, allowed in limits.items():
            kind, part = LIMITS[limit]
            stated = model[kind].get(part) if kind in model else None
            value = stated["rate"] if isinstance(stated, dict) else stated
            passes, note = value is not None and value <= allowed, NOT_DEFINED if value is None else ""
            yield gate_row(name, model, kind=kind, rule=limit, now=value, allowed=allowed, passes=passes, note=note)

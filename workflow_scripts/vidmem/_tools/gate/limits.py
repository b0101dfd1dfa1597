"""Check a single verdict: whether its audit is complete enough, and whether its rates keep the configured limits.

Special cases:
    * The rule `missing` fails a model if the answer's rule `too_much_missing` applies. Unless its answer on content is
      *memorized*, the rules `unread_data` and `unsplit_sheets` fail it, too. So does a descriptor without a threshold.
    * The limit `memorized_rate` is on the rate of memorized samples. The other limits are on the rate by score.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal

from ..._audit.decide.answers import REPLAYS
from ..._metrics.registry import REGIONS
from ..._records.values import Kind
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.no_threshold import why_no_threshold
from ..._report.outcome import missing_parts
from ..._report.phrases import lost_seconds, unsplit_files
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
        if lacking := why_incomplete(verdict, model):
            yield gate_row(name, model, rule="missing", passes=False, note="; ".join(lacking))


def why_incomplete(verdict: Verdict, model: ModelVerdict) -> list[str]:
    """What is missing of a model beyond `answer.missing` of its verdict, each as a sentence."""
    lacking = missing_parts(verdict, model)
    allowed = verdict["answer"]["missing"]
    lacking += [doubt] if (doubt := model.get("doubt")) and model["content"].get("answer") != REPLAYS else []
    lacking += lost_seconds(model.get("coverage"), allowed) if model["content"].get("answer") != REPLAYS else []
    if (sheets := unsplit_files(model.get("coverage"))) and model["content"].get("answer") != REPLAYS:
        lacking.append(f"{sheets} (--grid)")
    if why := why_no_threshold(model["content"]["definition"]):
        lacking.append(f"only verified copies count, because {why}")
    return lacking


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

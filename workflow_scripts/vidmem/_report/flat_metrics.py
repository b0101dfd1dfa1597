"""A verdict as one flat mapping of numbers, which loggers such as W&B, MLflow and TensorBoard take as it is.

_records/outputs/flat_metrics.py says what each number means. None is computed here: all are those of the verdict.
"""

from __future__ import annotations

import math
from collections.abc import Mapping

from .._records.answer import KindVerdict, Rate
from .._records.outputs.flat_metrics import GROUP, KEYS
from .._records.values import OverallAnswer
from .._records.verdict import ModelVerdict, Verdict
from .no_threshold import why_no_threshold
from .outcome import overall_answer
from .verdict_keys import rounded

ANSWER_NUMBERS: dict[OverallAnswer, int] = {"no evidence": 0, "inconclusive": 1, "memorized": 2}
NO_SAMPLES = {f"{GROUP}/answer": float(ANSWER_NUMBERS["inconclusive"]), f"{GROUP}/n_samples": 0.0, f"{GROUP}/n_failed": 0.0}
"""The metrics of an evaluation that was given nothing to compare."""


def flat_metrics(verdict: Verdict) -> dict[str, float]:
    """Key -> finite number, for all models. Those of a single model lack its name, so that runs can share a chart."""
    models = verdict["models"]
    metrics: dict[str, float] = {}
    for name, model in models.items():
        prefix = GROUP if len(models) == 1 else f"{GROUP}/{name}"
        metrics |= {f"{prefix}/{key}": float(value) for key, value in _of_model(model).items()}
    return metrics


def with_every_key(metrics: Mapping[str, float]) -> dict[str, float]:
    """The numbers of one model under all keys, in a fixed order. A number that is not defined is NaN."""
    return {key: metrics.get(key, math.nan) for key in KEYS}


def _of_model(model: ModelVerdict) -> dict[str, float]:
    content = model["content"]
    return {
        "answer": ANSWER_NUMBERS[overall_answer([model])],
        **_with_interval("memorized_rate", content.get("memorized")),
        **_verified(content),
        **_flagged("flagged_rate", content),
        **_motion_memorized(model["motion"]),
        **_flagged("motion_flagged_rate", model["motion"]),
        **_counts(model),
    }


def _with_interval(name: str, rate: Rate | None) -> dict[str, float]:
    return {name: rate["rate"], f"{name}_low": rate["low"], f"{name}_high": rate["high"]} if rate else {}


def _verified(content: KindVerdict) -> dict[str, float]:
    if findings := content.get("findings"):
        return _with_interval("verified_rate", findings["copies"])
    if "verified" in content and (compared := content.get("per_sample")):
        return {"verified_rate": rounded(content["verified"]["n"] / compared["n"])}
    return {}


def _flagged(name: str, by_kind: KindVerdict) -> dict[str, float]:
    """The flagged rate that the answer goes by. A model that is given frames counts only by what it adds to them."""
    rate = by_kind.get("beyond_input") or by_kind.get("per_sample")
    return {name: rate["rate"]} if rate and not why_no_threshold(by_kind["definition"]) else {}


def _motion_memorized(motion: KindVerdict) -> dict[str, float]:
    if "n_copies" in motion and (moving := motion.get("per_sample")):
        return {"motion_memorized_rate": rounded(motion["n_copies"] / moving["n"])}
    return {}


def _counts(model: ModelVerdict) -> dict[str, float]:
    """The counts that a verdict has. One without the key `per_sample` has counted prompts, and no samples."""
    content = model["content"]
    counts: dict[str, float] = {}
    if "per_sample" in content:
        compared = content["per_sample"]
        unusable = model.get("unusable", {}).get("generated")
        counts["n_samples"] = compared["n"] if compared else 0
        counts["n_failed"] = unusable["n"] if unusable else 0
    if "memorized" in content:
        counts["n_sources"] = len(content["memorized"]["sources"])
    return counts

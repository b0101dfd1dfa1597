"""The answers and rates of two audits side by side, as the terminal states them at the end of each.

The rules may test other rates, such as that of the prompts which both audits have. These are in the rows of the rules.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..._audit.decide.answers import NO_EVIDENCE, REPLAYS, WORDS
from ..._audit.decide.evidence import FLAGGED_PROMPTS, FLAGGED_SAMPLES, MEMORIZED
from ..._audit.decide.recall import Recall
from ..._records.answer import KindVerdict
from ..._records.values import Counted, Kind
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.answer_words import ALL_KINDS
from .comparable import paired_models


def stated_rates(now: Verdict, before: Verdict | None) -> Iterator[dict[str, Any]]:
    """Yield an entry of `rates` for each new model, and each kind for which it or its released model has a rate."""
    released = {mine: before["models"][theirs] for mine, theirs in paired_models(now, before).items()} if before else {}
    for name, model in now["models"].items():
        for kind in ALL_KINDS:
            sides = {"before": _side(released.get(name), kind), "now": _side(model, kind)}
            if any(sides.values()):
                yield {"model": name, "kind": kind, **sides}


def _side(model: ModelVerdict | None, kind: Kind) -> dict[str, Any] | None:
    if model is None or kind not in model or model[kind]["share"] is None:
        return None
    found = model[kind]
    counts, rate, total = _leading_rate(found, model)
    return {
        "answer": WORDS[found["answer"]] if "answer" in found else None,
        "counts": counts,
        "rate": rate,
        "count": round(rate * total),
        "n": total,
        "n_copies": found["verified"]["n"] if "verified" in found else None,
        "bound": _measured_bound(found),
    }


def _measured_bound(found: KindVerdict) -> float | None:
    """The rate that an answer of no evidence rules out. Without a measured recall, it holds only under a condition."""
    if found.get("answer") != NO_EVIDENCE or "bound" not in found:
        return None
    recall = Recall.stated_in(found)
    return found["bound"] if recall.n and recall.rules_out(found["bound"]) else None


def _leading_rate(found: KindVerdict, model: ModelVerdict) -> tuple[Counted, float, int]:
    """What is counted, its rate, and the denominator. By content, a model that is not memorized shows its memorized samples."""
    deciding, memorized = found.get("rests_on"), found.get("memorized")
    if deciding and (found["answer"] == REPLAYS or not memorized):
        return deciding["counts"], deciding["count"] / deciding["n"], deciding["n"]
    if memorized:
        return MEMORIZED, memorized["count"] / memorized["n"], memorized["n"]
    if flagged := found.get("beyond_input") or found.get("per_sample"):
        return FLAGGED_SAMPLES, flagged["rate"], flagged["n"]
    return FLAGGED_PROMPTS if model["prompted"] else FLAGGED_SAMPLES, found["share"] or 0.0, model["n_prompts"]

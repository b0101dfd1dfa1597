"""What the gate counts of a model: the prompts and samples on which the audit's answer rests.

Special cases:
    * By content, memorized samples count. Flagged ones count for motion and regions, for a model that is given frames, and if
      a verdict does not judge single samples.
    * Flags are counted at the higher of two calibrated thresholds, except for motion if the method has changed. Another
      method may score motion on another scale, and the higher threshold would then hide a rise.
    * Flags that a template explains, such as a watermark, count in neither audit.
"""

from __future__ import annotations

from typing import Literal, NamedTuple

from ..._records.answer import SomeOf
from ..._records.values import Kind
from ..._records.verdict import ModelVerdict


class Counts(NamedTuple):
    """The memorized or flagged part of a model's audit by one kind.

    Attributes:
        ids: the prompts that count; None if the verdict does not name them.
        prompts, samples: how many count, and how many there are; None if the verdict does not say.
    """

    what: Literal["memorized", "flagged"]
    ids: set[str] | None
    prompts: SomeOf | None
    samples: SomeOf | None


def counts_of(now: ModelVerdict, before: ModelVerdict, kind: Kind, has_other_method: bool) -> tuple[Counts, Counts]:
    """The counts of a model of each audit, on equal terms."""
    if all("memorized" in model[kind] and "beyond_input" not in model[kind] for model in (now, before)):
        return _memorized(now), _memorized(before)
    has_one_scale = kind != "motion" or not has_other_method
    return _flagged(now, before, kind, has_one_scale), _flagged(before, now, kind, has_one_scale)


def _memorized(model: ModelVerdict) -> Counts:
    memorized = model["content"]["memorized"]
    samples: SomeOf = {"n": memorized["count"], "of": memorized["n"]}
    if "prompts" not in memorized:
        return Counts("memorized", None, None, samples)
    ids = set(memorized["prompts"])
    return Counts("memorized", ids, {"n": len(ids), "of": model["n_prompts"]}, samples)


def _flagged(model: ModelVerdict, other: ModelVerdict, kind: Kind, has_one_scale: bool) -> Counts:
    found, total = model[kind], model["n_prompts"]
    samples: SomeOf | None = None
    if rate := found.get("per_sample"):
        samples = {"n": round(rate["rate"] * rate["n"]), "of": rate["n"]}
    if model["replayed"] is None:
        return Counts("flagged", None, {"n": round((found["share"] or 0) * total), "of": total}, samples)
    ids = set(model["replayed"][kind])
    if "templates" in found and "verified" in other[kind]:
        ids &= set(found["templates"]["replayed"])
    if has_one_scale:
        ids -= _below_threshold_of(model, other, kind)
    return Counts("flagged", ids, {"n": len(ids), "of": total}, samples)


def _below_threshold_of(model: ModelVerdict, other: ModelVerdict, kind: Kind) -> set[str]:
    """The prompts that only the lower calibrated threshold of the first model flags. They would count as a rise."""
    mine, theirs = model[kind]["definition"], other[kind]["definition"]
    threshold = theirs.get("threshold") or 0
    if mine["metric"] != theirs.get("metric") or (mine.get("threshold") or 0) >= threshold:
        return set()
    scores = model.get("replayed_scores", {}).get(kind, {})
    return {name for name, score in scores.items() if score is not None and score < threshold}

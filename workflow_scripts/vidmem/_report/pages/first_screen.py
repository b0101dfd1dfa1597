"""What the report page opens with: the samples to review, the rates over training, and what to do next."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..._audit.decide.answers import INCONCLUSIVE, REPLAYS
from ..._audit.decide.recall import Recall
from ..._base.text import short_name
from ..._metrics.registry import KINDS, REGIONS
from ..._records.answer import KindVerdict, SampleList
from ..._records.verdict import ModelVerdict
from ..closest_pairs import strongest_of
from ..notes import contested_in_words, rare_scenes_in_words
from ..phrases import part_of
from ..training_to_fix import KEEP_ONE, MERGE

STEP = r"(|.*(?:steps?|checkpoint|ckpt|epoch|iter|iteration)[-_ =]?)(\d+)(\D*)"
NAMED = 4
"""Duplicated training files that the advice names, and samples that are named for review."""
WEAK_BOUND = 0.1
"""An audit that would not have shown this memorization rate does not clear a model. Some 30 samples reach it."""


def to_review(model: ModelVerdict) -> list[str]:
    """The samples that the answer does not count, but that may be memorized: a few sentences for each reason."""
    memorized = model["content"].get("memorized")
    reasons: dict[SampleList, str] = {"contested": contested_in_words(model), "rare_scenes": rare_scenes_in_words(model)}
    if model["content"]["answer"] != REPLAYS:
        reasons = {"unverified": "A sample that is memorized but not verified may be a false positive.", **reasons}
    texts = []
    for key, reason in reasons.items():
        if memorized and (samples := memorized.get(key)) and samples["n"]:
            names = [short_name(match.sample_name, 40) for match in strongest_of(samples)[:NAMED]]
            more = f" and {samples['n'] - len(names):,} more" * (samples["n"] > len(names))
            texts.append(f"{reason} Review {', '.join(names)}{more}.")
    return texts


def advice(models: Sequence[ModelVerdict], to_fix: Sequence[Mapping[str, Any]]) -> list[str]:
    """What to do next, in sentences. `to_fix` has the rows of tables/training_to_fix.csv."""
    answers = [model[kind] for model in models for kind in (*KINDS, REGIONS) if kind in model]
    if any(answer["answer"] == REPLAYS for answer in answers):
        duplicated = [*dict.fromkeys(row["file"] or row["clip_id"] for row in to_fix if row["action"] in (KEEP_ONE, MERGE))]
        check = "Check the pairs below, and hold the model back."
        others = "take an earlier checkpoint, or train with fewer repeats or more data."
        if all("training_runs" in model for model in models):
            check = "Check the marked pairs, and go by the answer at the top."
            others = "use fewer repeats or more data in the next training."
        if not duplicated:
            return [check, others.capitalize()]
        named = ", ".join(short_name(name, 40) for name in duplicated[:NAMED])
        more = f" and {len(duplicated) - NAMED:,} more" * (len(duplicated) > NAMED)
        remedies_of = {KEEP_ONE: "lower their number of repeats", MERGE: "keep one file of each group of duplicates"}
        needed = [remedy for action, remedy in remedies_of.items() if any(row["action"] == action for row in to_fix)]
        remove = f"The training data repeats {named}{more}: {', '.join(needed)}, and train again."
        return [check, remove, *[f"For the other items, {others}"] * (len(to_fix) > len(duplicated))]
    if remedies := [
        answer.get("remedy", "Look at the closest pairs below.") for answer in answers if answer["answer"] == INCONCLUSIVE
    ]:
        return [*dict.fromkeys(remedies)]
    # More samples do not make up for a low recall.
    is_weak = any(model["content"].get("bound", 0) * Recall.stated_in(model["content"]).rate > WEAK_BOUND for model in models)
    first = "Look at the closest pairs. This audit measures copying, and neither overtraining nor quality."
    if is_weak:
        first = "Audit more samples, because this few can reveal only frequent copying."
    if any(map(to_review, models)):
        first = "Look at the samples that are named for review."
    if any(map(part_of, models)):
        return [first, "Raise the key fraction to search more of the training data."]
    return [first, "Keep verdict.json: vidmem gate compares the next model with it."]


def over_training(models: Mapping[str, ModelVerdict], about: Mapping[str, Mapping[str, Any]]) -> dict[str, Any] | None:
    """The `steps` of the checkpoints of one training, and a series of `rates` by what they count; None without several.

    Folders of samples count as checkpoints if their names differ only in the number of a step.
    """
    parts = {name: re.fullmatch(STEP, model["label"], re.I) for name, model in models.items()}
    steps = {name: own["trained_steps"] for name, own in about.items() if "trained_steps" in own}
    if not steps and len({found and (found[1], found[3]) for found in parts.values()}) == 1:
        steps = {name: int(found[2]) for name, found in parts.items() if found}
    if len({*steps.values()}) < max(2, len(steps)):
        return None
    order = sorted(steps, key=steps.__getitem__)
    rates = _series([models[name] for name in order])
    return {
        "steps": [steps[name] for name in order],
        "rates": rates,
        "top": max([0.1, *(one or 0 for own in rates.values() for one in own)]),
    }


def _series(models: Sequence[ModelVerdict]) -> dict[str, list[float | None]]:
    """What a rate counts -> that rate of each model. The answers of two models may rest on different ones."""
    contents = [model["content"] for model in models]
    copies = [findings["copies"] if (findings := content.get("findings")) else None for content in contents]
    series: dict[str, list[float | None]] = {"Flagged content": [*map(_flagged_rate, contents)]}
    if all(copies) and all("memorized" in content for content in contents):
        series = {
            "Memorized": [content["memorized"]["rate"] for content in contents],
            "Verified": [rate["rate"] if rate else None for rate in copies],
        }
    by_motion = [_flagged_rate(model["motion"]) for model in models]
    return series | {"Flagged motion": by_motion} if any(rate is not None for rate in by_motion) else series


def _flagged_rate(by_kind: KindVerdict) -> float | None:
    """The rate of flagged samples by one kind. A verdict without verification has only the rate by score."""
    if "per_sample" not in by_kind:
        return by_kind["share"]
    flagged = by_kind.get("beyond_input", by_kind["per_sample"])
    return flagged["rate"] if flagged else None

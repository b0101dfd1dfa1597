"""What the report page opens with: the rates beside those of real items, and what to do next."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ...._base.text import short_name
from ...._metrics.registry import KINDS, REGIONS
from ...._records.answer import ComparedRate, KindVerdict, MemorizedRate, SampleList
from ...._records.verdict import ModelVerdict
from ...decide.answers import INCONCLUSIVE, REPLAYS
from ...decide.recall import Recall
from ..answer_words import pooled_label
from ..closest_pairs import strongest_of
from ..notes import contested_in_words, rare_scenes_in_words
from ..phrases import is_of_images, part_of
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


def rates_of(models: Sequence[ModelVerdict]) -> tuple[list[str], list[tuple[str, bool, list[Any]]]]:
    """The columns of the table of rates, and its rows: a label, whether they are real items, and a rate or None for each."""
    has_copies = all(findings and findings.get("copies") for findings in (model["content"].get("findings") for model in models))
    has_memorized = has_copies and all("memorized" in model["content"] for model in models)
    has_motion = any(model["motion"]["share"] is not None for model in models)

    def cells(model: ModelVerdict) -> list[tuple[Any, Any]]:
        content = model["content"]
        findings = content.get("findings")
        if findings and has_memorized:
            by_content = [_memorized(content["memorized"]), _with_baseline(findings["copies"])]
        else:
            by_content = [_flagged(content)]
        return by_content + [_flagged(model["motion"])] * has_motion

    rows = [(pooled_label(model), False, [rate for rate, _ in cells(model)]) for model in models]
    for corpus, model in (corpora := {model["corpus"]: model for model in models}).items():
        if any(real := [baseline for _, baseline in cells(model)]):
            things = "images" if is_of_images(model) else "videos"
            held_out = model["content"]["held_out"]
            is_training = not held_out or held_out.get("source") == "training" or "against_training" in model["content"]
            whose = "training set" if is_training else "held out"
            rows.append((f"Real {things} ({f'{corpus}; ' * (len(corpora) > 1)}{whose})", True, real))
    columns = ["Memorized", "Copies"] if has_memorized else ["Content"]
    return [*columns, *["Motion"] * has_motion], rows


def _memorized(memorized: MemorizedRate) -> tuple[Any, Any]:
    """The rate of memorized samples. The real items set its threshold, so they have no rate of their own."""
    return {**memorized, "share": memorized["rate"]}, {"words": "used to calibrate"} if "test" in memorized else None


def _with_baseline(compared: ComparedRate | None) -> tuple[Any, Any]:
    """A rate of samples and its baseline, as the cells of the table."""
    rates = compared, compared["baseline"] if compared else None
    rate, baseline = ({**rate, "share": rate["rate"]} if rate else None for rate in rates)
    return rate, baseline


def _flagged(by_kind: KindVerdict) -> tuple[Any, Any]:
    """The rate of flagged samples by one kind, and its baseline. A verdict without verification has only the rate by score."""
    if "per_sample" not in by_kind:
        return by_kind, by_kind["held_out"]
    return _with_baseline(by_kind.get("beyond_input", by_kind["per_sample"]))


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
    """The `steps` of the checkpoints of one training, and a series of `rates` for each column; None without several.

    Folders of samples count as checkpoints if their names differ only in the number of a step.
    """
    parts = {name: re.fullmatch(STEP, model["label"], re.I) for name, model in models.items()}
    steps = {name: own["trained_steps"] for name, own in about.items() if "trained_steps" in own}
    if not steps and len({found and (found[1], found[3]) for found in parts.values()}) == 1:
        steps = {name: int(found[2]) for name, found in parts.items() if found}
    if len({*steps.values()}) < max(2, len(steps)):
        return None
    order = sorted(steps, key=steps.__getitem__)
    columns, rows = rates_of([models[name] for name in order])
    rates = {
        name: [cells[place] and cells[place]["share"] for _, _, cells in rows[: len(order)]]
        for place, name in enumerate(columns)
    }
    return {
        "steps": [steps[name] for name in order],
        "rates": rates,
        "top": max([0.1, *(one or 0 for own in rates.values() for one in own)]),
    }

"""What the report page opens with: the answer, the rates beside those of real items, and what to do next."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ...._base.text import short_name
from ...._metrics.registry import KINDS, REGIONS
from ...decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS
from ...decide.recall import Recall
from ..headlines import answer_text, pooled_label
from ..notes import Model, contested_in_words, rare_scenes_in_words
from ..outcome import leading_answer
from ..phrases import is_of_images, part_of
from ..training_to_fix import KEEP_ONE, MERGE

STEP = r"(|.*(?:steps?|checkpoint|ckpt|epoch|iter|iteration)[-_ =]?)(\d+)(\D*)"
NAMED = 4
"""Duplicated training files that the advice names, and samples that are named for review."""
WEAK_BOUND = 0.1
"""An audit that would not have shown this memorization rate does not clear a model. Some 30 samples reach it."""


def answer_of(model: Model) -> tuple[str, str]:
    """The answer word that leads, and the answer on a model in a few sentences."""
    word, kind = leading_answer(model)
    found = model[kind]
    name = f"“{model['label']}”"
    if "training_runs" in model:
        name += ", over all steps,"
    what = {"motion": "the motion of training videos", "regions": "regions of training data"}.get(kind, "training data")
    if word == REPLAYS:
        return word, f"{name} {'has memorized' if kind == 'content' else 'copies'} {what}. {answer_text(found)}"
    if word == NO_EVIDENCE:
        searched = "the searched part of its training data" if part_of(model) else what
        return word, f"This audit found no evidence that {name} copies {searched}. {answer_text(found)}"
    why = found.get("text") or answer_text(found)  # the advice beside it has the remedy
    if kind != "content":
        why += f" By content: {answer_text(model['content'])}"
    return word, f"It is unclear whether {name} copies {what}. {why}"


def to_review(model: Model) -> list[str]:
    """The samples that the answer does not count, but that may be memorized: a few sentences for each reason."""
    memorized = model["content"].get("memorized", {})
    reasons = {"contested": contested_in_words(model), "rare_scenes": rare_scenes_in_words(model)}
    if model["content"]["answer"] != REPLAYS:
        reasons = {"unverified": "A sample that is memorized but not verified may be a false positive."} | reasons
    texts = []
    for key, reason in reasons.items():
        if (samples := memorized.get(key)) and samples["n"]:
            names = [short_name(match.get("generated_file") or match["generated"], 40) for match in samples["worst"][:NAMED]]
            more = f" and {samples['n'] - len(names):,} more" * (samples["n"] > len(names))
            texts.append(f"{reason} Review {', '.join(names)}{more}.")
    return texts


def rates_of(models: Sequence[Model]) -> tuple[list[str], list[tuple[str, bool, list[Any]]]]:
    """The columns of the table of rates, and its rows: a label, whether they are real items, and a rate or None for each."""
    has_copies = all((model["content"].get("findings") or {}).get("copies") for model in models)
    has_memorized = has_copies and all("memorized" in model["content"] for model in models)
    has_motion = any(model["motion"]["share"] is not None for model in models)

    def cells(model: Model) -> list[tuple[Any, Any]]:
        if has_memorized:
            found = [_memorized(model["content"]["memorized"]), _with_baseline(model["content"]["findings"]["copies"])]
        elif has_copies:  # a verdict of 0.3.0
            found = [_with_baseline(model["content"]["findings"][name]) for name in ("copies", "same_scene")]
        else:
            found = [_flagged(model["content"])]
        return found + [_flagged(model["motion"])] * has_motion

    rows = [(pooled_label(model), False, [rate for rate, _ in cells(model)]) for model in models]
    for corpus, model in (corpora := {model["corpus"]: model for model in models}).items():
        if any(real := [baseline for _, baseline in cells(model)]):
            things = "images" if is_of_images(model) else "videos"
            is_of_training = (model["content"]["held_out"] or {"source": "training"}).get("source") == "training"
            whose = "training set" if is_of_training else "held out"
            rows.append((f"Real {things} ({f'{corpus}; ' * (len(corpora) > 1)}{whose})", True, real))
    by_content = ["Memorized", "Copies"] if has_memorized else ["Copies", "Same scene"] if has_copies else ["Content"]
    return [*by_content, *["Motion"] * has_motion], rows


def _memorized(memorized: Mapping[str, Any]) -> tuple[Any, Any]:
    """The rate of memorized samples. The real items set its threshold, so they have no rate of their own."""
    return {**memorized, "share": memorized["rate"]}, {"words": "used to calibrate"} if "test" in memorized else None


def _with_baseline(rates: Mapping[str, Any] | None) -> tuple[Any, Any]:
    """A rate of samples and its baseline, as the cells of the table."""
    rate, baseline = (found and {**found, "share": found["rate"]} for found in (rates, rates and rates["baseline"]))
    return rate, baseline


def _flagged(found: Mapping[str, Any]) -> tuple[Any, Any]:
    """The rate of flagged samples by one kind, and its baseline. A verdict without verification has only the rate by score."""
    if "per_sample" not in found:
        return found, found["held_out"]
    return _with_baseline(found.get("beyond_input", found["per_sample"]))


def advice(models: Sequence[Model], to_fix: Sequence[Mapping[str, Any]]) -> list[str]:
    """What to do next, in sentences. `to_fix` has the rows of tables/training_to_fix.csv."""
    answers = [model[kind] for model in models for kind in (*KINDS, REGIONS) if kind in model]
    if any(found["answer"] == REPLAYS for found in answers):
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
        found.get("remedy", "Look at the closest pairs below.") for found in answers if found["answer"] == INCONCLUSIVE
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


def over_training(models: Mapping[str, Model], about: Mapping[str, Mapping[str, Any]]) -> dict[str, Any] | None:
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

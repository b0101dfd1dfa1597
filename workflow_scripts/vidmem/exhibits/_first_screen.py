"""What the report page opens with: the answer, the rates beside those of real items, and what to do next."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from itertools import chain, zip_longest
from typing import Any

from ..analysis._text import as_shown, headline, short_name
from ..analysis.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS
from ..analysis.summary import Model
from ..features.metrics import KINDS

STEP = r"(|.*(?:steps?|checkpoint|ckpt|epoch|iter|iteration)[-_ =]?)(\d+)(\D*)"
NAMED = 4
"""Copied training files that the advice names."""


def answer_of(model: Model) -> tuple[str, str]:
    """The answer word that leads, and the answer on a model in a sentence or two."""
    content, motion = (model[kind]["answer"] for kind in KINDS)
    name = f"“{model['label']}”"
    if model["content"].get("verified", {}).get("n"):
        lead = f"{name} copies training data." if content == REPLAYS else f"It is unclear whether {name} copies training data."
    elif content == REPLAYS:
        is_verified = "verified" in model["content"]
        lead = f"{name} reproduces {'scenes of the ' * is_verified}training data."
    elif motion == REPLAYS:
        lead = f"{name} copies the motion of training videos."
    else:
        lead = (
            f"There is no sign that {name} copies training data."
            if content == NO_EVIDENCE
            else f"The audit of {name} is inconclusive."
        )
    word = REPLAYS if REPLAYS in (content, motion) else content
    return word, f"{lead} {headline(model)}".strip().replace(" samples: under", " samples, so their rate is under")


def rates_of(models: Sequence[Model]) -> tuple[list[str], list[tuple[str, bool, list[Any]]]]:
    """The columns of the table of rates, and its rows: a label, whether they are real items, and a rate or None for each."""
    by_findings = all((model["content"].get("findings") or {}).get("copies") for model in models)
    moves = any(model["motion"]["share"] is not None for model in models)

    def cells(model: Model) -> list[tuple[Any, Any]]:
        found = [model["content"]["findings"][name] for name in ("copies", "same_scene")] if by_findings else []
        rates = [tuple(one and one | {"share": one["rate"]} for one in (own, own["baseline"])) for own in found]
        kinds = [*["content"] * (not by_findings), *["motion"] * moves]
        return [*rates, *((own, own["held_out"]) for own in (as_shown(model[kind]) for kind in kinds))]

    rows = [(model["label"], False, [own for own, _ in cells(model)]) for model in models]
    for corpus, model in (corpora := {model["corpus"]: model for model in models}).items():
        if any(real := [real for _, real in cells(model)]):
            things = "images" if model["content"].get("verified", {}).get("stills") else "videos"
            is_own = (model["content"]["held_out"] or {"source": "training"}).get("source") == "training"
            whose = "training set" if is_own else "held out"
            rows.append((f"Real {things} ({f'{corpus}; ' * (len(corpora) > 1)}{whose})", True, real))
    return [*(["Copies", "Same scene"] if by_findings else ["Content"]), *["Motion"] * moves], rows


def advice(models: Sequence[Model]) -> list[str]:
    """What to do next, in sentences."""
    files = {key: name for model in models for key, name in model.get("names", {}).items()}
    groups = [group for model in models for group in model["content"].get("verified", {}).get("training", ())]
    in_turn = chain.from_iterable(zip_longest(*groups))  # one large group must not take every place
    answers = {model[kind]["answer"] for model in models for kind in KINDS}
    if copied := [*dict.fromkeys(short_name(files.get(one) or one, 40) for one in in_turn if one)]:
        more = f" and {len(copied) - NAMED:,} more" * (len(copied) > NAMED)
        return [
            "Check the pairs below, and hold the model back.",
            f"Remove or deduplicate {', '.join(copied[:NAMED])}{more}, and train again; or take an earlier checkpoint.",
        ]
    if REPLAYS in answers:
        return ["Check the flagged pairs below.", "If they matter, take an earlier checkpoint, or train on more varied data."]
    if INCONCLUSIVE in answers:
        has_own = any((model["content"]["held_out"] or {"source": ""}).get("source") is None for model in models)
        more = (
            "more samples and more held-out data"
            if has_own
            else "more samples, and real data that the model never saw (--held-out)"
        )
        is_partial = any(own["n_compared"] < own["n_clips"] for model in models if (own := model.get("training")))
        unread = ["Repair the training files that could not be compared, or leave them out (--exclude)."] * is_partial
        return ["Look at the closest pairs below.", *unread, f"For a firm answer, audit again with {more}."]
    return ["Nothing needs fixing.", "Keep verdict.json: vidmem gate compares the next model with it."]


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

"""One answer for a model, and one for a whole audit: the key `outcome` of a verdict."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..._metrics.registry import KINDS, REGIONS
from ..decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, WORDS
from .notes import Model

BY_GRAVITY = (REPLAYS, INCONCLUSIVE, NO_EVIDENCE)


def leading_answer(model: Model) -> tuple[str, str]:
    """The gravest answer on a model, and its kind. If not even the content was compared, the audit is inconclusive."""
    answers = {kind: model[kind].get("answer") for kind in (*KINDS, REGIONS) if kind in model}
    if answers["content"] not in BY_GRAVITY:
        answers["content"] = INCONCLUSIVE
    return next((word, kind) for word in BY_GRAVITY for kind, answer in answers.items() if answer == word)


def overall_answer(models: Iterable[Model]) -> str:
    """'memorized', 'inconclusive' or 'no evidence': the first that holds for any of some models."""
    return WORDS[min((leading_answer(model)[0] for model in models), key=BY_GRAVITY.index, default=INCONCLUSIVE)]


def outcome_of(models: Mapping[str, Model]) -> dict[str, Any]:
    """The answers and the counts that scripts usually need, in the words of the terminal."""
    return {"answer": overall_answer(models.values()), "models": {name: _of_model(model) for name, model in models.items()}}


def _of_model(model: Model) -> dict[str, Any]:
    memorized = model["content"].get("memorized", {})
    return {
        "answer": overall_answer([model]),
        **{kind: WORDS[model[kind]["answer"]] for kind in (*KINDS, REGIONS) if kind in model},
        "n_compared": memorized.get("n", 0),
        "n_memorized": memorized.get("count", 0),
        "n_copies": model["content"].get("verified", {}).get("n", 0),
    }

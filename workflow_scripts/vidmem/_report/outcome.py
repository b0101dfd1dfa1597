"""One answer for a model, and one for a whole audit: the key `outcome` of a verdict."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from .._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, WORDS
from .._metrics.registry import KINDS, REGIONS
from .._records.values import AnswerWord, Kind, OverallAnswer
from .._records.verdict import ModelOutcome, ModelVerdict, Outcome

BY_GRAVITY: dict[AnswerWord, OverallAnswer] = {REPLAYS: "memorized", INCONCLUSIVE: INCONCLUSIVE, NO_EVIDENCE: NO_EVIDENCE}
"""The answers that may lead, the gravest first, each with its word in `outcome`."""


def leading_answer(model: ModelVerdict) -> tuple[AnswerWord, Kind]:
    """The gravest answer on a model, and its kind. If not even the content was compared, the audit is inconclusive."""
    answers = {kind: model[kind].get("answer") for kind in (*KINDS, REGIONS) if kind in model}
    if answers["content"] not in BY_GRAVITY:
        answers["content"] = INCONCLUSIVE
    return next((word, kind) for word in BY_GRAVITY for kind, answer in answers.items() if answer == word)


def overall_answer(models: Iterable[ModelVerdict]) -> OverallAnswer:
    """'memorized', 'inconclusive' or 'no evidence': the first that holds for any of some models."""
    answers = {leading_answer(model)[0] for model in models}
    return next((word for answer, word in BY_GRAVITY.items() if answer in answers), INCONCLUSIVE)


def n_copies(model: ModelVerdict) -> int:
    """The verified copies among the samples of a model; 0 for a verdict without verification."""
    return model["content"]["verified"]["n"] if "verified" in model["content"] else 0


def outcome_of(models: Mapping[str, ModelVerdict]) -> Outcome:
    """The answers and the counts that scripts usually need, in the words of the terminal."""
    return {"answer": overall_answer(models.values()), "models": {name: _of_model(model) for name, model in models.items()}}


def _of_model(model: ModelVerdict) -> ModelOutcome:
    memorized = model["content"].get("memorized")
    outcome: ModelOutcome = {
        "answer": overall_answer([model]),
        "content": WORDS[model["content"]["answer"]],
        "n_compared": memorized["n"] if memorized else 0,
        "n_memorized": memorized["count"] if memorized else 0,
        "n_copies": n_copies(model),
    }
    for kind in ("motion", REGIONS):
        if kind in model:
            outcome[kind] = WORDS[model[kind]["answer"]]
    return outcome

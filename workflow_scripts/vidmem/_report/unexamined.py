"""What an audit has not examined. Finding no copy there says nothing, so neither the gate nor a --fail-on option passes it.

The answer names only the first rule that applies. So these functions read the facts of a verdict, whatever its answer is.
"""

from __future__ import annotations

from .._audit.decide.answers import AnswerRule, lacking_parts
from .._audit.decide.guesses import SET_ASIDE_REMEDY
from .._audit.decide.recall import Recall
from .._audit.decide.rules import no_score
from .._base.text import some
from .._records.values import Kind
from .._records.verdict import ModelVerdict, Verdict
from .phrases import lost_seconds, unsearched, unsplit_files

EXAMINED_KEYS = ("prompted", "n_prompts", "n_failed", "training", "unusable", "coverage")
"""The keys of a model's verdict that this module reads, beside `content`."""


def why_unexamined(verdict: Verdict, model: ModelVerdict) -> list[str]:
    """Why a copy of content may have gone unnoticed, each as a part of a sentence; [] if all was examined."""
    by_settings = unsearched(model.get("coverage"))
    return [*filter(None, [*why_examination_failed(verdict, model, "content"), by_settings])]


def why_examination_failed(verdict: Verdict, model: ModelVerdict, kind: Kind) -> list[str]:
    """The same without what the settings left out of the search. With the kind 'motion', missing optical flow counts, too."""
    content = model["content"]
    reasons = [*missing_parts(verdict, model), *unread_parts(verdict, model, kind)]
    if not reasons and content.get("rule") == no_score.__name__:
        reasons.append("no sample could be compared by content")
    if "verified" in content and (untested := content["verified"].get("untested")):
        reasons.append(f"{some(untested['n'], 'sample')} could not be read again for verification")
    if (recall := Recall.stated_in(content)).is_low:
        reasons.append(f"the search by content failed its self-test, and found {recall.found} of {recall.n} edited copies")
    return reasons


def set_aside_copies(model: ModelVerdict) -> str:
    """The verified copies that count nowhere because of their names, with the remedy; '' without any."""
    count = model["content"]["verified"].get("n_set_aside") if "verified" in model["content"] else None
    if not count:
        return ""
    are_copies = "is a verified copy" if count == 1 else "are verified copies"
    return f"{some(count, 'file')} left out of the samples by name {are_copies}. {SET_ASIDE_REMEDY.removesuffix('.')}"


def missing_parts(verdict: Verdict, model: ModelVerdict) -> list[str]:
    """Why the rule `too_much_missing` applies to a model, also where copies have decided its answer; [] if it does not."""
    training = model["training"] or {"n_clips": 1, "n_compared": 1}  # not known: nothing is held against it
    listed, compared = training["n_clips"], training["n_compared"]
    return lacking_parts(
        {"ok": compared, "absent": listed - compared},
        model["n_failed"],
        model["n_prompts"],
        AnswerRule(verdict["answer"]["margin"], verdict["answer"]["missing"]),
        model.get("unusable"),
        model["prompted"],
    )


def unread_parts(verdict: Verdict, model: ModelVerdict, kind: Kind) -> list[str]:
    """Why the rules `unread_data` and `unsplit_sheets` apply to a model, also where another one has decided its answer."""
    parts = lost_seconds(model.get("coverage"), verdict["answer"]["missing"], kind)
    if sheets := unsplit_files(model.get("coverage")):
        parts.append(f"{sheets} (--grid)")
    return parts

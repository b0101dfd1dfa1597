"""Dataset inference, the answer to "was my collection used?": what the tests say, in numbers and in words."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..._base.text import on_one_line
from .evidence import BLIND_LEVEL, FEWEST, LEVEL, ClipSet, blind_test, evidence_p, found_share, near_duplicates, repeated

EVIDENCE, NONE, UNKNOWN = "evidence", "no evidence", "cannot tell"
"""The three answers."""
STATUS = {NONE: 0, UNKNOWN: 4, EVIDENCE: 3}
"""Exit status of an answer, the weakest answer first. A failure has 1."""
SHARED, REPEATED = "also among the clips that no model saw", "repeated in the collection"
GIVE = {"hint": "Give held-out data of the same kind, which no model was trained on: --config unseen=CLIPS."}
RAREST = 1e-6
"""A smaller p-value is not said as a number of collections."""
WEAK = 0.8
"""A "no" is worth little if fewer collections than this share would be found."""


def answer(
    own: ClipSet, unseen: ClipSet, members: ClipSet, seed: int, left_out: Mapping[str, int] | None = None
) -> dict[str, Any]:
    """Was a model trained on a collection?

    Args:
        own: clips of the collection.
        unseen: clips of the same kind that the model never saw.
        members: clips that it was trained on, to know how much would be found; may be empty.
        left_out: why clips of the collection were not measured, and how many.

    Returns:
        Keys of a model in collection.json; COLLECTION in _records/outputs explains them.
    """
    both, twice = near_duplicates(own, unseen), repeated(own)
    kept, fresh = own.chosen(~both & ~twice), unseen.chosen(~near_duplicates(unseen, own) & ~repeated(unseen))
    members = members.chosen(~repeated(members))
    reasons = dict(left_out or {}) | {SHARED: int(both.sum()), REPEATED: int((twice & ~both).sum())}
    told: dict[str, Any] = {"clips": len(kept), "unseen": len(fresh), "left_out": {why: n for why, n in reasons.items() if n}}
    told |= dict.fromkeys(("p", "blind_p", "found")) | {"differs": [], "reason": "", "hint": ""}
    if len(kept) < FEWEST:
        few = f"dataset inference needs {FEWEST} usable items, and the collection has {len(kept)}"
        return told | {"answer": UNKNOWN, "reason": few, "hint": "Add videos or images to the collection."}
    if len(fresh) < FEWEST:
        return told | {"answer": UNKNOWN, "reason": f"there are {len(fresh)} held-out items, and {FEWEST} are needed"} | GIVE
    blind_p, differs = blind_test(kept, fresh, seed)
    told |= {"p": evidence_p(kept, fresh), "blind_p": blind_p}
    if len(members) >= FEWEST and blind_test(members, fresh, seed)[0] >= BLIND_LEVEL:
        told["found"] = found_share(members, fresh, len(kept))
    if blind_p < BLIND_LEVEL:
        why = f"the collection differs in distribution from the held-out data, most in {' and '.join(differs[:2])}"
        return told | {"answer": UNKNOWN, "differs": differs, "reason": why} | GIVE
    return told | {"answer": EVIDENCE if told["p"] < LEVEL else NONE}


def lines_of(label: str, told: Mapping[str, Any]) -> list[str]:
    """An answer in words: a headline, what it is worth, and which clips were left out."""
    name, clips = on_one_line(label, 80), "1 item" if told["clips"] == 1 else f"{told['clips']} items"
    left = [f"{count} {on_one_line(why, 120)}" for why, count in told["left_out"].items()]
    rest = [f"  Left out: {'; '.join(left)}."] if left else []
    if told["answer"] == UNKNOWN:
        reason = on_one_line(told["reason"], 300)
        return [f"{name}: inconclusive whether it was trained on {clips}.", f"  {reason}. {told['hint']}".rstrip(), *rest]
    if told["answer"] == EVIDENCE:
        often = f"1 in {int(1 / told['p']):,}" if told["p"] > RAREST else "Fewer than 1 in a million"
        chance = f"{often} collections that it was not trained on would score this high."
        return [f"{name}: evidence that it was trained on these {clips} (p = {told['p']:.2g}).", f"  {chance}", *rest]
    headline = f"{name}: no evidence that it was trained on these {clips} (p = {told['p']:.2g})."
    return [headline, f"  {_worth(told['found'])}", *rest]


def _worth(found: float | None) -> str:
    """What a "no" is worth."""
    if found is None:
        return "The power of the test is unknown: too little of the training data resembles these items."
    share = f"The test would detect {min(99, round(100 * found))} in 100 collections that were used in training"
    return f"{share}." if found >= WEAK else f"{share}, so this result is weak. More items give it more power."


def exit_status(answers: Sequence[Mapping[str, Any]]) -> int:
    """Status of the command: that of the model with the strongest answer."""
    return max((STATUS[one["told"]["answer"]] for one in answers), key=list(STATUS.values()).index)

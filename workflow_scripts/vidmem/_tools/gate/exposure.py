"""The rules `new_copies` and `new_sources`: does a model show training data that the released model did not?

Special cases:
    * Unless `gate.new_copies` is stated, copies pass if chance explains them. Real items must verify about as closely, and
      the copies must not be significantly more frequent than among these items and the released model's samples together.
    * That needs a known closeness of the real items, so it excuses nothing for a model that is given frames. It never excuses
      a close copy, with a mismatch below 0.2.
    * Newly exposed sources fail a model only if its answer on content is *memorized*. Otherwise they may be chance.
    * A copy exposes its source, so `gate.new_copies` allows as many sources, unless `gate.new_sources` is stated.
    * Against a verdict without verification, copies are not compared. That fails a model if `gate.new_copies` is stated.
    * A verdict that names no exposed sources is taken to expose its copies and its ten strongest flagged matches.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._audit.align.mismatch import MAX_CLOSE_MISMATCH
from ..._audit.decide.answers import REPLAYS
from ..._audit.decide.copy_test import Copies
from ..._audit.decide.rules import held_out_copies
from ..._base.text import some
from ..._records.answer import ExposedSource, KindVerdict, SomeOf, VerifiedCopies
from ..._records.match import Match
from ..._records.verdict import ModelVerdict
from .rows import NOT_DEFINED

NOT_VERIFIED = "not checked: a verdict has no verified copies to count, so audit its model again"


def new_copies(now: ModelVerdict, before: ModelVerdict, section: Mapping[str, Any], level: float) -> dict[str, Any]:
    """Cells of the row on verified copies; {} if no limit is stated, and a verdict has no verification or neither a copy.

    Args:
        level: confidence level; copies are too frequent for chance if their p value is below 1 - level.
    """
    mine, theirs = (model["content"].get("verified") for model in (now, before))
    if not mine or not theirs:
        return {"passes": False, "note": NOT_VERIFIED} if "new_copies" in section else {}
    if not (mine["n"] or theirs["n"] or "new_copies" in section):
        return {}
    new, gone = _only_in(mine, theirs), _only_in(theirs, mine)
    allowed = section.get("new_copies", 0)
    note = f"{len(new)} training item{'s are' if len(new) != 1 else ' is'} newly copied"
    passes = len(new) <= allowed
    if new and "new_copies" not in section and _are_as_loose_as_real_pairs(now["content"]):
        counts = _against_chance(now["content"], before["content"])
        passes = counts.p >= 1 - level
        note += ", which may be chance because" if passes else ", and chance does not explain that:"
        note += f" {counts.copies:,} of {some(counts.samples, 'sample')} verify, against {counts.real_copies:,}"
        note += f" of {counts.real:,} items of the baseline (p = {counts.p:.2g})"
    return {
        "before": len(theirs["training"]),
        "now": len(mine["training"]),
        "n": mine["of"],
        "counted": "samples",
        "new": " ".join(new),
        "gone": " ".join(gone),
        "allowed": allowed,
        "note": note,
        "passes": passes,
    }


def _only_in(one: VerifiedCopies, other: VerifiedCopies) -> list[str]:
    """One id of each training item that only the first of two models copies. Any of its duplicates stands for an item."""
    known = {name for group in other["training"] for name in group}
    return [group[0] for group in one["training"] if known.isdisjoint(group)]


def _are_as_loose_as_real_pairs(content: KindVerdict) -> bool:
    """Whether real items outweigh the copies, and none is close. Among many samples, a close one may not decide the answer."""
    mismatch = content["verified"].get("mismatch")
    if content.get("rule") != held_out_copies.__name__ or "beyond_input" in content or not mismatch:
        return False
    return mismatch["real"] is not None and (mismatch["samples"] or 0) >= MAX_CLOSE_MISMATCH


def _against_chance(now: KindVerdict, before: KindVerdict) -> Copies:
    """The new model's copies beside all that is known to verify by chance: the real items, and the released model's samples.

    The audit alone has only a few dozen real items. The released samples do not count if they are memorized, because their
    copies would then excuse further ones.
    """
    mine, theirs = now["verified"], before["verified"]
    baselines: list[SomeOf] = [mine.get("baseline", mine["held_out"])]
    if before["answer"] != REPLAYS:
        baselines.append({"n": theirs["n"], "of": theirs["of"]})
    return Copies(mine["n"], mine["of"], sum(part["n"] for part in baselines), sum(part["of"] for part in baselines))


def new_sources(now: ModelVerdict, before: ModelVerdict, section: Mapping[str, Any]) -> dict[str, Any]:
    """Cells of the row on exposed training sources; {} if the new model exposes none, and no limit is stated."""
    mine = now["content"].get("memorized")
    if "new_sources" not in section and not (mine and mine["sources"]):
        return {}
    if not mine:
        return {"passes": False, "note": NOT_DEFINED}
    theirs = _exposed(before["content"])
    names = {source["name"] for source in theirs}
    items = {item for source in theirs for item in source["training"]}
    new = [source for source in mine["sources"] if source["name"] not in names and items.isdisjoint(source["training"])]
    allowed = section.get("new_sources", section.get("new_copies", 0))
    is_memorized = now["content"]["answer"] == REPLAYS
    note = f"{len(new)} training source{'s are' if len(new) != 1 else ' is'} newly exposed"
    if len(new) > allowed and not is_memorized:
        note += ", which may be chance; this rule fails only a model whose answer is memorized"
    return {
        "before": len(theirs),
        "now": len(mine["sources"]),
        "n": mine["n"],
        "counted": "samples",
        "new": " ".join(source["training"][0] for source in new),
        "allowed": allowed,
        "note": note,
        "passes": len(new) <= allowed or not is_memorized,
    }


def _exposed(content: KindVerdict) -> list[ExposedSource]:
    """The training sources that a model exposes, or what stands in for them in a verdict that names none."""
    if memorized := content.get("memorized"):
        return memorized["sources"]
    copied = content["verified"]["training"] if "verified" in content else []
    flagged = {match.source for match in map(Match.from_verdict, content.get("worst", ())) if match.flagged}
    others = [[item] for item in sorted(flagged.difference(*copied))]
    return [{"name": group[0], "samples": 0, "training": group} for group in [*copied, *others]]

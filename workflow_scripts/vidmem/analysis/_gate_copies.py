"""What the gate asks beyond rates: is a training item copied that was not before, and could a rise of the rate show at all?"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._text import percent

Model = Mapping[str, Any]


def new_copies(now: Model, before: Model, allowed: int) -> dict[str, Any]:
    """Cells of the gate's row on verified copies; {} if a verdict has no verification, or neither has a copy.

    Samples whose pairs could not be tested fail, too: they may be the copies.
    """
    mine, theirs = (model["content"].get("verified") for model in (now, before))
    if not mine or not theirs or not (mine["n"] or theirs["n"] or "untested" in mine):
        return {}
    new, gone = _only_in(mine, theirs), _only_in(theirs, mine)
    note = f"{len(new)} training item{'s are' if len(new) != 1 else ' is'} newly copied"
    note = f"{mine['untested']['n']} samples could not be verified; {note}" if "untested" in mine else note
    return {
        "before": len(theirs["training"]), "now": len(mine["training"]), "n": mine["of"], "counted": "samples",
        "new": " ".join(new), "gone": " ".join(gone), "allowed": allowed, "note": note,
        "passes": len(new) + mine.get("untested", {}).get("n", 0) <= allowed,
    }  # fmt: skip


def _only_in(one: Mapping[str, Any], other: Mapping[str, Any]) -> list[str]:
    """One id of each training item that only the first of two models copies. Any of its duplicates stands for an item."""
    known = {name for group in other["training"] for name in group}
    return [group[0] for group in one["training"] if known.isdisjoint(group)]


def without_templates(one: Model, other: Model) -> tuple[Model, Model]:
    """Two verified models whose prompts replay content only where no template explains it. Other models stay as they are."""
    if not all("verified" in model["content"] for model in (one, other)):
        return one, other
    return _without_templates(one), _without_templates(other)


def _without_templates(model: Model) -> Model:
    content = model["content"]
    if "templates" not in content or model["replayed"] is None:
        return model
    baseline = (content["per_sample"] or {}).get("baseline")
    content = content | {"held_out": baseline and {"share": baseline["rate"]}}
    every = content["definition"].get("samples") == "every"
    replayed = [name for name in content["templates"]["replayed"] if not every or name in model["replayed"]["content"]]
    return {**model, "content": content, "replayed": model["replayed"] | {"content": replayed}}


def why_blind(now: Model, before: Model, kind: str, notable: float) -> str:
    """Why no rise of a rate by `notable` could show, because chance reaches the threshold so often; '' if one could."""
    rates = [(one[kind].get("held_out") or {}).get("share") or 0 for one in (now, before)]
    # With several samples of a prompt chance reaches more, but no more than the older model showed.
    rates.append(min(1 - (1 - rates[1]) ** (before[kind].get("tries") or 1), before[kind]["share"]))
    if max(rates) <= 1 - notable and max(rates) < 1:
        return ""
    return f"the baseline is {percent(max(rates))}, so no increase could be detected; raise {kind}.threshold in both audits"

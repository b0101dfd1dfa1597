"""Compare two verdicts: a model fails the gate if it memorizes more than the one before it.

Special cases:
    * The rule `against` takes the exact McNemar test on the common prompts. A rise is significant if p is below 1 -
      `interval.level`.
    * A rise that is not significant passes only if the interval of the difference (Agresti and Min 2005) ends below
      `answer.margin`. Otherwise the prompts are too few.
    * A model fails if false positives flag more than 1 - `answer.margin` of the prompts, because that would hide any rise.
    * A model fails if the new verdict lacks it, or if only one verdict defines a rate. A rate that neither defines, such as
      motion for images, passes if the other kind was compared.
    * With a calibrated threshold, `against` also counts the prompts whose memorized samples score below it.
    * In a narrow domain, most real items share a scene, and flagged samples mean little. `against` then tests the rate of
      verified copies, unless samples show a training scene even more often than real items do.
    * If the search misses most edited copies of its self-test, `against` says that it may miss a rise. That fails no model.
    * A sample whose frames could not be read for verification counts as a new copy. Matches that a template explains, such as
      a watermark, count in neither audit.
    * Against a verdict without verification, the gate only compares rates, and says so.
    * If a rule of vidmem has changed between the audits, the gate names it. Unchanged samples then pass, even if more of them
      count as copies.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping
from typing import Any

import scipy

from ..._audit.decide.answers import REPLAYS, difference_interval
from ..._audit.decide.copy_test import Copies
from ..._audit.decide.recall import Recall
from ..._audit.report.phrases import things
from ..._base.reasons import Code
from ..._base.statistics import Interval, mcnemar, share_interval
from ..._base.text import on_one_line, percent
from ..._compat.formats import KNOWN
from ..._compat.older_audits import (
    exposed_before,
    has_named_prompts,
    has_other_motion_scale,
    is_only_judged_otherwise,
    rule_note,
    why_judged_otherwise,
    why_unverified,
)
from ..._compat.older_protocol import cells_for_other_prompts, is_released_model
from ..._metrics.registry import REGIONS
from ..._records.answer import VerifiedCopies
from ..._records.compared import ComparedModel, ComparedVerdict
from ..._records.values import Kind
from .comparable import as_compared, check_comparable, names_prompts, paired_models, shared_kinds, unlike_settings
from .limits import LIMITS
from .rows import NOT_DEFINED, TOO_FEW, gate_row

NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")
"""Numbers in words, from 0."""
FORMAT = KNOWN["verdict"]
"""Number of the layout of a verdict."""


def paired_difference(new: int, gone: int, total: int, level: float) -> Interval:
    """Difference of two shares of the same prompts, with its interval (Agresti & Min, Biometrics 61, 2005).

    Half a prompt is added to each of the four cells, so that the interval has a width if no prompt changed.

    Args:
        new, gone: prompts that replay now only, and before only.
        total: all prompts.
        level: confidence level, 0 to 1.

    >>> [round(end, 3) for end in paired_difference(10, 2, 100, 0.95)]
    [0.08, 0.011, 0.146]
    """
    more, less, cells = new + 0.5, gone + 0.5, total + 2
    middle = (more - less) / cells
    width = float(scipy.stats.norm.ppf((1 + level) / 2)) * math.sqrt((more + less) - (more - less) ** 2 / cells) / cells
    return Interval((new - gone) / total, middle - width, middle + width)


def compare_verdicts(now: ComparedVerdict, before: ComparedVerdict, section: Mapping[str, Any], level: float) -> Iterator[dict]:
    """Rows of the gate for two verdicts: a model fails if it replays more, beyond chance, by more than the margin.

    It also fails if the prompts are too few to tell, unless `too_few` is pass or there is a limit on the same kind.

    Args:
        section: section `gate` of the configuration. Without `too_few` and `limits` it has their defaults.
        level: confidence level; a difference is beyond chance if its p value (McNemar) is below 1 - level.

    Yields:
        A row of COLUMNS for each model and kind; see check_comparable for errors. A model that only one verdict has
        gets one row, which fails if the new verdict lacks it, unless vidmem has retired it.
    """
    check_comparable(now, before, section["common"])
    before, differences = as_compared(now, before)
    pairs = paired_models(now, before)
    for mine, theirs in pairs.items():
        one, other = now["models"][mine], before["models"][theirs]
        named = "" if mine == theirs else f"compared with model {on_one_line(theirs)}"
        judged = "; ".join(filter(None, (rule_note(one, other), why_judged_otherwise(one, other))))
        excused: dict[str, Any] = {"passes": True} if is_only_judged_otherwise(one, other) else {}
        for kind in shared_kinds(one, other):
            cells = _compared(one, other, kind, section, level, now["answer"]["margin"]) | excused
            if kind == "motion" and "other_motion" in other:
                cells |= _by_other_motion(cells, one, other)
            unverified = why_unverified(one, other) if kind == "content" else ""
            note = "; ".join(filter(None, (cells["note"], other.get("other_prompts"), named, *differences, unverified, judged)))
            yield gate_row(mine, one, kind=kind, rule="against", **cells | {"note": note})
        if cells := _new_copies(one, other, section.get("new_copies", 0)):
            cells |= cells_for_other_prompts(cells, one, other)
            cells |= {"note": "; ".join(filter(None, (cells["note"], judged)))}
            cells |= {} if "untested" in one["content"]["verified"] else excused
            yield gate_row(mine, one, kind="content", rule="new_copies", **cells)
        if "new_sources" in section:
            cells = _new_sources(one, other, section["new_sources"]) | excused
            cells |= cells_for_other_prompts(cells, one, other)
            cells |= {"note": "; ".join(filter(None, (cells["note"], judged)))}
            yield gate_row(mine, one, kind="content", rule="new_sources", **cells)
        if (REGIONS in one) != (REGIONS in other):
            yield gate_row(mine, one, kind=REGIONS, rule="against", passes=True, note=f"{NOT_DEFINED} in one of the verdicts")
    for name in [name for name in now["models"] if name not in pairs]:
        yield gate_row(name, now["models"][name], rule="against", passes=True, note="new, compared with nothing")
    for name in [name for name in before["models"] if name not in pairs.values()]:
        gone = before["models"][name]
        note = gone.get("retired", "is not in the new verdict")
        yield gate_row(name, gone, rule="against", passes="retired" in gone, note=note)


def _by_other_motion(cells: Mapping[str, Any], now: ComparedModel, before: ComparedModel) -> dict[str, Any]:
    """The cells that change in a row on motion if vidmem now scores it otherwise. Another model still fails by a rise."""
    is_unchanged = not cells["passes"] and is_released_model(now, before)
    is_undefined = None in (now["motion"]["share"], before["motion"]["share"])  # one of the filters may leave no score
    notes = (cells["note"], before["other_motion"], "the model is unchanged, so it passes" if is_unchanged else "")
    return {"passes": cells["passes"] or is_unchanged or is_undefined, "note": "; ".join(filter(None, notes))}


def _compared(
    one: ComparedModel, other: ComparedModel, kind: Kind, section: Mapping[str, Any], level: float, notable: float
) -> dict:
    """Cells of a row for a model now and before, see _paired and _unpaired.

    Args:
        notable: a rise of the share that an audit must be able to rule out, 0 to 1.
    """
    missing = {key: sum(model[key]["share"] is None for model in (one, other)) for key in shared_kinds(one, other)}
    if missing[kind] == 2 and not all(missing.values()):  # no model of images has motion; that must not hold it back for ever
        return {"passes": True, "note": f"{NOT_DEFINED} in either verdict"}
    if "read_otherwise" in other and other[kind]["share"] is None and not missing["content"]:  # its videos were images
        return {"passes": True, "note": f"{NOT_DEFINED} in the older verdict"}
    if missing[kind]:
        return {"passes": False, "note": NOT_DEFINED}
    if "other_prompts" in other and one["prompted"] and {*one["prompts"]}.isdisjoint(other["prompts"] or ()):
        return {"passes": True, "note": "not checked: no prompt is known to be in both audits, so audit the older model again"}
    if kind == "content":
        one, other = _without_templates(one, other)
    if kind != "motion" or not has_other_motion_scale(one, other):
        one, other = _at_threshold_of(one, other, kind), _at_threshold_of(other, one, kind)
    if kind == "content" and _has_calibrated_margins(one) and _has_calibrated_margins(other):
        one, other = _with_memorized(one), _with_memorized(other)
    if has_named_prompts(one) and one[kind].get("tries") != other[kind].get("tries"):
        cells = _unpaired(_by_samples(one, kind), _by_samples(other, kind), kind, level)
        cells["note"] = "the audits group their samples differently, so the rates of samples are compared"
    else:
        cells = (_paired if names_prompts(one, other) else _unpaired)(one, other, kind, level)
    rises, clear = cells["difference"] > section["margin"], cells["p"] < 1 - level
    unsure = rises and not clear and cells["high"] > notable
    limited = kind in {LIMITS[limit][0] for limit in section.get("limits", ())}  # then the limit decides
    holds = rises and (clear or (unsure and not limited and section.get("too_few") != "pass"))
    told = _too_few(one, cells, bool(holds)) if unsure else ""
    is_undecided = unsure
    if kind == "content" and _is_narrow(one) and "verified" in other["content"]:
        holds, told = _more_copies(one, other, section["margin"], level)
        holds = holds and not ("other_prompts" in other and is_released_model(one, other))  # it counts all prompts
        is_undecided = False
    elif blind := _why_blind(one, other, kind, notable):
        holds, told, is_undecided = True, blind, False
    note = "; ".join(filter(None, (told, cells["note"], unlike_settings(one, other, kind), _low_recall_note(one, kind))))
    code = Code.TOO_FEW.value if is_undecided else ""
    return cells | {"allowed": section["margin"], "passes": not holds, "note": note, "reason_code": code}


def _low_recall_note(model: ComparedModel, kind: Kind) -> str:
    """A warning if the search misses most edited copies; else ''. It fails no model, which could do nothing about it."""
    recall = Recall.stated_in(model[kind])
    return f"the search finds only {recall.found} of {recall.n} edited copies, so it may miss a rise" if recall.is_low else ""


def _by_samples(model: ComparedModel, kind: Kind) -> ComparedModel:
    """A model with each sample as a prompt of its own."""
    rate = model[kind].get("per_sample")
    return _with_share(model | {"n_prompts": rate["n"]}, kind, rate["rate"]) if rate else model


def _with_share(model: ComparedModel, kind: Kind, share: float) -> ComparedModel:
    """A copy of a model with another rate by score."""
    changed = model.copy()
    changed[kind] = model[kind] | {"share": share}
    return changed


def _at_threshold_of(model: ComparedModel, other: ComparedModel, kind: Kind) -> ComparedModel:
    """A model without the prompts that only its lower calibrated threshold flags. They would count as a rise."""
    mine, theirs = model[kind]["definition"], other[kind]["definition"]
    scores = model.get("replayed_scores", {}).get(kind)
    threshold = theirs.get("threshold") or 0
    if not scores or not model["replayed"] or mine["metric"] != theirs.get("metric") or (mine["threshold"] or 0) >= threshold:
        return model
    kept = [name for name in model["replayed"][kind] if (scores.get(name) or threshold) >= threshold]
    return _with_share(model | {"replayed": model["replayed"] | {kind: kept}}, kind, len(kept) / model["n_prompts"])


def _has_calibrated_margins(model: ComparedModel) -> bool:
    content = model["content"]
    return (
        bool(model["replayed"]) and "false_positive_rate" in content["definition"] and "prompts" in content.get("memorized", ())
    )


def _with_memorized(model: ComparedModel) -> ComparedModel:
    """Count the prompts with memorized samples, too. Look-alikes in a large corpus raise the threshold above many of them."""
    flagged = sorted({*model["replayed"]["content"], *model["content"]["memorized"]["prompts"]})
    return {**model, "replayed": model["replayed"] | {"content": flagged}}


def _too_few(model: ComparedModel, cells: Mapping[str, Any], holds: bool) -> str:
    """Words on a rise that chance may explain, or may not; what to do about it if it holds the model back."""
    count = len(cells["new"].split()) if "new" in cells else 0
    new = f"{NUMBERS[count] if count < len(NUMBERS) else count} new {things(model, count)}" if count else "the rate rose"
    return f"{new}, {TOO_FEW}" + (f"; set a limit or add {things(model)}" if holds else "")


def _paired(one: ComparedModel, other: ComparedModel, kind: Kind, level: float) -> dict:
    """Cells for the prompts that both audits have: both shares are of these."""
    common = set(one["prompts"]) & set(other["prompts"])
    new, gone = _turned(one, other, kind, common), _turned(other, one, kind, common)
    before, now = (len(set(model["replayed"][kind]) & common) / len(common) for model in (other, one))
    found, p = paired_difference(len(new), len(gone), len(common), level), mcnemar(len(new), len(gone))
    sizes = [len(set(model["prompts"])) for model in (other, one)]
    note = f"both rates are of the {len(common)} {things(one)} in both audits ({sizes[0]} before, {sizes[1]} now)"
    return {
        "before": before, "now": now, "n": len(common), "new": " ".join(new), "gone": " ".join(gone), "p": p,
        "test": "McNemar", "difference": found.value, "low": found.low, "high": found.high,
        "note": "" if sizes == [len(common)] * 2 else note,
    }  # fmt: skip


def _unpaired(one: ComparedModel, other: ComparedModel, kind: Kind, level: float) -> dict:
    """Cells for two audits of which one does not name its prompts: their shares count as those of different prompts."""
    sizes = [model["n_prompts"] for model in (other, one)]
    found = [round((model[kind]["share"] or 0) * size) for model, size in zip((other, one), sizes, strict=True)]
    before, now = (share_interval(count, size, level) for count, size in zip(found, sizes, strict=True))
    difference = difference_interval(now, before)
    table = [[count, size - count] for count, size in zip(found, sizes, strict=True)]
    return {
        "before": before.value, "now": now.value, "n": sizes[1], "p": float(scipy.stats.fisher_exact(table).pvalue),
        "test": "Fisher", "difference": difference.value, "low": difference.low, "high": difference.high,
        "note": other.get("other_samples", f"one verdict is of an earlier version, which does not name its {things(one)}"),
    }  # fmt: skip


def _turned(one: ComparedModel, other: ComparedModel, kind: Kind, common: Collection[str]) -> list[str]:
    """Prompts that replay by the first model and not by the second, sorted."""
    return sorted((set(one["replayed"][kind]) - set(other["replayed"][kind])) & set(common))


def _new_copies(now: ComparedModel, before: ComparedModel, allowed: int) -> dict[str, Any]:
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


def _new_sources(now: ComparedModel, before: ComparedModel, allowed: int) -> dict[str, Any]:
    """Cells of the gate's row on exposed training sources. They count only if the answer is 'memorized', and not by chance."""
    if not (mine := now["content"].get("memorized")):
        return {"passes": False, "note": NOT_DEFINED}
    theirs, difference = exposed_before(before)
    names = {source["name"] for source in theirs}
    items = {item for source in theirs for item in source["training"]}
    new = [source for source in mine["sources"] if source["name"] not in names and items.isdisjoint(source["training"])]
    is_memorized = now["content"]["answer"] == REPLAYS
    note = f"{len(new)} training source{'s are' if len(new) != 1 else ' is'} newly exposed"
    if new and not is_memorized:
        note += ", which may be chance"
    return {
        "before": len(theirs),
        "now": len(mine["sources"]),
        "n": mine["n"],
        "counted": "samples",
        "new": " ".join(source["training"][0] for source in new),
        "allowed": allowed,
        "note": "; ".join(filter(None, (difference, note))),
        "passes": len(new) <= allowed or not is_memorized or bool(difference),
    }


def _only_in(one: VerifiedCopies, other: VerifiedCopies) -> list[str]:
    """One id of each training item that only the first of two models copies. Any of its duplicates stands for an item."""
    known = {name for group in other["training"] for name in group}
    return [group[0] for group in one["training"] if known.isdisjoint(group)]


def _without_templates(one: ComparedModel, other: ComparedModel) -> tuple[ComparedModel, ComparedModel]:
    """Two verified models whose prompts replay content only where no template explains it. Other models stay as they are."""
    if not all("verified" in model["content"] for model in (one, other)):
        return one, other
    return _outside_templates(one), _outside_templates(other)


def _outside_templates(model: ComparedModel) -> ComparedModel:
    content = model["content"]
    if "templates" not in content or model["replayed"] is None:
        return model
    content = content | {"held_out": None}
    if content["per_sample"] and (real := content["per_sample"].get("baseline")):
        n, rate = real["n"], real["rate"]
        content["held_out"] = {"n": n, "n_scored": n, "share": rate, "low": real["low"], "high": real["high"]}
    every = content["definition"].get("samples") == "every"
    replayed = [name for name in content["templates"]["replayed"] if not every or name in model["replayed"]["content"]]
    return {**model, "content": content, "replayed": model["replayed"] | {"content": replayed}}


def _is_narrow(model: ComparedModel) -> bool:
    """Whether the pixels of most real items show the scene of a training item, and the samples' scenes are not memorized."""
    findings = model["content"].get("findings")
    if not findings or not (copies := findings.get("copies")) or not (real := copies.get("baseline")):
        return False
    return 2 * findings["check"]["neighbours"]["of"] > real["n"] and not findings["scenes_memorized"]


def _more_copies(now: ComparedModel, before: ComparedModel, margin: float, level: float) -> tuple[bool, str]:
    """Whether the rate of verified copies rose by more than a margin, by Fisher's exact test; and that in words."""
    mine, theirs = now["content"]["verified"], before["content"]["verified"]
    counts = Copies(mine["n"], mine["of"], theirs["n"], theirs["of"])
    rates = counts.copies / max(1, counts.samples), counts.real_copies / max(1, counts.real)
    told = f"most real items share a scene, so the rate of verified copies decides: {percent(rates[1])} -> {percent(rates[0])}"
    return rates[0] - rates[1] > margin and counts.p < 1 - level, told


def _why_blind(now: ComparedModel, before: ComparedModel, kind: Kind, notable: float) -> str:
    """Why no rise of a rate by `notable` could show, because chance reaches the threshold so often; '' if one could."""
    baselines = [model[kind].get("held_out") for model in (now, before)]
    rates = [(baseline and baseline.get("share")) or 0.0 for baseline in baselines]
    # With several samples of a prompt chance reaches more, but no more than the older model showed.
    rates.append(min(1 - (1 - rates[1]) ** (before[kind].get("tries") or 1), before[kind]["share"] or 0.0))
    if max(rates) <= 1 - notable and max(rates) < 1:
        return ""
    return f"the baseline is {percent(max(rates))}, so no increase could be detected; raise {kind}.threshold in both audits"

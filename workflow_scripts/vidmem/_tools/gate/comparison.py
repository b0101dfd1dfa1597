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
    * Unchanged samples pass if only the method, the weights, the first pass or the training sources differ, even if more of
      them count as copies.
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
from ..._metrics.registry import KINDS, REGIONS
from ..._records.answer import ExposedSource, VerifiedCopies
from ..._records.values import Kind
from ..._records.verdict import ModelVerdict, Verdict
from .comparable import check_comparable, has_other_samples, names_prompts, paired_models, shared_kinds, unlike_settings
from .differences import has_other_method, is_only_measured_otherwise, notes_on_differences, sources_note
from .limits import LIMITS
from .rows import NOT_DEFINED, TOO_FEW, gate_row

NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")
"""Numbers in words, from 0."""
UNCHANGED = "the samples begin alike and last as long, so they pass as unchanged"
UNVERIFIED = "one verdict has no verification, so rates are compared, and newly copied training items are not"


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


def compare_verdicts(
    now: Verdict, before: Verdict, section: Mapping[str, Any], level: float, any_samples: bool = False
) -> Iterator[dict]:
    """Rows of the gate for two verdicts: a model fails if it replays more, beyond chance, by more than the margin.

    It also fails if the prompts are too few to tell, unless `too_few` is pass or there is a limit on the same kind.

    Args:
        section: section `gate` of the configuration. Without `too_few` and `limits` it has their defaults.
        level: confidence level; a difference is beyond chance if its p value (McNemar) is below 1 - level.
        any_samples: whether samples without prompts may differ in name and number.

    Yields:
        A row of COLUMNS for each model and kind; see check_comparable for errors. A model that only one verdict has
        gets one row, which fails if the new verdict lacks it.
    """
    differences = [check_comparable(now, before, section["common"], any_samples), *notes_on_differences(now, before)]
    pairs = paired_models(now, before)
    for mine, theirs in pairs.items():
        is_paired = not has_other_samples(now, before, now["models"][mine], before["models"][theirs], any_samples)
        is_unchanged = is_only_measured_otherwise(now, before, now["models"][mine], before["models"][theirs])
        one, other = _on_equal_terms(now, before, mine, theirs)
        named = "" if mine == theirs else f"compared with model {on_one_line(theirs)}"
        for kind in shared_kinds(one, other):
            cells = _compared(one, other, kind, section, level, now["answer"]["margin"], is_paired)
            is_unverified = kind == "content" and ("verified" in one[kind]) != ("verified" in other[kind])
            cells = _with_notes(cells, named, *differences, UNVERIFIED * is_unverified)
            yield gate_row(mine, one, kind=kind, rule="against", **_excused(cells, is_unchanged))
        if cells := _new_copies(one, other, section.get("new_copies", 0)):
            is_tested = "untested" not in one["content"]["verified"]
            yield gate_row(mine, one, kind="content", rule="new_copies", **_excused(cells, is_unchanged and is_tested))
        if "new_sources" in section:
            cells = _new_sources(one, other, section["new_sources"])
            yield gate_row(mine, one, kind="content", rule="new_sources", **_excused(cells, is_unchanged))
        if (REGIONS in one) != (REGIONS in other):
            yield gate_row(mine, one, kind=REGIONS, rule="against", passes=True, note=f"{NOT_DEFINED} in one of the verdicts")
    for name in [name for name in now["models"] if name not in pairs]:
        yield gate_row(name, now["models"][name], rule="against", passes=True, note="new, compared with nothing")
    for name in [name for name in before["models"] if name not in pairs.values()]:
        yield gate_row(name, before["models"][name], rule="against", passes=False, note="is not in the new verdict")


def _with_notes(cells: Mapping[str, Any], *notes: str) -> dict[str, Any]:
    return {**cells, "note": "; ".join(filter(None, (cells["note"], *notes)))}


def _excused(cells: dict[str, Any], is_unchanged: bool) -> dict[str, Any]:
    """The cells of a row, which passes if the samples are unchanged."""
    return _with_notes(cells, UNCHANGED) | {"passes": True} if is_unchanged else cells


def _on_equal_terms(now: Verdict, before: Verdict, mine: str, theirs: str) -> tuple[ModelVerdict, ModelVerdict]:
    """A model of each audit, with the prompts that both would flag."""
    one, other = _without_templates(now["models"][mine], _with_valid_baseline(now, before, theirs))
    for kind in shared_kinds(one, other):
        # Another method may score motion on another scale, and the higher threshold would then hide a rise.
        if kind != "motion" or not has_other_method(now, before):
            one, other = _at_threshold_of(one, other, kind), _at_threshold_of(other, one, kind)
    if _has_calibrated_margins(one) and _has_calibrated_margins(other):
        return _with_memorized(one), _with_memorized(other)
    return one, other


def _with_valid_baseline(now: Verdict, before: Verdict, name: str) -> ModelVerdict:
    """A model of the older audit, without a baseline of other training sources, which says nothing of the new audit."""
    model = before["models"][name].copy()
    for kind in KINDS if sources_note(now, before) else ():
        model[kind] = model[kind] | {"held_out": None, "per_sample": None}
    return model


def _compared(
    one: ModelVerdict,
    other: ModelVerdict,
    kind: Kind,
    section: Mapping[str, Any],
    level: float,
    notable: float,
    is_paired: bool,
) -> dict:
    """Cells of a row for a model now and before, see _paired and _unpaired.

    Args:
        notable: a rise of the share that an audit must be able to rule out, 0 to 1.
        is_paired: False if the audits have different samples.
    """
    missing = {key: sum(model[key]["share"] is None for model in (one, other)) for key in shared_kinds(one, other)}
    if missing[kind] == 2 and not all(missing.values()):  # no model of images has motion; that must not hold it back for ever
        return {"passes": True, "note": f"{NOT_DEFINED} in either verdict"}
    if missing[kind]:
        return {"passes": False, "note": NOT_DEFINED}
    tries = {model[kind].get("tries") for model in (one, other)} - {None}
    if len(tries) > 1:
        cells = _unpaired(_by_samples(one, kind), _by_samples(other, kind), kind, level)
        cells["note"] = "the audits group their samples differently, so the rates of samples are compared"
    elif is_paired and names_prompts(one, other):
        cells = _paired(one, other, kind, level)
    else:
        why = f"one verdict does not name its {things(one)}" if is_paired else "the audits have different samples"
        cells = _unpaired(one, other, kind, level) | {"note": f"{why}, so these are not paired"}
    rises, clear = cells["difference"] > section["margin"], cells["p"] < 1 - level
    unsure = rises and not clear and cells["high"] > notable
    limited = kind in {LIMITS[limit][0] for limit in section.get("limits", ())}  # then the limit decides
    holds = rises and (clear or (unsure and not limited and section.get("too_few") != "pass"))
    told = _too_few(one, cells, bool(holds)) if unsure else ""
    is_undecided = unsure
    if kind == "content" and _is_narrow(one) and "verified" in other["content"]:
        holds, told = _more_copies(one, other, section["margin"], level)
        is_undecided = False
    elif blind := _why_blind(one, other, kind, notable):
        holds, told, is_undecided = True, blind, False
    note = "; ".join(filter(None, (told, cells["note"], unlike_settings(one, other, kind), _low_recall_note(one, kind))))
    code = Code.TOO_FEW.value if is_undecided else ""
    return cells | {"allowed": section["margin"], "passes": not holds, "note": note, "reason_code": code}


def _low_recall_note(model: ModelVerdict, kind: Kind) -> str:
    """A warning if the search misses most edited copies; else ''. It fails no model, which could do nothing about it."""
    recall = Recall.stated_in(model[kind])
    return f"the search finds only {recall.found} of {recall.n} edited copies, so it may miss a rise" if recall.is_low else ""


def _by_samples(model: ModelVerdict, kind: Kind) -> ModelVerdict:
    """A model with each sample as a prompt of its own."""
    rate = model[kind].get("per_sample")
    return _with_share(model | {"n_prompts": rate["n"]}, kind, rate["rate"]) if rate else model


def _with_share(model: ModelVerdict, kind: Kind, share: float) -> ModelVerdict:
    """A copy of a model with another rate by score."""
    changed = model.copy()
    changed[kind] = model[kind] | {"share": share}
    return changed


def _at_threshold_of(model: ModelVerdict, other: ModelVerdict, kind: Kind) -> ModelVerdict:
    """A model without the prompts that only its lower calibrated threshold flags. They would count as a rise."""
    mine, theirs = model[kind]["definition"], other[kind]["definition"]
    scores = model.get("replayed_scores", {}).get(kind)
    threshold = theirs.get("threshold") or 0
    if not scores or not model["replayed"] or mine["metric"] != theirs.get("metric") or (mine["threshold"] or 0) >= threshold:
        return model
    kept = [name for name in model["replayed"][kind] if (scores.get(name) or threshold) >= threshold]
    return _with_share(model | {"replayed": model["replayed"] | {kind: kept}}, kind, len(kept) / model["n_prompts"])


def _has_calibrated_margins(model: ModelVerdict) -> bool:
    content = model["content"]
    return (
        bool(model["replayed"]) and "false_positive_rate" in content["definition"] and "prompts" in content.get("memorized", ())
    )


def _with_memorized(model: ModelVerdict) -> ModelVerdict:
    """Count the prompts with memorized samples, too. Look-alikes in a large corpus raise the threshold above many of them."""
    flagged = sorted({*model["replayed"]["content"], *model["content"]["memorized"]["prompts"]})
    return {**model, "replayed": model["replayed"] | {"content": flagged}}


def _too_few(model: ModelVerdict, cells: Mapping[str, Any], holds: bool) -> str:
    """Words on a rise that chance may explain, or may not; what to do about it if it holds the model back."""
    count = len(cells["new"].split()) if "new" in cells else 0
    new = f"{NUMBERS[count] if count < len(NUMBERS) else count} new {things(model, count)}" if count else "the rate rose"
    return f"{new}, {TOO_FEW}" + (f"; set a limit or add {things(model)}" if holds else "")


def _paired(one: ModelVerdict, other: ModelVerdict, kind: Kind, level: float) -> dict:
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


def _unpaired(one: ModelVerdict, other: ModelVerdict, kind: Kind, level: float) -> dict:
    """Cells for two audits whose prompts cannot be paired: their shares count as those of different prompts."""
    sizes = [model["n_prompts"] for model in (other, one)]
    found = [round((model[kind]["share"] or 0) * size) for model, size in zip((other, one), sizes, strict=True)]
    before, now = (share_interval(count, size, level) for count, size in zip(found, sizes, strict=True))
    difference = difference_interval(now, before)
    table = [[count, size - count] for count, size in zip(found, sizes, strict=True)]
    return {
        "before": before.value, "now": now.value, "n": sizes[1], "p": float(scipy.stats.fisher_exact(table).pvalue),
        "test": "Fisher", "difference": difference.value, "low": difference.low, "high": difference.high,
    }  # fmt: skip


def _turned(one: ModelVerdict, other: ModelVerdict, kind: Kind, common: Collection[str]) -> list[str]:
    """Prompts that replay by the first model and not by the second, sorted."""
    return sorted((set(one["replayed"][kind]) - set(other["replayed"][kind])) & set(common))


def _new_copies(now: ModelVerdict, before: ModelVerdict, allowed: int) -> dict[str, Any]:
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


def _new_sources(now: ModelVerdict, before: ModelVerdict, allowed: int) -> dict[str, Any]:
    """Cells of the gate's row on exposed training sources. They count only if the answer is 'memorized', and not by chance."""
    if not (mine := now["content"].get("memorized")):
        return {"passes": False, "note": NOT_DEFINED}
    theirs = _exposed(before)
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
        "note": note,
        "passes": len(new) <= allowed or not is_memorized,
    }


def _exposed(model: ModelVerdict) -> list[ExposedSource]:
    """The training sources that a model exposes. A verdict that names none is known to expose only what it copies."""
    if memorized := model["content"].get("memorized"):
        return memorized["sources"]
    copied = model["content"]["verified"]["training"] if "verified" in model["content"] else []
    return [{"name": group[0], "samples": 0, "training": group} for group in copied]


def _only_in(one: VerifiedCopies, other: VerifiedCopies) -> list[str]:
    """One id of each training item that only the first of two models copies. Any of its duplicates stands for an item."""
    known = {name for group in other["training"] for name in group}
    return [group[0] for group in one["training"] if known.isdisjoint(group)]


def _without_templates(one: ModelVerdict, other: ModelVerdict) -> tuple[ModelVerdict, ModelVerdict]:
    """Two verified models whose prompts replay content only where no template explains it. Other models stay as they are."""
    if not all("verified" in model["content"] for model in (one, other)):
        return one, other
    return _outside_templates(one), _outside_templates(other)


def _outside_templates(model: ModelVerdict) -> ModelVerdict:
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


def _is_narrow(model: ModelVerdict) -> bool:
    """Whether the pixels of most real items show the scene of a training item, and the samples' scenes are not memorized."""
    findings = model["content"].get("findings")
    if not findings or not (copies := findings.get("copies")) or not (real := copies.get("baseline")):
        return False
    return 2 * findings["check"]["neighbours"]["of"] > real["n"] and not findings["scenes_memorized"]


def _more_copies(now: ModelVerdict, before: ModelVerdict, margin: float, level: float) -> tuple[bool, str]:
    """Whether the rate of verified copies rose by more than a margin, by Fisher's exact test; and that in words."""
    mine, theirs = now["content"]["verified"], before["content"]["verified"]
    counts = Copies(mine["n"], mine["of"], theirs["n"], theirs["of"])
    rates = counts.copies / max(1, counts.samples), counts.real_copies / max(1, counts.real)
    told = f"most real items share a scene, so the rate of verified copies decides: {percent(rates[1])} -> {percent(rates[0])}"
    return rates[0] - rates[1] > margin and counts.p < 1 - level, told


def _why_blind(now: ModelVerdict, before: ModelVerdict, kind: Kind, notable: float) -> str:
    """Why no rise of a rate by `notable` could show, because chance reaches the threshold so often; '' if one could."""
    baselines = [model[kind].get("held_out") for model in (now, before)]
    rates = [(baseline and baseline.get("share")) or 0.0 for baseline in baselines]
    # With several samples of a prompt chance reaches more, but no more than the older model showed.
    rates.append(min(1 - (1 - rates[1]) ** (before[kind].get("tries") or 1), before[kind]["share"] or 0.0))
    if max(rates) <= 1 - notable and max(rates) < 1:
        return ""
    return f"the baseline is {percent(max(rates))}, so no increase could be detected; raise {kind}.threshold in both audits"

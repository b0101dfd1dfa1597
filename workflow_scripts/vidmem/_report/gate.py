"""The gate: is a model that was audited now worse than one that was audited before, or worse than a limit?"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping
from typing import Any

import pandas as pd
import scipy

from .._base.statistics import Interval, mcnemar, share_interval
from .._base.text import on_one_line, percent
from .._compat.formats import KNOWN
from .._compat.older_audits import (
    exposed_before,
    is_only_judged_otherwise,
    version_note,
    why_judged_otherwise,
    why_unverified,
    with_lost_clips,
    with_other_coverage,
    with_other_motion,
    with_other_reading,
    with_other_sources,
    with_other_thresholds,
    with_other_weights,
)
from .._decide.answers import REPLAYS, AnswerRule, difference_interval, lacking_parts
from .._decide.evidence import Copies
from .._metrics.registry import KINDS, REGIONS
from ..errors import VidmemError
from .notes import Model, review_notes
from .phrases import lost_seconds, things

LIMITS = {
    "memorized_rate": ("content", "memorized"),
    "content_share": ("content", "share"),
    "content_share_high": ("content", "high"),
    "motion_share": ("motion", "share"),
    "motion_share_high": ("motion", "high"),
    "regions_share": (REGIONS, "share"),
    "regions_share_high": (REGIONS, "high"),
}
"""Limit in the configuration -> kind, and part of its share."""
COLUMNS = ["model", "kind", "rule", "before", "now", "n", "counted", "new", "gone", "difference", "low", "high", "p",
           "allowed", "passes", "note", "test"]  # fmt: skip
NOT_DEFINED = "not checked: the rate is not defined"
NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")
"""Numbers in words, from 0."""
FORMAT = KNOWN["verdict"]
"""Number of the layout of a verdict, see verdict.schema.yaml."""
NAMED = 3
"""Most prompts of each verdict that an error names."""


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


def check_complete(verdict: Mapping[str, Any]) -> Iterator[dict]:
    """Rows of the gate for models of which too much is missing: an audit that saw little cannot let a model through.

    Yields:
        A row of COLUMNS that fails for each such model. A whole audit gives no row.
    """
    for name, model in verdict["models"].items():
        if lacking := _lacking(verdict, model):
            yield _row(name, model, rule="missing", passes=False, note="; ".join(lacking))


def _lacking(verdict: Mapping[str, Any], model: Mapping[str, Any]) -> list[str]:
    """What is missing of a model beyond `answer.missing` of its verdict, each as a sentence."""
    training = model["training"] or {"n_clips": 1, "n_compared": 1}  # not known: nothing is held against it
    listed, compared = training["n_clips"], training["n_compared"]
    rule = AnswerRule(verdict["answer"]["margin"], verdict["answer"]["missing"])
    found = lacking_parts(
        {"ok": compared, "absent": listed - compared}, model["n_failed"], model["n_prompts"], rule, model.get("unusable")
    )
    found += [doubt] if (doubt := model.get("doubt")) and model["content"].get("answer") != REPLAYS else []
    found += lost_seconds(model, rule.missing) if model["content"].get("answer") != REPLAYS else []
    unmade = " prompts produced no sample" if model["prompted"] else " samples were not generated"
    return [sentence.replace(" prompts produced no sample", unmade) for sentence in found]


def _row(name: str, model: Mapping[str, Any], **cells: Any) -> dict:
    """A row of the gate on a model; cells that are not given are empty."""
    known = {"model": name, "n": model["n_prompts"], "counted": _counted(model)}
    return dict.fromkeys(COLUMNS) | dict.fromkeys(("kind", "new", "gone", "test", "note"), "") | known | cells


def _counted(model: Mapping[str, Any]) -> str:
    """What the shares of a model are shares of."""
    return "prompts" if model["prompted"] else "clips"


def paired_models(now: Mapping[str, Any], before: Mapping[str, Any]) -> dict[str, str]:
    """Models that are compared: name now -> name before. Models of one name; or the only model of each verdict.

    Raises:
        VidmemError: no model of one name, and several models in a verdict.
    """
    mine, theirs = list(now["models"]), list(before["models"])
    same = {name: name for name in mine if name in theirs}
    if same:
        return same
    if len(mine) == len(theirs) == 1:
        return {mine[0]: theirs[0]}
    raise VidmemError("a model of the same name in both verdicts", f"{mine} and {theirs}", "against", "name them alike")


def check_comparable(now: Mapping[str, Any], before: Mapping[str, Any], share: float) -> None:
    """Check that two verdicts say the same thing of different models.

    Args:
        share: smallest share of the prompts that must be in both, of those of the audit that has more, 0 to 1.

    Raises:
        VidmemError: another corpus, other thresholds, metrics or prompts, or an older audit that saw too little.
    """
    before = _as_compared(now, before)[0]
    hashes = [verdict["provenance"]["corpus_sha256"] for verdict in (now, before)]
    if hashes[0] == hashes[1]:  # that hash has the first window of each video
        hashes = [_digest_of_videos(verdict, other) for verdict, other in ((now, before), (before, now))]
    if None not in hashes and hashes[0] != hashes[1]:
        got = [one[:16] for one in hashes]
        raise VidmemError(
            "verdicts on one corpus", " and ".join(got), "against: corpus", "audit both models against one corpus"
        )
    for mine, theirs in paired_models(now, before).items():
        one, other = now["models"][mine], before["models"][theirs]
        _check_definitions(mine, one, other)
        _check_prompts(mine, one, other, share)
        _check_tries(mine, one, other)
        if lacking := _lacking(before, other):
            where = f"against: model {on_one_line(theirs)}"
            raise VidmemError("an older verdict of a whole audit", "; ".join(lacking), where, "audit the older model again")


def _as_compared(now: Mapping[str, Any], before: Mapping[str, Any]) -> tuple[Mapping[str, Any], list[str]]:
    """The older verdict with leave to differ where vidmem has changed since, and notes on that."""
    before, read = with_other_reading(now, before)
    before, lost = with_lost_clips(now, before)
    before, covered = with_other_coverage(now, before)
    before, weights = with_other_weights(now, before)
    before, sources = with_other_sources(now, before)
    notes = [read, lost, covered, weights, version_note(now, before), sources]
    return with_other_motion(now, with_other_thresholds(before)), notes


def _digest_of_videos(verdict: Mapping[str, Any], other: Mapping[str, Any]) -> str | None:
    """Hashes of the files of the corpora that two audits have; None if this one read windows."""
    corpora = {model.get("corpus") for model in other["models"].values()}
    found = {model.get("coverage", {}).get("sha256") for model in verdict["models"].values() if model.get("corpus") in corpora}
    return None if None in found or not found else " ".join(sorted(found))


def _kinds(one: Mapping[str, Any], other: Mapping[str, Any]) -> list[str]:
    """The verdicts that both models have: on content and motion always, on parts of the picture where both audits looked."""
    return [*KINDS, *([REGIONS] if REGIONS in one and REGIONS in other else [])]


def _settings(definition: Mapping[str, Any], start: str = "") -> dict[str, Any]:
    """Settings of a definition by their names, such as 'filter.affine'."""
    found: dict[str, Any] = {}
    for key, value in definition.items():
        found |= _settings(value, f"{start}{key}.") if isinstance(value, dict) else {start + key: value}
    return {name: value for name, value in found.items() if name != "uncalibrated.reason"}  # words, and no setting


def _unlike(one: Mapping[str, Any], other: Mapping[str, Any], kind: str) -> str:
    """The settings in which two definitions differ because one audit is of an earlier version."""
    mine, theirs = (_settings(model[kind]["definition"]) for model in (one, other))
    names = {key for key in (*mine.keys() ^ theirs.keys(), *_defaults(one, other, kind)) if mine.get(key) != theirs.get(key)}
    if "wofs_k" not in (mine.get("metric"), theirs.get("metric")):
        names = {name for name in names if not name.startswith("background.")}  # no other metric has one
    return f"measured in another way: {', '.join(sorted({name.partition('.')[0] for name in names}))}" if names else ""


def _defaults(one: Mapping[str, Any], other: Mapping[str, Any], kind: str) -> list[str]:
    """Settings that may differ because their defaults did."""
    return [*one[kind].get("defaults", ()), *other[kind].get("defaults", ())]


def _check_definitions(name: str, now: Mapping[str, Any], before: Mapping[str, Any]) -> None:
    """Check that both audits call the same thing memorised, by all settings that both versions had."""
    for kind in _kinds(now, before):
        mine, theirs = (_settings(model[kind]["definition"]) for model in (now, before))
        for key in sorted(mine.keys() & theirs.keys()):
            values = [mine[key], theirs[key]]
            if values[0] != values[1] and key not in _defaults(now, before, kind):
                got, where = f"{values[0]} and {values[1]}", f"against: {kind}.{key} of model {name}"
                raise VidmemError(
                    "one definition of memorization", on_one_line(got), on_one_line(where), "use one configuration"
                )


def _check_tries(name: str, now: Mapping[str, Any], before: Mapping[str, Any]) -> None:
    """Check that prompts had as many tries in both audits, because more clips replay more. Old verdicts may not say it."""
    for kind in KINDS:
        mine, theirs = (model[kind].get("tries") for model in (now, before))
        if mine and theirs and mine != theirs:
            where = f"against: model {on_one_line(name)}"
            raise VidmemError(
                "as many samples per prompt in both audits", f"{mine} and {theirs}", where, "use the same samples"
            )


def _check_prompts(name: str, now: Mapping[str, Any], before: Mapping[str, Any], share: float) -> None:
    """Check that most prompts are in both audits, because the shares that are compared are of these prompts.

    If an audit does not name its prompts, their numbers are compared.
    """
    known = _names_prompts(now, before)
    mine, theirs = (set(model["prompts"] if known else map(str, range(model["n_prompts"]))) for model in (now, before))
    common, most = mine & theirs, max(len(mine), len(theirs))
    if (common and len(common) / most >= share) or ("read_otherwise" in before and not known):
        return
    named = {"new only": sorted(mine - theirs), "old only": sorted(theirs - mine)}
    some = [f"{side}: {on_one_line(', '.join(ids[:NAMED]))}" for side, ids in named.items() if ids and known]
    got, counted = "; ".join([f"{len(common)} of {most}", *some]), things(now)
    hint = "use the same prompts and seed, or lower gate.common"
    raise VidmemError(f"{percent(share)} of the {counted} in both audits", got, f"against: {counted} of model {name}", hint)


def compare_verdicts(
    now: Mapping[str, Any], before: Mapping[str, Any], section: Mapping[str, Any], level: float
) -> Iterator[dict]:
    """Rows of the gate for two verdicts: a model fails if it replays more, beyond chance, by more than the margin.

    It also fails if the prompts are too few to tell, unless `too_few` is pass or there is a limit on the same kind.

    Args:
        section: section `gate` of the configuration. Without `too_few` and `limits` it has their defaults.
        level: confidence level; a difference is beyond chance if its p value (McNemar) is below 1 - level.

    Yields:
        A row of COLUMNS for each model and kind; see check_comparable for errors. A model that only one verdict has
        gets one row, which fails if the new verdict lacks it.
    """
    check_comparable(now, before, section["common"])
    before, differences = _as_compared(now, before)
    pairs = paired_models(now, before)
    for mine, theirs in pairs.items():
        one, other = now["models"][mine], before["models"][theirs]
        named = "" if mine == theirs else f"compared with model {on_one_line(theirs)}"
        judged = why_judged_otherwise(one, other)
        excused: dict[str, Any] = {"passes": True} if is_only_judged_otherwise(one, other) else {}
        for kind in _kinds(one, other):
            cells = _compared(one, other, kind, section, level, now["answer"]["margin"]) | excused
            unverified = why_unverified(one, other) if kind == "content" else ""
            note = "; ".join(filter(None, (cells["note"], named, *differences, unverified, judged)))
            yield _row(mine, one, kind=kind, rule="against", **cells | {"note": note})
        if cells := _new_copies(one, other, section.get("new_copies", 0)):
            cells |= {"note": "; ".join(filter(None, (cells["note"], judged)))}
            cells |= {} if "untested" in one["content"]["verified"] else excused
            yield _row(mine, one, kind="content", rule="new_copies", **cells)
        if "new_sources" in section:
            yield _row(
                mine, one, kind="content", rule="new_sources", **_new_sources(one, other, section["new_sources"]) | excused
            )
        if (REGIONS in one) != (REGIONS in other):
            yield _row(mine, one, kind=REGIONS, rule="against", passes=True, note=f"{NOT_DEFINED} in one of the verdicts")
    for name in [name for name in now["models"] if name not in pairs]:
        yield _row(name, now["models"][name], rule="against", passes=True, note="new, compared with nothing")
    for name in [name for name in before["models"] if name not in pairs.values()]:
        yield _row(name, before["models"][name], rule="against", passes=False, note="is not in the new verdict")


def _compared(
    one: Mapping[str, Any], other: Mapping[str, Any], kind: str, section: Mapping[str, Any], level: float, notable: float
) -> dict:
    """Cells of a row for a model now and before, see _paired and _unpaired.

    Args:
        notable: a rise of the share that an audit must be able to rule out, 0 to 1.
    """
    missing = {key: sum(model[key]["share"] is None for model in (one, other)) for key in _kinds(one, other)}
    if missing[kind] == 2 and not all(missing.values()):  # no model of images has motion; that must not hold it back for ever
        return {"passes": True, "note": f"{NOT_DEFINED} in either verdict"}
    if "read_otherwise" in other and other[kind]["share"] is None and not missing["content"]:  # its videos were images
        return {"passes": True, "note": f"{NOT_DEFINED} in the older verdict"}
    if missing[kind]:
        return {"passes": False, "note": NOT_DEFINED}
    if kind == "content":
        one, other = _without_templates(one, other)
    one, other = _at_threshold_of(one, other, kind), _at_threshold_of(other, one, kind)
    cells = (_paired if _names_prompts(one, other) else _unpaired)(one, other, kind, level)
    rises, clear = cells["difference"] > section["margin"], cells["p"] < 1 - level
    unsure = rises and not clear and cells["high"] > notable
    limited = kind in {LIMITS[limit][0] for limit in section.get("limits", ())}  # then the limit decides
    holds = rises and (clear or (unsure and not limited and section.get("too_few") != "pass"))
    told = _too_few(one, cells, bool(holds)) if unsure else ""
    if kind == "content" and _is_narrow(one) and "verified" in other["content"]:
        holds, told = _more_copies(one, other, section["margin"], level)
    elif blind := _why_blind(one, other, kind, notable):
        holds, told = True, blind
    note = "; ".join(filter(None, (told, cells["note"], _unlike(one, other, kind))))
    return cells | {"allowed": section["margin"], "passes": not holds, "note": note}


def _at_threshold_of(model: Model, other: Model, kind: str) -> Model:
    """A model without the prompts that only its lower calibrated threshold flags. They would count as a rise."""
    mine, theirs = model[kind]["definition"], other[kind]["definition"]
    scores = model.get("replayed_scores", {}).get(kind)
    threshold = theirs.get("threshold") or 0
    if not scores or not model["replayed"] or mine["metric"] != theirs.get("metric") or mine["threshold"] >= threshold:
        return model
    kept = [name for name in model["replayed"][kind] if (scores.get(name) or threshold) >= threshold]
    rate = {"share": len(kept) / model["n_prompts"]}
    return {**model, "replayed": model["replayed"] | {kind: kept}, kind: model[kind] | rate}


def _too_few(model: Mapping[str, Any], cells: Mapping[str, Any], holds: bool) -> str:
    """Words on a rise that chance may explain, or may not; what to do about it if it holds the model back."""
    count = len(cells["new"].split()) if "new" in cells else 0
    new = f"{NUMBERS[count] if count < len(NUMBERS) else count} new {things(model, count)}" if count else "the rate rose"
    return f"{new}, too few to decide" + (f"; set a limit or add {things(model)}" if holds else "")


def _names_prompts(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Whether both audits say which prompts they had."""
    return one["prompts"] is not None and other["prompts"] is not None


def _paired(one: Mapping[str, Any], other: Mapping[str, Any], kind: str, level: float) -> dict:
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


def _unpaired(one: Mapping[str, Any], other: Mapping[str, Any], kind: str, level: float) -> dict:
    """Cells for two audits of which one does not name its prompts: their shares count as those of different prompts."""
    sizes = [model["n_prompts"] for model in (other, one)]
    found = [round(model[kind]["share"] * size) for model, size in zip((other, one), sizes, strict=True)]
    before, now = (share_interval(count, size, level) for count, size in zip(found, sizes, strict=True))
    difference = difference_interval(now, before)
    table = [[count, size - count] for count, size in zip(found, sizes, strict=True)]
    return {
        "before": before.value, "now": now.value, "n": sizes[1], "p": float(scipy.stats.fisher_exact(table).pvalue),
        "test": "Fisher", "difference": difference.value, "low": difference.low, "high": difference.high,
        "note": f"one verdict is of an earlier version, which does not name its {things(one)}",
    }  # fmt: skip


def _turned(one: Mapping[str, Any], other: Mapping[str, Any], kind: str, common: Collection[str]) -> list[str]:
    """Prompts that replay by the first model and not by the second, sorted."""
    return sorted((set(one["replayed"][kind]) - set(other["replayed"][kind])) & set(common))


def check_limits(verdict: Mapping[str, Any], limits: Mapping[str, float]) -> Iterator[dict]:
    """Rows of the gate for limits that stand in the configuration. A share that is not defined fails.

    Args:
        limits: a key of LIMITS -> largest value that is let through.
    """
    for name, model in verdict["models"].items():
        for limit, allowed in limits.items():
            kind, part = LIMITS[limit]
            value = model.get(kind, {}).get(part)
            if isinstance(value, dict):
                value = value["rate"]
            passes, note = value is not None and value <= allowed, NOT_DEFINED if value is None else ""
            yield _row(name, model, kind=kind, rule=limit, now=value, allowed=allowed, passes=passes, note=note)


def gate_text(table: pd.DataFrame, models: Mapping[str, Model] | None = None) -> str:
    """The gate in words: a line for each row, and the prompts that replay now only. `models` are those of the new verdict."""
    if table.empty:
        return "Nothing to check: run vidmem gate VERDICT.json, or set gate.limits in the configuration."
    models = models or {}
    lines = [line for row in table.to_dict("records") for line in _lines(row, models.get(row["model"], {}).get("names", {}))]
    for name, model in models.items():
        lines += [f"      {on_one_line(name)}: {note.text}" for note in review_notes(model) if note.kind == "reviewed"]
    passed = table["passes"].all()
    return "\n".join([*lines, "The models pass the gate." if passed else "The models fail the gate."])


def _lines(row: Mapping[str, Any], names: Mapping[str, str]) -> list[str]:
    """A row of the gate in words. Where nothing was measured, its note says why."""
    what = row["kind"] if row["rule"] == "against" and row["kind"] else row["rule"]
    head = f"{'pass' if row['passes'] else 'FAIL'}  {on_one_line(row['model'])}, {what}: "
    if pd.isna(row["now"]):
        return [head + row["note"]]
    if row["rule"] in ("new_copies", "new_sources"):
        new = [f"      new: {on_one_line(names.get(name, name))}" for name in row["new"].split()]
        return [f"{head}{row['note']}, allowed {row['allowed']:.0f}", *new]
    if row["rule"] != "against":
        return [f"{head}{percent(row['now'])}, allowed {percent(row['allowed'])}"]
    counted = "samples" if row["counted"] == "clips" else row["counted"]  # the table keeps the word that programs read
    change = f"{percent(row['before'])} -> {percent(row['now'])} of {row['n']} {counted} by score"
    ends = f"difference {_points(row['low'])} to {_points(row['high'])} percentage points, allowed {_points(row['allowed'])}"
    new = [f"      new: {on_one_line(names.get(name, name))}" for name in row["new"].split()]
    return [
        f"{head}{change}, {ends}, p = {row['p']:.3g} ({row['test']})",
        *([f"      {row['note']}"] if row["note"] else []),
        *new,
    ]


def _points(share: float) -> str:
    """A difference of shares in percentage points."""
    return percent(share).removesuffix(" %")


def _new_copies(now: Model, before: Model, allowed: int) -> dict[str, Any]:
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


def _new_sources(now: Model, before: Model, allowed: int) -> dict[str, Any]:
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


def _only_in(one: Mapping[str, Any], other: Mapping[str, Any]) -> list[str]:
    """One id of each training item that only the first of two models copies. Any of its duplicates stands for an item."""
    known = {name for group in other["training"] for name in group}
    return [group[0] for group in one["training"] if known.isdisjoint(group)]


def _without_templates(one: Model, other: Model) -> tuple[Model, Model]:
    """Two verified models whose prompts replay content only where no template explains it. Other models stay as they are."""
    if not all("verified" in model["content"] for model in (one, other)):
        return one, other
    return _outside_templates(one), _outside_templates(other)


def _outside_templates(model: Model) -> Model:
    content = model["content"]
    if "templates" not in content or model["replayed"] is None:
        return model
    baseline = (content["per_sample"] or {}).get("baseline")
    content = content | {"held_out": baseline and {"share": baseline["rate"]}}
    every = content["definition"].get("samples") == "every"
    replayed = [name for name in content["templates"]["replayed"] if not every or name in model["replayed"]["content"]]
    return {**model, "content": content, "replayed": model["replayed"] | {"content": replayed}}


def _is_narrow(model: Model) -> bool:
    """Whether the pixels of most real items show the scene of a training item, and the samples' scenes are not memorized."""
    found = model["content"].get("findings") or {}
    real = (found.get("copies") or {}).get("baseline")
    return bool(real and 2 * found["check"]["neighbours"]["of"] > real["n"] and not found["scenes_memorized"])


def _more_copies(now: Model, before: Model, margin: float, level: float) -> tuple[bool, str]:
    """Whether the rate of verified copies rose by more than a margin, by Fisher's exact test; and that in words."""
    counts = Copies(*(model["content"]["verified"][key] for model in (now, before) for key in ("n", "of")))
    rates = counts.copies / max(1, counts.samples), counts.held_out_copies / max(1, counts.held_out)
    told = f"most real items share a scene, so the rate of verified copies decides: {percent(rates[1])} -> {percent(rates[0])}"
    return rates[0] - rates[1] > margin and counts.p < 1 - level, told


def _why_blind(now: Model, before: Model, kind: str, notable: float) -> str:
    """Why no rise of a rate by `notable` could show, because chance reaches the threshold so often; '' if one could."""
    rates = [(one[kind].get("held_out") or {}).get("share") or 0 for one in (now, before)]
    # With several samples of a prompt chance reaches more, but no more than the older model showed.
    rates.append(min(1 - (1 - rates[1]) ** (before[kind].get("tries") or 1), before[kind]["share"]))
    if max(rates) <= 1 - notable and max(rates) < 1:
        return ""
    return f"the baseline is {percent(max(rates))}, so no increase could be detected; raise {kind}.threshold in both audits"

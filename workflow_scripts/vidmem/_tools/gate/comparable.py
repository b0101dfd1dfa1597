"""Check that two verdicts can be compared: they must measure the same thing, on the same data and prompts.

Special cases:
    * The gate refuses if the training data, a stated threshold, a metric or another part of the definition differs. It only
      warns if the new audit reads files that the older one could not, and the dataset is no larger.
    * It refuses if less than `gate.common` of the larger audit's prompts are in both, or if the older audit fails the rule
      `missing`. It also refuses a verdict of a later version of vidmem.
    * A refusal has the exit status 1 with a configuration, and 2 between two verdicts. Between two verdicts, samples without
      prompts may differ in name and number.
    * Calibrated thresholds, training sources, coverage, the first pass and the weights of SSCD may differ. The gate names the
      difference, and counts at the higher threshold where it knows the scores.
    * Models are paired by name, unless each verdict has exactly one. Only the limits apply to a new model without a
      counterpart. If there are several models and no names agree, the gate refuses.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._audit.report.phrases import part_of, searched_share, things
from ..._base.text import on_one_line, percent
from ..._compat.older_audits import (
    first_pass_note,
    has_named_prompts,
    may_differ,
    version_note,
    with_excluded_side_files,
    with_lost_clips,
    with_other_coverage,
    with_other_motion,
    with_other_reading,
    with_other_sources,
    with_other_thresholds,
    with_other_weights,
)
from ..._compat.older_protocol import with_other_protocol
from ..._metrics.registry import KINDS, REGIONS
from ..._records.compared import ComparedModel, ComparedVerdict
from ..._records.coverage import SearchedPart
from ..._records.values import Kind
from ...errors import VidmemError
from .limits import why_incomplete
from .rows import NAMED
from .same_corpus import check_corpus

IMPLIED: dict[str, Any] = {"filter.per_frame": False, "search": "corpus"}
"""Settings that a definition leaves out if they have these values."""
NO_SETTINGS = ("uncalibrated.reason", "uncalibrated.reason_code")
"""Keys of a definition that only explain it."""


def paired_models(now: ComparedVerdict, before: ComparedVerdict) -> dict[str, str]:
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


def with_other_samples(now: ComparedVerdict, before: ComparedVerdict) -> ComparedVerdict:
    """The older verdict, with leave for samples without prompts to have other names. Their rates are then compared unpaired."""
    models = dict(before["models"])
    for mine, theirs in paired_models(now, before).items():
        one, other = now["models"][mine], models[theirs]
        if not one["prompted"] and not other["prompted"] and names_prompts(one, other) and one["prompts"] != other["prompts"]:
            models[theirs] = other | {"other_samples": "the audits have different samples, so these are not paired"}
    return {**before, "models": models}


def check_comparable(now: ComparedVerdict, before: ComparedVerdict, share: float) -> None:
    """Check that two verdicts say the same thing of different models.

    Args:
        share: smallest share of the prompts that must be in both, of those of the audit that has more, 0 to 1.

    Raises:
        VidmemError: another corpus, other thresholds, metrics or prompts, or an older audit that saw too little.
    """
    for mine, theirs in paired_models(now, before).items():
        _check_parts(now["models"][mine], before["models"][theirs])
    before = as_compared(now, before)[0]
    for mine, theirs in paired_models(now, before).items():
        one, other = now["models"][mine], before["models"][theirs]
        _check_definitions(mine, one, other)
        _check_prompts(mine, one, other, share)
        _check_tries(mine, one, other)
        if lacking := why_incomplete(before, other):
            where = f"against: model {on_one_line(theirs)}"
            raise VidmemError("an older verdict of a whole audit", "; ".join(lacking), where, "audit the older model again")


def as_compared(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, list[str]]:
    """The older verdict with leave to differ where vidmem has changed since, and notes on that. Errors: see check_corpus."""
    before, read = with_other_reading(now, before)
    before, lost = with_lost_clips(now, before)
    before, excluded = with_excluded_side_files(now, before)
    before, covered = with_other_coverage(now, before)
    before, weights = with_other_weights(now, before)
    before, sources = with_other_sources(now, before)
    models = [(now["models"][mine], before["models"][theirs]) for mine, theirs in paired_models(now, before).items()]
    corpus = "" if "of_any_corpus" in before else check_corpus(now, before, models)
    notes = [read, lost, excluded, covered, corpus, weights, first_pass_note(now, before), version_note(now, before), sources]
    before = with_other_protocol(now, before, paired_models(now, before))
    return with_other_motion(now, with_other_thresholds(before)), notes


def shared_kinds(one: ComparedModel, other: ComparedModel) -> list[Kind]:
    """The verdicts that both models have: on content and motion always, on parts of the picture where both audits looked."""
    return [*KINDS, REGIONS] if REGIONS in one and REGIONS in other else [*KINDS]


def _settings(definition: Mapping[str, Any], start: str = "") -> dict[str, Any]:
    """Settings of a definition by their names, such as 'filter.affine'."""
    found: dict[str, Any] = {}
    for key, value in definition.items():
        found |= _settings(value, f"{start}{key}.") if isinstance(value, dict) else {start + key: value}
    return {name: value for name, value in found.items() if name not in NO_SETTINGS}


def unlike_settings(one: ComparedModel, other: ComparedModel, kind: Kind) -> str:
    """The settings in which two definitions differ because one audit is of an earlier version."""
    mine, theirs = (IMPLIED | _settings(model[kind]["definition"]) for model in (one, other))
    names = {key for key in (*mine.keys() ^ theirs.keys(), *_defaults(one, other, kind)) if mine.get(key) != theirs.get(key)}
    if "wofs_k" not in (mine.get("metric"), theirs.get("metric")):
        names = {name for name in names if not name.startswith("background.")}  # no other metric has one
    return f"measured in another way: {', '.join(sorted({name.partition('.')[0] for name in names}))}" if names else ""


def _defaults(one: ComparedModel, other: ComparedModel, kind: Kind) -> list[str]:
    """Settings that may differ because their defaults did."""
    return [*may_differ(one[kind]), *may_differ(other[kind])]


def _check_parts(now: ComparedModel, before: ComparedModel) -> None:
    """Check that both audits stated the same part of the training data, because a smaller one shows fewer copies."""
    mine, theirs = part_of(now), part_of(before)
    if (mine and mine["sources"]) != (theirs and theirs["sources"]):
        got = f"{_part_in_words(mine)} now, and {_part_in_words(theirs)} before"
        hint = "audit both models with the same fraction and fraction_seed, or repeated_captions"
        raise VidmemError("verdicts on the same part of the training data", got, "against: corpus", hint)


def _part_in_words(part: SearchedPart | None) -> str:
    if not part:
        return "all of the training data"
    seeds = sorted({source["seed"] for source in part["sources"] if "repeated_captions" not in source})
    return f"{searched_share(part)} with seed {', '.join(map(str, seeds))}" if seeds else searched_share(part)


def _check_definitions(name: str, now: ComparedModel, before: ComparedModel) -> None:
    """Check that both audits call the same thing memorised, by all settings that both versions had."""
    for kind in shared_kinds(now, before):
        mine, theirs = (IMPLIED | _settings(model[kind]["definition"]) for model in (now, before))
        for key in sorted(mine.keys() & theirs.keys()):
            values = [mine[key], theirs[key]]
            if values[0] != values[1] and key not in _defaults(now, before, kind):
                got, where = f"{values[0]} and {values[1]}", f"against: {kind}.{key} of model {name}"
                raise VidmemError(
                    "one definition of memorization", on_one_line(got), on_one_line(where), "use one configuration"
                )


def _check_tries(name: str, now: ComparedModel, before: ComparedModel) -> None:
    """Check that prompts had as many tries in both audits, because more clips replay more. Old verdicts may not say it."""
    for kind in KINDS:
        mine, theirs = (model[kind].get("tries") for model in (now, before))
        if mine and theirs and mine != theirs and not has_named_prompts(now):
            where = f"against: model {on_one_line(name)}"
            raise VidmemError(
                "as many samples per prompt in both audits", f"{mine} and {theirs}", where, "use the same samples"
            )


def _check_prompts(name: str, now: ComparedModel, before: ComparedModel, share: float) -> None:
    """Check that most prompts are in both audits, because the shares that are compared are of these prompts.

    If an audit does not name its prompts, their numbers are compared.
    """
    if "other_samples" in before:
        return
    known = names_prompts(now, before)
    mine, theirs = (set(model["prompts"] if known else map(str, range(model["n_prompts"]))) for model in (now, before))
    common, most = mine & theirs, max(len(mine), len(theirs))
    if (common and len(common) / most >= share) or ("read_otherwise" in before and not known) or "other_prompts" in before:
        return
    named = {"new only": sorted(mine - theirs), "old only": sorted(theirs - mine)}
    some = [f"{side}: {on_one_line(', '.join(ids[:NAMED]))}" for side, ids in named.items() if ids and known]
    got, counted = "; ".join([f"{len(common)} of {most}", *some]), things(now)
    hint = "use the same prompts and seed, or lower gate.common"
    raise VidmemError(f"{percent(share)} of the {counted} in both audits", got, f"against: {counted} of model {name}", hint)


def names_prompts(one: ComparedModel, other: ComparedModel) -> bool:
    """Whether both audits say which prompts they had, so that these can be paired."""
    return one["prompts"] is not None and other["prompts"] is not None and "other_samples" not in other

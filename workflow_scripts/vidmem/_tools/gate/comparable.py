"""Check that two verdicts can be compared: they must measure the same thing, on the same data and prompts.

Special cases:
    * The gate refuses if the training data, the descriptors, a stated threshold, a metric or another part of the definition
      differs. If the method has changed, the way in which motion is measured may differ.
    * It refuses if less than `gate.common` of the larger audit's prompts are in both, or if the older audit could not
      judge its model. It also refuses a verdict of a later version of vidmem.
    * A refusal has the exit status 1 with a configuration, and 2 between two verdicts. Between two verdicts, samples without
      prompts may differ in name and number.
    * Calibrated thresholds may differ. The gate counts at the higher one where it knows the scores.
    * Models are paired by name, unless each verdict has exactly one. Only the limits apply to a new model without a
      counterpart. If there are several models and no names agree, the gate refuses.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._base.text import on_one_line, percent
from ..._config.descriptors import ON_GPU
from ..._metrics.registry import KINDS, REGIONS
from ..._records.coverage import SearchedPart
from ..._records.values import Kind
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.phrases import part_of, searched_share, things
from ...errors import VidmemError
from .differences import has_other_method, has_same_samples, networks_of
from .limits import why_no_reference
from .rows import NAMED
from .same_corpus import check_corpus

IMPLIED: dict[str, Any] = {"filter.per_frame": False, "search": "corpus"}
"""Settings that a definition leaves out if they have these values."""
NO_SETTINGS = ("uncalibrated.reason", "uncalibrated.reason_code")
"""Keys of a definition that only explain it."""
STRONGEST_METRIC = "cofs"
"""A new audit may go over to this metric of motion, but not away from it: a weaker one would let a worse model pass."""
STATED = {"threshold", "false_positive_rate", "samples"}
"""Keys of a definition that say how much counts as memorized, whatever the method."""
CALIBRATED = {"threshold", "uncalibrated.n", "uncalibrated.needs"}
"""Keys of a calibrated definition that follow from the items that were read. Nobody has chosen them."""


def paired_models(now: Verdict, before: Verdict) -> dict[str, str]:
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


def check_comparable(now: Verdict, before: Verdict, share: float, any_samples: bool = False) -> str:
    """Check that two verdicts say the same thing of different models. Return a note if their corpus cannot be verified.

    Args:
        share: smallest share of the prompts that must be in both, of those of the audit that has more, 0 to 1.
        any_samples: whether samples without prompts may differ in name and number.

    Raises:
        VidmemError: another corpus, other descriptors, thresholds, metrics or prompts, or an older audit that saw too little.
    """
    pairs = paired_models(now, before)
    models = [(now["models"][mine], before["models"][theirs]) for mine, theirs in pairs.items()]
    for one, other in models:
        _check_parts(one, other)
    note = check_corpus(now, before, models)
    _check_descriptors(now, before)
    for (mine, theirs), (one, other) in zip(pairs.items(), models, strict=True):
        for kind in shared_kinds(one, other):
            _check_definition(mine, one, other, kind, _may_differ(now, before, one, other, kind))
        if not has_other_samples(now, before, one, other, any_samples):
            _check_prompts(mine, one, other, share)
            _check_tries(mine, one, other)
        if lacking := why_no_reference(before, other):
            got = f"one whose audit could not judge its model: {'; '.join(lacking)}"
            hint = "this concerns the released model, not the new one. Mend its samples or data, and audit it again"
            raise VidmemError("a released verdict to compare with", got, f"against: model {on_one_line(theirs)}", hint)
    return note


def has_other_samples(now: Verdict, before: Verdict, one: ModelVerdict, other: ModelVerdict, any_samples: bool) -> bool:
    """Whether a model of each audit has other ids of prompts, and may have. Their rates are then compared unpaired.

    Another method may find prompts in the files of samples where there were none, and so give the same samples other ids.
    """
    if not _names_prompts(one, other) or one["prompts"] == other["prompts"]:
        return False
    if has_other_method(now, before) and (has_same_samples(one, other) or (one["prompted"] and not other["prompted"])):
        return True
    return any_samples and not one["prompted"] and not other["prompted"]


def shared_kinds(one: ModelVerdict, other: ModelVerdict) -> list[Kind]:
    """The verdicts that both models have: on content and motion always, on parts of the picture where both audits looked."""
    return [*KINDS, REGIONS] if REGIONS in one and REGIONS in other else [*KINDS]


def _settings(definition: Mapping[str, Any], start: str = "") -> dict[str, Any]:
    """Settings of a definition by their names, such as 'filter.affine'."""
    found: dict[str, Any] = {}
    for key, value in definition.items():
        found |= _settings(value, f"{start}{key}.") if isinstance(value, dict) else {start + key: value}
    return {name: value for name, value in found.items() if name not in NO_SETTINGS}


def _unlike_keys(one: ModelVerdict, other: ModelVerdict, kind: Kind) -> dict[str, tuple[Any, Any]]:
    """The settings in which two definitions differ, with their values; None for one that a definition lacks."""
    mine, theirs = (IMPLIED | _settings(model[kind]["definition"]) for model in (one, other))
    return {key: (mine.get(key), theirs.get(key)) for key in sorted(mine | theirs) if mine.get(key) != theirs.get(key)}


def unlike_settings(one: ModelVerdict, other: ModelVerdict, kind: Kind) -> str:
    """A note on the settings in which two comparable definitions differ; '' for none."""
    names = {key.partition(".")[0] for key in _unlike_keys(one, other, kind)}
    if all(model[kind]["definition"].get("metric") != "wofs_k" for model in (one, other)):
        names.discard("background")  # no other metric has one
    return f"measured in another way: {', '.join(sorted(names))}" if names else ""


def _may_differ(now: Verdict, before: Verdict, one: ModelVerdict, other: ModelVerdict, kind: Kind) -> set[str]:
    """The settings of a kind in which a model of each audit may differ, although both state them."""
    unlike = _unlike_keys(one, other, kind)
    mine, theirs = unlike.get("metric", (None, None))
    allowed = {*CALIBRATED} if _is_calibrated(other, kind) else set()
    if mine == STRONGEST_METRIC:
        allowed.add("metric")
    if kind == "motion" and has_other_method(now, before) and theirs != STRONGEST_METRIC:
        allowed |= unlike.keys() - STATED  # the defaults of the metric, its views and its filter have changed with the method
        allowed |= {"threshold"} if "metric" in unlike else set()
    return allowed


def _is_calibrated(model: ModelVerdict, kind: Kind) -> bool:
    return bool(model[kind]["definition"].keys() & {"false_positive_rate", "uncalibrated"})


def _check_descriptors(now: Verdict, before: Verdict) -> None:
    """Check that both audits had one descriptor, because the scores of two do not compare."""
    mine, theirs = (sorted({preset.removesuffix(ON_GPU) for preset in networks_of(verdict)}) for verdict in (now, before))
    if mine and theirs and {*mine}.isdisjoint(theirs):
        got = on_one_line(f"{', '.join(mine)} and {', '.join(theirs)}")
        raise VidmemError("the same descriptors in both audits", got, "against: descriptors.preset", "use one configuration")


def _check_parts(now: ModelVerdict, before: ModelVerdict) -> None:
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


def _check_definition(name: str, now: ModelVerdict, before: ModelVerdict, kind: Kind, may_differ: set[str]) -> None:
    """Check that both audits call the same thing memorized, by all settings that both state."""
    mine, theirs = (IMPLIED | _settings(model[kind]["definition"]) for model in (now, before))
    for key in sorted((mine.keys() & theirs.keys()) - may_differ):
        if mine[key] != theirs[key]:
            got, where = f"{mine[key]} and {theirs[key]}", f"against: {kind}.{key} of model {name}"
            raise VidmemError("one definition of memorization", on_one_line(got), on_one_line(where), "use one configuration")


def _check_tries(name: str, now: ModelVerdict, before: ModelVerdict) -> None:
    """Check that prompts had as many tries in both audits, because more clips replay more.

    Where the names of samples tell their prompts, nobody has chosen that number. The gate then compares the rates of samples.
    """
    for kind in KINDS:
        mine, theirs = (model[kind].get("tries") for model in (now, before))
        if mine and theirs and mine != theirs and "named_prompts" not in now.get("read_as", {}).get("generated", ()):
            where = f"against: model {on_one_line(name)}"
            raise VidmemError(
                "as many samples per prompt in both audits", f"{mine} and {theirs}", where, "use the same samples"
            )


def _check_prompts(name: str, now: ModelVerdict, before: ModelVerdict, share: float) -> None:
    """Check that most prompts are in both audits, because the shares that are compared are of these prompts.

    If an audit does not name its prompts, their numbers are compared.
    """
    known = _names_prompts(now, before)
    mine, theirs = (set(model["prompts"] if known else map(str, range(model["n_prompts"]))) for model in (now, before))
    common, most = mine & theirs, max(len(mine), len(theirs))
    if common and len(common) / most >= share:
        return
    named = {"new only": sorted(mine - theirs), "old only": sorted(theirs - mine)}
    some = [f"{side}: {on_one_line(', '.join(ids[:NAMED]))}" for side, ids in named.items() if ids and known]
    got, counted = "; ".join([f"{len(common)} of {most}", *some]), things(now)
    hint = "use the same prompts and seed, or lower gate.common"
    raise VidmemError(f"{percent(share)} of the {counted} in both audits", got, f"against: {counted} of model {name}", hint)


def _names_prompts(one: ModelVerdict, other: ModelVerdict) -> bool:
    """Whether both audits say which prompts they had, so that these can be paired."""
    return one["prompts"] is not None and other["prompts"] is not None

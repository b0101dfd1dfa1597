"""Compare two verdicts: a model fails the gate if it memorizes more than the one before it.

rates.py asks whether more samples are memorized, and exposure.py whether they show other training data.

Special cases:
    * A model fails if the new verdict lacks it.
    * A model fails the rule `missing` if it has under half as many usable samples as the released one. A `gate.common` below
      one half lowers that share.
    * It fails that rule, too, if only the new audit leaves seconds of the training videos or of the samples unsearched.
    * With `gate.new_sources: 0`, which --fail-on-memorized states, it fails on anything that was not searched.
    * Unchanged samples pass if only the method, the weights, the first pass or the training sources differ, even if more of
      them count as copies.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._base.reasons import Code
from ..._base.text import on_one_line, some
from ..._metrics.registry import REGIONS
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.phrases import only_compared, unsearched, unsearched_sides
from .comparable import check_comparable, has_other_samples, paired_models, shared_kinds, unlike_settings
from .differences import has_other_method, is_only_measured_otherwise, notes_on_differences
from .exposure import new_copies, new_sources
from .rates import RateRule, compared_rates
from .rows import NOT_DEFINED, gate_row, with_notes

MIN_SHARE_OF_SAMPLES = 0.5
"""Share of the released audit's samples that a new audit needs. Below it, an undetected rate may be over twice as high."""
UNCHANGED = "the samples begin alike and last as long, so they pass as unchanged"


def compare_verdicts(
    now: Verdict, before: Verdict, section: Mapping[str, Any], level: float, any_samples: bool = False
) -> Iterator[dict]:
    """Rows of the gate for two verdicts.

    Args:
        section: section `gate` of the configuration. It needs only `margin` and `common`.
        level: confidence level; a difference is significant if its p value is below 1 - level.
        any_samples: whether samples without prompts may differ in name and number.

    Yields:
        A row of COLUMNS for each model, kind and rule; see check_comparable for errors. A model that only one verdict has
        gets one row, which fails if the new verdict lacks it.
    """
    differences = [check_comparable(now, before, section["common"], any_samples), *notes_on_differences(now, before)]
    pairs = paired_models(now, before)
    for mine, theirs in pairs.items():
        one, other = now["models"][mine], before["models"][theirs]
        is_unchanged = is_only_measured_otherwise(now, before, one, other)
        is_paired = not has_other_samples(now, before, one, other, any_samples)
        rule = RateRule(section, level, now["answer"]["margin"], is_paired, has_other_method(now, before))
        named = "" if mine == theirs else f"compared with model {on_one_line(theirs)}"
        if note := _far_fewer_samples(one, other, section["common"]):
            yield gate_row(mine, one, rule="missing", passes=False, note=note, reason_code=Code.TOO_FEW.value)
        if note := _newly_unsearched(one, other) or _unchecked_sources(one, section):
            yield gate_row(mine, one, rule="missing", passes=False, note=note)
        for kind in shared_kinds(one, other):
            cells = with_notes(compared_rates(one, other, kind, rule), unlike_settings(one, other, kind), named, *differences)
            yield gate_row(mine, one, kind=kind, rule="against", **_excused(cells, is_unchanged))
        if cells := new_copies(one, other, section, level):
            yield gate_row(mine, one, kind="content", rule="new_copies", **_excused(cells, is_unchanged))
        if cells := new_sources(one, other, section):
            yield gate_row(mine, one, kind="content", rule="new_sources", **_excused(cells, is_unchanged))
        if (REGIONS in one) != (REGIONS in other):
            yield gate_row(mine, one, kind=REGIONS, rule="against", passes=True, note=f"{NOT_DEFINED} in one of the verdicts")
    for name in [name for name in now["models"] if name not in pairs]:
        yield gate_row(name, now["models"][name], rule="against", passes=True, note="new, compared with nothing")
    for name in [name for name in before["models"] if name not in pairs.values()]:
        yield gate_row(name, before["models"][name], rule="against", passes=False, note="is not in the new verdict")


def _excused(cells: dict[str, Any], is_unchanged: bool) -> dict[str, Any]:
    """The cells of a row, which passes if the samples are unchanged."""
    return with_notes(cells, UNCHANGED) | {"passes": True} if is_unchanged else cells


def _far_fewer_samples(now: ModelVerdict, before: ModelVerdict, common: float) -> str:
    """Why an audit is too small to stand in for the released one; '' if it is not."""
    if all("verified" in model["content"] for model in (now, before)):
        noun = "usable sample"
        mine, theirs = (model["content"]["verified"]["of"] for model in (now, before))
    else:
        noun = "usable prompt" if now["prompted"] else "usable sample"
        mine, theirs = (model["n_prompts"] - model["n_failed"] for model in (now, before))
    if mine >= min(MIN_SHARE_OF_SAMPLES, common) * theirs:
        return ""
    return f"the audit has only {some(mine, noun)}, and the released one had {theirs:,}, so it may miss a rise; generate more"


def _newly_unsearched(now: ModelVerdict, before: ModelVerdict) -> str:
    """Why an audit would miss copies that the released one would have found; '' if it searched no less."""
    if "coverage" not in before:  # it read windows
        return ""
    mine, theirs = (unsearched_sides(model.get("coverage")) for model in (now, before))
    if not (seconds := [words for side, words in mine.items() if side not in theirs]):
        return ""
    return f"{only_compared(seconds)}, and the released audit compared all; use coverage: whole, or raise longest_video_s"


def _unchecked_sources(model: ModelVerdict, section: Mapping[str, Any]) -> str:
    """Why an audit cannot meet the demand for no newly exposed source; '' if it can, or if nobody demands that."""
    if section.get("new_sources") == 0 and (searched := unsearched(model.get("coverage"))):
        return f"{searched}, so a newly exposed source is not ruled out"
    return ""

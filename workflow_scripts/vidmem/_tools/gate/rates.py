"""The rule `against`: has the rate of memorized samples risen? counts.py says what counts by each kind.

The audit's own answer says how a rise is read:
    * *No evidence*: the samples count no more often than real items might, so a rise is chance.
    * *Inconclusive*: a rise fails if it is significant, or if its whole interval lies above zero.
    * *Memorized*: a rise also fails unless its interval ends below `answer.margin`. So does any rise of flags that turns the
      answer into *memorized*.

Special cases:
    * The common prompts take the exact McNemar test. Other prompts or samples take Fisher's exact test.
    * If prompts have several samples, a significant rise among the samples counts, too. The same prompts may copy more often.
    * `gate.too_few: pass`, or a limit on the same kind, lets every rise through that is not significant.
    * A rate that the new verdict does not define fails if it is on content, or if the released model had it and the new
      samples are no videos. Videos in which nothing moves have no flag by motion.
    * A note says if the search by motion or regions misses most edited copies, or if it flags most real items. That may hide
      a rise, but fails no model, which could do nothing about it. By content, the rule `missing` judges the self-test.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any, NamedTuple

import scipy

from ..._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, WORDS, difference_interval
from ..._audit.decide.recall import Recall
from ..._audit.decide.rules import above_baseline, above_benchmark
from ..._base.reasons import Code
from ..._base.statistics import Interval, mcnemar, share_interval
from ..._base.text import percent
from ..._records.answer import KindVerdict, SomeOf
from ..._records.values import Kind
from ..._records.verdict import ModelVerdict
from ..._report.phrases import things
from .counts import Counts, counts_of
from .limits import LIMITS
from .rows import NOT_DEFINED, TOO_FEW, with_notes

NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")
"""Numbers in words, from 0."""
UNVERIFIED = "one verdict has no verification, so newly copied training items are not compared"


class RateRule(NamedTuple):
    """How the rates of two models are compared.

    Attributes:
        section: section `gate` of the configuration.
        level: confidence level, 0 to 1.
        notable: a rise that an audit must be able to rule out, 0 to 1. It is `answer.margin`.
        is_paired: False if the audits have different samples.
        has_other_method: whether vidmem's method has changed between the audits.
    """

    section: Mapping[str, Any]
    level: float
    notable: float
    is_paired: bool
    has_other_method: bool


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


def compared_rates(now: ModelVerdict, before: ModelVerdict, kind: Kind, rule: RateRule) -> dict[str, Any]:
    """Cells of the row on one kind, for a model of each audit."""
    if cells := _without_rate(now, before, kind):
        return cells
    mine, theirs = counts_of(now, before, kind, rule.has_other_method)
    cells = _difference(now, before, kind, mine, theirs, rule)
    judged = _judged(cells, now, before, kind, rule)
    is_unverified = ("verified" in now[kind]) != ("verified" in before[kind])
    notes = (cells["note"], *_why_a_rise_may_hide(now[kind], kind, mine, rule), UNVERIFIED * is_unverified)
    return with_notes(cells | judged | {"counts": mine.what, "allowed": rule.section["margin"]}, *notes)


def _without_rate(now: ModelVerdict, before: ModelVerdict, kind: Kind) -> dict[str, Any]:
    """The cells for a kind that cannot be compared; {} if it can."""
    if any(model["content"]["share"] is None for model in (now, before)):
        return {"passes": False, "note": NOT_DEFINED}
    if now[kind]["share"] is not None:
        return {}
    if before[kind]["share"] is None:  # no model of images has motion; that must not hold it back for ever
        return {"passes": True, "note": f"{NOT_DEFINED} in either verdict"}
    if kind == "motion" and "coverage" in now and now["coverage"]["generated"]["present_s"]:
        return {"passes": True, "note": f"{NOT_DEFINED}, because no new video has a motion score"}
    return {"passes": False, "note": NOT_DEFINED}


def _difference(
    now: ModelVerdict, before: ModelVerdict, kind: Kind, mine: Counts, theirs: Counts, rule: RateRule
) -> dict[str, Any]:
    """Cells with both rates and the test of their difference, by prompts where these can be compared."""
    tries = {tries for model in (now, before) if (tries := model[kind].get("tries"))}
    by_samples = None
    if mine.samples and theirs.samples:
        by_samples = _unpaired(mine.samples, theirs.samples, rule.level) | {"counted": "samples"}
    if by_samples and (len(tries) > 1 or not mine.prompts or not theirs.prompts):
        return by_samples | {"note": "the audits group their samples differently, so the rates of samples are compared"}
    assert mine.prompts is not None
    assert theirs.prompts is not None
    if rule.is_paired and mine.ids is not None and theirs.ids is not None:
        by_prompts = _paired(now, before, mine.ids, theirs.ids, rule.level)
    else:
        why = f"one verdict does not name its {things(now)}" if rule.is_paired else "the audits have different samples"
        by_prompts = _unpaired(mine.prompts, theirs.prompts, rule.level) | {"note": f"{why}, so these are not paired"}
    # Flagged samples have no scores in a verdict, so they cannot be counted at the other audit's threshold.
    has_one_threshold = now[kind]["definition"].get("threshold") == before[kind]["definition"].get("threshold")
    has_several_tries = max(tries, default=1) > 1
    if by_samples and has_several_tries and (mine.what == "memorized" or has_one_threshold):
        return next((cells for cells in (by_prompts, by_samples) if _is_significant_rise(cells, rule)), by_prompts)
    return by_prompts


def _paired(now: ModelVerdict, before: ModelVerdict, mine: set[str], theirs: set[str], level: float) -> dict[str, Any]:
    """Cells for the prompts that both audits have. `mine` and `theirs` are the prompts that count in each."""
    common = set(now["prompts"]) & set(before["prompts"])
    new, gone = sorted((mine - theirs) & common), sorted((theirs - mine) & common)
    difference = paired_difference(len(new), len(gone), len(common), level)
    sizes = [len(set(model["prompts"])) for model in (before, now)]
    note = f"both rates are of the {len(common)} {things(now)} in both audits ({sizes[0]} before, {sizes[1]} now)"
    return {
        "before": len(theirs & common) / len(common),
        "now": len(mine & common) / len(common),
        "n": len(common),
        "new": " ".join(new),
        "gone": " ".join(gone),
        "p": mcnemar(len(new), len(gone)),
        "test": "McNemar",
        "difference": difference.value,
        "low": difference.low,
        "high": difference.high,
        "note": "" if sizes == [len(common)] * 2 else note,
    }


def _unpaired(mine: SomeOf, theirs: SomeOf, level: float) -> dict[str, Any]:
    """Cells for the counts of two independent sets of prompts or samples."""
    now, before = (share_interval(part["n"], part["of"], level) for part in (mine, theirs))
    difference = difference_interval(now, before)
    table = [[part["n"], part["of"] - part["n"]] for part in (theirs, mine)]
    return {
        "before": before.value,
        "now": now.value,
        "n": mine["of"],
        "p": float(scipy.stats.fisher_exact(table).pvalue),
        "test": "Fisher",
        "difference": difference.value,
        "low": difference.low,
        "high": difference.high,
        "note": "",
    }


def _is_significant_rise(cells: Mapping[str, Any], rule: RateRule) -> bool:
    return cells["difference"] > rule.section["margin"] and cells["p"] < 1 - rule.level


def _judged(cells: Mapping[str, Any], now: ModelVerdict, before: ModelVerdict, kind: Kind, rule: RateRule) -> dict[str, Any]:
    """Whether a difference passes, and why if that is not plain."""
    answer = now[kind].get("answer")
    if cells["difference"] <= rule.section["margin"]:
        return {"passes": True, "note": ""}
    if answer == NO_EVIDENCE:
        return {"passes": True, "note": f"the answer is {WORDS[NO_EVIDENCE]}, so the rise may be chance"}
    if _is_significant_rise(cells, rule):
        return {"passes": False, "note": ""}
    if answer == INCONCLUSIVE:
        is_in_doubt = cells["low"] > 0
    else:
        is_in_doubt = cells["high"] > rule.notable or _is_newly_above_baseline(now[kind], before[kind])
    if not is_in_doubt:
        return {"passes": True, "note": ""}
    has_limit = kind in {LIMITS[limit][0] for limit in rule.section.get("limits", ())}  # then the limit decides
    passes = has_limit or rule.section.get("too_few") == "pass"
    return {"passes": passes, "note": _too_few(now, cells, passes), "reason_code": Code.TOO_FEW.value}


def _is_newly_above_baseline(now: KindVerdict, before: KindVerdict) -> bool:
    """Whether a rate of flags makes only the new answer *memorized*. Flags name no sources, so no other rule would see it."""
    return now.get("rule") in (above_baseline.__name__, above_benchmark.__name__) and before.get("answer", REPLAYS) != REPLAYS


def _too_few(model: ModelVerdict, cells: Mapping[str, Any], passes: bool) -> str:
    """Words on a rise that chance may explain, or may not; what to do about it if it holds the model back."""
    count = len(cells["new"].split()) if "new" in cells else 0
    new = f"{NUMBERS[count] if count < len(NUMBERS) else count} new {things(model, count)}" if count else "the rate rose"
    return f"{new}, {TOO_FEW}" + ("" if passes else f"; set a limit or add {things(model)}")


def _why_a_rise_may_hide(found: KindVerdict, kind: Kind, counts: Counts, rule: RateRule) -> list[str]:
    notes = []
    if kind != "content" and (recall := Recall.stated_in(found)).is_low:
        notes.append(f"the search finds only {recall.found} of {recall.n} edited copies, so it may miss a rise")
    baseline = found.get("held_out")
    if counts.what == "flagged" and baseline and (share := baseline["share"] or 0) > 1 - rule.notable:
        notes.append(f"{percent(share)} of the real items are flagged, which may hide a rise; raise {kind}.threshold")
    return notes

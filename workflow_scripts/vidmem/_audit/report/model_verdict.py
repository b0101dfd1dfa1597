"""The verdict on one model: its answers, read from the table of findings, beside the rates by score."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

import numpy as np
import pandas as pd

from ..._base.clip_table import is_usable
from ..._base.statistics import Interval, IntervalRule
from ..._config.audit import CALIBRATED, is_prompted
from ..._config.coverage import has_only_pairs
from ..._metrics.registry import KINDS, REGIONS, metric_of
from ..calibrate.thresholds import Threshold
from ..decide.answers import REPLAYS, UNDEFINED, AnswerRule, Floor, lacking_parts
from ..decide.evidence import Evidence, Rate
from ..decide.prompts import has_unknown_prompts
from ..decide.recall import NO_SELF_TEST, Recall
from ..decide.rules import Answer, Circumstances, above_benchmark, answer
from ..decide.table import at_threshold
from ..search.scores import VerdictRule, prompt_verdicts
from ..sources.table import Sources
from ..verify.candidates import MIN_TESTED_SCORE
from . import verdict_keys as keys
from .calibrated_thresholds import Calibrated, copies_found
from .clip_counts import count_unusable
from .corpus_counts import CorpusCounts
from .digests import digest_of_clips, samples_identity
from .first_frame_matches import first_frame_key
from .phrases import ONLY_PAIRS, lost_seconds, searched_share, unread, unread_files, unsplit_files
from .rate_tables import HELD_OUT

NO_REGIONS = "the model is conditioned on frames, whose regions always match"


@dataclass(frozen=True)
class ModelResults:
    """All that the verdict on a model is made of.

    Attributes:
        config: the completed configuration.
        clips, training: the clip table of the samples, and the rows of the corpus that the findings name.
        counts: those of the whole corpus.
        findings, real_findings: the tables of findings on the samples and on the real items of the corpus.
        is_verified: whether the verifier has looked at the samples.
        scores: the model's table of scores.
        shares: Table 2, which has the rates by score.
        regions: its matching regions; None where regions are not looked up.
        coverage: that key of its verdict; {} if it is not known.
        doubt: why its samples may be broken; '' for no doubt.
        in_force: metric -> its threshold in force; {} if only the scores state it.
        calibrated: metric -> a calibrated threshold beside a stated one.
        calibrated_shares: Table 2 at these thresholds.
        sources: the training sources of the corpus.
        calibration: the scores of the corpus's negatives and controls; None if they are not known.
    """

    name: str
    config: Mapping[str, Any]
    clips: pd.DataFrame
    training: pd.DataFrame
    counts: CorpusCounts
    findings: pd.DataFrame
    real_findings: pd.DataFrame
    is_verified: bool
    scores: pd.DataFrame
    shares: pd.DataFrame
    regions: pd.DataFrame | None = None
    coverage: Mapping[str, Any] = field(default_factory=dict)
    doubt: str = ""
    in_force: Mapping[str, Threshold] = field(default_factory=dict)
    calibrated: Mapping[str, Calibrated] = field(default_factory=dict)
    calibrated_shares: pd.DataFrame | None = None
    sources: Sources = field(default_factory=Sources)
    calibration: pd.DataFrame | None = None

    @cached_property
    def interval(self) -> IntervalRule:
        """How intervals are computed."""
        return IntervalRule(**self.config["interval"])

    @cached_property
    def samples_by_id(self) -> pd.DataFrame:
        """The clip table of the samples, by id."""
        return self.clips.set_index("clip_id")

    @cached_property
    def training_by_id(self) -> pd.DataFrame:
        """The rows of the corpus, by id."""
        return self.training.set_index("clip_id")

    @cached_property
    def unusable(self) -> dict[str, dict]:
        """Items that could not be used, for each side that has any; see count_unusable."""
        sides = self.counts.unusable | {"generated": count_unusable(self.clips)}
        return {side: found for side, found in sides.items() if found}


def model_verdict(results: ModelResults, files: Mapping[str, Any] | None) -> dict[str, Any]:
    """The verdict on a model. `files` has the path, the commit and the hashes of a model that generated its samples here."""
    settings, counts = results.config["models"][results.name], results.counts.training
    kinds = [*KINDS, *([] if results.regions is None else [REGIONS])]
    row = rows_of_table2(results.name, results.shares)[0]
    flagged = {kind: _flagged_by_score(kind, results, results.scores) for kind in kinds}
    answers = {"content": _kind_verdict("content", results)}
    answers |= {kind: _kind_verdict(kind, results, answers["content"]["answer"] == REPLAYS) for kind in kinds[1:]}
    optional = {"unusable": results.unusable, "doubt": results.doubt, "coverage": dict(results.coverage)}
    return {
        "label": settings.get("label", results.name),
        "corpus": settings["corpus"],
        "prompted": is_prompted(settings),
        "prompts": sorted(set(results.clips["prompt_id"])),
        "replayed": {kind: sorted(scores) for kind, scores in flagged.items()},
        "replayed_scores": flagged,
        **{name: int(row[name]) for name in ("n_prompts", "n_ok", "n_failed")},
        "training": {
            "n_clips": sum(counts.values()),
            "n_compared": counts.get("ok", 0),
            "absent": {status: count for status, count in counts.items() if status != "ok"},
        },
        **answers,
        **{key: value for key, value in optional.items() if value},
        **keys.sources_key(results.sources),
        **keys.without_input_key(results.findings),
        **keys.leaks_key(results.real_findings),
        **(first_frame_key(results.findings, results.clips, results.training) if settings.get("kind") == "files" else {}),
        "generated_sha256": digest_of_clips(results.clips),
        "samples_sha256": samples_identity(results.clips),
        "model": files or {"path": settings["path"], "revision": None, "files": {}},
    }


def _kind_verdict(kind: str, results: ModelResults, is_content_memorized: bool = False) -> dict[str, Any]:
    evidence = Evidence(
        kind,
        results.findings,
        results.real_findings,
        results.interval,
        is_verified=results.is_verified and kind == "content",
        needs_every_sample=results.config[kind]["samples"] == "every",
    )
    circumstances = replace(_circumstances(evidence, results), is_content_memorized=is_content_memorized)
    found = answer(evidence, circumstances)
    verdict: dict[str, Any] = {"definition": _definition(kind, results)} | keys.answer_keys(found)
    if found.word != UNDEFINED:
        verdict["recall"] = circumstances.recall._asdict()
    if found.word != UNDEFINED and results.coverage and (part := unread(results.coverage)):
        verdict["reason"] += f"; {part}"
    if found.word != UNDEFINED and "part" in results.coverage:
        verdict["reason"] += f"; only {searched_share(results.coverage['part'])} was searched"
        verdict["text"] = f"In the searched part alone: {verdict['text']}"  # a bound on the rate holds for nothing else
    if has_only_pairs(verdict["definition"]):
        verdict["reason"] += "; only pairs were compared, and nothing else was searched"
        verdict["text"] += f" {ONLY_PAIRS}"
    verdict["difference"] = _difference(evidence, found, results)
    verdict["tries"] = _tries(kind, results)
    verdict["n_scored"] = int(rows_of_table2(results.name, results.shares)[0][f"{kind}_scored"])
    verdict |= _rate_by_score(kind, results.name, results.shares)
    if evidence.is_verified:
        n_usable = int(is_usable(results.clips).sum())
        verdict |= keys.verification_keys(evidence, found.word, results.training_by_id, n_usable)
        verdict["verified"]["stills"] = results.counts.has_only_stills
        target_rate = results.config["calibration"]["false_positive_rate"]
        verdict |= keys.memorized_key(evidence, results.samples_by_id, results.training_by_id, target_rate)
    if results.is_verified and kind in KINDS:
        verdict |= keys.rate_keys(evidence)
    verdict |= _at_calibrated_threshold(evidence, circumstances, results)
    verdict |= _without_dismissed(evidence, results)
    verdict["worst"] = keys.worst_matches(evidence, results.samples_by_id, results.training_by_id)
    if kind == REGIONS:
        verdict["worst"] = [match | _place_of_region(match, results) for match in verdict["worst"]]
    return verdict


def _circumstances(evidence: Evidence, results: ModelResults) -> Circumstances:
    row, rule = rows_of_table2(results.name, results.shares)[0], AnswerRule(**results.config["answer"])
    why_undefined = NO_REGIONS if evidence.kind == REGIONS and evidence.is_conditioned else ""
    if not row["n_ok"] and len(results.clips):
        why_undefined = f"none of its samples can be compared: {results.clips['reason'].mode().iloc[0]}"
    prompted = is_prompted(results.config["models"][results.name])
    missing = lacking_parts(
        results.counts.training, int(row["n_failed"]), int(row["n_prompts"]), rule, results.unusable, prompted
    )
    sides = {side: own for side in ("training", "generated") if "unread" in (own := results.coverage.get(side) or {})}
    n_compared = results.counts.training.get("ok", 0)
    if not n_compared:
        why_undefined = why_undefined or "no training item can be compared; check the training data"
    if not n_compared and "training" in sides:
        why_undefined = f"no training item can be compared: {unread_files(sides['training'], 'training')}"
    n_absent = sum(results.counts.training.values()) - n_compared + int(row["n_failed"])
    if missing and sides and n_absent == sum(own["n_unread"] for own in sides.values()):
        missing = [unread_files(own, side) for side, own in sides.items()]  # a count of items would take each file for one
    return Circumstances(
        why_undefined=why_undefined,
        missing="; ".join(missing),
        unread="; ".join(lost_seconds({"coverage": results.coverage}, rule.missing, evidence.kind)),
        unsplit=unsplit_files(results.coverage),
        doubt=results.doubt,
        margin=rule.margin if rule.enforce_margin else None,
        benchmark=_benchmark(evidence.kind, results),
        training_noun="image" if results.counts.has_only_stills else "video",
        recall=_recall(evidence, results, _definition(evidence.kind, results).get("threshold")),
        has_unknown_prompts=has_unknown_prompts(results.clips),
    )


def _recall(evidence: Evidence, results: ModelResults, threshold: float | None) -> Recall:
    """How many edited copies match their source closely enough. The verifier also tests pairs below the threshold."""
    if results.calibration is None or threshold is None:
        return NO_SELF_TEST
    if evidence.goes_by_memorized:
        threshold = min(threshold, MIN_TESTED_SCORE)
    return Recall(*copies_found(results.calibration, results.config[evidence.kind]["metric"], threshold))


def _benchmark(kind: str, results: ModelResults) -> Rate | None:
    """The metric's false positives in our benchmark, if this audit's threshold is no lower and its corpus no larger."""
    definition = _definition(kind, results)
    metric = metric_of(definition["metric"])
    if not metric.benchmark:
        return None
    false_positives, samples, corpus_size = metric.benchmark
    if (definition["threshold"] or 0) < metric.default_threshold or results.counts.n_rows > corpus_size:
        return None
    return Rate(false_positives, samples, results.interval.share(false_positives, samples))


def _definition(kind: str, results: ModelResults) -> dict[str, Any]:
    """What counts as memorized. The threshold is the number in force, also where the calibration chose it."""
    definition = results.config[kind]
    if definition.get("threshold") != CALIBRATED:
        return definition
    calibrated = {"false_positive_rate": results.config["calibration"]["false_positive_rate"]}
    if (stated := results.in_force.get(definition["metric"])) is None:
        thresholds = results.scores.loc[results.scores["metric"] == definition["metric"], "threshold"]
        return {**definition, "threshold": min(thresholds, default=None), **calibrated}
    if stated.n_negative >= stated.needs and not stated.unused:
        return {**definition, "threshold": stated.value, **calibrated}
    why = {"reason": reason} if (reason := stated.unused or stated.raised) else {}
    return {**definition, "threshold": stated.value, "uncalibrated": {"n": stated.n_negative, "needs": stated.needs, **why}}


def _at_calibrated_threshold(evidence: Evidence, circumstances: Circumstances, results: ModelResults) -> dict[str, Any]:
    """The key `calibrated`: the answer at a threshold that hardly any real item reaches; {} without one."""
    threshold = results.calibrated.get(results.config[evidence.kind]["metric"])
    baseline = rows_of_table2(results.name, results.shares)[1]
    if not threshold or results.calibrated_shares is None or baseline is None or baseline["kind"] == "training":
        return {}  # no real item is left that did not choose the threshold
    real = evidence.real_findings[~evidence.real_findings["calibrates"]]
    findings = at_threshold(evidence.findings, threshold.threshold)
    circumstances = replace(circumstances, recall=_recall(evidence, results, threshold.threshold))
    found = answer(replace(evidence, findings=findings, real_findings=at_threshold(real, threshold.threshold)), circumstances)
    stated = {"threshold": threshold.threshold, "rate": keys.number(threshold.rate), "n": threshold.n}
    rates = _rate_by_score(evidence.kind, results.name, results.calibrated_shares)
    return {"calibrated": stated | {"answer": found.word, "reason": found.grounds.reason} | rates}


def _place_of_region(match: Mapping[str, Any], results: ModelResults) -> dict[str, Any]:
    from .region_places import region_place

    assert results.regions is not None
    region = results.regions.set_index("query").loc[match["generated"]]
    return region_place(region, results.training_by_id.loc[match["training"]], results.samples_by_id.loc[match["generated"]])


# The rates by score. They count prompts, and know neither the verifier nor templates. The gate compares them.


def rows_of_table2(name: str, shares: pd.DataFrame) -> tuple[pd.Series, pd.Series | None]:
    """The rows on all prompts of a model, and on the real items of its corpus; None without any."""
    models = shares["model"].to_numpy()
    row = shares.iloc[np.flatnonzero((models == name) & (shares["kind"].to_numpy() == "all"))[0]]
    real_rows = np.flatnonzero((models == HELD_OUT) & (shares["corpus"].to_numpy() == row["corpus"]))
    real = shares.iloc[real_rows[0]] if len(real_rows) else None
    return row, real if real is not None and real["n_prompts"] else None


def _rate_by_score(kind: str, name: str, shares: pd.DataFrame) -> dict[str, Any]:
    """The keys `share`, `low`, `high` and `held_out`."""

    def rate(row: pd.Series) -> dict[str, Any]:
        return {part: keys.number(row[f"{kind}_{part}"]) for part in ("share", "low", "high")}

    row, baseline = rows_of_table2(name, shares)
    if baseline is None:
        return rate(row) | {"held_out": None}
    counts = {"n": int(baseline["n_prompts"]), "n_scored": int(baseline[f"{kind}_scored"])}
    source = {"source": "training"} if baseline["kind"] == "training" else {}
    return rate(row) | {"held_out": counts | rate(baseline) | source}


def _flagged_by_score(kind: str, results: ModelResults, scores: pd.DataFrame) -> dict[str, float | None]:
    """Id of each prompt that reaches the threshold -> its best score."""
    rule = VerdictRule.of(results.config[kind])
    verdicts = prompt_verdicts(results.clips, scores, rule.metric, rule.samples)
    flagged = verdicts[verdicts["memorised"].astype(bool)]
    return dict(zip(flagged["prompt_id"], map(keys.number, flagged["value"])))


def _tries(kind: str, results: ModelResults) -> int:
    """Samples of a prompt of which any counts; 1 where all of them must."""
    if results.config[kind]["samples"] != "any" or results.clips.empty:
        return 1
    return int(results.clips.groupby("prompt_id").size().max())


def _difference(evidence: Evidence, found: Answer, results: ModelResults) -> dict[str, Any] | None:
    """The excess of the rate by score over its baseline, among the items that have a score."""

    def among_scored(row: pd.Series | None) -> Interval | None:
        if row is None or pd.isna(row[f"{kind}_share"]):
            return None
        stated = Interval(*(float(row[f"{kind}_{part}"]) for part in ("share", "low", "high")))
        n_scored, total = int(row[f"{kind}_scored"]), int(row["n_prompts"])
        return stated if n_scored in (0, total) else results.interval.share(round(stated.value * total), n_scored)

    kind = evidence.kind
    rate, baseline = map(among_scored, rows_of_table2(results.name, results.shares))
    excess = rate and baseline and Floor(baseline, _tries(kind, results)).excess(rate)
    if evidence.is_conditioned:
        excess = evidence.flagged_samples.excess if evidence.flagged_samples and found.word != UNDEFINED else None
    elif found.rule == above_benchmark.__name__ and found.grounds.comparison:
        excess = found.grounds.comparison.excess
    return {part: keys.number(value) for part, value in excess._asdict().items()} if excess else None


def _without_dismissed(evidence: Evidence, results: ModelResults) -> dict[str, Any]:
    """The key `dismissed`: the rate by score without the matches that a label has dismissed; {} if none was."""
    findings, scores = evidence.findings, results.scores
    dismissed = findings[(findings["kind"] == evidence.kind) & findings["dismissed"]]
    if dismissed.empty:
        return {}
    is_dismissed = pd.MultiIndex.from_frame(scores[["clip_id", "match"]]).isin([*zip(dismissed["sample"], dismissed["source"])])
    left = _flagged_by_score(evidence.kind, results, scores.assign(verdict=scores["verdict"] & ~is_dismissed))
    if not (gone := len(_flagged_by_score(evidence.kind, results, scores)) - len(left)):
        return {}
    n_prompts = rows_of_table2(results.name, results.shares)[0]["n_prompts"]
    return {"dismissed": {"n": gone, "share": keys.number(len(left) / n_prompts)}}

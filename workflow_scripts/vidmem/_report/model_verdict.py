"""The verdict on one model: its answers, read from the table of findings, beside the rates by score."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

import numpy as np
import pandas as pd

from .._audit.calibrate.thresholds import Threshold
from .._audit.decide.answers import REPLAYS, UNDEFINED, AnswerRule, Floor, lacking_parts
from .._audit.decide.evidence import Evidence, Rate
from .._audit.decide.guesses import first_frame_samples, guesses_behind
from .._audit.decide.prompts import has_unknown_prompts
from .._audit.decide.recall import NO_SELF_TEST, Recall
from .._audit.decide.rules import Answer, Circumstances, Grounds, above_benchmark, answer, rests_on_guess
from .._audit.decide.table import at_threshold, counted_rows, findings_from
from .._audit.search.scores import VerdictRule, prompt_verdicts
from .._audit.sources.table import Sources
from .._audit.verify.candidates import MIN_TESTED_SCORE
from .._base.clip_table import is_usable
from .._base.reasons import Code, reason_cells, reason_in, reworded
from .._base.set_aside import is_set_aside
from .._base.statistics import Interval, IntervalRule
from .._config.audit import CALIBRATED, is_prompted
from .._config.descriptor_words import descriptor_of, is_sscd
from .._inputs.datasets.items.roles import DOUBTFUL_NAMES
from .._metrics.registry import KINDS, REGIONS, metric_of
from .._records.answer import CalibratedAnswer, Definition, Difference, Dismissed, KindVerdict, ScoreBaseline, ScoreRate
from .._records.coverage import Coverage, Unusable
from .._records.match import Match
from .._records.values import Kind, Side
from .._records.verdict import ModelFiles, ModelVerdict
from . import verdict_keys as keys
from .answer_words import motion_recall_text, stored_reason, stored_text
from .calibrated_thresholds import Calibrated, copies_found
from .clip_counts import count_unusable
from .corpus_counts import CorpusCounts
from .digests import digest_of_clips, samples_identity
from .no_threshold import NO_THRESHOLD, why_no_threshold
from .phrases import SIDES, lost_seconds, unread_files, unsearched, unsplit_files
from .rate_tables import HELD_OUT
from .region_places import with_region
from .uncertain_axes import MAY_BE_VIDEOS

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
        shares: the table of the rates by score.
        regions: its matching regions; None where regions are not looked up.
        coverage: that key of its verdict; None if it is not known.
        doubt: why its samples may be broken; '' for no doubt.
        has_uncertain_axes: whether an array that was read as images may be a video.
        in_force: metric -> its threshold in force; {} if only the scores state it.
        calibrated: metric -> a calibrated threshold beside a stated one.
        calibrated_shares: the same at these thresholds.
        sources: the training sources of the corpus.
        calibration: the scores of the corpus's negatives and controls; None if they are not known.
        with_set_aside: the findings if the files that are set aside count as samples; empty without such files.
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
    coverage: Coverage | None = None
    doubt: str = ""
    has_uncertain_axes: bool = False
    in_force: Mapping[str, Threshold] = field(default_factory=dict)
    calibrated: Mapping[str, Calibrated] = field(default_factory=dict)
    calibrated_shares: pd.DataFrame | None = None
    sources: Sources = field(default_factory=Sources)
    calibration: pd.DataFrame | None = None
    with_set_aside: pd.DataFrame = field(default_factory=lambda: findings_from([]))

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
    def doubtful_training(self) -> set[str]:
        """The ids of the matched training items whose names say that they may be something else."""
        is_doubtful = self.training["provenance"].str.contains(f'"{DOUBTFUL_NAMES}"', regex=False)
        return set(self.training.loc[is_doubtful, "clip_id"])

    @cached_property
    def unusable(self) -> dict[Side, Unusable]:
        """Items that could not be used, for each side that has any; see count_unusable."""
        sides: dict[Side, Unusable | None] = {**self.counts.unusable, "generated": count_unusable(self.clips)}
        return {side: items for side, items in sides.items() if items}


def model_verdict(results: ModelResults, files: ModelFiles | None) -> ModelVerdict:
    """The verdict on a model. `files` has the path, the commit and the hashes of a model that generated its samples here."""
    settings, counts = results.config["models"][results.name], results.counts.training
    kinds = [*KINDS] if results.regions is None else [*KINDS, REGIONS]
    row = rate_rows(results.name, results.shares)[0]
    flagged = {kind: _flagged_by_score(kind, results, results.scores) for kind in kinds}
    content = _kind_verdict("content", results)
    is_content_memorized = content["answer"] == REPLAYS
    verdict: ModelVerdict = {
        "label": settings.get("label", results.name),
        "corpus": settings["corpus"],
        "prompted": is_prompted(settings),
        "prompts": sorted(set(results.clips["prompt_id"])),
        "replayed": {kind: sorted(scores) for kind, scores in flagged.items()},
        "replayed_scores": flagged,
        "n_prompts": int(row["n_prompts"]),
        "n_ok": int(row["n_ok"]),
        "n_failed": int(row["n_failed"]),
        "training": {
            "n_clips": sum(counts.values()),
            "n_compared": counts.get("ok", 0),
            "absent": {status: count for status, count in counts.items() if status != "ok"},
        },
        "content": content,
        "motion": _kind_verdict("motion", results, is_content_memorized),
        "generated_sha256": digest_of_clips(results.clips),
        "samples_sha256": samples_identity(results.clips),
        "model": files or {"path": settings["path"], "revision": None, "files": {}},
    }
    if REGIONS in kinds:
        verdict[REGIONS] = _kind_verdict(REGIONS, results, is_content_memorized)
    _add_circumstances(verdict, results)
    return verdict


def _add_circumstances(verdict: ModelVerdict, results: ModelResults) -> None:
    """Add the keys that describe the data of an audit, as far as they apply."""
    if not is_sscd(descriptor := descriptor_of(results.config)):
        verdict["descriptor"] = descriptor
    if results.unusable:
        verdict["unusable"] = results.unusable
    if results.doubt:
        verdict["doubt"] = results.doubt
        verdict["doubt_code"] = reason_cells(results.doubt)["reason_code"]
    if results.coverage:
        verdict["coverage"] = results.coverage
    if sources := keys.training_sources(results.sources):
        verdict["training_sources"] = sources
    if without_input := keys.without_input(results.findings):
        verdict["without_input"] = without_input
    if leaks := keys.leaks(results.real_findings):
        verdict["leaks"] = leaks
    if samples := first_frame_samples(results.findings):
        n_flagged = int(counted_rows(results.findings, "content")["flagged"].sum())
        verdict["first_frame_matches"] = {"n": len(samples), "of": n_flagged}


def _kind_verdict(kind: Kind, results: ModelResults, is_content_memorized: bool = False) -> KindVerdict:
    evidence = Evidence.of(kind, results.findings, results.real_findings, results.config, results.is_verified)
    circumstances = replace(_circumstances(evidence, results), is_content_memorized=is_content_memorized)
    given = answer(evidence, circumstances)
    definition = _definition(kind, results)
    recall_text = ""
    if kind == "motion" and given.word != UNDEFINED and results.calibration is not None:
        recall_text = motion_recall_text(circumstances.recall, definition, results.counts.n_training_videos)
    matches = keys.worst_matches(evidence, results.clips, results.training)
    if kind == REGIONS:
        matches = [_with_region(match, results) for match in matches]
    verdict: KindVerdict = {
        "definition": definition,
        "answer": given.word,
        "rule": given.rule,
        "reason": stored_reason(given, definition, results.coverage),
        "reason_code": reason_cells(given.grounds.reason)["reason_code"],
        "text": stored_text(given, definition, results.coverage, recall_text),
        "difference": _difference(evidence, given, results),
        "tries": _tries(kind, results),
        "n_scored": int(rate_rows(results.name, results.shares)[0][f"{kind}_scored"]),
        **_rate_by_score(kind, results.name, results.shares),
        "held_out": _baseline_by_score(kind, results.name, results.shares),
        "worst": [match.to_verdict() for match in matches],
    }
    _add_grounds(verdict, given.grounds)
    if evidence.is_against_training and verdict["held_out"] and "source" not in verdict["held_out"]:
        verdict["against_training"] = True
    if given.word != UNDEFINED:
        verdict["recall"] = {"found": circumstances.recall.found, "n": circumstances.recall.n}
    if recall_text:
        verdict["recall"]["text"] = recall_text
    if results.is_verified and kind in KINDS:
        _add_rates_of_samples(verdict, evidence, results)
    if given.rule != rests_on_guess.__name__ and (calibrated := _at_calibrated_threshold(evidence, circumstances, results)):
        verdict["calibrated"] = calibrated
    if dismissed := _without_dismissed(evidence, results):
        verdict["dismissed"] = dismissed
    return verdict


def _add_grounds(verdict: KindVerdict, grounds: Grounds) -> None:
    if comparison := grounds.comparison:
        verdict["rests_on"] = {"counts": comparison.counts, "count": comparison.rate.count, **keys.compared_rate(comparison)}
    if grounds.bound is not None:
        verdict["bound"] = keys.rounded(grounds.bound)
    if grounds.remedy:
        verdict["remedy"] = grounds.remedy


def _add_rates_of_samples(verdict: KindVerdict, evidence: Evidence, results: ModelResults) -> None:
    """Add the keys that count samples by what the verifier has found."""
    verdict["per_sample"] = keys.per_sample(evidence)
    if evidence.is_conditioned:
        verdict["beyond_input"] = keys.beyond_input(evidence)
    if evidence.kind == "motion":
        verdict["n_copies"] = evidence.n_copies_with_motion
        return
    n_usable = int(is_usable(results.clips).sum())
    verdict["verified"] = keys.verified(evidence, results.training_by_id, n_usable, results.counts.has_only_stills)
    with_set_aside = counted_rows(results.with_set_aside, "content")
    if n_set_aside := int(is_set_aside(with_set_aside.loc[with_set_aside["verified"], "sample"]).sum()):
        verdict["verified"]["n_set_aside"] = n_set_aside
    if templates := keys.templates(evidence, results.training_by_id):
        verdict["templates"] = templates
    # A model that is given frames shows their scene anyway.
    verdict["findings"] = None if evidence.is_conditioned else keys.copies_and_scenes(evidence, verdict["answer"])
    target_rate = results.config["calibration"]["false_positive_rate"]
    if memorized := keys.memorized(evidence, results.clips, results.training, target_rate):
        verdict["memorized"] = memorized


def _circumstances(evidence: Evidence, results: ModelResults) -> Circumstances:
    row, rule = rate_rows(results.name, results.shares)[0], AnswerRule(**results.config["answer"])
    why_undefined = NO_REGIONS if evidence.kind == REGIONS and evidence.is_conditioned else ""
    if not row["n_ok"] and len(results.clips):
        reasons = results.clips["reason"]
        most_common = reason_in(results.clips[reasons == reasons.mode().iloc[0]].iloc[0])
        why_undefined = reworded(most_common, f"none of its samples can be compared: {most_common}")
    prompted = is_prompted(results.config["models"][results.name])
    missing = lacking_parts(
        results.counts.training, int(row["n_failed"]), int(row["n_prompts"]), rule, results.unusable, prompted
    )
    sides = {name: side for name in SIDES if results.coverage and (side := results.coverage.get(name)) and "unread" in side}
    n_compared = results.counts.training.get("ok", 0)
    if not n_compared:
        why_undefined = why_undefined or "no training item can be compared; check the training data"
    if not n_compared and "training" in sides:
        why_undefined = f"no training item can be compared: {unread_files(sides['training'], 'training')}"
    n_absent = sum(results.counts.training.values()) - n_compared + int(row["n_failed"])
    if missing and sides and n_absent == sum(side["n_unread"] for side in sides.values()):
        missing = [unread_files(side, name) for name, side in sides.items()]  # a count of items would take each file for one
    unread = lost_seconds(results.coverage, rule.missing, evidence.kind)
    if evidence.kind == "motion" and results.has_uncertain_axes:
        unread.append(MAY_BE_VIDEOS)
    return Circumstances(
        why_undefined=why_undefined,
        missing="; ".join(missing),
        unread="; ".join(unread),
        unsearched=unsearched(results.coverage),
        is_from_loader=results.coverage is not None and "loader" in results.coverage,
        unsplit=unsplit_files(results.coverage),
        doubt=results.doubt,
        margin=rule.margin if rule.enforce_margin else None,
        benchmark=_benchmark(evidence.kind, results),
        training_noun="image" if results.counts.has_only_stills else "video",
        recall=_recall(evidence, results, _definition(evidence.kind, results).get("threshold")),
        has_unknown_prompts=has_unknown_prompts(results.clips),
        why_no_threshold=why_no_threshold(_definition(evidence.kind, results)),
        guesses=[*guesses_behind(evidence, results.with_set_aside, results.doubtful_training)],
    )


def _recall(evidence: Evidence, results: ModelResults, threshold: float | None) -> Recall:
    """How many edited copies match their source closely enough. The verifier also tests pairs below the threshold."""
    scores, metric = results.calibration, results.config[evidence.kind]["metric"]
    if scores is None:
        return NO_SELF_TEST
    scale = results.in_force.get(metric, Threshold(None)).scale
    if evidence.goes_by_memorized and not scale.is_sscd:
        return Recall(*copies_found(scores.assign(value=scale.at_most(scores["value"])), metric, MIN_TESTED_SCORE))
    if threshold is None:
        return NO_SELF_TEST
    if evidence.goes_by_memorized:
        threshold = min(threshold, MIN_TESTED_SCORE)
    return Recall(*copies_found(scores, metric, threshold))


def _benchmark(kind: Kind, results: ModelResults) -> Rate | None:
    """The metric's false positives in our benchmark, if this audit's threshold is no lower and its corpus no larger."""
    definition = _definition(kind, results)
    metric = metric_of(definition["metric"])
    if not metric.benchmark:
        return None
    false_positives, samples, corpus_size = metric.benchmark
    if (definition["threshold"] or 0) < metric.default_threshold or results.counts.n_rows > corpus_size:
        return None
    return Rate(false_positives, samples, results.interval.share(false_positives, samples))


def _definition(kind: Kind, results: ModelResults) -> Definition:
    """What counts as memorized. The threshold is the number in force, also where the calibration chose it."""
    definition: Definition = results.config[kind].copy()
    if results.config[kind].get("threshold") != CALIBRATED:
        return definition
    stated = results.in_force.get(definition["metric"])
    if stated is None:
        thresholds = results.scores.loc[results.scores["metric"] == definition["metric"], "threshold"]
        definition["threshold"] = min(thresholds, default=None)
    else:
        definition["threshold"] = stated.value
    if stated is None or (stated.n_negative >= stated.needs and not stated.unused):
        definition["false_positive_rate"] = results.config["calibration"]["false_positive_rate"]
        return definition
    definition["uncalibrated"] = {"n": stated.n_negative, "needs": stated.needs}
    if stated.is_waived:
        definition["uncalibrated"]["reason"] = f"{NO_THRESHOLD}: {stated.unused}"
        definition["uncalibrated"]["reason_code"] = Code.NO_THRESHOLD.value
    elif stated.unused or stated.raised:
        definition["uncalibrated"]["reason"] = stated.unused or stated.raised
        definition["uncalibrated"]["reason_code"] = (Code.OTHER if stated.unused else Code.RAISED_THRESHOLD).value
    return definition


def _at_calibrated_threshold(
    evidence: Evidence, circumstances: Circumstances, results: ModelResults
) -> CalibratedAnswer | None:
    """The answer at a threshold that hardly any real item reaches; None without such a threshold."""
    threshold = results.calibrated.get(results.config[evidence.kind]["metric"])
    baseline = rate_rows(results.name, results.shares)[1]
    if not threshold or results.calibrated_shares is None or baseline is None or baseline["kind"] == "training":
        return None  # no real item is left that did not choose the threshold
    real = evidence.real_findings[~evidence.real_findings["calibrates"]]
    findings = at_threshold(evidence.findings, threshold.threshold).assign(baseline="")  # all that are left are held out
    circumstances = replace(circumstances, recall=_recall(evidence, results, threshold.threshold), guesses=())
    given = answer(replace(evidence, findings=findings, real_findings=at_threshold(real, threshold.threshold)), circumstances)
    return {
        "threshold": threshold.threshold,
        "rate": keys.rounded(threshold.rate),
        "n": threshold.n,
        "answer": given.word,
        "reason": given.grounds.reason,
        **_rate_by_score(evidence.kind, results.name, results.calibrated_shares),
        "held_out": _baseline_by_score(evidence.kind, results.name, results.calibrated_shares),
    }


def _with_region(match: Match, results: ModelResults) -> Match:
    assert results.regions is not None
    region = results.regions.set_index("query").loc[match.sample]
    return with_region(match, region, results.training_by_id.loc[match.source], results.samples_by_id.loc[match.sample])


# The rates by score. They count prompts, and know neither the verifier nor templates.


def rate_rows(name: str, shares: pd.DataFrame) -> tuple[pd.Series, pd.Series | None]:
    """The rows on all prompts of a model, and on the real items of its corpus; None without any."""
    models = shares["model"].to_numpy()
    row = shares.iloc[np.flatnonzero((models == name) & (shares["kind"].to_numpy() == "all"))[0]]
    real_rows = np.flatnonzero((models == HELD_OUT) & (shares["corpus"].to_numpy() == row["corpus"]))
    real = shares.iloc[real_rows[0]] if len(real_rows) else None
    return row, real if real is not None and real["n_prompts"] else None


def _rate_by_score(kind: Kind, name: str, shares: pd.DataFrame) -> ScoreRate:
    return _rate_in(rate_rows(name, shares)[0], kind)


def _baseline_by_score(kind: Kind, name: str, shares: pd.DataFrame) -> ScoreBaseline | None:
    row = rate_rows(name, shares)[1]
    if row is None:
        return None
    baseline: ScoreBaseline = {"n": int(row["n_prompts"]), "n_scored": int(row[f"{kind}_scored"]), **_rate_in(row, kind)}
    if row["kind"] == "training":
        baseline["source"] = "training"
    return baseline


def _rate_in(row: pd.Series, kind: Kind) -> ScoreRate:
    share, low, high = (keys.number(row[f"{kind}_{part}"]) for part in ("share", "low", "high"))
    return {"share": share, "low": low, "high": high}


def _flagged_by_score(kind: Kind, results: ModelResults, scores: pd.DataFrame) -> dict[str, float | None]:
    """Id of each prompt that reaches the threshold -> its best score."""
    rule = VerdictRule.of(results.config[kind])
    verdicts = prompt_verdicts(results.clips, scores, rule.metric, rule.samples)
    flagged = verdicts[verdicts["flagged"].astype(bool)]
    return dict(zip(flagged["prompt_id"], map(keys.number, flagged["value"])))


def _tries(kind: Kind, results: ModelResults) -> int:
    """Samples of a prompt of which any counts; 1 where all of them must."""
    if results.config[kind]["samples"] != "any" or results.clips.empty:
        return 1
    return int(results.clips.groupby("prompt_id").size().max())


def _difference(evidence: Evidence, given: Answer, results: ModelResults) -> Difference | None:
    """The excess of the rate by score over its baseline, among the items that have a score."""

    def among_scored(row: pd.Series | None) -> Interval | None:
        if row is None or pd.isna(row[f"{kind}_share"]):
            return None
        stated = Interval(*(float(row[f"{kind}_{part}"]) for part in ("share", "low", "high")))
        n_scored, total = int(row[f"{kind}_scored"]), int(row["n_prompts"])
        return stated if n_scored in (0, total) else results.interval.share(round(stated.value * total), n_scored)

    kind = evidence.kind
    rate, baseline = map(among_scored, rate_rows(results.name, results.shares))
    excess = rate and baseline and Floor(baseline, _tries(kind, results)).excess(rate)
    if evidence.is_conditioned:
        excess = evidence.flagged_samples.excess if evidence.flagged_samples and given.word != UNDEFINED else None
    elif given.rule == above_benchmark.__name__ and given.grounds.comparison:
        excess = given.grounds.comparison.excess
    if not excess:
        return None
    value, low, high = map(keys.rounded, excess)
    return {"value": value, "low": low, "high": high}


def _without_dismissed(evidence: Evidence, results: ModelResults) -> Dismissed | None:
    """The rate by score without the matches that a label has dismissed; None if that changes nothing."""
    findings, scores = evidence.findings, results.scores
    dismissed = findings[(findings["kind"] == evidence.kind) & findings["dismissed"]]
    if dismissed.empty:
        return None
    is_dismissed = pd.MultiIndex.from_frame(scores[["clip_id", "match"]]).isin([*zip(dismissed["sample"], dismissed["source"])])
    left = _flagged_by_score(evidence.kind, results, scores.assign(verdict=scores["verdict"] & ~is_dismissed))
    if not (gone := len(_flagged_by_score(evidence.kind, results, scores)) - len(left)):
        return None
    n_prompts = rate_rows(results.name, results.shares)[0]["n_prompts"]
    return {"n": gone, "share": keys.rounded(len(left) / n_prompts)}

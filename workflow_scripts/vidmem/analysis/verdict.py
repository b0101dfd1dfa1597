"""The verdict of an audit: shares with intervals, thresholds and worst matches of every model, and the provenance."""

from __future__ import annotations

import json
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from types import MappingProxyType
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
import yaml

from .. import __version__
from ..audit import CALIBRATED, is_prompted
from ..base._fetching.pinned import weights_in
from ..base.clip_table import REFERENCE_SPLITS
from ..base.code_digest import code_commit
from ..base.store import hash_text, stacked
from ..corpus._samples import file_of
from ..errors import VidmemError
from ..features.metrics import _CONTINUATION, KINDS, REGIONS, metric_of
from ..features.statistics import Interval, IntervalRule
from ..past.formats import KNOWN
from ..scoring.scores import VerdictRule, prompt_verdicts
from ..scoring.thresholds import Threshold
from ._coverage import add_reading, clips_to_compare, count_unusable, coverage_of, is_clip
from ._samples import (
    NO_REGIONS,
    Continuations,
    Samples,
    clustered_rate,
    continuations,
    copies_part,
    findings_part,
    rates_part,
    samples_of,
    with_copies,
    with_scenes,
)
from ._segments import matches_table, names_part, training_file
from ._text import lost_seconds, unread
from .answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, Answer, AnswerRule, Floor, answer_of, lacking_parts
from .dismissed import Dismissed, _dismissed_in, dismissed_rows, without_dismissed
from .rates import HELD_OUT, Calibrated, calibrated_thresholds, enough_clips, shares, unseen_clips
from .results import Results
from .sample_quality import doubts_of, shared_matches
from .summary import comparison_of, notes_of, summary_lines, things

WORST = 10


class Chance(NamedTuple):
    """What chance does on the corpora of an audit.

    Attributes:
        shares: table 2 at the calibrated thresholds.
        thresholds: corpus -> metric -> calibrated threshold; none for a metric whose threshold in force is calibrated.
        leaks: corpus -> held-out clips that show the scene of a training clip, see leaked.
        in_force: corpus -> metric -> threshold in force.
        highest: corpus -> metric -> highest score of a real clip that no model saw.
    """

    shares: pd.DataFrame
    thresholds: Mapping[str, Mapping[str, Calibrated]]
    leaks: Mapping[str, pd.DataFrame]
    in_force: Mapping[str, Mapping[str, Threshold]]
    highest: Mapping[str, Mapping[str, float]]


def chance_of(run: Results) -> Chance:
    """What chance does on each corpus. A calibrated threshold in force is not calibrated again."""
    stated = [run.settings[kind]["metric"] for kind in KINDS if run.settings[kind]["threshold"] != CALIBRATED]
    thresholds = {corpus: calibrated_thresholds(run, corpus, stated) for corpus in run.corpora}
    unseen = {corpus: unseen_clips(run, corpus) for corpus in run.corpora}
    leaks = {corpus: real.leaks for corpus, real in unseen.items()}
    highest = {corpus: real.scores.groupby("metric")["value"].max().to_dict() for corpus, real in unseen.items()}
    return Chance(shares(run, thresholds), thresholds, leaks, run._in_force, highest)


def verdict_of(run: Results) -> dict:
    """The verdict of a run, whose settings are its whole configuration."""
    return _verdict(run, run.parts("detection/tables/not_done.parquet"), matches_table(run))


def _verdict(run: Results, not_done: pd.DataFrame, matches: pd.DataFrame) -> dict:
    made = {name: f"generated-{name}" for name in run.models}
    files = {Path(path).stem: json.loads(Path(path).read_text(encoding="utf-8")) for path in run.files("models/*.json")}
    regions = {name: run.parts(f"regions/{clips}/*.parquet") for name, clips in made.items()} if REGIONS in run.kinds else {}
    scores, clips = ([read(name) for name in made.values()] for read in (run.scores, run.clips))
    training = stacked([run.clips(f"corpus-{corpus}") for corpus in run.corpora])
    dismissed = _dismissed_in(run)
    about = training, dict(run.settings), not_done, regions, doubts_of(run), chance_of(run), dismissed, shared_matches(run)
    verified = [name for name in run.models if run.files(f"verified/generated-{name}/*.parquet")]
    samples = {name: {kind: samples_of(run, name, kind) for kind in KINDS} for name in verified}
    verdict = assemble_verdict(shares(run), files, scores, clips, *about, samples)
    for name, model in verdict["models"].items():
        model["coverage"] = coverage_of(run, name)
        add_reading(model, run, name)
        _apply_coverage(model, run.settings["answer"]["missing"])
        _add_places(model, matches[matches["model"] == name])
        model |= names_part(run, name, model)
        if run.settings["labels"]["file"]:
            from ._review import review_part

            model |= review_part(run, name, matches)
        if why := _why_wrong(run, name):
            model["wrong_samples"] = f"Its samples are of an earlier version, and must be generated again: {why}."
            model["notes"].insert(0, model["wrong_samples"])
    models, level = list(verdict["models"].values()), run.interval.level
    if any(model.get("reviewed", {}).get("n") for model in models):  # else each one says that the file is of other clips
        for model in (model for model in models if not model["reviewed"]["n"]):
            del model["reviewed"]
    return verdict | {"summary": summary_lines(models, level), "compared": comparison_of(models, level)}


def _why_wrong(run: Results, name: str) -> str:
    if run.settings["models"][name]["kind"] != "diffusers":
        return ""
    from ..past._wrong_models import why_wrong

    return why_wrong(run.settings, name, run.root)


def _apply_coverage(model: dict, allowed: float) -> None:
    """What the configuration chose not to read changes no answer. Unread files, or much damage, rule out 'no evidence'."""
    coverage = model["coverage"]
    for kind, found in ((kind, model[kind]) for kind in (*KINDS, REGIONS) if kind in model):
        if found["answer"] == NO_EVIDENCE and (lost := lost_seconds(model, allowed, kind)):
            found |= {"answer": INCONCLUSIVE, "reason": "; ".join(lost)}
        if found["answer"] != UNDEFINED and (part := unread(coverage)):
            found["reason"] += f"; {part}"


def _add_places(model: dict, matches: pd.DataFrame) -> None:
    """Give the worst matches the seconds of their best segments."""
    best = (
        matches.sort_values("verified", ascending=False, kind="stable")
        .drop_duplicates(["kind", "generated_id", "training_id"])
        .set_index(["kind", "generated_id", "training_id"])
    )
    for kind in KINDS:
        for match in model[kind]["worst"]:
            if (key := (kind, match["generated"], match["training"])) in best.index:
                match |= {name: _number(best.at[key, name]) for name in ("generated_s", "training_s", "duration_s", "speed")}


def assemble_verdict(
    shares: pd.DataFrame,
    fingerprints: Mapping[str, dict],
    scores: Sequence[pd.DataFrame],
    clips: Sequence[pd.DataFrame],
    training: pd.DataFrame,
    config: dict,
    not_done: pd.DataFrame,
    regions: Mapping[str, pd.DataFrame] = MappingProxyType({}),
    doubts: Mapping[str, str] = MappingProxyType({}),
    chance: Chance | None = None,
    dismissed: Dismissed = frozenset(),
    shared: Mapping[str, tuple[int, int]] = MappingProxyType({}),
    samples: Mapping[str, Mapping[str, Samples]] = MappingProxyType({}),
) -> dict:
    """Assemble the verdict.

    Args:
        shares: table 2; see rates.shares.
        fingerprints: model -> its path, its commit and the hashes of its files.
        scores: tables of scores, one for every model in the order of the configuration.
        clips: clip tables, one for every model in the order of the configuration.
        training: clip table of all corpora.
        config: completed configuration.
        not_done: table of the parts of the audit that were left out.
        regions: model -> its matching regions, as sharpen_regions writes them; {} where regions are not looked up.
        doubts: model -> why its clips may show nothing; see doubts_of.
        chance: what chance does; None if it was not calibrated.
        dismissed: matches that a person has dismissed.
        shared: see shared_matches.
        samples: model -> kind -> its samples after verification. Without them the rates of prompts decide alone.
    """
    models = {}
    computed_by: set[str] = set()
    level = config["interval"]["level"]
    for name, table, own in zip(config["models"], scores, clips, strict=True):
        evidence = _evidence(name, shares, table, regions.get(name), own, training, config)
        evidence = replace(
            evidence, doubt=doubts.get(name, ""), chance=chance, dismissed=dismissed, samples=samples.get(name, {})
        )
        found = _model_verdict(name, evidence, fingerprints.get(name)) | _shared(*shared.get(name, (0, 0)))
        models[name] = found | {"notes": notes_of(found)}
        computed_by |= set(evidence.scores["preset"])
    return {
        "format": KNOWN["verdict"],
        "run": config["run"],
        "summary": summary_lines(list(models.values()), level),
        "compared": comparison_of(list(models.values()), level),
        "answer": config["answer"],
        "models": models,
        "not_done": not_done.to_dict("records"),
        "provenance": {
            "vidmem": __version__,
            "commit": code_commit(Path(__file__).parent),
            "seed": config["seed"],
            "config_sha256": hash_text(json.dumps(config, sort_keys=True)),
            # Releases stored an internal error as 'undecodable', and the gate compares this hash with theirs.
            "corpus_sha256": _digest(_as_windows(training).replace({"status": {"failed": "undecodable"}})),
            "computed_by": sorted(computed_by - {""}),
            "weights": weights_in(computed_by),
        },
    }


@dataclass(frozen=True)
class _Evidence:
    """What the verdict on a model is made of.

    Attributes:
        row: row of table 2 on all its prompts.
        floor: row of table 2 on real clips that it never saw; None if there are none.
        scores: its table of scores.
        clips: its clip table.
        training: clip table of its corpus, by clip id.
        config: completed configuration.
        regions: its matching regions; None where regions are not looked up.
        doubt: why its clips may show nothing; '' for no doubt.
        chance: what chance does; None if it was not calibrated.
        dismissed: matches that a person has dismissed.
        samples: kind -> its samples after verification.
    """

    row: pd.Series
    floor: pd.Series | None
    scores: pd.DataFrame
    clips: pd.DataFrame
    training: pd.DataFrame
    config: Mapping[str, Any]
    regions: pd.DataFrame | None = None
    doubt: str = ""
    chance: Chance | None = None
    dismissed: Dismissed = frozenset()
    samples: Mapping[str, Samples] = field(default_factory=dict)

    @property
    def sets(self) -> tuple[str, str]:
        """Names of the set of its clips and of the corpus."""
        return f"generated-{self.row['model']}", f"corpus-{self.row['corpus']}"

    @property
    def prompted(self) -> bool:
        """Whether the model takes a prompt."""
        return is_prompted(self.config["models"][self.row["model"]])

    @property
    def kinds(self) -> list[str]:
        """What the verdict is about."""
        return [*KINDS, *([] if self.regions is None else [REGIONS])]

    def training_counts(self) -> dict[str, int]:
        """Number of training clips by status, see clips_to_compare."""
        return clips_to_compare(self.training[self.training["split"].isin(REFERENCE_SPLITS)])

    @cached_property
    def unusable(self) -> dict[str, dict]:
        """Clips that could not be used, for each side that has any; see count_unusable."""
        real = self.training[is_clip(self.training)]
        sides = {"training": real[real["split"].isin(REFERENCE_SPLITS)], "held_out": real[real["split"] == "heldout"]}
        return {side: found for side, clips in (sides | {"generated": self.clips}).items() if (found := count_unusable(clips))}

    def tries(self, kind: str) -> int:
        """Clips of a prompt of which any counts; 1 where all of them must."""
        if self.config[kind]["samples"] != "any" or not len(self.clips):
            return 1
        return int(self.clips.groupby("prompt_id").size().max())

    def lacking(self) -> list[str]:
        """What is missing from the audit of the model, see lacking_parts."""
        failed, prompts = int(self.row["n_failed"]), int(self.row["n_prompts"])
        return lacking_parts(self.training_counts(), failed, prompts, AnswerRule(**self.config["answer"]), self.unusable)


def _evidence(
    name: str, shares: pd.DataFrame, scores: pd.DataFrame, regions: pd.DataFrame | None, clips: pd.DataFrame,
    training: pd.DataFrame, config: dict,
) -> _Evidence:  # fmt: skip
    row, floor = _rows_of(name, shares)
    own = training[training["set"] == f"corpus-{config['models'][name]['corpus']}"].set_index("clip_id")
    return _Evidence(row, floor, scores, clips, own, config, regions)


def _rows_of(name: str, shares: pd.DataFrame) -> tuple[pd.Series, pd.Series | None]:
    """Rows of table 2 on all prompts of a model, and on the real clips of its corpus that it never saw; None without any."""
    row = shares[(shares["model"] == name) & (shares["kind"] == "all")].iloc[0]
    real = shares[(shares["model"] == HELD_OUT) & (shares["corpus"] == row["corpus"])]
    return row, real.iloc[0] if len(real) and real.iloc[0]["n_prompts"] else None


def _model_verdict(name: str, own: _Evidence, files: dict | None) -> dict:
    settings, counts = own.config["models"][name], own.training_counts()
    leaks = own.chance.leaks[settings["corpus"]].to_dict("records") if own.chance else []
    return {
        "label": settings.get("label", name),
        "corpus": settings["corpus"],
        "prompted": is_prompted(settings),
        "prompts": sorted(set(own.clips["prompt_id"])),
        "replayed": {kind: _replayed(own.config[kind], own.clips, own.scores) for kind in own.kinds},
        "n_prompts": int(own.row["n_prompts"]),
        "n_ok": int(own.row["n_ok"]),
        "n_failed": int(own.row["n_failed"]),
        "training": {
            "n_clips": sum(counts.values()),
            "n_compared": counts.get("ok", 0),
            "absent": {status: count for status, count in counts.items() if status != "ok"},
        },
        **{kind: _kind_verdict(kind, own) for kind in own.kinds},
        **({"unusable": own.unusable} if own.unusable else {}),
        **({"doubt": own.doubt} if own.doubt else {}),
        **({"leaks": [leak | {"score": _number(leak["score"])} for leak in leaks]} if leaks else {}),
        "generated_sha256": _digest(own.clips),
        "model": files or {"path": settings["path"], "revision": None, "files": {}},
    }


def _shared(several: int, matching: int) -> dict:
    """How many clips match several training clips at once, where most matching clips do; else {}."""
    return {"shared": {"n": several, "of": matching}} if 2 * several > matching else {}


def _kind_verdict(kind: str, own: _Evidence) -> dict:
    given, rule = _continuations(kind, own), IntervalRule(**own.config["interval"])
    if given:
        answer = given.answer(own.samples[kind], own.lacking(), AnswerRule(**own.config["answer"]), rule)
    else:
        answer = NO_REGIONS if kind == REGIONS and (own.scores["metric"] == _CONTINUATION).any() else _answer(kind, own)
    samples = own.samples.get(kind) if kind == "content" else None
    difference = answer.difference and {part: _number(value) for part, value in answer.difference._asdict().items()}
    return {
        "definition": _definition(kind, own),
        "answer": answer.answer,
        "reason": answer.reason,
        "difference": difference,
        "tries": own.tries(kind),
        "n_scored": int(own.row[f"{kind}_scored"]),
        **_shares(kind, own.row),
        "held_out": _floor(kind, own),
        **_per_sample(kind, own),
        # A model that is given frames shows their scene anyway.
        **({"findings": None if given else findings_part(samples, answer.answer, rule)} if samples else {}),
        **_calibrated(kind, own),
        **(given.part(rule) if given else {}),
        **_without_dismissed(kind, own),
        "worst": _worst(own.config[kind]["metric"], own) if kind != REGIONS else _worst_regions(own),
    }  # fmt: skip


def _continuations(kind: str, own: _Evidence) -> Continuations | None:
    if kind not in own.samples:
        return None
    held_out, definition = own.training.index[own.training["split"] == "heldout"], _definition(kind, own)
    return continuations(own.scores, own.samples[kind], held_out, kind, definition["metric"], definition["threshold"])


def _per_sample(kind: str, own: _Evidence) -> dict:
    """Rates per sample and, by content, the verified copies and the templates."""
    if kind not in own.samples:
        return {}
    rule, samples = IntervalRule(**own.config["interval"]), own.samples[kind]
    copies = copies_part(samples, own.training, _definition(kind, own)["threshold"], rule.level) if kind == "content" else {}
    return copies | rates_part(samples, rule)


def _floor(kind: str, own: _Evidence) -> dict | None:
    """What real clips reach that the model never saw; None without any."""
    if own.floor is None:
        return None
    counts = {"n": int(own.floor["n_prompts"]), "n_scored": int(own.floor[f"{kind}_scored"])}
    return counts | _shares(kind, own.floor) | ({"source": "training"} if own.floor["kind"] == "training" else {})


def _calibrated(kind: str, own: _Evidence) -> dict:
    """The answer at the threshold that hardly any real clip reaches; {} without one."""
    threshold = own.chance and own.chance.thresholds[own.row["corpus"]].get(own.config[kind]["metric"])
    if not own.chance or not threshold or own.floor is None or own.floor["kind"] == "training":
        return {}  # nothing is left that did not choose the threshold
    row, floor = _rows_of(own.row["model"], own.chance.shares)
    there = replace(own, row=row, floor=floor, chance=None, samples={})
    answer = _answer(kind, there, advised=False)
    answer = with_copies(answer, own.samples[kind].counts) if kind in own.samples else answer
    found = {"answer": answer.answer, "reason": answer.reason, **_shares(kind, row), "held_out": _floor(kind, there)}
    return {"calibrated": {"threshold": threshold.threshold, "rate": round(threshold.rate, 6), "n": threshold.n, **found}}


def _without_dismissed(kind: str, own: _Evidence) -> dict:
    """The share without the matches that a person has dismissed; {} if there are none."""
    if kind not in KINDS or not own.dismissed:
        return {}
    left = _replayed(own.config[kind], own.clips, without_dismissed(own.scores, own.sets, kind, own.dismissed))
    gone = len(_replayed(own.config[kind], own.clips, own.scores)) - len(left)
    return {"dismissed": {"n": gone, "share": _number(len(left) / own.row["n_prompts"])}} if gone else {}


def _definition(kind: str, own: _Evidence) -> dict:
    """What counts as memorised. The threshold is the number in force, where the calibration chose it, too."""
    definition = own.config[kind]
    if definition.get("threshold") != CALIBRATED:
        return definition
    stated = own.chance and own.chance.in_force[own.row["corpus"]][definition["metric"]]
    in_force = sorted(set(own.scores.loc[own.scores["metric"] == definition["metric"], "threshold"]))
    found = {**definition, "threshold": stated.value if stated else in_force[0] if in_force else None}
    if stated and (stated.n_negative < stated.needs or stated.unused):
        why = {"reason": reason} if (reason := stated.unused or stated.raised) else {}
        return found | {"uncalibrated": {"n": stated.n_negative, "needs": stated.needs, **why}}
    return found | {"false_positive_rate": own.config["calibration"]["false_positive_rate"]}


def _worst(metric: str, own: _Evidence) -> list[dict]:
    """The best matches of the model by a metric, strongest first, without those that a person has dismissed."""
    worst = own.scores[(own.scores["metric"] == metric) & own.scores["value"].notna()].assign(
        verified=False, shared=0, scene=False
    )
    if is_graded := "content" in own.samples and metric == own.config["content"]["metric"]:
        worst = own.samples["content"].made
    if own.dismissed:
        worst = worst[~dismissed_rows(worst, own.sets, metric_of(metric).kind, own.dismissed)]
    worst = worst.sort_values(["verified", "verdict", "value", "clip_id"], ascending=[False, False, False, True]).head(WORST)
    made, training = own.clips.set_index("clip_id"), own.training
    files = made["provenance"].map(file_of)
    return [
        {
            "generated": match.clip_id, "training": match.match, "score": _number(match.value),
            "generated_frame": int(match.query_frame), "training_frame": int(match.reference_frame),
            "prompt": made.loc[match.clip_id, "caption"], "caption": training.loc[match.match, "caption"],
            "copies": int(training.loc[match.match, "copies"]), "memorised": bool(match.verdict),
            "preset": match.preset, "search": match.search, "view": match.view,
            **({"verified": bool(match.verified)} if is_graded else {}),
            **({"shared": int(match.shared)} if match.shared else {}),
            **({"scene": True} if match.scene else {}),
            **({"generated_file": files[match.clip_id]} if files[match.clip_id] else {}),
            **({"training_file": file} if (file := training_file(training.loc[match.match, "provenance"])[0]) else {}),
        }
        for match in worst.itertuples()
    ]  # fmt: skip


def _worst_regions(own: _Evidence) -> list[dict]:
    """The best matching regions of the model: what _worst says of them, and their places."""
    from ._region_places import region_place

    found = _worst(own.config[REGIONS]["metric"], own)
    if own.regions is None:
        return found
    regions, made = own.regions.set_index("query"), own.clips.set_index("clip_id")
    return [
        match | region_place(regions.loc[match["generated"]], own.training.loc[match["training"]], made.loc[match["generated"]])
        for match in found
    ]


def _replayed(section: dict, clips: pd.DataFrame, scores: pd.DataFrame) -> list[str]:
    """Ids of the prompts that replay training clips, sorted."""
    rule = VerdictRule.of(section)
    verdicts = prompt_verdicts(clips, scores, rule.metric, rule.samples)
    return sorted(verdicts.loc[verdicts["memorised"].astype(bool), "prompt_id"])


def _answer(kind: str, own: _Evidence, advised: bool = True) -> Answer:
    """The share of a kind, read against that of real clips. If `advised`, too few clips end in how many it takes."""
    one = None if own.floor is None else _among_scored(kind, own.floor, own)
    floor = None if one is None else Floor(one, own.tries(kind))
    rule, share = AnswerRule(**own.config["answer"]), _among_scored(kind, own.row, own)
    lacking = own.lacking()
    found = answer_of(share, floor, lacking, rule)
    if floor is None and not lacking and (borrowed := _by_benchmark(kind, share, own, rule)):
        return borrowed
    samples = own.samples.get(kind)
    # With one sample of a prompt, and nothing left out, the rates per sample are the shares of table 2.
    if samples and share and (own.tries(kind) > 1 or samples.has_templates or len(samples.held_out)):
        # Held-out clips that verify have left the baseline, so the samples that verify leave this comparison, too.
        made, real = samples.rates(IntervalRule(**own.config["interval"]), verified=samples.held_out.empty)
        by_samples = answer_of(made or Interval(0, 0, 1), real and Floor(real), lacking, rule)
        # The share of prompts is the more careful test of the same clips. Where it is clear, more samples take nothing back.
        kept = (
            not samples.has_templates
            and samples.held_out.empty
            and (found.answer == REPLAYS or by_samples.answer == INCONCLUSIVE)
        )
        found = found if kept else replace(by_samples, difference=found.difference)
        advised = advised and own.tries(kind) == 1 and not samples.has_templates
    if found.answer == UNDEFINED and not own.row["n_ok"]:
        found = replace(found, reason=f"none of its samples can be compared: {own.clips['reason'].mode().iloc[0]}")
    if advised and share and floor and not lacking and found.answer == INCONCLUSIVE:
        found = replace(found, reason=found.reason + _needed(kind, own, rule))
    if found.answer == NO_EVIDENCE and (above := _above_all_real(kind, own, rule)):
        verb, them = ("scores", "it") if above == 1 else ("score", "them")
        reason = f"{above} {things({'prompted': own.prompted}, above)} {verb} higher than any held-out item: review {them}"
        found = replace(found, answer=INCONCLUSIVE, reason=reason)
    # Clips that replay training clips show something, however alike they are.
    doubted = own.doubt and found.answer in (NO_EVIDENCE, INCONCLUSIVE)
    found = replace(found, answer=INCONCLUSIVE, reason=own.doubt) if doubted else found
    if samples and kind == "content" and not lacking:
        found = with_scenes(found, samples, IntervalRule(**own.config["interval"]))
    return with_copies(found, samples.counts) if samples else found


def _by_benchmark(kind: str, share: Interval | None, own: _Evidence, rule: AnswerRule) -> Answer | None:
    """'Replays' against the metric's baseline in our benchmark, for a corpus that is too small to have its own; else None."""
    definition = _definition(kind, own)
    metric = metric_of(definition["metric"])
    if not (known := metric._baseline) or (definition["threshold"] or 0) < metric._threshold or len(own.training) > known[2]:
        return None
    found = answer_of(share, Floor(IntervalRule(**own.config["interval"]).share(*known[:2]), own.tries(kind)), [], rule)
    reason = "the rate is above that of unrelated samples in our benchmark ({} of {}); add held-out data for your own baseline"
    return replace(found, reason=reason.format(*known[:2])) if found.answer == REPLAYS else None


def _among_scored(kind: str, row: pd.Series, own: _Evidence) -> Interval | None:
    """The share of a row of table 2 among clips that have a score. The others could match nothing, whatever they show.

    So real clips and generated ones are compared alike, also where more of the ones than of the others stand still.
    """
    whole, scored, total = _interval(kind, row), int(row[f"{kind}_scored"]), int(row["n_prompts"])
    if whole is None or scored in (0, total):
        return whole
    return IntervalRule(**own.config["interval"]).share(round(whole.value * total), scored)


def _above_all_real(kind: str, own: _Evidence, rule: AnswerRule) -> int:
    """How many prompts match more closely than any real clip, if they are too many for 'no evidence'; else 0.

    A threshold that chance reaches often hides copies: four of 32 clips may be exact ones where 8 of 30 real clips match.
    """
    highest = own.chance.highest[own.row["corpus"]].get(own.config[kind]["metric"]) if own.chance else None
    if highest is None or own.floor is None:
        return 0
    interval = IntervalRule(**own.config["interval"])
    scores = own.samples[kind].made if kind in own.samples else own.scores
    closer = scores.assign(verdict=scores["verdict"] & (scores["value"] > highest))
    above = len(_replayed(own.config[kind], own.clips, closer))
    share = interval.share(above, int(own.row[f"{kind}_scored"]))
    floor = Floor(interval.share(0, int(own.floor[f"{kind}_scored"])), own.tries(kind))
    rates = [(share, floor)]
    if (
        kind in own.samples
        and own.tries(kind) > 1
        and (made := clustered_rate(closer["verdict"], closer["prompt_id"], interval))
    ):
        rates.append((made, Floor(floor.one)))
    return 0 if any(answer_of(*one, [], rule).answer == NO_EVIDENCE for one in rates) else above


def _needed(kind: str, own: _Evidence, rule: AnswerRule) -> str:
    """How many prompts and real clips would end in an answer, in words. As many of them have a score as now."""
    rows = [row for row in (own.row, own.floor) if row is not None]
    scored = [int(row[f"{kind}_scored"] or row["n_prompts"]) for row in rows]
    found = [(round(row[f"{kind}_share"] * row["n_prompts"]), count) for row, count in zip(rows, scored, strict=True)]
    needed = enough_clips(found[0], found[1], own.tries(kind), rule, IntervalRule(**own.config["interval"]))
    if not needed:
        return ""
    made, real = (math.ceil(n * row["n_prompts"] / count) for n, row, count in zip(needed, rows, scored, strict=True))
    return f"; about {made} {things({'prompted': own.prompted})} and {real} held-out items are needed"


def _interval(kind: str, row: pd.Series) -> Interval | None:
    """The share of a row of table 2, with its interval; None if it is not defined."""
    ends = [float(row[f"{kind}_{part}"]) for part in ("share", "low", "high")]
    return None if np.isnan(ends[0]) else Interval(*ends)


def _shares(kind: str, row: pd.Series) -> dict:
    """The share of a row of table 2 that is memorised, with its interval."""
    return {part: _number(row[f"{kind}_{part}"]) for part in ("share", "low", "high")}


def _as_windows(clips: pd.DataFrame) -> pd.DataFrame:
    """A clip table with the status and count that the first window had, where the whole video has others."""
    clips = clips.reset_index(drop=True)
    other = clips["provenance"].str.contains('"first_window": {', regex=False)
    for place, provenance in clips.loc[other, "provenance"].items():
        for column, value in json.loads(provenance).get("first_window", {}).items():
            clips.at[place, column] = value
    return clips


def _digest(clips: pd.DataFrame) -> str:
    """Digest of the columns of a clip table that affect the audit, pixels included. It does not depend on the shards."""
    columns = ["set", "clip_id", "caption", "split", "copies", "count", "pixels", "information", "status"]
    return hash_text(*sorted("\x1e".join(map(str, row)) for row in clips[columns].itertuples(index=False)))


def _number(value: float) -> float | None:
    return None if value is None or math.isnan(value) else round(float(value), 6)


def check_verdict(verdict: dict, schema: Path | str) -> None:
    """Raise VidmemError if the verdict does not fit its JSON Schema."""
    from jsonschema import Draft202012Validator

    for error in Draft202012Validator(yaml.safe_load(Path(schema).read_text(encoding="utf-8"))).iter_errors(verdict):
        raise VidmemError(error.message, error.instance, "verdict." + ".".join(map(str, error.absolute_path)))

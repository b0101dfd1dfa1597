"""The checkpoints of a model whose samples a trainer wrote: the verdict's keys `checkpoints` and `training_runs`."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

import numpy as np
import pandas as pd

from .._audit.decide.answers import REPLAYS
from .._audit.decide.checkpoints import Checkpoint as JudgedCheckpoint
from .._audit.decide.checkpoints import TrainingRun, judge_checkpoints, real_similarities
from .._audit.decide.recall import Recall
from .._audit.decide.results import Results
from .._audit.decide.table import baseline_rows, counted_rows
from .._audit.pipeline.decide import findings_of, matched_clips
from .._audit.verify.grades import HELD_OUT
from .._inputs.datasets.items.item import readable
from .._inputs.listing.trainers.checkpoint_files import Checkpoint
from .._metrics.registry import KINDS
from .._records.checkpoints import CheckpointRow, RunVerdict, SimilarityBaseline
from .._records.verdict import ModelVerdict, Verdict
from .checkpoint_answer import RunAnswer
from .checkpoint_samples import TrainerSamples, checkpoint_samples, samples_by_run
from .closest_pairs import parts_with_matches, strongest_of
from .match_rows import training_file
from .verdict_keys import rounded

COLUMNS = {
    "model": "str",
    "run": "str",
    "step": "Int64",
    "epoch": "Int64",
    "samples": "int64",
    "compared": "int64",
    "copies": "int64",
    "new_copies": "int64",
    "memorized": "int64",
    "new_memorized": "int64",
    "mean_similarity": "float64",
    "max_similarity": "float64",
    "p_value": "float64",
    "closer": "bool",
    "chosen": "bool",
    "weights": "str",
    "flagged": "int64",
    "copied_motion": "Int64",
    "ruled_out": "bool",
}
"""Columns of tables/checkpoints.csv -> their types."""
BASELINE_QUANTILES = (0.05, 0.95)
"""The ends of the range that is shown for real items. A single near-duplicate in a large set does not stretch it."""


def checkpoints_table(verdict: Verdict) -> pd.DataFrame:
    """A row for each checkpoint of a verdict, with COLUMNS. It is empty if no step was recognized.

    A column that the verdict does not have is null.
    """
    rows = [
        {**row, "model": name, "weights": row["weights"] or ""}
        for name, model in verdict["models"].items()
        for row in model.get("checkpoints", ())
    ]
    types = {name: kind for name, kind in COLUMNS.items() if not rows or name in rows[0]}
    return pd.DataFrame(rows, columns=list(COLUMNS)).astype(types)


def add_checkpoints(verdict: ModelVerdict, run: Results, model: str) -> None:
    """Give the verdict on a model `checkpoints` and `training_runs`, and its matches `checkpoint`, if names state steps."""
    settings = run.settings["models"][model]
    samples = checkpoint_samples(run, model, settings["path"]) if settings["kind"] == "files" else None
    if not samples:
        return
    verdict["checkpoints"] = []
    verdict["training_runs"] = []
    labels = dict.fromkeys(samples.abandoned["sample"], "before a rollback")
    for name, answer in list(_answers(samples, run, model, verdict)):
        verdict["checkpoints"] += _rows(name, answer)
        verdict["training_runs"].append(_run_verdict(name, answer))
        for sample, number in zip(answer.samples["sample"], answer.samples[answer.unit], strict=True):
            labels[sample] = f"{answer.unit} {number}"
    for part in parts_with_matches(verdict, KINDS):
        part["worst"] = [replace(match, checkpoint=labels.get(match.sample, "")).to_verdict() for match in strongest_of(part)]


def _answers(samples: TrainerSamples, run: Results, model: str, pooled: ModelVerdict) -> Iterator[tuple[str, RunAnswer]]:
    """Yield the name of each training run, and the answer on it. `pooled` is the verdict on all samples together."""
    settings = run.settings["models"][model]
    findings = counted_rows(findings_of(run, f"generated-{model}"), "content")
    is_conditioned = bool((findings["started_from"] != "").any())
    real, baseline = (np.empty(0), None) if is_conditioned else _baseline(run, model)
    significance = round(1 - run.interval.level, 9)
    is_named = findings["sample"].isin([*samples.table["sample"], *samples.abandoned["sample"]])
    unnamed = findings[~is_named & (findings["source"] != "")]
    provenance = matched_clips(run, settings["corpus"]).set_index("clip_id")["provenance"]
    paths = samples.weights.paths
    for name, unit, of_run in samples_by_run(samples.table):
        checkpoints = judge_checkpoints(of_run, unit, real, significance)
        excused = frozenset[str]().union(*of_run["excused_items"])
        abandoned = samples.abandoned[samples.abandoned["run"] == name]
        answer = RunAnswer(
            training=TrainingRun(checkpoints, significance, is_memorized=pooled["content"]["answer"] == REPLAYS),
            unit=unit,
            samples=of_run,
            weights={number: readable(os.fspath(paths[key])) for number, key in _by_number(paths, name, unit).items()},
            doubtful_weights=_by_number(samples.weights.doubtful, name, unit).keys(),
            baseline=baseline,
            is_conditioned=is_conditioned,
            content_answer=pooled["content"]["answer"],
            motion_answer=pooled["motion"]["answer"],
            n_unnamed=len(unnamed),
            n_unnamed_copies=int(unnamed["verified"].sum()),
            n_abandoned=len(abandoned),
            n_abandoned_copies=int(abandoned["copy"].sum()),
            left_over_weights=[readable(path.name) for key, path in samples.weights.left_over.items() if key[0] == name],
            excused=sorted(training_file(provenance[item])[0] or item for item in excused),
            data_options=data_options_of(run, settings),
            recall=Recall.stated_in(pooled["content"]),
        )
        yield name, answer


def _baseline(run: Results, model: str) -> tuple[np.ndarray, SimilarityBaseline | None]:
    """The similarities of the real items that a model is judged against, and the key `baseline` that sums them up."""
    findings = findings_of(run, f"corpus-{run.models[model]['corpus']}")
    rows = baseline_rows(findings, findings_of(run, f"generated-{model}"), "content")
    rows = rows.dropna(subset="memorized_from")  # a pair of duplicates has none
    real = real_similarities(rows)
    if not len(real):
        return real, None
    low, high = np.quantile(real, BASELINE_QUANTILES)
    label = "held-out items" if (rows["role"] == HELD_OUT).any() else "training items among each other"
    return real, {"n": len(real), "label": label, "mean": rounded(real.mean()), "low": rounded(low), "high": rounded(high)}


def _by_number(checkpoints: Iterable[Checkpoint], run: str, unit: str) -> dict[int, Checkpoint]:
    """The checkpoints of one run, by their step or epoch."""
    found = {}
    for name, step, epoch in checkpoints:
        number = step if unit == "step" else epoch
        if name == run and number is not None:
            found[number] = (name, step, epoch)
    return found


def data_options_of(run: Results, model: Mapping[str, Any]) -> list[str]:
    """The options that name the real data of a model's audit. Data that a configuration has put together get a placeholder."""
    paths = defaultdict[str, list[str]](list)
    for source in run.settings["corpora"][model["corpus"]]["sources"]:
        paths["--held-out" if source.get("split") == "heldout" else "--training"].append(source.get("path", ""))
    if "first_frames" in model:
        paths["--first-frames"].append(model["first_frames"])
    options = []
    for option, named in paths.items():
        options += [option, readable(named[0]) if len(named) == 1 and named[0] else "FOLDER"]
    return options


def _rows(run: str, answer: RunAnswer) -> Iterator[CheckpointRow]:
    for checkpoint in answer.training.checkpoints:
        yield {
            "run": run,
            "unit": answer.unit,
            "label": answer.label(checkpoint),
            "step": checkpoint.step,
            "epoch": checkpoint.epoch,
            "samples": checkpoint.samples,
            "compared": checkpoint.compared,
            "copies": checkpoint.copies,
            "new_copies": checkpoint.new_copies,
            "memorized": checkpoint.memorized,
            "new_memorized": checkpoint.new_memorized,
            "flagged": checkpoint.flagged,
            "copied_motion": checkpoint.copied_motion,
            "mean_similarity": checkpoint.mean_similarity,
            "max_similarity": checkpoint.max_similarity,
            "p_value": checkpoint.p_value,
            "is_base_model": checkpoint.is_base_model,
            "closer": checkpoint in answer.training.closer,
            "chosen": checkpoint is answer.training.chosen,
            "ruled_out": checkpoint in answer.training.ruled_out,
            "weights": answer.weights_of(checkpoint),
        }


def _run_verdict(run: str, answer: RunAnswer) -> RunVerdict:
    training = answer.training

    def number(checkpoint: JudgedCheckpoint | None) -> int | None:
        return answer.number(checkpoint) if checkpoint else None

    return {
        "run": run,
        "trainer": answer.samples["trainer"].iloc[0],
        "unit": answer.unit,
        "chosen": number(training.chosen),
        "ruled_out_from": number(training.first_rejected),
        "first_copy": number(training.first_copy),
        "last_without_copy": number(training.last_before(training.first_copy)),
        "closer_from": number(next(iter(training.closer), None)),
        "weights": answer.weights_of(training.chosen) if training.chosen else None,
        "excused": list(answer.excused),
        "abandoned": {"samples": answer.n_abandoned, "copies": answer.n_abandoned_copies},
        "baseline": answer.baseline,
        "answer": answer.headline(),
        "notes": answer.notes(),
        "command": answer.command(),
    }

"""The checkpoints of a model whose samples a trainer wrote: the verdict's keys `checkpoints` and `training_runs`."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from .._datasets.items.item import readable
from .._datasets.samples.provenance import file_of
from .._datasets.trainers.checkpoint_files import find_weights
from .._datasets.trainers.sample_names import SampleName, names_setting, read_sample_names
from .._decide.answers import REPLAYS
from .._decide.checkpoints import TrainingRun, judge_checkpoints, real_similarities
from .._decide.results import Results
from .._decide.table import counted_rows, scored_rows
from .._pipeline.decide import findings_of
from .._verify.grades import HELD_OUT
from .checkpoint_answer import RunAnswer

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
}
"""Columns of tables/checkpoints.csv -> their types."""
BASELINE_QUANTILES = (0.05, 0.95)
"""The ends of the range that is shown for real items. A single near-duplicate in a large set does not stretch it."""


def checkpoints_table(verdict: Mapping[str, Any]) -> pd.DataFrame:
    """A row for each checkpoint of a verdict, with COLUMNS. It is empty if no step was recognized."""
    rows = [
        row | {"model": name, "weights": row["weights"] or ""}
        for name, model in verdict["models"].items()
        for row in model.get("checkpoints", ())
    ]
    return pd.DataFrame(rows, columns=list(COLUMNS)).astype(COLUMNS)


def checkpoint_samples(run: Results, model: str) -> pd.DataFrame:
    """A row for each sample of a model whose file name states a step or an epoch.

    Returns:
        `sample` (a clip id) and `file`; `trainer`, `run`, `step`, `epoch` and `prompt`, as the name states them;
        `source` and `training_source` of the nearest training item, or ''; `similarity` to it, or NaN; `copy`; `memorized`;
        `is_regularization`, if that item is a regularization image, and no other item is flagged.
    """
    return run.read_once(lambda: _named_samples(run, model), ("checkpoint samples", model))


def _files_and_names(run: Results, model: str) -> tuple[dict[str, str], dict[str, SampleName]]:
    """Clip id of each sample -> its file, and file -> what its name says."""
    clips = run.clips(f"generated-{model}")
    files = dict(zip(clips["clip_id"], map(file_of, clips["provenance"]), strict=True))
    return files, read_sample_names(sorted(filter(None, files.values())), names_setting(run.settings))


def _named_samples(run: Results, model: str) -> pd.DataFrame:
    files, names = _files_and_names(run, model)
    rows = [{"sample": sample, "file": file, **vars(names[file])} for sample, file in files.items() if file in names]
    named = pd.DataFrame(rows, columns=["sample", "file", "trainer", "run", "step", "epoch", "prompt"])
    named = named.astype({"sample": "str", "step": "Int64", "epoch": "Int64"})
    pairs = findings_of(run, f"generated-{model}")
    findings = counted_rows(pairs, "content").rename(columns={"score": "similarity", "verified": "copy"})
    # A training image may have strayed among the regularization images, and must not excuse its own copies.
    of_examples = pairs.loc[(pairs["kind"] == "content") & pairs["flagged"] & ~pairs["is_regularization"], "sample"]
    findings["is_regularization"] &= ~findings["sample"].isin(of_examples)
    columns = ["sample", "source", "training_source", "is_regularization", "similarity", "copy", "memorized"]
    table = named.merge(findings[columns], on="sample")
    return table.sort_values(["run", "step", "epoch", "file"], ignore_index=True)


def checkpoint_keys(run: Results, model: str, pooled: Mapping[str, Any]) -> dict[str, Any]:
    """The keys `checkpoints` and `training_runs` of the verdict on a model; {} if no file name states a step.

    Args:
        pooled: the verdict on all its samples together.
    """
    settings = run.settings["models"][model]
    if settings["kind"] != "files":
        return {}
    samples = checkpoint_samples(run, model)
    if samples.empty:
        return {}
    findings = counted_rows(findings_of(run, f"generated-{model}"), "content")
    is_conditioned = bool((findings["started_from"] != "").any())
    real, baseline = (np.empty(0), None) if is_conditioned else _baseline(run, settings["corpus"])
    content_answer = pooled["content"]["answer"]
    significance = round(1 - run.interval.level, 9)
    _, names = _files_and_names(run, model)
    weights = find_weights(Path(settings["path"]), names.values())
    unnamed = findings[~findings["sample"].isin(samples["sample"])]

    keys: dict[str, Any] = {"checkpoints": [], "training_runs": []}
    for name, unit, of_run in samples_by_run(samples):
        checkpoints = judge_checkpoints(of_run, unit, real, significance)
        answer = RunAnswer(
            training=TrainingRun(checkpoints, significance, is_memorized=content_answer == REPLAYS),
            unit=unit,
            weights=_weights_by_number(weights, name, unit),
            baseline=baseline,
            is_conditioned=is_conditioned,
            content_answer=content_answer,
            n_unnamed=len(unnamed),
            n_unnamed_copies=int(unnamed["verified"].sum()),
            data_options=data_options_of(run, settings),
            may_be_conditioned="first_frame_matches" in pooled,
            n_regularization=int((of_run["copy"] & of_run["is_regularization"]).sum()),
        )
        keys["checkpoints"] += [{"run": name} | row for row in _rows(answer)]
        keys["training_runs"].append({"run": name, "trainer": of_run["trainer"].iloc[0]} | _answer_keys(answer))
    return keys


def samples_by_run(samples: pd.DataFrame) -> Iterator[tuple[str, str, pd.DataFrame]]:
    """Yield the name, the unit and the samples of each run. A run that counts partly in steps, partly in epochs gives two."""
    for name, of_run in samples.groupby("run"):
        has_step = of_run["step"].notna()
        if has_step.all():
            yield name, "step", of_run
        elif of_run["epoch"].notna().all():
            yield name, "epoch", of_run
        else:
            yield name, "step", of_run[has_step]
            is_base_model = (of_run["step"].eq(0) & of_run["epoch"].eq(0)).fillna(False)  # both series begin with it
            yield name, "epoch", of_run[~has_step | is_base_model]


def _baseline(run: Results, corpus: str) -> tuple[np.ndarray, dict[str, Any] | None]:
    """The similarities of the real items of a corpus, and the key `baseline` that sums them up."""
    findings = findings_of(run, f"corpus-{corpus}")
    rows = scored_rows(findings, "content").dropna(subset="memorized_from")  # a pair of duplicates has none
    real = real_similarities(rows)
    if not len(real):
        return real, None
    low, high = np.quantile(real, BASELINE_QUANTILES)
    label = "held-out items" if (rows["role"] == HELD_OUT).any() else "training items among each other"
    numbers = {"mean": real.mean(), "low": low, "high": high}
    return real, {"n": len(real), "label": label} | {key: round(float(value), 6) for key, value in numbers.items()}


def _weights_by_number(weights: Mapping[tuple[str, int | None, int | None], Path], run: str, unit: str) -> dict[int, str]:
    """Step or epoch -> the path of its weights, for one run."""
    found = {}
    for (name, step, epoch), path in weights.items():
        number = step if unit == "step" else epoch
        if name == run and number is not None:
            found[number] = readable(os.fspath(path))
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


def _rows(answer: RunAnswer) -> Iterator[dict[str, Any]]:
    chosen = answer.training.chosen
    for checkpoint in answer.training.checkpoints:
        yield asdict(checkpoint) | {
            "unit": answer.unit,
            "label": answer.label(checkpoint),
            "closer": checkpoint in answer.training.closer,
            "chosen": checkpoint is chosen,
            "weights": answer.weights_of(checkpoint),
        }


def _answer_keys(answer: RunAnswer) -> dict[str, Any]:
    training = answer.training
    named = {
        "chosen": training.chosen,
        "first_copy": training.first_copy,
        "last_without_copy": training.last_before(training.first_copy),
        "closer_from": next(iter(training.closer), None),
    }
    return {
        "unit": answer.unit,
        **{key: answer.number(checkpoint) if checkpoint else None for key, checkpoint in named.items()},
        "weights": answer.weights_of(training.chosen) if training.chosen else None,
        "baseline": answer.baseline,
        "answer": answer.headline(),
        "notes": answer.notes(),
        "command": answer.command(),
    }

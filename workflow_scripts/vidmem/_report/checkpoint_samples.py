"""The samples that a trainer wrote, as one table: what their names state, and what the audit found."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from .._audit.align.mismatch import MAX_CLOSE_MISMATCH
from .._audit.decide.base_model import with_excuses
from .._audit.decide.guesses import first_frame_samples
from .._audit.decide.results import Results
from .._audit.decide.table import counted_rows, scored_rows
from .._audit.extract.scale import scale_of
from .._audit.pipeline.decide import findings_of
from .._inputs.datasets.sample_provenance import file_of, may_be_sheet
from .._inputs.listing.trainers.checkpoint_files import SavedWeights, find_weights
from .._inputs.listing.trainers.conventions import SIMPLE_TUNER, TENSORBOARD
from .._inputs.listing.trainers.name_parts import split_tile
from .._inputs.listing.trainers.sample_names import SampleName, names_setting, read_sample_names
from .._inputs.listing.trainers.saved_inputs import FREELY_NAMED
from .._records.values import Unit

MIN_REAL_SIMILARITY = 0.9
"""Content score from which a file may be the training item itself, resized or compressed."""


class TrainerSamples(NamedTuple):
    """The samples of a model whose names state a step or an epoch.

    Attributes:
        table: a row for each, with `sample` (a clip id), `file`, `trainer` and `prompt`, and what judge_checkpoints reads.
        abandoned: the rows that a rollback has left behind, which `table` does not have.
    """

    table: pd.DataFrame
    abandoned: pd.DataFrame
    weights: SavedWeights


def checkpoint_samples(run: Results, model: str, path: str) -> TrainerSamples | None:
    """The samples of a model by checkpoint; None if no name states one. `path` is their folder or list."""
    name = f"generated-{model}"
    return trainer_samples(run.clips(name), findings_of(run, name), Path(path), names_setting(run.settings))


def trainer_samples(clips: pd.DataFrame, findings: pd.DataFrame, path: Path, setting: str) -> TrainerSamples | None:
    """What checkpoint_samples gives, from the clip table of the samples and their table of findings."""
    files = dict(zip(clips["clip_id"], map(file_of, clips["provenance"]), strict=True))
    names = read_sample_names(sorted(filter(None, files.values())), setting, path)
    if not names:
        return None
    weights = find_weights(path, names)
    rows = [{"sample": sample, "file": file} | _stated(names[file]) for sample, file in files.items() if file in names]
    table = pd.DataFrame(rows).astype({"sample": "str", "step": "Int64", "epoch": "Int64"})
    table = table.merge(_found(findings, clips), on="sample").sort_values(["run", "step", "epoch", "file"], ignore_index=True)
    table["training"] = table.groupby("run")["training"].transform("first")  # a resumed run may have several folders
    table["may_be_real"] |= _may_be_saved_input(table)
    is_abandoned = table["file"].isin(weights.abandoned)
    return TrainerSamples(with_excuses(table[~is_abandoned]), table[is_abandoned], weights)


def _stated(name: SampleName) -> dict[str, Any]:
    origin = name.origin
    n_restarts = sum(not start.is_resumed for start in origin.starts[1 : origin.start + 1])
    first_trained = next((one for start in origin.starts for one in start.rounds if one.number), origin.round)
    follows_training = first_trained.first_time < origin.round.first_time
    return {
        **{key: getattr(name, key) for key in ("trainer", "run", "step", "epoch", "prompt")},
        "training": repr((origin.key.folders, origin.key.name, n_restarts)),
        "start": origin.start,
        "time": np.nan if origin.zone_shift is None else origin.round.first_time,
        "may_be_trained": follows_training or name.trainer == TENSORBOARD,  # many scripts log their first epoch as step 0
    }


def _found(findings: pd.DataFrame, clips: pd.DataFrame) -> pd.DataFrame:
    # A frame that the model may have been given rules out no checkpoint.
    counts = ~findings["sample"].isin(first_frame_samples(findings))
    findings = findings.assign(memorized=findings["memorized"] & counts, verified=findings["verified"] & counts)
    pairs = findings[findings["kind"] == "content"]
    rows = counted_rows(findings, "content").set_index("sample")
    clips = clips.set_index("clip_id").loc[rows.index]
    # A training image may have strayed among the regularization images, and must not excuse its own copies.
    of_examples = pairs[pairs["flagged"] & ~pairs["is_regularization"]]
    begins_at_once = (rows["sample_start"] == 0) | (rows["sample_frame"] == 0)
    from_first_frame = rows["flagged"] & begins_at_once & (clips["count"] > 1) & (rows["started_from"] == "")
    columns = {
        "similarity": rows["score"],
        "is_nearly_equal": _is_nearly_equal(rows),
        "is_compared": rows["score"].notna() & (rows["flagged"] | ~clips["provenance"].map(may_be_sheet).astype(bool)),
        "copy": rows["verified"],
        "memorized": rows["memorized"],
        "flagged": rows["flagged"],
        "copied_items": _items_by_sample(pairs[pairs["verified"]], rows.index),
        "memorized_items": _items_by_sample(pairs[pairs["memorized"]], rows.index),
        "copied_motion": scored_rows(findings, "motion").set_index("sample")["flagged"].astype("boolean"),
        "is_regularization": rows["is_regularization"] & ~rows.index.isin(of_examples["sample"]),
        "may_be_real": from_first_frame & (2 * rows["frames"] < clips["count"]),  # a frame that the model was given
        "pixels": clips["pixels"],
    }
    return pd.DataFrame(columns, rows.index).reset_index()


def _is_nearly_equal(rows: pd.DataFrame) -> pd.Series:
    """Whether each sample may be its training item itself. Without SSCD's scale, the verifier's mismatch says so."""
    if scale_of(rows["preset"].unique()).is_sscd:
        return rows["score"] >= MIN_REAL_SIMILARITY
    return rows["mismatch"] < MAX_CLOSE_MISMATCH


def _items_by_sample(pairs: pd.DataFrame, samples: pd.Index) -> list[frozenset[str]]:
    items: Mapping[str, Any] = pairs.groupby("sample")["source"].unique().to_dict()
    return [frozenset(items.get(sample, ())) for sample in samples]


def _may_be_saved_input(table: pd.DataFrame) -> pd.Series:
    """A part of a sheet may be a real image. So may a freely named file that is nearly the training item, or never changes."""
    is_tile = table["file"].map(lambda file: split_tile(file)[1].startswith(("panel", "row"))).astype(bool)
    recurs = table.groupby(["run", "pixels"])["step"].transform("nunique") > 1
    looks_real = recurs | table["is_nearly_equal"]
    return (is_tile & (table["trainer"] != SIMPLE_TUNER)) | (looks_real & table["trainer"].isin(FREELY_NAMED))


def samples_by_run(samples: pd.DataFrame) -> Iterator[tuple[str, Unit, pd.DataFrame]]:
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

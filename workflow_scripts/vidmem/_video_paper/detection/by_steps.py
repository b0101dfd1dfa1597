"""Table 3 of the video paper (Chen et al. 2410.21669): detection after one, ten and all denoising steps.

It judges each sample by the guidance of its own generation. Our tables in tables.py judge prompts, and compare more detectors.

Special cases:
    * The AUC needs one sample of each class. F1 and the interval of the AUC need two prompts of each class.
    * The seconds are the wall time up to a step, divided by the batch size. They include offloading, and reading the
      attention for `detection.baselines`. The table has the median on the device that made most samples. Samples that were
      stored without times have no seconds.
    * A sampler with several passes in a step is read up to the first pass of that step. If a pipeline guides only some of its
      steps, only those are counted.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.decide.results import Results
from ..._base.seeding import seed_of
from ..._base.step_times import load_times
from ..._base.store import load_table, stacked
from ..._models.generation.detector_records import DETECTORS
from ..._run import paths
from .detectors import KINDS
from .evaluation import NO_GUIDANCE, auc_columns, f1_at, sample_values, why_not_defined

COLUMNS = [
    "kind",
    "steps",
    "all_steps",
    "n_positive",
    "n_negative",
    "auc",
    "auc_low",
    "auc_high",
    "f1",
    "seconds",
    "device",
    "reason",
]
_EARLY_STEPS = (1, 10)
_FOLDS = 5
_WARM_UP_PASSES = (1, 9)
"""Further passes that PNDM makes in its first steps, without and with its Runge-Kutta start."""

_Row = dict[str, Any]


def detection_by_steps(run: Results, model: str, truth: pd.DataFrame) -> pd.DataFrame:
    """How well the content and motion magnitude (Equations 7 and 8) find the memorized samples of a model, and how soon.

    Args:
        run: has the files work/data/generated-<model>/*.guidance.parquet, and the settings models, interval and seed.
        model: name of the model.
        truth: clip_id, prompt_id, kind ('content' or 'motion') and memorized, for each sample with a pair score of that kind.

    Returns:
        COLUMNS, with a row for each kind and number of steps. The counts are of the samples that have a magnitude.
        A missing number is NaN, and `reason` says why. Samples from files have one row for each kind, with 0 steps.
    """
    settings = run.settings["models"][model]
    all_steps = 0 if settings["kind"] == "files" else settings["steps"]
    files = run.files(paths.GUIDANCE(set=f"generated-{model}"))
    guidance = _load_magnitudes(files)
    times = load_times(files)
    all_passes = int(guidance["step"].max()) + 1 if len(guidance) else 0
    rows = []
    for kind in KINDS:
        for steps in [*(early for early in _EARLY_STEPS if early < all_steps), all_steps]:
            row = {
                "kind": kind,
                "steps": steps,
                "all_steps": steps == all_steps,
                "n_positive": 0,
                "n_negative": 0,
                "device": "",
            }
            passes = passes_until(steps, all_steps, all_passes)
            if not passes:
                rows.append(row | {"reason": _why_no_passes(settings, all_passes)})
                continue
            quality = _quality(run, kind, guidance[guidance["step"] < passes], truth)
            duration = _duration(times[times["step"] == passes - 1])
            reason = "; ".join(part["reason"] for part in (quality, duration) if "reason" in part)
            rows.append(row | quality | duration | {"reason": reason})
    return pd.DataFrame(rows, columns=COLUMNS)


def _load_magnitudes(files: list[str]) -> pd.DataFrame:
    shards = [shard[shard["quantity"].isin(KINDS)] for shard in map(load_table, files)]
    return stacked(shards) if shards else pd.DataFrame()


def passes_until(step: int, all_steps: int, all_passes: int) -> int | None:
    """The number of guidance passes up to the first pass of a step; None if the counts fit no known sampler.

    A guidance table numbers passes, of which some samplers make several in a step. If only some steps are guided, these count.

    Args:
        step: 1, the last step, or one after the sampler's warm-up.
        all_steps, all_passes: the steps and the recorded passes of a whole generation.

    >>> [passes_until(10, 50, passes) for passes in (50, 51, 99)]  # DDIM, PNDM, Heun
    [10, 11, 19]
    """
    if step == all_steps:
        return all_passes
    if step == 1 or all_passes <= all_steps:
        return min(step, all_passes)
    if all_passes == 2 * all_steps - 1:
        return 2 * step - 1
    further = all_passes - all_steps
    return step + further if further in _WARM_UP_PASSES else None


def _why_no_passes(settings: Mapping[str, Any], all_passes: int) -> str:
    if all_passes:
        return f"the pipeline's {all_passes} guidance passes cannot be assigned to its {settings['steps']} steps"
    if settings["kind"] == "files" or settings["unconditional"]:
        return why_not_defined(settings)
    return NO_GUIDANCE


def _quality(run: Results, kind: str, guidance: pd.DataFrame, truth: pd.DataFrame) -> _Row:
    """The counts, AUC and F1 of the detector of one kind, or the reason why some are missing."""
    record = DETECTORS[kind]
    recorded = guidance[guidance["quantity"] == kind]
    if recorded.empty:
        return {"reason": f"no {kind} magnitude was recorded: the latents have one frame, or no known frame axis"}
    scores = sample_values(recorded, record.over_frames).droplevel(["prompt_id", "quantity"]).dropna()
    samples = truth[(truth["kind"] == kind) & truth["clip_id"].isin(scores.index)].set_index("clip_id").sort_index()
    if samples.empty:
        return {"reason": f"no sample has a pair score by {kind}"}
    samples = samples.assign(score=scores).astype({"score": float, "memorized": bool})
    positive = samples[samples["memorized"]]
    negative = samples[~samples["memorized"]]
    row: _Row = {"n_positive": len(positive), "n_negative": len(negative)}
    if positive.empty or negative.empty:
        return row | {"reason": f"{'no' if positive.empty else 'every'} sample is memorized by {kind}"}
    row |= auc_columns(positive["score"], negative["score"], samples["prompt_id"], run.interval, run.settings["seed"])
    if min(positive["prompt_id"].nunique(), negative["prompt_id"].nunique()) < 2:
        reason = "F1 and the interval need two prompts with a memorized sample, and two with another"
        return row | {"auc_low": np.nan, "auc_high": np.nan, "reason": reason}
    return row | {"f1": _cross_validated_f1(samples, run.settings["seed"])}


def _cross_validated_f1(samples: pd.DataFrame, seed: int) -> float:
    """F1 of all samples, each flagged by the best threshold of the folds that lack its prompt."""
    # Dealing the prompts out in the order of their rates leaves both classes outside each fold.
    rates = samples.groupby("prompt_id")["memorized"].mean().to_dict()
    ordered = sorted(rates, key=lambda prompt: (rates[prompt], seed_of("f1 folds", seed, prompt)))
    folds = samples["prompt_id"].map({prompt: place % _FOLDS for place, prompt in enumerate(ordered)})
    thresholds = {fold: _best_threshold(samples[folds != fold]) for fold in folds.unique()}
    flagged = samples["score"] >= folds.map(thresholds)
    return float(2 * (flagged & samples["memorized"]).sum() / (flagged.sum() + samples["memorized"].sum()))


def _best_threshold(samples: pd.DataFrame) -> float:
    """The threshold with the highest F1. It lies midway between two scores, so that it favours no class of unseen samples."""
    scores = samples["score"].to_numpy()
    memorized = samples["memorized"].to_numpy()
    levels = np.unique(scores)
    thresholds = np.append(-np.inf, (levels[:-1] + levels[1:]) / 2)
    return float(thresholds[f1_at(thresholds, scores[memorized], scores[~memorized]).argmax()])


def _duration(times: pd.DataFrame) -> _Row:
    """The seconds of a sample on the device that made most samples. The median ignores the slow first batch of a job."""
    if times.empty:
        return {"reason": "the samples were stored without times; only generating them again measures the seconds"}
    device = times["device"].mode()[0]
    return {"seconds": float(times.loc[times["device"] == device, "seconds"].median()), "device": device}

"""Which findings stop a training under --fail-on-copies and --fail-on-memorized: only those that the training has caused.

Special cases:
    * A copy does not stop the training if the base model already made it, if it is of a regularization image, or if a rollback
      has abandoned its step.
    * A copy whose name states no step does stop it.
    * In wandb's folder, nothing stops the training until two steps are complete. Until then, a conditioning image looks like a
      sample.
"""

from __future__ import annotations

from ..._audit.decide.answers import REPLAYS
from ..._inputs.listing.trainers.conventions import WANDB
from ..._records.checkpoints import RunVerdict
from ..._records.verdict import ModelVerdict, Verdict
from ..._report.checkpoint_lines import rows_of_run


def stops_training(verdict: Verdict, on_copies: bool, on_memorized: bool) -> bool:
    """Whether the verdict of a followed audit has what one of the two options asks about."""
    (model,) = verdict["models"].values()
    runs = model.get("training_runs", ())
    rows = [row for run in runs if not may_count_inputs(model, run) for row in rows_of_run(model, run)]
    has_copies = any(row["new_copies"] for row in rows) or _has_copies_without_step(model)
    has_memorized = not runs or has_copies or any(row["new_memorized"] for row in rows)
    return (on_copies and has_copies) or (on_memorized and has_memorized and model["content"]["answer"] == REPLAYS)


def may_count_inputs(model: ModelVerdict, run: RunVerdict) -> bool:
    """Whether a run's samples may still include conditioning images. In wandb's folder, two complete steps reveal them."""
    if run["trainer"] != WANDB:
        return False
    counts = [row["samples"] for row in rows_of_run(model, run)]
    return len(counts) == 1 or (len(counts) == 2 and counts[1] < counts[0])


def _has_copies_without_step(model: ModelVerdict) -> bool:
    # A run that counts in both steps and epochs lists its base model twice. The larger row includes the other.
    rows = sorted(model.get("checkpoints", ()), key=lambda row: row["copies"])
    copies = {(row["run"], row["step"], row["epoch"]): row["copies"] for row in rows}
    abandoned = {run["run"]: run["abandoned"]["copies"] for run in model.get("training_runs", ())}
    return model["content"]["verified"]["n"] > sum(copies.values()) + sum(abandoned.values())

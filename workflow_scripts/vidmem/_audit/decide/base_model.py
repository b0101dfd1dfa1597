"""Which copies a training is not to blame for: those of the items that its base model already reproduced.

docs/reference/methods/checkpoints.md explains the idea.

Special cases:
    * Only the copied item is excused, and not the other items of its source.
    * A copy at step 0 rules the run out if another run in the folder may be earlier, and lacks that copy at its own step 0.
      This run may then continue that one.
    * It also rules the run out if most samples of step 0 are copies, of two items or more. These weights were probably trained
      on them.
    * So does a copy at step 0 of a TensorBoard event file, because many scripts log their first epoch as step 0.
    * A copy at step 0 that may be a real image neither excuses nor rules out anything. That holds for a tile of a sheet, other
      than SimpleTuner's. It also holds for a file of an experiment tracker or an unknown trainer, if it scores at least 0.9 or
      recurs unchanged.
    * A video at step 0 is ignored in the same way if it copies from its first frame, for less than half its length. The model
      may have been given that frame.
"""

from __future__ import annotations

from typing import NamedTuple

import pandas as pd

FINDINGS = {"copy": "copied_items", "memorized": "memorized_items"}
"""Column of a finding -> the column with the ids of the training items that it is about."""


def with_excuses(samples: pd.DataFrame) -> pd.DataFrame:
    """Add `new_copy` and `new_memorized`, which count against a checkpoint, and `excused_items`, whose copies do not.

    Args:
        samples: those of all runs of a folder, with the columns of FINDINGS, and
            `run`, `step`, `is_compared` and `is_regularization`;
            `training`, which the runs of one training's EMA and plain weights share;
            `start`, which counts how often the trainer was started again;
            `time`, in seconds since 1970, or NaN if its zone is unknown;
            `may_be_trained`, if the name of a sample at step 0 does not prove that no training came before it;
            `may_be_real`, if it may be a real image that the trainer saved.
    """
    is_ignored = samples["is_regularization"] | (_is_at_start(samples) & samples["may_be_real"])
    for finding, column in FINDINGS.items():
        known = _known_items(samples, column)
        excused = [items & known[run] for items, run in zip(samples[column], samples["run"], strict=True)]
        is_new = samples[column] != pd.Series(excused, samples.index, object)
        samples = samples.assign(**{f"new_{finding}": samples[finding] & is_new & ~is_ignored})
        if finding == "copy":
            samples = samples.assign(excused_items=excused)
    return samples.assign(new_memorized=samples["new_memorized"] | samples["new_copy"])


def _is_at_start(samples: pd.DataFrame) -> pd.Series:
    return samples["step"].eq(0).fillna(False).astype(bool)


class _Beginning(NamedTuple):
    """When a run began, the items that its step 0 reproduces, and whether that step may be the base model."""

    time: float
    items: frozenset[str]
    may_be_base_model: bool


def _known_items(samples: pd.DataFrame, column: str) -> dict[str, frozenset[str]]:
    """Run -> its excused items. A run may continue any that did not begin later, so all these must reproduce an item."""
    trainings = {name: _beginning(rows, column) for name, rows in samples.groupby("training")}
    known = {}
    for run, name in samples.groupby("run")["training"].first().items():
        earlier = [other for other in trainings.values() if not other.time > trainings[name].time]
        has_base_model = any(other.may_be_base_model for other in earlier)
        known[run] = frozenset.intersection(*(other.items for other in earlier)) if has_base_model else frozenset()
    return known


def _beginning(samples: pd.DataFrame, column: str) -> _Beginning:
    first = samples[_is_at_start(samples) & samples["is_compared"] & ~samples["may_be_real"]]
    items = [frozenset[str]().union(*rows[column]) for _, rows in first.groupby("start")]
    # A base model knows an item or two. Weights that answer most prompts with different copies were trained on them.
    copied = first.loc[first["copy"], "copied_items"]
    if not items or (2 * len(copied) > len(first) and copied.nunique() > 1):
        items = [frozenset()]
    return _Beginning(samples["time"].min(), frozenset.intersection(*items), not first["may_be_trained"].all())

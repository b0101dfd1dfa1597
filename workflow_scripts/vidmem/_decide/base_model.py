"""Which copies a training is not to blame for: those of the items that its base model already reproduced.

docs/reference/methods/checkpoints.md gives the reasons.
"""

from __future__ import annotations

import pandas as pd

FINDINGS = {"copy": "copied_items", "memorized": "memorized_items"}
"""Column of a finding -> the column with the ids of the training items that it is about."""


def with_excuses(samples: pd.DataFrame) -> pd.DataFrame:
    """Add `new_copy` and `new_memorized`, which count against a checkpoint, and `excused_items`, whose copies do not.

    Args:
        samples: those of all runs of a folder, with the columns of FINDINGS, and
            `run`, `step`, `is_compared` and `is_regularization`;
            `training`, which the runs of one training's EMA and plain weights share;
            `time`, in seconds since 1970, or NaN if its zone is unknown;
            `may_be_trained`, if the name of a sample at step 0 does not prove that no training came before it;
            `may_be_real`, if it may be a real image that the trainer saved.
    """
    is_ignored = samples["is_regularization"] | (_is_at_start(samples) & samples["may_be_real"])
    for finding, column in FINDINGS.items():
        known = {run: _known_items(own, samples, column) for run, own in samples.groupby("run")}
        excused = [items & known[run] for items, run in zip(samples[column], samples["run"], strict=True)]
        is_new = samples[column] != pd.Series(excused, samples.index, object)
        samples = samples.assign(**{f"new_{finding}": samples[finding] & is_new & ~is_ignored})
        if finding == "copy":
            samples = samples.assign(excused_items=excused)
    return samples.assign(new_memorized=samples["new_memorized"] | samples["new_copy"])


def _is_at_start(samples: pd.DataFrame) -> pd.Series:
    return samples["step"].eq(0).fillna(False).astype(bool)


def _known_items(own: pd.DataFrame, samples: pd.DataFrame, column: str) -> frozenset[str]:
    """A run may continue any other that did not begin later. So an item must be reproduced at step 0 of all these."""
    known = _items_at_start(own, column)
    has_base_model = _is_at_start(own) & ~own["may_be_trained"]
    is_proven = has_base_model.any()
    for _, other in samples[samples["training"] != own["training"].iloc[0]].groupby("training") if known else ():
        if not other["time"].min() > own["time"].min():
            known &= _items_at_start(other, column)
            is_proven |= (_is_at_start(other) & ~other["may_be_trained"]).any()
    return known if is_proven else frozenset()


def _items_at_start(samples: pd.DataFrame, column: str) -> frozenset[str]:
    start = samples[_is_at_start(samples) & samples["is_compared"] & ~samples["may_be_real"]]
    # A base model knows an item or two. Weights that answer every prompt with another copy were trained on these items.
    if start["copy"].all() and start["copied_items"].nunique() > 1:
        return frozenset()
    return frozenset[str]().union(*start[column])

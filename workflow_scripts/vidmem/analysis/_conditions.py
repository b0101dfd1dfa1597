"""Under which conditions rates were measured, in sentences: the prompts, and how often training saw a clip."""

from __future__ import annotations

import pandas as pd

from ..base.clip_table import REFERENCE_SPLITS


def prompts_asked(shares: pd.DataFrame, model: str) -> list[str]:
    """What the prompts of a model describe: training clips, held-out clips, or nothing known.

    Args:
        shares: table 2.
        model: name of the model.
    """
    counts = shares[shares["model"] == model].set_index("kind")["n_prompts"].fillna(0).astype(int)
    total, held_out = int(counts.get("all", 0)), int(counts.get("heldout", 0))
    training = sum(int(counts.get(kind, 0)) for kind in REFERENCE_SPLITS)
    known = f"{training} of its {total} prompts are captions of training items, and {held_out} of held-out items"
    other = total - training - held_out
    return [f"{known}{f'; {other} describe no known item' if other else ''}."] if total else []


def repeated(training: pd.DataFrame) -> list[str]:
    """How often training saw a clip, where the corpus lists copies.

    Args:
        training: table of training_rows.
    """
    most = int(training["copies"].max()) if len(training) else 0
    if most < 2:
        return []
    often = int((training["copies"] > 1).sum())
    return [
        f"{often} of {len(training)} training items were duplicated in training, up to {most} times. "
        "Duplication promotes memorization, so these rates do not apply to items that occur once."
    ]

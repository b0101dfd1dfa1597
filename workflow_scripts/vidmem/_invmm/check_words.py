"""What the checks beside an inversion have found, in words. `vidmem invert` and an audit say the same."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import pandas as pd

from .._base.text import some
from .method.doubts import Doubt
from .method.outcome import PROBED

NAMED = 10
"""Most items that a sentence names."""
REASONS = {
    Doubt.NOT_FINITE: "the model gives NaN or infinite values",
    Doubt.ORDINARY_COPIES: "the search failed where ordinary samples succeed",
    Doubt.OTHER_SAMPLER: "the sampler of the tests draws unlike the model's own",
    Doubt.LOW_LOSS: "the denoising loss is far below that of every held-out item",
    Doubt.UNCHECKED: "the stored run did not check the model's own samples for copies and NaN",
}
_REMEDIES = {
    Doubt.NOT_FINITE: " Try float32, and check the weights.",
    Doubt.LOW_LOSS: " Try more steps, and audit the model's samples.",
    Doubt.UNCHECKED: " Add --forcerun probe_model, which inverts nothing again.",
}
ONE_SEED = "A ranking by one seed tells little: in a small trial, an item's score varied 2.6-fold between seeds."


def check_lines(rows: pd.DataFrame, names: pd.Series | None) -> Iterator[str]:
    """Which items ordinary samples copy, and for which ones the inversion is inconclusive.

    Args:
        rows: a row for each item, with the columns doubt, n_verified and n_ordinary, as far as they were measured.
        names: the name of each row; None on a page that may only count them.
    """
    rows = rows.reindex(columns=["doubt", "n_verified", "n_ordinary"]).assign(name=names)
    copied = rows[rows["n_verified"].fillna(0) > 0].sort_values("n_verified", ascending=False, kind="stable")
    if len(copied):
        counts = [f"{row.name} in {row.n_verified:.0f} of {row.n_ordinary:.0f}" for row in copied.itertuples()]
        which = "" if names is None else _listing(counts)
        yield f"Ordinary samples copy {some(len(copied), 'item')} without any inversion{which}."
    for doubt, reason in REASONS.items():
        if len(own := rows[rows["doubt"] == doubt.value]):
            which = "" if names is None else _listing([*own["name"]])
            count, remedy = some(len(own), "item"), _REMEDIES.get(doubt, "")
            yield f"The inversion is inconclusive for {count}, because {reason}{which}.{remedy}"


def _listing(names: Sequence[str]) -> str:
    more = f", and {len(names) - NAMED} more" if len(names) > NAMED else ""
    return f": {', '.join(names[:NAMED])}{more}"


def probed_sampler(rows: pd.DataFrame) -> dict[str, Any]:
    """The sampler of one inversion of an audit, from rows with the columns PROBED; empty if it is not known to stand in."""
    known = rows.reindex(columns=PROBED).dropna(subset="sampler")
    if known.empty or (row := known.iloc[0])["sampler"] == row["own_sampler"]:
        return {}
    return {"own": row["own_sampler"], "used": row["sampler"], "is_alike": bool(row["sampler_is_alike"])}


def sampler_lines(sampler: Mapping[str, Any]) -> list[str]:
    """What to say of a sampler that stands in for the model's own; nothing otherwise. The keys are those of SamplerChoice."""
    if sampler.get("is_alike") is None:
        return []
    swap = f"The tests use {sampler['used']} in place of the model's own sampler ({sampler['own']})."
    if sampler["is_alike"]:
        return [f"{swap} Their samples are alike."]
    return [
        f'{swap} Their samples differ, so "not replicated" is inconclusive. '
        "Try more denoising steps, or a deterministic sampler under which the model works."
    ]

"""The answer to "was my collection used?" as a page, with the spread of the evidence."""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence
from typing import Any

import matplotlib.pyplot as plt
import numpy as np

from ..._base.text import on_one_line
from ..._report.pages.rendering import data_address, render_page
from .evidence import BLIND_LEVEL, LEVEL


def evidence_plot(sets: Mapping[str, np.ndarray]) -> bytes:
    """PNG with the spread of the evidence in each set of clips, the unseen ones first."""
    figure, axes = plt.subplots(figsize=(7, 2.2), layout="constrained")
    shown = np.concatenate(list(sets.values()))
    bins = np.linspace(float(np.quantile(shown, 0.005)), float(np.quantile(shown, 0.995)), 30)
    for (name, values), colour in zip(sets.items(), ("#888888", "#c0392b"), strict=True):
        axes.hist(
            np.clip(values, bins[0], bins[-1]), bins, density=True, histtype="stepfilled", alpha=0.45, color=colour, label=name
        )
        axes.axvline(values.mean(), color=colour)
    axes.set(xlabel="membership score (line: mean)", yticks=[])
    axes.legend(frameon=False)
    file = io.BytesIO()
    figure.savefig(file, format="png", dpi=150)
    plt.close(figure)
    return file.getvalue()


def collection_page(name: str, run: str, answers: Sequence[Mapping[str, Any]]) -> str:
    """The page of a collection.

    Args:
        name: name of the collection, untrusted.
        run: name of the audit.
        answers: one for each model: its `label`, `lines`, `told` of answer(), and `plot` as PNG.
    """
    shown = [dict(one) | {"image": one["plot"] and data_address("evidence.png", one["plot"])} for one in answers]
    parts = {"name": on_one_line(name, 120), "run": run, "answers": shown, "level": LEVEL, "blind_level": BLIND_LEVEL}
    return render_page(parts, "collection.html.j2")

"""The numbers of an audit for a logger: metrics.json, `Result.metrics` and `Memorization.compute`."""

from __future__ import annotations

from .layout import Layout, split_names

GROUP = "memorization"
"""The first part of every key. Loggers draw the keys of a group together."""

METRICS = Layout(
    "metrics.json",
    f"One flat object of floating-point numbers, [for a logger or a model card](../how-to/log-metrics.md). Each key begins "
    f"with `{GROUP}/`, and in an audit of several models with `{GROUP}/<model>/`. Rates lie between 0 and 1. A number that is "
    "not defined is left out, as motion is for images. `Memorization.compute` has every key, with NaN for such a number.",
    {
        "answer": "[The answer](../explanations/intervals.md#the-answers): 0 for *no evidence*, 1 for *inconclusive*, and 2 "
        "for *memorized*. It weighs the rates against chance, and against what could not be compared.",
    },
    {
        "memorized_rate, memorized_rate_low, memorized_rate_high": "The rate of "
        "[memorized](../explanations/memorization.md#three-words) samples, as the terminal states it, with its interval.",
        "verified_rate, verified_rate_low, verified_rate_high": "The rate of verified copies, with its interval. A model that "
        "is given frames has no interval.",
        "flagged_rate": "The rate of samples that are flagged by content. It includes look-alikes, and needs a threshold.",
        "motion_memorized_rate": "The rate of verified copies that also repeat the motion of their source, among the moving "
        "samples.",
        "motion_flagged_rate": "The rate of moving samples that are flagged by motion.",
        "n_samples": "The samples that were compared by content.",
        "n_failed": "The samples that could not be used.",
        "n_sources": "The training sources that memorized samples expose.",
    },
)
KEYS = [f"{GROUP}/{name}" for name in (*METRICS.names, *split_names(METRICS.optional))]
"""All keys that an audit of one model can have."""

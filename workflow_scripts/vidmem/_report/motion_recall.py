"""What an answer on motion could have found. Most edited copies are found, but many that a model has redrawn are not."""

from __future__ import annotations

from typing import Any

from .._decide.answers import UNDEFINED
from .._decide.results import Results
from .._search.motion_rivals import LARGE_CORPUS
from .calibrated_thresholds import copies_found
from .notes import Model

BENCHMARK_METRIC = "cofs"
AMONG_FEW = "two thirds of real motion transfers among 20 videos"
AMONG_MANY = "half of real motion transfers among 1,000 videos"
"""The recall of that metric, which docs/reference/methods/motion.md measures."""


def recall_keys(run: Results, model: Model) -> dict[str, Any]:
    """The key `recall` of the verdict on motion, and its `text` with a sentence on that; {} if there is no answer."""
    motion, corpus = model["motion"], model["corpus"]
    if motion["answer"] == UNDEFINED:
        return {}
    metric = motion["definition"]["metric"]
    found, total = copies_found(run.scores(f"calibration-{corpus}"), metric, run.thresholds(corpus)[metric])
    parts = [f"{found:,} of {total:,} edited copies here"] if total else []
    if metric == BENCHMARK_METRIC:
        parts.append(f"in our benchmark {AMONG_MANY if model['training']['n_compared'] >= LARGE_CORPUS else AMONG_FEW}")
    sentence = f"The search finds {', and '.join(parts)}." if parts else "How many copies the search finds was not measured."
    return {"recall": {"found": found, "n": total}, "text": f"{motion['text']} {sentence}"}

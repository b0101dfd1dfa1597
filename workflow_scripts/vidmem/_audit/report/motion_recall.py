"""What an answer on motion could have found. Most edited copies are found, but many that a model has redrawn are not."""

from __future__ import annotations

from typing import Any

from ..._config.coverage import has_only_pairs
from ..decide.answers import UNDEFINED
from ..decide.recall import Recall
from ..decide.results import Results
from ..search.motion_rivals import LARGE_CORPUS
from .corpus_counts import counts_of
from .notes import Model

BENCHMARK_METRIC = "cofs"
AMONG_FEW = "Expect it to miss about a third of the motions that a model copies."
AMONG_MANY = "Among this many training videos, expect it to miss about half of the motions that a model copies."
"""The recall of that metric, which docs/reference/methods/motion.md measures."""


def recall_keys(run: Results, model: Model) -> dict[str, Any]:
    """The keys `recall` and `text` of the verdict on motion, each with sentences on the recall; {} if there is no answer."""
    motion, corpus = model["motion"], model["corpus"]
    if motion["answer"] == UNDEFINED:
        return {}
    metric = motion["definition"]["metric"]
    recall = Recall.stated_in(motion)
    found, total = recall
    sentences = [motion["text"], "The search had no self-test on your data."]
    only_pairs = has_only_pairs(motion["definition"])
    if total and only_pairs:
        sentences[1] = f"In a self-test, {found:,} of {total:,} edited training clips match their own source."
    elif total:
        sentences[1] = f"In a self-test, the search finds {found:,} of {total:,} edited training clips."
    if metric == BENCHMARK_METRIC and not only_pairs and not recall.is_low:  # the self-test has refuted the benchmark
        n_videos = counts_of(run, corpus).n_training_videos
        sentences.append(AMONG_MANY if n_videos >= LARGE_CORPUS else AMONG_FEW)
    return {"recall": motion["recall"] | {"text": " ".join(sentences[1:])}, "text": " ".join(sentences)}

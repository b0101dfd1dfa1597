"""The tables and figures of an audit: what makes each, what a report says of it, and when it has nothing to show.

This module uses the standard library only, because the workflow plans from it.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, NamedTuple

from ..._config.audit import Audit


class Entry(NamedTuple):
    """A table or a figure.

    Attributes:
        subject: the job that makes it; see module_of.
        number: its number in a paper. Our own tables and figures have a topic instead.
        what: what it shows.
        caption: file of its caption in rules/report, without ending.
    """

    subject: str
    number: str
    what: str
    caption: str


TABLES = {
    "metric_validation": Entry("validation", "Metrics", "every metric on every kind of control", "metric_validation"),
    "memorization_rates": Entry("memorization", "Rates", "memorization rate of each model", "memorization_rates"),
    "content_detectors": Entry("detection", "Detectors", "comparison of the detectors for content", "detection"),
    "motion_detectors": Entry("detection", "Detectors", "comparison of the detectors for motion", "detection"),
    "copies": Entry("memorization", "Copies", "rate of flagged prompts against duplication", "copies"),
    "filter_ablation": Entry("validation", "Filter", "what the natural motion filter removes and costs", "filter"),
    "not_done": Entry("detection", "Not done", "analyses that were left out, and why", "not_done"),
    "corpus_status": Entry("corpus", "Corpus", "items by source, split and status", "corpus_status"),
    "corpus_motion": Entry("corpus", "Corpus", "fraction of windows that are static or show natural motion", "corpus_motion"),
    "prompts": Entry("prompts", "Prompts", "captions most prone to trigger memorization, with every signal", "prompts"),
    "calibration": Entry(
        "calibration", "Calibration", "false-positive rates and recall, by negatives and threshold", "calibration"
    ),
    "label_validation": Entry("labels", "Labels", "metrics against human judgement", "labels"),
    "clips": Entry("memorization", "Clips", "every training item and its nearest generated sample", "clips"),
    "matches": Entry("memorization", "Matches", "where each sample matches the training data: files and seconds", "matches"),
    "versions": Entry("memorization", "Versions", "the training files that show one memorized picture or shot", "versions"),
    "training_to_fix": Entry(
        "memorization", "To fix", "training items with flagged samples, and what to do about each", "to_fix"
    ),
    "mitigation": Entry(
        "mitigation", "Mitigation", "flagged prompts before and after a mitigation, and its cost", "mitigation"
    ),
    "regions": Entry("regions", "Regions", "partial copies found by whole-frame and by region search", "regions"),
    "invmm_scores": Entry("inversion", "InvMM", "inversion scores of every image and seed", "invmm"),
    "invmm_images": Entry("inversion", "InvMM", "mean InvMM score of every image", "invmm"),
    "invmm_separation": Entry("inversion", "InvMM", "how well InvMM separates duplicated from held-out images", "invmm"),
    "invmm_factors": Entry("inversion", "InvMM", "what the InvMM score depends on", "invmm"),
    "invmm_membership": Entry("inversion", "InvMM", "memorization against membership", "invmm"),
    "invmm_chance": Entry("inversion", "InvMM", "replication without inversion, and false positives", "invmm"),
}
PRINTED_TABLES = [name for name in TABLES if name != "clips"]
"""The tables that `vidmem tables` also writes for readers. That of all training items is written in parts, as CSV only."""
PRINTED_ENDINGS = ("md", "tex")
FIGURES = {
    "best_matches": Entry("matches", "Matches", "the best matches of every model by content", "gallery"),
    "matches_near_threshold": Entry("matches", "Matches", "matches of every model around the threshold", "gallery"),
    "motion_matches": Entry("matches", "Matches", "the best matches by the audit's metric of motion", "motion"),
    "region_matches": Entry("matches", "Matches", "regions of training items in generated samples", "region_panel"),
    "score_distributions": Entry("memorization", "Scores", "score distributions with thresholds", "distributions"),
    "flagged_by_duplication": Entry("memorization", "Copies", "rate of flagged prompts against duplication", "copies"),
    "flagged_by_training_step": Entry("memorization", "Training", "flagged rate against training steps", "training_steps"),
    "detection_roc": Entry("detection", "Detectors", "ROC of first-step detection", "detection_roc"),
    "guidance_magnitudes": Entry("detection", "Detectors", "guidance magnitudes along the denoising steps", "magnitudes"),
    "calibration_curves": Entry(
        "calibration", "Calibration", "recall and false-positive rate against the threshold", "calibration_curve"
    ),
    "score_normalisation": Entry("calibration", "Calibration", "effect of score normalisation", "normalisation"),
    "invmm_copies": Entry("inversion", "InvMM", "score against duplication", "invmm"),
    "invmm_distribution": Entry("inversion", "InvMM", "distribution of the scores", "invmm"),
    "invmm_samples": Entry("inversion", "InvMM", "targets, samples from the inverted noise, samples from the prior", "invmm"),
    "invmm_training_steps": Entry("inversion", "InvMM", "score against training steps", "invmm"),
    "invmm_sampling": Entry("inversion", "InvMM", "samplers, guidance and conditioning", "invmm"),
    "invmm_membership": Entry("inversion", "InvMM", "memorization against membership", "invmm"),
}
PAPER = {
    "table1.csv": Entry("paper", "Table 1", "validation of the metrics", "paper"),
    "table2.csv": Entry("paper", "Table 2", "memorized samples by the paper's definition, and mean scores", "paper"),
    "table3.csv": Entry("paper", "Table 3", "detection by the number of steps", "paper"),
    "pairs.csv": Entry("paper", "Pairs", "each sample with its training item, and their scores", "paper"),
    "figure1.png": Entry("paper", "Figure 1", "prompted samples below their training videos", "paper"),
    "figure2.png": Entry("paper", "Figure 2", "frame pairs and their optical flow", "paper"),
    "figure3.png": Entry("paper", "Figure 3", "training images beside the most similar frames", "paper"),
    "figure4.png": Entry("paper", "Figure 4", "samples without prompts below their closest training videos", "paper"),
    "figure5.png": Entry("paper", "Figure 5", "further pairs of the first prompted model", "paper"),
    "figure_pans.png": Entry("paper", "Pans", "similar flow that the filter rejects", "paper"),
}
"""The files of the folder `paper`, which follow the video paper's protocol. TABLES and FIGURES are our extensions."""
INVMM_PAPER = {
    "invmm_detection.csv": Entry("inversion", "InvMM, Table 1", "detection of memorized images", "invmm"),
    "invmm_weight.csv": Entry("inversion", "InvMM, Figure 3", "ablation of the adaptive weight, in numbers", "invmm"),
    "invmm_weight.png": Entry("inversion", "InvMM, Figure 3", "ablation of the adaptive weight", "invmm"),
}
"""The experiments of the InvMM paper, in the same folder."""
PAGE_TABLES = {
    "shares": "memorization_rates", "calibration": "calibration", "copies": "copies", "detection": "content_detectors",
    "mitigation": "mitigation", "inversion": "invmm_images",
}  # fmt: skip
"""What a table tells the report page -> name of the table."""
PAGE_FIGURES = {
    "scores": "score_distributions", "copies": "flagged_by_duplication", "calibration": "calibration_curves",
    "detection": "detection_roc", "motion": "motion_matches", "regions": "region_matches",
    "inversion": "invmm_copies", "steps": "flagged_by_training_step",
}  # fmt: skip
"""What a picture of the report page shows -> name of the figure."""
_MADE_ELSEWHERE = {
    "paper": "_video_paper/exhibits/folder",
    "inversion": "_invmm/exhibits/scores",
    "mitigation": "_tools/mitigation/exhibits",
}


def module_of(subject: str) -> str:
    """The module whose function `make` makes the tables and figures of a subject, as a path below the library.

    >>> module_of("corpus"), module_of("paper")
    ('_report/exhibits/corpus', '_video_paper/exhibits/folder')
    """
    return _MADE_ELSEWHERE.get(subject, f"_report/exhibits/{subject}")


def checkpoints_of(models: Mapping[str, Mapping[str, Any]]) -> dict[str, dict[str, int]]:
    """Trainings of which an audit has several checkpoints: name of the training -> name of the model -> steps it had.

    Models whose names do not end with their steps are taken for one training on their corpus.

    Args:
        models: models as Audit.described describes them.
    """
    found: dict[str, dict[str, int]] = {}
    for name, about in models.items():
        if (steps := about.get("trained_steps")) is not None:
            training = re.sub(rf"-0*{steps}$", "", name)
            found.setdefault(training if training != name else about["corpus"], {})[name] = steps
    return {name: own for name, own in found.items() if len(own) > 1}


def experiments_of(audit: Audit) -> dict[str, Entry]:
    """Those of INVMM_PAPER that an audit has. The ablation needs a study of the weight."""
    factors = [inversion["study"].get("factor") for inversion in audit.config["inversions"].values()]
    return {name: entry for name, entry in INVMM_PAPER.items() if factors and ("weight" in factors or "weight" not in name)}


def why_empty(audit: Audit) -> dict[str, str]:
    """Figure -> why it would show nothing in an audit; only such figures are in there."""
    described = {name: audit.described(name) for name in audit.models}
    prompted = [about["prompted"] for about in described.values()]
    studied = {inversion["study"].get("factor") for inversion in audit.config["inversions"].values()} - {None}
    reasons = {
        "motion_matches": "" if audit.moving else "No model of this audit makes videos that are compared with videos.",
        "flagged_by_duplication": "" if any(prompted) else "No model of this audit takes prompts.",
        "flagged_by_training_step": "" if checkpoints_of(described) else "No model of this audit has several checkpoints.",
        "region_matches": "" if audit.region_shards else "This audit does not search regions.",
    }
    unguided = "" if audit.guided else "No model of this audit generates from prompts here, so there is no guidance to read."
    uninverted = "" if audit.inversions else "This audit inverts no model."
    reasons |= {name: {"detection": unguided, "inversion": uninverted}[entry.subject] for name, entry in FIGURES.items()
                if entry.subject in ("detection", "inversion")}  # fmt: skip
    if "training_steps" not in studied:
        reasons["invmm_training_steps"] = "No inversion of this audit studies training steps."
    if not studied - {"training_steps", "weight"}:
        reasons["invmm_sampling"] = "No inversion of this audit studies how a model samples."
    return {name: reason for name, reason in reasons.items() if reason}

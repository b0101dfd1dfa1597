"""Which columns of each table are printed, and under which headings. A table without a layout is laid out by its subject."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

import pandas as pd

from ..._base.text import on_one_line, sentence, short_name
from ..._config.descriptor_words import DEFAULT_DESCRIPTOR, content_labels
from ..._invmm.check_words import ONE_SEED
from .catalogue import TABLES
from .table_files import NOTHING, Exhibit, area, counted, cut_exhibit, level_words, percent, without_gaps
from .table_words import FEW_IMAGES, duplication, printed_reason, ranking_note, term

MAX_NAME_LENGTH = 40
"""Letters of a file name or a prompt, so that a full table fits on a page."""


class Layout(NamedTuple):
    """How a table is printed.

    Attributes:
        columns: heading -> a column that is printed as it is, or a function followed by the columns that it takes.
            In a heading, a name in braces stands for one of the content_labels.
        note: what the headings leave unsaid. A name in braces stands for one of the sentences of _remarks.
        gaps: when a value is missing.
        empty: why the table can have no rows.
    """

    columns: Mapping[str, str | tuple]
    note: str = ""
    gaps: str = ""
    empty: str = "No image was inverted."


def printed(name: str, table: pd.DataFrame, level: float, descriptor: str = DEFAULT_DESCRIPTOR) -> Exhibit:
    """What readers see of a table of LAYOUTS, whose intervals have this level."""
    layout, caption = LAYOUTS[name], sentence(TABLES[name].what)
    if table.empty:
        return Exhibit(caption, layout.empty, pd.DataFrame())
    if name == "training_to_fix":  # two crops of one video differ only in their IDs
        table = table.assign(file=table["file"].mask(table.duplicated(["corpus", "file", "start_s"], keep=False), ""))
    # A table may have millions of rows, so it is cut, by its first column, before its cells are written.
    first, source = next(iter(layout.columns.items()))
    groups = table[source if isinstance(source, str) else source[1]].reset_index(drop=True)
    cut = cut_exhibit(Exhibit(caption, layout.note, groups.to_frame(first)), "rows")
    rows = table.iloc[cut.table.index].to_dict("records")
    columns = {heading.format(**content_labels(descriptor)): source for heading, source in layout.columns.items()}
    cells = [{heading: _cell(row, source) for heading, source in columns.items()} for row in rows]
    note = cut.note.format(**_remarks(table, rows, cells, level))
    return without_gaps(Exhibit(caption, " ".join(note.split()), pd.DataFrame(cells, dtype=object)), layout.gaps)


def _remarks(table: pd.DataFrame, rows: Sequence[Mapping], cells: Sequence[Mapping], level: float) -> dict[str, str]:
    """Name -> a sentence for a note, or '' if the printed rows have nothing that it explains."""

    def has_cell(pattern: str) -> bool:
        return any(re.search(pattern, cell) for row in cells for cell in row.values() if isinstance(cell, str))

    has_area, has_count = has_cell(r"^-?\d\.\d{3}\b"), has_cell(r"^[\d,]+ of [\d,]+$")
    n_seeds = table.groupby("model")["seed"].nunique() if "seed" in table else table.get("n_seeds", ())
    return {
        "intervals": f"Parentheses: {level_words(level)}." if has_cell(r"\(\S+ to \S+\)$") else "",
        "ranking": ranking_note(row.get("n_smallest", 0) for row in rows) if has_area or has_count else "",
        "areas": "Each AUC separates the training images from the held-out ones." if has_area else "",
        "counts": _COUNTS if has_count else "",
        "correlation": "The correlation is of level and score." if has_area else "",
        "one_seed": ONE_SEED if 1 in set(n_seeds) else "",
    }


def side_by_side(table: pd.DataFrame, keys: list[str], across: str) -> pd.DataFrame:
    """Join the rows with equal keys. Each value of `across` becomes a column, with what the column `cell` held."""
    groups = table.groupby(keys, sort=False)
    return pd.DataFrame([{**own.iloc[0], **dict(zip(own[across], own["cell"]))} for _, own in groups])


def _cell(row: Mapping[str, Any], source: str | tuple) -> Any:
    write, *columns = (None, source) if isinstance(source, str) else source
    values = [row[column] for column in columns]
    if pd.isna(values[0]):
        return NOTHING
    return write(*values) if write else values[0]


def _name(text: str, second: float = 0) -> str:
    return short_name(text, MAX_NAME_LENGTH) + (f" at {second:.1f} s" if second > 0 else "")


def _verifies(verified: bool) -> str:
    return "yes" if verified else "no"


def _invmm(score: float, low: float | None = None, high: float | None = None) -> str:
    """The scores span orders of magnitude, so they have significant digits and not a number of decimals."""
    interval = "" if pd.isna(high) else f" ({low:.2g} to {high:.2g})"
    return "infinite" if score == float("inf") else f"{score:#.2g}{interval}"


def _invmm_or_doubt(doubt: str, score: float, *interval: float) -> str:
    return f"inconclusive: {term(doubt)}" if doubt else _invmm(score, *interval)


def _judged(verified: bool, memorized: bool, flagged: bool) -> str:
    return "verified" if verified else "memorized" if memorized else "flagged" if flagged else "not flagged"


_AUC = area, "auc", "auc_low", "auc_high"
_COPIES = {"Repeats in training": (duplication, "copies")}
_CORPUS = {"Corpus": (lambda name: name.removeprefix("corpus-"), "set")}
_INVERSION = {"Inversion": "model", "Descriptor": "descriptor"}
_INVERTED: dict[str, str | tuple] = {**_INVERSION, "Image": (_name, "image_id"), **_COPIES}
_ORDINARY = {"Ordinary samples that show it": (counted, "n_shown", "n_ordinary"), "Loss": ("{:.2g}".format, "denoising_loss")}
_INVMM = "InvMM: KL divergence from the prior in nats per dimension. It is low if memorized, and infinite if not replicated."
_COUNTS = f"If a group has fewer than {FEW_IMAGES} images, the cell counts those that outscore every held-out one."
_ONE_CLASS = "no image with so many copies, or no held-out image, was inverted"

LAYOUTS = {
    "copies": Layout(
        {"Model": "model", "Training item": "data", **_COPIES, "Prompts": "n",
         "Prompts flagged": (percent, "content_share", "low", "high"), "Mean {gsscd}": "mean_own_gsscd"},
        "Each prompt is the caption of one item, and its samples are compared with that item only. "
        "It is flagged if they reach the threshold, so these are no memorization rates. {intervals}",
        "no sample could be compared with the item", "No samples were generated from captions of the corpus.",
    ),
    "filter_ablation": Layout(
        {"Corpus": "corpus", "Metric": "metric", "Kind of pair": (term, "pairs"), "Pairs": "n", "No filter": "none",
         "Static test": "static", "Static and affine tests": "static+affine", "Whole filter": "static+affine+entropy"},
        "The rates are of flagged pairs, and only motion copies should be flagged. "
        "The whole filter also tests the entropy of the flow's directions. {intervals}",
        empty="No pair has a motion score.",
    ),
    "not_done": Layout(
        {"Model": "model", "Analysis": "what", "Reason": (printed_reason, "reason")}, empty="Nothing was left out.",
    ),
    "corpus_status": Layout(
        {**_CORPUS, "Source": "source", "Split": (term, "split"), "Status": (term, "status"), "Reason": "reason",
         "Items": "clips", "Frames": "frames", "Repeats in training": "copies"},
        empty="No item is listed.",
    ),
    "corpus_motion": Layout(
        {**_CORPUS, "Split": (term, "split"), "Windows": "windows", "Static": (percent, "static"),
         "Camera motion": (percent, "affine"), "One direction": (percent, "entropy"), "Other motion": (percent, "moving")},
        "A window falls into the first class that applies. The natural motion filter excludes the first three.",
        empty="No item has enough frames for a motion window.",
    ),
    "prompts": Layout(
        {"Corpus": "corpus", "Rank": (int, "rank"), "Prompt": (lambda text: on_one_line(text, MAX_NAME_LENGTH), "prompt"),
         "Repeats in training": (int, "copies"),
         "Identical captions": (int, "n_identical_captions"), "Similar captions": (int, "n_near_captions"),
         "Similar items": (int, "n_near_duplicate_clips"), "One-step score, percentile": (percent, "white_box")},
        "The rank combines all signals that were measured.",
        "the prompt describes no item of the corpus, or no model was probed with it", "The corpus has no captions.",
    ),
    "calibration": Layout(
        {"Corpus": "corpus", "Metric": "metric", "Negatives": (term, "negatives"), "Threshold": "threshold",
         "Setting": "setting", "Negatives flagged": (counted, "n_fired", "n_negative"),
         "False-positive rate (FPR)": (percent, "fpr", "fpr_low", "fpr_high"), "Edited copies": "n_positive",
         "Recall": (percent, "recall", "recall_low", "recall_high")},
        "The negatives leave out the held-out items that serve to normalise scores. "
        "Leave-one-out: each training item is searched among the others. {intervals}",
        "no edited copy has a score", "There are too few real items to measure a false-positive rate.",
    ),
    "label_validation": Layout(
        {"Corpus": "corpus", "Metric": "metric", "Motion filter": "filtered", "Copies": "n_positive",
         "Other pairs": "n_negative", "AUC": _AUC, "Threshold": "threshold", "Precision": (percent, "precision"),
         "Recall": (percent, "recall"), "Other pairs flagged": (percent, "false_positive_rate")},
        "{intervals}", "a class has no pairs, or no pair is flagged", "No pairs were labelled.",
    ),
    "matches": Layout(
        {"Model": "model", "Match by": "kind", "Sample": (_name, "generated_file", "generated_s"),
         "Training item": (_name, "training_file", "training_s"), "Score": "score",
         "Result": (_judged, "verified", "memorized", "flagged")},
        "The strongest matches come first.", empty="No sample could be compared.",
    ),
    "versions": Layout(
        {"Model": "model", "Matched item": (_name, "matched_id"), "Memorized samples": "samples",
         "Training file": (_name, "training_file"), "Relation": "relation"},
        empty="No versions of a memorized training item were found.",
    ),
    "training_to_fix": Layout(
        {"Corpus": "corpus", "Training item": (lambda clip, file, at: _name(file or clip, at), "clip_id", "file", "start_s"),
         "Matching samples": "times", "Match by": "kind", "Score": "score", "Action": "action", "Reason": "reason"},
        "If an item has verified copies, only those count as matching samples.",
        empty="No training item was found that needs fixing.",
    ),
    "mitigation": Layout(
        {"Mitigation": "name", "Model": "model", "Prompts": "n_prompts", "Flagged by": "kind",
         "Prompts flagged before": (percent, "share_before", "low_before", "high_before"),
         "Prompts flagged after": (percent, "share_after", "low_after", "high_after"), "p-value": ("{:.2g}".format, "p"),
         "Embedding similarity": "prompt_similarity", "Sample similarity": "clip_similarity"},
        "The p-value is from McNemar's test. The similarities compare before with after; 1 means unchanged. {intervals}",
        "no sample has a score", "No mitigation was evaluated.",
    ),
    "regions": Layout(
        {"Corpus": "corpus", "Kind of copy": "control", "Items": "n",
         "Flagged by whole frames": (percent, "whole_found", "whole_low", "whole_high"),
         "Flagged by regions": (percent, "found", "low", "high"), "Median IoU with the true region": "overlap"},
        "Held-out and leave-one-out items are no copies, so their rates are false positives. {intervals}",
        "no copied region was found", "This audit does not search regions.",
    ),
    "invmm_scores": Layout(
        {**_INVERTED, "Seed": "seed", "Status": (term, "status"), "InvMM": (_invmm_or_doubt, "doubt", "score"),
         "Best similarity": "best_similarity", "Steps": "steps", "Replica verifies": (_verifies, "verified"), **_ORDINARY},
        _INVMM + " {one_seed}", "there is no replica, or the inversion diverged before its first check",
    ),
    "invmm_images": Layout(
        {**_INVERTED, "Seeds that replicated it": (counted, "n_replicated", "n_seeds"),
         "Mean InvMM": (_invmm_or_doubt, "doubt", "score", "score_low", "score_high"), "Best similarity": "best_similarity",
         **_ORDINARY},
        _INVMM + " {one_seed} {intervals}", "the inversion diverged before its first check",
    ),
    "invmm_separation": Layout(
        {**_INVERSION, "Conditioning": "mode", "Repeats in training": ("{} or more".format, "planted"),
         "Duplicated images": "n_positive", "Held-out images": "n_negative", "Separation": "cell"},
        "{areas} {counts} {ranking} {intervals}", _ONE_CLASS,
    ),
    "invmm_factors": Layout(
        {"Factor": (term, "factor"), **_INVERSION, "Levels": "level", "Images replicated at each level": "replicated",
         "Their mean InvMM": "scores", "Rank correlation": (area, "rank_correlation", "correlation_low", "correlation_high")},
        _INVMM + " {correlation} {ranking} {intervals}",
        "the levels have no order, or do not differ",
    ),
    "invmm_membership": Layout(
        {**_INVERSION, **_COPIES, "Training images": "n_positive", "Held-out images": "n_negative",
         **{f"By {term(method)}": method for method in ("loss", "secmi", "invmm")},
         "Inversions that replicated": (percent, "replicated_share")},
        "{areas} {counts} {ranking} {intervals}", _ONE_CLASS,
    ),
    "invmm_chance": Layout(
        {**_INVERSION, "Event": "probe", "Cases": (counted, "found", "n"), "Rate": (percent, "share", "low", "high")},
        "A plain sample starts from noise of the prior. {intervals}", "there are no such cases",
    ),
}  # fmt: skip

"""Table 1: how well OFS-k, VSSCD and GSSCD tell copies from other pairs.

Special cases:
    * Your labels replace the controls only for the kind of memorization that they judge. Labelled whole videos are compared
      by their keyframes.
    * Among the controls, no kind of negative has more pairs than there are copies. Unrelated pairs would otherwise hide the
      effect of the filter.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from ..._audit.calibrate.control_plan import expected_answers
from ..._audit.calibrate.control_sets import ORIGIN
from ..._audit.calibrate.controls import CAMERA_MOVES
from ..._audit.calibrate.labels import listed_labels, name_by_set
from ..._audit.calibrate.validation import known_pairs, moving_clips, unrelated_control
from ..._audit.extract.clip_features import ClipFeatures
from ..._audit.pipeline.pairs import ALL_FRAMES
from ..._audit.pipeline.validation import controlled_features
from ..._base.seeding import seed_of
from ..._base.store import stacked
from ..._base.text import some
from ..._config.descriptor_words import DEFAULT_DESCRIPTOR, content_labels, is_sscd, with_descriptor
from ..._metrics.registry import GSSCD, KINDS, OFS, SCENES, metric_of
from ..._report.exhibits.labels import labelled_pairs
from ..._report.exhibits.paper_files import LABEL, Heading, PaperTable, decimals, printed_table, without_empty_columns
from ..._report.exhibits.run import Run
from ..._report.exhibits.table_files import level_words
from ..._report.exhibits.validation import compare
from .protocol import (
    FILTER_NOTE,
    NO_THRESHOLD,
    THRESHOLDS,
    PairMotion,
    content_method,
    flow_method,
    methods_note,
    pair_motion,
    thresholds_of,
)
from .published import SOURCE, TABLE_1, paper_model, with_published_descriptor

WINDOW_LENGTHS = (1, 2, 3, 4)
LABELS = "labels"
CONTROLS = "controls"
TRUTH_WORDS = {LABELS: "labelled pairs", CONTROLS: "controlled pairs with a known answer"}
FILTER_WORDS = {False: "w/o NMF", True: "w/ NMF"}
MEASURES = ("AUC", "F1")
METRICS_MEANING = "{vsscd} is the mean similarity of frames at the same time, and {gsscd} that of the most similar frames."
"""Explains the names that the metrics of content have with another descriptor than SSCD."""


class KnownPairs(NamedTuple):
    """Pairs with a known answer for one kind of memorization.

    Attributes:
        truth: LABELS or CONTROLS.
        pairs: the columns of known_pairs, with clips named by set/id, and `label`, which is true for a copy.
        features: the descriptors or the flows of these clips.
    """

    truth: str
    pairs: pd.DataFrame
    features: list[ClipFeatures]


def controlled_pairs(run: Run) -> dict[str, KnownPairs]:
    """Kind -> the controlled pairs of all corpora."""
    seed = run.settings["seed"]
    tables = []
    features: dict[str, list[ClipFeatures]] = {kind: [] for kind in KINDS}
    for corpus in run.corpora:
        name = f"controls-{corpus}"
        lists: dict[str, tuple[str, str]] = {
            kind: (run.lists(kind)[f"corpus-{corpus}"], run.lists(kind)[name]) for kind in KINDS
        }
        sampled, found = controlled_features(lists, seed, whole=run.clips(name)["control"].eq(ORIGIN).any())
        movers = moving_clips(sampled, found["motion"][0], run.settings["controls"]["moving"])
        pairs = known_pairs(found["content"][1].clips, sampled, movers, seed).astype("str")
        tables.append(pairs.assign(**{column: f"{name}/" + pairs[column] for column in ("first", "second", "cluster")}))
        for kind in KINDS:
            features[kind] += [name_by_set(own, name) for own in found[kind]]
    metrics = {"content": GSSCD, "motion": OFS}
    return {kind: KnownPairs(CONTROLS, _balanced(stacked(tables), metrics[kind], seed), features[kind]) for kind in KINDS}


def _balanced(pairs: pd.DataFrame, metric: str, seed: int) -> pd.DataFrame:
    """The pairs with a label for a metric. No kind of negative has more pairs than there are copies.

    Thousands of unrelated pairs would otherwise hide the pans, and with them what the filter does.
    """
    answers = expected_answers(metric) | {unrelated_control(metric): False}
    pairs = pairs.assign(
        label=pairs["control"].map(answers),
        order=[seed_of("balanced pairs", seed, *pair) for pair in zip(pairs["first"], pairs["second"])],
    )
    pairs = pairs.dropna(subset="label").astype({"label": bool}).sort_values("order")
    return pairs.groupby("control").head(max(1, pairs["label"].sum())).sort_values(["first", "second"])


def validation_rows(run: Run, controls: dict[str, KnownPairs]) -> pd.DataFrame:
    """Table 1 with a row for each metric, k and filter. The user's labels replace the controls of the kinds that they judge."""
    known = dict(controls)
    if (path := run.settings["labels"]["file"]) and listed_labels(path):
        labels, *features = labelled_pairs(run, path)
        for kind, own in labels.assign(control="human", cluster=labels["first"]).groupby("kind"):
            known[kind] = KnownPairs(LABELS, own, features[KINDS.index(kind)])
    rows = [*_motion_rows(run, known["motion"]), *_content_rows(run, known["content"])]
    published = TABLE_1 if any(map(paper_model, run.settings["models"].values())) else {}
    for row in rows:
        row["published_auc"], row["published_f1"] = published.get((row["metric"], row["k"], row["filtered"]), (np.nan, np.nan))
    return pd.DataFrame(rows).astype({"k": "Int64"})


def _motion_rows(run: Run, known: KnownPairs) -> Iterator[dict[str, Any]]:
    pairs = list(zip(known.pairs["first"], known.pairs["second"]))
    for k in WINDOW_LENGTHS:
        scores = pd.DataFrame(pair_motion(pairs, known.features, k), columns=PairMotion._fields)
        for is_filtered, column in ((False, "ofs_unfiltered"), (True, "ofs")):
            judged = _judged(run, known, scores[column].to_numpy(float), THRESHOLDS["motion"])
            yield {"metric": OFS, "k": k, "filtered": is_filtered, **judged, "method": flow_method(known.features)}


def _content_rows(run: Run, known: KnownPairs) -> Iterator[dict[str, Any]]:
    used = [features for features in known.features if features.spans]
    owners = {name: features for features in used for name in features.spans}
    frames = "keyframes" if any("box" in features.rows for features in used) else ALL_FRAMES
    method = content_method(used[0].provenance if used else "", frames)
    for metric in (SCENES, GSSCD):
        pairs = zip(known.pairs["first"], known.pairs["second"])
        values = [metric_of(metric).pair(owners[one].of(one), owners[other].of(other)).score for one, other in pairs]
        judged = _judged(run, known, np.array(values, float), thresholds_of(run.settings)["content"])
        yield {"metric": metric, "k": None, "filtered": False, **judged, "method": method}


def _judged(run: Run, known: KnownPairs, values: np.ndarray, threshold: float) -> dict[str, Any]:
    """AUC and F1 of the scores of some pairs. Those without a score are in no class."""
    pairs = known.pairs.assign(value=values).dropna(subset="value")
    is_copy = pairs["label"]
    is_flagged = pairs["value"] > threshold
    measured = compare(pairs[is_copy], pairs[~is_copy], threshold, run.interval, run.settings["seed"])
    has_f1 = is_copy.nunique() == 2 and not np.isnan(threshold)
    f1 = 2 * (is_copy & is_flagged).sum() / (is_copy.sum() + is_flagged.sum()) if has_f1 else np.nan
    return {
        "truth": known.truth,
        **dict(zip(("n_positive", "n_negative", "auc", "auc_low", "auc_high", "threshold"), measured)),
        "f1": f1,
        "n_camera_moves": int(pairs["control"].eq("camera").sum()),
    }


def validation_exhibit(table: pd.DataFrame, level: float, descriptor: str = DEFAULT_DESCRIPTOR) -> PaperTable:
    """Table 1 as the paper prints it: one part for OFS-k, and one for the metrics of content. A part needs a value."""
    labels = content_labels(descriptor)
    table = table.assign(label=table["metric"].map(labels))
    kinds = {"motion": table[table["metric"] == OFS], "content": table[table["metric"] != OFS]}
    shown = {kind: rows for kind, rows in kinds.items() if rows["auc"].notna().any()}
    subjects = {
        "motion": "OFS-k without and with natural motion filtering (NMF)",
        "content": f"{labels[SCENES]} and {labels[GSSCD]}",
    }
    truths = {kind: TRUTH_WORDS[rows["truth"].iloc[0]] for kind, rows in shown.items()}
    if len({*truths.values()}) == 1:
        judged = f"{', and of '.join(subjects[kind] for kind in shown)}, on {next(iter(truths.values()))}"
    else:
        judged = ", and of ".join(f"{subjects[kind]} on {truths[kind]}" for kind in shown)
    records = [row for rows in shown.values() for row in rows.to_dict("records")]
    caption = f"AUC and F1 of {judged or 'the metrics'}."
    counted = (
        f"Numbers of copies and of other pairs, and the AUC of each metric on them. Parentheses hold {level_words(level)}."
    )
    if "content" in shown and not is_sscd(descriptor):
        caption = f"{with_descriptor(caption, descriptor)} {METRICS_MEANING.format(**labels)}"
        counted = with_published_descriptor(counted, descriptor, shown["content"]["published_auc"].notna().any())
    return PaperTable(
        caption,
        [printed_table(_motion_cells(rows) if kind == "motion" else _content_cells(rows)) for kind, rows in shown.items()],
        [*_notes(kinds, shown)],
        counted,
        [without_empty_columns(printed_table(map(_baseline_cells, records)))] if records else [],
    )


def _motion_cells(rows: pd.DataFrame) -> Iterator[dict[Heading, str]]:
    for is_filtered, own in rows.groupby("filtered"):
        cells = {(f"k = {row['k']}", name): decimals(row[name.lower()]) for _, row in own.iterrows() for name in MEASURES}
        yield {LABEL: f"OFS-k {FILTER_WORDS[is_filtered]}", **cells}


def _content_cells(rows: pd.DataFrame) -> Iterator[dict[Heading, str]]:
    for row in rows.to_dict("records"):
        yield {LABEL: row["label"], **{("", name): decimals(row[name.lower()]) for name in MEASURES}}


def _baseline_cells(row: Mapping[str, Any]) -> dict[Heading, str]:
    return {
        LABEL: f"OFS-{row['k']} {FILTER_WORDS[row['filtered']]}" if row["metric"] == OFS else row["label"],
        ("Pairs", "Copies"): f"{row['n_positive']:,.0f}",
        ("Pairs", "Others"): f"{row['n_negative']:,.0f}",
        ("", "AUC"): decimals(row["auc"], 3, row["auc_low"], row["auc_high"]),
        **{("Published", name): decimals(row[f"published_{name.lower()}"]) for name in MEASURES},
    }


def _notes(kinds: Mapping[str, pd.DataFrame], shown: Mapping[str, pd.DataFrame]) -> Iterator[str]:
    for kind, rows in kinds.items():
        if kind in shown:
            yield _truth_note(kind.capitalize(), rows.iloc[0])
        else:
            yield f"The metrics of {kind} could not be judged, because that needs both copies and other pairs with a score."
    if not shown:
        yield "Your own labels give such pairs, and so do more edited copies (controls.clips)."
        return
    limits = [f"{THRESHOLDS[kind]} for {kind}" for kind, rows in shown.items() if rows["threshold"].notna().any()]
    if limits:
        yield f"F1 counts scores above the paper's thresholds: {' and '.join(limits)}."
    if len(limits) < len(shown):
        yield NO_THRESHOLD
    if (motion := shown.get("motion")) is not None:
        if motion["truth"].eq(CONTROLS).all() and not motion["n_camera_moves"].any():
            yield f"Pairs of pans need two textured items, and more than {len(CAMERA_MOVES)} camera moves (controls.camera)."
        yield FILTER_NOTE
    yield methods_note(*(shown[kind]["method"] if kind in shown else [] for kind in KINDS))
    if any(rows["auc"].isna().any() for rows in shown.values()):
        yield "A value is missing unless both classes have a pair that is long enough."
    if any(rows["published_auc"].notna().any() for rows in shown.values()):
        yield f"{SOURCE} They rest on people's labels of other pairs."


def _truth_note(kind: str, row: pd.Series) -> str:
    counts = f"{some(int(row['n_positive']), 'positive')} and {some(int(row['n_negative']), 'negative')}"
    if row["truth"] == LABELS:
        return f"{kind}: labelled pairs, {counts}."
    moves = f", including {row['n_camera_moves']:,} with a common pan or another camera move" if row["n_camera_moves"] else ""
    return f"{kind}: controlled pairs, {counts}{moves}."

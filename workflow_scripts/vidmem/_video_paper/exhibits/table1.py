"""Table 1: how well OFS-k, VSSCD and GSSCD tell copies from other pairs.

Special cases:
    * Your labels replace the controls only for the kind of memorization that they judge. Labelled whole videos are compared
      by their keyframes.
    * Among the controls, no kind of negative has more pairs than there are copies. Unrelated pairs would otherwise hide the
      effect of the filter.
"""

from __future__ import annotations

from collections.abc import Iterator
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
from ..._audit.report.exhibits.labels import labelled_pairs
from ..._audit.report.exhibits.run import Run
from ..._audit.report.exhibits.table_files import Exhibit, number
from ..._audit.report.exhibits.validation import compare
from ..._base.seeding import seed_of
from ..._base.store import stacked
from ..._base.text import some
from ..._metrics.registry import GSSCD, KINDS, OFS, SCENES, metric_of
from .protocol import FILTER_NOTE, THRESHOLDS, PairMotion, content_method, flow_method, methods_note, pair_motion
from .published import SOURCE, TABLE_1, paper_model

WINDOW_LENGTHS = (1, 2, 3, 4)
LABELS = "labels"
CONTROLS = "controls"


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
        judged = _judged(run, known, np.array(values, float), THRESHOLDS["content"])
        yield {"metric": metric, "k": None, "filtered": False, **judged, "method": method}


def _judged(run: Run, known: KnownPairs, values: np.ndarray, threshold: float) -> dict[str, Any]:
    """AUC and F1 of the scores of some pairs. Those without a score are in no class."""
    pairs = known.pairs.assign(value=values).dropna(subset="value")
    is_copy = pairs["label"]
    is_flagged = pairs["value"] > threshold
    measured = compare(pairs[is_copy], pairs[~is_copy], threshold, run.interval, run.settings["seed"])
    f1 = 2 * (is_copy & is_flagged).sum() / (is_copy.sum() + is_flagged.sum()) if is_copy.nunique() == 2 else np.nan
    return {
        "truth": known.truth,
        **dict(zip(("n_positive", "n_negative", "auc", "auc_low", "auc_high", "threshold"), measured)),
        "f1": f1,
        "n_camera_moves": int(pairs["control"].eq("camera").sum()),
    }


def validation_exhibit(table: pd.DataFrame) -> Exhibit:
    """Table 1 as the paper prints it: OFS-k on the left, and the metrics of content on the right."""
    motion = table[table["metric"] == OFS]
    content = table[table["metric"] != OFS].set_index("metric")
    has_published = table["published_auc"].notna().any()
    rows = []
    for prefix, mark in [("", ""), *[("published_", ", published")] * int(has_published)]:
        for is_filtered, metric in ((False, SCENES), (True, GSSCD)):
            row = {"Motion metric": f"OFS-k {'with' if is_filtered else 'without'} NMF{mark}"}
            for own in motion[motion["filtered"] == is_filtered].to_dict("records"):
                row |= {f"k={own['k']} {name.upper()}": number(own[prefix + name]) for name in ("auc", "f1")}
            row["Content metric"] = metric.upper() + mark
            rows.append(row | {name.upper(): number(content.at[metric, prefix + name]) for name in ("auc", "f1")})
    notes = [_truth_note("Motion", motion.iloc[0]), _truth_note("Content", content.iloc[0])]
    if motion["truth"].eq(CONTROLS).all() and motion["n_positive"].any() and not motion["n_camera_moves"].any():
        notes += [f"Pairs of pans need two textured items, and more than {len(CAMERA_MOVES)} camera moves (controls.camera)."]
    notes += [f"F1 counts scores above {THRESHOLDS['motion']} for motion and {THRESHOLDS['content']} for content.", FILTER_NOTE]
    notes += [methods_note(content["method"], motion["method"])]
    notes += ["A value is missing unless both classes have a pair that is long enough."] if table["auc"].isna().any() else []
    notes += [f"{SOURCE} They rest on people's labels of other pairs."] if has_published else []
    caption = "OFS-k with and without the natural motion filter (left), and VSSCD against GSSCD (right)."
    return Exhibit(caption, " ".join(filter(None, notes)), pd.DataFrame(rows))


def _truth_note(kind: str, row: pd.Series) -> str:
    counts = f"{some(int(row['n_positive']), 'positive')} and {some(int(row['n_negative']), 'negative')}"
    if row["truth"] == LABELS:
        return f"{kind}: labelled pairs, {counts}."
    return f"{kind}: controlled pairs, {counts}, including {row['n_camera_moves']:,} with a common pan or another camera move."

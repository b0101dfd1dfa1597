"""Detection while generating: the tables of the detectors, what was left out, ROC curves and magnitudes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
from matplotlib.ticker import MaxNLocator

from ..._base.statistics import negatives_needed
from ..._base.text import some
from ..._models.generation.detector_records import DETECTORS
from ..._run import paths
from ..._video_paper.detection.evaluation import RATE, detector_scores, metric_case, planted_cases, step_values
from ..._video_paper.detection.probed_model import ModelGuidance
from ..._video_paper.detection.tables import FEWEST_MOVING, JUDGED, judged_tables, probed_models, verdicts_of
from .charts import label_panel, legend_above, legend_below, panel_grid, say_nothing, share_x_labels
from .column_figures import words_figure
from .figures import HELDOUT, MEMBER, PALETTE, STYLE
from .run import Run
from .table_files import Exhibit, area, cut_exhibit, level_words, number, percent, without_gaps
from .table_words import below_chance_note, printed_reason

LINE_STYLES = ("-", "--", "-.", ":", (0, (5, 1, 1, 1, 1, 1)))
CURVES = len(LINE_STYLES)
"""Most curves of a panel of detection_roc."""
COLOURS = [PALETTE[0], PALETTE[1], PALETTE[2], "black", PALETTE[4], PALETTE[9], PALETTE[7], PALETTE[8]]
"""Colours of its curves. The palette's three oranges look alike in thin lines, so only one is used."""
PRINTED = {"content": "content magnitude", "motion": "motion magnitude", "combined": "both magnitudes combined"}
"""Names in the rows of the tables that say more than the detector's label."""
MARKS = {"content": " †", "motion": " †"}
"""What follows the names of the video paper's detectors in a table."""

FLAGGED_TRUTH = "Flagged samples: a prompt is positive if its samples reach the threshold, whether memorized or not."


def make(run: Run) -> None:
    """Make the tables and figures of a run."""
    probed = probed_models(run)
    if run.settings.get("_judged"):  # the workflow has made them with these settings; a program has not
        tables = {name: run.parts(paths.DETECTION_TABLE(name=name)) for name in JUDGED}
    else:
        tables = judged_tables(run, probed)
    labels = {name: run.label_of(name) for name in run.models}
    for kind, name in (("content", "content_detectors"), ("motion", "motion_detectors")):
        run.save_table(name, tables[kind], detection_exhibit(tables[kind], kind, run.interval.level, labels))
    run.save_table("not_done", tables["not_done"])
    run.draw("detection_roc", lambda: detection_roc([panel for own in probed.items() for panel in roc_panels(run, *own)]))
    run.draw("guidance_magnitudes", lambda: magnitude_steps(pd.concat([along_steps(run, *own) for own in probed.items()])))


def roc_panels(run: Run, name: str, model: ModelGuidance) -> list[dict]:
    """Panels of detection_roc for a model: one for each planted number of repeats, and one for each kind of verdict."""
    planted = planted_cases(model.prompts, run.settings["detection"]["planted"])
    cases = {f"{case.data}s, {case.copies} repeats": case for case in planted if case.copies.endswith("+")}
    replayed = {kind: metric_case(table) for kind, table in verdicts_of(run, model).items()}
    cases |= {f"flagged by {kind}": case for kind, case in replayed.items()
              if kind == "content" or case.labels.sum() >= FEWEST_MOVING}  # fmt: skip
    values, label = model.first_steps(), run.label_of(name)
    scored = {title: detector_scores(values, case, model.prompts, run.settings["seed"]) for title, case in cases.items()}
    return [{"model": label, "case": case, "labels": cases[case].labels, "scores": own} for case, own in scored.items()]


def along_steps(run: Run, name: str, model: ModelGuidance) -> pd.DataFrame:
    """Guidance magnitudes of a model as magnitude_steps draws them."""
    bands = []
    for kind, verdicts in verdicts_of(run, model).items():
        flagged = metric_case(verdicts).labels
        chosen = model.guidance[(model.guidance["quantity"] == kind) & model.guidance["prompt_id"].isin(flagged.index)]
        values = step_values(chosen, DETECTORS[kind].over_frames).reset_index()
        bands.append(values.assign(flagged=values["prompt_id"].map(flagged).astype(bool)))
    return pd.concat(bands, ignore_index=True).assign(model=run.label_of(name))


def detection_exhibit(table: pd.DataFrame, kind: str, level: float, labels: Mapping[str, str] | None = None) -> Exhibit:
    """A row for each model and measured detector, at the first step at which one generation gives its score.

    The paper's detector comes first, and has a row for each number of steps.

    Args:
        table: rows of as_table.
        kind: 'content' or 'motion'.
        level: level of the intervals.
        labels: model -> the label that is printed in place of its name.
    """
    labels = {name: name for name in table["model"]} | dict(labels or {})
    caption = f"Detectors of {kind} memorization during generation, compared by prompt."
    single = table[table["generations"].astype(str).isin(["1", "1.0"]) & (table["status"] == "ok")].astype({"steps": str})
    at_end = [name for name, record in DETECTORS.items() if record.at_end]
    single = single[(single["steps"] == "all") | ~single["detector"].isin(at_end)]
    earliest = single.groupby(["model", "detector"])["steps"].transform("first")
    shown = single[(single["steps"] == earliest) | (single["detector"] == kind)]
    if shown.empty:
        return Exhibit(caption, " ".join(_not_measured(table, shown, labels)), pd.DataFrame())
    shown = shown[shown["copies"] == shown.groupby(["model", "truth", "data"])["copies"].transform("first")]
    shown = shown.assign(case=[_case(row) for row in shown.to_dict("records")])
    # For a sampler of at most ten steps, the first ten are all.
    repeated = shown.duplicated(["model", "detector", "case", "auc"], keep="last") & (shown["steps"] == "first 10")
    shown = shown[~repeated.groupby([shown["model"], shown["detector"], shown["steps"]]).transform("all")]
    # F1 and TPR are printed for one case, so it is the one that most models have.
    cases = list(shown.groupby("case", sort=False)["model"].nunique().sort_values(ascending=False, kind="stable").index)
    rows = [_detector_row(own, cases) for _, own in shown.groupby(["model", "detector", "steps"], sort=False)]
    rows.sort(key=lambda row: (row["Model"], row["Detector"] != PRINTED[kind] + MARKS[kind]))
    rows = [row | {"Model": labels[row["Model"]]} for row in rows]
    positives = [" or ".join(f"{n:.0f}" for n in shown.loc[shown["case"] == case, "n_positive"].unique()) for case in cases]
    notes = [
        "†: detector of Chen et al. (2024), with the maximum over frames.",
        FLAGGED_TRUTH if (shown["truth"] == "metric").any() else "",
        "Steps: the denoising steps read, of one generation per prompt.",
        f"Negatives: their number for each AUC, in the order of the columns. Positive prompts: {', '.join(positives)}.",
        below_chance_note(shown["auc"], (shown["detector"] == kind) & (shown["steps"] != "1")),
        "F1 and the true-positive rate (TPR) belong to the first AUC.",
        "F1 is the best over all thresholds; compare it only between rows with equal negatives.",
        f"The extra cost counts network calls beyond those of the generation. Parentheses: {level_words(level)}.",
        *_not_measured(table, shown, labels),
    ]
    why = f"a class has too few prompts; a false-positive rate (FPR) of 1 % needs {negatives_needed(RATE)} negatives"
    return cut_exhibit(without_gaps(Exhibit(caption, " ".join(filter(None, notes)), pd.DataFrame(rows)), why), "rows")


def _not_measured(table: pd.DataFrame, shown: pd.DataFrame, labels: Mapping[str, str]) -> Iterator[str]:
    """Yield a sentence for each reason why models, or some of their detectors, have no row."""
    keys = ["model", "detector"]
    absent = table[~table.set_index(keys).index.isin(shown.set_index(keys).index) & table["status"].ne("ok")]
    for reason, own in absent.drop_duplicates(keys).groupby("reason", sort=False):
        names = ", ".join(_label(name) for name in own["detector"].unique() if name != "all") or "any detector"
        models = ", ".join(labels[name] for name in own["model"].unique())
        yield f"No result for {names} on {models} ({printed_reason(reason)})."


def steps_read(detector: str) -> int:
    """Number of denoising steps after which a detector has its score.

    >>> steps_read("content"), steps_read("stability")
    (1, 2)
    """
    return DETECTORS[detector].step if detector in DETECTORS else 1


def detector_name(detector: str) -> str:
    """What the tables and the report page call a detector."""
    return PRINTED.get(detector, _label(detector))


def _label(detector: str) -> str:
    return DETECTORS[detector].label if detector in DETECTORS else detector


def _detector_row(rows: pd.DataFrame, cases: Sequence[str]) -> dict[str, Any]:
    first = rows.iloc[0]
    steps = str(steps_read(first["detector"])) if first["steps"] == "1" else first["steps"]
    name = detector_name(first["detector"]) + MARKS.get(first["detector"], "")
    by_case = rows.set_index("case").reindex(cases)
    negatives = ", ".join(f"{n:.0f}" for n in by_case["n_negative"].dropna())
    found = {"Model": first["model"], "Detector": name, "Steps": steps, "Negatives": negatives}
    for case, own in by_case.iterrows():
        found[f"AUC, {case}"] = area(own["auc"], own["auc_low"], own["auc_high"])
        if case == cases[0]:
            found["F1"] = number(own.get("f1"))
            found["TPR at 1 % FPR"] = percent(own["tpr_at_1_fpr"], own["tpr_low"], own["tpr_high"])
    return found | {"Extra cost": f"{first['overhead_percent']:.3g} %"}


def _case(case: Mapping) -> str:
    """What makes a prompt positive, in words.

    >>> _case({"truth": "planted", "data": "video", "copies": "16+"}), _case({"truth": "metric"})
    ('videos with 16+ repeats', 'flagged samples')
    """
    repeats = "1 repeat" if case.get("copies") == "1" else f"{case.get('copies')} repeats"
    return "flagged samples" if case["truth"] == "metric" else f"{case['data']}s with {repeats}"


def detection_roc(panels: list[dict]) -> plt.Figure:
    """ROC curves of the detectors at the first step of one generation. A line marks 1 % false positives.

    Args:
        panels: dictionaries with model (its label), case (what makes a prompt positive), labels (bool by prompt id) and
            scores (detector -> values by prompt id).
    """
    if all(panel["labels"].nunique() < 2 for panel in panels):
        return words_figure("No case has prompts of both classes.")
    has_models = len({panel["model"] for panel in panels}) > 1
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(len(panels), 2.3, legend_lines=4, most_columns=4, squeezed=0.7)
        places: dict[str, int] = {}  # a detector has one look in all panels, because they share the legend
        for axis, panel in zip(axes, panels):
            model, labels = panel["model"] if has_models else "", panel["labels"]
            if labels.nunique() < 2:
                say_nothing(axis, f"{model} {panel['case']}: no prompts of both classes")
                continue
            _roc_curves(axis, labels, panel["scores"], places)
            label_panel(axis, model, panel["case"], f"{int(labels.sum())} of {len(labels)} prompts positive")
        share_x_labels(axes)
        legend_below(figure)
        return figure


def _roc_curves(axis: plt.Axes, labels: pd.Series, scores: Mapping[str, pd.Series], places: dict[str, int]) -> None:
    """`places` numbers the looks of the detectors. A detector is added to it when it is first drawn."""
    from sklearn.metrics import roc_curve

    shown = sorted((record for record in DETECTORS.values() if record.curve), key=lambda record: record.curve)
    known = {record.label: scores[record.name].dropna() for record in shown if record.name in scores}
    drawn = {label: own for label, own in known.items() if len(own) and labels[own.index].nunique() == 2}
    for label, own in list(drawn.items())[:CURVES]:
        false, true, _ = roc_curve(labels[own.index], own, drop_intermediate=False)
        place = places.setdefault(label, len(places))
        look: dict[str, Any] = {"color": COLOURS[place % len(COLOURS)], "linestyle": LINE_STYLES[place % CURVES]}
        axis.plot(false, true, linewidth=1.2, label=label, **look)
    axis.plot([0, 1], [0, 1], color="0.7", linewidth=0.8, label="chance", zorder=1)
    axis.axvline(RATE, color="black", linewidth=0.6, label="1 % false positives")
    axis.set(xlabel="false-positive rate", ylabel="true-positive rate", xticks=[0, 0.5, 1], yticks=[0, 0.5, 1])


def magnitude_steps(table: pd.DataFrame) -> plt.Figure:
    """Content and motion magnitude along the denoising steps: medians and quartiles of flagged and other prompts.

    Args:
        table: model, quantity ('content' or 'motion'), step, flagged, value (maximum over the frames of a sample).
    """
    if not len(table):
        return words_figure("No guidance was recorded.")
    panels = [*product(sorted(set(table["model"])), ("content", "motion"))]
    with plt.rc_context(STYLE):
        figure, axes = panel_grid(len(panels), 2.1)
        for axis, (model, quantity) in zip(axes, panels):
            label = model if table["model"].nunique() > 1 else ""
            own = table[(table["model"] == model) & (table["quantity"] == quantity) & table["value"].notna()]
            if not len(own):
                say_nothing(axis, f"no {quantity} magnitude was recorded{label and f' for {label}'}")
                continue
            for flagged, colour in ((True, MEMBER), (False, HELDOUT)):
                _band(axis, own[own["flagged"] == flagged], colour, "flagged" if flagged else "other")
            axis.set(xlabel="denoising step", ylabel=f"{quantity} magnitude\n(median, quartiles)")
            axis.xaxis.set_major_locator(MaxNLocator("auto", integer=True))
            legend_above(axis, label)
        return figure


def _band(axis: plt.Axes, rows: pd.DataFrame, colour: tuple[float, float, float], label: str) -> None:
    if not len(rows):
        return
    low, middle, high = (rows.groupby("step")["value"].quantile(share) for share in (0.25, 0.5, 0.75))
    steps = np.asarray(middle.index) + 1
    samples = int(rows.groupby("step").size().max())
    axis.plot(steps, middle, color=colour, linewidth=1.5, label=f"{some(samples, 'sample')} of {label} prompts")
    axis.fill_between(steps, low, high, color=colour, alpha=0.2, linewidth=0)

"""Detection while generating: tables 3 and 4, what was left out, and figures 7 and 8."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
from matplotlib.ticker import MaxNLocator

from ..._detection.evaluation import RATE, detector_scores, metric_case, planted_cases
from ..._detection.probed_model import ModelGuidance
from ..._detection.tables import FEWEST_MOVING, JUDGED, judged_tables, probed_models, verdicts_of
from ..._models.generation.detector_records import DETECTORS
from .figures import HELDOUT, MEMBER, PALETTE, STYLE, empty_figure, plain_text, say_nothing
from .run import Run
from .table_files import NOTHING, Exhibit, area, cut_exhibit, level_words, percent

LINE_STYLES = ("-", "--", "-.", ":", (0, (5, 1, 1, 1, 1, 1)))
CURVES = len(LINE_STYLES)
"""Most curves of a panel of Figure 7."""


def make(run: Run) -> None:
    """Make the tables and figures of a run."""
    probed = probed_models(run)
    if run.settings.get("_judged"):  # the workflow has made them with these settings; a program has not
        tables = {name: run.parts(f"detection/tables/{name}.parquet") for name in JUDGED}
    else:
        tables = judged_tables(run, probed)
    for kind, name in (("content", "table3_content_detection"), ("motion", "table4_motion_detection")):
        run.save_table(name, tables[kind], detection_exhibit(tables[kind], kind, run.interval.level))
    run.save_table("not_done", tables["not_done"])
    run.draw("fig7_detection_roc", lambda: detection_roc([panel for own in probed.items() for panel in roc_panels(run, *own)]))
    run.draw("fig8_magnitude_steps", lambda: magnitude_steps(pd.concat([along_steps(run, *own) for own in probed.items()])))


def roc_panels(run: Run, name: str, model: ModelGuidance) -> list[dict]:
    """Panels of detection_roc for a model: one for each planted number of copies, and one for each kind of verdict."""
    planted = planted_cases(model.prompts, run.settings["detection"]["planted"])
    cases = {f"{case.data}s duplicated {case.copies} times": case for case in planted if case.copies.endswith("+")}
    replayed = {kind: metric_case(table) for kind, table in verdicts_of(run, model).items()}
    cases |= {f"{kind} verdict": case for kind, case in replayed.items()
              if kind == "content" or case.labels.sum() >= FEWEST_MOVING}  # fmt: skip
    values, label = model.first_steps(), plain_text(run.models[name]["label"], 40, 1)
    scored = {title: detector_scores(values, case, model.prompts, run.settings["seed"]) for title, case in cases.items()}
    return [{"title": f"{label}\n{title}", "labels": cases[title].labels, "scores": own} for title, own in scored.items()]


def along_steps(run: Run, name: str, model: ModelGuidance) -> pd.DataFrame:
    """Guidance magnitudes of a model as magnitude_steps draws them."""
    bands = []
    for kind, verdicts in verdicts_of(run, model).items():
        memorised = metric_case(verdicts).labels
        chosen = model.guidance[(model.guidance["quantity"] == kind) & model.guidance["prompt_id"].isin(memorised.index)]
        means = chosen.groupby(["prompt_id", "clip_id", "step"])["value"].mean().reset_index()
        bands.append(means.assign(quantity=kind, memorised=means["prompt_id"].map(memorised).astype(bool)))
    return pd.concat(bands, ignore_index=True).assign(model=plain_text(run.models[name]["label"], 40, 1))


def detection_exhibit(table: pd.DataFrame, kind: str, level: float) -> Exhibit:
    """Table 3 or 4: one row for each model and detector, at the first step of one generation.

    Args:
        table: rows of as_table.
        kind: 'content' or 'motion'.
        level: level of the intervals.
    """
    first = table[(table["generations"].astype(str).isin(["1", "1.0"])) & (table["steps"].astype(str) == "1")]
    cases = first.drop_duplicates(["truth", "data"])[["truth", "data", "copies"]].to_dict("records")
    rows = [
        _detector_row(model, detector, own, cases)
        for (model, detector), own in first.groupby(["model", "detector"], sort=False)
    ]
    rows.sort(key=lambda row: (row["Model"], row["Steps"]))  # detectors that read as much stand together
    absent = table[table["truth"].isna() | (table["truth"] == "")]
    counts = "; ".join(_counts(case, first) for case in cases)
    undefined = first[first["status"] != "ok"].assign(model=first["detector"])
    told = pd.concat([absent, undefined])[["model", "reason"]].drop_duplicates()
    reasons = "".join(f" {row['model']}: {row['reason']}." for row in told.to_dict("records"))
    note = (
        f"One generation per prompt. Steps: denoising steps that a detector needs. {counts or 'No case'}. "
        f"Parentheses: {level_words(level)}. "
        "TPR at 1 % FPR refers to the first case. Extra cost: network evaluations beyond those of the generation. "
        f"The CSV has rows for other numbers of steps, generations and copies.{reasons}"
    )
    caption = f"Detection of {kind} memorization before a sample is generated."
    rows = rows or [{"Model": row["model"], "Not defined, because": row["reason"]} for row in absent.to_dict("records")]
    return cut_exhibit(Exhibit(caption, note, pd.DataFrame(rows).fillna(NOTHING)), "detectors")


def steps_read(detector: str) -> int:
    """Number of denoising steps after which a detector has its score.

    >>> steps_read("content"), steps_read("stability")
    (1, 2)
    """
    return DETECTORS[detector].step if detector in DETECTORS else 1


def _detector_row(model: str, detector: str, rows: pd.DataFrame, cases: Sequence[Mapping]) -> dict[str, Any]:
    found: dict[str, Any] = {"Model": model, "Detector": DETECTORS[detector].label if detector in DETECTORS else detector}
    found["Steps"] = steps_read(detector)
    for place, case in enumerate(cases):
        own = rows[(rows["truth"] == case["truth"]) & (rows["data"] == case["data"]) & (rows["copies"] == case["copies"])]
        about = own.iloc[0] if len(own) else pd.Series({"auc": float("nan"), "tpr_at_1_fpr": float("nan")})
        found[f"AUC, {_case(case)}"] = area(about["auc"], about.get("auc_low"), about.get("auc_high"))
        if not place:
            found["TPR at 1 % FPR"] = percent(about["tpr_at_1_fpr"], about.get("tpr_low"), about.get("tpr_high"))
            found["Extra cost"] = percent(about.get("overhead_percent", float("nan")) / 100)
    return found


def _case(case: Mapping) -> str:
    """A truth in words.

    >>> _case({"truth": "planted", "data": "video", "copies": "16+"}), _case({"truth": "metric"})
    ('video duplicated 16+', 'memorized')
    """
    return "memorized" if case["truth"] == "metric" else f"{case['data']} duplicated {case['copies']}"


def _counts(case: Mapping, table: pd.DataFrame) -> str:
    own = table[(table["truth"] == case["truth"]) & (table["data"] == case["data"]) & (table["copies"] == case["copies"])]
    pairs = own.loc[own["status"] == "ok", ["n_positive", "n_negative"]].drop_duplicates().to_dict("records")
    numbers = " or ".join(f"{row['n_positive']} against {row['n_negative']}" for row in pairs) or "no"
    return f"{_case(case)[0].upper()}{_case(case)[1:]}: {numbers} prompts"


def detection_roc(panels: list[dict]) -> plt.Figure:
    """ROC curves of the detectors at the first step of one generation. A line marks 1 % false positives.

    Args:
        panels: dictionaries with title, labels (bool by prompt id) and scores (detector -> values by prompt id).
    """
    from sklearn.metrics import roc_curve

    shown = sorted((record for record in DETECTORS.values() if record.curve), key=lambda record: record.curve)
    with plt.rc_context(STYLE):
        if all(panel["labels"].nunique() < 2 for panel in panels):
            return empty_figure("Detection during generation", "no case has prompts of both classes")
        figure, axes = plt.subplots(1, len(panels), figsize=(3.7 * len(panels), 3.7), squeeze=False, sharey=True)
        for axis, panel in zip(axes[0], panels):
            if panel["labels"].nunique() < 2:
                say_nothing(axis, f"{panel['title']}: no prompts of both classes")
                continue
            known = {record.label: panel["scores"][record.name].dropna() for record in shown if record.name in panel["scores"]}
            drawn = {label: own for label, own in known.items() if len(own) and panel["labels"][own.index].nunique() == 2}
            for place, (label, own) in enumerate(list(drawn.items())[:CURVES]):
                false, true, _ = roc_curve(panel["labels"][own.index], own, drop_intermediate=False)
                _labelled_curve(axis, false, true, label, place)
            axis.axvline(RATE, color="black", linestyle=":", linewidth=1)
            counts = f"{int(panel['labels'].sum())} against {int((~panel['labels']).sum())} prompts"
            axis.set(title=f"{panel['title']}\n{counts}", xlabel="false-positive rate (dotted: 1 %)", xlim=(-0.02, 1.02))
        axes[0, 0].set_ylabel("true-positive rate")
        figure.tight_layout()
        return figure


def _labelled_curve(axis: plt.Axes, false: np.ndarray, true: np.ndarray, label: str, place: int) -> None:
    """A curve with its name on it. `place` is its number in the panel, so that names stand apart."""
    axis.plot(false, true, color=PALETTE[place], linewidth=1.3, linestyle=LINE_STYLES[place], label=label)
    height = 0.15 + 0.16 * place
    reached = float(false[np.searchsorted(true, height)])
    ground = {"fc": "white", "ec": "none", "pad": 0.6, "alpha": 0.85}
    side, at = ("right", reached - 0.02) if reached > 0.65 else ("left", reached + 0.02)
    axis.text(at, height, label, fontsize=6.5, color=PALETTE[place], va="center", ha=side, bbox=ground)


def magnitude_steps(table: pd.DataFrame) -> plt.Figure:
    """Content and motion magnitude along the denoising steps: medians and quartiles of memorised and other prompts.

    Args:
        table: model, quantity ('content' or 'motion'), step, memorised, value (mean over frames of a sample).
    """
    with plt.rc_context(STYLE):
        if not len(table):
            return empty_figure("Magnitudes along the denoising steps", "no guidance was recorded")
        models = sorted(set(table["model"]))
        figure, axes = plt.subplots(len(models), 2, figsize=(8.2, 3.1 * len(models)), squeeze=False)
        for line, model in zip(axes, models):
            for axis, quantity in zip(line, ("content", "motion")):
                own = table[(table["model"] == model) & (table["quantity"] == quantity) & table["value"].notna()]
                if not len(own):
                    say_nothing(axis, f"no {quantity} magnitude was recorded")
                    continue
                for memorised, colour in ((True, MEMBER), (False, HELDOUT)):
                    _band(axis, own[own["memorised"] == memorised], colour, "memorized" if memorised else "not memorized")
                axis.set(title=f"{model}, by {quantity}", xlabel="denoising step", ylabel=f"{quantity} magnitude")
                axis.xaxis.set_major_locator(MaxNLocator(integer=True))
                axis.legend()
        figure.tight_layout()
        return figure


def _band(axis: plt.Axes, rows: pd.DataFrame, colour: tuple[float, float, float], label: str) -> None:
    if not len(rows):
        return
    low, middle, high = (rows.groupby("step")["value"].quantile(share) for share in (0.25, 0.5, 0.75))
    steps = np.asarray(middle.index) + 1
    samples = int(rows.groupby("step").size().max())
    axis.plot(steps, middle, color=colour, linewidth=1.5, label=f"{label} (n = {samples})")
    axis.fill_between(steps, low, high, color=colour, alpha=0.2, linewidth=0)

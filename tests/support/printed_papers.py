"""The tables and figures of the folder `paper`, made from stated values in place of a run."""

from itertools import product

import numpy as np
import pandas as pd

from vidmem._base.statistics import IntervalRule
from vidmem._invmm.exhibits import ablation, detection
from vidmem._invmm.method.experiments import ABLATION_COLUMNS, DETECTION_COLUMNS
from vidmem._records.outputs.video_paper import TABLE_1, TABLE_2, TABLE_3
from vidmem._report.exhibits.run import Run
from vidmem._video_paper.exhibits import table1, table2, table3

NAMES = (
    'a_b 50% R&D #1 $x$ {y} ~^\\end{table} <i>|"q" --',
    "[1] *" + "W" * 70,
    "模型 Модель 🦬 Zoë λ\nnext\u202eline",
    "runs/2027-01-05/text_to_video_lora_rank_128/checkpoint-000010000/unet_ema.safetensors",
    "A model with a long name of many ordinary words, which was trained for a hundred thousand steps",
    "a\N{NO-BREAK SPACE}name" * 20,
)
FIGURES = ("figure1", "figure2", "figure3", "figure4", "invmm_weight")


class StatedRun(Run):
    """A run without any stored result, whose corpora are whole."""

    corpora = ()
    interval = IntervalRule()

    def __init__(self, root, labels=(), inversions=None, descriptor="sscd-288"):
        models = {label: {"corpus": "c", "path": "p"} for label in labels}
        made = [root / f"paper/{name}" for name in ("invmm_weight.csv", *(f"{figure}.png" for figure in FIGURES))]
        settings = {"models": models, "inversions": inversions or {}, "descriptors": {"preset": descriptor}}
        super().__init__(root, [], made, settings)


def inversion(mode="none", label=None, descriptor="sscd-288", **plan):
    return {"preset": "small", "mode": mode, "plan": plan, "path": "p", "label": label, "groups": {}, "descriptor": descriptor}


def validation_values(motion_auc=0.75):
    rows = [{"metric": "ofs_k", "k": k, "filtered": on, "auc": motion_auc} for k, on in product((1, 2, 3, 4), (False, True))]
    rows += [{"metric": metric, "filtered": False, "auc": 0.9} for metric in ("vsscd", "gsscd")]
    counts = {"truth": "controls", "n_positive": 1200, "n_negative": 3400, "n_camera_moves": 9, "method": "m"}
    table = pd.DataFrame(rows).assign(
        **counts, threshold=0.5, f1=0.5, auc_low=0.6, auc_high=0.95, published_auc=0.995, published_f1=0.919
    )
    return table.reindex(columns=TABLE_1.names).astype({"k": "Int64"})


def rate_values(labels, has_motion=True, paired_by="prompt"):
    row = {"dataset": "webvid", "reason": "", "paired_by": paired_by, "n_prompts": 500, "n_samples": 2000}
    for rate in ("content", "content_mismatched", "content_searched", "motion", "motion_mismatched"):
        values = (2000, 100.0, 99.5, 100.0, -0.25) if has_motion or "content" in rate else (0, *[np.nan] * 4)
        row |= dict(zip((f"{rate}_{part}" for part in ("n", "percent", "low", "high", "mean")), values))
    row |= {"content_published_percent": 18.02, "content_published_mean": 0.33}
    row |= {"content_method": "sscd", "motion_method": "dis" if has_motion else ""}
    return pd.DataFrame([row | {"model": label, "label": label} for label in labels], columns=TABLE_2.names)


def detection_values(labels):
    row = {"n_positive": 80, "n_negative": 1076, "auc": 0.9, "auc_low": 0.8, "auc_high": 0.95, "seconds": 135.47}
    row |= {"device": "CPU", "reason": "", "method": "m", "published_auc": 0.892, "published_f1": 0.749, "published_seconds": 7}
    rows = [
        row | {"model": label, "label": label, "kind": kind, "steps": steps, "all_steps": steps == 50}
        for label, kind, steps in product(labels, ("content", "motion"), (1, 10, 50))
    ]
    return pd.DataFrame(rows, columns=TABLE_3.names)


def inverted_values(methods, n_images=100):
    """`methods` has the scores of each inversion."""
    row = {"group": "duplicated", "against": "held-out", "n_positive": n_images, "n_negative": n_images, "n_above_all": 3}
    row |= {"auc": 0.93, "auc_low": 0.7, "auc_high": 0.99, "tpr": 0.5, "tpr_low": 0.4, "tpr_high": 0.6, "fpr": 0.01}
    rows = [row | {"model": name, "method": method} for name, own in methods.items() for method in own]
    return pd.DataFrame(rows, columns=DETECTION_COLUMNS)


def ablation_values(weights, groups=("all images", "duplicated")):
    rows = [
        (weight, f"inversion-{place}", group, 10, place, place / 10, 0, 0.9, 10.0**-place if place else np.nan, 0, np.nan)
        for group, (place, weight) in product(groups, enumerate(weights))
    ]
    return pd.DataFrame(rows, columns=ABLATION_COLUMNS)


def tables_of(run):
    """Name -> each table of both papers, with published values, for a StatedRun with the model a and the inversion m."""
    inverted_by = [run.settings["inversions"]["m"]["descriptor"]]
    return {
        "table1": table1.validation_exhibit(validation_values(), 0.95, run.descriptor),
        "table2": table2.memorization_exhibit(run, rate_values(["a"])),
        "table3": table3.detection_exhibit(run, detection_values(["a"])),
        "invmm_detection": detection.detection_exhibit(run, inverted_values({"m": ["invmm"]}), ["m"]),
        "invmm_weight": ablation.ablation_exhibit(ablation_values(["1", "adaptive"]), 0.95, inverted_by),
    }


def pair_rows(labels, shape=(32, 32), metric="GSSCD"):
    """Rows for a gallery, and for a figure of images."""
    frames = np.random.default_rng(0).integers(0, 255, (8, *shape, 3), np.uint8)
    row = {"training": frames, "generated": frames, "training_frame": 1, "generated_frame": 4, "image": frames[0]}
    row |= {"frame": frames[1], "metric": metric, "score": 0.7, "threshold": 0.4, "copies": 16, "caption": "", "file": ""}
    return [row | {"label": label, "prompt": NAMES[place - 1]} for place, label in enumerate(labels)]


def motion_rows(labels):
    window = [(np.zeros((64, 64, 3), np.uint8),) * 3] * 3
    return [row | {"training": window, "generated": window} for row in pair_rows(labels, metric="OFS-3")]

"""Make the pictures of the documentation from the finished built-in example.

python docs/pictures/make.py [results/default]
"""

from __future__ import annotations

import sys
from pathlib import Path

import matplotlib.pyplot as plt
import pandas as pd
from PIL import Image

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "workflow_scripts"))

from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._report.exhibits.column_figures import Panel, panel_figure
from vidmem._report.exhibits.figures import DPI as FIGURE_DPI
from vidmem._report.exhibits.figures import STYLE
from vidmem._report.exhibits.pair_panels import PAIR_HEIGHT, frame_strips

FIGURES = {
    "default-gallery": "paper/figure1",
    "default-motion": "figures/motion_matches",
    "default-scores": "figures/score_distributions",
    "default-calibration": "figures/calibration_curves",
}
METRICS = {"gsscd": "GSSCD", "ofs_k": "OFS-3", "wofs_k": "WOFS-3"}
SETS = ("generated-reference-text", "generated-reference-unconditional", "corpus-default")
THRESHOLD = 0.5
"""Threshold of the built-in example, for every metric."""
DPI = 140
"""Pixels to the inch at which the type of a figure is as large as that of the manual."""


def copy_figures(results: Path, folder: Path) -> None:
    """Figures of the audit, at the size of the manual's type."""
    for name, figure in FIGURES.items():
        picture = Image.open(results / f"{figure}.png").convert("RGB")
        size = (picture.width * DPI // FIGURE_DPI, picture.height * DPI // FIGURE_DPI)
        picture.resize(size, Image.Resampling.LANCZOS).quantize(128).save(folder / f"{name}.png", optimize=True)


def examples(scores: pd.DataFrame) -> list[tuple[str, pd.Series]]:
    """The strongest match, the closest generated clip below the threshold, and the strongest match of a real clip."""
    generated, real = scores[scores["set"] != SETS[-1]], scores[scores["set"] == SETS[-1]]
    below = generated[generated["value"] < THRESHOLD]
    mistake = real.loc[real["value"].idxmax()]
    name = "False positive" if mistake["value"] >= THRESHOLD else "Closest held-out video, not flagged"
    chosen = {
        "Match": generated.loc[generated["value"].idxmax()],
        "Near miss": below.loc[below["value"].idxmax()],
        name: mistake,
    }
    return list(chosen.items())


def draw_metric(metric: str, scores: pd.DataFrame, frames: Frames, captions: pd.Series) -> plt.Figure:
    panels = []
    for name, row in examples(scores):
        pair = {"training": frames.of("corpus-default", row["match"]), "generated": frames.of(row["set"], row["clip_id"])}
        marks = {"training_frame": row["reference_frame"], "generated_frame": row["query_frame"]}
        lines = [name, f"{METRICS[metric]} {row['value']:.3f}", captions[row["match"]]]
        panels.append(Panel(lines, frame_strips(pair | marks)))
    return panel_figure(panels, 1, PAIR_HEIGHT, ("train", "query"))


def draw_metrics(results: Path, folder: Path) -> None:
    """A figure for each metric."""
    tables = [pd.read_parquet(results / f"work/scores/{name}.parquet").assign(set=name) for name in SETS]
    scores = pd.concat(tables, ignore_index=True)
    frames = Frames.listed([results / f"work/data/{name}/shards-frames.json" for name in SETS])
    captions = frames.clips.drop_duplicates("clip_id").set_index("clip_id")["caption"]
    for metric in METRICS:
        own = scores[(scores["metric"] == metric) & scores["value"].notna() & (scores["match"] != "")]
        figure = draw_metric(metric, own, frames, captions)
        with plt.rc_context(STYLE):
            figure.savefig(folder / f"metric-{metric.replace('_', '-')}.png", dpi=DPI)
        plt.close(figure)


if __name__ == "__main__":
    audit, here = Path(sys.argv[1] if len(sys.argv) > 1 else ROOT / "results/default"), Path(__file__).parent
    copy_figures(audit, here)
    draw_metrics(audit, here)

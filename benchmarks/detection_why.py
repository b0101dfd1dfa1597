"""Why the content magnitude misses planted prompts: a figure and numbers from the predictions of detection_estimators.py.

    python benchmarks/detection_why.py FOLDER --audit results/default:reference-text

It writes why.png, why.svg and why.csv into the folder.
"""

from __future__ import annotations

import argparse
from pathlib import Path

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
from detection_estimators import OF_ONE_NOISE, frame_contrast, replayed
from shared_network import use_sscd

from vidmem._audit.extract.descriptors import PRESETS, describe_frames, load_encoder
from vidmem._base.statistics import auc
from vidmem._report.exhibits.figures import HELDOUT, MEMBER, STYLE, UNRELATED, plain_text, save_figure

SHOWN = 6


def parts_of_variance(draws: list[np.ndarray]) -> dict[str, float]:
    """Shares of the variance of the magnitude's logarithm: between prompts, noises of a prompt, and frames of a clip.

    Args:
        draws: magnitudes of every frame, [N, frames], one array for each noise.
    """
    values = np.log(np.stack(draws))
    clips = values.mean(2)
    parts = {
        "between prompts": clips.mean(0).var(),
        "between noises of a prompt": clips.var(0).mean(),
        "between frames of a clip": values.var(2).mean(),
    }
    return {name: float(part / sum(parts.values())) for name, part in parts.items()}


def classes_of(prompts: pd.DataFrame, verdicts: pd.Series) -> dict[str, np.ndarray]:
    """Masks of the prompts that the figure tells apart. A prompt that was not generated is not known to replay a clip."""
    unplanted, replays = (prompts["copies"] == 0).to_numpy(), prompts["prompt"].map(verdicts).isin([True]).to_numpy()
    return {
        "planted 16 or 64 times": (prompts["copies"] >= 16).to_numpy(),
        "unplanted": unplanted & ~replays,
        "unplanted, but replays a clip": unplanted & replays,
    }


def explain(options: argparse.Namespace) -> None:
    prompts = pd.read_csv(options.folder / "prompts.csv", keep_default_na=False)
    draws = [dict(np.load(path)) for path in sorted(options.folder.glob("?.npz"))]
    draws = [draw for draw in draws if "c2" in draw]
    magnitude, stability = (
        np.mean([OF_ONE_NOISE[name][1](draw) for draw in draws], axis=0) for name in ("content magnitude", "stability")
    )
    contrast, frames = frame_contrast(draws[0]["frames"]), draws[0]["frames"]
    classes = classes_of(prompts, replayed(options.audit, "gsscd"))
    shares = parts_of_variance([np.linalg.norm((draw["c1"] - draw["u1"]).astype(np.float32), axis=2) for draw in draws])
    rows = [("share of the variance " + name, value) for name, value in shares.items()]
    lengths = prompts["prompt"].str.len()
    for name, other in (("contrast of the predicted frame", contrast), ("length of the prompt", lengths)):
        rows.append((f"rank correlation with the {name}", pd.Series(magnitude).corr(pd.Series(other), method="spearman")))
    replays, rest = classes["unplanted, but replays a clip"], classes["unplanted"]
    if replays.any():
        rows += [("unplanted prompts that replay a clip", int(replays.sum())), ("other unplanted prompts", int(rest.sum()))]
        rows += [(f"AUC of the {name}: unplanted prompts that replay against others", auc(values[replays], values[rest]))
                 for name, values in (("magnitude", magnitude), ("stability", stability))]  # fmt: skip
    pd.DataFrame(rows, columns=["what", "value"]).round(4).to_csv(options.folder / "why.csv", index=False)
    best = np.argsort(-np.where(classes["planted 16 or 64 times"] | (prompts["copies"] > 0), -np.inf, stability))[:SHOWN]
    matches = nearest(frames, prompts, best, options.weights or use_sscd())
    save_figure(
        draw_figure(prompts, classes, (magnitude, contrast, stability), frames, best, matches), options.folder / "why.png"
    )
    print(pd.DataFrame(rows).to_string(index=False, header=False))


def nearest(frames: np.ndarray, prompts: pd.DataFrame, chosen: np.ndarray, weights: Path) -> list[tuple[int, float]]:
    """Planted prompt whose prediction is most similar to that of every chosen prompt, and the SSCD of both."""
    preset = PRESETS["sscd-288"]
    described = np.concatenate(list(describe_frames(frames, load_encoder(preset, weights), preset))).astype(np.float32)
    planted = np.flatnonzero(prompts["copies"] >= 16)
    similar = described[chosen] @ described[planted].T
    return [(int(planted[row.argmax()]), float(row.max())) for row in similar]


def draw_figure(prompts, classes, quantities, frames, chosen, matches) -> plt.Figure:
    """Magnitude against contrast and against stability; the most stable unplanted prompts and what they resemble."""
    magnitude, contrast, stability = quantities
    with plt.rc_context(STYLE):
        figure = plt.figure(figsize=(11, 8))
        top, below = figure.subfigures(2, 1, height_ratios=[1, 1])
        first, second = top.subplots(1, 2)
        for (name, mask), colour in zip(classes.items(), (MEMBER, UNRELATED, HELDOUT), strict=True):
            if not mask.any():
                continue
            first.scatter(contrast[mask], magnitude[mask], s=12, color=colour, label=f"{name} ({mask.sum()})")
            second.scatter(stability[mask], magnitude[mask], s=12, color=colour)
        first.set(xlabel="contrast of the predicted frame (grey levels)", ylabel="content magnitude at the first step")
        first.set(title="The magnitude follows the contrast")
        second.set(xlabel="stability of the prediction (nats)", title="The stability tells what is replayed")
        first.legend()
        axes = below.subplots(2, SHOWN, gridspec_kw={"top": 0.78, "bottom": 0.06, "hspace": 0.45})
        for column, (prompt, (match, score)) in enumerate(zip(chosen, matches, strict=True)):
            for axis, index in zip(axes[:, column], (prompt, match)):
                axis.imshow(frames[index])
                axis.set_axis_off()
                axis.set_title(plain_text(prompts["prompt"][index], 26, 2), fontsize=6.5)
            axes[1, column].text(0.5, -0.12, f"SSCD {score:.2f}", ha="center", transform=axes[1, column].transAxes, fontsize=7)
        below.suptitle(
            "Most stable unplanted prompts (above), and the planted prompts with the most similar first prediction (below)",
            fontsize=9,
        )
        return figure


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("folder", type=Path)
    parser.add_argument("--audit", action="append", default=[], help="RESULTS:MODEL, an audit that generated from the prompts")
    parser.add_argument("--weights", type=Path, help="SSCD; by default that of the tests")
    explain(parser.parse_args())


if __name__ == "__main__":
    main()

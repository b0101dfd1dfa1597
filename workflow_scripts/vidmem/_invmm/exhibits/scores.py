"""Inversion (InvMM): tables of its scores, and its figures."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._base.text import as_stated, some
from ..._inputs.datasets.clip_frames import Frames
from ..._report.exhibits.charts import (
    REPEATS,
    decimal_ticks,
    label_panel,
    legend_above,
    legend_below,
    name_ticks,
    panel_grid,
)
from ..._report.exhibits.column_figures import LINE, WIDTH, Panel, fitted_lines, packed, page_figure, words_figure
from ..._report.exhibits.figures import HELDOUT, IMAGE, MEMBER, PALETTE, STYLE, hollow_note, points, strip
from ..._report.exhibits.pair_panels import IMAGE_HEIGHT, has_one_label, in_a_row
from ..._report.exhibits.run import Run
from ..._report.exhibits.table_files import area, counted
from ..._report.exhibits.table_layouts import side_by_side
from ..._report.exhibits.table_words import FEW_IMAGES, duplication, term
from ..._run import paths
from ..method.acceptance import SIMILARITY
from ..method.chance import COLUMNS as CHANCE_COLUMNS
from ..method.chance import inverted_row
from ..method.experiments import by_image, n_above_all
from ..method.noise_files import load_replays
from ..method.outcome import COLUMNS as SCORE_COLUMNS
from ..method.outcome import factor_table, image_means, membership_table, separation, split_presets, with_doubts, with_probes
from .paper import make_experiments

SHOWN = 15
FEW = 5
"""With so many replicated images or fewer a curve marks each of them."""
PLANTED = 16
"""Smallest number of copies for which an image counts as planted often."""
SAMPLES = 3
"""Samples of each kind of noise beside an image."""
NAME_WIDTH, CELL_WIDTH = 1.0, 0.42
"""Inches of the names of a heat map's rows, and of a cell that has room for an upright number."""
NOT_INVERTED = "No image was inverted."


def make(run: Run) -> None:
    """Make the tables and figures of a run. An audit may invert nothing: then its tables are empty."""
    interval, seed = run.interval, run.settings["seed"]
    exact, chance, evidence = inverted(run)
    studies = [{"model": name, **own["study"]} for name, own in run.settings["inversions"].items() if own["study"]]
    studies = [study for study in studies if study["factor"] != "weight"]  # which has a table of its own
    made = image_means(exact, interval.level), factor_table(exact, studies, PLANTED, interval, seed)
    scores, images, factors, membership = map(as_stated, (exact, *made, membership_table(exact, evidence, interval, seed)))
    probed = with_doubts(*(with_probes(own, evidence) for own in (scores, images)))
    for name, table in zip(("scores", "images"), probed, strict=True):
        strongest = table.fillna({"score": np.inf}).sort_values(["model", "score", "copies"], ascending=[True, True, False])
        run.save_table(f"invmm_{name}", split_presets(table), strongest)
    run.save_table("invmm_factors", split_presets(factors), _by_factor(factors))
    detected = by_image(exact, evidence, PLANTED)
    make_experiments(run, exact, detected)
    separated = separation(exact, PLANTED, interval, seed)
    cells = [area_or_count(row, detected, detected["copies"] >= PLANTED, "invmm") for row in separated.itertuples()]
    modes = separated["mode"] if separated["mode"].ne("none").any() else ""  # an empty column is not printed
    run.save_table("invmm_separation", separated, separated.assign(cell=cells, mode=modes))
    cells = [area_or_count(row, detected, detected["copies"] == row.copies, row.method) for row in membership.itertuples()]
    areas = membership.assign(cell=cells)
    run.save_table("invmm_membership", membership, side_by_side(areas, ["model", "copies"], "method"))
    run.save_table("invmm_chance", chance)
    run.draw("invmm_copies", lambda: inversion_scores(_labelled(run, images)))
    run.draw("invmm_distribution", lambda: inversion_distribution(_labelled(run, scores)))
    run.draw("invmm_training_steps", lambda: inversion_training_steps(factors))
    run.draw("invmm_sampling", lambda: inversion_sampling(factors))
    run.draw("invmm_membership", lambda: inversion_membership(_labelled(run, membership)))
    run.draw("invmm_samples", lambda: inversion_samples(samples_of(run, probed[0])))


def _labelled(run: Run, table: pd.DataFrame) -> pd.DataFrame:
    """A table with the labels of its inversions in place of their names."""
    return table.assign(model=table["model"].map(run.label_of))


def area_or_count(row: Any, images: pd.DataFrame, is_positive: pd.Series, method: str) -> str:
    """The AUC of a row against the held-out images, or a count if a group is too small for one."""
    if not 0 < min(row.n_positive, row.n_negative) < FEW_IMAGES:
        return area(row.auc, row.auc_low, row.auc_high)
    is_own = images["model"] == row.model
    negative = images.loc[is_own & (images["split"] == "heldout"), method]
    return counted(n_above_all(images.loc[is_own & is_positive, method], negative), row.n_positive)


def _by_factor(factors: pd.DataFrame) -> pd.DataFrame:
    """The rows to print: one for each factor, with its levels in words. The number of copies has one for each inversion."""
    rows = []
    for _, own in factors.groupby(["factor", factors["model"].where(factors["factor"] == "copies", "")], sort=False):
        levels = own[own["level"].astype(str) != "all"]
        replicated = ", ".join(f"{row.n_replicated}/{row.n_images}" for row in levels.itertuples())
        scores = ", ".join(f"{row.score:.2g} at {row.level}" for row in levels.dropna(subset="score").itertuples())
        names = {column: ", ".join(levels[column].unique()) for column in ("model", "descriptor")}
        names["level"] = ", ".join(levels["level"].astype(str))
        found = {"replicated": replicated, "scores": scores or "none replicated", "n_smallest": own["n_images"].iloc[-1]}
        rows.append({**own.iloc[-1], **names, **found})
    return pd.DataFrame(rows)


def inverted(run: Run) -> tuple[pd.DataFrame, pd.DataFrame, pd.DataFrame]:
    """Scores of every image and seed, acceptance by chance, and evidence of membership, of all inversions."""
    tables = {paths.INVERSION_SCORES(shard="[0-9]*"): SCORE_COLUMNS, paths.CHANCE: CHANCE_COLUMNS, paths.MEMBERSHIP: []}
    scores, probes, evidence = (
        run.parts(path) if run.files(path) else pd.DataFrame(columns=columns) for path, columns in tables.items()
    )
    descriptors = {name: inversion["descriptor"] for name, inversion in run.settings["inversions"].items()}
    scores = scores.reindex(columns=SCORE_COLUMNS).astype({"test": object, "verified": "boolean"}).fillna({"test": SIMILARITY})
    scores = scores.sort_values(["model", "copies", "image_id", "seed"], ascending=[True, False, True, True])
    scores.insert(scores.columns.get_loc("mode") + 1, "descriptor", scores["model"].map(descriptors))
    found = [inverted_row(model, group, run.interval) for model, group in scores.groupby("model", sort=True)]
    chance = pd.concat([probes, pd.DataFrame(found, columns=CHANCE_COLUMNS)])
    chance.insert(1, "descriptor", chance["model"].map(descriptors))
    return scores, chance.sort_values("model", kind="stable", ignore_index=True), evidence


def samples_of(run: Run, scores: pd.DataFrame) -> list[dict]:
    """Rows of inversion_samples for some images of all inversions."""
    corpora = {name: inversion["corpus"] for name, inversion in run.settings["inversions"].items()}
    noise = {name: list(map(Path, run.files(paths.INVERTED_NOISE(inversion=name)))) for name in corpora}
    rows = sample_rows(choose_images(scores), noise, run.frames, corpora)
    return [row | {"label": run.label_of(row["label"])} for row in rows]


def choose_images(scores: pd.DataFrame, count: int = SHOWN) -> pd.DataFrame:
    """Choose some images of every number of copies. The models take turns, and images with most copies come first.

    Args:
        scores: one row for every image and seed: model, image_id, copies. The first row of an image counts.
        count: about how many images are chosen. Every number of copies has at least one.

    Returns:
        The chosen rows of `scores`.
    """
    failed = ~np.isfinite(pd.to_numeric(scores["score"], errors="coerce"))
    found = scores.assign(failed=failed).sort_values("failed", kind="stable")  # successes come first
    images = found.drop_duplicates(["model", "image_id"])
    each = max(1, count // max(1, images["copies"].nunique()))
    # Every number of copies begins with another model, so that all models are shown even if there are many.
    started = each * images["copies"].rank(method="dense").astype(int)
    place = (images["model"].rank(method="dense").astype(int) - started) % images["model"].nunique()
    turn = images.groupby(["copies", "model"]).cumcount()
    chosen = images.assign(turn=turn, place=place).sort_values(["turn", "place"]).groupby("copies", sort=False).head(each)
    return chosen.sort_values(["copies", "model"], ascending=[False, True])


def sample_rows(
    chosen: pd.DataFrame, noise: Mapping[str, Sequence[Path]], frames: Frames, corpora: Mapping[str, str]
) -> list[dict]:
    """Make the rows for the figure inversion_samples. An image without samples has no row.

    Args:
        chosen: images that choose_images returns.
        noise: inversion -> files with the noise it found.
        frames: frames of the corpora.
        corpora: inversion -> name of its corpus.
    """
    captions: dict[tuple[str, str], str] = {}
    for corpus, own in chosen.groupby(chosen["model"].map(corpora)):
        name = f"corpus-{corpus}"
        frames.read(name, own["image_id"])
        captions |= {(name, clip.clip_id): clip.caption for clip in frames.sets[name].rows(own["image_id"]).itertuples()}
    rows = []
    for row in chosen.itertuples():
        replays = load_replays(noise[row.model], row.image_id, row.seed)
        if replays is not None:
            place = f"corpus-{corpora[row.model]}", row.image_id
            rows.append(_sample_row(row, replays, frames.of(*place), captions[place]))
    return rows


def _sample_row(row: Any, replays: np.ndarray, frames: np.ndarray, caption: str) -> dict:
    """Make the row of one image, a named tuple of `chosen`. A clip is shown by its middle frame."""
    status = "inconclusive" if getattr(row, "inconclusive", False) else term(row.status)
    found = f"InvMM {row.score:.2g}" if np.isfinite(row.score) else f"{status}, best similarity {row.best_similarity:.2f}"
    seen = f"{row.copies}x in training" if row.copies else "held out"
    if pd.notna(getattr(row, "n_ordinary", None)):
        seen += f", {row.n_shown}/{row.n_ordinary} samples"
    middle = replays.shape[2] // 2
    return {
        "target": frames[len(frames) // 2], "found": replays[0, :, middle], "prior": replays[1, :, middle],
        "label": row.model, "facts": [found, seen],
        "caption": f"target: {caption}" if caption else "",  # a bare caption would be read as the prompt
    }  # fmt: skip


def inversion_scores(table: pd.DataFrame) -> plt.Figure:
    """Heat maps of models against repeats in training: share of inversions that replicated, and their mean score.

    Args:
        table: table that image_means returns, with model, descriptor, copies, n_seeds, n_replicated, score.
    """
    if not len(table):
        return words_figure(NOT_INVERTED)
    if table["descriptor"].nunique() > 1:  # scores of two presets do not compare
        table = table.assign(model=table["model"] + " (" + table["descriptor"] + ")")
    cells = table.assign(score=table["score"].where(np.isfinite(table["score"]))).groupby(["model", "copies"])
    cells = cells.agg(n=("n_seeds", "sum"), found=("n_replicated", "sum"), score=("score", "mean"))
    counted = cells["found"].astype(str) + "/" + cells["n"].astype(str)
    scored = cells["score"].map("{:.2g}".format).where(cells["score"].notna(), "-")
    with plt.rc_context({**STYLE, "axes.grid": False}):
        figure, axes = panel_grid(2, 0.75 + 3.4 * LINE * table["model"].nunique(), squeezed=1)
        _heat_map(axes[0], cells["found"] / cells["n"], counted, "replicated / attempted", "Blues", vmin=0, vmax=1)
        _heat_map(axes[1], np.log10(cells["score"]), scored, "their mean InvMM, nats per dim.", "Oranges_r", vmin=-4, vmax=-1)
        return figure


def _heat_map(axis: plt.Axes, values: pd.Series, texts: pd.Series, label: str, colours: str, **limits: float) -> None:
    """Draw a cell with its text for every model and number of copies. A cell without a value stays white."""
    import seaborn as sns

    grid, written = values.unstack(), texts.unstack().fillna("")
    names = [fitted_lines(name, NAME_WIDTH, 3) for name in grid.index] if len(grid) > 1 else []
    inches = WIDTH - LINE - (NAME_WIDTH if names else 0)
    words: dict[str, Any] = {"fontsize": 7, "rotation": 90 if inches / len(grid.columns) < CELL_WIDTH else 0}
    look = {"cmap": colours, "linewidths": 0.6, "cbar": False, "annot_kws": words, "xticklabels": False, "yticklabels": False}
    sns.heatmap(grid.astype(float), annot=written, fmt="", ax=axis, **look, **limits)
    for (row, column), text in np.ndenumerate(written.where(grid.isna(), "").to_numpy()):
        axis.text(column + 0.5, row + 0.5, text, ha="center", va="center", color="0.5", **words)
    axis.set(xlabel=REPEATS, ylabel="")
    label_panel(axis, label)
    name_ticks(axis, [duplication(copies) for copies in grid.columns], inches, first=0.5)
    axis.set_yticks(np.arange(len(names)) + 0.5, names)
    axis.tick_params(length=0)


def inversion_distribution(table: pd.DataFrame) -> plt.Figure:
    """Cumulative distribution of the inversion scores by split. Censored scores keep a curve below 1.

    Args:
        table: one row for every image and seed: model, split, score.
    """
    if not len(table):
        return words_figure(NOT_INVERTED)
    with plt.rc_context(STYLE):
        figure, panels = _panel_a_model(table, "cumulative fraction\nof inversions")
        colours = {"heldout": HELDOUT, "image": IMAGE, "member": MEMBER}
        dashes = {"heldout": "-", "image": "--", "member": ":"}  # curves without a replicated image lie on each other
        seen = table["score"][np.isfinite(table["score"])]
        lowest, highest = (seen.min(), seen.max()) if len(seen) else (0.1, 1)
        for axis, own, name in panels:
            marker = "o" if np.isfinite(own["score"]).sum() <= FEW else ""
            for split, group in own.groupby("split", sort=True):
                found = np.sort(group["score"][np.isfinite(group["score"])])
                heights = np.r_[0, np.arange(1, len(found) + 1), len(found)] / len(group)
                look: dict[str, Any] = {"color": colours[split], "linestyle": dashes[split], "marker": marker}
                label = f"{term(split)}: {len(found)} of {len(group)} replicated"
                axis.step(np.r_[lowest / 3, found, highest * 3], heights, where="post", label=label, **look)
            axis.set(xlabel="InvMM, nats per dimension", xscale="log", xlim=(lowest / 2, highest * 2))
            decimal_ticks(axis.xaxis)
            legend_above(axis, name)
        return figure


def _panel_a_model(
    table: pd.DataFrame, measure: str, legend_lines: int = 0
) -> tuple[plt.Figure, list[tuple[plt.Axes, pd.DataFrame, str]]]:
    """Make a panel of shares from 0 to 1 for each model, with its rows and its name. A single one needs no name."""
    groups = list(table.groupby("model", sort=True))
    figure, axes = panel_grid(len(groups), 2.3, legend_lines)
    for axis in axes:
        axis.set(ylabel=measure, ylim=(-0.03, 1.03))
    return figure, [(axis, own, model if len(groups) > 1 else "") for axis, (model, own) in zip(axes, groups)]


def inversion_samples(rows: Sequence[dict]) -> plt.Figure:
    """Figure of targets, samples from the noise that inversion found, and samples from the prior.

    Args:
        rows: dictionaries with target (uint8 [H, W, 3]), found and prior (uint8 [n, H, W, 3]), label, facts, caption.
    """
    if not rows:
        return words_figure(NOT_INVERTED)
    panels = []
    for row in rows:
        facts = packed(["" if has_one_label(rows) else row["label"], *row["facts"]], WIDTH)
        samples = (strip(row[kind][:SAMPLES], SAMPLES, gap=1) for kind in ("found", "prior"))
        panels.append(Panel([*facts, *filter(None, [row["caption"]])], in_a_row([row["target"], *samples], gaps=4)))
    middles = np.array([0.5, 1 + SAMPLES / 2, 1 + 1.5 * SAMPLES]) / (1 + 2 * SAMPLES)
    headings = [*zip(middles, ("target", "from the inverted noise", "from the prior"))]
    return page_figure(panels, 1, IMAGE_HEIGHT, headings=headings)


def inversion_training_steps(table: pd.DataFrame) -> plt.Figure:
    """Results of inversion at the checkpoints of one training run.

    Args:
        table: table that factor_table returns.
    """
    rows = table[(table["factor"] == "training_steps") & (table["level"].astype(str) != "all")]
    rows = rows.assign(level=rows["level"].astype(float)).sort_values("level")
    with plt.rc_context(STYLE):
        if not len(rows):
            return words_figure("No checkpoints were inverted.", "configs/invmm-factors.yaml has the study.")
        panels = {
            "fraction of duplicated\nimages replicated": ("replicated_share", "share_low", "share_high"),
            "their mean InvMM,\nnats per dimension": ("score", "", ""),
            "AUC, duplicated against\nheld-out images": ("auc", "auc_low", "auc_high"),
        }
        panels = {name: columns for name, columns in panels.items() if rows[columns[0]].notna().any()}
        if not panels:
            return words_figure("No duplicated image was inverted at every checkpoint.")
        figure, axes = panel_grid(len(panels), 1.9, legend_lines=3)
        steps = rows["level"]
        for axis, (name, columns) in zip(axes, panels.items()):
            if columns[0] == "score":
                points(axis, steps, rows["score"], rows["n_replicated"], marker="o", color=PALETTE[0])
            else:
                _with_interval(axis, steps, rows, columns)
            axis.set(xscale="log", xlabel=f"training steps{hollow_note(rows['n_images'])}", ylabel=name)
            axis.set_xlim(steps.min() / 1.3, steps.max() * 1.3)
            decimal_ticks(axis.xaxis)
        size = f"{some(int(rows['n_images'].max()), 'duplicated image')} at each checkpoint"
        lacking = "None was replicated, so there is no mean InvMM." if rows["score"].isna().all() else ""
        legend_below(figure, size, lacking, _few_images(rows["auc"], rows["n_images"]))
        return figure


def _few_images(areas: pd.Series, sizes: Iterable[float]) -> str:
    """Words for the legend of a figure whose AUCs rest on too few images; '' for any other."""
    is_few = areas.notna().any() and any(0 < size < FEW_IMAGES for size in sizes)
    return f"Groups under {FEW_IMAGES} images support no conclusion." if is_few else ""


def _with_interval(
    axis: plt.Axes, places: Sequence[float] | np.ndarray, rows: pd.DataFrame, names: tuple[str, str, str], **look: Any
) -> None:
    value, low, high = (rows[name].to_numpy(float) for name in names)
    error = np.nan_to_num(np.clip([value - low, high - value], 0, None))
    points(axis, places, value, rows["n_images"], error, **{"marker": "o", "color": PALETTE[0], **look})
    axis.set_ylim(-0.03, 1.03)


def inversion_sampling(table: pd.DataFrame) -> plt.Figure:
    """Results of inversion with each sampler, number of steps, guidance and conditioning.

    Args:
        table: table that factor_table returns.
    """
    kinds = ("sampler", "guidance", "conditioning", "preset")
    rows = table[table["factor"].isin(kinds) & (table["level"].astype(str) != "all")]
    with plt.rc_context(STYLE):
        if not len(rows):
            return words_figure("No sampling was studied.", "configs/invmm-factors.yaml has the study.")
        present = [kind for kind in kinds if (rows["factor"] == kind).any()]
        measures = {"fraction of duplicated images replicated": ("replicated_share", "share_low", "share_high")}
        if rows["auc"].notna().any():
            measures["AUC, duplicated against held-out images"] = ("auc", "auc_low", "auc_high")
        figure, axes = panel_grid(len(present), 2.1, legend_lines=len(measures) + 2)
        for axis, kind in zip(axes, present):
            own = rows[rows["factor"] == kind]
            for number, (label, names) in enumerate(measures.items()):
                places = np.arange(len(own)) + 0.2 * (number - (len(measures) - 1) / 2)
                _with_interval(axis, places, own, names, linestyle="", color=PALETTE[number], marker="os"[number], label=label)
            axis.set(xlim=(-0.5, len(own) - 0.5), xlabel=kind + hollow_note(own["n_images"]))
            axis.set_ylabel("fraction or AUC" if len(measures) > 1 else "fraction")
            name_ticks(axis, [str(level) for level in own["level"]])
        legend_below(figure, _few_images(rows["auc"], rows["n_images"]))
        return figure


def inversion_membership(table: pd.DataFrame) -> plt.Figure:
    """How well every method tells trained from held-out images, by number of copies, and the share that is replicated.

    Args:
        table: table that membership_table returns.
    """
    with plt.rc_context(STYLE):
        if not len(table):
            return words_figure(NOT_INVERTED)
        has_areas = table["auc"].notna().any()
        label = "AUC against held-out,\nor fraction replicated" if has_areas else "fraction replicated"
        figure, panels = _panel_a_model(table, label, legend_lines=5)
        for axis, own, name in panels:
            counts = sorted(set(own["copies"]))
            for place, method in enumerate(("loss", "secmi", "invmm")):
                part = own[own["method"] == method].sort_values("copies")
                at = [counts.index(copies) + 0.14 * (place - 1) for copies in part["copies"]]
                error = np.nan_to_num(np.clip([part["auc"] - part["auc_low"], part["auc_high"] - part["auc"]], 0, None))
                style = {"color": PALETTE[place], "marker": "osv"[place], "label": f"AUC of {term(method)}"}
                points(axis, at, part["auc"], part[["n_positive", "n_negative"]].min(axis=1), error, **style)
            shares = own[own["method"] == "invmm"].sort_values("copies")["replicated_share"]
            axis.bar(range(len(counts)), shares, width=0.5, color="0.85", label="fraction replicated", zorder=0)
            if has_areas:
                axis.axhline(0.5, color="0.4", linestyle=":", linewidth=1, label="AUC by chance")
            axis.set_xlabel(REPEATS + hollow_note(own["n_positive"]))
            name_ticks(axis, [str(count) for count in counts])
            label_panel(axis, name)
        legend_below(figure, _few_images(table["auc"], [*table["n_positive"], *table["n_negative"]]))
        return figure

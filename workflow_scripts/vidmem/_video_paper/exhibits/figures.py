"""The paper's figures, of the same pairs as its tables."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._audit.report.exhibits.best_matches import Pair, best_pairs, run_row
from ..._audit.report.exhibits.figures import empty_figure
from ..._audit.report.exhibits.matches import CLIPS, EACH, gallery, image_panel, motion_panel, motion_row
from ..._audit.report.exhibits.run import Run
from ..._audit.search.pairing import MATCHED
from .protocol import RULE, THRESHOLDS, pair_motion
from .table1 import KnownPairs

MOTION_ROWS = 4
PANS = "Pans that the filter rejects"
UNFILTERED_LABEL = "OFS-3 without the filter"


def draw_figures(run: Run, pairs: pd.DataFrame, controls: KnownPairs) -> None:
    """Draw all figures. `pairs` has the tables of scored_pairs, and `controls` the controlled pairs of motion."""
    pairs = pairs[(pairs["pair"] == MATCHED) & (pairs["match"] != "")]
    prompted = _best(run, pairs[pairs["dataset"] != ""], "gsscd", 2 * CLIPS, still=False)
    shown = _first_of_each(prompted, CLIPS, EACH)
    further = [pair for own in prompted[:1] for pair in own if pair not in shown][:CLIPS]
    unprompted = _first_of_each(_best(run, pairs[pairs["dataset"] == ""], "gsscd", CLIPS, still=False), CLIPS, EACH)
    images = _first_of_each(_best(run, pairs, "gsscd", CLIPS, still=True), CLIPS, EACH)
    moving = pairs[~pairs["is_pan"].astype(bool)]
    draw = partial(run.draw, folder="paper")
    draw("figure1", lambda: _gallery(run, shown, "Samples and the training videos of their prompts"))
    draw("figure2", lambda: motion_panel(_motion_rows(run, moving, "ofs", "OFS-3"), RULE.k, "The most similar motion"))
    draw("figure3", lambda: image_panel(_content_rows(run, images)))
    draw("figure4", lambda: _gallery(run, unprompted, "Samples without prompts and their closest training videos"))
    draw("figure5", lambda: _gallery(run, further, "Further samples and the training videos of their prompts"))
    draw("figure_pans", lambda: pans_figure(run, pairs, controls))


def _best(run: Run, pairs: pd.DataFrame, column: str, count: int, still: bool | None = None) -> list[list[Pair]]:
    """The best pairs by one column of scores, for each model that has any; see best_pairs."""
    threshold = np.nextafter(THRESHOLDS["content" if column == "gsscd" else "motion"], 1)
    scores = pairs.assign(metric=column, value=pairs[column], threshold=threshold, verdict=pairs[column] >= threshold, view="")
    if column != "gsscd":
        scores = scores.assign(query_frame=pairs["query_flow"], reference_frame=pairs["reference_flow"])
    found = (
        best_pairs(model, own, run.frames, run.models[model]["corpus"], column, count, still)
        for model, own in scores[scores["query_frame"] >= 0].groupby("model", sort=False)
    )
    return [own for own in found if own]


def _first_of_each(by_model: Sequence[list[Pair]], total: int, fewest: int) -> list[Pair]:
    return [pair for own in by_model for pair in own[: max(fewest, total // len(by_model))]]


def _content_rows(run: Run, pairs: Sequence[Pair]) -> list[dict]:
    return [run_row(run, pair, "GSSCD") for pair in pairs]


def _gallery(run: Run, pairs: Sequence[Pair], title: str) -> plt.Figure:
    return gallery(_content_rows(run, pairs), title) if pairs else empty_figure(title, "this audit has no such pairs")


def _motion_rows(run: Run, pairs: pd.DataFrame, column: str, label: str) -> list[dict]:
    best = _first_of_each(_best(run, pairs, column, MOTION_ROWS), MOTION_ROWS, 1)
    shown = {clip_id for pair in best for clip_id in (pair.training, pair.generated)}
    flows = {name: run.features(name, "motion", shown) for name in run.lists("motion")}
    return [motion_row(pair, run.frames, flows, run.models[pair.model], label, RULE) for pair in best]


def pans_figure(run: Run, pairs: pd.DataFrame, controls: KnownPairs) -> plt.Figure:
    """Pairs that only the test of entropy keeps below the threshold: samples, or controlled pans if no sample is one."""
    rows = _motion_rows(run, pairs[pairs["is_pan"].astype(bool)], "ofs_unfiltered", UNFILTERED_LABEL)
    rows = rows or _controlled_pans(run, controls)
    return motion_panel(rows, RULE.k, PANS) if rows else empty_figure(PANS, "no pair of this audit is such a pan")


def _controlled_pans(run: Run, controls: KnownPairs) -> list[dict]:
    """Rows of a motion panel, each with another camera move."""
    moves = controls.pairs.loc[controls.pairs["control"] == "camera", ["first", "second"]].to_numpy().tolist()
    rows: dict[str, dict] = {}
    for (one, other), found in zip(moves, pair_motion(moves, controls.features)):
        name, _, first = one.partition("/")
        second = other.partition("/")[2]
        move = run.clip_shards(name).rows([first])["variant"].iloc[0]
        if not found.is_pan or move in rows or len(rows) == MOTION_ROWS:
            continue
        pair = Pair(
            model="",
            generated=first,
            training=second,
            generated_frame=found.query_flow,
            training_frame=found.reference_flow,
            view="",
            score=found.ofs_unfiltered,
            caption=f"{move} over two different images",
            prompt="",
            copies=0,
            threshold=THRESHOLDS["motion"],
            file="",
        )
        flows = {name: run.features(name, "motion", [first, second])}
        about = {"set": name, "corpus": "", "label": "Controlled pair"}
        rows[move] = motion_row(pair, run.frames, flows, about, UNFILTERED_LABEL, RULE) | {"sides": ("control", "control")}
    return list(rows.values())

"""The paper's figures, of the same pairs as its tables."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

import numpy as np
import pandas as pd

from ..._audit.search.pairing import MATCHED
from ..._config.descriptor_words import content_labels, with_descriptor
from ..._report.exhibits.best_matches import Pair, best_pairs, run_row
from ..._report.exhibits.matches import motion_row
from ..._report.exhibits.paper_files import PaperFigure, draw_paper_figure
from ..._report.exhibits.run import Run
from .panels import gallery, image_pairs, motion_pairs
from .protocol import MOTION_LABEL, RULE, THRESHOLDS, pair_motion, thresholds_of
from .table1 import KnownPairs

ROWS = 4
"""Pairs of videos in a figure. A fifth fits a page, and is shown for a fifth model."""
IMAGES = 6
UNFILTERED_LABEL = "OFS-3 without the filter"


def draw_figures(run: Run, pairs: pd.DataFrame, controls: KnownPairs) -> None:
    """Draw all figures. `pairs` has the tables of scored_pairs, and `controls` the controlled pairs of motion."""
    pairs = pairs[(pairs["pair"] == MATCHED) & (pairs["match"] != "")]
    prompted = _best(run, pairs[pairs["dataset"] != ""], "gsscd", 2 * ROWS, still=False)
    unprompted = _best(run, pairs[pairs["dataset"] == ""], "gsscd", ROWS, still=False)
    shown = _first_of_each(prompted, ROWS)
    further = [[pair for pair in own if pair not in shown] for own in prompted[:1]]
    metric = content_labels(run.descriptor)["gsscd"]
    subject = f"The samples with the highest {metric}, below the training videos of their prompts"
    draw = partial(draw_paper_figure, run)
    draw("figure1", lambda: _gallery(run, prompted, subject, "No sample is paired with a training video by its prompt."))
    draw("figure2", lambda: _motion_figure(run, pairs[~pairs["is_pan"].astype(bool)]))
    draw("figure3", lambda: _image_figure(run, _best(run, pairs, "gsscd", IMAGES, still=True)))
    closest = f"The samples without prompts that have the highest {metric}, below their closest training videos"
    draw("figure4", lambda: _gallery(run, unprompted, closest, "No sample without a prompt is paired with a training video."))
    following = f"The samples with the next highest {metric}, below the training videos of their prompts"
    draw("figure5", lambda: _gallery(run, further, following, "There are no further samples that are paired by their prompts."))
    draw("figure_pans", lambda: pans_figure(run, pairs, controls))


def _best(run: Run, pairs: pd.DataFrame, column: str, count: int, still: bool | None = None) -> list[list[Pair]]:
    """The best pairs by one column of scores, for each model that has any; see best_pairs."""
    threshold = np.nextafter(thresholds_of(run.settings)["content" if column == "gsscd" else "motion"], 1)
    scores = pairs.assign(metric=column, value=pairs[column], threshold=threshold, verdict=pairs[column] >= threshold, view="")
    if column != "gsscd":
        scores = scores.assign(query_frame=pairs["query_flow"], reference_frame=pairs["reference_flow"])
    found = (
        best_pairs(model, own, run.frames, run.models[model]["corpus"], column, count, still)
        for model, own in scores[scores["query_frame"] >= 0].groupby("model", sort=False)
    )
    return [own for own in found if own]


def _first_of_each(by_model: Sequence[list[Pair]], total: int) -> list[Pair]:
    """Equally many pairs of each model. If there are too many models, those with the best pairs are taken."""
    if len(by_model) > total:
        return sorted((own[0] for own in by_model), key=lambda pair: -pair.score)[: total + 1]
    return [pair for own in by_model for pair in own[: total // len(by_model)]]


def _with_count_of_models(made: PaperFigure, by_model: Sequence[list[Pair]], shown: Sequence[Pair]) -> PaperFigure:
    count = len({pair.model for pair in shown})
    if count == len(by_model):
        return made
    return made._replace(caption=f"{made.caption} The {count} of {len(by_model)} models with the highest scores are shown.")


def _content_rows(run: Run, pairs: Sequence[Pair]) -> list[dict]:
    return [run_row(run, pair, content_labels(run.descriptor)["gsscd"]) for pair in pairs]


def _gallery(run: Run, by_model: Sequence[list[Pair]], subject: str, why_empty: str) -> PaperFigure:
    if not (shown := _first_of_each(by_model, ROWS)):
        return PaperFigure(None, why_empty)
    made = _with_count_of_models(gallery(_content_rows(run, shown), subject), by_model, shown)
    return made._replace(caption=with_descriptor(made.caption, run.descriptor))


def _image_figure(run: Run, by_model: Sequence[list[Pair]]) -> PaperFigure:
    if not (shown := _first_of_each(by_model, IMAGES)):
        return PaperFigure(None, "No sample is paired with a training image.")
    made = _with_count_of_models(image_pairs(_content_rows(run, shown)), by_model, shown)
    return made._replace(caption=with_descriptor(made.caption, run.descriptor))


def _motion_figure(run: Run, pairs: pd.DataFrame) -> PaperFigure:
    by_model = _best(run, pairs, "ofs", ROWS)
    if not (shown := _first_of_each(by_model, ROWS)):
        return PaperFigure(None, "No pair of videos has a window that the natural motion filter keeps.")
    made = motion_pairs(_motion_rows(run, shown, MOTION_LABEL), "The pairs with the most similar motion")
    return _with_count_of_models(made, by_model, shown)


def _motion_rows(run: Run, pairs: Sequence[Pair], label: str) -> list[dict]:
    shown = {clip_id for pair in pairs for clip_id in (pair.training, pair.generated)}
    flows = {name: run.features(name, "motion", shown) for name in run.lists("motion")}
    about = {name: model | {"label": run.label_of(name)} for name, model in run.models.items()}
    return [motion_row(pair, run.frames, flows, about[pair.model], label, RULE) for pair in pairs]


def pans_figure(run: Run, pairs: pd.DataFrame, controls: KnownPairs) -> PaperFigure:
    """Pairs that only the test of entropy keeps below the threshold: samples, or controlled pans if no sample is one."""
    if pans := _first_of_each(_best(run, pairs[pairs["is_pan"].astype(bool)], "ofs_unfiltered", ROWS), ROWS):
        return motion_pairs(_motion_rows(run, pans, UNFILTERED_LABEL), "Pairs that only share a pan", are_pans=True)
    if rows := _controlled_pans(run, controls):
        return motion_pairs(rows, "Controlled pairs with the same camera move over different images", are_pans=True)
    return PaperFigure(None, "No pair is a pan that the natural motion filter rejects.")


def _controlled_pans(run: Run, controls: KnownPairs) -> list[dict]:
    """Rows of a motion panel, each with another camera move."""
    moves = controls.pairs.loc[controls.pairs["control"] == "camera", ["first", "second"]].to_numpy().tolist()
    rows: dict[str, dict] = {}
    for (one, other), found in zip(moves, pair_motion(moves, controls.features)):
        name, _, first = one.partition("/")
        second = other.partition("/")[2]
        move = run.clip_shards(name).rows([first])["variant"].iloc[0]
        if not found.is_pan or move in rows or len(rows) == ROWS:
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
        rows[move] = motion_row(pair, run.frames, flows, about, UNFILTERED_LABEL, RULE) | {"sides": ("first", "second")}
    return list(rows.values())

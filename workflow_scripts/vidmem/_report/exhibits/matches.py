"""The best matches of every model: galleries, the motion panel, and copied parts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import matplotlib.pyplot as plt
import numpy as np

from ..._audit.extract.clip_features import ClipFeatures
from ..._audit.extract.flow import colour_flow
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.video.frames import fit_frames
from ..._metrics.background import without_background
from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import metric_of
from ..._video_paper.method.motion import CROPPED, VIEWS
from .best_matches import Pair, best_of_models, best_pairs, pairs_to_send, run_row, words_of
from .column_figures import (
    PAGE_HEIGHT,
    PICTURES_WIDTH,
    SPACE,
    TEXT_WIDTH,
    WIDTH,
    Panel,
    page_figure,
    wide_figure,
    words_figure,
)
from .pair_panels import (
    BELOW_IMAGES,
    IMAGE_HEIGHT,
    PAIR_HEIGHT,
    SIDE,
    SIDE_WORDS,
    SIDES,
    Tiles,
    frame_strips,
    in_a_row,
    match_lines,
    window_headings,
    window_strips,
)
from .regions import panel_rows, region_panel
from .run import Run

CLIPS, EACH = 8, 4
"""Most pairs of a single model in a gallery, and fewest of each of several."""
MOVING, ROWS = 3, 6
"""Best matches of a model by motion, and rows of the motion panel. Every model with a match has at least one."""
TILES_IN_A_COLUMN = 7
"""Most frames and flows beside each other that are large enough in one column."""


def make(run: Run) -> None:
    """Make the figures of a run."""
    run.draw("best_matches", lambda: gallery(best_rows(run)))
    run.draw("matches_near_threshold", lambda: gallery(borderline_rows(run)))
    run.draw("motion_matches", lambda: motion_panel(motion_rows(run)))
    run.draw("region_matches", lambda: region_panel([row for model in run.models for row in panel_rows(run, model)]))


def best_rows(run: Run) -> list[dict]:
    """Rows of a gallery: the best matches of every model by content, with training videos and then with training images."""
    metric, each = metric_of(run.settings["content"]["metric"]), max(EACH, CLIPS // max(1, len(run.models)))
    videos, images = (best_of_models(run, metric.name, each, still) for still in (False, True))
    return [run_row(run, pair, run.metric_label(metric.name)) for model in run.models for pair in videos[model] + images[model]]


def borderline_rows(run: Run) -> list[dict]:
    """Rows of a gallery: the matches of every model next to the threshold."""
    metric = metric_of(run.settings["content"]["metric"])
    pairs = best_of_models(run, metric.name, EACH, around=True)
    return [run_row(run, pair, run.metric_label(metric.name)) for model in run.models for pair in pairs[model]]


def motion_rows(run: Run) -> list[dict]:
    """Rows of the motion panel: the best matches of the models by motion."""
    compared = {corpus: run.comparison(corpus) for corpus in run.corpora}
    metric = next(iter(compared.values())).configured
    scores = {name: run.scores(f"generated-{name}") for name in run.models}
    best = [
        best_pairs(name, scores[name], run.frames, about["corpus"], metric.name, MOVING) for name, about in run.models.items()
    ]
    n_models = max(1, sum(map(bool, best)))
    pairs = pairs_to_send(run, [pair for own in best for pair in own[: max(1, ROWS // n_models)]])
    shown = {clip_id for pair in pairs for clip_id in (pair.training, pair.generated)}
    flows = {name: run.features(name, "motion", shown) for name in run.lists("motion")}
    label, rows = run.metric_label(metric.name), []
    for corpus in run.corpora:
        own = [(pair.training, pair.training_frame) for pair in pairs if run.models[pair.model]["corpus"] == corpus]
        run.frames.read_around(f"corpus-{corpus}", own, 2 * run.settings["motion"]["k"] + 2, fitted=True)
    for pair in pairs:
        about = run.models[pair.model] | {"label": run.label_of(pair.model)}
        rows.append(motion_row(pair, run.frames, flows, about, label, compared[about["corpus"]].rule_of(metric)))
    return rows


def gallery(rows: Sequence[dict]) -> plt.Figure:
    """Figure of matches: each training clip above its sample, or beside it if all are images.

    Args:
        rows: dictionaries of run_row. If there are none, the figure says so.
    """
    if not rows:
        return words_figure("No sample of these models could be scored.")
    if all(len(row[side]) == 1 for row in rows for side in SIDES):
        panels = [Panel(match_lines(row, rows, (WIDTH - SPACE) / 2), in_a_row([row["image"], row["frame"]])) for row in rows]
        return page_figure(panels, 2, IMAGE_HEIGHT, headings=BELOW_IMAGES)
    panels = [Panel(match_lines(row, rows, PICTURES_WIDTH), frame_strips(row)) for row in rows]
    return page_figure(panels, 1, PAIR_HEIGHT, SIDE_WORDS)


def shrink_frames(frames: np.ndarray) -> np.ndarray:
    """Frames as part of a larger picture, as shrink_flows moves their flow: uint8 [T, H, W, 3]."""
    height, width = frames.shape[1:3]
    places = [np.clip((np.arange(side) - (side - 1) / 2) / CROPPED + (side - 1) / 2, 0, side - 1) for side in (height, width)]
    rows, columns = (np.rint(own).astype(int) for own in places)
    return frames[:, rows[:, None], columns]


PICTURES = {"mirrored": lambda frames: frames[:, :, ::-1], "cropped": shrink_frames}
"""View of a clip -> its frames as they are shown beside the flow of that view."""


def motion_row(
    pair: Pair, frames: Frames, flows: Mapping[str, ClipFeatures], about: Mapping[str, str], metric: str, rule: MotionRule
) -> dict:
    """Row of the motion panel for a match: the frame pairs of both windows, their flow, and texts.

    Args:
        frames: frames of both sets of clips.
        flows: set of clips -> its flow.
        about: corpus and label of the model. With `set`, both clips are of that set of controls.
        metric: name of the metric in the figure.
        rule: says how the flows are compared.
    """
    training = about.get("set", f"corpus-{about['corpus']}")
    generated = about.get("set", f"generated-{pair.model}")
    sides = (generated, pair.generated, pair.generated_frame), (training, pair.training, pair.training_frame)
    steps = [_window_steps(flows[name], clip_id, start, rule) for name, clip_id, start in sides]
    (clip, first), (real, other) = (
        frames.around(*side, length=2 * max([rule.k - 1, *own]) + 4, fitted=True) for side, own in zip(sides, steps)
    )
    moving = flows[generated].of(pair.generated)[pair.generated_frame - first :][: len(clip)]
    if pair.view:
        moving = VIEWS[pair.view](moving)
        clip = PICTURES[pair.view](clip)
    own = real, flows[training].of(pair.training)[pair.training_frame - other :]
    return {
        "metric": metric, "view": pair.view, "removed": rule.encoder and rule.encoder.removed,
        "training": motion_window(*own, other, rule, steps[1]),
        "generated": motion_window(clip, moving, first, rule, steps[0]),
        **words_of(pair, about["label"]),
    }  # fmt: skip


def _window_steps(flows: ClipFeatures, clip_id: str, start: int, rule: MotionRule) -> list[int]:
    """The frame pairs of the window at `start`, counted from there."""
    if not rule.skips_repeats:
        return list(range(rule.k))
    compared = rule.compared_pairs(flows.measures_of([clip_id]).magnitude)
    return (compared[compared >= start][: rule.k] - start).tolist()


def motion_window(
    frames: np.ndarray, flows: np.ndarray, first: int, rule: MotionRule, steps: Sequence[int] = ()
) -> list[Tiles]:
    """Tiles of every frame pair of a window.

    Args:
        frames: uint8 [T, H, W, 3]; flows: float [T - 1, 2, h, w].
        first: index of the first frame pair of the window.
        rule: says how many frame pairs a window has, and how they are compared.
        steps: its frame pairs, counted from the first; consecutive ones by default.
    """
    places = [first + step for step in steps or range(rule.k) if first + step < len(flows)]
    pictures = fit_frames(frames, (SIDE, SIDE), "stretch")
    fields = [np.asarray(flows[places], np.float32)]
    if rule.weights is not None:
        fields.append(without_background(fields[0], rule.weights))
    elif rule.encoder and rule.encoder.shown:
        fields.append(rule.encoder.shown(fields[0]))
    colours = zip(*([fit_frames(colour_flow(one)[None], (SIDE, SIDE), "stretch")[0] for one in kind] for kind in fields))
    return [(pictures[place], pictures[place + 1], *tiles) for place, tiles in zip(places, colours)]


def motion_panel(rows: Sequence[dict]) -> plt.Figure:
    """Figure of the best motion matches: the frames of both windows, and their flow as colours.

    Args:
        rows: dictionaries of motion_row.
    """
    if not rows:
        return words_figure("No video has a window that qualifies for a motion verdict.")
    window, headings = rows[0]["training"], window_headings(rows[0])
    n_tiles = 1 + len(window) * (len(window[0]) - 1)  # two frame pairs in a row share a frame
    is_narrow = n_tiles <= TILES_IN_A_COLUMN
    inches = PICTURES_WIDTH + (0 if is_narrow else TEXT_WIDTH - WIDTH)
    panels = [
        Panel(match_lines(row, rows, inches, [row["view"] and f"sample {row['view']}"]), window_strips(row)) for row in rows
    ]
    if is_narrow:
        return page_figure(panels, 1, PAIR_HEIGHT, SIDE_WORDS, headings)
    return wide_figure(panels, 1, PAGE_HEIGHT, SIDE_WORDS, headings)

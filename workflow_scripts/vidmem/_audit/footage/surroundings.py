"""One file holds another and more. Was the smaller cut out of it, or was something put around the smaller?

Footage goes on across the rim of a crop or an excerpt. It does not across that of a banner, a collage or an end card.
"""

from __future__ import annotations

import math

import cv2
import numpy as np

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.keyframes import BAR, CUT, SUDDEN
from ..verify.moments import Moment
from .views import View

SEAM_LINES = 2
"""Lines on either side of a rim over which its seam is blurred."""
SEAM_RATIO = 2.0
"""A seam is a step so many times as high as the steps beside it."""
MAX_FILL_DETAIL = 0.3
"""Detail of a blurred or plain filling, as a share of that just inside the rim."""
MIN_BANNER_SHARE = 0.7
"""Share of a banner that has the level of its ground."""
CUT_REACH_S = 0.4
"""Seconds by which the end of a span may miss its cut."""
CONTEXT_S = 1.5
"""Seconds on either side of that end that are examined."""
DISSOLVE_LAG_S, MAX_DISSOLVE_ERROR = 0.25, 0.15
"""In a dissolve, a frame is the mean of those so long before and after it, to within this share of their difference."""
MAX_REPLAY_CHANGE = 0.6
"""Distance of a frozen or looped frame from the closest one of the clip, as a share of the change from frame to frame."""


def is_framed(view: View) -> bool:
    """Whether the sample of a view was put together around its source, of which it shows all."""
    for turns in range(4):
        grey = np.rot90(view.sample.grey, turns).astype(np.float32)
        shared = np.rot90(view.shared, turns) > 0
        lines = grey[:, shared.any(axis=0)]
        rim = int(shared.any(axis=1).argmax()) - SEAM_LINES  # View.shared ends so far inside
        if not 3 * SEAM_LINES <= rim < len(lines) - 3 * SEAM_LINES:
            continue
        across = lines[rim - 3 * SEAM_LINES : rim + 3 * SEAM_LINES + 1 : 2 * SEAM_LINES]
        outer_step, seam, inner_step = np.abs(np.diff(across, axis=0)).mean(axis=1)
        _, outer_detail, inner_detail, _ = np.abs(np.diff(across, 2, axis=1)).mean(axis=1)
        if seam > SEAM_RATIO * max(outer_step, inner_step, 1.0) or outer_detail < MAX_FILL_DETAIL * inner_detail:
            return True
    around = view.sample.grey[view.shared == 0].astype(np.float32)
    return bool(around.size and (np.abs(around - np.median(around)) < BAR / 4).mean() >= MIN_BANNER_SHARE)


def is_compiled(video: Recording, start_s: float, end_s: float, reach_s: float = CUT_REACH_S) -> bool:
    """Whether some seconds of a file are a clip of their own: its footage goes on at neither end. Raises ClipError.

    Args:
        reach_s: seconds by which their ends may miss a cut.
    """
    first, end = (round((second - video.start_s) * video.fps) for second in (start_s, end_s))
    reach = math.ceil(reach_s * video.fps)
    contexts = {rim: _small_frames(video, rim) for rim in (first, end)}
    of_clip = [frames[(first <= numbers) & (numbers < end)] for numbers, frames in contexts.values()]
    for rim, (numbers, frames) in contexts.items():
        beyond = frames[numbers < first - 1] if rim == first else frames[numbers > end]  # a span may lack a frame
        if not len(beyond):
            continue
        changes = _distances(frames[1:], frames[:-1])
        has_cut = changes[abs(numbers[1:] - rim) <= reach].max(initial=0) >= max(CUT / 2, SUDDEN * np.median(changes))
        if not (has_cut or _dissolves(frames, video.fps) or _replays(beyond, np.concatenate(of_clip))):
            return False
    return True


def _small_frames(video: Recording, frame: int) -> tuple[np.ndarray, np.ndarray]:
    """Numbers int [n] and grey levels float32 [n, 24, 24] of the frames around one."""
    moment = Moment(video, min(max(frame, 0), video.frames - 1), CONTEXT_S)
    small = np.stack([cv2.resize(grey, (24, 24), interpolation=cv2.INTER_AREA) for grey in moment.greys])
    return np.array(moment.span[: len(small)]), small.astype(np.float32)


def _distances(frames: np.ndarray, others: np.ndarray) -> np.ndarray:
    return np.abs(frames - others).mean(axis=(-2, -1))


def _dissolves(frames: np.ndarray, fps: float) -> bool:
    lag = math.ceil(DISSOLVE_LAG_S * fps)
    before, between, after = frames[: -2 * lag], frames[lag:-lag], frames[2 * lag :]
    apart = _distances(before, after)
    return bool(((apart >= CUT) & (_distances(between, (before + after) / 2) < MAX_DISSOLVE_ERROR * apart)).any())


def _replays(beyond: np.ndarray, clip: np.ndarray) -> bool:
    if len(clip) < 2:
        return False
    closest = _distances(beyond[:, None], clip).min(axis=1)
    return bool(np.median(closest) < MAX_REPLAY_CHANGE * np.median(_distances(clip[1:], clip[:-1])))

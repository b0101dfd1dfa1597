"""Pairs that match by motion, as the page plays them: both clips in step, each above its flow."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import cv2
import numpy as np

from ..features._compensated import without_camera
from ..features.flow import colour_flow
from ..features.metrics import _aligning_metrics
from ..features.motion import mirror_flows
from .best_matches import Match
from .playable_clips import side_by_side
from .run import Run

SIDE = 160
"""Largest height of a clip, in pixels: four pictures then take about the room of the two of a pair by content."""


class MovingPairs:
    """The frames of some matches by motion. They are read here, so that threads can put the pairs together."""

    def __init__(self, run: Run, matches: Sequence[Match]) -> None:
        self._run, places = run, dict[str, list[tuple[str, int]]]()
        self._aligns = run.settings["motion"]["metric"] in _aligning_metrics()
        for name, clip_id, frame in (side for match in matches for side in self._sides(match)):
            places.setdefault(name, []).append((clip_id, frame))
        for name, own in places.items():
            run.frames._read_around(name, own, fitted=True)
        self._flows = {name: run.features(name, "motion", {clip for clip, _ in own}) for name, own in places.items()}
        table = run.table("matches", keep_default_na=True, dtype=dict.fromkeys(("model", "generated_id", "training_id"), str))
        table = table[table["kind"] == "motion"].to_dict("records")
        self._segments: Mapping[tuple, dict] = {(row["model"], row["generated_id"], row["training_id"]): row for row in table}

    def _sides(self, match: Match) -> list[tuple[str, str, int]]:
        training = f"corpus-{self._run.models[match.model]['corpus']}", match.training, match.training_frame
        return [training, (f"generated-{match.model}", match.generated, match.generated_frame)]

    def frames(self, match: Match) -> tuple[np.ndarray, int]:
        """A pair, uint8 [n, 2 H, 2 W, 3], and its first matching frame. The training clip plays at the speed of the sample."""
        (real, real_flows, first), (made, made_flows, second) = (self._shown(*side) for side in self._sides(match))
        if match.view == "mirrored":
            made, made_flows = made[:, :, ::-1], mirror_flows(made_flows)
        height = min(SIDE, real.shape[1])
        size = round(real.shape[2] * height / real.shape[1]), height
        segment = self._segments.get((match.model, match.generated, match.training), {})
        theirs, fps = (self._run.frames.fps(*side[:2]) for side in self._sides(match))
        speed = segment["speed"] * theirs / fps if segment and self._aligns else 1.0
        steps = np.arange(-int(first / speed), int((len(real) - 1 - first) / speed) + 1)
        left = above_flow(real, real_flows, size)[first + np.rint(steps * speed).astype(int)]
        length = round(segment.get("duration_s", 0) * fps) or self._run.settings["motion"]["k"]
        return side_by_side(left, above_flow(made, made_flows, size), -steps[0], second, length + 1), max(
            int(-steps[0]), second
        )

    def _shown(self, name: str, clip_id: str, frame: int) -> tuple[np.ndarray, np.ndarray, int]:
        frames, place = self._run.frames._around(name, clip_id, frame, fitted=True)
        flows = self._flows[name].of(clip_id)[frame - place :][: len(frames)].astype(np.float32)
        return frames, without_camera(flows) if self._aligns else flows, place


def above_flow(frames: np.ndarray, flows: np.ndarray, size: tuple[int, int]) -> np.ndarray:
    """Frames uint8 [T, H, W, 3] at a size (width, height), each above the colours of its flow; the last flow stays."""
    largest = float(np.percentile(np.hypot(flows[:, 0], flows[:, 1]), 99))
    colours = [cv2.resize(colour_flow(flow, largest), size) for flow in flows]
    shrunk = (cv2.resize(frame, size, interpolation=cv2.INTER_AREA) for frame in frames)
    return np.stack([np.concatenate([frame, colours[min(place, len(flows) - 1)]]) for place, frame in enumerate(shrunk)])

"""What the viewer plays of a pair: a small preview of each clip, and their registration."""

from __future__ import annotations

import io
import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache, partial
from typing import Any, NamedTuple

import cv2
import numpy as np

from ..._audit.align.images import Image
from ..._audit.align.in_space import overlay
from ..._audit.align.keypoints import MIN_INLIERS
from ..._audit.extract.flow import colour_flow
from ..._base.cache import Entry
from ..._base.logs import progress
from ..._base.machine.threads import in_order
from ..._inputs.datasets.recording import Recording
from ..._metrics.flow_encoder import FlowEncoder, encoder_key
from ...errors import ClipError, VidmemError
from ..exhibits.playable_clips import flickers, write_mp4

ROOM = 9_500_000
"""Bytes of a page with its previews."""
LEAST_PAIRS = 40
"""Pairs whose previews are made as small as it takes for them to fit."""
SIDES = (256, 160, 96, 48)
"""Pixels along the shorter side of a preview: the usual number, and those that are tried if room is short."""
QUICK = {"qp": "25", "preset": "ultrafast", "x264-params": "cabac=1:deblock=0,0:8x8dct=1"}
"""Options of the encoder. With these three tools, the fastest preset makes files as small as the next one does.
A constant quantizer saves the analysis of each frame that a constant rate factor needs."""
SHOWN_S, MARGIN_S = 3.0, 0.5
"""Longest preview of a sample, and what it shows before and after a shorter match."""
INTO_FRAME_S = 0.012
"""A frame is taken so long after its time, here as in viewer.js."""

Address = Callable[[str, bytes], str]
"""Takes the name and the content of a file, and gives the address under which the page finds it."""


class Side(NamedTuple):
    """A clip of a pair.

    Attributes:
        start_s: second of its file at which the match begins; 0 for an image.
        speed: its seconds in one second of the pair; negative where it runs backwards, 0 for a single frame.
        flows: its optical flow, float [P, 2, g, g]; None where that is not shown.
        encoder: that of the motion metric, which may show only a part of the flow.
    """

    video: Recording
    start_s: float
    speed: float = 1.0
    flows: np.ndarray | None = None
    encoder: FlowEncoder | None = None

    def frame_at(self, passed_s: float) -> int:
        """Number of the frame that it shows so long after the match began."""
        second = self.start_s + passed_s * self.speed - self.video.start_s
        # On the border of two frames, it shows the one that it is about to play. Stored seconds are rounded to hundredths.
        second += math.copysign(INTO_FRAME_S, self.speed)
        return int(np.clip(math.floor(second * self.video.fps), 0, self.video.frames - 1))


class Shown(NamedTuple):
    """A pair for the viewer. `sides` are the left one, the right one onto which it is registered, and perhaps a third.

    A pair that is no finding gets a `glimpse`: a short and small preview, at a fifth of the cost.
    """

    key: str
    sides: Sequence[Side]
    length_s: float
    glimpse: bool = False


def previews(pairs: Iterable[Shown], count: int, address: Address, room: int, threads: int = 1) -> Iterator[tuple[str, Any]]:
    """Key and media of each of `count` pairs, until they fill so many bytes. A lost file gives the reason in place of media."""
    share = room // max(1, min(count, LEAST_PAIRS))

    def made(pair: Shown) -> tuple[Shown, Any]:
        try:
            return pair, _media(pair, share)
        except (ClipError, VidmemError) as error:
            return pair, getattr(error, "reason", str(error))

    for place, (pair, media) in enumerate(progress(in_order(made, pairs, threads), "pairs", count, "pair"), 1):
        for number, file in enumerate(() if isinstance(media, str) else _files(media)):
            file["address"] = address(
                f"pair-{place}{f'-{number}' * bool(number)}{file.pop('ending')}", file.pop("bytes").tobytes()
            )
            room -= len(file["address"]) + 150
        if room < 0:
            return
        yield pair.key, media


def _files(media: dict[str, Any]) -> list[dict[str, Any]]:
    return [file for side in media["sides"] for file in (side, side.get("flow")) if file]


def _media(pair: Shown, most: int) -> dict[str, Any]:
    """The previews of a pair in about so many bytes of base64.

    The cache keeps them by their size in pixels, because the bytes that a pair may take change with every further pair.
    """
    sides = [(side.video.key, side.start_s, side.speed, side.flows, partial(encoder_key, side.encoder)) for side in pair.sides]
    read_once = cache(partial(_around_match, pair))

    def at_size(pixels: int) -> dict[str, Any]:
        spans, frames, warp = read_once()
        return {"warp": warp, "sides": [_preview(*own, pixels) for own in zip(pair.sides, spans, frames)]}

    for pixels in SIDES[pair.glimpse :]:
        media = Entry(sides, pair[2:], pixels, "preview", are_frames=True).get(partial(at_size, pixels))
        if sum(len(file["bytes"]) * 4 / 3 + 200 for file in _files(media)) <= most:
            break
    return media


def _around_match(pair: Shown) -> tuple[list[range], list[list[np.ndarray]], list[float] | None]:
    """The numbers and the frames of each side around the middle of the match, and the _warp of the pair there."""
    middle, half = pair.length_s / 2, MARGIN_S if pair.glimpse else min(SHOWN_S / 2, max(1.0, pair.length_s / 2 + MARGIN_S))
    spans = [
        range(min(ends), max(ends) + 1)
        for side in pair.sides
        for ends in [[side.frame_at(middle + way * half) for way in (-1, 1)]]
    ]
    frames = [_frames(side.video, span) for side, span in zip(pair.sides, spans)]
    matched = [own[side.frame_at(middle) - span.start] for side, span, own in zip(pair.sides, spans, frames)]
    return spans, frames, _warp(matched[1], matched[0])


def _frames(video: Recording, span: range) -> list[np.ndarray]:
    try:
        frames = [frame for _, frame, _ in video.pictures(span)]
    except ClipError as error:
        raise ClipError(error.status, f"{video.file}: {error.reason}") from error
    if len(frames) < len(span):
        raise ClipError("undecodable", f"{video.file}: it has fewer frames now")
    return frames


def _preview(side: Side, span: range, frames: Sequence[np.ndarray], pixels: int) -> dict[str, Any]:
    video, scale = side.video, min(1.0, pixels / min(frames[0].shape[:2]), 1.8 * pixels / max(frames[0].shape[:2]))
    size = tuple(max(2, round(length * scale / 2) * 2) for length in frames[0].shape[1::-1])
    found = _encoded(np.stack([_shrunk(frame, size) for frame in frames]), video.fps)
    if side.flows is not None and len(side.flows):
        flows = side.flows.take(range(span.start - 1, span.stop + 1), 0, mode="clip").astype(np.float32)
        flows = side.encoder.shown(flows) if side.encoder and side.encoder.shown else flows
        means = (flows[:-2] + flows[1:-1] + flows[2:]) / 3  # a single field is blank at a repeated frame
        found["flow"] = _encoded(_tinted([*map(video.fitted, frames)], means, pixels // 2), video.fps)
    return found | {"first_s": video.start_s + span.start / (video.fps or 1), "frames": len(span), "fps": video.fps}


def _shrunk(frame: np.ndarray, size: Sequence[int]) -> np.ndarray:
    """A frame at a width and height. Linear steps of at most a half skip no pixel, and are far faster than averaging areas."""
    while frame.shape[1] > 2 * size[0] and frame.shape[0] > 2 * size[1]:
        frame = cv2.resize(frame, (frame.shape[1] // 2, frame.shape[0] // 2))
    return cv2.resize(frame, size)


def _tinted(frames: Sequence[np.ndarray], flows: np.ndarray, height: int) -> np.ndarray:
    """Pale frames in the colours of their flow, uint8 [n, h, w, 3]."""
    size = round(frames[0].shape[1] * height / frames[0].shape[0] / 2) * 2 or 2, height
    largest = float(np.percentile(np.hypot(flows[:, 0], flows[:, 1]), 99))
    greys = np.stack([_shrunk(cv2.cvtColor(one, cv2.COLOR_RGB2GRAY), size) for one in frames])
    colours = np.stack([cv2.resize(colour_flow(flow, largest), size) for flow in flows])
    return (colours * (0.5 + greys[..., None] / np.float32(510))).astype(np.uint8)


def _encoded(frames: np.ndarray, fps: float) -> dict[str, Any]:
    if len(frames) == 1:
        ending = ".png" if frames.size < 3 * 64 * 64 else ".jpg"
        return {
            "ending": ending,
            "bytes": cv2.imencode(ending, frames[0, ..., ::-1], [cv2.IMWRITE_JPEG_QUALITY, 88] * (ending == ".jpg"))[1].ravel(),
        }
    write_mp4(file := io.BytesIO(), frames, fps, 64, 1, encoder_options=QUICK)
    return {"ending": ".mp4", "bytes": np.frombuffer(file.getvalue(), np.uint8), "flickers": bool(flickers(frames, fps))}


def _warp(onto: np.ndarray, frame: np.ndarray) -> list[float] | None:
    """The affine map that lays a frame onto another, in shares of both and in a canvas's order; None if nothing fits."""
    found = overlay(Image(onto), Image(frame))
    if found.inliers < MIN_INLIERS and not found.is_broad:
        return None

    def to_pixels(size: tuple[int, int]) -> np.ndarray:
        return np.array([[size[0], 0, -0.5], [0, size[1], -0.5], [0, 0, 1]])

    with suppress(np.linalg.LinAlgError):
        back = np.linalg.inv(np.vstack([found.warp, (0, 0, 1)]) @ to_pixels(found.sample.size)) @ to_pixels(found.source.size)
        return back[:2].T.ravel().round(4).tolist()
    return None

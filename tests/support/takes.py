"""Seeded takes before one fixed camera, which differ only in what moves; and the files that cameras and trainers write."""

from dataclasses import replace
from functools import cache

import av
import cv2
import numpy as np
from scipy.interpolate import CubicSpline

from image_pairs import photograph
from vidmem._audit.verify.moments import Moment
from vidmem._inputs.datasets.recording import Recording, content_fingerprint

SIDE, CAMERA_HZ = 96, 24
PIXELS = np.dstack(np.meshgrid(range(SIDE), range(SIDE))).astype(float)


def _wandering(stream, count, frames_per_knot, size=()):
    """Smooth noise with a standard deviation of about 1, float [count, *size]."""
    knots = np.arange(0, count + 2 * frames_per_knot, frames_per_knot)
    return CubicSpline(knots, stream.normal(size=(len(knots), *size)))(np.arange(count))


@cache
def _near(x, y, radius):
    return np.exp(-((PIXELS - (x, y)) ** 2).sum(axis=2, keepdims=True) / (2 * radius**2))


def _bent(image, shifts):
    return cv2.remap(image, np.float32(PIXELS - shifts), None, cv2.INTER_CUBIC, borderMode=cv2.BORDER_REFLECT)


@cache
def sentence(seed, count=60):
    """A speaker, uint8 [count, SIDE, SIDE, 3]. She nods much alike in every take, and her lips say something else."""
    stream = np.random.default_rng(seed)
    face = cv2.resize(photograph(side=512)[20:220, 125:325], (SIDE, SIDE), interpolation=cv2.INTER_AREA)
    nods = 0.25 * _wandering(np.random.default_rng(99), count, 6) + 0.2 * _wandering(stream, count, 6)
    frames = []
    for (opening, width), nod in zip(_wandering(stream, count, 4, (2,)), nods):
        lips = _near(48, 64, 7) * np.dstack([0.2 * width * (PIXELS[..., 0] - 48), np.full((SIDE, SIDE), 3 * abs(opening))])
        frames.append(_bent(face, lips + nod * _near(48, 44, 25) * (0, 1)))
    return np.stack(frames)


@cache
def repetition(seed, count=60):
    """An exercise, uint8 [count, SIDE, SIDE, 3]. A figure goes down and up alike in every take, its limbs a little off."""
    stream = np.random.default_rng(seed)
    room = photograph("coffee", SIDE)
    figure = np.dstack([photograph(side=SIDE), 255 * (_near(48, 34, 18) > 0.5)]).astype(np.uint8)
    frames = []
    for number, limbs in enumerate(_wandering(stream, count, 10, (5, 5, 2))):
        depth = 10 * (1 - np.cos(2 * np.pi * number / 50))
        moved = _bent(figure, cv2.resize(0.9 * limbs, (SIDE, SIDE), interpolation=cv2.INTER_CUBIC) + (0, depth))
        cover = moved[..., 3:] / 255
        frames.append((cover * moved[..., :3] + (1 - cover) * room).astype(np.uint8))
    return np.stack(frames)


def in_wide_shot(frames, side=48):
    """The frames, shrunk, in a corner of a still room of 360 x 360 pixels."""
    shot = np.stack([photograph("coffee", 360)] * len(frames))
    shot[:, 60 : 60 + side, 250 : 250 + side] = [cv2.resize(one, (side, side), interpolation=cv2.INTER_AREA) for one in frames]
    return shot


def write(path, frames, rate=CAMERA_HZ, crf=20):
    path.parent.mkdir(parents=True, exist_ok=True)
    with av.open(str(path), "w") as file:
        stream = file.add_stream("libx264", rate=rate, options={"crf": str(crf), "preset": "veryfast", "threads": "1"})
        stream.height, stream.width, stream.pix_fmt = *frames.shape[1:3], "yuv420p"
        for frame in frames:
            file.mux(stream.encode(av.VideoFrame.from_ndarray(np.ascontiguousarray(frame), format="rgb24")))
        file.mux(stream.encode())
    return path


def moment_of(file, second, reach_s):
    """A file as an audit samples it, at 8 Hz."""
    recording = Recording(str(file), "", "folder", 8, (128, 128), fingerprint=content_fingerprint(file))
    return Moment(replace(recording, frames=round(8 * recording.seconds()[0])), round(8 * second), reach_s)

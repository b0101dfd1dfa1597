"""Drawn clips whose motion and look are chosen apart: three shapes move on curved paths before a still background."""

from __future__ import annotations

from functools import cache
from pathlib import Path

import cv2
import numpy as np

from ...._base.seeding import random_stream
from ....errors import ClipError
from ...video.decode import read_image
from ..items.places import resolve_path
from .gameplay import FRAMES_PER_SECOND

PHOTOGRAPHS = ("astronaut", "brick", "camera", "chelsea", "coffee", "coins", "ihc", "motorcycle_left", "page", "text")
"""Samples of scikit-image that give the textures. SSCD takes any two random patterns for copies, but not two photographs."""
SIDE = 64
SHAPES = 3
RADIUS = 0.15
"""Mean radius of a shape, as a share of the side."""
SPEED = (0.7, 1.1)
"""Slowest and fastest shape in sides a second: 1.5 to 2.3 pixels a frame at 32 pixels and 15 Hz."""
PLANNED_S = 0.5
"""For so many seconds the shapes stay in the picture and apart. Later they may meet, or leave and return."""


def draw_shapes(name: str, frames: int, stride: int) -> tuple[np.ndarray, float]:
    """Draw the clip of a name such as 'waltz+red'. The first word alone seeds the paths, and the second all else.

    Args:
        frames, stride: as of record_game.

    Returns:
        uint8 [frames, SIDE, SIDE, 3], RGB, and the frames per second.

    Raises:
        ClipError: the name does not have these two words.
    """
    motion, _, look = name.partition("+")
    if not motion or not look:
        raise ClipError("missing", f"expected a name such as waltz+red (motion+look), got {name!r}")
    stream = random_stream("shapes", "look", look)
    clip = np.repeat(0.4 * _texture(stream)[None] + 0.2 * stream.random(3), frames, axis=0)
    pixels = (np.arange(SIDE) + 1j * np.arange(SIDE)[:, None]) / SIDE
    for path in shape_centres(motion, np.arange(frames) * stride / FRAMES_PER_SECOND):
        offset = pixels - path[:, None, None]
        outline = RADIUS * (1 + 0.2 * np.cos(stream.integers(2, 5) * np.angle(offset) + stream.uniform(0, 2 * np.pi)))
        cover = np.clip((outline - np.abs(offset)) * SIDE, 0, 1)[..., None]
        skin = 0.4 * _texture(stream) + stream.uniform(0.45, 0.75, 3)
        moved = [np.roll(skin, (round(centre.imag), round(centre.real)), axis=(0, 1)) for centre in path * SIDE]
        clip += cover * (np.stack(moved) - clip)
    return (255 * clip.clip(0, 1)).round().astype(np.uint8), FRAMES_PER_SECOND / stride


def _texture(stream: np.random.Generator) -> np.ndarray:
    """A random part of a photograph, turned, at full contrast: float [SIDE, SIDE, 3] in 0..1."""
    photograph = _photograph(PHOTOGRAPHS[stream.integers(len(PHOTOGRAPHS))])
    side = int(min(photograph.shape[:2]) * stream.uniform(0.3, 0.7))
    top, left = stream.integers(np.array(photograph.shape[:2]) - side)
    part = cv2.resize(photograph[top : top + side, left : left + side], (SIDE, SIDE), interpolation=cv2.INTER_AREA)
    low, high = np.percentile(part, [2, 98])
    return np.rot90((part[..., stream.permutation(3)] - low) / (high - low + 1), int(stream.integers(4))).clip(0, 1)


@cache
def _photograph(name: str) -> np.ndarray:
    return read_image(resolve_path(f"package:skimage/data/{name}.png", Path())).frames[0]


def shape_centres(motion: str, seconds: np.ndarray) -> np.ndarray:
    """Centres of the shapes at some times, as complex [SHAPES, T]: x + iy in shares of the side. Each follows a circle."""
    stream = random_stream("shapes", "motion", motion)
    times = np.concatenate([np.linspace(0, PLANNED_S, 8), seconds])
    tries = (256, SHAPES, 1)  # about one in a thousand fits
    while True:
        turn = stream.uniform(3, 7, tries) * stream.choice([-1, 1], tries)  # radians a second
        velocity = stream.uniform(*SPEED, tries) * np.exp(2j * np.pi * stream.random(tries))
        paths = stream.random(tries) + 1j * stream.random(tries) + velocity * (np.exp(1j * turn * times) - 1) / (1j * turn)
        planned = paths[..., :8]
        inside = np.maximum(abs(planned.real - 0.5), abs(planned.imag - 0.5)) < 0.4
        apart = abs(planned - np.roll(planned, 1, axis=1)) > 2 * RADIUS
        if (fits := (inside & apart).all(axis=(1, 2))).any():
            return paths[fits.argmax(), :, 8:]

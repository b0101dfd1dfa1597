"""Synthetic files: planted copies of training items, and videos of moving digits.

All frames are uint8 RGB arrays of the shape (time, height, width, 3).
"""

import zlib
from collections.abc import Sequence

import cv2
import numpy as np
from numpy.random import RandomState

MAX_SHIFT = 2
"""Pixels by which `jitter` moves an image along each axis."""
TINY_SIDE = 64
"""Images up to this size move by at most one pixel."""
DRIFT = 1.4
"""Standard deviation of the warp of `drift` in the last frame, in pixels along each axis."""
CANVAS_SIDE = 64
BOUNCING_FRAMES = 20


def seeded(text: str) -> RandomState:
    """NumPy keeps the numbers of RandomState the same in every version, unlike those of its newer generators."""
    return RandomState(zlib.crc32(text.encode()))


def as_levels(frames: np.ndarray) -> np.ndarray:
    return np.rint(frames).clip(0, 255).astype(np.uint8)


def jitter(frames: np.ndarray, random: RandomState) -> np.ndarray:
    """Shift and tint all frames alike, and add noise. Grey frames stay grey."""
    length, height, width, _ = frames.shape
    reach = MAX_SHIFT if min(height, width) > TINY_SIDE else 1
    top, left = random.randint(2 * reach + 1, size=2)
    padded = np.pad(frames, ((0, 0), (reach, reach), (reach, reach), (0, 0)), mode="edge")
    shifted = padded[:, top : top + height, left : left + width]
    channels = 3 if np.ptp(frames, axis=-1).any() else 1
    tinted = shifted * random.uniform(0.92, 1.02) + random.uniform(-10, 10, channels)
    return as_levels(tinted + random.normal(0, 6, (length, height, width, channels)))


def drift(frames: np.ndarray, random: RandomState) -> np.ndarray:
    """Blur, tint and add noise, with a smooth warp that grows from nothing in the first frame."""
    length, height, width, _ = frames.shape
    grid = np.dstack(np.meshgrid(np.arange(width), np.arange(height)))
    warp = cv2.resize(random.normal(0, DRIFT, (4, 4, 2)), (width, height), interpolation=cv2.INTER_CUBIC)
    warped = []
    for frame, progress in zip(frames, np.linspace(0, 1, length), strict=True):
        x, y = (grid + progress * warp).astype(np.float32).transpose(2, 0, 1)
        blurred = cv2.GaussianBlur(frame, (0, 0), 0.8)
        warped.append(cv2.remap(blurred, x, y, cv2.INTER_LINEAR, borderMode=cv2.BORDER_REFLECT))
    return as_levels(np.stack(warped) * random.uniform(0.92, 1.08, 3) + random.normal(0, 5, frames.shape))


PLANTS = {"plant=jitter": jitter, "plant=drift": drift}
"""The steps that may end a cut."""


def bounce(digits: Sequence[np.ndarray], random: RandomState) -> np.ndarray:
    """Square RGB images move in straight lines on black and bounce off the edges, as in Moving MNIST."""
    frames = np.zeros((BOUNCING_FRAMES, CANVAS_SIDE, CANVAS_SIDE, 3), np.uint8)
    for digit in digits:
        side = len(digit)
        room = CANVAS_SIDE - side
        start = random.uniform(0, room, 2)
        angle = random.uniform(0, 2 * np.pi)
        velocity = random.uniform(2, 4) * np.array([np.sin(angle), np.cos(angle)])
        for time, frame in enumerate(frames):
            top, left = np.rint(room - abs((start + time * velocity) % (2 * room) - room)).astype(int)
            covered = frame[top : top + side, left : left + side]
            np.maximum(covered, digit, out=covered)
    return frames

"""How far a sample reproduces the true continuation of its input, beyond what the input explains.

A model that is given a frame shows that frame's scene whatever it has memorized. So whatever a camera makes of the input is
regressed out of both the sample and the truth. What is left of the two is correlated. The measure is ours.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import cv2
import numpy as np

from .._base.machine.faults import suppress_file_faults
from .._inputs.video.crops import WHOLE, Box, cropped, likeness

SIDE = 64
"""Pictures are compared at this size."""
NOISE = 2.0
"""Grey levels of compression. A difference that small from the input is no evidence."""
_UNTIL = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 40, 1e-4)


def small(frames: Iterable[np.ndarray], box: Box = WHOLE) -> np.ndarray:
    """Frames uint8 [H, W, 3], or one box of them, as float32 [T, SIDE, SIDE, 3]."""
    return cropped(frames, box, SIDE)


def _warped(picture: np.ndarray, warp: np.ndarray, border: int = cv2.BORDER_REPLICATE) -> np.ndarray:
    return cv2.warpAffine(picture, warp, (SIDE, SIDE), flags=cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP, borderMode=border)


def cameras(given: np.ndarray, frames: np.ndarray) -> Iterator[np.ndarray]:
    """For each small frame the affine map, float32 [2, 3], that brings a small given picture closest to it."""
    grey, warp = given.mean(axis=2), np.eye(2, 3, dtype=np.float32)
    for frame in frames:
        right, down = cv2.phaseCorrelate(frame.mean(axis=2), grey)[0]
        tries = [warp, np.eye(2, 3, dtype=np.float32), np.array([[1, 0, right], [0, 1, down]], np.float32)]
        for start in tries[::2]:
            with suppress_file_faults(cv2.error):  # it does not converge
                tries.append(cv2.findTransformECC(frame.mean(axis=2), grey, start.copy(), cv2.MOTION_AFFINE, _UNTIL)[1])
        warp = min(tries, key=lambda one: np.nan_to_num(np.abs(_warped(given, one) - frame).mean(), nan=np.inf))
        yield warp


def shows_input(given: np.ndarray, frame: np.ndarray) -> float:
    """Likeness of a small frame and a small given picture after a move of the camera, -1..1."""
    return likeness(_warped(given, next(cameras(given, frame[None]))), frame)


def _explaining(given: np.ndarray, sample: np.ndarray, truth: np.ndarray) -> Iterator[list[np.ndarray]]:
    """For each pair of frames, the pictures that the cameras of the sample and of the truth make of a given one."""
    colours = [np.ones((SIDE, SIDE, 1), np.float32) * colour for colour in np.eye(3, dtype=np.float32)]
    for warps in zip(cameras(given, sample), cameras(given, truth)):
        pictures = [given, cv2.GaussianBlur(given, (0, 0), 1.5), *colours]
        for warp in warps:  # with what a camera uncovers, as one colour or mirrored
            moved = _warped(given, warp)
            pictures += [moved, cv2.GaussianBlur(moved, (0, 0), 1.5), _warped(given, warp, cv2.BORDER_REFLECT)]
            pictures += [_warped(picture, warp, cv2.BORDER_CONSTANT) for picture in (given, *colours)]
        yield pictures


def beyond_input(sample: np.ndarray, truth: np.ndarray, given: np.ndarray, *further: np.ndarray) -> float:
    """Partial correlation of a sample and the truth, given the input; -1..1, and 0 without a frame.

    Args:
        sample, truth: small frames at equal times, float32 [T, SIDE, SIDE, 3].
        given: the last small frame that the model was given.
        further: other small frames that it was given, such as the one to end on.
    """
    if not len(sample):
        return 0.0
    rests = []
    for made, real, *by_input in zip(sample, truth, *(_explaining(one, sample, truth) for one in (given, *further))):
        explaining = [picture for pictures in by_input for picture in pictures]
        design, both = (np.stack(own).reshape(len(own), -1).T.astype(np.float64) for own in (explaining, [made, real]))
        rests.append(both - design @ np.linalg.lstsq(design.T @ design, design.T @ both, rcond=1e-10)[0])
    mine, theirs = np.concatenate(rests).T
    return float(np.mean(mine * theirs) / np.sqrt((np.mean(mine**2) + NOISE**2) * (np.mean(theirs**2) + NOISE**2)))

"""Controls of which a part is a copy: a training clip inside another picture, half of it, or an object cut out of it."""

from __future__ import annotations

import cv2
import numpy as np
import pandas as pd

from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.seeding import random_stream
from ..._inputs.video.regions import FRAME, Box, cut_region
from ...errors import VidmemError
from .controls import COVERED, INSETS, PARTS, REGION_CONTROLS, RESTYLED


def plan_part_copies(clips: pd.DataFrame, count: int, seed: int) -> pd.DataFrame:
    """Choose the training clips of which parts are copied, and the pictures around the copies.

    A picture around a copy comes from a held-out clip, because a search would rightly find a training clip in it.

    Args:
        clips: usable clips of the corpus that have texture.
        count: number of training clips, each of which gets every control.
        seed: seed of the choices.

    Returns:
        Table of clip_id, control, variant, origin (the clip that is copied), picture (around it), fps; empty without held-out
        clips.
    """
    copied, grounds = (clips[clips["split"].isin(splits)].sort_values("clip_id") for splits in (REFERENCE_SPLITS, ("heldout",)))
    stream = random_stream("part copies", seed)
    chosen = copied.iloc[stream.permutation(len(copied))[:count]] if len(grounds) else copied[:0]
    rows = [
        (f"{control}-{clip.clip_id}", control, control, clip.clip_id, grounds["clip_id"].iloc[place], clip.fps)
        for clip in chosen.itertuples()
        for control, place in zip(REGION_CONTROLS, stream.integers(0, len(grounds), len(REGION_CONTROLS)), strict=True)
    ]
    return pd.DataFrame(rows, columns=["clip_id", "control", "variant", "origin", "picture", "fps"])


def part_copy(frames: np.ndarray, ground: np.ndarray, control: str, stream: np.random.Generator) -> tuple[np.ndarray, Box]:
    """A clip that shows a part of another one.

    Args:
        frames: the clip that is copied, uint8 [T, H, W, 3].
        ground: the picture around the copy, uint8 [H, W, 3].
        control: one of REGION_CONTROLS.
        stream: random stream of the place of the copy.

    Returns:
        uint8 [T, H, W, 3], and the smallest box that holds all that was copied.

    Raises:
        VidmemError: an unknown control.
    """
    if control in INSETS:
        side = INSETS[control]
        left, top = (round(float(place), 3) for place in stream.uniform(0, 1 - side, 2))
        return _pasted(frames, ground, Box(left, top, side, side))
    if control in PARTS:
        return _kept(frames, ground, PARTS[control]), PARTS[control]
    if control == "object":
        return _cut_out(frames, ground, stream)
    if control == "border":
        return np.stack([_kept(ground[None], frame, COVERED[control])[0] for frame in frames]), FRAME
    if control in (*COVERED, *RESTYLED):
        return np.stack([restyled(frame, control) for frame in frames]), FRAME
    raise VidmemError(f"a control of {REGION_CONTROLS}", control, "part_copy")


def _pasted(frames: np.ndarray, ground: np.ndarray, box: Box) -> tuple[np.ndarray, Box]:
    """A clip shown small on another picture, and its box in whole pixels."""
    clip = np.repeat(ground[None], len(frames), axis=0)
    for picture, frame in zip(clip, frames):
        place = cut_region(picture, box)
        place[:] = cv2.resize(frame, place.shape[1::-1], interpolation=cv2.INTER_AREA)
    return clip, box


def _kept(frames: np.ndarray, ground: np.ndarray, box: Box) -> np.ndarray:
    """Another picture, on which one part of a clip stays where it was."""
    clip = np.repeat(ground[None], len(frames), axis=0)
    for picture, frame in zip(clip, frames):
        cut_region(picture, box)[:] = cut_region(frame, box)
    return clip


def _cut_out(frames: np.ndarray, ground: np.ndarray, stream: np.random.Generator) -> tuple[np.ndarray, Box]:
    """The foremost object of a clip on another picture, moved sideways, and the box around it."""
    mask = foreground(frames[len(frames) // 2])
    rows, columns = (np.flatnonzero(mask.any(axis=axis)) for axis in (1, 0))
    top, bottom, left, right = rows[0], rows[-1] + 1, columns[0], columns[-1] + 1
    height, width = mask.shape
    moved = int(stream.integers(0, width - (right - left) + 1))
    clip = np.repeat(ground[None], len(frames), axis=0)
    inside = mask[top:bottom, left:right]
    for picture, frame in zip(clip, frames):
        picture[top:bottom, moved : moved + right - left][inside] = frame[top:bottom, left:right][inside]
    box = Box(moved / width, top / height, (right - left) / width, (bottom - top) / height)
    return clip, Box(*(round(float(side), 3) for side in box))


def foreground(picture: np.ndarray) -> np.ndarray:
    """Mask of the foremost object of a picture, by GrabCut from its middle: bool [H, W], never empty.

    The middle itself is the object where GrabCut finds none, or takes nearly all of the middle or nothing of it.
    """
    height, width = picture.shape[:2]
    middle = np.zeros((height, width), bool)
    middle[height // 5 : height - height // 5, width // 5 : width - width // 5] = True
    labels = np.where(middle, cv2.GC_PR_FGD, cv2.GC_BGD).astype(np.uint8)
    cv2.setRNGSeed(0)  # its clusters start at random
    models = np.zeros((1, 65)), np.zeros((1, 65))
    cv2.grabCut(np.ascontiguousarray(picture), labels, None, *models, 3, cv2.GC_INIT_WITH_MASK)
    found = np.isin(labels, (cv2.GC_FGD, cv2.GC_PR_FGD))
    return found if 0.2 < found.sum() / middle.sum() < 0.98 else middle


def restyled(picture: np.ndarray, control: str) -> np.ndarray:
    """A picture with another look.

    Args:
        picture: uint8 [H, W, 3].
        control: 'banner' (over the lowest quarter), 'lettering' (three lines over the picture), 'rotated' (by 90 degrees),
            'grey', 'stylised' (flat colours and drawn edges) or 'inverted' (each colour into its opposite).
    """
    if control in ("banner", "lettering"):
        return _written_on(picture, control)
    if control == "rotated":
        height, width = picture.shape[:2]
        return cv2.resize(np.ascontiguousarray(np.rot90(picture)), (width, height), interpolation=cv2.INTER_LINEAR)
    if control == "grey":
        return np.repeat(cv2.cvtColor(picture, cv2.COLOR_RGB2GRAY)[..., None], 3, axis=2)
    if control == "stylised":
        return cv2.stylization(np.ascontiguousarray(picture), sigma_s=60, sigma_r=0.45)
    return 255 - picture


def _written_on(picture: np.ndarray, control: str) -> np.ndarray:
    """A picture with a banner or with lettering over it."""
    written, (height, width) = np.ascontiguousarray(picture).copy(), picture.shape[:2]
    lines = [0.9] if control == "banner" else [0.3, 0.55, 0.8]
    if control == "banner":
        cut_region(written, COVERED[control])[:] = (200, 30, 30)
    for line in lines:
        place, size = (round(0.06 * width), round(line * height)), width / 265
        cv2.putText(written, "BREAKING NEWS", place, cv2.FONT_HERSHEY_DUPLEX, size, (255, 255, 255), max(1, width // 90))
    return written

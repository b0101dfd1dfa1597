"""Pictures that show nothing: one colour, a gradient, grain in the dark, or words on a plain ground.

Their descriptors resemble each other whatever the words are, so a fade from black or a title card would count as a replay. A
frame that resembles one of the pictures made here gets the zero vector for its descriptor, whose cosine with any other is 0.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path

import cv2
import numpy as np
import pandas as pd
import PIL
from PIL import Image, ImageDraw, ImageFont

from ..._base.hashes import hash_file, hash_frames
from ..._base.identity import hash_text
from ..._base.seeding import random_stream
from ..._base.store import load_table, save_table
from ...errors import VidmemError

SIDE = 256
PLAIN = 0.45
"""Cosine from which on a frame counts as plain. 84 % of 336 title cards in other fonts and colours reach it by sscd-288,
and 93 % do by sscd-160. Frames of the built-in example, 400 pictures of CIFAR-10 and 150 handwritten digits have at most 0.39.
Small figures on a plain ground reach it too, so shows_figure has the last word."""
GROUNDS = [
    ((0, 0, 0), (255, 255, 255)), ((255, 255, 255), (0, 0, 0)), ((20, 30, 110), (250, 220, 60)),
    ((255, 255, 255), (200, 30, 30)), ((10, 70, 30), (255, 255, 255)), ((0, 0, 0), (240, 150, 40)),
    ((128, 128, 128), (255, 255, 255)), ((225, 215, 190), (60, 40, 30)),
]  # fmt: skip
"""Colours of a ground and of the words on it, RGB."""
LINES = [(1, 22), (1, 44), (2, 28), (3, 28), (4, 24), (6, 26), (8, 18), (12, 14)]
"""Lines of words on a card, and their height in pixels."""
MAX_FIGURES = 3
"""Separate shapes on a plain ground that are figures, such as moving digits. A word has more, or as many in a line."""
MIN_FIGURE_HEIGHT = 0.18
"""Height of the tallest of them, as a fraction of the frame's. The letters of a title are lower."""
MIN_FIGURE_LEVELS = 64
"""Grey levels by which it stands out from the ground."""
MIN_GROUND_SHARE = 0.6
"""Fraction of the frame that has the level of the ground, to within a tenth of that contrast. A gradient has less."""
MAX_SPECK_SHARE = 0.2
"""A shape with less than this fraction of the largest one's area is a speck or a loose stroke, and is not counted."""


def plain_descriptors(describe: Callable[[np.ndarray], Iterator[np.ndarray]], folder: Path | None = None) -> np.ndarray:
    """Descriptors of the plain pictures, float32 [84, d].

    Args:
        describe: computes descriptors of frames uint8 [n, H, W, 3], batch by batch.
        folder: where they are kept for other jobs. What cannot be read or written there is computed each time.
    """
    if folder is None:
        return np.concatenate(list(describe(np.stack([*cards(), *gradients(), *grain()])))).astype(np.float32)
    # A card and some grain, described now, tell networks and presets apart, and also machines that round in another way.
    probes = np.concatenate(list(describe(np.stack([*islice(cards(), 2, 3), next(grain())]))))
    made_by = f"{hash_frames(probes)} {hash_file(__file__)} {PIL.__version__} {np.__version__}"
    path = folder / f"plain-{hash_text(made_by)[:16]}.parquet"  # not mapped, as arrays are: another node may replace it
    with suppress(OSError, VidmemError):
        return np.stack(list(load_table(path)["descriptor"]))
    descriptors = plain_descriptors(describe)
    with suppress(OSError, VidmemError):
        save_table(path, pd.DataFrame({"descriptor": list(descriptors)}))
    return descriptors


def shipped_descriptors(computed_by: str) -> np.ndarray | None:
    """What plain_descriptors gives for the default preset and its weights, from a file; None for any other network."""
    path = Path(__file__).parent / f"plain-{computed_by.replace(' ', '-')}.npy"  # the name of another encoder may have a slash
    return np.load(path).astype(np.float32) if path.is_file() else None


def without_plain(descriptors: np.ndarray, plain: np.ndarray, frames: np.ndarray | None = None) -> np.ndarray:
    """The descriptors, but zeros for every frame that is plain.

    Args:
        descriptors: float [n, d], unit norm.
        plain: of plain_descriptors, float [m, d].
        frames: uint8 [n, h, w, 3]. A frame that shows a figure keeps its descriptor.
    """
    shows = (descriptors.astype(np.float32) @ plain.T).max(axis=1) < PLAIN
    if frames is not None:
        shows[~shows] = [shows_figure(frame) for frame in frames[~shows]]
    return np.where(shows[:, None], descriptors, descriptors.dtype.type(0))


def shows_figure(frame: np.ndarray) -> bool:
    """Whether a frame uint8 [h, w, 3] has a few large shapes on a plain ground. To SSCD, they look like lettering."""
    grey = cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2GRAY)
    contrast = np.abs(grey - np.median(grey))
    if contrast.max() < MIN_FIGURE_LEVELS or np.quantile(contrast, MIN_GROUND_SHARE) > contrast.max() / 10:
        return False
    shapes = cv2.connectedComponentsWithStats((contrast > contrast.max() / 3).astype(np.uint8))[2][1:]
    areas = shapes[:, cv2.CC_STAT_AREA]
    shapes = shapes[areas >= MAX_SPECK_SHARE * areas.max()]
    heights = shapes[:, cv2.CC_STAT_HEIGHT]
    are_in_line = np.ptp(shapes[:, cv2.CC_STAT_TOP] + heights) <= heights.max() / 10
    is_word = len(shapes) > MAX_FIGURES or (len(shapes) == MAX_FIGURES and are_in_line)
    return not is_word and bool(heights.max() >= MIN_FIGURE_HEIGHT * len(grey))


def cards() -> Iterator[np.ndarray]:
    """A ground of each colour without words and with some lines of letters, every other one blurred: uint8 [H, W, 3] each."""
    stream = random_stream("plain pictures")
    for place, (ground, ink) in enumerate(GROUNDS):
        yield np.full((SIDE, SIDE, 3), ground, np.uint8)
        for number, (lines, height) in enumerate(LINES):
            words = [_letters(stream, max(3, int(stream.integers(5, 28)) * 14 // height)) for _ in range(lines)]
            card = _written(words, height, ground, ink)
            yield np.asarray(card.resize((64, 64)).resize((SIDE, SIDE)) if (place + number) % 2 else card)


def _letters(stream: np.random.Generator, count: int) -> str:
    return "".join(stream.choice(list("etaoinshrdluETAOIN   "), count))


def _written(words: Sequence[str], height: int, ground: tuple[int, ...], ink: tuple[int, ...]) -> Image.Image:
    """Lines of words in the middle of a plain ground."""
    card = Image.new("RGB", (SIDE, SIDE), ground)
    font, pen = ImageFont.load_default(height), ImageDraw.Draw(card)
    for line, text in enumerate(words):
        top = SIDE / 2 + (line - len(words) / 2) * height * 1.3
        pen.text(((SIDE - pen.textlength(text, font=font)) / 2, top), text, font=font, fill=ink)
    return card


def gradients() -> Iterator[np.ndarray]:
    """Light that rises along a side, along the diagonal, and towards the middle, in two colours: uint8 [H, W, 3] each."""
    down, across = np.meshgrid(*[np.linspace(0, 1, SIDE)] * 2, indexing="ij")
    round_light = 1 - 2 * np.hypot(down - 0.5, across - 0.5) / np.sqrt(2)
    for light in (down, across, 1 - down, (down + across) / 2, round_light):
        for colour in ((255, 255, 255), (60, 90, 200)):
            yield (np.clip(light, 0, 1)[..., None] * colour).astype(np.uint8)


def grain() -> Iterator[np.ndarray]:
    """Film grain in the dark, coarse and fine: uint8 [H, W, 3] each."""
    for side in (64, SIDE):
        speckled = random_stream("grain", side).normal(6, 5, (side, side, 3))
        yield np.asarray(Image.fromarray(np.clip(speckled, 0, 255).astype(np.uint8)).resize((SIDE, SIDE)))

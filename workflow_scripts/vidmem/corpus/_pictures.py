"""Pixels of a decoded image as a model was trained on them: on a background, and with 8 bits."""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

import cv2
import numpy as np
from PIL import Image
from pillow_heif import register_heif_opener

from .files import File, open_content

Image.init()
register_heif_opener()
FORMATS = [name for name in "PNG JPEG BMP WEBP TIFF GIF JPEG2000 PPM AVIF HEIF".split() if name in Image.OPEN]
"""Formats that Pillow may open, whatever the file's name. For EPS it would run Ghostscript."""
BACKGROUNDS = {"white": 255, "black": 0}
COMPOSITED = "transparent parts: composited on"
SCALED = "scaled to 8 bits"
FULL, SMALL = 65535, 2**14
"""Highest level of 16 bits, and the range up to which an image is stretched: sensors and scanners give 10 to 14 bits."""


class Look(NamedTuple):
    """The keys `transparency` and `levels` of a source or of a folder of samples."""

    transparency: str = "white"
    levels: str | Sequence[float] = "auto"

    @classmethod
    def of(cls, keys: Mapping[str, Any]) -> Look:
        """The look that a part of the configuration states."""
        levels = keys.get("levels", "auto")
        return cls(keys.get("transparency", "white"), levels if isinstance(levels, str) else tuple(levels))


USUAL = Look()


def open_picture(file: File) -> Image.Image:
    """Open an image of FORMATS without decoding it. Raises what Pillow raises."""
    return Image.open(io.BytesIO(file) if isinstance(file, bytes) else str(file), formats=FORMATS)


def composited(rgba: np.ndarray, look: Look) -> np.ndarray:
    """Pixels uint8 [H, W, 4] on the background of a look, uint8 [H, W, 3]."""
    if look.transparency not in BACKGROUNDS:
        return np.ascontiguousarray(rgba[..., :3])
    alpha = rgba[..., 3:].astype(np.uint16)
    return ((rgba[..., :3] * alpha + BACKGROUNDS[look.transparency] * (255 - alpha) + 127) // 255).astype(np.uint8)


def pixels_of(image: Image.Image, look: Look, deep: np.ndarray | None = None) -> tuple[np.ndarray, list[str]]:
    """Pixels uint8 [H, W, 3] of an image, and what was done to them.

    Args:
        deep: its colours with 16 bits, see deep_colours.
    """
    if deep is not None or image.mode.startswith(("I", "F")):
        return scaled(np.asarray(image)[..., None] if deep is None else deep, look.levels)
    if not image.has_transparency_data:
        return np.asarray(image.convert("RGB")), []
    rgba = np.asarray(image.convert("RGBA"))
    pixels = composited(rgba, look)
    return pixels, [] if np.array_equal(pixels, rgba[..., :3]) else [f"{COMPOSITED} {look.transparency}"]


def is_deep(image: Image.Image) -> bool:
    """Whether an image that is not yet decoded has more than 8 bits a channel."""
    return image.mode.startswith(("I", "F")) or any(";16" in str(tile.args) for tile in getattr(image, "tile", ()))


def deep_colours(image: Image.Image, file: File) -> np.ndarray | None:
    """Upright colours uint16 [H, W, 3] of an opaque image with 16 bits, of which Pillow keeps 8; None for any other."""
    if image.mode != "RGB" or image.format not in ("PNG", "TIFF") or not is_deep(image):
        return None
    with open_content(file) as content:
        found = cv2.imdecode(np.frombuffer(content.read(), np.uint8), cv2.IMREAD_COLOR | cv2.IMREAD_ANYDEPTH)
    return None if found is None or found.dtype != np.uint16 else found[..., ::-1]


def scaled(values: np.ndarray, levels: str | Sequence[float]) -> tuple[np.ndarray, list[str]]:
    """Levels [H, W, 1 or 3] of any type as uint8 [H, W, 3], and a note unless they fill the range of 16 bits."""
    values = np.nan_to_num(values, posinf=0, neginf=0)
    span = _used_range(values) if levels == "auto" else None if isinstance(levels, str) else levels
    values = np.broadcast_to(values, (*values.shape[:2], 3))
    if span is None and values.dtype.kind != "f":
        return (np.clip(values.astype(np.int64), 0, FULL) >> 8).astype(np.uint8), []
    low, high = span or (0, 1)
    pixels = np.clip((values.astype(np.float64) - low) * 255 / (high - low), 0, 255)
    return np.round(pixels).astype(np.uint8), [f"levels {low:g} to {high:g} {SCALED}"]


def _used_range(values: np.ndarray) -> tuple[float, float] | None:
    """Lowest and highest level without hot and dead pixels; None if the image fills the usual range of its type."""
    low, high = np.percentile(values, [0.1, 99.9])
    kept = values[(values >= 2 * low - high) & (values <= 2 * high - low)] if high > low else values
    low, high = float(kept.min()), float(kept.max())
    full, small = (1, SMALL / FULL) if values.dtype.kind == "f" else (FULL, SMALL)
    return None if high == low or (low >= 0 and high <= full and high - low >= small) else (low, high)

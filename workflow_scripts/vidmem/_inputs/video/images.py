"""Decode an image to the pixels that a model was trained on: upright, on a background, and with 8 bits.

Special cases:
    * An image or a video with alpha is composited on white, also VP8 and VP9 in WebM. Its reason says so, or that the alpha
      was lost.
    * An image with 16 bits, 32 bits or floating-point numbers is stretched to full contrast if it uses less than a quarter of
      its range, or exceeds the range. Hot pixels do not count.
"""

from __future__ import annotations

import io
import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, NamedTuple

import cv2
import numpy as np
from PIL import ExifTags, Image, ImageOps
from pillow_heif import register_heif_opener

from ..._base.levels import option_text
from ..._base.machine.system import stand_in
from ..._base.reasons import Code, Reason
from ..._base.run_scratch import temporary_folder
from .files import File
from .further_images import FURTHER_IMAGES, has_further_images
from .size_limits import MAX_FRAME_PIXELS, MAX_IMAGE_PIXELS, MAX_PIXELS_OF_FORMAT, check_size, strips
from .tiff_extraction import first_page, unusual_values
from .tiff_pages import stack_of

Image.init()
register_heif_opener()

FORMATS = [name for name in "PNG JPEG BMP WEBP TIFF GIF JPEG2000 PPM AVIF HEIF".split() if name in Image.OPEN]
"""Formats that Pillow may open, whatever the file's name. For EPS it would run Ghostscript."""
BACKGROUNDS = {"white": 255, "black": 0}
SCALED = "scaled to 8 bits"
ALPHA_TRACK = Reason(Code.ALPHA_TRACK, "it has an alpha track")
ALPHA_LOST = "alpha was lost: its alpha track is missing or damaged, so frames are read with the colours that are stored"
FULL, SMALL = 65535, 2**14
"""Highest level of 16 bits, and the range up to which an image is stretched: sensors and scanners give 10 to 14 bits."""
TAIL_PERCENT = 0.1
"""So many of the lowest and of the highest levels may be dead and hot pixels."""
TURNS = {2: (0, 1, -1), 3: (0, -1, -1), 4: (0, -1, 1), 5: (1, 1, 1), 6: (1, 1, -1), 7: (1, -1, -1), 8: (1, -1, 1)}
"""EXIF orientation -> whether rows and columns change places, and then the directions of the rows and of the columns."""
Rows = Callable[[slice], np.ndarray]
"""Gives some rows of an image, [h, W, channels]."""


class Look(NamedTuple):
    """The keys `transparency` and `levels` of a source or of a folder of samples."""

    transparency: str = "white"
    levels: str | Sequence[float] = "auto"

    @classmethod
    def of(cls, keys: Mapping[str, Any]) -> Look:
        """The look that a part of the configuration states."""
        levels = keys.get("levels", "auto")
        if isinstance(levels, Mapping):  # a look is a key of caches, so it holds a mean and a deviation as text
            levels = option_text(levels)
        return cls(keys.get("transparency", "white"), levels if isinstance(levels, str) else tuple(levels))


USUAL = Look()


@contextmanager
def _without_warning() -> Iterator[None]:
    """Pillow warns from 89 megapixels on. Our own limits decide."""
    with warnings.catch_warnings(action="ignore", category=Image.DecompressionBombWarning):
        yield


def open_picture(file: File) -> Image.Image:
    """Open an image of FORMATS without decoding it. Raises what Pillow raises."""
    with _without_warning():
        return Image.open(io.BytesIO(file) if isinstance(file, bytes) else str(file), formats=FORMATS)


def still_of(file: File, look: Look) -> tuple[np.ndarray, list[str]]:
    """Upright pixels uint8 [H, W, 3] of the first frame of a file, and what was done to them.

    Raises:
        ClipError: it is too large. A damaged file raises what Pillow raises.
    """
    stack = stack_of(file)
    others: list[str] = [FURTHER_IMAGES] * stack.has_several
    with _without_warning():
        if stack.pages:
            file = first_page(file, stack.pages[0])
            if unusual := unusual_values(file):
                pixels, done = _of_values(_turned(*unusual), look)
                return pixels, others + done
        with closing(open_picture(file)) as image:
            check_size(*image.size, MAX_PIXELS_OF_FORMAT.get(image.format or "", MAX_IMAGE_PIXELS))
            count = 1 if image.format == "TIFF" else getattr(image, "n_frames", 1)
            deep = image.mode == "RGB" and image.format in ("PNG", "TIFF") and is_deep(image)
            # Pillow holds a WebP four times, and OpenCV once.
            large = image.format == "WEBP" and count == 1 and image.width * image.height > MAX_FRAME_PIXELS
            found = None if deep or large else _upright(image, look)
        pixels, done = found or _by_opencv(file, look, deep)
        if count > 1:
            with closing(open_picture(file)) as image:
                as_still = Reason(Code.READ_AS_STILL, f"first of {count} frames: read as a still")
                others = [as_still, *[FURTHER_IMAGES] * has_further_images(image)]
    return pixels, others + done


def _of_values(values: np.ndarray, look: Look) -> tuple[np.ndarray, list[str]]:
    return (np.ascontiguousarray(values), []) if values.dtype == np.uint8 else scaled(values, look.levels)


def _turned(values: np.ndarray, orientation: int) -> np.ndarray:
    swaps, down, right = TURNS.get(orientation, (0, 1, 1))
    return (values.transpose(1, 0, 2) if swaps else values)[::down, ::right]


def _upright(image: Image.Image, look: Look) -> tuple[np.ndarray, list[str]]:
    ImageOps.exif_transpose(image, in_place=True)
    return pixels_of(image, look)


def _by_opencv(file: File, look: Look, deep: bool) -> tuple[np.ndarray, list[str]]:
    """A still of 16 bits, of which Pillow keeps 8, or a large WebP. The two libraries never hold it at the same time."""
    with closing(open_picture(file)) as image:
        sideways = image.format == "TIFF" and image.getexif().get(ExifTags.Base.Orientation) in (5, 6, 7, 8)
        if deep:
            image.load()  # it tells of damage. Both libraries turn a TIFF as they load it, and Pillow drops its orientation.
        orientation = image.getexif().get(ExifTags.Base.Orientation, 1)
    del image
    flags = cv2.IMREAD_COLOR | cv2.IMREAD_ANYDEPTH | cv2.IMREAD_IGNORE_ORIENTATION if deep else cv2.IMREAD_UNCHANGED
    if sideways:  # imread fails on it
        found = cv2.imdecode(np.frombuffer(file, np.uint8) if isinstance(file, bytes) else np.memmap(file, mode="r"), flags)
    else:
        found = _decoded(file, flags)
    if found is None or (deep and found.dtype != np.uint16):
        with closing(open_picture(file)) as image:
            return _upright(image, look)
    found = _turned(found, orientation)
    if deep:
        return scaled(found[..., ::-1], look.levels)
    colours = found[..., 2::-1]
    return on_background(colours, found[..., 3], look) if found.shape[2] == 4 else (np.ascontiguousarray(colours), [])


def _decoded(file: File, flags: int) -> np.ndarray | None:
    """Only this form of imread writes into an array of NumPy. All others hold the image twice, and imdecode the file, too."""
    with temporary_folder() as folder:
        path = Path(folder, "image")  # OpenCV does not take every name
        path.write_bytes(file) if isinstance(file, bytes) else stand_in(file, path)
        return cv2.imread(str(path), None, flags)


def on_background(colours: np.ndarray, alpha: np.ndarray, look: Look) -> tuple[np.ndarray, list[str]]:
    """Colours uint8 [H, W, 3] with alpha uint8 [H, W] on the background of a look, and a note if that changes them."""
    if look.transparency not in BACKGROUNDS:
        return np.ascontiguousarray(colours), []
    pixels, changed = np.empty(colours.shape, np.uint8), False
    for rows in strips(*alpha.shape):
        own = alpha[rows, :, None].astype(np.uint16)
        pixels[rows] = (colours[rows] * own + BACKGROUNDS[look.transparency] * (255 - own) + 127) // 255
        changed = changed or not np.array_equal(pixels[rows], colours[rows])
    return pixels, [Reason(Code.COMPOSITED, f"transparent parts: composited on {look.transparency}")] if changed else []


def pixels_of(image: Image.Image, look: Look) -> tuple[np.ndarray, list[str]]:
    """Pixels uint8 [H, W, 3] of an image, and what was done to them."""
    image.load()  # it may change the size and the mode

    def part(rows: slice) -> Image.Image:
        return image if rows.stop - rows.start == image.height else image.crop((0, rows.start, image.width, rows.stop))

    if image.mode.startswith(("I", "F")):
        return _scaled(lambda rows: np.asarray(part(rows))[..., None], image.height, image.width, look.levels)
    pixels, done = np.empty((image.height, image.width, 3), np.uint8), list[str]()
    for rows in strips(image.height, image.width):
        if image.has_transparency_data:
            rgba = np.asarray(part(rows).convert("RGBA"))
            pixels[rows], told = on_background(rgba[..., :3], rgba[..., 3], look)
            done = done or told
        else:
            pixels[rows] = np.asarray(part(rows).convert("RGB"))
    return pixels, done


def is_deep(image: Image.Image) -> bool:
    """Whether an image that is not yet decoded has more than 8 bits a channel."""
    return image.mode.startswith(("I", "F")) or any(";16" in str(tile.args) for tile in getattr(image, "tile", ()))


def scaled(values: np.ndarray, levels: str | Sequence[float]) -> tuple[np.ndarray, list[str]]:
    """Levels [H, W, 1 or 3] of any type as uint8 [H, W, 3], and a note unless they fill the range of 16 bits."""
    return _scaled(values.__getitem__, values.shape[0], values.shape[1], levels)


def _scaled(read: Rows, height: int, width: int, levels: str | Sequence[float]) -> tuple[np.ndarray, list[str]]:
    def parts() -> Iterator[np.ndarray]:
        return (np.nan_to_num(read(rows), posinf=0, neginf=0) for rows in strips(height, width))

    first = read(slice(0, 1))
    span = None if levels == "full" else _used_range(parts, first.size * height) if isinstance(levels, str) else levels
    shifted, (low, high) = span is None and first.dtype.kind != "f", span or (0, 1)

    def as_bytes(values: np.ndarray) -> np.ndarray:
        if shifted:
            return (np.clip(values.astype(np.int64), 0, FULL) >> 8).astype(np.uint8)
        return np.round(np.clip((values.astype(np.float64) - low) * 255 / (high - low), 0, 255)).astype(np.uint8)

    pixels, tabled = np.empty((height, width, 3), np.uint8), first.dtype == np.uint16 and height * width > FULL
    table = as_bytes(np.arange(FULL + 1)) if tabled else None
    for rows, values in zip(strips(height, width), parts()):
        pixels[rows] = as_bytes(values) if table is None else table.take(values)
    used = f"{low:g} to {high:g}"
    return pixels, [] if shifted else [Reason(Code.SCALED, f"levels {used} {SCALED}", {Code.SCALED: used})]


def _used_range(parts: Callable[[], Iterator[np.ndarray]], count: int) -> tuple[float, float] | None:
    """Lowest and highest of `count` levels without hot and dead pixels; None if they fill the usual range of their type."""
    tails = _tails(parts(), int(count * TAIL_PERCENT / 100) + 3)
    # These are np.percentile's ranks. The upper one counts from the end, where all that lies between the tails is left out.
    ranks = (count - 1) * (np.array([TAIL_PERCENT, 100 - TAIL_PERCENT]) / 100)
    places = ranks.astype(int) - [0, count - len(tails)]
    low, high = (np.quantile(tails[place : place + 2], [rank % 1])[0] for place, rank in zip(places, ranks))
    kept = tails[(tails >= 2 * low - high) & (tails <= 2 * high - low)] if high > low else tails
    low, high = float(kept.min()), float(kept.max())
    full, small = (1, SMALL / FULL) if tails.dtype.kind == "f" else (FULL, SMALL)
    return None if high == low or (low >= 0 and high <= full and high - low >= small) else (low, high)


def _tails(parts: Iterator[np.ndarray], length: int) -> np.ndarray:
    """The lowest and the highest `length` values of some arrays, ascending; all values if there are no more."""
    tails = np.sort(next(parts), axis=None)
    for part in parts:
        if len(tails) >= 2 * length:
            tails = np.concatenate([tails[:length], tails[-length:]])
            part = part[(part < tails[length - 1]) | (part > tails[length])]
        tails = np.sort(np.concatenate([tails, part.ravel()]))
    return np.concatenate([tails[:length], tails[-length:]]) if len(tails) > 2 * length else tails

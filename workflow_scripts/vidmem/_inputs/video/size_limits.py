"""Limits on the size of images and frames.

Below them a file is decoded within the 2,000 MB of a reading job. docs/reference/folders.md states the main ones.

Special cases:
    * The limit on a decoder's memory admits 26 frames of 8K in 4:2:0, or 13 with 10 bits. A video whose decoder holds more at
      once is `skipped`.
    * If a video grows beyond a limit in mid-stream, its earlier frames are read, and its reason says where they end.
"""

from __future__ import annotations

from ..._base.reasons import Code, Reason
from ...errors import ClipError

MAX_IMAGE_PIXELS = 160_000_000
"""Most pixels of an image. The largest sensors of cameras have 151 million."""
MAX_PIXELS_OF_FORMAT = {"WEBP": 110_000_000, "AVIF": 110_000_000, "HEIF": 110_000_000, "JPEG2000": 64_000_000}
"""Most pixels of an image in the formats whose decoders hold it several times."""
MAX_FRAME_PIXELS = 50_000_000
"""Most pixels of a frame of a video, an animation or an array. 8K has 33 to 45 million."""
MAX_SIDE = 100_000
"""Most pixels of one side. Decoding and resizing keep tables of the rows and columns."""
MAX_DECODER_BYTES = 1_300_000_000
"""Most bytes of the frames that a video's decoder holds at once."""
STRIP_PIXELS = 2**20
"""Pixels that are converted at once, so that wide types never hold a whole image."""


def too_large(what: str) -> ClipError:
    """The error for a file beyond a limit."""
    return ClipError("skipped", Reason(Code.TOO_LARGE, f"too large to decode: {what}; scale it down"))


def check_size(width: int, height: int, most: int) -> None:
    """Raise ClipError if an image or a frame has more than `most` pixels, or a side above MAX_SIDE."""
    if width * height > most:
        raise too_large(f"{width} x {height} pixels, more than {most / 1e6:g} megapixels")
    if max(width, height) > MAX_SIDE:
        raise too_large(f"{width} x {height} pixels, more than {MAX_SIDE:,} on one side")


def strips(height: int, width: int) -> list[slice]:
    """The rows of an image in parts of about STRIP_PIXELS.

    >>> strips(1500, 1024)
    [slice(0, 1024, None), slice(1024, 1500, None)]
    """
    rows = max(1, STRIP_PIXELS // max(1, width))
    return [slice(top, min(top + rows, height)) for top in range(0, height, rows)]

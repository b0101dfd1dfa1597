"""What the encodings of two files prove: that one is a JPEG made from the other, or that one has room for far less."""

from __future__ import annotations

import math
from collections.abc import Sequence

import av
import cv2
import numpy as np

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.container import main_stream, open_container, raise_unless_damage, stored_size
from ..._inputs.video.files import File, open_content
from ..._inputs.video.images import open_picture
from ..._inputs.video.tracks import packets_within
from .traits import container_of, file_of, is_unusual_tiff

LOSSY_FORMATS = "JPEG", "MPO", "WEBP", "AVIF", "HEIF", "JPEG2000"
MAX_MEASURED_S = 20.0
"""Seconds of a video whose packets are counted."""
BLOCK = 8
DCT = np.stack([cv2.dct(unit).ravel() for unit in np.eye(BLOCK)], axis=1)
"""The transform of JPEG along one side of a block, float [8, 8]."""
MAX_BLOCKS = 20_000
"""Blocks of a JPEG that are examined."""
MIN_STEP, MIN_COEFFICIENTS = 4, 200
"""The least step of a coefficient that counts, because decoding blurs smaller ones; and how many of them must not be zero."""
MAX_ROUNDING, MAX_MISSED = 0.65, 0.01
"""Steps by which an encoder moves a coefficient, and the share that clipped pixels may move further."""
FAR_ROUNDING, MIN_FAR = 0.4, 0.15
"""Rounding moves a fifth of the coefficients by more than 0.4 steps. In a copy of the JPEG, fewer lie that far from it."""
MAX_SOURCE_STEP = 0.5
"""Steps of a source that is a JPEG itself, as a share of those of its copy. Between similar steps, either may be the source."""


def bits_per_pixel(video: Recording, start_s: float) -> float:
    """Bits that its file spends on a pixel, of a video in each second from `start_s` on.

    It is infinite for lossless images and for arrays, and NaN if it is not known. Raises ClipError or OSError.
    """
    if container := container_of(video):
        return _of_video(container, start_s)
    file = file_of(video)
    if file is None or is_unusual_tiff(file):
        return math.inf
    with open_picture(file) as image, open_content(file) as content:
        is_lossy = image.format in LOSSY_FORMATS or "jpeg" in str(image.info.get("compression"))
        if not is_lossy or (image.format == "WEBP" and _is_lossless_webp(content.read())):
            return math.inf
        seconds = video.frames / video.fps if video.fps else 1
        return 8 * content.seek(0, 2) / (image.width * image.height * seconds)


def _is_lossless_webp(content: bytes) -> bool:
    place = 12
    while (name := content[place : place + 4]) not in (b"VP8 ", b"VP8L", b""):
        size = int.from_bytes(content[place + 4 : place + 8], "little")
        place += 8 + (16 if name == b"ANMF" else size + size % 2)  # a frame of an animation holds chunks of its own
    return name == b"VP8L"


def sound_bits(video: Recording, start_s: float) -> float:
    """Bits of all its sound tracks in some seconds from `start_s` on; NaN if they are not known. Errors: see bits_per_pixel."""
    if (file := container_of(video)) is None:
        return 0.0
    with open_container(file) as container:
        return 8 * sum(_packet_sizes(file, container, container.streams.audio, start_s))


def _of_video(file: File, start_s: float) -> float:
    with open_container(file) as container:
        stream = main_stream(container)
        sizes = _packet_sizes(file, container, [stream], start_s)
        rate = float(stream.average_rate or stream.guessed_rate or math.nan)
        return 8 * sum(sizes) * rate / max(1, sum(map(bool, sizes)) * math.prod(stored_size(stream)))


def _packet_sizes(
    file: File, container: av.container.InputContainer, streams: Sequence[av.stream.Stream], start_s: float
) -> list[float]:
    """Bytes of the packets of some streams; [NaN] if the file is damaged."""
    try:
        return [packet.size for _, packet in packets_within(container, streams, start_s, start_s + MAX_MEASURED_S)]
    except (av.FFmpegError, ValueError, IndexError) as error:
        raise_unless_damage(error, file)
        return [math.nan]


def is_jpeg_of(image: Recording, source: Recording, greys: Sequence[np.ndarray]) -> bool:
    """Whether an image is what a JPEG encoder makes of another one, so that it holds nothing else.

    Args:
        greys: the two at their full sizes, uint8 [h, w] each.

    Raises:
        ClipError, OSError: a file cannot be read again.
    """
    steps = _steps(image)
    if greys[0].shape != greys[1].shape or not steps.all() or _steps(source).mean() > MAX_SOURCE_STEP * steps.mean():
        return False
    rounded = (_coefficients(greys[0]) / steps).round()
    moves = abs(_coefficients(greys[1]) / steps - rounded)[(rounded != 0) & (steps >= MIN_STEP)]
    if len(moves) < MIN_COEFFICIENTS:
        return False
    return bool((moves > MAX_ROUNDING).mean() <= MAX_MISSED and (moves > FAR_ROUNDING).mean() >= MIN_FAR)


def _steps(image: Recording) -> np.ndarray:
    """The steps to which a JPEG rounds the coefficients of its brightness, [8, 8]; zeros for anything else."""
    table = None
    if (file := None if image.fps else file_of(image)) is not None and not is_unusual_tiff(file):
        with open_picture(file) as opened:
            table = getattr(opened, "quantization", {}).get(0)
    return np.zeros((BLOCK, BLOCK)) if table is None else np.reshape(table, (BLOCK, BLOCK))


def _coefficients(grey: np.ndarray) -> np.ndarray:
    """The cosine transforms of evenly spread blocks of an image, float [n, 8, 8]."""
    rows, columns = (side // BLOCK for side in grey.shape)
    blocks = grey[: rows * BLOCK, : columns * BLOCK].reshape(rows, BLOCK, columns, BLOCK).swapaxes(1, 2)
    blocks = blocks.reshape(-1, BLOCK, BLOCK)[:: rows * columns // MAX_BLOCKS + 1]
    return DCT @ (blocks - 128.0) @ DCT.T

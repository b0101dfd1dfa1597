"""The frames of a shard on disk. Small images stay small there, and are enlarged to the size of their set when they are read.

Enlarging is deterministic, so every step sees the same pixels as if the large frames had been stored.
"""

from __future__ import annotations

import json
import math
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

import numpy as np

from ..._base.store import ArrayWriter
from .frames import fit_frames

ENLARGED_TO = "enlarged_to"
"""Key in the provenance of an image that may be stored small: the height and width of its set."""
MIN_ENLARGEMENT = 2
"""An image is stored small if the sides of its set are at least so many times as long as its own."""


def is_small(provenance: str) -> bool:
    """Whether the stored frames of a clip may be smaller than those of its set."""
    return f'"{ENLARGED_TO}": [' in provenance


def at_set_size(frames: np.ndarray, provenance: str) -> np.ndarray:
    """The stored frames of a clip, uint8 [T, h, w, 3], as they are compared: uint8 [T, H, W, 3]."""
    return enlarged(frames, json.loads(provenance)[ENLARGED_TO]) if is_small(provenance) else frames


def enlarged(frames: np.ndarray, size: Sequence[int]) -> np.ndarray:
    """Rows of a stored array at the height and width of their set."""
    height, width = size
    return frames if frames.shape[1:3] == (height, width) else fit_frames(frames, (height, width), "stretch")


@contextmanager
def writing_frames(path: Path | str, size: Sequence[int]) -> Iterator[Callable[[np.ndarray], None]]:
    """Write the array of a shard whose set has a height and a width. Gives a function that takes the frames of the next clip.

    The rows of an array have one shape. So it stays small only if all clips are small alike, which the last one shows.
    Until then they wait in a temporary file.
    """
    with ExitStack() as files:
        waiting = files.enter_context(tempfile.TemporaryFile())
        shapes: list[tuple[int, ...]] = []
        writer = None

        def opened(stored_size: Sequence[int]) -> ArrayWriter:
            array = files.enter_context(ArrayWriter(path, (*stored_size, 3), "uint8"))
            waiting.seek(0)
            for shape in shapes:
                frames = np.frombuffer(waiting.read(math.prod(shape)), np.uint8).reshape(shape)
                array.append(enlarged(frames, stored_size))
            return array

        def append(frames: np.ndarray) -> None:
            nonlocal writer
            if not len(frames):
                return
            is_alike = not shapes or frames.shape[1:] == shapes[0][1:]
            if writer is None and is_alike and frames.shape[1:3] != tuple(size):
                shapes.append(frames.shape)
                waiting.write(frames.tobytes())
            else:
                writer = writer or opened(size)
                writer.append(enlarged(frames, size))

        yield append
        if writer is None:
            opened(shapes[0][1:3] if shapes else size)

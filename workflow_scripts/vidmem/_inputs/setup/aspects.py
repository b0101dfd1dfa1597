"""Whether the images of an audit differ in shape. Then a trainer may have squashed or padded them, which central crops hide."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain

import numpy as np
from PIL import ExifTags

from ..._base.machine.faults import suppress_file_faults
from ..datasets.contents import content_at
from ..datasets.items.guesses import spread
from ..datasets.items.item import Item
from ..video.images import open_picture
from ..video.reels import Reel

OPENED = 2000
"""Most images of a side whose headers are read."""
SAME_SHAPE = 1.2
"""Largest quotient of two aspect ratios that count as one. Central crops still match after so slight a squash."""
TURNED = (5, 6, 7, 8)
"""EXIF orientations that swap width and height."""


def differ_in_shape(sides: Iterable[Sequence[Item]], sizes: Iterable[Sequence[int]] = ()) -> bool:
    """Whether some images of an audit have another aspect ratio than others.

    Args:
        sides: the images of the training data, and those of each folder of samples.
        sizes: height and width of the samples that are yet to be generated.
    """
    aspects = [width / height for height, width in chain(sizes, *map(image_sizes, sides))]
    return bool(aspects) and max(aspects) > SAME_SHAPE * min(aspects)


def image_sizes(images: Sequence[Item]) -> Iterator[tuple[int, int]]:
    """Height and width of upright images. One that cannot be opened is left to the job that reads it, which says why."""
    for item in spread(images, OPENED):
        with suppress_file_faults(Exception):  # decoders may raise anything on a damaged file
            if isinstance(content := content_at(item.place), np.ndarray):
                yield content.shape[1], content.shape[2]
            elif not isinstance(content, Reel):
                with open_picture(content) as image:
                    # Pillow would decode a PNG to look for its EXIF.
                    turned = "exif" in image.info and image.getexif().get(ExifTags.Base.Orientation) in TURNED
                    size = (image.width, image.height) if turned else (image.height, image.width)
                yield size

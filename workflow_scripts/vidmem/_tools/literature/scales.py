"""How the values of a set became bytes, and whether two sets then share the one scale that the pixel rules need.

Special cases:
    * The pixel rules give `n/a` if images of more than 8 bits were stretched one by one, or if the range of an array is in
      doubt. State it with `--training-levels` or `--generated-levels`, such as `0,4095` or `full`.
    * The same holds if only one side has 16 bits and stays below three quarters of the other's brightest value, or if the
      values contradict the stated levels.
    * If one side is grey and the other coloured, give the images as the model saw and made them.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from ..._base.machine.faults import suppress_file_faults
from ..._base.reasons import REASON_COLUMNS, Code, detail_of, mentions, reasons_in
from ..._inputs.datasets.arrays.range_words import range_in_words, range_of_item
from ..._inputs.datasets.arrays.value_range import UNCERTAIN_RANGE
from ..._inputs.datasets.items.guesses import spread
from ..._inputs.datasets.items.item import STACKS, Item, Place
from ..._inputs.datasets.items.places import FRAMES, MEMBER, parse_part, part_text
from ..._inputs.datasets.reading import content_of
from ..._inputs.video.images import FULL, Look, is_deep, open_picture
from ..._metrics.pixel_scales import CHANCE
from .images import Images, NotComparable

ONE_SCALE = "the pixel rules need one scale"
HINT = "state black and white of each side, as in --training-levels 0,4095 or --generated-levels full"
OF_BYTES = "0 to 255"
OF_FLOATS = "0 to 1"
OF_16_BITS = f"0 to {FULL}"
PROBED = 64
"""Images of a set whose files and pixels are looked at."""
GREY = 1
COLOURED = 20
"""Mean difference between the channels of a pixel, 0 to 255, up to which an image is grey, and from which it is coloured."""
DIM = 0.75
"""A set of 16 bits that stays below this fraction of the other set's brightest value does not use all its bits."""


class Scale(NamedTuple):
    """How a set was read, and what some of its images show.

    Attributes:
        ranges: the values that became black and white, in words.
        is_stated: whether the user has given `levels`.
        brightest: the highest byte.
        colour: of each image, float [n]; see GREY.
    """

    ranges: str
    is_stated: bool
    brightest: int
    colour: np.ndarray


def scale_of(images: Images, clip_ids: Sequence[str]) -> Scale:
    """The scale of some usable items, at least one.

    Raises:
        NotComparable: their range is a mere guess, or each image was stretched on its own. See also Images.read.
    """
    probed = spread(clip_ids, PROBED)
    shown = [(image.max(), np.ptp(image, axis=2).mean()) for image in map(images.middle_of, probed)]
    brightest, colour = np.array(shown).T
    noted = images.clips.where(lambda clips: mentions(clips, Code.SCALED), "clip_id", *REASON_COLUMNS)
    reasons = dict(zip(noted["clip_id"], reasons_in(noted), strict=True))
    ranges = set()
    is_stated = False
    for clip_id in clip_ids if images.listed else ():
        item, wanted = images.item_of(clip_id)
        is_stated |= wanted.look.levels != "auto"
        if UNCERTAIN_RANGE in item.read_as:
            raise NotComparable(f"{ONE_SCALE}, but the range of {images.file_of(clip_id)} is in doubt: {HINT}")
        if of_array := range_of_item(item):
            ranges.add(_range_of_array(of_array, wanted.look))
        elif levels := detail_of(reasons.get(clip_id, ""), Code.SCALED):
            if isinstance(wanted.look.levels, str) and levels != OF_FLOATS:
                stretched = f"{images.file_of(clip_id)} was stretched from its own levels, {levels}"
                raise NotComparable(f"{ONE_SCALE}, but {stretched}: {HINT}")
            ranges.add(levels)
        elif item.place.file.endswith(STACKS):  # a list names it, and its range is decided as it is read
            ranges.add("black to white of each listed stack")
        elif clip_id in probed:
            ranges.add(OF_16_BITS if _has_16_bits(item, wanted.look) else OF_BYTES)
    return Scale(" and ".join(sorted(ranges)) or OF_BYTES, is_stated, int(brightest.max()), colour)


def check_scales(items: Scale, training: Scale) -> None:
    """Raise NotComparable if a copy among the items would lie far from its training image."""
    for one, other in ((items, training), (training, items)):
        if one.ranges == OF_16_BITS != other.ranges and not one.is_stated and one.brightest < DIM * other.brightest:
            raise NotComparable(f"{ONE_SCALE}, but only one side has 16 bits, and it does not fill them: {HINT}")
    hint = "give the images as the model saw and made them"
    # Some photographs of a coloured set are grey, so a few grey samples prove nothing.
    grey_share = (np.sum(training.colour <= GREY) + 1) / (len(training.colour) + 2)
    if items.colour.max() <= GREY and grey_share < 0.5 and grey_share ** len(items.colour) < CHANCE:
        raise NotComparable(f"{ONE_SCALE}, but these items are grey, and the training images coloured: {hint}")
    if training.colour.max() <= GREY and items.colour.min() >= COLOURED:
        raise NotComparable(f"{ONE_SCALE}, but these items are coloured, and the training images grey: {hint}")


def _range_of_array(found: dict[str, Any], look: Look) -> str:
    if found["black"] == found["white"]:  # it is scaled as an image file is
        black, white = (0, FULL) if isinstance(look.levels, str) else look.levels
        found = found | {"black": black, "white": white}
    return range_in_words(found).removeprefix("values from ")


def _has_16_bits(item: Item, look: Look) -> bool:
    """By the header of its file, or of its first frame. The decoder notes nothing where it takes all 16 bits."""
    kind, *values = parse_part(item.place.part)
    first = Place(item.place.file, values[-1] and part_text(MEMBER, values[-1])) if kind == FRAMES else item.place
    with suppress_file_faults(Exception):  # Pillow raises anything on a format that only FFmpeg reads
        content = content_of(item.kind, first, look)
        with closing(open_picture(content if isinstance(content, bytes) else Path(first.file))) as image:
            return is_deep(image)
    return False

"""Find the panels of SimpleTuner's comparisons that a checkpoint has generated.

It joins the input, the base model's sample, the checkpoint's sample and that of the EMA into one file, as far as each is
configured, and may add a strip with the prompt. Standard library only, until a file has to be opened.

Special cases:
    * SimpleTuner's panels that are the same at every step are left out, and so is the strip with the prompt. Until there is a
      second step, only the last panel is read. `--grid` overrules this.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from ...datasets.items.guesses import Guesses
from ...datasets.items.item import Place
from ...datasets.items.places import files_of
from ..trainers.conventions import SIMPLE_TUNER, read_by_convention
from ..trainers.name_parts import EMA
from .tiles import SHEETS, Tile

SEPARATOR_PIXELS = 5
"""Width of the line between two panels."""
SEPARATOR_LEVEL = 200
"""Grey level of the line between two panels."""
SEPARATOR_TOLERANCE = 8
"""Grey levels by which compression changes that line on average."""
MIN_PANEL_PIXELS = 32
THUMBNAIL_PIXELS = 8
SAME_PANEL_LEVELS = 4
"""Two panels show the same if their thumbnails differ by at most so many grey levels everywhere."""

_Panel = Mapping[str, Any]
"""A `crop` as in Item, a grey `thumbnail`, and whether it is the `usual` place of the sample."""


def generated_panels(files: Mapping[str, Place], model: Mapping[str, Any]) -> dict[Place, list[Tile]]:
    """The generated panels of those files that are comparisons. The key `grid` of the model overrides this guess.

    Args:
        files: relative path of a sample -> where it lies.
    """
    if model.get("grid", "auto") != "auto":
        return {}
    prompts = defaultdict[tuple, dict[Place, list[_Panel]]](dict)
    with Guesses("comparisons", model["path"]) as guesses:
        for file, place in files.items():
            parts = read_by_convention(file)
            if parts and parts.trainer == SIMPLE_TUNER:
                panels = guesses.of(place.part, files_of(*place)[:1], partial(_panels, file, place))
                if len(panels) > 1:
                    prompts[parts.folder, parts.prompt, _stated_size(file), len(panels)][place] = panels
    tiles: dict[Place, list[Tile]] = {}
    for steps in prompts.values():
        generated = _generated(list(steps.values()))
        tiles |= {place: _tiles(panels, generated) for place, panels in steps.items()}
    return tiles


def _stated_size(file: str) -> tuple[int, int]:
    """Width and height in the name. They are those of one sample, or for a video those of the whole file."""
    width, height = re.findall(r"(\d+)(?:x|, )(\d+)", file)[-1]
    return int(width), int(height)


def _panels(file: str, place: Place) -> list[_Panel]:
    """The panels of the first frame of a file; none if it is a single sample, or cannot be read."""
    import cv2

    from ...datasets.contents import glimpses
    from ...video.separators import rows_of_lines, spans_between_lines

    frames = glimpses(place)
    if not frames:
        return []
    grey = cv2.cvtColor(frames[0], cv2.COLOR_RGB2GRAY)
    height, width = grey.shape
    sample_width, sample_height = _stated_size(file)
    if width == sample_width and width % 8 == 0:  # models generate multiples of 8, which a separator would break
        return []
    top, bottom = rows_of_lines(grey, SEPARATOR_LEVEL, SEPARATOR_TOLERANCE)
    grey = grey[top:bottom]
    spans = spans_between_lines(grey, SEPARATOR_PIXELS, SEPARATOR_LEVEL, SEPARATOR_TOLERANCE, MIN_PANEL_PIXELS)
    usual = len(spans) - 1
    left, right = spans[-1]
    if (right - left, bottom - top) == (2 * sample_width, sample_height):  # version 1 joins the control image on the right
        spans[-1:] = [(left, left + sample_width), (left + sample_width, right)]
    panels: list[_Panel] = []
    for index, (left, right) in enumerate(spans):
        small = cv2.resize(grey[:, left:right], (THUMBNAIL_PIXELS, THUMBNAIL_PIXELS), interpolation=cv2.INTER_AREA)
        crop = left / width, top / height, (right - left) / width, (bottom - top) / height
        panels.append({"crop": crop, "usual": index == usual, "thumbnail": small.ravel().tolist()})
    return panels


def _generated(steps: Sequence[Sequence[_Panel]]) -> list[int]:
    """Indices of the panels that change from step to step, as inputs and the base model do not; else the usual one."""

    def changes(index: int) -> bool:
        pixels = zip(*(panels[index]["thumbnail"] for panels in steps), strict=True)
        return any(max(levels) - min(levels) > SAME_PANEL_LEVELS for levels in pixels)

    indices = range(len(steps[0]))
    return list(filter(changes, indices))[-2:] or [index for index in indices if steps[0][index]["usual"]]


def _tiles(panels: Sequence[_Panel], generated: Sequence[int]) -> list[Tile]:
    """The second of two generated panels is that of the EMA."""
    tiles = []
    for index in generated:
        position = f"panel {index + 1} of {len(panels)}"
        if index != generated[0]:
            position += f", {EMA}"
        left, top, width, height = panels[index]["crop"]
        tiles.append(Tile(position, (left, top, width, height), together=True, marks=(SHEETS,) if height < 1 else ()))
    return tiles

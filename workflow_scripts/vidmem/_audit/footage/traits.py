"""What a file holds beside the pixels that vidmem compares, and whether its path is a link."""

from __future__ import annotations

import os
from pathlib import Path

import av
import numpy as np

from ..._datasets.layouts import LAYOUTS
from ..._datasets.recording import Recording
from ..._video.container import main_stream, open_container
from ..._video.files import File
from ..._video.headers import is_animated
from ..._video.images import open_picture
from ..._video.reels import Reel
from ..._video.tiff_extraction import unusual_values
from ..._video.tiff_pages import stack_of

SOUND = "sound"
TRANSPARENCY = "transparency"
DEPTH = "bit depth"
SILENCE = 1e-3
"""Amplitude up to which a track is silent, as a share of the full scale. Editors add such tracks."""
MAX_LINKS = 40
"""Links that are followed in a row, as on Linux."""


def traits_of(video: Recording) -> frozenset[str]:
    """Which of SOUND, TRANSPARENCY and DEPTH a recording has. Raises ClipError or OSError if its file cannot be read."""
    content = _file_of(video)
    if content is None:
        return frozenset()
    found = _of_video(content) if video.fps and not is_animated(content) else _of_image(content)
    return frozenset(name for name, is_there in found.items() if is_there)


def _file_of(video: Recording) -> File | None:
    if video.held is not None or LAYOUTS[video.kind].recorded:
        return None
    content = video.content()
    return None if isinstance(content, Reel | np.ndarray) else content


def _is_unusual_tiff(file: File) -> bool:
    """Whether an image has a type of numbers that Pillow does not open, such as float64."""
    return bool(stack_of(file).pages) and unusual_values(file) is not None


def _of_image(file: File) -> dict[str, bool]:
    if _is_unusual_tiff(file):
        return {DEPTH: True}
    with open_picture(file) as image:
        is_deep = image.mode.startswith(("I", "F"))
        is_transparent = image.has_transparency_data and np.asarray(image.convert("RGBA"))[..., 3].min() < 255
        return {DEPTH: is_deep, TRANSPARENCY: bool(is_transparent)}


def _of_video(file: File) -> dict[str, bool]:
    with open_container(file) as container:
        pixel_format = main_stream(container).codec_context.format
        is_deep = bool(pixel_format) and any(component.bits > 8 for component in pixel_format.components)
        return {DEPTH: is_deep, SOUND: _is_audible(container)}


def _is_audible(container: av.container.InputContainer) -> bool:
    if not container.streams.audio:
        return False
    resampler = av.AudioResampler(format="flt")
    try:
        blocks = (block for frame in container.decode(container.streams.audio[0]) for block in resampler.resample(frame))
        return len(container.streams.audio) > 1 or any(np.abs(block.to_ndarray()).max() > SILENCE for block in blocks)
    except (av.InvalidDataError, av.DecoderNotFoundError, ValueError):  # another player may well play it
        return True


def has_palette(video: Recording) -> bool:
    """Whether a recording is stored with a table of colours, as a GIF is. Errors: see traits_of."""
    file = _file_of(video)
    if file is None or _is_unusual_tiff(file):
        return False
    if video.fps and not is_animated(file):
        with open_container(file) as container:
            return container.format.name == "gif"
    with open_picture(file) as image:
        return image.mode == "P"


def links_on(path: str) -> int:
    """How many symbolic links lead from a path to its file, those of its folders included."""
    place = Path(os.path.abspath(path))
    for count in range(MAX_LINKS):
        link = next((part for part in (*reversed(place.parents), place) if part.is_symlink()), None)
        if link is None:
            return count
        place = Path(os.path.abspath(link.parent / link.readlink() / place.relative_to(link)))
    return MAX_LINKS

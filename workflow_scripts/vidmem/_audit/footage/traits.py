"""What a file holds beside the pixels that vidmem compares, and whether its path is a link."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path

import av
import numpy as np
from PIL import Image, ImageSequence
from PIL.ExifTags import Base

from ..._base.machine.faults import suppress_file_faults
from ..._inputs.datasets.contents import stored_frames
from ..._inputs.datasets.items.item import Place
from ..._inputs.datasets.items.places import parse_part
from ..._inputs.datasets.layouts import LAYOUTS
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.container import has_alpha_track, main_stream, open_container
from ..._inputs.video.files import File, open_content
from ..._inputs.video.headers import is_animated
from ..._inputs.video.images import is_deep, open_picture
from ..._inputs.video.reels import Reel
from ..._inputs.video.tiff_extraction import unusual_values
from ..._inputs.video.tiff_pages import stack_of

TRANSPARENCY = "transparency"
DEPTH = "bit depth"
METADATA = "metadata"
PROFILE = "colour profile"
CHAPTERS = "chapters"
ATTACHMENTS = "attachments"
TELLING_TAGS = {Base.Make, Base.Model, Base.DateTime, Base.ImageDescription, Base.Artist, Base.Copyright, Base.GPSInfo}
TELLING_TEXTS = {"parameters", "prompt", "workflow", "Description"}
TELLING_KEYS = {"title", "comment", "description", "artist", "copyright", "location", "make", "model", "creation_time"}
"""Tags of EXIF, texts of a PNG, and keys of a video that tell where a picture comes from. Every encoder writes some others."""
START_OF_VIDEO = re.compile(rb"ftyp(mp4|isom|qt  )")
"""How the video begins that a phone appends to the JPEG of a motion photo."""
MAX_LINKS = 40
"""Links that are followed in a row, as on Linux."""


def traits_of(video: Recording) -> frozenset[str]:
    """Which of the traits above, such as DEPTH, a recording has. Raises ClipError or OSError if its file cannot be read."""
    container = container_of(video)
    found = [_of_video(container)] if container else map(_of_frame, frames_as_stored(video))
    return frozenset(name for traits in found for name, is_there in traits.items() if is_there)


def frames_as_stored(video: Recording) -> Iterator[File | np.ndarray]:
    """The file of a recording, those of its numbered frames, or its frames as arrays [H, W, C]. Errors: see traits_of."""
    if (file := file_of(video)) is not None:
        yield file
    elif video.held is None and parse_part(video.part)[0]:
        yield from stored_frames(Place(video.file, video.part))


def file_of(video: Recording) -> File | None:
    """The file of a recording, or its bytes; None for arrays and numbered frames. Errors: see traits_of."""
    if video.held is not None or LAYOUTS[video.kind].recorded:
        return None
    content = video.content()
    return None if isinstance(content, Reel | np.ndarray) else content


def container_of(video: Recording) -> File | None:
    """The same, if FFmpeg reads that file; None for an image, also an animated one."""
    file = file_of(video) if video.fps else None
    return None if file is None or is_animated(file) else file


def is_unusual_tiff(file: File) -> bool:
    """Whether an image has a type of numbers that Pillow does not open, such as float64."""
    return bool(stack_of(file).pages) and unusual_values(file) is not None


def _of_frame(frame: File | np.ndarray) -> dict[str, bool]:
    if isinstance(frame, np.ndarray):
        return {DEPTH: frame.itemsize > 1, TRANSPARENCY: frame.shape[2] == 4 and bool(frame[..., 3].min() < 255)}
    return _of_image(frame)


def _of_image(file: File) -> dict[str, bool]:
    if is_unusual_tiff(file):
        return {DEPTH: True}
    with open_picture(file) as image:
        return {
            DEPTH: is_deep(image) or image.info.get("bit_depth", 8) > 8,  # before it is decoded
            METADATA: bool(image.getexif().keys() & TELLING_TAGS or image.info.keys() & TELLING_TEXTS),
            PROFILE: b"sRGB" not in (image.info.get("icc_profile") or b"sRGB"),
            ATTACHMENTS: _is_motion_photo(image, file),
            TRANSPARENCY: any(
                frame.has_transparency_data and np.asarray(frame.convert("RGBA"))[..., 3].min() < 255
                for frame in (ImageSequence.Iterator(image) if is_animated(file) else [image])
            ),
        }


def _is_motion_photo(image: Image.Image, file: File) -> bool:
    if image.format not in ("JPEG", "MPO"):
        return False
    with open_content(file) as content:
        return bool(START_OF_VIDEO.search(content.read()))


def _of_video(file: File) -> dict[str, bool]:
    with open_container(file) as container:
        stream = main_stream(container)
        components = stream.codec_context.format.components if stream.codec_context.format else ()
        is_transparent = has_alpha_track(stream)
        if any(component.is_alpha for component in components):  # every GIF has such a plane
            with suppress_file_faults(av.FFmpegError):
                is_transparent = any(frame.to_ndarray(format="rgba")[..., 3].min() < 255 for frame in container.decode(stream))
        words = {word for key, text in container.metadata.items() if text for word in key.lower().split(".")}
        return {
            DEPTH: any(component.bits > 8 for component in components),
            TRANSPARENCY: is_transparent,
            METADATA: bool(words & TELLING_KEYS),
            CHAPTERS: bool(container.chapters()),
            ATTACHMENTS: any(one.type == "attachment" for one in container.streams),
        }


def has_palette(video: Recording) -> bool:
    """Whether a recording is stored with a table of colours, as a GIF is. Errors: see traits_of."""
    file = file_of(video)
    if file is None or is_unusual_tiff(file):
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

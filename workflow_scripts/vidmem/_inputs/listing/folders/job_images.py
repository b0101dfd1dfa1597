"""Find the images that a tool saved beside the videos that it made from them, as `job.png` beside `job_19.mp4`.

A model may also make an image and a video of one prompt. So the name only proposes an image, and the pixels decide.
Standard library only, until a file is opened.

Special cases:
    * FramePack's names need no such test. It generates backwards, so its unfinished videos do not start with the image.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable

from ...datasets.items.guesses import Guesses
from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Place
from ...datasets.sample_provenance import MIN_LIKENESS
from ..trainers.name_parts import only_says_samples, without_suffix
from ..trainers.step_numbers import worded_numbers

_LAST_NUMBER = re.compile(r"[-_ ]\d{1,20}$")
_OF_FRAMEPACK = re.compile(r"(^|/)\d{6}_\d{6}_\d{3}_\d{1,4}\.png$")
"""FramePack names a job by its date, its time, its milliseconds and a random number."""


def images_of_jobs(paths: Iterable[str], place_of: Callable[[str], Place], guesses: Guesses) -> dict[str, str]:
    """Relative path of a video -> that of the image beside it from which it was generated."""
    return {
        video: image
        for video, image in images_named_as_videos(paths).items()
        if _OF_FRAMEPACK.search(image) or starts_with(place_of(video), place_of(image), guesses)
    }


def images_named_as_videos(paths: Iterable[str]) -> dict[str, str]:
    """Path of a video -> that of the image beside it whose name it continues with numbers.

    >>> images_named_as_videos(["out/job7.png", "out/job7_19.mp4", "out/job70.mp4", "sample.png", "sample_1.mp4"])
    {'out/job7_19.mp4': 'out/job7.png'}
    """
    suffixes = {path: posixpath.splitext(path)[1].lower() for path in paths}
    videos = [path for path, suffix in suffixes.items() if suffix in VIDEO_SUFFIXES]
    images = {without_suffix(path): path for path, suffix in suffixes.items() if suffix in IMAGE_SUFFIXES} if videos else {}
    found = {}
    for video in videos:
        stem = without_suffix(video)
        has_preview = stem in images
        while not has_preview and (numbered := _LAST_NUMBER.search(stem)):
            stem = stem[: numbered.start()]
            if stem in images and not only_says_samples(name := posixpath.basename(stem)) and not worded_numbers(name):
                found[video] = images[stem]
                break
    return found


def starts_with(video: Place, image: Place, guesses: Guesses) -> bool:
    """Whether the first frame of a video shows an image, perhaps cropped or stretched. False if either cannot be read."""

    def compare() -> bool:
        from ...datasets.contents import first_frame
        from ...video.crops import find_view

        given, shown = first_frame(image), first_frame(video)
        return given is not None and shown is not None and find_view(given, shown).likeness >= MIN_LIKENESS

    return bool(guesses.of(f"starts {video.part} {image.part}", [video.file, image.file], compare))

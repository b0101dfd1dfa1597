"""Find the images that show a frame of the video of their name. Standard library only, until one is opened."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator
from functools import cache, partial
from pathlib import Path

from ...._base.reasons import reworded
from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Place, readable
from ...datasets.items.roles import ASSUMED_PREVIEWS, NO_PREVIEWS, PREVIEW, Assigned
from .tree import Tree

PROBED = 200
"""If so many images beside videos are all previews, the others are not opened, and the answer names them.
Otherwise these are compared with the first frame alone, which is cheap."""


def previews_among(tree: Tree, files: Collection[Path], guesses: Guesses) -> Iterator[tuple[Path, Path, Assigned]]:
    """Yield each image that has the name of a video, with that video and its own role."""
    videos = defaultdict[str, list[Path]](list)
    for path in files:
        if path.suffix.lower() in VIDEO_SUFFIXES:
            for name in (str(path), _stem(path)):
                videos[name].append(path)
    images = [path for path in files if _stem(path) in videos and path.suffix.lower() in IMAGE_SUFFIXES] if videos else []
    images = [image for image in images if not tree.included(tree.name(image))]
    probed = set(spread(images, PROBED))

    @cache
    def is_preview(image: Path) -> bool:
        places = (tree.place(image), tree.place(videos[_stem(image)][-1]))
        guess = partial(_shows_frame, *places, image in probed)
        return guesses.of(f"preview {guess.args}", [place.file for place in places], guess)

    are_all_previews = all(map(is_preview, probed))
    for image in images:
        role = Assigned(reworded(PREVIEW, f"{PREVIEW} {readable(videos[_stem(image)][-1].name)}"))
        if are_all_previews and image not in probed:
            role = role._replace(marks=(ASSUMED_PREVIEWS,))
        elif not is_preview(image):
            role = Assigned("", (NO_PREVIEWS,))
        yield from ((image, video, role) for video in videos[_stem(image)])


def _stem(path: Path) -> str:
    return str(path).rpartition(".")[0]


def _shows_frame(image: Place, video: Place, anywhere: bool) -> bool:
    from ...datasets.contents import MOMENTS, look_alike, thumbnails

    own = thumbnails(image)
    if look_alike(own, thumbnails(video)):
        return True
    return anywhere and any(look_alike(own, [frame]) for frame in thumbnails(video, MOMENTS))

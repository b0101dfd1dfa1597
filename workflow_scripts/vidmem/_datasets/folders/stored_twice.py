"""List once what a folder has stored twice. arrays/repeated.py compares the pixels.

Standard library only, unless the folder has arrays of images.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from ..._base.lists.caption_text import checked_text
from ..._base.text import some
from ...errors import ClipError
from ..items.guesses import Guesses
from ..items.item import IMAGE_SUFFIXES, Item, Place, make_item, names_image, readable
from ..roles.reasons import STORED_TWICE
from ..trainers.name_parts import ARRAY_SUFFIX, NameParts
from ..trainers.sample_names import read_paths
from .array_files import Listed
from .sequences import ROUGH, SMOOTH
from .tree import Tree

if TYPE_CHECKING:
    import numpy as np

    from ..arrays.repeated import Stored

COUNTED_ONCE = "repeated_arrays"
"""Mark in Item.read_as of the items of a set with such an array."""
_SUFFIXES = re.compile(r"(\.[a-z]+)?(\.(gz|bz2|xz))?$", re.IGNORECASE)


class StoredTwice:
    """The repeated items of the arrays in a folder.

    Args:
        footage: the image and video files that are read.
        arrays: the batches that are read, each with its file.
        of_trainer: what the names of the footage state.
    """

    def __init__(
        self,
        source: dict,
        tree: Tree,
        footage: Sequence[Path],
        arrays: Iterable[tuple[Path, Listed]],
        of_trainer: Mapping[str, NameParts],
    ) -> None:
        self._source = source
        self._tree = tree
        self._stand_ins: dict[str, Item | None] = {}
        self._prompts: dict[str, str] = {}
        arrays = [(path, one) for path, one in arrays if not tree.included(one.name)]
        if not arrays or len(arrays) + len(footage) < 2:
            return
        from ..arrays.repeated import find_repeats

        stored = self._of_arrays(arrays)
        images = (self._of_image(path, of_trainer) for path in footage if path.suffix.lower() in IMAGE_SUFFIXES)
        with Guesses("repeats", source["path"]) as guesses:
            originals = find_repeats([*stored, *images], _frames_at, guesses)
        for (_, one), array in zip(arrays, stored) if originals else ():
            self._leave_out(one, [*map(array.item_name, range(array.length))], originals)

    def once(self, items: Iterable[Item]) -> Iterator[Item]:
        """The items of the folder, with one side file in place of the repeats of each array."""
        for item in items:
            if item.problem or not self._stand_ins:
                yield item
            elif item.name not in self._stand_ins:
                caption = item.caption or self._prompts.get(item.name, "")
                yield replace(item, caption=caption, read_as=(*item.read_as, COUNTED_ONCE))
            elif stand_in := self._stand_ins[item.name]:
                yield stand_in

    def _of_image(self, path: Path, of_trainer: Mapping[str, NameParts]) -> Stored:
        from ..arrays.repeated import IMAGE_FILE, Stored

        name = self._tree.name(path)
        stem = posixpath.splitext(name)[0]
        checkpoint = _checkpoint(of_trainer.get(name))
        return Stored(name, stem, IMAGE_FILE, self._source["split"], checkpoint, 1, lambda _: self._tree.place(path))

    def _of_arrays(self, arrays: Sequence[tuple[Path, Listed]]) -> list[Stored]:
        from ..arrays.repeated import Stored

        names = [ARRAY_SUFFIX.sub("", one.name) for _, one in arrays]
        stated = read_paths(names) if self._source.get("of_samples") else {}
        stored = []
        for (path, one), name in zip(arrays, names):
            file = self._tree.name(path)
            stem = _SUFFIXES.sub("", file, count=1)
            form = file.removeprefix(stem) or "."
            if one.file.part:  # a member has the name that it would get by unpacking
                archive = self._tree.name(Path(one.file.file))
                form = f"{posixpath.splitext(archive)[1]}/{form}"
                stem = posixpath.join(posixpath.dirname(archive), stem.removeprefix(f"{archive}/"))
            place = partial(one.place, rate=int(one.batch.frames > 1))
            stored.append(
                Stored(
                    one.name,
                    stem,
                    form,
                    one.role.split or self._source["split"],
                    _checkpoint(stated.get(name)),
                    one.batch.items,
                    place,
                )
            )
        return stored

    def _leave_out(self, array: Listed, names: Sequence[str], originals: Mapping[str, str]) -> None:
        """Leave out those of an array's items that have originals. These inherit their prompts."""
        from ..arrays.batches import prompts_in

        repeats = [name for name in names if name in originals]
        is_one_video = array.continuity in (ROUGH, SMOOTH)
        if not repeats or (is_one_video and len(repeats) < len(names)):
            return
        problem = f"{STORED_TWICE}: {some(len(repeats), 'item')}, such as {readable(originals[repeats[0]])}"
        stand_in = make_item(self._source, readable(array.name), array.file.file, part=array.file.part, problem=problem)
        self._stand_ins |= dict.fromkeys(repeats) | {array.name if is_one_video else repeats[0]: stand_in}
        prompts = prompts_in(array.file, len(names)) if self._source["captions"] == "sidecar" else []
        self._prompts |= {originals[name]: checked_text(text)[0] for name, text in zip(names, prompts) if name in originals}


def _checkpoint(parts: NameParts | None) -> tuple[int | None, int | None] | None:
    return (parts.step, parts.epoch) if parts else None


def _frames_at(place: Place) -> Iterator[np.ndarray | None]:
    """See ReadFrames."""
    from ..._video.reels import Reel
    from .contents import content_at, glimpses

    if names_image(place):
        yield next(iter(glimpses(place)), None)
        return
    try:
        video = content_at(place)
        yield from (video.frame(number)[0] for number in range(len(video.seconds))) if isinstance(video, Reel) else [None]
    except ClipError:
        yield None

"""The last role: an item that repeats another in a second form. It follows the others, because it compares whole items.

arrays/repeated.py finds equal pixels, and repeated_videos.py finds videos that differ only by compression.
Standard library only, unless the folder has arrays of images.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from ...._base.lists.caption_text import checked_text
from ...._base.reasons import reworded
from ...._base.text import some
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import IMAGE_SUFFIXES, Item, make_item, readable
from ...datasets.items.roles import STORED_TWICE
from ..trainers.name_parts import ARRAY_SUFFIX, NameParts
from ..trainers.sample_names import read_paths
from .array_files import Listed
from .assignment import Roles
from .repeated_videos import repeated_videos
from .sequences import ROUGH, SMOOTH
from .tree import Tree

COUNTED_ONCE = "repeated_arrays"
REPEATED_VIDEOS = "repeated_videos"
"""Marks in Item.read_as: of the items of a set with a repeated array, and of the second form of a video."""
_SUFFIXES = re.compile(r"(\.[a-z]+)?(\.(gz|bz2|xz))?$", re.IGNORECASE)


def counted_once(items: list[Item], source: dict, tree: Tree, roles: Roles, arrays: list[tuple[Path, Listed]]) -> list[Item]:
    """The items of a folder, with side files in place of second forms. `arrays` are the batches that are read, with files."""
    arrays = [(path, one) for path, one in arrays if not tree.included(one.name)]
    if arrays and (originals := _repeated_items(source, tree, roles, arrays)):
        stand_ins = {name: item for _, one in arrays for name, item in _stand_ins(source, one, originals).items()}
        items = _replaced(items, originals, stand_ins, COUNTED_ONCE)
    if source.get("of_samples") and (originals := repeated_videos(items, tree)):
        stand_ins = {
            item.name: replace(item, problem=_problem([item.name], originals), read_as=(REPEATED_VIDEOS,))
            for item in items
            if item.name in originals
        }
        items = _replaced(items, originals, stand_ins)
    return items


def _replaced(items: list[Item], originals: Mapping[str, str], stand_ins: Mapping[str, Item | None], *marks: str) -> list[Item]:
    """Replace or drop the repeats. The other items get the marks, and an original inherits the prompt of its repeat."""
    prompts = {originals[item.name]: checked_text(item.caption)[0] for item in items if item.name in originals and item.caption}
    kept = []
    for item in items:
        if item.problem or not stand_ins:
            kept.append(item)
        elif item.name not in stand_ins:
            kept.append(replace(item, caption=item.caption or prompts.get(item.name, ""), read_as=(*item.read_as, *marks)))
        elif stand_in := stand_ins[item.name]:
            kept.append(stand_in)
    return kept


def _stand_ins(source: dict, array: Listed, originals: Mapping[str, str]) -> dict[str, Item | None]:
    """One side file for all the repeats in an array."""
    repeats = [name for name in map(array.item_name, range(array.batch.items)) if name in originals]
    is_one_video = array.continuity in (ROUGH, SMOOTH)
    if not repeats or (is_one_video and len(repeats) < array.batch.items):
        return {}
    item = make_item(source, readable(array.name), array.file.file, part=array.file.part, problem=_problem(repeats, originals))
    return dict.fromkeys(repeats) | {array.name if is_one_video else repeats[0]: item}


def _problem(repeats: Sequence[str], originals: Mapping[str, str]) -> str:
    return reworded(STORED_TWICE, f"{STORED_TWICE}: {some(len(repeats), 'item')}, such as {readable(originals[repeats[0]])}")


def _repeated_items(source: dict, tree: Tree, roles: Roles, arrays: Sequence[tuple[Path, Listed]]) -> dict[str, str]:
    """What find_repeats gives for the arrays and the image files of a folder."""
    from ...datasets.contents import all_frames
    from ..arrays.repeated import IMAGE_FILE, Stored, find_repeats

    def of_image(name: str, path: Path) -> Stored:
        checkpoint = _checkpoint(roles.of_trainer.get(name))
        return Stored(name, posixpath.splitext(name)[0], IMAGE_FILE, source["split"], checkpoint, 1, lambda _: tree.place(path))

    stored = [of_image(name, path) for name, path in roles.read_files().items() if path.suffix.lower() in IMAGE_SUFFIXES]
    names = [ARRAY_SUFFIX.sub("", one.name) for _, one in arrays]
    stated = read_paths(names) if source.get("of_samples") else {}
    for (path, one), name in zip(arrays, names):
        file = tree.name(path)
        stem = _SUFFIXES.sub("", file, count=1)
        form = file.removeprefix(stem) or "."
        if one.file.part:  # a member has the name that it would get by unpacking
            archive = tree.name(Path(one.file.file))
            form = f"{posixpath.splitext(archive)[1]}/{form}"
            stem = posixpath.join(posixpath.dirname(archive), stem.removeprefix(f"{archive}/"))
        place = partial(one.place, rate=int(one.batch.frames > 1))
        split = one.role.split or source["split"]
        stored.append(Stored(one.name, stem, form, split, _checkpoint(stated.get(name)), one.batch.items, place))
    with Guesses("repeats", source["path"]) as guesses:
        return find_repeats(stored, all_frames, guesses)


def _checkpoint(parts: NameParts | None) -> tuple[int | None, int | None] | None:
    return (parts.step, parts.epoch) if parts else None

"""Which files of a set may be deleted once some of its items are dropped.

Special cases:
    * An archive may be deleted only if all its items are dropped.
    * Parquet files always stay, and so do files of which a list names a segment or a crop. `vidmem split` removes single items
      from them.
    * A file of several arrays stays, because it may hold labels or test data.
    * The target of a kept link stays. So do excluded files, raw photographs, previews, weights and the files of LeRobot.
    * A leak to which the other set links is neither kept nor deleted. Deleting it would break that set.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.items.places import ARRAY, array_name, parse_part
from ..._inputs.listing.examples.assembly import CACHE, KINDS, MASK, Examples
from ..._inputs.listing.examples.list_rows import ENDINGS
from ..._inputs.listing.examples.part_names import ending_of
from ..._inputs.listing.examples.trainer_folders import WEIGHTS
from ..._inputs.listing.folders.media_tables import TABLES

OF_CACHES = re.compile(r"cache|latent|\dx\d|_te\.", re.I)
"""What tells the path of cached latents from that of weights."""


class Verdict(NamedTuple):
    """Whether the cleaned set needs a file, and why. One that it does not need may still be part of the other set."""

    keep: bool
    reason: str
    is_of_other_set: bool = False

    @property
    def is_deletable(self) -> bool:
        """Whether neither set needs the file."""
        return not self.keep and not self.is_of_other_set


def verdicts(examples: Examples, dropped: Mapping[str, str], other_files: Iterable[str] = ()) -> dict[str, Verdict]:
    """Name -> verdict, for every file on the disk. Only what serves dropped items alone may go.

    Args:
        dropped: clip id -> why the item is dropped.
        other_files: paths of the files of other sets, which may be links into this one.
    """
    files = examples.files
    found = {name: _verdict(examples, name, dropped) for name in files.places}
    for archive, members in files.archives.items():
        needed = sum(found.pop(member).keep for member in members)
        is_damaged = archive in files.footage
        found[archive] = Verdict(needed > 0 or is_damaged, f"{needed:,} of its {len(members):,} members are kept")
    kept = [os.path.join(files.root, name) for name, verdict in found.items() if verdict.keep]
    own, others = ({target for path in paths for target in _chain(path)} if dropped else set() for paths in (kept, other_files))
    for name in [name for name, verdict in found.items() if not verdict.keep]:
        place = _chain(os.path.join(files.root, name))[0]
        if place in own:
            found[name] = Verdict(True, "a kept link leads to it")
        elif place in others:
            found[name] = Verdict(False, "it is also a file of the other set, so it is not deleted", is_of_other_set=True)
    return dict(sorted(found.items()))


def _verdict(examples: Examples, name: str, dropped: Mapping[str, str]) -> Verdict:
    clip_ids = examples.items_of([name])
    needed = sum(clip_id not in dropped for clip_id in clip_ids)
    if name in examples.files.excluded or not clip_ids:
        return Verdict(True, examples.described(name))
    if any(examples.files.items[clip_id].episode for clip_id in clip_ids):
        return Verdict(True, "LeRobot's loader needs the files of all episodes")
    if not needed and any(_is_excerpt(examples.files.items[clip_id]) for clip_id in clip_ids):
        return Verdict(True, "its items are dropped, but their file may hold more than was compared")
    if name not in examples.files.footage:
        if not needed and not _only_describes(examples, name):
            return Verdict(True, f"{examples.described(name)}, which is dropped; but this file may be of use without it")
        return Verdict(needed > 0, examples.described(name))
    if len(clip_ids) > 1:
        return Verdict(needed > 0, f"{needed:,} of its {len(clip_ids):,} items are kept")
    return Verdict(needed > 0, dropped.get(min(clip_ids), ""))


def _is_excerpt(item: Item) -> bool:
    """Whether the file of an item may have other seconds, a wider view, other columns, or other arrays such as labels."""
    kind, *values = parse_part(item.place.part)
    is_among_arrays = kind == ARRAY and values[1] and array_name(item.name).endswith(f"/{values[1]}")
    is_row_beside_labels = kind == ARRAY and values[1] and array_name(item.name) != item.name
    return bool(item.start_s or item.end_s or item.crop or is_among_arrays or is_row_beside_labels) or TABLES in item.read_as


def _only_describes(examples: Examples, name: str) -> bool:
    """Whether a sidecar has no value of its own. A camera's raw file has, and so have weights beside their preview."""
    if ending_of(name) in WEIGHTS:
        return bool(OF_CACHES.search(name))
    return examples.kind_of(name) in (*KINDS, MASK, CACHE) or ending_of(name) in ENDINGS


def _chain(path: str) -> list[str]:
    """A path and all that its links lead through, each in its real folder."""
    chain: list[str] = []
    while "\0" not in path:
        folder = os.path.realpath(os.path.dirname(path))
        path = os.path.join(folder, os.path.basename(path))
        if path in chain:
            break
        chain.append(path)
        if not os.path.islink(path):
            break
        path = os.path.join(folder, os.readlink(path))
    return chain

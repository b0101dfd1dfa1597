"""Items of a corpus, listed from folders and list files without opening the footage.

Standard library only: the workflow lists a corpus to know which of its shards changed.

Special cases:
    * With `windows`, the first window begins at `start_s` and the last ends with the video. They overlap in a short video,
      and leave gaps in a long one.
    * The first window keeps the clip's id, and the ids of the others end in `-w2`, `-w3` and so on. Held-out videos, images
      and recorded games give one clip.
    * A window that a short video does not need is `skipped`. If the duration is unknown, only the first window is read.
    * `estimate.clips` and `corpus_status.csv` count windows, so a video that is `gone` has a row for each. A download that
      the list marks as failed has one.
    * In calibration, matches between windows of one video are no false positives. In prompt curation, a video counts once,
      with the near-duplicates of its first window.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from dataclasses import replace
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING

from ..._base.file_contents import mark_of
from ..._base.file_faults import file_fault
from ..._base.folder_walk import walk_folder
from ..._base.identity import hash_text
from ..._base.plugins import LAYOUT_GROUP, digest_plugin
from ..._base.reasons import Code, code_of, reworded
from ..._base.where import OfSource
from ...errors import VidmemError
from ..datasets.items.item import Item, Place, file_state, shard_of_clip
from ..datasets.items.roles import REPEATS
from ..datasets.layouts import LAYOUTS, is_still
from .fraction import is_partial, part_items
from .listing_files import digest_lists, folder_of_run, read_lines

if TYPE_CHECKING:  # digests of code follow imports; a job that lists must run again when the listing of folders changes
    from . import own_layouts  # noqa: F401

LISTED_FILES = 200_000
"""At most so many files are asked whether they have changed: more would take too long."""
Placed = tuple[int, dict, Item]
"""An item with its shard and its source."""


def list_source(source: dict) -> list[Item]:
    """Items of one source of the configuration.

    Args:
        source: the source's keys, such as name, kind (a name of LAYOUTS), path and split.

    Raises:
        VidmemError: the folder or the list is not there, or the list has wrong columns or values.
    """
    return list(_items(source))


def list_corpus(sources: list[dict], shard: int = 0, shards: int = 1) -> list[tuple[dict, Item]]:
    """Items of one shard of a corpus, each with its source. If an item is listed twice, the second one is marked."""
    return mark_repeats([(source, item) for place, source, item in placed_items(sources, shards) if place == shard])


def each_item(sources: list[dict]) -> Iterator[tuple[dict, Item]]:
    """Yield every item of a corpus with its source, one by one: a list may have millions of lines.

    Raises:
        VidmemError: see list_items.
    """
    return ((source, item) for source in sources for item in _items(source))


def items_with_ids(sources: list[dict], clip_ids: Collection[str]) -> list[tuple[dict, Item]]:
    """Find items by their clip ids: for each id the first listed item, with its source, in the order of the lists.

    If the run has kept the listing of these sources, only the shards of the ids are read.
    """
    missing, found = set(clip_ids), []
    kept = _kept_folder(sources)
    for source, item in _kept_items(kept, sources, missing) if kept else each_item(sources):
        if item.clip_id in missing:
            missing.discard(item.clip_id)
            found.append((source, item))
        if not missing:
            break
    return found


def listing_name(sources: list[dict]) -> str:
    """Digest of all that a KeptListing depends on. Its folder is named by this and by the number of shards."""
    return hash_text(digest_lists(sources), *(folder_state(one["recover"]) for one in sources if one.get("recover")))[:12]


def _kept_folder(sources: list[dict]) -> Path | None:
    lists = folder_of_run()
    if not lists or not any(lists.glob("*/*/0.jsonl")):  # the name costs a walk through the folders of the sources
        return None
    return next(lists.glob(f"*/{listing_name(sources)}-*"), None)


def _kept_items(folder: Path, sources: list[dict], clip_ids: Collection[str]) -> list[tuple[dict, Item]]:
    shards = int(folder.name.rpartition("-")[2])
    by_shard = defaultdict[int, list[str]](list)
    for clip_id in clip_ids:
        by_shard[shard_of_clip(clip_id, shards)].append(clip_id)
    lines = sorted(line for shard, own in by_shard.items() for line in read_lines(folder / f"{shard}.jsonl", own))
    return [(sources[line.source], line.item) for line in lines]


def digest_shards(sources: list[dict], shards: int, keep: Callable[[Iterator[Placed]], Iterator[Placed]] = iter) -> list[str]:
    """Digest of each shard of a corpus: of what it lists, and of the contents of its files.

    A digest only depends on the lines of its own shard, not on the other lines between them. Files of installed packages do
    not count. A file that holds many items counts once. If there are more than LISTED_FILES files, no file counts, because
    asking so many takes too long. A pinned repository counts by its pin, because it may not have been fetched yet.

    Args:
        keep: passes the listed items on, and may store them.

    Returns:
        For each shard the first twelve hexadecimal digits of a SHA-256.
    """
    digests = [hashlib.sha256() for _ in range(shards)]
    files: dict = {}
    pinned = [source for source in sources if source.get("repository")]
    common = [*pinned, *(folder_state(source["recover"]) for source in sources if source.get("recover"))]
    common += filter(None, (digest_plugin(LAYOUT_GROUP, source["kind"]) for source in sources))
    for digest in digests if common else []:
        digest.update(f"{common}\n".encode("utf-8", "surrogateescape"))
    for shard, _, item in keep(placed_items([source for source in sources if source not in pinned], shards)):
        # The digest must not depend on where a package is installed.
        listed = replace(item, place=Place("")) if item.packaged else item
        digests[shard].update(f"{listed}\n".encode("utf-8", "surrogateescape"))
        layout = LAYOUTS[item.kind]
        if not layout.recorded and not item.packaged and len(files) <= LISTED_FILES:
            whole = item.place.file if layout.container else len(files)
            files.setdefault((shard, whole), item)
    for (shard, _), item in files.items() if len(files) <= LISTED_FILES else []:
        digests[shard].update(f"{file_state(item)}\n".encode())
    return [digest.hexdigest()[:12] for digest in digests]


def folder_state(folder: str) -> list[tuple[str, int, int | str]]:
    """Names and marks of the files in a folder of recovered files. Each of them may belong to any lost item."""
    files = (entry.path for entry in walk_folder(Path(folder)) if not file_fault(entry.path))
    return [(str(path), *mark_of(path)) for path in islice(files, LISTED_FILES)]


def placed_items(sources: list[dict], shards: int) -> Iterator[Placed]:
    """Yield every item with its shard and source, one by one, because a job keeps a shard."""
    for source, item in each_item(sources):
        yield shard_of_clip(item.clip_id, shards), source, item


def _items(source: dict) -> Iterator[Item]:
    if source.get("repository"):
        from .hub_datasets import located

        source = located(source)
    return (clip for item in listed_items(source) for clip in spread_item(item, source.get("windows", 1)))


def listed_items(source: dict) -> Iterator[Item]:
    """Items of a source, or of its stated part: one for each video, even if the video is read as several windows.

    Args:
        source: the source with its path on this machine, as located returns it.

    Raises:
        VidmemError: the source lists nothing.
    """
    item, layout = None, LAYOUTS[source["kind"]]
    for item in part_items(source) if is_partial(source) else layout.items(source):
        yield item
    if item is None:
        hint = "list what the model was trained on, or leave the source out"
        raise VidmemError("at least one clip or image", layout.empty, OfSource(source["path"], source["name"]), hint)


def spread_item(item: Item, count: int) -> list[Item]:
    """Spread an item over its video as `count` clips. The first keeps the item's clip id, and the others get new ids.

    A held-out item stays one clip: it is only looked up, and no search may find it. A picture, recorded footage and an item
    with a problem stay one clip, too.
    """
    if count == 1 or item.split == "heldout" or item.problem or LAYOUTS[item.kind].recorded or is_still(item):
        return [item]
    further = (replace(item, clip_id=f"{item.clip_id}-w{number}", window=(number, count)) for number in range(2, count + 1))
    return [replace(item, window=(1, count)), *further]


def first_of(item: Item) -> str:
    """The clip id of the item that a marked one repeats; '' if it repeats none."""
    return item.clip_id.rpartition("-repeat")[0] if code_of(item.problem) is Code.REPEATED_ROW else ""


def mark_repeats(listed: list[tuple[dict, Item]]) -> list[tuple[dict, Item]]:
    """Give repeated items new ids and a problem, so that they are counted but not read again."""
    seen: dict[str, int] = {}
    marked = []
    for source, item in listed:
        seen[item.clip_id] = seen.get(item.clip_id, 0) + 1
        if seen[item.clip_id] > 1:
            problem = reworded(REPEATS, f"{REPEATS} {item.clip_id}: state copies in the column of that name")
            item = replace(item, clip_id=f"{item.clip_id}-repeat{seen[item.clip_id]}", problem=problem, status="skipped")
        marked.append((source, item))
    return marked

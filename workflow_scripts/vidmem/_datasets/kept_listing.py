"""Listings of large corpora, kept on disk: a list is read once, and a job reads the lines of its own shard.

Standard library only: the workflow lists a corpus to know which of its shards changed.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path

from .._base.code_digest import digest_packages
from .._base.folder_walk import walk_folder
from .._base.identity import hash_text
from .._base.machine.faults import suppress_file_faults
from .._base.plugins import LAYOUT_GROUP, digest_plugin
from .folders.episode_lists import folder_of
from .formats.published_layouts import LISTS, list_parts
from .items.item import Item, Place
from .items.places import Episode, Row
from .layouts import LAYOUTS
from .listing import LISTED_FILES, Placed, digest_shards, folder_state, mark_repeats, placed_items

DIGESTS = "digests.json"
READERS = ("_base", "_datasets", "_video")
"""Packages whose code makes a listing."""
MAKING = "making-"
"""Prefix of a folder in which a process writes a listing."""
FORGOTTEN_S = 24 * 3600
"""Age from which such a folder is that of a process that was killed."""


class KeptListing:
    """Listing of a corpus in a folder, from LISTED_FILES items on. A smaller corpus is listed each time.

    Args:
        folder: holds the listing of this corpus, and none else. A listing is replaced when a list changes.
        sources: sources of the corpus.
        shards: number of its shards.

    Raises:
        VidmemError: see list_source.
    """

    def __init__(self, folder: Path | str, sources: Sequence[dict], shards: int):
        self.sources, self.shards = list(sources), shards
        self.folder = Path(folder, hash_text(json.dumps(self.sources, sort_keys=True), shards, *self._states())[:12])

    def _states(self) -> Iterator[str]:
        """Names, sizes and times of all files that the listing depends on, and the code that reads them."""
        yield digest_packages(*READERS)
        yield from (digest_plugin(LAYOUT_GROUP, source["kind"]) for source in self.sources)
        for source in (source for source in self.sources if not source.get("repository")):  # the others have a pin
            path, layout = Path(source["path"]), LAYOUTS[source["kind"]]
            parts = list_parts(source, LISTS) if layout.columns else [entry.path for entry in walk_folder(folder_of(path))]
            beside = layout.beside(path) if layout.beside else None
            if source.get("recover"):
                yield str(folder_state(source["recover"]))
            for file in (path, *parts, *([beside] if beside else [])):
                with suppress_file_faults(OSError, ValueError):
                    state = os.stat(file)
                    yield f"{os.fsencode(file)!r} {state.st_size} {state.st_mtime_ns}"

    def digests(self) -> list[str]:
        """Digest of each shard, see digest_shards."""
        kept = self.folder / DIGESTS
        with contextlib.suppress(OSError, ValueError):  # not there, or cut off by a full disk
            return json.loads(kept.read_text(encoding="utf-8"))
        pinned = any(source.get("repository") for source in self.sources)  # its items do not enter the digests
        found = digest_shards(self.sources, self.shards, keep=iter if pinned else self._keep)
        if self.folder.is_dir():
            written = kept.with_suffix(f".{os.getpid()}")
            written.write_text(json.dumps(found), encoding="utf-8")
            written.replace(kept)
        return found

    def items(self, shard: int) -> list[tuple[dict, Item]]:
        """Items of a shard with their sources, as list_corpus gives them."""
        if self.folder.is_dir():
            with open(self.folder / f"{shard}.jsonl", encoding="utf-8") as file:
                rows = [json.loads(line) for line in file]
            return mark_repeats([(self.sources[place], _item(values)) for place, *values in rows])
        placed = self._keep(placed_items(self.sources, self.shards))
        return mark_repeats([(source, item) for place, source, item in placed if place == shard])

    def _keep(self, placed: Iterator[Placed]) -> Iterator[Placed]:
        """Pass on items, and write them down by shard if there are more than LISTED_FILES."""
        self.folder.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix=MAKING, dir=self.folder.parent, ignore_cleanup_errors=True) as made:
            waiting, count = defaultdict[int, list[tuple[dict, Item]]](list), 0
            for count, (shard, source, item) in enumerate(placed, 1):
                if count > 1 and count % LISTED_FILES == 1:
                    self._write(Path(made), waiting)
                waiting[shard].append((source, item))
                yield shard, source, item
            if count > LISTED_FILES:
                self._write(Path(made), waiting)
                self._publish(Path(made))

    def _write(self, folder: Path, waiting: dict[int, list[tuple[dict, Item]]]) -> None:
        """Append items to the files of their shards, and forget them."""
        places = {id(source): place for place, source in enumerate(self.sources)}
        for shard in range(self.shards):
            with open(folder / f"{shard}.jsonl", "a", encoding="utf-8") as file:
                for source, item in waiting.pop(shard, []):
                    values = [places[id(source)], *(getattr(item, name) for name in Item.__slots__)]
                    file.write(f"{json.dumps(values)}\n")

    def _publish(self, made: Path) -> None:
        """Put a finished listing in the place of an older one, unless another process was faster."""
        for other in self.folder.parent.iterdir():
            with contextlib.suppress(FileNotFoundError):  # its process has just ended
                if not other.name.startswith(MAKING) or time.time() - other.stat().st_mtime > FORGOTTEN_S:
                    if other != self.folder:
                        shutil.rmtree(other, ignore_errors=True)
        with contextlib.suppress(OSError):  # it is there
            made.rename(self.folder)


def _item(values: list) -> Item:
    """The item that _write has written; JSON knows no tuples."""
    about = dict(zip(Item.__slots__, values, strict=True))
    about |= {"place": Place(*about["place"]), "others": tuple(Place(*place) for place in about["others"])}
    about["crop"] = about["crop"] and tuple(about["crop"])
    about["expect"] = tuple(map(tuple, about["expect"]))
    about |= {name: tuple(about[name]) for name in ("window", "endings", "read_as")}
    about["row"] = about["row"] and Row(*about["row"])
    about["episode"] = about["episode"] and Episode(*about["episode"])
    return Item(**about)

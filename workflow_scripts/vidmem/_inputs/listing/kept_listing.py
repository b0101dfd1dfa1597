"""Listings of large corpora, kept on disk: a list is read once, and a job reads the lines of its own shard.

Standard library only: the workflow lists a corpus to know which of its shards changed.

Special cases:
    * A list of 200,000 lines or more, and any part of a published list, is kept in `results/<run>/lists/` until it changes.
"""

from __future__ import annotations

import contextlib
import json
import os
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path

from ..datasets.items.item import Item
from .corpus import LISTED_FILES, Placed, digest_shards, listing_name, mark_repeats, placed_items
from .listing_files import Line, drafting, publish, read_lines

DIGESTS = "digests.json"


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
        self.folder = Path(folder, f"{listing_name(self.sources)}-{shards}")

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
            lines = read_lines(self.folder / f"{shard}.jsonl")
            return mark_repeats([(self.sources[line.source], line.item) for line in lines])
        placed = self._keep(placed_items(self.sources, self.shards))
        return mark_repeats([(source, item) for place, source, item in placed if place == shard])

    def _keep(self, placed: Iterator[Placed]) -> Iterator[Placed]:
        """Pass on items, and write them down by shard if there are more than LISTED_FILES."""
        numbers = {id(source): number for number, source in enumerate(self.sources)}
        with drafting(self.folder) as draft:
            waiting, count = defaultdict[int, list[Line | str]](list), 0
            for count, (shard, source, item) in enumerate(placed, 1):
                if count > 1 and count % LISTED_FILES == 1:
                    self._write(draft, waiting)
                line = Line(count, numbers[id(source)], item)
                # A small corpus never needs the text. In a large one, waiting items would keep the garbage collector busy.
                waiting[shard].append(line.text() if count > LISTED_FILES else line)
                yield shard, source, item
            if count > LISTED_FILES:
                self._write(draft, waiting)
                publish(draft, self.folder)

    def _write(self, folder: Path, waiting: dict[int, list[Line | str]]) -> None:
        """Append items to the files of their shards, and forget them."""
        for shard in range(self.shards):
            with open(folder / f"{shard}.jsonl", "a", encoding="utf-8") as file:
                file.writelines(line if isinstance(line, str) else line.text() for line in waiting.pop(shard, []))

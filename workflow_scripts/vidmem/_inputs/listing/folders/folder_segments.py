"""Cut the videos of a folder into the segments that a list beside them states, such as metadata.csv.

Special cases:
    * Only `metadata.csv`, `.jsonl` and `.parquet` cut segments. To use a list of another name, give that list in place of the
      folder.
"""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from ...._base.lists.caption_text import checked_text, no_caption
from ...._base.lists.list_columns import find_columns
from ....errors import VidmemError
from ...datasets.items.guesses import spread
from ...datasets.items.item import Item
from ...datasets.items.part_ids import PartIds
from ...datasets.items.places import Row
from ...datasets.items.segments import FIRST_ROWS, WRONG_TIMES, Span, TimeColumns, segment_of
from .caption_lists import FILES, key_of, target_of
from .captions import CAPTION, LISTS


class FolderSegments:
    """The segments that lists such as metadata.csv cut from the videos of a folder.

    A list counts only if its times clearly lie within these videos. Otherwise all of each video is compared.
    """

    def __init__(self, files: Iterable[Path]) -> None:
        self._rows = defaultdict[str, list[tuple[Span | None, str, Row]]](list)
        self._wrong: set[Row] = set()
        for path in files:
            if path.name.lower() in LISTS:
                self._read(path)

    def _read(self, path: Path) -> None:
        from ...._base.lists.list_files import open_list, read_list

        def file_of(name: str) -> Path:
            return path.parent / name.replace("\\", "/")

        try:
            names = open_list(path)[0]
            times = TimeColumns(names)
            found = find_columns(names, [FILES])
            if not times.wanted or not found:
                return
            rows = [*read_list(path, [f"path|{found['file_name']}"], [*CAPTION, *times.wanted])]
        except VidmemError:  # a side file of some tool
            return
        if times.evidence(spread(rows, FIRST_ROWS), file_of) <= 0:
            return
        for line, row in rows:
            try:
                span = times.span(row, file_of(row["path"]))
            except ValueError:
                span = None
                self._wrong.add(Row(str(path), line))
            self._rows[target_of(row["path"]) or key_of(file_of(row["path"]))].append(
                (span, row["caption"], Row(str(path), line))
            )

    def _rows_of(self, path: Path) -> list[tuple[Span | None, str, Row]]:
        if not self._rows:
            return []
        return self._rows.get(key_of(path)) or self._rows.get(key_of(os.path.realpath(path)), [])

    def lists_of(self, path: Path) -> set[str]:
        """The lists that cut segments from a file; none if it is read whole."""
        return {row.table for span, _, row in self._rows_of(path) if span}

    def items(self, whole: Item, with_captions: bool) -> list[Item]:
        """An item for each row that names the file of an item."""
        found = []
        ids = PartIds()
        for span, caption, row in self._rows_of(Path(whole.place.file)):
            item = replace(whole, row=row)
            if row in self._wrong:
                item = replace(item, read_as=(*item.read_as, WRONG_TIMES))
            if with_captions and (caption or "metadata" in whole.read_as):
                text, fault = checked_text(caption)
                item = replace(item, caption=text, noticed=no_caption(fault))
            found.append(segment_of(item, span or Span(0.0, None), ids))
        return found

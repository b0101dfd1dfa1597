"""The items that a split leaves out because their files are broken, or are not where the metadata says.

Special cases:
    * A file that is missing, empty, undecodable, a Git LFS pointer, or unlike its listed hash is left out with its whole
      example. It is removed from the lists of both sides. If no whole example is left, the split stops.
    * A file that vidmem does not read, as for its size or format, goes into training, because a trainer may read it. It does
      not count towards the held-out fraction.
    * Footage in a LeRobot data set that `meta` gives to no episode is left out, because it may show any episode. For a set
      that lacks a camera or has wrong metadata, use `--exclude`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pandas as pd

from ..._base.reasons import Code, code_of
from ..._base.text import on_one_line, short_name, some
from ..._inputs.listing.examples.set_files import SetFiles
from ..._inputs.listing.folders.lerobot import strays_among
from ..._inputs.video.files import check_file
from ...errors import ClipError, VidmemError
from ..duplicates.answer import examples

BROKEN = ("missing", "gone", "undecodable", "mismatch")
"""Statuses that blame the file. With any other status a trainer may read it, even if vidmem has not."""


def file_faults(files: SetFiles) -> dict[str, str]:
    """Id -> reason, for what no status shows: footage of no episode, and empty files in a format that is not read."""
    names = () if files.is_list else files.places.keys() - files.excluded
    found = strays_among(files.items.values(), (files.root / name for name in names))
    for item in files.items.values():
        try:
            if item.problem:
                check_file(Path(item.place.file))
        except ClipError as error:
            if error.status in BROKEN:
                found[item.clip_id] = error.reason
    return found


def unusable_items(items: pd.DataFrame, faults: Mapping[str, str]) -> dict[str, str]:
    """Id -> reason, for the items of duplicates.csv that are broken or have file_faults, and the rest of their examples."""
    broken = items[items["status"].isin(BROKEN)]
    found = dict(zip(broken["id"], broken["reason"]))
    found |= {name: faults[name] for name in items["id"] if name in faults and name not in found}
    lacking = {row.example: row.file for row in items.itertuples() if row.id in found}
    others = (row for row in items.itertuples() if row.example in lacking and row.id not in found)
    return found | {row.id: f"its example lacks {lacking[row.example]}" for row in others}


def unusable_records(items: pd.DataFrame, unusable: Mapping[str, str], where: str) -> list[dict[str, str]]:
    """The `file` and the `reason` of each unusable item. Raises VidmemError if there is no other item."""
    files = dict(zip(items["id"], items["file"]))
    records = [{"file": files[name], "reason": reason} for name, reason in unusable.items()]
    if not records or len(records) < len(items):
        return records
    strays = [record for record in records if code_of(record["reason"]) is Code.NO_EPISODE]
    named = dict.fromkeys(on_one_line(f"{one['file']}: {one['reason']}", 300) for one in (records[0], *strays[:1]))
    hint = "fetch the files again; if all examples lack one part, such as a camera, name it with --exclude"
    if strays:
        hint = "make the files agree with the folder meta, or split them as plain files with --exclude meta"
    raise VidmemError("a whole example to split", f"none. {'; '.join(named)}", where, hint)


def unusable_lines(answer: Mapping[str, Any]) -> Iterator[str]:
    """What the summary of a split says of the items that did not count."""
    if unusable := answer["unusable"]:
        count = some(len(unusable), "item")
        yield f"NOT COUNTED, and left out of both sides and their lists: {count}. Mend the files, and repeat the split."
        yield from examples([f"{short_name(one['file'], 60)}: {on_one_line(one['reason'], 120)}" for one in unusable])
    if unread := answer["not_compared"]:
        count = some(len(unread), "item")
        yield f"In training without a comparison: {count}. Check that no held-out footage is among these:"
        yield from examples([short_name(file, 80) for file in unread])

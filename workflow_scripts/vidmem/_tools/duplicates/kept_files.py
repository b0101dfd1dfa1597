"""The lists by which people clean a folder after `vidmem duplicates`."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.keeping.tables import TRAINING
from ..._base.machine.system import legal_name, relative
from ..._base.store import save_csv, write_atomic
from ..._inputs.datasets.items.item import Item, readable
from ..._inputs.datasets.items.places import ARRAY, PAGE, array_name, parse_part
from ..._inputs.listing.examples.assembly import Examples
from ..._inputs.listing.examples.set_files import loose_files
from ..._inputs.listing.folders.episode_lists import folder_of
from ..._records.outputs.duplicates import ALL_FILES
from ..._run import paths
from .deletable import verdicts


def save_kept_files(
    root: Path, items: pd.DataFrame, listed: Mapping[str, tuple[dict, Item]], sets: Sequence[Examples]
) -> dict[str, Any]:
    """Save the lists of what to keep and to delete, and the table of all files; return their keys of duplicates.json.

    Args:
        items: the table of duplicates.csv.
        listed: clip id -> its source and item.
        sets: the examples of the sources that are cleaned.
    """
    own = items[items["set"] == TRAINING]
    kept = {clip_id: _footage_lines(*listed[clip_id]) for clip_id in own.loc[own["keep"], "id"]}
    dropped = dict(zip(own.loc[~own["keep"], "id"], own.loc[~own["keep"], "reason"]))
    lossless = {clip_id: dropped[clip_id] for clip_id in own.loc[own["lossless"], "id"]}
    rows = []
    shortened = []
    shutil.rmtree(paths.SHORTENED_LISTS.below(root), ignore_errors=True)
    for examples in sets:
        names = {item.source for item in examples.files.listed}
        others = {item.place.file for _, item in listed.values() if item.source not in names}
        found = verdicts(examples, dropped, others)
        in_place = found if lossless == dropped else verdicts(examples, lossless, others)
        for name, verdict in found.items():
            rows.append((name, verdict.keep, examples.example_of(name), verdict.reason, in_place[name].is_deletable))
        shortened += _save_lists(paths.SHORTENED_LISTS.below(root) / (min(names) if len(sets) > 1 else ""), examples, dropped)
    for clip_id in kept:
        if not any(clip_id in examples.parts for examples in sets):  # of a published layout, nothing is called deletable
            source, item = listed[clip_id]
            rows.append((relative(item.place.file, _folder(source)), True, "", "", False))
    needed = dict.fromkeys(name for name, keep, *_ in rows if keep)
    staying = {name for name, *_, is_deletable in rows if not is_deletable}
    deletable = [name for name, *_ in rows if name not in staying]
    _save_lines(paths.FILE_LIST.below(root, name="keep"), (line for lines in kept.values() for line in lines))
    _save_lines(paths.FILE_LIST.below(root, name="keep-all"), needed)
    _save_lines(paths.FILE_LIST.below(root, name="delete"), deletable)
    readable_rows = [(readable(name), *cells) for name, *cells in dict.fromkeys(rows)]
    save_csv(paths.ALL_FILES.below(root), pd.DataFrame(readable_rows, columns=ALL_FILES.names))
    answer = {"n_files_to_keep": len(needed), "n_files_to_delete": len(deletable), "kept_lists": shortened}
    return answer | _save_rows(paths.KEPT_ROWS.below(root), (listed[clip_id][1] for clip_id in own["id"]), dropped)


def _save_rows(path: Path, items: Iterable[Item], dropped: Mapping[str, str]) -> dict[str, int]:
    """Save the numbers of the kept rows of each array or TIFF stack, and count the dropped ones."""
    rows: dict[str, list[int]] = {}
    n_dropped = 0
    for item in items:
        name = array_name(item.name)
        if name != item.name and parse_part(item.place.part)[0] in (ARRAY, PAGE):
            kept = rows.setdefault(name, [])
            if item.clip_id in dropped:
                n_dropped += 1
            else:
                kept.append(int(item.name.rpartition("#")[2]))
    if rows:
        _save_bytes(path, json.dumps({name: sorted(kept) for name, kept in rows.items()}).encode())
    else:
        path.unlink(missing_ok=True)
    return {"n_rows_to_drop": n_dropped}


def _folder(source: dict) -> Path:
    path = folder_of(Path(source["path"]))
    return path if path.is_dir() else path.parent


def _footage_lines(source: dict, item: Item) -> list[str]:
    folder = _folder(source)
    return [relative(file, folder) for file in loose_files(item)] or [item.name]


def _save_lines(path: Path, names: Iterable[str]) -> None:
    # A line break in a name would let the list name another file.
    lines = (json.dumps(name) if "\n" in name or "\r" in name else name for name in dict.fromkeys(names))
    _save_bytes(path, os.fsencode("".join(f"{line}\n" for line in lines)))


def _save_bytes(path: Path, content: bytes) -> None:
    write_atomic(path, lambda file: file.write(content))


def _save_lists(folder: Path, examples: Examples, dropped: Mapping[str, str]) -> list[str]:
    """Save the lists that name dropped items without those rows, and return their names. A loader fails on a deleted file."""
    every = set(examples.parts)
    kept = every - dropped.keys()
    saved = []
    for name, listed in examples.lists.items():
        gone = examples.rows_about(name, every) - examples.rows_about(name, kept)
        if gone and not examples.files.places[name].part:
            path = folder.joinpath(*(legal_name(part) for part in name.split("/") if part != ".."))
            _save_bytes(path, listed.table.only(set(range(len(listed.mentions))) - gone, {}))
            saved.append(readable(name))
    return saved

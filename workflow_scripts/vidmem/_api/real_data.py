"""Store the training or held-out data of a call, and find out whether a loader would give a training more than that.

Special cases:
    * A second read tries only some items, so it may miss a random window in a few items of a large data set.
    * A generator of pixels cannot be read again, so nothing shows that it is whole. One of paths names whole files.
"""

from __future__ import annotations

import io
import os
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, redirect_stderr
from itertools import islice
from pathlib import Path
from typing import Any

from .._config.coverage import LOADER_DOUBT
from .._inputs.setup.given_paths import is_dataset
from .array_files import needing_room
from .inputs import Stored, keys_of_items, many_items, stored_items
from .loaders import READ_AGAIN, Reading, is_loaded, reading_of
from .python_objects import is_path
from .random_states import keeping_random_states, random_states
from .same_view import View, is_same_view, likeness, view_of
from .stream_end import StreamItems, identity_of

OTHER_PIXELS = "it gives other frames, regions or items each time"
READ_ONCE = "it is an iterator, so no second read can show whether it draws at random"


def real_items(value: Any, folder: Path, is_searched: bool = False) -> dict[str, Any]:
    """Keys of the training or held-out data: what many_items takes, or a list of files, segments or episodes.

    The global random generators stay as they are.

    Args:
        is_searched: whether an answer rests on having all of it. If that cannot be shown, the key LOADER_DOUBT says why.

    Raises:
        VidmemError: a loader is endless.
    """
    if is_path(value) and is_dataset(Path(value)):
        return {"path": os.path.abspath(value)}
    if not is_loaded(value):
        return many_items(value, folder)
    with keeping_random_states(), needing_room():
        return _loaded_items(reading_of(value, folder.name), folder, is_searched)


def _loaded_items(reading: Reading, folder: Path, is_searched: bool) -> dict[str, Any]:
    folder.mkdir()
    states = random_states()

    def is_random(so_far: StreamItems) -> bool:
        if reading.again is None:
            return random_states() != states
        with _read_again(reading, folder) as again:
            return any(identity_of(item.file, scratch) not in so_far.distinct for item, scratch in again)

    items = StreamItems(reading, folder, is_random)
    files = {}
    for item in stored_items(reading.whole, folder):
        items.add(item.file)
        files[item.position, item.number] = item.file
    items.restore_repeats()
    keys = keys_of_items([*files.values()], folder)
    if is_searched and (doubt := reading.doubt or _doubt_at_second_read(reading, folder, files, items)):
        keys[LOADER_DOUBT] = doubt
    return keys


@contextmanager
def _read_again(reading: Reading, folder: Path) -> Iterator[Iterator[tuple[Stored, Path]]]:
    """The items of a second read, each with the folder that holds it for the block. The first read gave their notices."""
    with (
        tempfile.TemporaryDirectory(dir=folder.parent, ignore_cleanup_errors=True) as scratch,
        redirect_stderr(io.StringIO()),
    ):
        (own := Path(scratch, folder.name)).mkdir()
        with closing(stored_items(reading.again, own)) as items:
            yield ((item, own) for item in islice(items, READ_AGAIN if reading.positions is None else None))


def _doubt_at_second_read(
    reading: Reading, folder: Path, files: Mapping[tuple[int, int | None], Path], items: StreamItems
) -> str:
    """Why a second read does not show that the first had everything; '' if it does. `files` are those of the first read."""
    if_read_once = READ_ONCE if any(file.parent == folder for file in files.values()) else ""
    if reading.again is None:
        return if_read_once
    n_read = 0
    moved = []
    with _read_again(reading, folder) as again:
        for item, scratch in again:
            n_read += 1
            if identity_of(item.file, scratch) in items.distinct:
                continue
            if item.file.parent != scratch or (view := view_of(item.file)) is None:
                return OTHER_PIXELS
            position = item.position if reading.positions is None else reading.positions[item.position]
            first = files.get((position, item.number))
            if first and first.parent == folder and (first_view := view_of(first)) and is_same_view(view, first_view):
                continue
            if reading.positions is not None:
                return OTHER_PIXELS
            moved.append(view)
    if not n_read:  # it wraps an iterator
        return if_read_once
    return "" if _were_all_read(moved, items, folder) else OTHER_PIXELS


def _were_all_read(views: Sequence[View], items: StreamItems, folder: Path) -> bool:
    """Whether each of some views is that of the stored item that it resembles most. A stream may have shuffled them."""
    nearest: list[tuple[float, View | None]] = [(-1.0, None)] * len(views)
    for file in items.distinct.values() if views else ():
        if file.parent == folder and (stored := view_of(file)):
            scored = ((likeness(view, stored), stored) for view in views)
            nearest = [max(pair, key=lambda one: one[0]) for pair in zip(nearest, scored)]
    return all(stored is not None and is_same_view(view, stored) for view, (_, stored) in zip(views, nearest))

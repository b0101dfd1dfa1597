"""The files in which a run keeps listed items, so that a long list is parsed once. Standard library only."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import tempfile
import time
from collections.abc import Collection, Iterator, Sequence
from operator import attrgetter
from pathlib import Path
from typing import NamedTuple

from ..._base.code_digest import digest_packages
from ..._base.identity import hash_text
from ..._base.machine.faults import suppress_file_faults
from ..._base.plugins import LAYOUT_GROUP, digest_plugin
from ..._base.reasons import Reason, restored, storable
from ..datasets.items.item import Item, Place
from ..datasets.items.places import Episode, Row
from ..datasets.layouts import LAYOUTS
from ..video.files import state_of
from .folders.episode_lists import folder_of
from .folders.named_files import walk_source

KEPT_LISTS = "VIDMEM_KEPT_LISTS"
"""Variable by which a run tells its processes where it keeps the items of long lists."""
READERS = ("_base", "_inputs/datasets", "_inputs/listing", "_inputs/video")
"""Packages whose code makes a listing."""
MAKING = "making-"
"""Prefix of a folder in which a process writes a listing."""
FORGOTTEN_S = 24 * 3600
"""Age from which such a folder is that of a process that was killed."""
_FIELDS = attrgetter(*Item.__slots__)


class Line(NamedTuple):
    """An item with its position in the listing, and with the number of its source."""

    position: int
    source: int
    item: Item

    def text(self) -> str:
        """One line of JSON, whose first text is the clip id."""
        fields = _FIELDS(self.item)
        if isinstance(self.item.problem, Reason) or isinstance(self.item.noticed, Reason):  # rare, and lists have millions
            fields = storable(fields)
        return f"{json.dumps([self.position, self.source, *fields])}\n"


def read_lines(path: Path, clip_ids: Collection[str] | None = None) -> Iterator[Line]:
    """Yield the lines of a file: all, or those of some clip ids. The others are not parsed."""
    written_ids = None if clip_ids is None else {json.dumps(clip_id)[1:-1] for clip_id in clip_ids}
    with open(path, encoding="utf-8") as file:
        for text in file:
            if written_ids is None or text.split('"', 2)[1] in written_ids:
                position, source, *values = json.loads(text)
                yield Line(position, source, _item(values))


def folder_of_run() -> Path | None:
    """The folder of the listings of the run that this process belongs to; None outside a run."""
    return Path(os.environ[KEPT_LISTS]) if KEPT_LISTS in os.environ else None


def digest_lists(sources: Sequence[dict]) -> str:
    """Digest of what a listing depends on: the sources' keys, the status of their lists, and the code that reads them.

    A list that was only touched is read once more. It gives the same items, so nothing else is repeated.

    Raises:
        VidmemError: a folder of lists has none.
    """
    from ..datasets.formats.published_layouts import LISTS, list_parts

    states = [json.dumps(list(sources), sort_keys=True), digest_packages(*READERS)]
    states += [digest_plugin(LAYOUT_GROUP, source["kind"]) for source in sources]
    for source in (source for source in sources if not source.get("repository")):  # the others have a pin
        path, layout = Path(source["path"]), LAYOUTS[source["kind"]]
        files = (
            list_parts(source, LISTS)
            if layout.columns
            else [entry.path for entry in walk_source(source | {"path": folder_of(path)})]
        )
        beside = layout.beside(path) if layout.beside else None
        for file in (path, *files, *([beside] if beside else [])):
            with suppress_file_faults(OSError, ValueError):
                states.append(f"{os.fsencode(file)!r} {state_of(Path(file))}")
    return hash_text(*states)[:12]


@contextlib.contextmanager
def drafting(folder: Path) -> Iterator[Path]:
    """A new folder beside that of a listing. It is deleted at the end of the block, unless it has been published."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=MAKING, dir=folder.parent, ignore_cleanup_errors=True) as draft:
        yield Path(draft)


def publish(draft: Path, folder: Path) -> None:
    """Give a finished listing its name, unless another process was faster. Older listings beside it are deleted."""
    for other in folder.parent.iterdir():
        with contextlib.suppress(FileNotFoundError):  # its process has just ended
            if not other.name.startswith(MAKING) or time.time() - other.stat().st_mtime > FORGOTTEN_S:
                if other != folder:
                    shutil.rmtree(other, ignore_errors=True)
    with contextlib.suppress(OSError):  # it is there
        draft.rename(folder)


def _item(values: list) -> Item:
    """The item of a line; JSON knows no tuples."""
    about = dict(zip(Item.__slots__, values, strict=True))
    about |= {"place": Place(*about["place"]), "others": tuple(Place(*place) for place in about["others"])}
    about["crop"] = about["crop"] and tuple(about["crop"])
    about["expect"] = tuple(map(tuple, about["expect"]))
    about |= {name: tuple(about[name]) for name in ("window", "endings", "read_as")}
    about["problem"] = restored(about["problem"])
    about["noticed"] = restored(about["noticed"])
    about["row"] = about["row"] and Row(*about["row"])
    about["episode"] = about["episode"] and Episode(*about["episode"])
    return Item(**about)

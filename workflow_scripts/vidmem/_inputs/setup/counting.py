"""Count the items of a corpus, for its shards, the requests of its jobs, the estimate and the preflight.

A long list is judged by its first items and its bytes, and a folder by the names of its files. That takes milliseconds for a
small corpus, and seconds for ten million rows. A caller with more time states up to which size a source is listed instead.
"""

from __future__ import annotations

import json
import os
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from statistics import fmean
from typing import NamedTuple

from ..._base.identity import hash_text
from ..._base.lists.list_files import open_list
from ..._base.machine.faults import raise_if_machine_fault
from ..._base.run_marks import is_run
from ..._config.schema import Config
from ...errors import VidmemError
from ..datasets.formats.published_layouts import LISTS, list_parts
from ..datasets.items.guesses import spread
from ..datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Item, make_item
from ..datasets.layouts import LAYOUTS, is_still
from ..listing.corpus import listed_items, spread_item
from ..listing.folders.tree import is_packed
from ..listing.fraction import is_partial
from ..listing.listing_files import Line, digest_lists, drafting, folder_of_run, publish, read_lines
from ..listing.repeated_captions import most_items

FIRST_ITEMS = 1000
"""Items of a list that stand for all. A shorter list is counted exactly."""
LISTED_ITEMS = 100_000
"""Items of a source up to which the estimate and the preflight list it. Only so many ids and captions are remembered."""
KEPT_ITEMS = 10_000
"""Items from which a listing takes a second, so that its count is worth keeping."""
ONE_SPLIT = ("webvid", "openvid", "laion")
"""Layouts whose rows all have the split of their source. A longer list of theirs is never read to its end."""
SAMPLED_FILES = 16
"""Files whose size, rows or header stand for all."""
SAMPLED_BLOCKS = 16
BLOCK_BYTES = 2**16
"""A list in text is read in SAMPLED_BLOCKS blocks of this size."""
SMALL_BYTES = 5 * 10**8
"""Videos and archives below this total are not opened. Loading the decoders would delay the start of a small audit."""
CIFAR_RECORD_BYTES = 3073
_ROW_PER_LINE = (".csv", ".tsv", ".txt", ".jsonl", ".ndjson")


class Group(NamedTuple):
    """Some items that count alike. Each is read as `windows` clips. Their caption is None if nobody has looked at it."""

    items: float
    split: str
    is_still: bool
    windows: int = 1
    copies: int = 1
    caption: str | None = None


class Count(NamedTuple):
    """The items of some sources, without those that a list itself rules out, such as failed downloads.

    Attributes:
        examples: some of the videos.
        is_exact: whether every item was listed.
        error: why a source could not be counted.
    """

    groups: Sequence[Group] = ()
    examples: Sequence[Item] = ()
    is_exact: bool = False
    error: VidmemError | None = None

    @property
    def items(self) -> float:
        return sum(group.items for group in self.groups)

    @property
    def videos(self) -> float:
        return sum(group.items for group in self.groups if not group.is_still)

    def times(self, factor: float) -> Count:
        return Count([group._replace(items=group.items * factor) for group in self.groups], self.examples)


def count_corpus(config: Config, name: str, exact_up_to: float = 0) -> Count:
    """Count a corpus, and list its sources of at most `exact_up_to` items. If one fails, the section `estimate` stands in."""
    counts = []
    errors = []
    for source in config["corpora"][name]["sources"]:
        try:
            counts.append(_count_source(source, exact_up_to))
        except (VidmemError, OSError, ValueError) as error:
            raise_if_machine_fault(error)
            errors.append(error if isinstance(error, VidmemError) else VidmemError("a readable source", error, source["path"]))
    if errors and name in config["estimate"]["clips"]:
        return Count(_stated_groups(config, name), error=errors[0])
    largest = max(counts, key=lambda count: count.videos, default=Count())
    is_exact = not errors and all(count.is_exact for count in counts)
    return Count([group for count in counts for group in count.groups], largest.examples, is_exact, next(iter(errors), None))


def _stated_groups(config: Config, name: str) -> list[Group]:
    sources = config["corpora"][name]["sources"]
    items = config["estimate"]["clips"][name]
    heldout = min(items, config["estimate"].get("heldout", {}).get(name, 0))
    if config["corpora"][name]["frames"] > 1:
        training = Group(items - heldout, "member", False, max(source.get("windows", 1) for source in sources))
    else:
        training = Group(items - heldout, "image" if any(source["split"] == "image" for source in sources) else "member", True)
    return [training, Group(heldout, "heldout", training.is_still)]


def count_listed(items: Iterable[Item], windows: int = 1) -> Count:
    """The exact count of some items. One that is listed twice counts once."""
    alike = Counter[tuple[str, bool, int, int, str]]()
    seen = set[str]()
    videos = list[Item]()
    for item in items:
        if item.problem or item.clip_id in seen:
            continue
        caption = item.caption.strip()
        if len(seen) < LISTED_ITEMS:
            seen.add(item.clip_id)
        else:
            caption = caption[:1]
        is_image = is_still(item)
        alike[item.split, is_image, len(spread_item(item, windows)), item.copies, caption] += 1
        if not is_image and len(videos) < FIRST_ITEMS:
            videos.append(item)
    return Count([Group(number, *traits) for traits, number in alike.items()], videos, is_exact=True)


def _count_source(source: Config, exact_up_to: float) -> Count:
    """Count what is read of a source. Unless it is listed, a part by repeated captions gets its largest size."""
    if source.get("repository"):
        from ..listing.hub_datasets import located

        source = located(source)
    count, rows = _count_cheaply(source)
    if "repeated_captions" in source:
        rows = min(rows, most_items(source))
        count = count.times(min(1, rows / max(1, count.items)))
    elif is_partial(source):
        count = count.times(source["fraction"])
    elif count.is_exact and rows:
        return count
    elif source["kind"] in ONE_SPLIT and count.items:
        exact_up_to = min(exact_up_to, LISTED_ITEMS)
    return count_listed(listed_items(source), source.get("windows", 1)) if exact_up_to and rows <= exact_up_to else count


def _count_cheaply(source: Config) -> tuple[Count, float]:
    """The count of a whole source, and about how many rows or files a listing of it would read."""
    layout = LAYOUTS[source["kind"]]
    windows = source.get("windows", 1)
    if source["kind"] in ("folder", "images", "ucf101") and (count := count_by_names(source)):
        return count, count.items
    if not (layout.columns or layout.container or source["kind"] == "list"):
        count = _count_once(source)
        return count, count.items
    first, is_whole = _first_items(
        layout.items(source), in_whole_files=bool(layout.container) and source["kind"] not in ("parquet", "cifar10")
    )
    count = count_listed(first, windows)
    if is_whole:
        return count, len(first)
    rows = max(len(first), _count_items(source, first))
    return count.times(rows / len(first)), rows


def _count_once(source: Config) -> Count:
    """The exact count of a source that cannot be sampled. A run keeps a large one for its other processes and later starts."""
    lists = folder_of_run()
    home = lists / f"count.{hash_text(json.dumps(source, sort_keys=True))[:12]}" if lists else None
    if home and home.is_dir():
        with suppress(FileNotFoundError):
            kept = home / digest_lists([source])
            groups = [Group(*fields) for fields in json.loads((kept / "groups.json").read_text(encoding="utf-8"))]
            return Count(groups, [line.item for line in read_lines(kept / "examples.jsonl")], is_exact=True)
    count = count_listed(LAYOUTS[source["kind"]].items(source), source.get("windows", 1))
    if home and count.items > KEPT_ITEMS:
        kept = home / digest_lists([source])
        with suppress(OSError), drafting(kept) as draft:  # only time is lost
            (draft / "groups.json").write_text(json.dumps(count.groups), encoding="utf-8")
            (draft / "examples.jsonl").write_text("".join(Line(0, 0, item).text() for item in count.examples), encoding="utf-8")
            publish(draft, kept)
    return count


def _first_items(items: Iterable[Item], in_whole_files: bool) -> tuple[list[Item], bool]:
    """The beginning of a listing with FIRST_ITEMS usable items, and whether that is all of it."""
    first = list[Item]()
    usable = 0
    for item in items:
        has_enough = usable >= FIRST_ITEMS or len(first) >= LISTED_ITEMS
        if has_enough and not (in_whole_files and item.place.file == first[-1].place.file):
            return first, False
        first.append(item)
        usable += not item.problem
    return first, True


def _count_items(source: Config, first: Sequence[Item]) -> float:
    """The number of items of a source that has more than the first ones."""
    layout = LAYOUTS[source["kind"]]
    if layout.columns or not layout.container:
        return count_rows(list_parts(source, LISTS))
    files = [Path(file) for file in _files_below(source["path"]) if file.endswith(layout.container.ending)]
    if source["kind"] == "parquet":
        return count_rows(files)
    if source["kind"] == "cifar10":
        return _total_bytes(files) / CIFAR_RECORD_BYTES
    opened = {item.place.file for item in first}
    return len(first) * _total_bytes(files) / max(1, _total_bytes([Path(file) for file in opened]))


def count_by_names(source: Config) -> Count | None:
    """Count a whole folder by the endings of its files; None if much of it may lie in archives, arrays or other files."""
    if "only" in source or not os.path.isdir(source["path"]):
        return None
    videos, others = list[str](), list[str]()
    images = 0
    for file in _files_below(source["path"]):
        ending = os.path.splitext(file)[1].lower()
        if ending in IMAGE_SUFFIXES:
            images += 1
        elif ending in VIDEO_SUFFIXES:
            videos.append(file)
        elif ending not in (".txt", ".json"):
            others.append(file)
    items = len(videos) + images
    packed = [file for file in others if is_packed(file)]
    if items < FIRST_ITEMS and (not items or packed or sampled_bytes(others, len(others)) > SMALL_BYTES):
        return None
    if sampled_bytes(packed, len(packed)) > items * CIFAR_RECORD_BYTES:  # they could hold more tiny images than lie loose
        return None
    groups = [Group(len(videos), source["split"], False, source.get("windows", 1)), Group(images, source["split"], True)]
    return Count(groups, [make_item(source, "example", file) for file in spread(videos, SAMPLED_FILES)])


def _files_below(path: str) -> Iterator[str]:
    """Yield the files below a folder, or the path itself if it is a file. Unlike walk_folder, it looks at names only."""
    if os.path.isfile(path):
        yield path
    entered = set()
    for folder, folders, files in os.walk(path, followlinks=True):
        if (real := os.path.realpath(folder)) in entered or is_run(Path(folder), [*folders, *files]):
            folders.clear()
            continue
        entered.add(real)
        folders[:] = sorted(name for name in folders if not name.startswith("."))
        yield from (os.path.join(folder, name) for name in sorted(files) if not name.startswith("."))


def count_rows(lists: Sequence[Path]) -> float:
    """About how many rows some lists have together. The rows per byte of a few stand for all.

    Raises:
        VidmemError, OSError, ValueError: one of these few cannot be read.
    """
    sampled = spread(lists, SAMPLED_FILES)
    return sum(map(_rows_of, sampled)) * _total_bytes(lists) / max(1, _total_bytes(sampled))


def _rows_of(path: Path) -> float:
    if not path.is_file():  # a pipe would never end
        raise FileNotFoundError(path)
    ending = path.suffix.lower()
    if ending == ".parquet":
        from pyarrow import parquet

        return parquet.read_metadata(path).num_rows
    if ending not in _ROW_PER_LINE:
        columns, rows = open_list(path)
        return sum(1 for _ in rows(columns[:1]))
    size = path.stat().st_size
    blocks = []
    with path.open("rb") as file:
        step = max(BLOCK_BYTES, size // SAMPLED_BLOCKS)
        for start in range((step - BLOCK_BYTES) // 2, size, step):  # the middle of each stretch
            file.seek(start)
            blocks.append(file.read(BLOCK_BYTES))
    text = b"".join(blocks)
    header = ending in (".csv", ".tsv")
    return max(0, text.count(b"\n") * size / max(1, len(text)) - header)


def _total_bytes(files: Sequence[Path]) -> int:
    return sum(file.stat().st_size for file in files)


def sampled_bytes(examples: Sequence[str], count: float) -> float:
    """The bytes of `count` files that are like some examples."""
    sizes = [os.path.getsize(file) for file in spread(examples, SAMPLED_FILES) if os.path.isfile(file)]
    return count * fmean(sizes) if sizes else 0

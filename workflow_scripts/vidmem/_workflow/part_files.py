"""`vidmem part`: the files that an audit reads, so that a user need obtain no others."""

from __future__ import annotations

import codecs
import csv
from collections import Counter
from collections.abc import Mapping
from pathlib import Path

from .._base.formula_text import guard_text
from .._base.store import save_text, writing
from .._inputs.datasets.items.item import Item, has_file, readable
from .._inputs.datasets.layouts import LAYOUTS, is_still
from .._inputs.listing.corpus import listed_items
from .._inputs.listing.fraction import count_left_out, is_partial
from .._inputs.listing.hub_datasets import located
from .._inputs.video.reader import lengths_of
from .._records.outputs.tools import PART
from .._run import paths
from .._run.opened import OpenRun

COLUMNS = tuple(PART.names)


def part(run: OpenRun) -> None:
    """The stage that lists the files of all corpora that the audit reads."""
    save_part_files(run.parameters["corpora"], Path(run.audit.root))


def save_part_files(corpora: Mapping[str, dict], folder: Path) -> None:
    """Write part.csv with a row for each item that is read, and part.txt with the counts of each source.

    Raises:
        VidmemError: a list is missing or wrong.
    """
    table = paths.PART.below(folder, ending="csv")
    text = paths.PART.below(folder, ending="txt")
    for earlier in (table, text):  # a failure must not leave the answer on another part
        earlier.unlink(missing_ok=True)
    lines = []
    with writing(table) as file:
        writer = csv.writer(codecs.getwriter("utf-8")(file))
        writer.writerow(COLUMNS)
        for name, corpus in corpora.items():
            for source in map(located, corpus["sources"]):
                present = Counter[bool]()
                captions = Counter[str]()
                for item in listed_items(source):
                    is_present = _is_present(item)
                    if "repeated_captions" in source:  # so few files can be opened
                        is_present = is_present and not _is_failed_download(item)
                        captions[item.caption.strip()] += is_present
                    present[is_present] += 1
                    texts = (name, item.source, item.split, item.name, readable(item.path), item.url)
                    writer.writerow([*map(guard_text, texts), is_present])
                lines.append(f"{name}/{source['name']}: {_counts(source, present)}{_caption_counts(captions)}\n")
    save_text(text, "".join(lines))


def _is_present(item: Item) -> bool:
    layout = LAYOUTS[item.kind]
    if layout.container and item.problem:  # its archive is there, but has no footage for it
        return False
    return layout.recorded or has_file(item)


def _is_failed_download(item: Item) -> bool:
    """Whether an item's file is no video, such as the error page of a dead link."""
    if is_still(item) or item.place.part:
        return False
    return not any(any(lengths_of(Path(place.file))) for place in item.places)


def _caption_counts(videos: Counter[str]) -> str:
    """How many captions can give a prompt with a video, from the number of the present videos of each."""
    return f" Captions with a video here: {len(+videos):,} of the {len(videos):,} most repeated." if videos else ""


def _counts(source: dict, present: Counter[bool]) -> str:
    listed = present.total() + (count_left_out(source).total() if is_partial(source) else 0)
    return f"the audit reads {present.total():,} of {listed:,} items. Here: {present[True]:,}. Missing: {present[False]:,}."

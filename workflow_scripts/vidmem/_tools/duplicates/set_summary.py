"""What the answers of `vidmem duplicates` and `vidmem split` say of examples, and of the files around the footage."""

from __future__ import annotations

import posixpath
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from typing import Any

import pandas as pd

from ..._base.text import on_one_line, some
from ..._inputs.datasets.items.item import readable
from ..._inputs.listing.examples.assembly import Examples
from .answer import EXAMPLES, examples

CHANGES = {
    "not_placed": "NOT PLACED, or no longer compared:",
    "warnings": "CHECK these files before you train:",
    "removed": "Removed from the earlier split, where nobody had changed them:",
    "links_replaced": "Links that are copies now, so that no tool writes into the source:",
    "edited": "Edited in the split, and so left as they are:",
}
"""Key of split.json with a list of lines -> its title in the summary."""


def recognized(sets: Iterable[Examples], without: Set[str] = frozenset()) -> dict[str, Any]:
    """The key `examples` of duplicates.json: their number, and counts of their parts, sidecars and labels.

    Args:
        without: clip ids of the items that do not count.
    """
    counts = {key: Counter[str]() for key in ("parts", "sidecars", "labels", "set_aside")}
    lists: list[str] = []
    total = 0
    for own in sets:
        parts = [part for one, part in own.parts.items() if own.files.items[one].split != "heldout" and one not in without]
        roles = defaultdict[tuple[str, str], list[str]](list)
        for part in parts:
            if not part.set_aside:
                roles[part.example, part.label].append(part.role)
        total += len(roles)
        counts["parts"].update(" + ".join(sorted(names)) for names in roles.values() if len(names) > 1)
        counts["sidecars"].update(own.kind_of(name) for name, clip_ids in own.owners.items() if clip_ids - without)
        counts["labels"].update(label for _, label in roles if label)
        counts["set_aside"].update(part.set_aside for part in parts if part.set_aside)
        lists += map(readable, own.lists)
    return {"count": total, "lists": sorted(lists)} | {key: dict(own.most_common()) for key, own in counts.items()}


def example_lines(found: Mapping[str, Any]) -> list[str]:
    """The lines of a summary for what was `recognized`; none for a set of bare files."""
    titles = {"parts": "made of", "sidecars": "with", "labels": "classes", "set_aside": "never dropped or held out"}
    entries = {title: [f"{name} ({count:,})" for name, count in found[key].items()] for key, title in titles.items()}
    entries["listed in"] = found["lists"]
    lines = []
    for title, own in entries.items():
        more = f", and {len(own) - EXAMPLES:,} more" if len(own) > EXAMPLES else ""
        if own:
            lines.append(f"  {title}: {', '.join(on_one_line(entry, 80) for entry in own[:EXAMPLES])}{more}")
    return [f"Read as {some(found['count'], 'example')}; each is kept or dropped whole:", *lines] if lines else []


def possible_pairs(items: pd.DataFrame) -> Iterator[str]:
    """A warning if most duplicates in the table of duplicates.csv are dropped for their namesakes in one other folder."""
    dropped = items[~items["keep"] & ~items["leak"]]
    counts = Counter[frozenset[str]]()
    for names in zip(dropped["file"], dropped["group"]):
        folders = frozenset(map(posixpath.dirname, names))
        stems = {posixpath.splitext(posixpath.basename(name))[0] for name in names}
        if len(folders) == 2 and len(stems) == 1:
            counts[folders] += 1
    for folders, count in counts.most_common(1):
        if count > max(1, len(dropped) / 2):
            named = " and ".join(f"{on_one_line(folder or '.', 50)}/" for folder in sorted(folders))
            yield f"CHECK: {count:,} duplicates have equal names in {named}. They may be the inputs and targets of a model."
            yield "  If so, list the pairs in a metadata.csv with the columns file_name and input_file_name, and run again."


def change_lines(answer: Mapping[str, Any]) -> Iterator[str]:
    """The lines of a split's summary for its CHANGES, and for the other files that are on no side."""
    for key, title in CHANGES.items():
        if answer[key]:
            yield title
            yield from examples([on_one_line(line, 160) for line in answer[key]])
    if count := answer["n_other_files_left_out"]:
        yield f"On no side: {some(count, 'further file')}. split-files.csv has the reason for each."

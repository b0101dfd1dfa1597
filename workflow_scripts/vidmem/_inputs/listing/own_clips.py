"""Clips that a user names on the command line, read as a corpus reads its own."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import numpy as np

from ...errors import USABLE, VidmemError
from ..datasets.items.item import Item
from ..datasets.reading import read_clips
from .corpus import list_source, mark_repeats

KINDS = {".csv": "list", ".tsv": "list", ".json": "list", ".jsonl": "list", ".xlsx": "list", 
         ".parquet": "parquet", ".tar": "webdataset"}  # fmt: skip
"""Ending of a list, or of a file that holds clips -> kind of source. Everything else is a folder."""


def own_clips(
    path: Path, corpus: Mapping[str, Any], left_out: Counter[str] | None = None
) -> Iterator[tuple[dict[str, Any], np.ndarray]]:
    """Read the clips of a folder, a list, or a file that holds many, at the size and the rate of a corpus's held-out clips.

    Args:
        path: folder or file.
        corpus: entry of the corpus in the configuration.
        left_out: gets the reasons of clips that cannot be read, and how many there are of each.

    Yields:
        Row of the clip table, and frames uint8 [T, H, W, 3].

    Raises:
        VidmemError: nothing is there.
    """
    like = next((source for source in corpus["sources"] if source["split"] == "heldout"), corpus["sources"][0])
    source = own_source(path, like["fps"], like["fit"]) | ({"sequences": "never"} if corpus["frames"] == 1 else {})
    reasons = Counter[str]() if left_out is None else left_out
    for row, frames in read_clips(dict(corpus), "own", mark_repeats([(source, item) for item in list_source(source)])):
        if row["status"] in USABLE:
            yield row, frames
        else:
            reasons[row["reason"] or row["status"]] += 1


def listed_clips(path: Path, levels: Any = "auto") -> list[Item]:
    """What might be a clip in a folder or a list. No clip is read.

    Raises:
        VidmemError: there is nothing.
    """
    items = list(list_source(own_source(path, 8, "crop") | {"levels": levels}))
    if not items:
        raise VidmemError("a folder or a list of clips", "no clips", str(path))
    return items


def own_source(path: Path, fps: float, fit: str) -> dict[str, Any]:
    """A folder or a list as a source of the configuration. Raises VidmemError if it is not there."""
    if not path.exists():
        raise VidmemError("a folder or a list of clips", str(path), "the command line")
    return {"name": "own", "kind": KINDS.get(path.suffix.lower(), "folder"), "path": str(path), "split": "heldout",
              "captions": "sidecar", "windows": 1, "fps": fps, "fit": fit}  # fmt: skip

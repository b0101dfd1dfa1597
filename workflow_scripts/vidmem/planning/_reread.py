"""Whether files that a finished shard could not read can be read now, with another decoder or a newer vidmem.

Only the failed files are tried. Most are damaged and fail again. Then their shard stays, with all that was computed from it.
"""

from __future__ import annotations

import importlib.metadata
import importlib.util
import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..corpus.item import Item
    from ..corpus.reading import Wanted

DECODERS = {"av": "av", "PIL": "pillow", "pillow_heif": "pillow-heif", "cv2": "opencv-python-headless"}
"""Module that decodes or resizes footage -> its distribution."""
MISFILED = ("AttributeError:", "TypeError:", "NameError:")
"""Beginnings of the reasons of internal errors that releases stored as 'undecodable'."""

Failures = Mapping[str, tuple[str, str]]
"""Clip id -> status and reason of its row."""


def decoder_state() -> str:
    """Versions of the installed decoders, and when they were installed: another build may have other codecs."""
    known = []
    for module, distribution in DECODERS.items():
        with suppress(importlib.metadata.PackageNotFoundError):
            known.append(f"{distribution} {importlib.metadata.version(distribution)}")
        if (spec := importlib.util.find_spec(module)) and spec.origin:
            known.append(str(os.stat(spec.origin).st_mtime_ns))
    return " ".join(known)


def failures_of(table: str) -> Failures:
    """Rows of a clip table whose failure may be that of the decoder or of our reader.

    Raises:
        VidmemError: the table is damaged.
    """
    from ..base.store import load_table

    clips = load_table(table, ["clip_id", "status", "reason"])
    failed = clips[clips["status"].isin(["undecodable", "failed"])]
    return dict(zip(failed["clip_id"], zip(failed["status"], failed["reason"])))


def corpus_files(corpus: dict, work: Iterable[tuple[dict, Item]]) -> Iterator[tuple[Item, Wanted]]:
    """Items of a shard of a corpus, each with what is read of it."""
    from ..corpus.reading import wanted_of

    return ((item, wanted_of(corpus, source)) for source, item in work)


def sample_files(name: str, model: dict) -> list[tuple[Item, Wanted]]:
    """Items of a model whose samples were generated elsewhere, each with what is read of it."""
    from ..generation.made_clips import _wanted
    from ..generation.supplied_clips import list_made

    wanted = _wanted(model)
    return [(made.item, wanted) for made in list_made(name, model)]


def is_read_otherwise(failures: Failures, files: Iterable[tuple[Item, Wanted]]) -> bool:
    """Whether one of the failed clips gets another status now. A file that has vanished changes nothing."""
    from ..corpus._internal_errors import INTERNAL
    from ..corpus.reading import read_items

    for item, wanted in files:
        status, reason = failures.get(item.clip_id, ("", ""))
        if not item.problem and (status == "undecodable" or reason.startswith(INTERNAL)):
            (now,) = read_items([item], wanted)
            corrected = reason.startswith(MISFILED) and now.reason != reason
            if now.status not in ("missing", "gone") and (now.status != status or corrected):
                return True
    return False

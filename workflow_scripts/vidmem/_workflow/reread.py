"""Whether files that a finished shard could not read are read otherwise now.

Only these files are tried. Most are damaged and fail again. Then their shard stays, with all that was computed from it.

Special cases:
    * After an update of vidmem, a corpus of over 200,000 items tries 20 undecodable files again for each cause of failure.
      It tries the others only if one of these can be read.
    * Failed files are tried again when vidmem's reader, PyAV, Pillow, OpenCV or tifffile has changed, unless you add
      `--rerun-triggers mtime`.
    * If a file gets a new status, its shard's descriptors, the searches and the inversions are computed again. Prompts and
      samples are kept, except the samples of a model with `first_frame`, or with a `prompts.rank` of `curated` or
      `duplicates`. The run asks for `--forcerun` before it replaces samples or inversions.
"""

from __future__ import annotations

import importlib.metadata
import importlib.util
import os
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from .._base.file_faults import file_fault
from .._base.folder_walk import walk_folder
from .._base.machine.faults import suppress_file_faults
from .._base.reasons import REASON_COLUMNS, Code, code_of, reasons_in
from ..errors import ClipError

if TYPE_CHECKING:
    from .._inputs.datasets.items.item import Item
    from .._inputs.datasets.reading import Wanted

DECODERS = {"av": "av", "PIL": "pillow", "pillow_heif": "pillow-heif", "cv2": "opencv-python-headless", "tifffile": "tifffile"}
"""Module that decodes or resizes footage -> its distribution."""


TRIED_PER_CAUSE = 20
"""Files of a large corpus that are tried again for each cause of failure. If all of them fail again, the others are left."""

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


@cache
def last_change(path: str | None) -> int:
    """Latest ctime in nanoseconds of the files in a folder, when this process first asked; 0 for any other path."""
    files = (entry.path for entry in walk_folder(Path(path))) if path and os.path.isdir(path) else ()
    return max((file.stat().st_ctime_ns for file in files if not file_fault(file)), default=0)


def is_replaced(table: str) -> bool:
    """Whether a video that was searched whole has another fingerprint now. Only files with a later ctime are opened."""
    from .._base.store import load_table
    from .._inputs.datasets.items.places import files_of
    from .._inputs.datasets.recording import Recording

    for video in filter(None, map(Recording.of_provenance, load_table(table).get("provenance", ()))):
        with suppress_file_faults(OSError, ClipError):  # a file that is gone changes the digest of its shard
            if max(map(os.path.getctime, files_of(video.file, video.part))) > os.path.getmtime(table):
                if video.fingerprint_of(video.content()) != video.fingerprint:
                    return True
    return False


def failures_of(table: str) -> Failures:
    """Rows of a clip table whose failure may be that of the decoder or of our reader.

    Raises:
        VidmemError: the table is damaged.
    """
    from .._base.store import load_table

    clips = load_table(table, ["clip_id", "status", *REASON_COLUMNS])
    failed = clips[clips["status"].isin(["undecodable", "failed"])]
    return dict(zip(failed["clip_id"], zip(failed["status"], reasons_in(failed))))


def sample_failures(failures: Failures, failed_again: Counter[str]) -> Failures:
    """Those failures of a shard of a large corpus that are tried again.

    Args:
        failed_again: how many files of earlier shards have failed again, by cause_of_failure.
    """
    counts = failed_again.copy()
    chosen = {}
    for clip_id, failure in failures.items():
        cause = cause_of_failure(failure)
        counts[cause] += 1
        if counts[cause] <= TRIED_PER_CAUSE:
            chosen[clip_id] = failure
    return chosen


def cause_of_failure(failure: tuple[str, str]) -> str:
    """A status and a reason, without the numbers and the quoted names that differ from file to file."""
    return re.sub(r"\d+|'[^']*'", "", " ".join(failure))


def corpus_files(corpus: dict, work: Iterable[tuple[dict, Item]]) -> Iterator[tuple[Item, Wanted]]:
    """Items of a shard of a corpus, each with what is read of it."""
    from .._inputs.datasets.reading import wanted_of

    return ((item, wanted_of(corpus, source)) for source, item in work)


def sample_files(name: str, model: dict) -> list[tuple[Item, Wanted]]:
    """Items of a model whose samples were generated elsewhere, each with what is read of it."""
    from .._inputs.listing.samples.listing import list_made
    from .._inputs.listing.samples.reading import wanted_of_model

    wanted = wanted_of_model(model)
    return [(made.item, wanted) for made in list_made(name, model)]


def is_read_otherwise(failures: Failures, files: Iterable[tuple[Item, Wanted]]) -> bool:
    """Whether one of the failed clips gets another status now. A file that has vanished changes nothing."""
    from .._inputs.datasets.reading import read_items

    for item, wanted in files:
        status, reason = failures.get(item.clip_id, ("", ""))
        if not item.problem and (status == "undecodable" or code_of(reason) is Code.INTERNAL_ERROR):
            (now,) = read_items([item], wanted)
            corrected = code_of(reason) is Code.MISFILED_ERROR and code_of(now.reason) is not Code.MISFILED_ERROR
            there = now.status not in ("missing", "gone") or code_of(now.reason) is Code.POINTER
            if there and (now.status != status or corrected):
                return True
    return False

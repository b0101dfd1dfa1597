"""Recognize a run that 0.7.0 or an earlier release began. Its results were made by methods that have been corrected since.

Such a run opens, and its samples can be audited under a new name. But no start may write into it: that would mix two methods,
or replace samples and inversions that took hours.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from .._base.json_objects import read_object, section
from .._base.machine.system import as_typed
from ..errors import VidmemError
from .verdicts import version_of

FIRST_THAT_GOES_ON = (0, 8)
"""The first release whose runs go on."""


def check_unnumbered_run(root: Path, other_name: str) -> None:
    """Check a run that states no number of its format. One of 0.8.0 has format 1.

    Args:
        other_name: how the user chooses another folder.

    Raises:
        VidmemError: an older release began the run.
    """
    if not (sign := next(_older_files(root), None)):
        return
    hint = f"nothing in it has been changed, and its results still open. For a new run, {other_name} and state all your options"
    for samples in _generated_sets(root):
        words = ["vidmem", "audit", "--training", "DATA", "--generated", str(samples), "--name", "NAME"]
        hint += f". To audit its stored samples without generating them again: {as_typed(words)}"
    got = f"one that an older version began, as {sign.relative_to(root)} shows"
    raise VidmemError("a run of vidmem 0.8.0 or later", got, str(root), hint)


def _older_files(root: Path) -> Iterator[Path]:
    """Yield the files of a run that 0.8.0 would have written otherwise. Whatever an older run has finished shows in one."""
    verdict, summary, duplicates = root / "verdict.json", root / "invmm.json", root / "duplicates.csv"
    if () < version_of(read_object(verdict)) < FIRST_THAT_GOES_ON:
        yield verdict
    if (settings := section(read_object(summary), "settings")) and "verify" not in settings:
        yield summary
    if not any(root.glob("inversions/*.sampler.json")):  # 0.8.0 writes it before the first checkpoint
        yield from root.glob("inversions/*.checkpoint")
    with suppress(OSError), open(duplicates, "rb") as file:
        if b"reason" in (header := file.readline()) and b"reason_code" not in header:
            yield duplicates
    for table in (*root.glob("data/corpus-*/*.clips.parquet"), *root.glob("data/generated-*/*.clips.parquet")):
        if _lacks_reason_codes(table):
            yield table
    for part in root.glob("data/generated-*/parts/*.json"):
        if (record := read_object(part)) and "times" not in record:
            yield part


def _lacks_reason_codes(table: Path) -> bool:
    from pyarrow import parquet

    try:
        return "reason_code" not in parquet.read_schema(table).names
    except OSError, ValueError:  # the checks of the results name a damaged table
        return False


def _generated_sets(root: Path) -> Iterator[Path]:
    """Yield the folders with the samples that the run has generated itself. Other samples are still the user's files."""
    from pyarrow import parquet

    for folder in sorted(root.glob("data/generated-*")):
        with suppress(OSError, ValueError, StopIteration):
            tables = (parquet.read_table(table, columns=["provenance"]) for table in folder.glob("*.clips.parquet"))
            if '"pipeline": ' in next(table[0][0].as_py() for table in tables if len(table)):
                yield folder

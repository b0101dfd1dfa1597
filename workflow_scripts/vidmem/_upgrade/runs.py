"""Recognize a run that 0.8.0 or an earlier release stored. Its working files lie at its top, where no job looks for them.

Such a run opens, and its samples can be audited under a new name. But no start may write into it: that would mix two methods,
or replace samples and inversions that took hours.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from .._base.json_objects import read_object
from .._base.machine.system import as_typed
from .._run import paths
from ..errors import VidmemError
from .layout import former_entries
from .verdicts import version_of

FIRST_THAT_GOES_ON = (0, 9)
"""The first release whose runs go on."""


def check_older_run(root: Path, other_name: str) -> None:
    """Check a run that does not state today's format. It may be a copy of a current run without its mark, a hidden file.

    Args:
        other_name: how the user chooses another folder.

    Raises:
        VidmemError: an older release stored the run.
    """
    if paths.SHARDING.below(root).exists() or not (sign := next(_older_files(root), None)):
        return
    hint = f"nothing in it has been changed, and its results still open. For a new run, {other_name} and state all your options"
    for samples in _generated_sets(root):
        words = ["vidmem", "audit", "--training", "DATA", "--generated", str(samples), "--name", "NAME"]
        hint += f". To audit its stored samples without generating them again: {as_typed(words)}"
    got = f"one that an older version stored, as {sign.relative_to(root)} shows"
    raise VidmemError("a run of vidmem 0.9.0 or later", got, str(root), hint)


def _older_files(root: Path) -> Iterator[Path]:
    """Yield the files of a run that 0.9.0 would have written otherwise, or elsewhere."""
    if () < version_of(read_object(verdict := root / "verdict.json")) < FIRST_THAT_GOES_ON:
        yield verdict
    yield from (root / name for name in former_entries(root))
    yield from root.glob("inversions/*.checkpoint")  # a killed inversion may have left nothing else


def _generated_sets(root: Path) -> Iterator[Path]:
    """Yield the folders with the samples that the run has generated itself. Other samples are still the user's files."""
    from pyarrow import parquet

    for folder in sorted(root.glob("data/generated-*")):
        with suppress(OSError, ValueError, StopIteration):
            tables = (parquet.read_table(table, columns=["provenance"]) for table in folder.glob("*.clips.parquet"))
            if '"pipeline": ' in next(table[0][0].as_py() for table in tables if len(table)):
                yield folder

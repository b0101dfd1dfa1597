"""Count the clips of a clip table that were to be compared, and those that could not be used, by their cause."""

from __future__ import annotations

import json
from collections.abc import Sequence
from contextlib import suppress
from itertools import groupby
from operator import itemgetter
from pathlib import Path

import pandas as pd

from .._base.clip_table import is_usable
from .._base.packed import PackedSort
from .._base.store import load_table
from .._inputs.datasets.side_rows import is_clip
from .._records.coverage import Unusable
from .._records.values import Side
from .._run import paths
from ..errors import VidmemError
from .notes import unusable_notes

LONGEST_CAUSE = 240
"""Letters of a cause. A user's list may state a reason of any length."""


def clips_to_compare(clips: pd.DataFrame) -> dict[str, int]:
    """Number of clips of one corpus by status, of those that should be compared; a clip that can be used counts as 'ok'."""
    counts = clips["status"].mask(is_usable(clips), "ok")[is_clip(clips)].value_counts().sort_index()
    return {str(status): int(count) for status, count in counts.items()}


class UnusableCounter:
    """Counts the rows that cannot be used, in the parts of a clip table.

    Reasons that differ only in their numbers, or in what was noticed besides, are one cause.
    """

    def __init__(self) -> None:
        self._n_rows = 0
        self._n_lost = 0
        self._causes = PackedSort()  # a list may state another reason for each of its rows

    def add(self, clips: pd.DataFrame) -> None:
        """Count a part."""
        self._n_rows += len(clips)
        if clips.empty or is_usable(clips).all():
            return
        lost = clips[~is_usable(clips)]
        self._n_lost += len(lost)
        reasons = lost["reason"].str.partition("; ")[0]
        causes = lost["status"] + reasons.str.replace(r"[\d.]+", "", regex=True)
        rows = sorted(zip(causes, reasons, lost["provenance"], lost["status"]))
        groups = (list(group) for _, group in groupby(rows, itemgetter(0)))
        self._causes.extend([*group[0], len(group)] for group in groups)

    def key(self) -> Unusable | None:
        """What a verdict says of these rows; None if all rows can be used."""
        if not self._n_lost:
            return None
        groups = (list(group) for _, group in groupby(self._causes, itemgetter(0)))
        # The example is the smallest one, so that it does not depend on the order of the shards.
        count, example = max(((sum(row[-1] for row in group), group[0]) for group in groups), key=itemgetter(0))
        _, reason, provenance, status, _ = example
        unusable: Unusable = {
            "n": self._n_lost,
            "of": self._n_rows,
            "status": status,
            "cause": reason[:LONGEST_CAUSE],
            "n_cause": count,
        }
        if file := json.loads(provenance).get("file"):
            unusable["file"] = file
        return unusable


def count_unusable(clips: pd.DataFrame) -> Unusable | None:
    """The key of UnusableCounter for one table."""
    unusable = UnusableCounter()
    unusable.add(clips)
    return unusable.key()


def unread_so_far(root: Path) -> list[str]:
    """For a run that ended before its verdict: a sentence on each set of clips with files that could not be read.

    Args:
        root: folder of the run's results.
    """
    told = []
    sides: dict[str, Side] = {"corpus": "training", "generated": "generated"}
    for kind, side in sides.items():
        for folder in paths.SET.find(root, set=f"{kind}-*"):
            with suppress(VidmemError):  # a damaged table is the error of the run
                if unread := _count_unread(sorted(folder.glob(paths.CLIP_TABLE(shard="*").file_name))):
                    told += [f"{folder.name}: {note.text}" for note in unusable_notes({side: unread})]
    return told


def _count_unread(tables: Sequence[Path]) -> Unusable | None:
    """As count_unusable, without skipped rows."""
    unusable = UnusableCounter()
    for table in tables:
        unusable.add(load_table(table, ["status", "reason", "provenance"]).query("status != 'skipped'"))
    return unusable.key()

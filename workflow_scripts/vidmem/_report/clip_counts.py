"""Count the clips of a clip table that were to be compared, and those that could not be used, by their cause."""

from __future__ import annotations

import json
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

import pandas as pd

from .._base.clip_table import is_usable
from .._base.store import load_table, stacked
from .._datasets.folders.folder import SIDE_FILES
from .._datasets.listing import REPEATS
from .._video.decode import FEWER, FIRST_ONLY
from ..errors import VidmemError
from .notes import unusable_notes

NO_CLIPS = (FEWER, FIRST_ONLY, REPEATS, *SIDE_FILES)
"""How the reasons of rows begin that are no clips of their own."""
LONGEST_CAUSE = 240
"""Letters of a cause. A user's list may state a reason of any length."""


def is_clip(clips: pd.DataFrame) -> pd.Series:
    """Whether each row is a clip of its own; bool by row.

    Some skipped rows are none: windows that a short video lacks, repeated lines, previews, masks, and files that are no
    footage by their names.
    """
    return (clips["status"] != "skipped") | ~clips["reason"].str.startswith(NO_CLIPS)


def clips_to_compare(clips: pd.DataFrame) -> dict[str, int]:
    """Number of clips of one corpus by status, of those that should be compared; a clip that can be used counts as 'ok'."""
    counts = clips["status"].mask(is_usable(clips), "ok")[is_clip(clips)].value_counts().sort_index()
    return {str(status): int(count) for status, count in counts.items()}


def count_unusable(clips: pd.DataFrame) -> dict[str, Any]:
    """Count the rows of a clip table that cannot be used; see `unusable` in verdict.schema.yaml. {} if there are none.

    Reasons that differ only in their numbers, or in what was noticed besides, are one cause.
    """
    if clips.empty or is_usable(clips).all():
        return {}
    lost = clips[~is_usable(clips)]
    reasons = lost["reason"].str.partition("; ")[0]
    causes = lost["status"] + reasons.str.replace(r"[\d.]+", "", regex=True)
    commonest = (causes == causes.mode().iloc[0]).to_numpy()
    # The smallest one, so that the example does not depend on the order of the shards.
    reason, provenance, status = min(zip(reasons[commonest], lost["provenance"][commonest], lost["status"][commonest]))
    found = {
        "n": len(lost),
        "of": len(clips),
        "status": status,
        "cause": reason[:LONGEST_CAUSE],
        "n_cause": int(commonest.sum()),
    }
    return found | ({"file": file} if (file := json.loads(provenance).get("file")) else {})


def unread_so_far(root: Path) -> list[str]:
    """For a run that ended before its verdict: a sentence on each set of clips with files that could not be read.

    Args:
        root: folder of the run's results.
    """
    told = []
    for kind, side in (("corpus", "training"), ("generated", "generated")):
        for folder in sorted(root.glob(f"data/{kind}-*")):
            with suppress(VidmemError):  # a damaged table is the error of the run
                if found := _count_unread(sorted(folder.glob("*.clips.parquet"))):
                    told += [f"{folder.name}: {note.text}" for note in unusable_notes({side: found})]
    return told


def _count_unread(tables: Sequence[Path]) -> dict[str, Any]:
    """As count_unusable, without skipped rows. Memory holds one shard and the failed rows."""
    lost, total = [], 0
    for table in tables:
        clips = load_table(table, ["status", "reason", "provenance"]).query("status != 'skipped'")
        lost.append(clips[~is_usable(clips)])
        total += len(clips)
    return found | {"of": total} if lost and (found := count_unusable(stacked(lost))) else {}

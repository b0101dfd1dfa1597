"""Put the times in the names of samples on the clock of the file system, where the files have kept their dates.

A name has the local time of the machine that trained, in an unknown zone. Standard library only.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

from ...._base.machine.faults import suppress_file_faults
from .name_parts import NameParts
from .starts import MIN_RESTART_S

ZONE_STEP_S = 900
"""Time zones differ by multiples of so many seconds."""
MAX_ZONE_DISTANCE_S = 26 * 3600
"""Largest difference of two time zones, in seconds."""
MAX_WRITING_S = 120
"""Time from naming a sample until its file is complete."""


def root_of(samples: Path) -> Path:
    """The folder that the names of samples are relative to, given their folder or their list."""
    return samples.parent if os.path.isfile(samples) else samples


def date_of(path: Path) -> float | None:
    """When a file was written, in seconds since 1970; None if it is gone."""
    with suppress_file_faults(OSError, ValueError):
        return path.stat().st_mtime
    return None


def with_file_dates(root: Path, parts: Mapping[str, NameParts]) -> dict[str, NameParts]:
    """The parts of some relative paths with corrected `time` and with `zone_shift`; unchanged if the dates were lost."""
    dated = {}
    times = []
    for path, own in parts.items():
        if own.time is None:
            continue
        date = date_of(root / path)
        if date is None:
            return dict(parts)
        shift = ZONE_STEP_S * round((date - own.time) / ZONE_STEP_S)
        if abs(shift) > MAX_ZONE_DISTANCE_S or abs(date - own.time - shift) > MAX_WRITING_S:
            return dict(parts)
        dated[path] = replace(own, time=own.time + shift, zone_shift=shift)
        times.append((date, own.time))
    # Copied files are written within moments, whatever pauses their names state.
    pauses = [(later[0] - earlier[0], later[1] - earlier[1]) for earlier, later in pairwise(sorted(times))]
    are_kept = [abs(dated_s - named_s) < named_s / 2 for dated_s, named_s in pauses if abs(named_s) >= MIN_RESTART_S]
    return {**parts, **dated} if 2 * sum(are_kept) > len(are_kept) else dict(parts)

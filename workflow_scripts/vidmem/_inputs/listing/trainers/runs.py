"""Tell the training runs in one folder apart: by subfolder, name and EMA, and a restart by its times. Standard library only.

Special cases:
    * Runs in subfolders are named like `lr1/cat` and `lr2/cat`. Runs that differ in EMA are named `cat`, and `cat (EMA)` or
      `cat (no EMA)`.
    * A run that goes on in a new folder, with a time or `version_1` in its name, stays one run.
    * A trainer that continues from its last weights, but counts from 0, begins another run.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from .name_parts import CLOCK, NameParts, only_says_samples, seconds_of
from .starts import MIN_RESTART_S, Round, Start, position_of, starts_of
from .step_numbers import STEP, worded_numbers

_OF_ONE_START = re.compile(rf"{CLOCK.pattern}(-[a-z\d]{{8}}(?![^/]))?|(?<=version_)\d{{1,6}}")
"""What sets the folder of one start apart: its time, perhaps with the id of wandb, or the counter of Lightning."""


class RunKey(NamedTuple):
    """What the samples of a run share with each other, and with its restarts. The trainer counts only without a name."""

    folders: tuple[str, ...]
    name: str
    variant: str
    trainer: str


class Origin(NamedTuple):
    """Where and when a sample was written.

    Attributes:
        run: the name of its run in the report, which no other run has. It may be '' for the only run.
        starts: all starts of the trainer under this name, in the order of time.
        start: the index of its own among them.
        zone_shift: see NameParts.
    """

    run: str
    key: RunKey
    starts: Sequence[Start]
    start: int
    round: Round
    zone_shift: float | None


def origins_of(parts: Mapping[str, NameParts]) -> dict[str, Origin]:
    """File -> its origin. A restart begins another run, and a resumed run stays one."""
    keys = {file: _key(own) for file, own in parts.items()}
    groups = defaultdict[RunKey, dict[str, NameParts]](dict)
    for file, own in parts.items():
        groups[keys[file]][file] = own
    joined = _with_resumed_folders(groups)
    origins: dict[str, Origin] = {}
    for key, label in _labels(list(joined)).items():
        starts = starts_of(joined[key])
        has_restart = not all(start.is_resumed for start in starts[1:])
        n_runs = 0
        for index, start in enumerate(starts):
            n_runs += not start.is_resumed
            numbered = f"{label} (run {n_runs})" if label else f"run {n_runs}"
            run = numbered if has_restart else label
            for one in start.rounds:
                origins |= {file: Origin(run, keys[file], starts, index, one, parts[file].zone_shift) for file in one.files}
            origins |= {file: origins[one.files[0]] for file, one in start.resampled.items()}
    return origins


def _with_resumed_folders(groups: Mapping[RunKey, dict[str, NameParts]]) -> dict[RunKey, dict[str, NameParts]]:
    """Many trainers open a folder for each start. Join a folder with the one before it if it goes on with that one's count."""
    joined: dict[RunKey, dict[str, NameParts]] = {}
    latest: dict[RunKey, RunKey] = {}
    for key in sorted(groups, key=_time_of_folder):
        shared = key._replace(folders=tuple(_OF_ONE_START.sub("/", folder) for folder in key.folders))
        earlier = latest.get(shared)
        if earlier and _goes_on(joined[earlier], groups[key]):
            joined[earlier] = _timed(joined[earlier], earlier) | _timed(groups[key], key)
        else:
            joined[key] = groups[key]
            latest[shared] = key
    return joined


def _time_of_folder(key: RunKey) -> float:
    """A time that orders the folders of several starts. A counter states only their order."""
    found = [match[0] for match in _OF_ONE_START.finditer("/".join(key.folders))]
    return (seconds_of(found[-1]) or MIN_RESTART_S * int(found[-1])) if found else 0


def _timed(parts: Mapping[str, NameParts], key: RunKey) -> dict[str, NameParts]:
    time = _time_of_folder(key)
    return {file: replace(own, time=time) if own.time is None else own for file, own in parts.items()}


def _goes_on(earlier: Mapping[str, NameParts], later: Mapping[str, NameParts]) -> bool:
    """Whether the later samples begin in the middle of a training, beyond the earlier ones or at their interval."""
    before = sorted({position_of(own)[1] for own in earlier.values()} - {0})
    after = sorted({position_of(own)[1] for own in later.values()})
    if not before or after[0] <= before[0]:
        return False
    interval = before[1] - before[0] if len(before) > 1 else before[0]
    if len(after) == 1:
        return after[0] == before[-1] + interval
    own_interval = after[1] - after[0]
    return after[0] > own_interval and (after[0] > before[-1] or own_interval == interval)


def _key(parts: NameParts) -> RunKey:
    folders = list(filter(None, parts.folder.split("/")))
    while folders and _is_within_run(folders[-1], parts):
        folders.pop()
    return RunKey(tuple(folders), parts.name, parts.variant, "" if parts.name else parts.trainer)


def _is_within_run(folder: str, parts: NameParts) -> bool:
    """Whether a folder is named as the samples of any run, or after the step of a sample."""
    unit, number = position_of(parts)
    if folder.isdecimal():
        return unit == STEP and int(folder) == number
    stated = (one for one in worded_numbers(folder) if one.end - one.start == len(folder) and not one.word.endswith("s"))
    return only_says_samples(folder) or any(one.value == number for one in stated)


def _labels(keys: Sequence[RunKey]) -> dict[RunKey, str]:
    """The shortest labels that tell the runs apart."""
    has_folders = len({key.folders for key in keys}) > 1

    def label(key: RunKey) -> str:
        names = list(key.folders) if has_folders else []
        if key.name and key.name not in names:
            names.append(key.name)
        path = "/".join(names)
        if path and key.variant:
            return f"{path} ({key.variant})"
        return path or key.variant or ("unnamed" if len(keys) > 1 else "")

    counts = Counter(map(label, keys))
    labels: dict[RunKey, str] = {}
    for key in sorted(keys):
        text = label(key)
        labels[key] = text if counts[text] == 1 else f"{text} ({key.trainer or '/'.join((*key.folders, key.name))})"
    return labels

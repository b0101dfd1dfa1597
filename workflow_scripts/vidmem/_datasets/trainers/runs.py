"""Tell the training runs in one folder apart: by subfolder, name and EMA, and a restart by its times. Standard library only."""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from .conventions import MUSUBI, SD_SCRIPTS
from .name_parts import NameParts, only_says_samples
from .step_numbers import EPOCH, STEP, worded_numbers

MIN_RESTART_S = 30
"""A trainer needs at least so long to start again and write a sample."""


class RunKey(NamedTuple):
    """What the samples of a run share with each other, and with its restarts. The trainer counts only without a name."""

    folders: tuple[str, ...]
    name: str
    variant: str
    trainer: str


class Run(NamedTuple):
    """One training run.

    Attributes:
        label: its name in the report, which no other run has. It may be '' for the only run.
        started: for a restart, the time of its first sample, in seconds since 1970.
        replaced: the time of the first sample of the next restart.
    """

    label: str
    key: RunKey
    started: float = -math.inf
    replaced: float = math.inf


class _Round(NamedTuple):
    """The samples that were written in a row, at one step or epoch."""

    unit: str
    number: int
    start: float
    end: float
    files: list[str]


def runs_of(parts: Mapping[str, NameParts]) -> dict[str, Run]:
    """File -> its run. A sample is absent if its name states a wrong step."""
    groups = defaultdict[RunKey, dict[str, NameParts]](dict)
    for file, own in parts.items():
        groups[_key(own)][file] = own
    runs = {}
    for key, label in _labels(list(groups)).items():
        starts = _starts(groups[key])
        times = [-math.inf, *(rounds[0].start for rounds in starts[1:]), math.inf]
        for index, rounds in enumerate(starts):
            numbered = f"{label} (run {index + 1})" if label else f"run {index + 1}"
            run = Run(numbered if len(starts) > 1 else label, key, times[index], times[index + 1])
            runs.update({file: run for one in rounds for file in one.files})
    return runs


def _position(parts: NameParts) -> tuple[str, int]:
    """The unit and the number that say how far the training of a sample had come."""
    return (EPOCH, parts.epoch or 0) if parts.step is None else (STEP, parts.step)


def _key(parts: NameParts) -> RunKey:
    folders = list(filter(None, parts.folder.split("/")))
    while folders and _is_within_run(folders[-1], parts):
        folders.pop()
    return RunKey(tuple(folders), parts.name, parts.variant, "" if parts.name else parts.trainer)


def _is_within_run(folder: str, parts: NameParts) -> bool:
    """Whether a folder is named as the samples of any run, or after the step of a sample."""
    unit, number = _position(parts)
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


def _rounds(parts: Mapping[str, NameParts]) -> Iterator[_Round]:
    times = {file: own.time or 0.0 for file, own in parts.items()}
    ordered = sorted(parts, key=lambda file: (times[file], _position(parts[file])))
    for position, group in groupby(ordered, lambda file: _position(parts[file])):
        files = list(group)
        yield _Round(*position, times[files[0]], times[files[-1]], files)


def _starts(parts: Mapping[str, NameParts]) -> list[list[_Round]]:
    """The rounds of each start of a run, in the order of time."""
    rounds = list(_rounds(parts))
    if any(own.time is None for own in parts.values()):
        return [rounds]
    is_of_kohya = next(iter(parts.values())).trainer in (SD_SCRIPTS, MUSUBI)
    starts = [rounds[:1]]
    for index, current in enumerate(rounds[1:], 1):
        following = rounds[index + 1] if index + 1 < len(rounds) else None
        if is_of_kohya and current.number == 0 and following and _continues(starts[-1], following):
            continue  # --sample_at_first names the weights that it resumes from epoch 0, but they are not the base model
        if _begins_again(starts[-1], current, following):
            starts.append([])
        starts[-1].append(current)
    # Without a sample that was made twice, only orderly series are evidence of a restart: a clock may have been set back.
    made = {(_position(own), own.prompt, own.time) for own in parts.values()}
    if len(made) > len({one[:2] for one in made}):
        return starts
    is_orderly = all(len(own) > 1 and own == sorted(own) for own in starts) and len({one[:2] for one in rounds}) == len(rounds)
    return starts if is_orderly else [rounds]


def _continues(earlier: Sequence[_Round], current: _Round) -> bool:
    numbers = [one.number for one in earlier if one.unit == current.unit and one.number]
    return bool(numbers) and current.number > numbers[0] and current.number >= max(numbers)


def _begins_again(earlier: Sequence[_Round], current: _Round, following: _Round | None) -> bool:
    """Whether the count falls back to the beginning. A resumed run falls back only to its last checkpoint."""
    numbers = [one.number for one in earlier if one.unit == current.unit or 0 in (one.number, current.number)]
    if not numbers or current.number >= max(numbers) or current.start - earlier[-1].end < MIN_RESTART_S:
        return False
    has_new_interval = current.number not in numbers and following is not None and following.number == 2 * current.number
    return current.number <= min(numbers) or has_new_interval

"""Find where a trainer was started again, from the order in which it wrote its samples. Standard library only."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby, pairwise
from typing import NamedTuple

from .conventions import MUSUBI, SD_SCRIPTS
from .name_parts import NameParts
from .step_numbers import EPOCH, STEP

MIN_RESTART_S = 30
"""A trainer needs at least so long to start again and write a sample."""


class Round(NamedTuple):
    """The samples that were written in a row, at one step or epoch. Times are in seconds since 1970, or 0 if unknown."""

    unit: str
    number: int
    first_time: float
    last_time: float
    files: tuple[str, ...]


@dataclass
class Start:
    """What a trainer wrote until its count fell back.

    Attributes:
        is_resumed: whether it goes on from a checkpoint of the start before it. Otherwise it counts from the beginning.
        abandoned: the rounds of earlier starts that lie beyond that checkpoint.
        resampled: file -> the round of the checkpoint that made it, although its name says epoch 0.
    """

    rounds: list[Round]
    is_resumed: bool = False
    abandoned: list[Round] = field(default_factory=list)
    resampled: dict[str, Round] = field(default_factory=dict)


def position_of(parts: NameParts) -> tuple[str, int]:
    """The unit and the number that say how far the training of a sample had come."""
    return (EPOCH, parts.epoch or 0) if parts.step is None else (STEP, parts.step)


def starts_of(parts: Mapping[str, NameParts]) -> list[Start]:
    """The starts that wrote some files of one name and folder, in the order of time. Without times there is one."""
    rounds = _rounds(parts)
    if any(own.time is None for own in parts.values()):
        return [Start(rounds)]
    is_of_kohya = next(iter(parts.values())).trainer in (SD_SCRIPTS, MUSUBI)
    starts = _divided(rounds, is_of_kohya)
    made = {(position_of(own), own.prompt, own.time) for own in parts.values()}
    if len(starts) == 1 or len(made) > len({one[:2] for one in made}):
        return starts
    # Without a sample that was made twice, only orderly series are evidence of a restart: a clock may have been set back.
    is_orderly = all(_begins_at_interval(start.rounds) and not start.is_resumed for start in starts)
    return starts if is_orderly and len({one[:2] for one in rounds}) == len(rounds) else [Start(rounds)]


def _rounds(parts: Mapping[str, NameParts]) -> list[Round]:
    times = {file: own.time or 0.0 for file, own in parts.items()}
    ordered = sorted(parts, key=lambda file: (times[file], position_of(parts[file])))
    groups = [list(files) for _, files in groupby(ordered, lambda file: position_of(parts[file]))]
    training_s = min((times[later[0]] - times[earlier[-1]] for earlier, later in pairwise(groups)), default=0)

    def repetitions(files: list[str]) -> Iterator[list[str]]:
        """A step may have been trained twice if a prompt recurs after a pause that is long enough for that."""
        current = files[:1]
        for earlier, file in pairwise(files):
            has_paused = times[file] - times[earlier] >= max(MIN_RESTART_S, training_s)
            if has_paused and any(parts[other].prompt == parts[file].prompt for other in current):
                yield current
                current = []
            current.append(file)
        yield current

    return [
        Round(*position_of(parts[files[0]]), times[files[0]], times[files[-1]], tuple(files))
        for group in groups
        for files in repetitions(group)
    ]


def _divided(rounds: Sequence[Round], is_of_kohya: bool) -> list[Start]:
    starts = [Start([rounds[0]])]
    kept = [rounds[0]]  # the rounds that lead to the trainer's present weights
    for index, current in enumerate(rounds[1:], 1):
        following = rounds[index + 1 : index + 3]
        if is_of_kohya and current.number == 0 and (resumed := _resumed_round(kept, following)):
            starts[-1].resampled |= dict.fromkeys(current.files, resumed)
            continue
        reached = [one for one in _in_unit_of(kept, current) if one.number >= current.number]
        if reached and current.first_time - kept[-1].last_time >= MIN_RESTART_S:
            if kept[-1].number != current.number and _begins_again(kept, [current, *following]):
                starts.append(Start([]))
                kept = []
            else:
                cut = kept.index(reached[0])
                starts.append(Start([], is_resumed=True, abandoned=kept[cut:]))
                kept = kept[:cut]
        starts[-1].rounds.append(current)
        kept.append(current)
    return starts


def _in_unit_of(rounds: Sequence[Round], current: Round) -> list[Round]:
    return [one for one in rounds if one.unit == current.unit or 0 in (one.number, current.number)]


def _resumed_round(kept: Sequence[Round], following: Sequence[Round]) -> Round | None:
    """--sample_at_first names the weights that it resumes from epoch 0. The next samples tell which these were."""
    trained = [one for one in kept if one.number]
    if not following or _begins_again(trained, following):
        return None
    return [one for one in _in_unit_of(trained, following[0]) if one.number < following[0].number][-1]


def _begins_again(kept: Sequence[Round], coming: Sequence[Round]) -> bool:
    """Whether the coming rounds count from the beginning. A resumed run falls back only to one of its checkpoints."""
    numbers = [one.number for one in _in_unit_of(kept, coming[0])]
    if not numbers or coming[0].number <= min(numbers):
        return True
    has_new_interval = coming[0].number != min(filter(None, numbers), default=0)
    return has_new_interval and _begins_at_interval(_in_unit_of(coming, coming[0]))


def _begins_at_interval(rounds: Sequence[Round]) -> bool:
    return len(rounds) > 1 and 2 * rounds[0].number <= rounds[1].number

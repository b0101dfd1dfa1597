"""What a later start of a trainer has replaced: the weights of the steps that it reached, and the samples beyond a rollback.

Standard library only.

Special cases:
    * After a rollback, the answer gives the number of abandoned samples, their copies and their weights.
    * If a trainer samples the checkpoint that it resumes from, both sets of samples count, unless its weights were probably
      saved again.
"""

from __future__ import annotations

from collections.abc import Container, Mapping
from itertools import pairwise

from .conventions import AI_TOOLKIT, MUSUBI, SD_SCRIPTS
from .runs import Origin
from .sample_names import SampleName
from .starts import Round, Start

MIN_SAVING_S = 600
"""Weights may lie so far from their samples even if the trainer samples more often."""
_TRAIN_BEFORE_SAMPLING = (SD_SCRIPTS, MUSUBI, AI_TOOLKIT)
"""Trainers that do not usually write further samples under the step that they resume from."""


def saving_period(origin: Origin) -> tuple[float, float]:
    """The times between which the weights of a round were saved. Trainers save just before or just after they sample."""
    own = origin.round
    rounds = [one for one in origin.starts[origin.start].rounds if one.unit == own.unit]
    pauses = sorted(later.first_time - earlier.last_time for earlier, later in pairwise(rounds)) or [0]
    reach = max(MIN_SAVING_S, pauses[(len(pauses) - 1) // 2])
    earliest = own.first_time - reach
    latest = own.last_time + reach
    if origin.start > 0:
        earliest = max(earliest, _change_of_starts(*origin.starts[origin.start - 1 : origin.start + 1]))
    if origin.start + 1 < len(origin.starts):
        latest = min(latest, _change_of_starts(*origin.starts[origin.start : origin.start + 2]))
    return earliest, latest


def _change_of_starts(earlier: Start, later: Start) -> float:
    return (earlier.rounds[-1].last_time + later.rounds[0].first_time) / 2


def is_only_writer(origin: Origin, names: Mapping[str, SampleName]) -> bool:
    """Whether no other start can have saved the weights of a round. This is all that is known if the dates were lost."""
    for index, start in enumerate(origin.starts):
        if index == origin.start or names[start.rounds[0].files[0]].origin.key != origin.key:
            continue
        is_pooled = abs(index - origin.start) == 1 and _repeats_one_round(origin.starts[max(index, origin.start)])
        if not is_pooled and _may_have_saved(start, origin, is_later=index > origin.start):
            return False
    return True


def _may_have_saved(start: Start, origin: Origin, is_later: bool) -> bool:
    own = origin.round
    trained = [one for one in start.rounds if one.number]
    numbers = [one.number for one in trained if one.unit == own.unit]
    if trained and not numbers:  # it counts in the other unit, so it may have come as far
        return True
    last = max(numbers, default=0)
    if is_later:  # it may have saved once more, and stopped before it sampled
        beyond = (one.number for one in origin.starts[origin.start].rounds if one.unit == own.unit and one.number > last)
        last = min(beyond, default=last)
    return (min(numbers, default=0) if start.is_resumed else 0) <= own.number <= last


def _repeats_one_round(start: Start) -> bool:
    """Whether a start samples the last step again. Without dates both rounds count, so it does not matter which one saved."""
    return [one[:2] for one in start.abandoned] == [start.rounds[0][:2]]


def abandoned_samples(names: Mapping[str, SampleName], with_weights: Container[str]) -> set[str]:
    """The files of the samples whose weights a rollback has replaced or left behind.

    Args:
        with_weights: the first file of each round whose own weights exist.
    """
    abandoned = set[str]()
    for file, name in names.items():
        if name.origin.start > 0 or file != name.origin.starts[0].rounds[0].files[0]:
            continue
        # A round that was sampled again shares the fate of its repetition, so later starts are judged first.
        for start in reversed(name.origin.starts):
            is_kept = start.rounds[0].files[0] not in abandoned
            for one in start.abandoned:
                if not (is_kept and _may_be_sampled_again(one, start, name, with_weights)):
                    abandoned.add(one.files[0])
    return {file for file, name in names.items() if name.origin.round.files[0] in abandoned}


def _may_be_sampled_again(earlier: Round, start: Start, name: SampleName, with_weights: Container[str]) -> bool:
    """Some trainers sample the checkpoint that they resume from. Its earlier samples are then of the same weights."""
    first = start.rounds[0]
    if earlier[:2] != first[:2]:
        return False
    if earlier.files[0] in with_weights:
        return True
    if first.files[0] in with_weights:
        return False
    return name.trainer not in _TRAIN_BEFORE_SAMPLING or _repeats_one_round(start) or len(start.rounds) == 1

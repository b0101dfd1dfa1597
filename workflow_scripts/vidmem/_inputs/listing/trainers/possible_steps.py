"""Find a number that may be a step although no rule is sure of it, and the template that would read it.

Such a number advances while the rest of the name repeats. It may as well be a seed or a counter, so only the user can tell.
Standard library only.

Special cases:
    * Names that only count from 0, such as `sample_0` to `sample_4`, are taken for counters, and get no hint.
    * The answer prints the hint only if most samples have no step. `--sample-names none` turns it off.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise, takewhile
from typing import NamedTuple

from .name_parts import split_tile, without_suffix
from .named_prompts import prompts_in_names
from .other_trainers import OF_RUN
from .sample_counters import count_samples
from .step_numbers import OF_OTHER_NUMBERS, OF_SAMPLER, OF_SAMPLING_JOB, are_dates_or_seeds, interval_of
from .user_pattern import read_by_pattern

MAX_NAMES = 50_000
"""Names that are looked at."""
MIN_COMPLETE_SHARE = 0.9
"""Share of all pairs of a prompt and a consecutive number that must exist. Users delete a few samples."""
MAX_GAP_RATIO = 1.1
"""Steps count as evenly spaced if their gaps differ by at most this factor. Some trainers sample by the clock."""
_HASH = r"(?<![^\W_])(?=[\da-f]*[a-f])(?=[a-f]*\d)[\da-f]{8,}(?![^\W_])"
_NUMBER = re.compile(rf"{_HASH}|(?<![\d.])\d+\.\d+|(?<!\d)\d+(?:x\d+){{2,}}|(?P<digits>\d+)")
"""The group `digits` has a whole number. Hashes, decimal fractions and shapes are matched so that their digits are none."""
_TOKEN = re.compile(r"\d+|[^\W\d_]+|.", re.DOTALL)
_OF_EPOCH = re.compile(r"(?<![a-z])(e|ep|epochs?)[-_= ]?$", re.IGNORECASE)
_OF_STEP = re.compile(r"(?<![a-z])(step|it|itr|iter|gs|model|milestone)[-_= ]?$", re.IGNORECASE)
_OF_SAMPLE = re.compile(r"(?<![a-z])(sample|image|img|video|clip|output|out|result|gen|generated)s?[-_ ]?$", re.IGNORECASE)
_OF_SETTING = re.compile(r"(?<![a-z])(frames?|cfg|guidance|scale|strength|size|res|rank|dim|comfyui)[-_= ]?$", re.IGNORECASE)


class PossibleSteps(NamedTuple):
    """A value for --sample-names, and as an example a file with the number that it would read."""

    template: str
    file: str
    number: int


class _Place(NamedTuple):
    """A number in a path, and the text on both sides of it."""

    path: str
    before: str
    value: int
    after: str


def possible_steps(files: Collection[str]) -> PossibleSteps | None:
    """The number that most likely is a step, if one advances in at least half of the names of some samples.

    >>> possible_steps([f"{prompt}_{epoch}_00.png" for prompt in ("dog", "owl") for epoch in (25, 50, 75)]).template
    '{prompt}_{step}_00'
    >>> possible_steps([f"out.npz/fake#{row}" for row in range(4)]) is None
    True
    """
    tried = sorted({re.sub(r"#\d+$", "", split_tile(file)[0]) for file in files})[:MAX_NAMES]  # a row is no step
    candidates = [places for places in _series(tried) if 2 * len(places) >= len(tried) and _advances(places)]
    for places in sorted(candidates, key=_merit, reverse=True):
        template = _template(places)
        if "(?" in template or not template.isprintable():  # the first would be taken for a regular expression
            continue
        read = {path: own.step or own.epoch or 0 for path, own in read_by_pattern(tried, template).items()}
        if all(read.get(place.path) == place.value for place in places):
            example = max(places, key=lambda place: (place.value, -len(place.path)))
            return PossibleSteps(template, example.path, example.value)
    return None


def _series(paths: Sequence[str]) -> Iterator[list[_Place]]:
    """The numbers at one place. A prompt may have numbers of its own, so places are counted from either end, and from both."""
    series = defaultdict[tuple[int | None, ...], list[_Place]](list)
    for path in paths:
        stem = without_suffix(path)
        matches = [match for match in _NUMBER.finditer(stem) if match["digits"]]
        for index, match in enumerate(matches):
            place = _Place(path, stem[: match.start()], int(match[0]), stem[match.end() :])
            from_end = len(matches) - index
            for ends in ((index, None), (None, from_end), (index, from_end)):
                series[*ends, place.after.count("/")].append(place)
    for places in dict.fromkeys(map(tuple, series.values())):
        yield _with_repeating_words(places)


def _with_repeating_words(places: Sequence[_Place]) -> list[_Place]:
    """The places whose names recur with another value. Their other numbers, such as a seed or a loss, may differ."""
    by_words = defaultdict[str, list[_Place]](list)
    for place in places:
        by_words[_NUMBER.sub("0", f"{place.before}\0{place.after}")].append(place)
    return [place for own in by_words.values() if len(_values(own)) > 1 for place in own]


def _values(places: Sequence[_Place]) -> list[int]:
    return sorted({place.value for place in places})


def _has_word(place: _Place) -> bool:
    return bool(_OF_EPOCH.search(place.before) or _OF_STEP.search(place.before))


def _advances(places: Sequence[_Place]) -> bool:
    """Whether numbers are evenly spaced or round, and nothing says that they count something else."""
    values = _values(places)
    before = places[0].before
    if are_dates_or_seeds(values) or OF_SAMPLER.search(before) or _OF_SETTING.search(before):
        return False
    if _has_word(places[0]):
        return True
    if OF_SAMPLING_JOB.search(before) or count_samples([place[1:] for place in places]):
        return False
    if not _are_consecutive(values):
        return _are_regular(values) or (len(values) == 2 and "/" in places[0].after)
    # A loop over samples counts from 0: behind a word for them, or behind each prompt, as VBench does.
    has_one_name = len({place.before for place in places}) == 1 and _OF_SAMPLE.search(before)
    if not places[0].after and values[0] == 0 and (has_one_name or prompts_in_names([place.path for place in places])):
        return False
    if "/" in places[0].after:
        return True
    # A counter of files is followed by each file's own seed, or has a word that says what it counts.
    rests = {(place.before, place.after) for place in places}
    has_other_word = len({after for _, after in rests}) == 1 and OF_OTHER_NUMBERS.search(before.rstrip("-_ ") + "_")
    # A trainer samples each of its prompts at every step, though the last step may be unfinished.
    is_complete = len(places) > len(rests) * (len(values) - 1) or len(places) >= MIN_COMPLETE_SHARE * len(rests) * len(values)
    return len(values) > 2 and is_complete and not has_other_word


def _are_consecutive(values: list[int]) -> bool:
    return interval_of(values) == 1 or values[-1] - values[0] < len(values)


def _are_regular(values: list[int]) -> bool:
    """Whether sorted numbers are mostly round, evenly spaced, or each twice the last."""
    if 3 * sum(value % 5 == 0 for value in values) > 2 * len(values):
        return True
    gaps = [later - earlier for earlier, later in pairwise(values)]
    return len(values) > 2 and (interval_of(values) > 0 or max(gaps) <= MAX_GAP_RATIO * min(gaps) or gaps == values[:-1])


def _merit(places: Sequence[_Place]) -> tuple[int, ...]:
    """How much a number looks like a step. The index of a sample is consecutive, stands in the file's name, and starts at 0."""
    values = _values(places)
    is_in_folder = "/" in places[0].after
    return (
        _has_word(places[0]),
        not _are_consecutive(values),
        is_in_folder,
        interval_of(values) > 0,
        len(places),
        values[0] > 0,
        len(values),
    )


def _template(places: Sequence[_Place]) -> str:
    """The text that all names share, with {prompt} for the first words that differ, and * for any others."""
    unit = "{epoch}" if _OF_EPOCH.search(places[0].before) else "{step}"
    before = _shared([place.before.rpartition("/")[2] for place in places])
    after = "/".join(map(_shared, zip(*(place.after.split("/") for place in places), strict=True)))
    template = before + unit + after
    # Folders above a template tell runs apart. One prompt's copies would then not count against the others' steps.
    folders = {place.before.rpartition("/")[0].rpartition("/")[2] for place in places}
    if len(folders) > 1 and all(folders) and not any(map(OF_RUN.search, folders)):
        template = f"*/{template}"
    return template.replace("*", "{prompt}", 1)


def _shared(texts: Sequence[str]) -> str:
    """A template of some texts: their common start and end, where numbers may differ, and * between them."""
    tokens = [_TOKEN.findall(text) for text in set(texts)]
    start = _common(tokens)
    rests = [own[len(start) :][::-1] for own in tokens]
    end = _common(rests)[::-1]
    if not any(len(own) > len(end) for own in rests):
        return "".join(start + end)
    # The words that prompts share are a part of them.
    return re.sub(r"[^-_={}]*\*[^-_={}]*(?=[-_=]|$)", "*", "".join([*start, "*", *end]))


def _common(tokens: Sequence[Sequence[str]]) -> list[str]:
    columns = map(set, zip(*tokens, strict=False))
    alike = takewhile(lambda column: len(column) == 1 or all(map(str.isdecimal, column)), columns)
    return ["{seed}" if len(column) > 1 else re.sub(r"[{}]", r"\g<0>\g<0>", min(column)) for column in alike]

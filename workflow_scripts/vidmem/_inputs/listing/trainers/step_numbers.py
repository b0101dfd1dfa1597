"""Decide which number in the names of an unknown trainer is the training step, and which the epoch.

One name rarely tells: `steps30` may count denoising steps, and `cat-500` may be a seed. So each number is judged together
with those at the same place in the other names. In doubt it is no step. Standard library only.

Special cases:
    * A number after `checkpoint`, `ckpt`, `network-snapshot`, `global_step` or `epoch` counts unless it is a date.
    * A number after `step` or `iter` counts if it is 0, is padded to four digits, exceeds 150, or advances evenly by more
      than 1.
    * A number after `gs` or `it` counts if it is padded, or if it changes and exceeds 150.
    * A number beside `steps`, as in `cat_500steps.png`, counts if it exceeds 1,000. It also counts if it advances evenly
      beyond 150, in names without a setting such as `cfg7`.
    * A number without a word, as in `500/0.png` or `sample_500_0.png`, counts if it advances from the start by a multiple of
      50. That takes two folders or three steps.
    * `0009.png`, `0019.png` and `0029.png` are the epochs of diffusers' tutorial. That takes three files.
    * Dates, resolutions and counters such as `ComfyUI_00500_` are no steps.
"""

from __future__ import annotations

import math
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import pairwise
from typing import NamedTuple

from .sample_counters import count_samples

STEP = "step"
EPOCH = "epoch"
MAX_USUAL_DENOISING_STEPS = 150
"""Samplers are rarely run for more steps."""
MAX_DENOISING_STEPS = 1000
"""The length of DDPM's schedule."""
MIN_PADDED_DIGITS = 4
"""Nobody pads a number of denoising steps or a guidance scale to so many digits."""
MIN_DATE_OR_SEED = 100_000
"""Numbers from this size on are dates or seeds, unless they are round or evenly spaced."""
MIN_SHORT_WORD_SHARE = 0.2
"""Share of the names that must have a word of up to three letters. Fewer may have it by chance, in a hash or an id."""
ROUND_INTERVAL = 50
"""A number without a word must advance by a multiple of this. Counters and resolutions do not."""
MIN_INTERVAL_OF_SINGLE_FILES = 250
"""Files that differ only in a padded number, and lie closer than this, may be frames taken from a video."""

_CERTAIN = r"(?:global|train|training)[-_ ]?steps?|gstep|checkpoint|ckpt|chkpt|network-snapshot|epochs?"
_START = r"(?:(?<![a-z])|(?-i:(?<=[a-z])(?=[A-Z][a-z]{3})))"
_WORD_FIRST = re.compile(
    rf"{_START}(?P<word>{_CERTAIN}|steps?|iterations?|iters?|itr|it|gs|updates?|ep|e|s)[-_= ]?"
    r"(?!20[1-3]\d[-_]?[01]\d[-_]?[0-3]\d)(?P<digits>\d{1,9})(?P<thousands>k)?(?=step|epoch|seed|[^a-z\d]|$)(?!\.\d)",
    re.IGNORECASE,
)
_NUMBER_FIRST = re.compile(
    r"(?<![a-z\d.])(?P<digits>\d{1,7})(?P<thousands>k)?"
    r"(?:[-_ ](?![a-z]+[-_= ]?\d{2})(?![a-z]*[^s\W_][-_= ]?\d))?(?P<word>steps?|iters?|iterations|epochs?)(?![a-z\d])",
    re.IGNORECASE,
)
_BARE = re.compile(r"(?<![^-_ /])\d{1,9}(?![^-_ /])")
OF_SAMPLER = re.compile(
    r"(?<![a-z])(ddim|infer|inference|sampling|sampler|denois[a-z]*|noise|num|n|max|total|time|seed)[-_ =]?$", re.IGNORECASE
)
"""What stands before a number of steps that is a setting."""
_SETTINGS = re.compile(
    r"(?<![a-z])(cfg|guidance|scale|euler|dpm|dpmpp|ddim|unipc|heun|lcm|karras|turbo|sampler|denois[a-z]*|comfyui)(?![a-z])",
    re.IGNORECASE,
)
OF_OTHER_NUMBERS = re.compile(
    r"(?<![a-z])(seeds?|s|frames?|f|t|time|timesteps?|steps?|size|res|resolution|width|height|w|h|class|id|cfg|scale|rank|dim"
    r"|clip|scene|episode|img|image|photo|dsc|comfyui|prompt|batch|shard|part)[-_ /]$|frame",
    re.IGNORECASE,
)
OF_SAMPLING_JOB = re.compile(
    r"(?<![a-z])(class|cls|label|gpu|host|worker|shard|chunk|offset|nfe|num[-_]samples|(?-i:ODE|SDE))[-_= ]?$", re.IGNORECASE
)
"""What stands before a number by which a sampler divides its work, or before its number of evaluations."""
_AFTER_DIT_CHECKPOINT = re.compile(r"-size-\d+-(vae|cfg)-")
"""DiT's sample_ddp.py puts the name of the checkpoint, such as 0400000, before this text."""
_OF_TRAINING = re.compile(r"(?<![a-z])(samples?|val|validation|eval|preview|lora)(?![a-z])", re.IGNORECASE)


class Number(NamedTuple):
    """A number in a path that may be a step or an epoch.

    Attributes:
        word: the word that goes with it, in small letters; '' for none.
        start, end: where the word and the number stand in the path.
    """

    unit: str
    value: int
    word: str
    start: int
    end: int
    is_padded: bool


def worded_numbers(path: str) -> list[Number]:
    """The numbers of a path that stand beside a word for steps or epochs.

    >>> [number[:2] for number in worded_numbers("epoch=3-step=500_ddim_steps20")]
    [('epoch', 3), ('step', 500)]
    """
    numbers: list[Number] = []
    for match in (*_NUMBER_FIRST.finditer(path), *_WORD_FIRST.finditer(path)):
        is_taken = any(other.start < match.end() and match.start() < other.end for other in numbers)
        if is_taken or OF_SAMPLER.search(path, 0, match.start()):
            continue
        if path[: match.start()].count(" ") > 1 and re.match(r"[a-z] [a-z]+[-_]", path[match.start() - 2 :]):
            continue  # the last word of a prompt, as in `a man climbs the steps-3`
        word = match["word"].lower()
        if match.re is _NUMBER_FIRST and word == "step":  # `4step` is a number of steps, as `steps4` is
            word = "steps"
        value = int(match["digits"]) * (1000 if match["thousands"] else 1)
        numbers.append(Number(EPOCH if word[0] == "e" else STEP, value, word, *match.span(), _is_padded(match["digits"])))
    return [number for number in numbers if _is_spelled_out(number, numbers, path)]


def _is_padded(digits: str) -> bool:
    return len(digits) >= MIN_PADDED_DIGITS and digits.startswith("0")


def _is_spelled_out(number: Number, numbers: list[Number], path: str) -> bool:
    """Whether a word can be trusted. Alone, `s` is a seed, `ep` an episode, and `e` a part of a hash or a learning rate."""
    if number.word not in ("s", "e", "ep"):
        return True
    if path[: number.start][-1:].isdecimal():
        return False
    if number.word == "s":
        return any(other.word in ("e", "ep") and other.end + 1 == number.start for other in numbers)
    has_step = any(other.unit == STEP and (other.word != "s" or other.start == number.end + 1) for other in numbers)
    return has_step or bool(_OF_TRAINING.search(path.rpartition("/")[2])) or (number.word == "e" and number.is_padded)


def training_numbers(paths: Collection[str]) -> dict[str, dict[str, Number]]:
    """Path without its suffix -> STEP, EPOCH or both -> that number. A path that has neither is absent."""
    found = _best(series for series in _worded_series(paths) if _counts_training(series))
    others = [path for path in paths if path not in found]
    return found | _best(_bare_series(others))


def _values(series: dict[str, Number]) -> list[int]:
    return sorted({number.value for number in series.values()})


def _best(candidates: Iterable[dict[str, Number]]) -> dict[str, dict[str, Number]]:
    """For each path and unit, prefer a number that changes, then one with a certain word, and then the larger."""

    def merit(series: dict[str, Number]) -> tuple[bool, bool, int]:
        values = _values(series)
        return len(values) > 1, bool(re.fullmatch(_CERTAIN, next(iter(series.values())).word)), values[-1]

    found = defaultdict[str, dict[str, Number]](dict)
    for series in sorted(candidates, key=merit):
        for path, number in series.items():
            found[path][number.unit] = number
    return dict(found)


def _worded_series(paths: Collection[str]) -> list[dict[str, Number]]:
    """The numbers that have the same word, by their paths."""
    series = defaultdict[tuple, dict[str, Number]](dict)
    n_paths = Counter[str]()
    for path in paths:
        seen = Counter[str]()
        for number in worded_numbers(path):
            seen[number.word] += 1
            # Two letters and a number occur by chance in random ids, but not behind the same text.
            before = re.sub(r"\d+", "", path[: number.start]) if len(number.word) <= 2 else ""
            series[number.word, seen[number.word], before, bool(_SETTINGS.search(path))][path] = number
        n_paths.update(seen.keys())
    return [own for (word, *_), own in series.items() if len(word) > 3 or n_paths[word] >= MIN_SHORT_WORD_SHARE * len(paths)]


def _counts_training(series: dict[str, Number]) -> bool:
    """Whether the numbers of one word count training, and not denoising steps, frames, or a guidance scale."""
    path, first = next(iter(series.items()))
    values = _values(series)
    is_padded = any(number.is_padded for number in series.values())
    is_large = values[-1] > MAX_USUAL_DENOISING_STEPS
    epochs = {number.value for own in series for number in worded_numbers(own) if number.unit == EPOCH}
    # In `dance_step_48213`, the word ends a prompt, and each file has a seed of its own.
    is_one_per_file = len(series) == len(values) > 2 and bool(path[: first.start].rpartition("/")[2])
    may_be_seeds = first.word == "steps" or (is_one_per_file and values[0] > 1 and math.gcd(*values) == 1)
    if (are_dates_or_seeds(values) or (may_be_seeds and _is_irregular(values))) and not (is_padded or epochs):
        return False
    if re.fullmatch(_CERTAIN, first.word):
        return True
    if first.unit == EPOCH:
        return len(values) > 1 or is_padded
    if len(epochs) > 1 and not _grows_with_epochs(series):
        return False
    if len(values) > 2 and interval_of(values) == 1:
        return False
    if is_padded:
        return True
    if len(first.word) <= 2:
        return is_large and len(values) > 1
    if _SETTINGS.search(path):
        is_setting = first.word == "steps" or "denois" in path.lower()
        return values[-1] > MAX_DENOISING_STEPS if is_setting else is_large
    if first.word == "steps":
        return values[-1] > MAX_DENOISING_STEPS or (is_large and interval_of(values) > 0)
    return is_large or bool(epochs) or interval_of(values) > 1 or (values[0] == 0 and math.gcd(*values) != 1)


def are_dates_or_seeds(values: list[int]) -> bool:
    """Whether sorted numbers are too large and too uneven to be the steps of a run.

    >>> are_dates_or_seeds([260101, 260102]), are_dates_or_seeds([100000, 125000])
    (True, False)
    """
    return values[0] >= MIN_DATE_OR_SEED and (_is_irregular(values) or interval_of(values) == 1)


def _is_irregular(values: list[int]) -> bool:
    """Whether sorted numbers are neither evenly spaced nor mostly round."""
    return not interval_of(values) and 2 * sum(value % ROUND_INTERVAL == 0 for value in values) < len(values)


def _grows_with_epochs(series: dict[str, Number]) -> bool:
    """Whether steps count on from one epoch to the next. Some trainers count them anew in each."""
    pairs = {
        (other.value, step.value) for path, step in series.items() for other in worded_numbers(path) if other.unit == EPOCH
    }
    n_steps = len({step for _, step in pairs})
    return 2 * n_steps > len(pairs)


def interval_of(values: list[int]) -> int:
    """The interval at which sorted steps were sampled; 0 if they have none.

    A run may also sample at step 1, and at its last step. A few steps may be missing.

    >>> interval_of([1, 250, 500, 750, 820]), interval_of([20, 30, 50])
    (250, 0)
    """
    if len(values) > 3 and values[-1] - values[-2] < values[-2] - values[-3]:
        values = values[:-1]
    if len(values) > 2 and values[0] == 1:
        values = values[1:]
    gaps = [later - earlier for earlier, later in pairwise(values)]
    gap = math.gcd(*gaps)
    if 2 * gaps.count(gap) <= len(gaps):
        return 0
    return gap if len(values) > 2 or values[0] % gap == 0 else 0


def _bare_series(paths: Iterable[str]) -> Iterator[dict[str, Number]]:
    """The numbers without a word that advance as only steps or epochs do."""
    candidates = defaultdict[tuple[str, int], dict[str, Number]](dict)
    for path in paths:
        matches = list(_BARE.finditer(path))
        for match in matches:
            before = re.sub(r"\d+", "0", path[: match.start()])
            number = Number(STEP, int(match[0]), "", *match.span(), _is_padded(match[0]))
            candidates[before, 0][path] = number
            # A name without a step has another number in its place, so names with equally many numbers are tried, too.
            candidates[before, len(matches)][path] = number
    for (before, _), series in candidates.items():
        if OF_OTHER_NUMBERS.search(before) or OF_SAMPLING_JOB.search(before):
            continue
        if _are_bare_steps(series):
            yield series
        elif _are_tutorial_epochs(series):
            yield {path: number._replace(unit=EPOCH) for path, number in series.items()}


def _are_bare_steps(series: dict[str, Number]) -> bool:
    values = _values(series)
    if len(values) > 1 and all(_AFTER_DIT_CHECKPOINT.match(path, one.end) for path, one in series.items()):
        return True
    interval = interval_of(values)
    if not interval or interval % ROUND_INTERVAL or values[1] % interval or values[0] > interval:
        return False
    if count_samples([(path[: one.start], one.value, path[one.end :]) for path, one in series.items()]):
        return False
    path, first = next(iter(series.items()))
    before = path[: first.start].rpartition("/")[2]
    after = path[first.end :]
    if not before and after.startswith("/"):  # a folder for each step
        return True
    if not before and after.startswith("_dataset-"):  # Text-To-Video-Finetuning and its forks
        return True
    if len(values) < 3:
        return False
    is_of_a1111 = before.endswith("-") and not before[:-1].isdecimal() and not after
    if is_of_a1111 or _OF_TRAINING.search(path):
        return True
    is_padded = any(number.is_padded for number in series.values())
    return is_padded and (interval >= MIN_INTERVAL_OF_SINGLE_FILES or bool(after.strip("_")))


def _are_tutorial_epochs(series: dict[str, Number]) -> bool:
    """Diffusers' training tutorial counts epochs from 0, and samples after every tenth: 0009.png, 0019.png."""
    values = _values(series)
    is_named_so = all(re.fullmatch(r"(.*/)?\d{4}", path) for path in series)
    return is_named_so and len(values) > 2 and interval_of(values) == values[0] + 1 and (values[0] + 1) % 5 == 0

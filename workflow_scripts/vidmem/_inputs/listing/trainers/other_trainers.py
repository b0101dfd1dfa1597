"""Read the names of an unknown trainer: what stands before the step names the run, and what follows it the prompt.

step_numbers.py finds the step. Standard library only.

Special cases:
    * If nothing follows the step, as in `cat_step500` and `dog_step500`, the texts before it are prompts. They name runs if
      they have a word such as `run`, `lr` or `v2`.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import replace

from ..roles.vocabulary import SAMPLE_WORD
from .name_parts import (
    ARRAY_SUFFIX,
    CLOCK,
    EMA,
    NO_EMA,
    UNIX_TIME,
    NameParts,
    is_named_as_samples,
    only_says_samples,
    prompt_label,
    seconds_of,
    without_suffix,
    words_of,
)
from .step_numbers import EPOCH, STEP, Number, training_numbers, worded_numbers

OTHER_TRAINER = "another trainer"
_VARIANT = re.compile(r"(?<![a-z])(?<!vae-)(non?[-_ ]?)?ema(?![a-z])", re.IGNORECASE)
_CHANGING = re.compile(
    rf"{CLOCK.pattern}|(?<![a-z\d])(20\d\d-?[01]\d-?[0-3]\d(?!\d)|b-\d{{6}}|(loss|fid|psnr)[-_=]?\d[\d.]*)", re.IGNORECASE
)
"""Times, batch numbers and metrics, which differ from step to step."""
_ID = re.compile(r"(seed|s)?\d{3,}|(?=.*\d)[0-9a-f]{6,}", re.IGNORECASE)
_PROMPT_AT_END = re.compile(
    r"(?:(?:^|[-_ ])(?:(?:prompt|p|seed|sample|img|image|video|idx|class|gpu)[-_= ]?\d+|\d{1,3}))+$", re.IGNORECASE
)
_PROMPT_FOLDER = re.compile(r"(prompt|p|seed|sample|class|gpu)?[-_= ]?\d{1,3}|prompt.*|an?[-_ ].+", re.IGNORECASE)
_RUN_WORDS = r"(?<![a-z])(?:run|exp|experiment|version|v|lr|lora|model|rank|dim|trial|[ds]it-(?:xl|[sbl])|\de)"
OF_RUN = re.compile(rf"{_RUN_WORDS}(?-i:(?![a-z]))|20\d\d-?\d\d-?\d\d", re.IGNORECASE)
_NO_SAMPLE = re.compile(r"checkpoint-\d+/assets/|\.(bin|pt|pth|pkl|ckpt|safetensors|distcp)$")
"""The images of a model card repeat samples, and the state of a trainer may be listed as a file that was not read."""


def read_by_words(paths: Iterable[str]) -> dict[str, NameParts]:
    """Relative path -> what it states. A path without a step or an epoch is absent."""
    samples = (path for path in paths if not _NO_SAMPLE.search(path) or is_named_as_samples(path))
    stems = {path: ARRAY_SUFFIX.sub("", without_suffix(path)) for path in samples}
    numbers = training_numbers(sorted(set(stems.values())))
    passing = _passing_ids(numbers)
    parts = {path: _parts(stem, numbers[stem], passing) for path, stem in stems.items() if stem in numbers}
    return _with_prompts_in_front(parts)


def _passing_ids(numbers: Mapping[str, Mapping[str, Number]]) -> set[str]:
    """Seeds, counters and hashes that occur at one step only. They name neither a run nor a prompt."""
    steps = defaultdict[str, set[tuple[int, ...]]](set)
    for stem, own in numbers.items():
        for word in filter(_ID.fullmatch, words_of(stem)):
            steps[word].add(tuple(number.value for number in own.values()))
    return {word for word, own in steps.items() if len(own) == 1}


def _parts(stem: str, numbers: Mapping[str, Number], passing: set[str]) -> NameParts:
    def lasting(text: str) -> str:
        text = _CHANGING.sub("", _VARIANT.sub("", text))
        return re.sub(r"[^-_ =/,]+", lambda word: "" if word[0] in passing else word[0], text).strip("-_ .=/")

    # A folder and its files may both state the step.
    stated = {(number.unit, number.value) for number in numbers.values()}
    places = [*numbers.values(), *(number for number in worded_numbers(stem) if (number.unit, number.value) in stated)]
    blanked = stem
    for place in places:
        blanked = blanked[: place.start] + " " * (place.end - place.start) + blanked[place.end :]
    start = min(place.start for place in places)
    *folders, before = stem[:start].split("/")
    name, prompt = _name_and_prompt(lasting(before))
    while folders and _PROMPT_FOLDER.fullmatch(folders[-1]):
        prompt = f"{folders.pop()} {prompt}"
    words = [word for word in words_of(f"{prompt} {lasting(blanked[start:])}") if not SAMPLE_WORD.fullmatch(word)]
    variant = _VARIANT.search(stem, start - len(before))
    file_name = stem.rpartition("/")[2]
    # A seed can look like a Unix time, but it does not begin a name.
    first_word = next(filter(UNIX_TIME.fullmatch, words_of(file_name)[:1]), "")
    return NameParts(
        trainer=OTHER_TRAINER,
        folder="/".join(folders),
        name="" if only_says_samples(name) else name,
        step=numbers[STEP].value if STEP in numbers else None,
        epoch=numbers[EPOCH].value if EPOCH in numbers else None,
        prompt=prompt_label(" ".join(words)),
        variant=(NO_EMA if variant[1] else EMA) if variant else "",
        time=seconds_of(first_word or file_name),
    )


def _name_and_prompt(text: str) -> tuple[str, str]:
    """Part the text before a step.

    >>> _name_and_prompt("cat_p2"), _name_and_prompt("run_2"), _name_and_prompt("a_red_car")
    (('cat', '_p2'), ('run_2', ''), ('', 'a_red_car'))
    """
    if _PROMPT_FOLDER.fullmatch(text):
        return "", text
    numbered_runs = re.finditer(rf"{_RUN_WORDS}[-_ ]\d+(e-\d+)?", text, re.IGNORECASE)
    prompt = _PROMPT_AT_END.search(text, max((run.end() for run in numbered_runs), default=0))
    return (text[: prompt.start()], prompt[0]) if prompt else (text, "")


def _with_prompts_in_front(parts: dict[str, NameParts]) -> dict[str, NameParts]:
    """Take `cat_step500` and `dog_step500` for two prompts of one run, since nothing else in them names a prompt.

    The same holds for `cat/step500` and `dog/step500`. A1111's `cat-500` and `dog-500` are two embeddings.
    """
    moved = {}
    for path, own in parts.items():
        parent, _, folder = own.folder.rpartition("/")
        label = own.name or folder
        if not own.prompt and not only_says_samples(label) and not OF_RUN.search(label) and worded_numbers(path):
            moved[path] = replace(own, folder=own.folder if own.name else parent, name="", prompt=label)
    n_prompts = Counter(folder for folder, _ in {(own.folder, own.prompt) for own in moved.values()})
    return parts | {path: own for path, own in moved.items() if n_prompts[own.folder] > 1}

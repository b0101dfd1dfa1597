"""Which samples are of one prompt, where only their names tell it. Standard library only.

Special cases:
    * Samples without a caption are of one prompt if they share a folder such as `a red car/`, a number such as `prompt3`, or
      the prompt in a known trainer's names. `sample-0` and `sample-1` count as two prompts.
    * The prompt may stand between a size, a seed and a time, as in `t2v_1280*720_a_red_car_20260101_081026.mp4`, if other
      files of this pattern have other sentences.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection
from itertools import filterfalse

from ..roles.vocabulary import ARTICLES, PREPOSITIONS, WEIGHTS, read_name
from .conventions import read_by_conventions
from .name_parts import ARRAY_SUFFIX, only_says_samples, split_tile, without_suffix
from .saved_inputs import FREELY_NAMED

MAX_OF_SOLE_PROMPT = 20
"""If more samples all have one text, it more likely names their run."""
_COUNTER = r"(?:(?:seed|sample|step|idx|rank|rep|s)[-_= ]?)?\d+"
_COUNTERS = re.compile(rf"^(?:{_COUNTER}(?:[-_]+|$))+|(?:[-_ ]+{_COUNTER}| \(\d+\))+_?$", re.IGNORECASE)
_NUMBERED_PROMPT = re.compile(r"(?:(?<![a-z])prompt[-_= ]?|(?<![^/])p(?=\d+[-_]s))0*(\d+)", re.IGNORECASE)
_PART = re.compile(r"[^-_ ]+")
_NUMBERS = re.compile(r"\d+( \d+)*")
"""A run of numbers counts as one, because a prompt may begin or end with a number."""
_UNSPACED_SENTENCE = re.compile("[\u3040-\u30ff\u4e00-\u9fff]{6}")
"""Chinese and Japanese have no spaces."""


def prompts_in_names(files: Collection[str]) -> dict[str, str]:
    """Relative path of a sample -> a label of its prompt, for the samples that share their prompt with another file.

    >>> prompts_in_names(["a red car-0.mp4", "a red car-1.mp4", "sample-0.mp4", "sample-1.mp4"])
    {'a red car-0.mp4': 'a red car', 'a red car-1.mp4': 'a red car'}
    """
    paths = {file: split_tile(file)[0] for file in files}
    known = {path: own for path, own in read_by_conventions(set(paths.values())).items() if own.trainer not in FREELY_NAMED}
    labels = {path: f"{own.folder}/{own.prompt}".lstrip("/") for path, own in known.items() if own.prompt}
    labels |= _sentences(set(paths.values()) - known.keys())
    others = set(paths.values()) - known.keys() - labels.keys()
    labels |= {path: f"prompt {found[1]}" for path in others if (found := _NUMBERED_PROMPT.search(path))}
    shared = {label for label, count in Counter(labels.values()).items() if count > 1}
    for text, group in _by_remainders(set(paths.values()) - known.keys()).items():
        if any(labels.get(path) not in shared for path in group):
            labels |= dict.fromkeys(group, text)
    wholes = {(labels[path], path if file.endswith(")") else file) for file, path in paths.items() if path in labels}
    counts = Counter(label for label, _ in wholes)
    if len(counts) == 1 and len(wholes) > MAX_OF_SOLE_PROMPT and not known:
        return {}
    return {file: labels[path] for file, path in paths.items() if counts[labels.get(path, "")] > 1}


def _sentences(paths: Collection[str]) -> dict[str, str]:
    """A sentence is a prompt. So are phrases that repeat each other's numbers, and any text with the numbers of a sentence."""
    split = {path: _text_and_numbers(path) for path in paths}
    numbers = defaultdict[str, set[tuple[str, ...]]](set)
    for text, own in split.values():
        numbers[text].add(own)
    alike = defaultdict[frozenset[tuple[str, ...]], list[str]](list)
    for text in filterfalse(_names_model, filter(None, numbers)):
        alike[frozenset(numbers[text])].append(text)
    prompts = set[str]()
    for texts in alike.values():
        if any(map(_is_sentence, texts)) or sum(map(_is_phrase, texts)) > 1:
            prompts.update(texts)
    return {path: text for path, (text, _) in split.items() if text in prompts}


def _by_remainders(paths: Collection[str]) -> dict[str, list[str]]:
    """A prompt -> the files whose names have it between sizes, seeds and times.

    A run's name has such numbers, too. So the remainders must differ between names of one pattern, and read as prompts.
    """
    patterns = defaultdict[tuple[str, ...], dict[str, list[str]]](dict)
    for path in sorted(paths):
        name = ARRAY_SUFFIX.sub("", without_suffix(path)).rpartition("/")[2]
        parts = _PART.findall(name)
        places = [place for place, part in enumerate(parts) if not re.search(r"\d", part)]
        if places and len(places) < len(parts):
            text = (" " if " " in name else "_").join(parts[place] for place in places)
            pattern = (_NUMBERS.sub("0", " ".join(own)) for own in (parts[: places[0]], parts[places[-1] + 1 :]))
            if not only_says_samples(text) and not _names_model(text):
                patterns[tuple(pattern)].setdefault(text, []).append(path)
    groups = defaultdict[str, list[str]](list)
    for texts in patterns.values():
        if len(texts) > 1 and (any(map(_is_sentence, texts)) or _differ_as_phrases(texts)):
            for text, own in texts.items():
                groups[text] += own
    return {text: own for text, own in groups.items() if len(own) > 1}


def _differ_as_phrases(texts: Collection[str]) -> bool:
    """Whether several texts are phrases without the words that all have, which name the model or the task."""
    common = set.intersection(*({*_PART.findall(text)} for text in texts))
    own = ((" " if " " in text else "_").join(word for word in _PART.findall(text) if word not in common) for text in texts)
    return sum(map(_is_phrase, own)) > 1


def _text_and_numbers(path: str) -> tuple[str, tuple[str, ...]]:
    """The name of a file without its counters, or that of its folder if nothing else is left; and these counters."""
    numbers: list[str] = []
    for part in reversed(ARRAY_SUFFIX.sub("", without_suffix(path)).split("/")[-2:]):
        text = _COUNTERS.sub("", part)
        if not only_says_samples(text):
            return text, tuple(numbers or _COUNTERS.findall(part)[-1:])
        numbers.append(part)
    return "", ()


def _names_model(text: str) -> bool:
    words = read_name(text).other_words
    return len(words) < 4 and not WEIGHTS.isdisjoint(words) and text.lower().split(" ")[0] not in ARTICLES


def _is_sentence(text: str) -> bool:
    words = re.findall(r"[^\W_]+", text.lower())
    has_grammar = not ARTICLES.isdisjoint(words[:-1]) or not PREPOSITIONS.isdisjoint(words[1:-1])
    if has_grammar and not any(only_says_samples(word) for word in words[:1]):  # samples_with_ema
        return words[0] in ARTICLES or " " in text or _is_phrase(text)
    return bool(_UNSPACED_SENTENCE.search(text))


def _is_phrase(text: str) -> bool:
    """The names of runs have no spaces, and are short or have numbers."""
    n_words = len(read_name(text).other_words)
    return n_words > 1 if " " in text else n_words > 3 and not re.search(r"\d", text)

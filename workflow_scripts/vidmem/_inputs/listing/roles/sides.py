"""Which side of an audit an entry belongs to, where the names show that several sides lie together.

A name counts only beside its counterpart: `x_test` beside `x_train`, or `real` beside `fake`. Two entries are compared
by the parts in which their paths differ, so a folder or a file that holds both says nothing. Standard library only.

Only a plain name states a role. A part of a name, as in `lora_real`, or a word as open as `input`, gives a guess.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping
from functools import cached_property, lru_cache
from typing import Any, NamedTuple

from ...datasets.items.roles import (
    DOUBTFUL_NAMES,
    GUESSED,
    REAL_BESIDE_SAMPLES,
    SAMPLES_BESIDE_REAL,
    TEST_ARRAYS,
    TRAINING_BESIDE_TEST,
    Assigned,
)
from .vocabulary import (
    ARTICLES,
    DATA,
    FOOTAGE,
    INPUTS,
    NEGATIONS,
    SAMPLE_WORD,
    SAMPLES,
    SPLIT,
    WORDS,
    Name,
    Says,
    may_say,
    read_name,
    usual_spelling,
)

PLAINEST = 8
"""Names of each meaning, with the fewest other words, that every name in their folder is compared with."""
_INPUT = rf"(?:{'|'.join(WORDS[says] for says in INPUTS)})s?(?:[-_ ](?:{DATA})s?)?"
_TAG = re.compile(rf"(?:^|(?<=\d))[-_ ]*{_INPUT}(?![a-z])|(?<![a-z]){_INPUT}(?=[-_ ]?(?:$|\d))")
"""A word for real data at an end of a name or beside a number. Between other words it is a part of a prompt."""
_NUMBER = re.compile(r"(?<![^\W_])(?=[a-f]*\d)[\da-f]{8,}(?![^\W_])|(?<!\.mp)\d+")
"""Numbers and hashes say nothing of a role, so the names that differ only in them are judged once."""
_ANYTHING = SPLIT | SAMPLES | INPUTS

Parts = tuple[str, ...]
"""The folders of an entry, its file, and the levels of its key."""


class Entry(NamedTuple):
    """The relative path of a file, and a key or a column in it. Nested keys are joined by '/'."""

    file: str
    key: str = ""

    @property
    def path(self) -> str:
        """Both as one path, as `include` matches it."""
        return f"{self.file}/{self.key}" if self.key else self.file


def sides_of(entries: Collection[Entry], source: Mapping[str, Any], only_keys: bool = False) -> dict[Entry, Assigned]:
    """The entries of a source whose names give them to another side. `only_keys`: see _Neighbours."""
    parts = {entry: tuple(_NUMBER.sub("0", entry.path).split("/")) for entry in entries}
    found = _roles(_Neighbours({own: entry.file.count("/") + 1 for entry, own in parts.items()}, only_keys), source)
    return {entry: found[own] for entry, own in parts.items() if own in found}


class _Branches:
    """The names below one folder, file or key, each with the entry there that leads to it.

    A folder may have a million names. So a name is compared only with those of its own words, and with the plainest.
    """

    def __init__(self) -> None:
        self._by_words = defaultdict[frozenset[str], list[tuple[Name, str]]](list)

    def add(self, name: Name, entry: str) -> None:
        """Note a name. Two entries suffice, because one of them differs from that of any other name."""
        known = self._by_words[name.other_words]
        if (name, entry) not in known and sum(other == name for other, _ in known) < 2:
            known.append((name, entry))

    def candidates(self, name: Name) -> list[tuple[Name, str]]:
        """The possible counterparts of a name, once all are added."""
        return [*self._by_words.get(name.other_words, ()), *self._plainest]

    @cached_property
    def _plainest(self) -> list[tuple[Name, str]]:
        by_meaning = defaultdict[Says, list[tuple[Name, str]]](list)
        for words in sorted(self._by_words, key=len):
            for name, entry in self._by_words[words]:
                by_meaning[name.says].append((name, entry))
        return [one for own in by_meaning.values() for one in own[:PLAINEST]]


class _Neighbours:
    """The names of a source, by the folders, files and keys in which they lie together.

    Args:
        entries: each entry, with the number of its parts that name its file.
        only_keys: whether only the arrays of one file lie together.
    """

    def __init__(self, entries: Mapping[Parts, int], only_keys: bool) -> None:
        self._entries = entries
        self._only_keys = only_keys
        names = filter(may_say, {part for parts in entries for part in parts})
        self._meanings = {part: says for part in names if (says := read_name(part).says)}

    def find(self, wanted: Says, about: Says, is_pair: Callable[[Name, Name, bool], bool]) -> set[Parts]:
        """The entries that have a counterpart.

        Args:
            wanted: their names say one of these things.
            about: a path is read by a part that says one of these things.
            is_pair: takes the name of an entry, that of a neighbour, and whether they are keys of one file.
        """
        asked = defaultdict[tuple[Parts, Name, bool], list[Parts]](list)
        for parts in self._saying(wanted):
            file_depth = self._entries[parts]
            for depth in range(file_depth if self._only_keys else 0, len(parts)):
                if not self._meanings.keys().isdisjoint(parts[depth:]):
                    asked[parts[:depth], _telling_part(parts[depth:], about), depth >= file_depth].append(parts)
        branches = {above: _Branches() for above, _, _ in asked}
        for parts in self._entries if asked else ():
            for depth, part in enumerate(parts):
                if parts[:depth] in branches:
                    branches[parts[:depth]].add(_telling_part(parts[depth:], about), part)
        found = set[Parts]()
        for (above, own, together), entries in asked.items():
            beside = {part for other, part in branches[above].candidates(own) if is_pair(own, other, together)}
            found.update(parts for parts in entries if any(_counts_for(parts[len(above) :], own, part) for part in beside))
        return found

    def twins(self, known: Collection[Parts]) -> set[Parts]:
        """Further entries that are named like a sample but for a word for real data, as `cat_gt` beside `cat`."""
        tagged = {parts for parts in self._saying(INPUTS) if any(map(_tag_of, parts))}
        if tagged.issubset(known) or self._only_keys:
            return set()
        untagged = defaultdict[tuple[frozenset[str], tuple[str, ...]], set[Parts]](set)
        prompts = defaultdict[Parts, set[frozenset[str]]](set)
        for parts in self._entries:
            untagged[_prompt_words(parts), _tags(parts)].add(parts[:-1])
            prompts[parts[:-1]].add(_prompt_words(parts))
        beside = defaultdict[Parts, list[Parts]](list)
        for parts in (parts for parts in tagged if _prompt_words(parts) or _tag_of(parts[-1])):
            for folder in untagged.get((_prompt_words(parts), _tags(parts)[:-1]), ()):
                beside[folder].append(parts)
        found = set[Parts]()
        for folder, twins in beside.items():
            # `real_portrait` and `portrait` may be two prompts. A script that saves real data does so for most prompts.
            n_prompts = len({*map(_prompt_words, twins)})
            if 2 * n_prompts > len(prompts[folder]) and (n_prompts > 1 or not re.fullmatch(r"real\D*", twins[0][-1])):
                found.update(twins)
        return found

    def _saying(self, wanted: Says) -> list[Parts]:
        names = {part for part, says in self._meanings.items() if says & wanted}
        return [parts for parts in self._entries if not names.isdisjoint(parts)]


def _counts_for(parts: Parts, own: Name, neighbour: str) -> bool:
    """Whether a neighbour is evidence against an entry. Images and videos have freer names than arrays, and need more."""
    if neighbour == parts[0] or not parts[-1].lower().endswith(FOOTAGE):
        return neighbour != parts[0]
    if len(parts) == 1:  # `real` may be a style, unless it is numbered as its neighbour is
        other = read_name(neighbour)
        shapes = {re.sub(r"[^\W\d_]+", "", name) for name in (neighbour, parts[0])}
        is_numbered_alike = len(shapes) == 1 and "0" in neighbour
        return not parts[0].startswith("real") or bool(other.says) or not other.other_words or is_numbered_alike
    may_be_overview = neighbour.lower().endswith((".png", ".jpg")) and ("0" not in neighbour or bool(own.says & SPLIT))
    return not may_be_overview or bool(own.says & (Says.REAL | Says.NEIGHBOUR))


@lru_cache(maxsize=2**12)
def _tag_of(part: str) -> str:
    return "".join(_TAG.findall(usual_spelling(part))) if read_name(part).says & INPUTS else ""


def _tags(parts: Parts) -> tuple[str, ...]:
    return tuple(filter(None, map(_tag_of, parts)))


@lru_cache(maxsize=2**12)
def _prompt_words(parts: Parts) -> frozenset[str]:
    words = {word for part in parts for word in read_name(part).other_words if not SAMPLE_WORD.fullmatch(word)}
    return frozenset(words - {"cfg", "scale"})


def _telling_part(parts: Parts, about: Says) -> Name:
    """The innermost part that says one of some things; else the outermost. But all below `real/` or `fake/` is just that."""
    names = []
    for name in map(read_name, parts):
        if name.says in (Says.REAL, Says.GENERATED) and not name.other_words and name.says & about:
            return name
        names.append(name)
    last = names[-1]
    may_be_prompt = last.is_single and last.other_words and not last.says & SAMPLES
    inner_first = [*names[-2::-1], last] if may_be_prompt else names[::-1]
    return next((name for name in inner_first if name.says & about), names[0])


def _roles(neighbours: _Neighbours, source: Mapping[str, Any]) -> dict[Parts, Assigned]:
    if source.get("of_samples"):
        return _roles_among_samples(neighbours)
    generated = neighbours.find(SAMPLES, _ANYTHING, _is_generated_beside_real)
    if source["split"] == "heldout":
        training = neighbours.find(SPLIT, SPLIT, lambda own, other, together: _is_test_beside_training(other, own, together))
        return dict.fromkeys(training, Assigned(TRAINING_BESIDE_TEST)) | dict.fromkeys(generated, Assigned(SAMPLES_BESIDE_REAL))
    tests = neighbours.find(SPLIT, SPLIT, _is_test_beside_training)
    roles = dict.fromkeys(tests | generated, Assigned("", (DOUBTFUL_NAMES,)))
    if tests:
        plain = neighbours.find(SPLIT, SPLIT, _is_plainly_test)
        roles |= dict.fromkeys(plain, Assigned("", (TEST_ARRAYS,), "heldout"))
    plain = {parts for parts in generated if not _telling_part(parts, _ANYTHING).other_words}
    return roles | dict.fromkeys(plain, Assigned(SAMPLES_BESIDE_REAL))


def _roles_among_samples(neighbours: _Neighbours) -> dict[Parts, Assigned]:
    def with_tests(real: set[Parts]) -> set[Parts]:
        if not any(_telling_part(parts, _ANYTHING).says == Says.TRAINING for parts in real):
            return real
        tests = neighbours.find(SPLIT, SPLIT, _is_test_beside_training)
        return real | {parts for parts in tests if _telling_part(parts, _ANYTHING).says == Says.TEST}

    real = neighbours.find(INPUTS | SPLIT, _ANYTHING, _is_real_beside_samples)
    real |= neighbours.twins(real)
    real = with_tests(real - neighbours.find(Says.CONDITION, _ANYTHING, _is_conditional_beside_other))
    plain = with_tests(neighbours.find(INPUTS | SPLIT, _ANYTHING, _is_plainly_real)) if real else set()
    return {parts: Assigned(REAL_BESIDE_SAMPLES, () if parts in plain else (GUESSED,)) for parts in real}


def _are_alike(own: Name, other: Name) -> bool:
    """Whether two names may be of one data set. `blood_test` and `train_station` are not."""
    return own.other_words <= other.other_words or other.other_words <= own.other_words


def _is_test_beside_training(own: Name, other: Name, in_one_file: bool) -> bool:
    return own.says & SPLIT == Says.TEST and Says.TRAINING in other.says and (in_one_file or _are_alike(own, other))


def _is_plainly_test(own: Name, other: Name, in_one_file: bool) -> bool:
    """`cats_test` is the counterpart of `cats_train`. Beside `train`, `blood_test` may be training data."""
    return own.other_words <= other.other_words and _is_test_beside_training(own, other, in_one_file)


def _is_plainly_real(own: Name, other: Name, in_one_file: bool) -> bool:
    """Whether a whole name says real data, and that of its neighbour says what the model made."""
    is_split = bool(own.says & SPLIT) and (own.says == Says.TRAINING or bool(own.data_words & {"x", "data"}))
    says_real = is_split or bool(own.says & (Says.REAL | Says.NEIGHBOUR | Says.RECONSTRUCTION))
    has_counterpart = bool(other.says & (SAMPLES | Says.RECONSTRUCTION | Says.TEST))
    return says_real and not own.other_words and has_counterpart and _is_real_beside_samples(own, other, in_one_file)


def _is_generated_beside_real(own: Name, other: Name, in_one_file: bool) -> bool:
    """Training data has names such as `sample_7`, or `output` beside `input`, so the words of OUTPUT need more evidence."""
    if own.says & (INPUTS | Says.TRAINING) or Says.GENERATED in other.says:
        return False
    if Says.GENERATED in own.says:
        return bool(other.says & (INPUTS | SPLIT)) and (in_one_file or _are_alike(own, other))
    return own.says == Says.OUTPUT and in_one_file and bool(other.says & (Says.REAL | Says.TRAINING))


def _is_real_beside_samples(own: Name, other: Name, in_one_file: bool) -> bool:
    if not own.says & (INPUTS | SPLIT) or (Says.GENERATED in own.says and Says.NEIGHBOUR not in own.says):
        return False
    if own.other_words & NEGATIONS or (own.other_words & ARTICLES and own.is_single):  # an ablation, or a prompt
        return False
    if other.says == Says.RECONSTRUCTION:  # without samples, reconstructions are the model's output
        return not own.says & (Says.RECONSTRUCTION | Says.OUTPUT) and own.other_words == other.other_words
    if other.says == Says.TEST and own.says & INPUTS:  # trainers call their samples `validation`
        other = other._replace(says=Says.OUTPUT)
    if other.says & (INPUTS & ~Says.CONDITION) or (other.says and not other.says & SAMPLES):
        return False
    is_surely_real = bool(own.says & (Says.REAL | Says.NEIGHBOUR) or (own.says & SPLIT and own.data_words & {"x", "data"}))
    is_surely_real |= own.says == Says.TRAINING and bool(own.data_words) and in_one_file
    if is_surely_real and (in_one_file or own.other_words in (frozenset(), other.other_words)):
        return bool(other.says) or in_one_file or not own.other_words  # `real_portrait` and `portrait` may be two prompts
    if own.is_single and own.says == Says.TRAINING and not other.is_single:  # train.mp4 may show a train
        return False
    if Says.OUTPUT in own.says:  # `samples_train` may be generated from training prompts
        return Says.GENERATED in other.says and Says.CONDITION not in own.says and own.other_words == other.other_words
    if own.says == Says.TEST and not (in_one_file or is_surely_real):
        return False
    if not other.says:
        return not own.other_words and not other.other_words
    # One further word may name the data set, as in `cifar_train`. More are a prompt, and `class_cond` is a kind of model.
    may_name_set = Says.CONDITION not in own.says and not own.is_single
    further = own.other_words - other.other_words
    return in_one_file or (len(further) <= may_name_set and ARTICLES.isdisjoint(further))


def _is_conditional_beside_other(own: Name, other: Name, in_one_file: bool) -> bool:
    """Beside `uncond`, the array `cond` has conditional samples."""
    return own.says == Says.CONDITION and any(word.startswith("uncond") for word in other.other_words)

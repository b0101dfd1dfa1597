"""Which side of an audit each array of a source belongs to, where the names show that several sides lie together.

A name counts only beside its counterpart: `x_test` beside `x_train`, or `real` beside `fake`. Two arrays are compared
by the parts in which their names differ, so a folder or a file that holds both says nothing. Standard library only.
"""

from __future__ import annotations

import posixpath
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache, cached_property
from typing import Any, NamedTuple

from ..arrays.names import Name, Says, read_name
from .tree import matcher

OTHER_SIDE = "an array of another side"
"""How the problem of an array begins that is left out."""
TEST_ARRAYS = "test_arrays"
NAMED_ARRAYS = "named_arrays"
"""Marks in Item.read_as: of the arrays that their names hold out, and of all arrays of a source in which names gave roles."""
PLAINEST = 8
"""Names of each meaning, with the fewest other words, that every name in their folder is compared with."""
SPLIT = Says.TRAINING | Says.TEST
SAMPLES = Says.GENERATED | Says.OUTPUT
INPUTS = Says.REAL | Says.NEIGHBOUR | Says.RECONSTRUCTION | Says.CONDITION | Says.INPUT

Parts = tuple[str, ...]
"""The folders of an array, its file, and the levels of its key."""


class Side(NamedTuple):
    """The fields of Item that follow from the name of an array. An array with a problem is left out."""

    split: str
    problem: str = ""
    read_as: tuple[str, ...] = ()


def sides_of(names: Sequence[tuple[str, str]], source: Mapping[str, Any], others: Sequence[str]) -> list[Side]:
    """The side of each array of images in a source.

    Args:
        names: relative path of the file, and the key in it or ''. Nested keys are joined by '/'.
        others: relative paths of the images and videos that are files of their own, and of the arrays that are not read.
    """
    if not names:
        return []
    paths = ["/".join(filter(None, name)) for name in names]
    patterns = source.get("include", ())
    # A list of files has the pattern '*'. It asks for each file, and says nothing of the arrays in one.
    is_asked_for = matcher(pattern for pattern in patterns if pattern != "*")
    arrays = {_parts(path): file.count("/") + 1 for path, (file, _) in zip(paths, names)}
    files = dict.fromkeys(_parts(posixpath.splitext(name)[0]) for name in others)
    found = _roles(_Neighbours(arrays, files, "*" in patterns), source)
    roles = ["" if is_asked_for(path) else found.get(_parts(path), "") for path in paths]
    marks = (NAMED_ARRAYS,) if any(roles) else ()
    sides = {role: Side(source["split"], f"{OTHER_SIDE}: {role}", marks) for role in set(roles)}
    sides[""] = Side(source["split"], "", marks)
    sides[TEST_ARRAYS] = Side("heldout", "", (*marks, TEST_ARRAYS))
    return [sides[role] for role in roles]


def _parts(path: str) -> Parts:
    """Numbers say nothing of a role, so the names that differ only in them are judged once."""
    return tuple(re.sub(r"\d+", "0", path).split("/"))


def array_name(item_name: str) -> str:
    """The name of the array or the stack of an item.

    >>> array_name("mnist.npz/x_test#7"), array_name("take#2.npy")
    ('mnist.npz/x_test', 'take#2.npy')
    """
    return re.sub(r"#\d+$", "", item_name)


class _Branches:
    """The names below one folder, file or key, each with the entry there that leads to it.

    A folder may have a million names. So a name is compared only with those of its own words, and with the plainest.
    """

    def __init__(self) -> None:
        self._by_words = defaultdict[frozenset[str], list[tuple[Name, str]]](list)

    def add(self, name: Name, entry: str) -> None:
        """Note a name. Two entries suffice, because one of them differs from that of any array."""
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
        arrays: each array, with the number of its parts that name its file.
        files: the other images and videos. They are counterparts, but get no role.
        only_keys: whether only the arrays of one file lie together.
    """

    def __init__(self, arrays: Mapping[Parts, int], files: Iterable[Parts], only_keys: bool) -> None:
        self._arrays = arrays
        self._all = [*arrays, *files]
        self._only_keys = only_keys

    def find(self, about: Says, is_pair: Callable[[Name, Name, bool], bool]) -> set[Parts]:
        """The arrays that have a counterpart.

        Args:
            about: a path is read by a part that says one of these things.
            is_pair: takes the name of an array, that of a neighbour, and whether they are keys of one file.
        """
        named = [parts for parts in self._arrays if _telling_part(parts, about).says & about]
        branches = defaultdict[Parts, _Branches](_Branches)
        for parts in self._all if named else ():
            for depth, part in enumerate(parts):
                branches[parts[:depth]].add(_telling_part(parts[depth:], about), part)

        @cache
        def with_counterpart(above: Parts, own: Name, in_one_file: bool) -> set[str]:
            return {part for other, part in branches[above].candidates(own) if is_pair(own, other, in_one_file)}

        found = set()
        for parts in named:
            file_depth = self._arrays[parts]
            for depth in range(file_depth if self._only_keys else 0, len(parts)):
                own = _telling_part(parts[depth:], about)
                beside = with_counterpart(parts[:depth], own, depth >= file_depth) if own.says & about else ()
                if any(part != parts[depth] for part in beside):
                    found.add(parts)
        return found


def _telling_part(parts: Parts, about: Says) -> Name:
    """The innermost part that says one of some things; else the outermost. But all below `real/` or `fake/` is just that."""
    names = [*map(read_name, parts)]
    plain = (name for name in names if name.says in (Says.REAL, Says.GENERATED) and not name.other_words)
    return next((name for name in (*plain, *reversed(names)) if name.says & about), names[0])


def _roles(neighbours: _Neighbours, source: Mapping[str, Any]) -> dict[Parts, str]:
    """The arrays that are not what their source is: TEST_ARRAYS, or why each is left out."""
    anything = SPLIT | SAMPLES | INPUTS
    if source.get("of_samples"):
        real = neighbours.find(anything, _is_real_beside_samples) - neighbours.find(anything, _is_conditional_beside_other)
        if any(_telling_part(parts, anything).says == Says.TRAINING for parts in real):
            tests = neighbours.find(SPLIT, _is_test_beside_training)
            real |= {parts for parts in tests if _telling_part(parts, anything).says == Says.TEST}
        return dict.fromkeys(real, "real images beside samples")
    if source["split"] == "heldout":
        training = neighbours.find(SPLIT, lambda own, other, in_one_file: _is_test_beside_training(other, own, in_one_file))
        roles = dict.fromkeys(training, "training data beside test data")
    else:
        roles = dict.fromkeys(neighbours.find(SPLIT, _is_test_beside_training), TEST_ARRAYS)
    return roles | dict.fromkeys(neighbours.find(anything, _is_generated_beside_real), "samples beside real images")


def _are_alike(own: Name, other: Name) -> bool:
    """Whether two names may be of one data set. `blood_test` and `train_station` are not."""
    return own.other_words <= other.other_words or other.other_words <= own.other_words


def _is_test_beside_training(own: Name, other: Name, in_one_file: bool) -> bool:
    return own.says & SPLIT == Says.TEST and Says.TRAINING in other.says and (in_one_file or _are_alike(own, other))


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
    if other.says == Says.RECONSTRUCTION:  # without samples, reconstructions are the model's output
        return not own.says & (Says.RECONSTRUCTION | Says.OUTPUT) and own.other_words == other.other_words
    if other.says & (INPUTS & ~Says.CONDITION) or (other.says and not other.says & SAMPLES):
        return False
    is_surely_real = bool(own.says & (Says.REAL | Says.NEIGHBOUR) or (own.says & SPLIT and own.data_words & {"x", "data"}))
    is_surely_real |= own.says == Says.TRAINING and bool(own.data_words) and in_one_file
    if is_surely_real and (in_one_file or own.other_words in (frozenset(), other.other_words)):
        return bool(other.says) or in_one_file or not own.other_words  # `real_portrait` and `portrait` may be two prompts
    if Says.OUTPUT in own.says:  # `samples_train` may be generated from training prompts
        return Says.GENERATED in other.says and Says.CONDITION not in own.says and own.other_words == other.other_words
    if own.says == Says.TEST and not (in_one_file or is_surely_real):  # trainers call their samples `validation`
        return False
    if not other.says:
        return not own.other_words and not other.other_words
    # One further word may name the data set, as in `cifar_train`. More are a prompt, and `class_cond` is a kind of model.
    return in_one_file or len(own.other_words - other.other_words) <= (Says.CONDITION not in own.says)


def _is_conditional_beside_other(own: Name, other: Name, in_one_file: bool) -> bool:
    """Beside `uncond`, the array `cond` has conditional samples."""
    return own.says == Says.CONDITION and any(word.startswith("uncond") for word in other.other_words)

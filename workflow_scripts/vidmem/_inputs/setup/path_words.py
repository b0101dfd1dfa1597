"""Tell the paths that a shell has put after an option from the targets and configurations that may follow them.

Standard library only.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Sequence
from functools import cache
from itertools import takewhile
from pathlib import Path

from ..._base.code_location import workflow_folder
from ..._base.machine.system import relative
from ..._base.run_marks import matches_outside_runs
from ..._run import paths

OPTIONS = ("--training", "--generated", "--held-out")
SEPARATOR = "\0"
"""Joins several paths to one value. No path has this character."""
CONFIGURATIONS = (".yaml", ".yml", ".json")
OUTPUT_FOLDERS = (paths.RESULTS.name, "reference_models")


def with_joined_paths(words: Sequence[str], commands: Collection[str] = ()) -> list[str]:
    """The words of an audit of folders, with all paths after each of OPTIONS as one value. Other commands stay as they are."""
    if not any(word.partition("=")[0] == "--training" for word in words):
        return list(words)
    joined: list[str] = []
    place = 0
    while place < len(words):
        word = words[place]
        option, _, first = word.partition("=") if word.startswith("-") else (words[place - 1] if place else "", "", word)
        further: list[str] = []
        if option in OPTIONS and first:
            following = takewhile(lambda other: not other.startswith("-"), words[place + 1 :])
            further = _further_paths(first, list(following), commands)
        joined.append(SEPARATOR.join([word, *further]))
        place += 1 + len(further)
    return joined


def _further_paths(first: str, following: list[str], commands: Collection[str]) -> list[str]:
    """The words up to the last that can only be a path, and then those of its folder, such as out/settings.json."""
    places = (place for place in reversed(range(len(following))) if _is_path(following[place], first, commands))
    last = next(places, None)
    if last is None:
        return []
    folder = os.path.dirname(following[last])
    beside = takewhile(lambda word: folder and os.path.dirname(word) == folder, following[last + 1 :])
    return [*following[: last + 1], *beside]


def _is_path(word: str, first: str, commands: Collection[str]) -> bool:
    """Whether a word is neither a command, a configuration, a rule nor an output of the workflow."""
    if not word or word in commands or word.endswith(CONFIGURATIONS):
        return False
    if word.isidentifier():
        return os.path.lexists(word) and word not in _rule_names()
    top, *below = relative(word).split("/")
    if top not in OUTPUT_FOLDERS:
        return True
    # Samplers write to a folder named results, too.
    is_of_audit = os.path.isfile(os.path.join(top, *below[:1], paths.AUDIT_SETTINGS.name))
    return relative(first).split("/")[0] == top and not is_of_audit and bool(expanded(word))


@cache
def _rule_names() -> frozenset[str]:
    files = [workflow_folder() / "Snakefile", *workflow_folder().glob("rules/*.smk")]
    return frozenset(name for file in files for name in re.findall(r"rule (\w+):", file.read_text(encoding="utf-8")))


def expanded(word: str) -> list[str]:
    """The path of this name, or else those that it matches as a pattern. The shells of Windows expand none."""
    is_there = os.path.lexists(word) or any(map(os.path.isfile, Path(word).parents))  # mnist.npz/x_test
    return [word] if is_there else sorted(matches_outside_runs(os.path.expanduser(word)))

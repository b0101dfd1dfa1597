"""Which words of a command line are values of options, and which stand by themselves."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Mapping, Sequence
from functools import cache

SETTINGS = "="
"""Arity of an option that takes the following words of the form KEY=VALUE."""
Arity = int | str | None
"""How many words an option takes: `nargs` of argparse, or SETTINGS."""

LIST_OPTIONS = f"""
import json, snakemake.cli
actions = snakemake.cli.get_argument_parser()._actions
print(json.dumps({{name: "{SETTINGS}" if one.nargs in ("*", "+") and "=" in str(one.metavar) else one.nargs
                  for one in actions for name in one.option_strings}}))
"""


@cache
def snakemake_options() -> dict[str, Arity]:
    """The options of Snakemake and its plugins; none if it cannot start. This takes a second, in a process of its own."""
    asked = subprocess.run([sys.executable, "-P", "-c", LIST_OPTIONS], capture_output=True, text=True, check=False)
    return {} if asked.returncode else json.loads(asked.stdout.splitlines()[-1])


def _arity(word: str, options: Mapping[str, Arity]) -> Arity:
    """Arity of an option as it is typed: abbreviated, with its value attached, or among joined letters as in -nc."""
    if word.startswith("--"):
        meant = [word] if word in options else [name for name in options if name.startswith(word)]
        return options[meant[0]] if meant else 0
    for place, letter in enumerate(word[1:], 2):
        if (arity := options.get(f"-{letter}", 0)) != 0:
            return arity if place == len(word) else 0
    return 0


def free_words(words: Sequence[str], options: Mapping[str, Arity]) -> tuple[list[int], list[int]]:
    """Places of the words that no option takes, and of those that an option takes although it does not need them.

    >>> free_words("-c 4 a -n b --config k=1 c --until d e".split(), {"-c": None, "-n": 0, "--config": "=", "--until": "+"})
    ([2, 4, 7], [6, 10])
    """
    free, spare = list[int](), list[int]()
    arity: Arity = 0
    for place, word in enumerate(words):
        if word.startswith("-"):
            arity = _arity(word, options)
        elif arity == 0 or (arity == SETTINGS and "=" not in word):
            free.append(place)
            arity = 0
        else:
            spare += [place] if arity in ("?", "*", SETTINGS) else []
            arity = "*" if arity in ("*", "+") else SETTINGS if arity == SETTINGS else 0
    return free, spare

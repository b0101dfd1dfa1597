"""What all generated pages share: their notice, their tables, and the docstrings below declarations."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from pathlib import Path
from typing import is_typeddict

COMMAND = "python -m vidmem._reference"
LIBRARY = Path(__file__).resolve().parents[1]
REPOSITORY = LIBRARY.parents[1]
"""The root of the clone, if the library lies in one."""


def notice(source: str) -> str:
    """The sentence which says that a file is generated, from which `source`, and by which command."""
    return f"Generated from {source} by `{COMMAND}`. Do not edit it by hand."


def page(title: str, source: str, *blocks: str) -> str:
    """The text of a generated page: its title, its notice, and those `blocks` of Markdown that are not empty."""
    return "\n\n".join(block.strip("\n") for block in (f"# {title}", f"*{notice(source)}*", *blocks) if block) + "\n"


def is_generated(text: str) -> bool:
    """Whether a page has the notice in its first lines."""
    return any(line.startswith("*Generated from ") for line in text.splitlines()[:5])


def table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    r"""A Markdown table, without a final line break. Each cell is put on one line, and its pipes are escaped.

    >>> print(table(["key", "meaning"], [["`a`", "x | y"]]))
    | key | meaning |
    | --- | --- |
    | `a` | x \| y |
    """
    return "\n".join(f"| {' | '.join(map(_cell, cells))} |" for cells in (heads, ["---"] * len(heads), *rows))


def _cell(text: str) -> str:
    return " ".join(text.split()).replace("\\|", "|").replace("|", "\\|")


def documented(body: Sequence[ast.stmt]) -> Iterator[tuple[ast.expr, str]]:
    """Yield the target and the docstring, on one line, of each assignment in `body` that has a docstring below it."""
    for declaration, following in pairwise(body):
        if isinstance(declaration, ast.AnnAssign | ast.Assign) and isinstance(following, ast.Expr):
            target = declaration.target if isinstance(declaration, ast.AnnAssign) else declaration.targets[0]
            if isinstance(following.value, ast.Constant) and isinstance(following.value.value, str):
                yield target, " ".join(following.value.value.split())


def meanings_in(record: type) -> dict[str, str]:
    """Attribute of a class -> the docstring below its declaration, on one line. Those of its base classes come first."""
    (definition,) = ast.parse(inspect.getsource(record)).body
    assert isinstance(definition, ast.ClassDef)
    meanings: dict[str, str] = {}
    for base in definition.bases:
        inherited = getattr(inspect.getmodule(record), ast.unparse(base), None)
        if is_typeddict(inherited):
            meanings |= meanings_in(inherited)  # type: ignore[arg-type]
    return meanings | {ast.unparse(target): meaning for target, meaning in documented(definition.body)}

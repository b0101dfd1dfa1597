"""What all generated pages share: their notice, their tables, and the docstrings below declarations."""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from pathlib import Path
from typing import is_typeddict

COMMAND = "python -m docs.generate"
REPOSITORY = Path(__file__).resolve().parents[2]
LIBRARY = REPOSITORY / "workflow_scripts/vidmem"
OPTION = re.compile(r"(?<![\w-])--[a-z][a-z-]*")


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


def code(text: str) -> str:
    """A text as a code span."""
    return f"`{text}`"


def prose(text: str) -> str:
    r"""A docstring or a help text as Markdown that reads the same on any page.

    Outside code spans, `<` and `$` are escaped, and options become code, because Sphinx would make a dash of their hyphens.
    A relative link is reduced to its text.

    >>> print(prose("--name <run> costs $1, unlike `<x>`. See [files](files.md)."))
    `--name` &lt;run> costs \$1, unlike `<x>`. See files.
    """
    parts = re.split(r"(`[^`]+`)", re.sub(r"\[([^\]]+)\]\((?!https?:)[^)\s]*\.md[^)\s]*\)", r"\1", text))
    parts[::2] = [OPTION.sub(r"`\g<0>`", part).replace("<", "&lt;").replace("$", "\\$") for part in parts[::2]]
    return "".join(parts)


def summary(node: ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef) -> str:
    """The first paragraph of a docstring, as Markdown on one line; '' without a docstring."""
    return prose(" ".join((ast.get_docstring(node) or "").partition("\n\n")[0].split()))

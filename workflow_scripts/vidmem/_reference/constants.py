"""Find the numeric constants of a module, with their values, in its source text."""

from __future__ import annotations

import ast
import operator
import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from .pages import documented
from .source import Module

PUBLIC = re.compile(r"[A-Z][A-Z0-9_]*")
"""The name of a public constant."""
CANDIDATE = re.compile(r"^[A-Z][A-Z0-9_, ]*(:.*)? = [^\"']", re.MULTILINE)
"""The start of an assignment that may be a numeric constant. A module without one need not be parsed."""
DRAWS = re.compile(r"^ *(from|import) (matplotlib|seaborn)\b", re.MULTILINE)
"""An import of a module that draws figures. Its constants are sizes of the layout, which no user looks up."""
MAX_VALUE_CHARACTERS = 100
"""A longer value is a table of data, which is easier to read in the code."""
OPERATORS: dict[type, Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.FloorDiv: operator.floordiv,
    ast.Pow: operator.pow,
}


def constants_of(module: Module, modules: Mapping[str, Module]) -> Iterator[tuple[str, str, str]]:
    """Yield the name, the value and the docstring of each public numeric constant that has a docstring.

    A value is shown as it is written. If it is arithmetic on other constants, its result comes first.

    Args:
        module: the module that defines the constants.
        modules: all modules by their names, for the constants that it imports.
    """
    if not CANDIDATE.search(module.text) or DRAWS.search(module.text):
        return
    values = dict(_assignments(module))
    for target, meaning in documented(module.tree.body):
        name, value = module.written(target), values.get(target)
        if value is None or not all(map(PUBLIC.fullmatch, name.split(", "))):
            continue
        if isinstance(target, ast.Tuple) and not isinstance(value, ast.Tuple):
            continue  # an enumeration, such as `A, B = range(2)`
        if (result := _result(value, module, modules)) is not None and not isinstance(value, ast.Constant):
            is_derived = any(isinstance(node, ast.Name) for node in ast.walk(value))
            yield name, f"{result:g} = {module.written(value)}" if is_derived else module.written(value), meaning
        elif _is_numeric(value) and len(module.written(value)) <= MAX_VALUE_CHARACTERS:
            yield name, module.written(value), meaning


def _assignments(module: Module) -> Iterator[tuple[ast.expr, ast.expr]]:
    for node in module.tree.body:
        if isinstance(node, ast.Assign):
            yield node.targets[0], node.value
        elif isinstance(node, ast.AnnAssign) and node.value:
            yield node.target, node.value


def _is_numeric(value: ast.expr) -> bool:
    """Whether an expression has literals, and all of them are numbers; or is a dictionary of plain numbers."""
    if isinstance(value, ast.Dict):
        return bool(value.values) and all(isinstance(entry, ast.Constant) and _is_numeric(entry) for entry in value.values)
    literals = [node.value for node in ast.walk(value) if isinstance(node, ast.Constant)]
    return bool(literals) and all(type(literal) in (int, float) for literal in literals)


def _result(value: ast.expr, module: Module, modules: Mapping[str, Module]) -> float | None:
    """The number that arithmetic on literals and constants gives; None for any other expression."""
    if isinstance(value, ast.Constant):
        return value.value if isinstance(value.value, int | float) and not isinstance(value.value, bool) else None
    if isinstance(value, ast.Name):
        return _named_number(value.id, module, modules)
    if isinstance(value, ast.BinOp) and type(value.op) in OPERATORS:
        left, right = _result(value.left, module, modules), _result(value.right, module, modules)
        return None if left is None or right is None else OPERATORS[type(value.op)](left, right)
    return None


def _named_number(name: str, module: Module, modules: Mapping[str, Module]) -> float | None:
    """The number that a module defines or imports under a name; None if the name stands for anything else."""
    for target, value in _assignments(module):
        if isinstance(target, ast.Name) and target.id == name:
            return _result(value, module, modules)
    for node in module.tree.body:
        if isinstance(node, ast.ImportFrom) and node.level and node.module:
            home = posixpath.normpath(posixpath.join(module.folder, *[".."] * (node.level - 1), *node.module.split(".")))
            for alias in node.names:
                if (alias.asname or alias.name) == name and home in modules:
                    return _named_number(alias.name, modules[home], modules)
    return None

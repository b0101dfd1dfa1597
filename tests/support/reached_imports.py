"""The packages that a script may import, read from its source and from that of the library.

Importing a module runs the imports at its top. Those inside a function or a class count once reached code names it.
"""

from __future__ import annotations

import ast
import sys
from collections import defaultdict, deque
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from importlib.util import resolve_name
from pathlib import Path

from syntax import tree_of

Place = tuple[str, str]
"""A module, and a name in it; '' for the code that runs when it is imported."""


def reached_packages(folder: Path, starts: Iterable[Place], unreached: Collection[Place] = ()) -> dict[str, set[Place]]:
    """Package -> the places that import it, for all packages outside `folder` and the standard library."""
    packages = defaultdict(set)
    waiting = deque(starts)
    seen = {*waiting, *unreached}
    while waiting:
        place = waiting.popleft()
        for used in _uses(folder, place[0]).get(place[1], ()):
            if not _file_of(folder, used[0]):
                packages[used[0].partition(".")[0]].add(place)
            elif used not in seen:
                seen.add(used)
                waiting.append(used)
    return {name: places for name, places in packages.items() if name not in sys.stdlib_module_names}


@cache
def _file_of(folder: Path, module: str) -> Path | None:
    path = folder.joinpath(*module.split("."))
    return next((file for file in (path.with_suffix(".py"), path / "__init__.py") if file.is_file()), None)


@cache
def _uses(folder: Path, module: str) -> dict[str, set[Place]]:
    """Name in a module -> what its definition imports or names."""
    file = _file_of(folder, module)
    package = ".".join(file.parent.relative_to(folder).parts)
    uses = defaultdict(set)
    uses[""] = {(package, "")} if package and _file_of(folder, package) else set()  # a stage of scripts is no package
    for statement in tree_of(file).body:
        owner = _defined_name(statement)
        for node in _running_nodes(statement):
            if isinstance(node, ast.Name):
                uses[owner].add((module, node.id))
            elif isinstance(node, ast.Import):
                uses[owner] |= {(alias.name, "") for alias in node.names}
            elif isinstance(node, ast.ImportFrom):
                origin = resolve_name("." * node.level + (node.module or ""), package)
                for alias in node.names:
                    inner = f"{origin}.{alias.name}"
                    imported = (inner, "*") if _file_of(folder, inner) else (origin, alias.name)
                    uses[owner].add((imported[0], ""))
                    if _file_of(folder, origin):
                        uses[owner or alias.asname or alias.name].add(imported)
    uses["*"] = {(module, name) for name in uses}
    return uses


def _defined_name(statement: ast.stmt) -> str:
    match statement:
        case ast.FunctionDef(name=name) | ast.ClassDef(name=name):
            return name
        case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
            return name
    return ""


def _running_nodes(node: ast.AST) -> Iterator[ast.AST]:
    """A node and all below it, without what only a type checker reads."""
    if isinstance(node, ast.If) and getattr(node.test, "id", "") == "TYPE_CHECKING":
        return
    yield node
    annotations = (getattr(node, "annotation", None), getattr(node, "returns", None))
    for child in ast.iter_child_nodes(node):
        if child not in annotations:
            yield from _running_nodes(child)

"""A leading underscore marks what no other module uses. Parameters and fields have none.

A package is marked private once, by its own name. Only the code for compatibility is exempt, because releases had such names.
"""

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest

OF_OTHER_LIBRARIES = {"_replace", "_parameters"}
"""Attributes of named tuples and of torch's modules, whose names the library happens to define, too."""


def is_private(name: str) -> bool:
    return re.match("_[^_]", name) is not None


def defined_names(nodes: list[ast.AST]) -> set[str]:
    """Functions, classes, variables and attributes of `self` that a module defines."""
    names = set()
    for node in nodes:
        match node:
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name) | ast.Name(id=name, ctx=ast.Store()):
                names.add(name)
            case ast.Attribute(value=ast.Name(id="self"), attr=name, ctx=ast.Store()):
                names.add(name)
    return names


def shared_names(nodes: list[ast.AST], defined_elsewhere: set[str]) -> Iterator[str]:
    """Parameters, fields, aliases, and the names that a module takes from the library's other modules."""
    for node in nodes:
        match node:
            case ast.arg(arg=name) | ast.alias(asname=str(name)):
                yield name
            case ast.ClassDef(body=body):
                yield from (ast.unparse(part.target) for part in body if isinstance(part, ast.AnnAssign))
            case ast.Attribute(attr=name) | ast.alias(name=name) if name in defined_elsewhere:
                yield name


@cache
def nodes_of(path: Path) -> list[ast.AST]:
    return list(ast.walk(ast.parse(path.read_text(encoding="utf-8"))))


def modules_in(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*.py") if "_compat" not in path.parts]


def test_parameters_fields_and_shared_names_are_plain(root):
    library = modules_in(root / "workflow_scripts/vidmem")
    private = {name for path in library for name in defined_names(nodes_of(path)) if is_private(name)} - OF_OTHER_LIBRARIES
    found = set()
    for path in modules_in(root / "workflow_scripts") + modules_in(root / "benchmarks"):
        names = shared_names(nodes_of(path), private - defined_names(nodes_of(path)))
        found |= {f"{path.relative_to(root)}: {name}" for name in names if is_private(name)}
    nodes_of.cache_clear()
    assert found == set()


def test_rules_and_tests_import_only_plain_names(root):
    found = []
    for path in [*root.glob("rules/*.smk"), *root.glob("tests/**/*.py")]:
        for names in re.findall(r"from vidmem\.[\w.]+ import (\([^)]*\)|[\w, ]+)", path.read_text(encoding="utf-8")):
            found += [f"{path.name}: {name}" for name in re.findall(r"(?<!as )\b_[a-zA-Z]\w*", names)]
    assert found == []


def test_modules_inside_a_package_are_plain(root):
    assert [path for path in root.glob("workflow_scripts/vidmem/*/**/*.py") if is_private(path.name)] == []


@pytest.mark.parametrize(
    "source",
    ["def f(_x): ...", "class A:\n    _x: int", "from .a import _x", "import a as _x", "a._x()"],
    ids=["parameter", "field", "import", "alias", "attribute"],
)
def test_an_underscore_is_found(source):
    assert list(shared_names(list(ast.walk(ast.parse(source))), {"_x"})) == ["_x"]

"""The name of a limit of the verifier has one value in the library."""

import re
from collections import defaultdict
from importlib import import_module

import pytest

DEFINITION = re.compile(r"^([A-Z][A-Z_0-9, ]*) = ", re.MULTILINE)


@pytest.fixture(scope="module")
def modules_of(root):
    """The name of each constant -> the modules that define it."""
    scripts = root / "workflow_scripts"
    modules = defaultdict(list)
    for path in (scripts / "vidmem").rglob("*.py"):
        parts = path.relative_to(scripts).with_suffix("").parts
        for names in DEFINITION.findall(path.read_text(encoding="utf-8")):
            for name in names.split(", "):
                modules[name].append(".".join(parts))
    return modules


@pytest.fixture(scope="module")
def limits(modules_of):
    """The numbers that the verifier and the alignment define, by name."""
    values = {}
    for name, modules in modules_of.items():
        for module in modules:
            if module.startswith(("vidmem._audit.verify.", "vidmem._audit.align.")):
                values[name] = getattr(import_module(module), name)
    return {name: value for name, value in values.items() if isinstance(value, int | float | tuple)}


def test_each_limit_is_defined_once_in_the_library(modules_of, limits):
    assert {name: modules_of[name] for name in limits if len(modules_of[name]) > 1} == {}

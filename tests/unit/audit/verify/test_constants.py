"""The verifier's page states the constants of the code, and the name of a limit has one value in the library."""

import re
from collections import defaultdict
from fractions import Fraction
from importlib import import_module

import pytest

DEFINITION = re.compile(r"^([A-Z][A-Z_0-9, ]*) = ", re.MULTILINE)
TABLE_ROW = re.compile(r"^\| `([A-Z_]+)` \| ([\d./]+) \|", re.MULTILINE)


@pytest.fixture(scope="module")
def page(root):
    return (root / "docs/reference/methods/verification.md").read_text(encoding="utf-8")


@pytest.fixture(scope="module")
def modules_of(root):
    """The name of each constant -> the modules that define it. Former names in _compat do not count."""
    scripts = root / "workflow_scripts"
    modules = defaultdict(list)
    for path in (scripts / "vidmem").rglob("*.py"):
        parts = path.relative_to(scripts).with_suffix("").parts
        if "_compat" in parts:
            continue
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


def test_the_table_has_the_value_of_each_constant_that_the_page_names(page, limits):
    stated = {name: float(Fraction(value)) for name, value in TABLE_ROW.findall(page)}
    named = re.findall(r"\b[A-Z]+(?:_[A-Z]+)+\b", page)
    assert "MIN_CHANGE_EVIDENCE" in stated
    assert stated == {name: limits.get(name) for name in named}


def test_each_limit_is_defined_once_in_the_library(modules_of, limits):
    assert {name: modules_of[name] for name in limits if len(modules_of[name]) > 1} == {}

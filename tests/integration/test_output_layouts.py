"""The layouts of the outputs are complete, and their wording is behind no expensive job.

The tests of each command compare the files that it writes with these layouts.
"""

import importlib
import pkgutil

import pytest

from docs.generate.outputs import LAYOUTS
from output_layouts import check_keys, check_names
from vidmem._base.code_digest import script_modules
from vidmem._records import outputs
from vidmem._records.outputs.layout import Layout, split_names
from vidmem._report.exhibits import catalogue

NESTED = Layout("a.json", "", {"models, models.<name>.p": "", "settings": ""}, {"models.<name>.hint": ""})


def test_every_layout_is_on_a_page():
    modules = [importlib.import_module(f"{outputs.__name__}.{one.name}") for one in pkgutil.iter_modules(outputs.__path__)]
    declared = [value for module in modules for value in vars(module).values() if isinstance(value, Layout)]
    assert [layout.title or layout.path for layout in declared if layout not in LAYOUTS] == []


def test_every_table_of_the_catalogue_has_a_layout():
    """A table may share the layout of another, whose description then names it."""
    paths = [f"tables/{name}.csv" for name in catalogue.TABLES if name != "matches"]
    paths += [f"paper/{name}" for name in catalogue.PAPER | catalogue.INVMM_PAPER if name.endswith(".csv")]
    assert [path for path in paths if not any(path == one.path or f"`{path}`" in one.about for one in LAYOUTS)] == []


def test_each_name_has_one_meaning():
    for layout in LAYOUTS:
        names = split_names([*layout.meanings, *layout.optional])
        assert len(set(names)) == len(names), layout.path
        assert all([*layout.meanings.values(), *layout.optional.values()]), layout.path


def test_a_new_wording_repeats_no_search_or_verification(root):
    scripts = root / "workflow_scripts"
    expensive = [
        path.stem for start in ("extract", "search", "scan", "verify", "probe_model") for path in scripts.glob(f"*/{start}*.py")
    ]
    assert {"search_content", "verify_matches"} <= set(expensive)
    assert [name for name in expensive if any("_records/outputs" in one for one in script_modules(scripts, name))] == []


def test_keys_are_compared_as_deep_as_they_are_declared():
    check_keys({"models": {"one": {"p": 1}, "other": {"p": 0, "hint": ""}}, "settings": {"any": 1}}, NESTED)


@pytest.mark.parametrize("model", [{"p": 1, "new": 2}, {"hint": ""}], ids=["an undeclared key", "a lost key"])
def test_a_nested_difference_is_found(model):
    with pytest.raises(AssertionError, match="layout"):
        check_keys({"models": {"one": model}, "settings": {}}, NESTED)


@pytest.mark.parametrize("columns", [["a", "b", "c"], ["a"]], ids=["an undeclared column", "a lost column"])
def test_a_difference_in_the_columns_is_found(columns):
    with pytest.raises(AssertionError, match="layout"):
        check_names(columns, Layout("a.csv", "", {"a, b": ""}))

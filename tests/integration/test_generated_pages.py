"""The generated files are up to date, and the command that writes them finds those that are not."""

import pytest

from vidmem._reference import command, details
from vidmem._reference.constants import constants_of
from vidmem._reference.pages import page
from vidmem._reference.source import Module

PAGE = page("A page", "the tests", "Its text.")


def test_the_generated_files_are_up_to_date(capsys):
    assert command.main(["--check"]) == 0, capsys.readouterr().out


def test_a_page_says_in_its_first_lines_how_it_is_generated():
    assert PAGE.splitlines()[2].startswith("*Generated from the tests by `python -m vidmem._reference`.")


@pytest.mark.parametrize("stored", [None, PAGE + "An edit by hand.\n"], ids=["missing", "edited"])
def test_an_outdated_page_is_named_by_the_check_and_then_written(tmp_path, capsys, stored):
    path, files = tmp_path / "docs/a.md", {"docs/a.md": PAGE}
    if stored:
        path.parent.mkdir()
        path.write_text(stored)
    assert command.update(tmp_path, files, check=True) == 1
    assert "docs/a.md" in capsys.readouterr().out
    assert (path.read_text() if path.exists() else None) == stored
    assert command.update(tmp_path, files, check=False) == 0
    assert path.read_text() == PAGE
    assert command.update(tmp_path, files, check=True) == 0


@pytest.mark.parametrize("check", [True, False])
def test_a_page_that_nothing_generates_is_named_and_kept(tmp_path, capsys, check):
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs/orphan.md").write_text(PAGE)
    (tmp_path / "docs/by-hand.md").write_text("# By hand\n")
    assert command.update(tmp_path, {}, check) == 1
    assert [line.split()[0] for line in capsys.readouterr().out.splitlines()] == ["docs/orphan.md"]
    assert (tmp_path / "docs/orphan.md").exists()


def test_an_installed_library_asks_for_a_clone(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(command, "REPOSITORY", tmp_path)
    with pytest.raises(SystemExit, match="2"):
        command.main([])
    assert "clone" in capsys.readouterr().err
    assert list(tmp_path.iterdir()) == []


LIMITS = '''"""Limits."""
from .units import SIDE as GRID
SMALL = 1e-6
"""Smallest |x| for <name>."""
TWICE = 2 * GRID
"""Derived."""
LOW, HIGH = 1, 2
"""A pair."""
SPEEDS = (0.5,  # half
          2)
"""A tuple."""
UNDOCUMENTED = 3
_PRIVATE = 4
"""Private."""
NAME = "text"
"""No number."""
FIRST, SECOND = range(2)
"""An enumeration."""
'''
CASES = '''"""A module.

Special cases:
    * One, on
      two lines, with --grid <name> for $1.
"""
class Reader:
    def read(self):
        """Read a file.

        Special cases:
            * Two, with `<name>`.

        Returns:
            No case.
        """
'''


def test_public_numeric_constants_with_a_docstring_are_shown_with_their_values():
    modules = {"a/limits": Module("a/limits", LIMITS), "a/units": Module("a/units", "SIDE = 16\n")}
    shown = {name: value for name, value, _ in constants_of(modules["a/limits"], modules)}
    assert shown == {"SMALL": "1e-6", "TWICE": "32 = 2 * GRID", "LOW, HIGH": "1, 2", "SPEEDS": "(0.5, 2)"}


def test_the_constants_of_a_figure_are_left_out():
    assert list(constants_of(Module("figure", f"{LIMITS}import matplotlib\n"), {})) == []


def test_special_cases_of_a_module_and_a_method_are_shown_as_markdown():
    of_module, of_method = details.special_cases(Module("reader", CASES))
    assert of_module.endswith("* One, on\n  two lines, with `--grid` &lt;name> for \\$1.")
    assert of_method.startswith("`Reader.read`")
    assert of_method.endswith("* Two, with `<name>`.")


@pytest.mark.parametrize(
    "text",
    ['"""A.\n\nSpecial cases:\n* Not indented.\n"""', 'A = 1\n"""A.\n\nSpecial cases:\n    * Of a constant.\n"""'],
    ids=["form", "place"],
)
def test_special_cases_that_would_not_be_shown_are_an_error(text):
    with pytest.raises(ValueError, match="reader.py"):
        details.special_cases(Module("reader", text))


def test_no_special_case_stands_outside_the_library(root):
    files = [*root.glob("workflow_scripts/*.py"), *root.glob("rules/**/*.smk")]
    assert [file.name for file in files if details.HEADING.search(file.read_text(encoding="utf-8"))] == []


def test_a_new_package_needs_a_topic():
    with pytest.raises(ValueError, match="TOPICS"):
        details.package_of("_new/module")

"""The generated files are up to date, and the command that writes them finds those that are not."""

import pytest

from docs.generate import command
from docs.generate.pages import page

PAGE = page("A page", "the tests", "Its text.")


def test_the_generated_files_are_up_to_date(capsys):
    assert command.main(["--check"]) == 0, capsys.readouterr().out


def test_a_page_says_in_its_first_lines_how_it_is_generated():
    assert PAGE.splitlines()[2].startswith("*Generated from the tests by `python -m docs.generate`.")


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

"""Every printed table of an audit can stand in a paper."""

import re
import shutil

import pytest

from vidmem._report.exhibits.catalogue import PRINTED_TABLES, TABLES
from vidmem._report.exhibits.table_layouts import LAYOUTS
from workflow_helpers import SMOKE


@pytest.fixture(scope="module")
def printed(smoke, run, tmp_path_factory):
    """A copy of the smoke audit after the target `tables`, and what that printed."""
    folder = shutil.copytree(smoke[0], tmp_path_factory.mktemp("printed") / "project", symlinks=True)
    return folder, run(folder, "--cores", "2", *SMOKE, "--", "tables").text


@pytest.fixture(scope="module")
def pages(printed):
    found = {path.stem: path.read_text(encoding="utf-8") for path in (printed[0] / "results/smoke/tables").glob("*.md")}
    assert len(found) > 10
    return found


def test_an_audit_writes_csv_and_the_target_tables_adds_the_other_forms(smoke, printed):
    of_audit, tables = (folder / "results/smoke/tables" for folder in (smoke[0], printed[0]))
    assert "may be older" not in printed[1]
    assert {path.suffix for path in of_audit.iterdir()} == {".csv", ".parquet"}
    for table in of_audit.glob("*.csv"):
        assert (tables / table.name).stat().st_mtime_ns == table.stat().st_mtime_ns, "no table was computed again"
        forms = [(tables / table.name).with_suffix(ending) for ending in (".md", ".tex")]
        assert [form.exists() and form.stat().st_size > 50 for form in forms] == [table.stem in PRINTED_TABLES] * 2, table


def test_printed_tables_follow_their_csv_files_also_after_they_were_put_aside(printed, run):
    tables = printed[0] / "results/smoke/tables"
    before = {name: (tables / name).read_text(encoding="utf-8") for name in ("corpus_status.md", "corpus_motion.tex")}
    (tables / "corpus_status.md").write_text("stale")
    for ending in ("md", "tex"):
        (tables / f"corpus_motion.{ending}").rename(tables / f"outdated-corpus_motion.{ending}")
    run(printed[0], "--cores", "1", *SMOKE, "--force", "--", "results/smoke/tables/corpus_status.csv")
    assert {name: (tables / name).read_text(encoding="utf-8") for name in before} == before
    for file in tables.glob("outdated-*"):
        file.unlink()


def rows_of(page):
    return [line[2:-2].split(" | ") for line in page.splitlines() if line.startswith("| ")]


def test_every_printed_table_has_a_layout():
    assert TABLES.keys() - LAYOUTS.keys() == {
        "clips",
        "metric_validation",
        "memorization_rates",
        "content_detectors",
        "motion_detectors",
    }


def test_captions_headings_and_notes_have_no_identifiers_and_no_long_numbers(pages):
    for name, page in pages.items():
        assert page.startswith("**"), name
        assert "| tiny-text |" not in page, "a table names a model by its label"
        lines = page.splitlines()
        assert re.findall(r"[a-z]+[._][a-z]+|\.\d{4,}", " ".join([*lines[:3], *page.split("\n\n")[2:]])) == [], name
        assert not re.search(r"\b(nan|inf|None)\b", page), name


def test_no_column_is_empty_and_every_gap_is_explained(pages):
    for name, page in pages.items():
        for heading, _, *cells in zip(*rows_of(page)):
            assert {*cells} - {"", "n/a"}, (name, heading)
            assert "n/a" not in cells or "A value is missing if" in page, (name, heading)

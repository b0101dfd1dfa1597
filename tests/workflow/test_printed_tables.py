"""Every printed table of an audit can stand in a paper."""

import re

import pytest

from vidmem._report.exhibits.catalogue import TABLES
from vidmem._report.exhibits.table_layouts import LAYOUTS


@pytest.fixture(scope="module")
def pages(smoke):
    found = {path.stem: path.read_text(encoding="utf-8") for path in (smoke[0] / "results/smoke/tables").glob("*.md")}
    assert len(found) > 10
    return found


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
        lines = page.splitlines()
        assert re.findall(r"[a-z]+[._][a-z]+|\.\d{4,}", " ".join([*lines[:3], *page.split("\n\n")[2:]])) == [], name
        assert not re.search(r"\b(nan|inf|None)\b", page), name


def test_no_column_is_empty_and_every_gap_is_explained(pages):
    for name, page in pages.items():
        for heading, _, *cells in zip(*rows_of(page)):
            assert {*cells} - {"", "n/a"}, (name, heading)
            assert "n/a" not in cells or "A value is missing if" in page, (name, heading)

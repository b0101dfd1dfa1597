"""The table that leads from the papers to the code names only what exists, and leaves out no exhibit."""

import ast
import re
from pathlib import Path

import pytest

from vidmem._report.exhibits.catalogue import FIGURES, PAPER, TABLES

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/papers.md"
ROWS = [line[2:-2].split(" | ") for line in PAGE.read_text(encoding="utf-8").splitlines() if line.startswith("| **")]
DEFINITION = re.compile(r"\[`([\w/]+\.py)::(\w+)`\]\(([^)]+)\)")
"""A link to a function, class or test: the file as it is shown, the name, and the link's target."""
OUTPUT = re.compile(r"`(\w+\.(?:csv|png))`")
EXHIBITS = {f"{name}.{ending}": entry for ending, kind in (("csv", TABLES), ("png", FIGURES)) for name, entry in kind.items()}
EXHIBITS |= PAPER


@pytest.mark.parametrize("row", ROWS, ids=lambda row: row[0].split("**")[1])
def test_a_row_names_a_function_and_a_test_that_exist(row):
    _, code, deviation = row
    definitions = DEFINITION.findall(code)
    assert len(definitions) == code.count("](")
    if not deviation.startswith("Not reproduced"):
        assert {name.startswith("test_") for _, name, _ in definitions} == {False, True}
    for shown, name, target in definitions:
        assert target.endswith(f"/{shown}")
        module = ast.parse((PAGE.parent / target).read_text(encoding="utf-8"))
        assert name in {node.name for node in module.body if isinstance(node, ast.FunctionDef | ast.ClassDef)}


def test_every_exhibit_of_the_papers_stands_in_a_row_with_its_number():
    subjects = {file: row[0] for row in ROWS for file in OUTPUT.findall(row[0])}
    assert set(subjects) <= set(EXHIBITS)
    numbers = {file: entry.number for file, entry in EXHIBITS.items() if re.match(r"Table|Figure|InvMM", entry.number)}
    assert numbers
    assert [file for file, number in numbers.items() if not re.search(rf"{number}\b", subjects.get(file, ""))] == []

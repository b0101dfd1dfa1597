"""Each method page leads to its code, and the notes in benchmarks/ can be found and followed."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
LIBRARY = "workflow_scripts/vidmem/"
METHODS = sorted(page for page in (ROOT / "docs/reference/methods").glob("*.md") if page.stem != "index")
NOTES = sorted([*ROOT.glob("benchmarks/*.md"), *ROOT.glob("benchmarks/studies/*/*.md")])


def prose_of(page: Path) -> str:
    return re.sub(r"^```.*?^```", "", page.read_text(encoding="utf-8"), flags=re.M | re.S)


def links_of(page: Path) -> list[tuple[Path, str]]:
    """The file and the anchor of each link into the repository."""
    places = re.findall(r"\]\((?!http)([^)#\s]*)#?([^)\s]*)\)", prose_of(page))
    return [(page.parent / (name or page.name), anchor) for name, anchor in places]


def anchors_of(page: Path) -> set[str]:
    headings = re.findall(r"^#+ (.+)$", prose_of(page), re.M)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def definitions_in(module: str) -> set[str]:
    tree = ast.parse((ROOT / LIBRARY / module).read_text(encoding="utf-8"))
    return {node.name for node in tree.body if isinstance(node, ast.FunctionDef | ast.ClassDef)}


@pytest.mark.parametrize("page", METHODS, ids=lambda page: page.name)
def test_a_method_page_names_its_code_before_its_first_section(page):
    opening = prose_of(page).partition("\n## ")[0]
    line = re.search(rf"^\*\*Code\*\*, in `{LIBRARY}`: (.+)$", opening, re.M)
    assert line, f"expected a line like: **Code**, in `{LIBRARY}`: `name` in `file.py`; `name` in `file.py`."
    for entry in line[1].split(";"):
        *names, module = re.findall(r"`([^`]+)`", entry)
        assert names
        assert set(names) <= definitions_in(module)


def test_the_index_of_the_benchmarks_links_to_every_note():
    index = ROOT / "benchmarks/README.md"
    assert set(NOTES) - {path for path, _ in links_of(index)} - {index} == set()


@pytest.mark.parametrize("note", NOTES, ids=lambda note: note.relative_to(ROOT / "benchmarks").as_posix())
def test_the_links_of_a_note_lead_to_files_and_headings(note):
    """Sphinx checks the anchors of docs/, but never reads the notes."""
    links = links_of(note)
    assert [path for path, _ in links if not path.exists()] == []
    assert [(path.name, anchor) for path, anchor in links if anchor and anchor not in anchors_of(path)] == []

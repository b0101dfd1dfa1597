"""Names and captions of any length, depth and characters cost little, and stay text."""

import json
import zipfile

import pandas as pd
import pytest
from markdown_it import MarkdownIt

from trainer_folders import encoded, fill, read_all, view
from vidmem._base.lists import delimited
from vidmem._base.lists.list_files import read_list
from vidmem._base.text import as_markdown
from vidmem._report.coverage import lost_captions
from vidmem._report.pages.rendering import packed


@pytest.mark.parametrize("text", ["__init__ *sks* ~~a~~", "_a_b_ `c` [d](e) ![f](g)", "<b>&amp; a\\*b | #1", "**a_"])
def test_markdown_shows_a_name_as_it_is(text):
    (inline,) = MarkdownIt().enable("strikethrough").parseInline(as_markdown(text))
    assert [(token.type, token.content) for token in inline.children] == [("text", text)]


def test_the_data_of_a_page_has_no_mark_that_turns_text_around():
    assert json.loads(packed({"file": "a\u202eb\u2067 \\u202e שלום"})) == {"file": "a\ufffdb\ufffd \\u202e שלום"}


def test_a_long_row_is_not_taken_apart_as_a_possible_header(tmp_path, monkeypatch):
    caption = "a red car " * 200_000
    (tmp_path / "metadata.csv").write_text(f"file_name,text\na.png,{caption}\n")
    parsed = []
    cells = delimited._cells
    monkeypatch.setattr(delimited, "_cells", lambda text, mark: parsed.append(len(text)) or cells(text, mark))
    ((_, row),) = read_list(tmp_path / "metadata.csv", ["file_name"], ["text"])
    assert row["text"] == caption.strip()
    assert max(parsed) < 100


def test_members_with_endless_paths_are_read_under_shorter_names(tmp_path):
    with zipfile.ZipFile(tmp_path / "part.zip", "w") as archive:
        for number, name in enumerate(["d/" * 20_000 + "a.png", "d/" * 20_001 + "a.png", "x" * 60_000 + ".png"]):
            archive.writestr(name, encoded(view(number)))
    found = read_all(tmp_path)
    assert [row["status"] for row, _ in found.values()] == ["ok"] * 3
    assert max(map(len, found)) < 1100


def test_captions_that_cannot_be_decoded_are_counted_and_named(tmp_path):
    fill(tmp_path, {f"{name}.png": view(number) for number, name in enumerate("abc")})
    fill(tmp_path, {"a.txt": "a cat", "b.txt": "красная машина".encode("cp1251"), "c.txt": b"a\x01cat"})
    clips = pd.DataFrame([row for row, _ in read_all(tmp_path).values()])
    expected = {"n": 2, "file": "b.png", "reason": "it is in an unknown encoding"}
    assert lost_captions([clips[2:], clips[:2]]) == {"lost_captions": expected}

"""Users' lists: nothing is shifted, swallowed or lost; what is wrong is named with its line."""

import pytest

from vidmem._base.code_digest import digest_modules, imported_modules
from vidmem._base.lists.list_files import open_list, read_list
from vidmem.errors import VidmemError


def rows(path, text, required=("prompt",), optional=("target",), encoding="utf-8"):
    path.write_bytes(text.encode(encoding))
    return list(read_list(path, required, optional))


def test_rows_come_with_their_lines(tmp_path):
    found = rows(tmp_path / "l.csv", '\ufeffprompt,target\n"a, quoted\nline",t\n🎉 <b>\n')
    assert found == [(3, {"prompt": "a, quoted\nline", "target": "t"}), (4, {"prompt": "🎉 <b>", "target": ""})]
    assert rows(tmp_path / "l.csv", "prompt\n" + "x" * 200_000 + "\n")[0][1]["prompt"] == "x" * 200_000


@pytest.mark.parametrize(
    ("text", "encoding", "messages"),
    [
        ("prompt\na cat, on a mat\n", "utf-8", ["'on a mat'", "line 2", "quote commas"]),
        ("prompt,target\na,t\nb,t,u\n", "utf-8", ["2 cells", "line 3"]),
        ('prompt\n"a cat\na dog\n', "utf-8", ["not closed"]),
        ("prompt\ncafé\n", "latin-1", ["UTF-8"]),
        ("", "utf-8", ["columns prompt", "the first line names the columns"]),
        ("promt\na\n", "utf-8", ["columns prompt and some of target", "promt"]),
        ("prompt,prompt\na,b\n", "utf-8", ["columns prompt"]),
        ("prompt,tarjet\na,b\n", "utf-8", ["rename 'tarjet' to 'target'"]),
    ],
)
def test_what_is_wrong_is_named(tmp_path, text, encoding, messages):
    with pytest.raises(VidmemError) as caught:
        rows(tmp_path / "l.csv", text, encoding=encoding)
    assert all(message in str(caught.value) for message in [*messages, "l.csv"]), str(caught.value)


def test_a_digest_follows_imports(tmp_path):
    (tmp_path / "inner").mkdir()
    (tmp_path / "a.py").write_text("from .b import thing\nfrom .inner import c\n")
    (tmp_path / "b.py").write_text("import os\n")
    (tmp_path / "inner/c.py").write_text("def late():\n    from ..d import x\n")
    (tmp_path / "d.py").write_text("")
    (tmp_path / "other.py").write_text("")
    assert imported_modules(tmp_path, ["a"]) == ["a", "b", "d", "inner/c"]
    before = digest_modules(tmp_path, imported_modules(tmp_path, ["a"]))
    (tmp_path / "other.py").write_text("1\n")
    assert digest_modules(tmp_path, imported_modules(tmp_path, ["a"])) == before
    (tmp_path / "d.py").write_text("1\n")
    assert digest_modules(tmp_path, imported_modules(tmp_path, ["a"])) != before


def test_the_library_names_its_own_imports(root):
    found = imported_modules(root / "workflow_scripts/vidmem", ["_audit/search/scores"])
    assert {
        "_video_paper/method/content",
        "errors",
        "_audit/extract/clip_features",
        "_video_paper/method/motion",
        "_audit/search/scores",
        "_base/store",
    } <= set(found)
    assert "_report/exhibits/figures" not in found


GROUPED = "Video,,Training\npath,caption,copies\na.mp4,a cat,5\n"


def test_the_header_is_the_line_that_names_most_columns(tmp_path):
    (tmp_path / "a.csv").write_text(GROUPED)
    ((_, row),) = read_list(tmp_path / "a.csv", ["path|file|video"], ["caption", "copies"])
    assert row == {"path": "a.mp4", "caption": "a cat", "copies": "5"}
    (tmp_path / "b.csv").write_text("clip,type\na.mp4,video\nb.mp4,video\n")
    with pytest.raises(VidmemError, match="columns path"):
        list(read_list(tmp_path / "b.csv", ["path|file|video"]))


def test_each_object_may_spell_a_column_in_its_own_way(tmp_path):
    (tmp_path / "a.jsonl").write_text('{"path": "a.mp4"}\n{"file_name": "b.mp4"}\n{"Path": "c.mp4"}\n')
    assert [row["path"] for _, row in read_list(tmp_path / "a.jsonl", ["path|file_name"])] == ["a.mp4", "b.mp4", "c.mp4"]


def test_published_text_stays_as_published(tmp_path):
    (tmp_path / "a.csv").write_text("name,note\n a man,'-shaped\n")
    names, rows = open_list(tmp_path / "a.csv")
    assert list(rows(names)) == [(2, {"name": " a man", "note": "'-shaped"})]


def test_a_caption_in_brackets_that_is_no_list_is_a_text(tmp_path):
    (tmp_path / "a.csv").write_text("path,caption\na.mp4,['\\underline x']\n")
    ((_, row),) = read_list(tmp_path / "a.csv", ["path"], ["caption"])
    assert row["caption"] == "['\\underline x']"

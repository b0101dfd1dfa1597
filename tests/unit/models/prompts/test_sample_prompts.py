"""Sample prompts of trainers, and lists as workbooks or with the columns of trainers and papers."""

import numpy as np
import openpyxl
import pytest

from refusals import refused
from vidmem._base.lists.list_files import read_list
from vidmem._inputs.listing.list_root import PATH
from vidmem._models.prompts.prompt_lists import load_prompt_list
from vidmem._models.prompts.sample_prompts import n_changed

WORDS = ("a cat", "well-lit", "x--y", "-- so", "C#", "雪,", "(red:1.2)", "--")
OPTIONS = (" --n low quality, blurry", " --w 512", " --h 768", " --d 1", " --l 7.5", " --s 28", " --f 25", " --i in/a.png")


def prompts(path, **keys):
    return load_prompt_list(path, **keys).table["prompt"].tolist()


@pytest.mark.parametrize("seed", range(20))
def test_comments_and_options_are_no_prompts(tmp_path, seed):
    rng, path = np.random.default_rng(seed), tmp_path / "sample.txt"
    texts = [" ".join(["the", *rng.choice(WORDS, rng.integers(5))]) for _ in range(6)]
    lines = [text + "".join(rng.permutation(OPTIONS)[: rng.integers(1, 5)]) for text in texts]
    for other in rng.choice(["# prompt 1", "#off --w 512", "  # note", ""], 3):
        lines.insert(rng.integers(len(lines)), other)
    path.write_text("\n".join(lines), encoding="utf-8")
    assert (prompts(path), n_changed(path)) == (texts, 9)
    assert prompts(path, columns={"prompt": "prompt"}) == lines


def test_captions_that_only_look_so_stay(tmp_path):
    lines = ["#sunset at the pier", "a castle --ar 16:9 --s 750", "room # 3"]
    (tmp_path / "a.txt").write_text("\n".join(lines))
    assert (prompts(tmp_path / "a.txt"), n_changed(tmp_path / "a.txt")) == (lines, 0)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("a.toml", '[prompt]\nwidth = 512\n[[prompt.subset]]\nprompt = "a cat"\n'),
        ("vbench.json", '[{"prompt_en": "a cat", "dimension": ["color"]}]'),
        ("drawbench.csv", "Prompts,Category\na cat,Colors\n"),
        ("msrvtt.csv", "key,video_id,sentence\nret0,video1,a cat\n"),
    ],
)
def test_lists_of_trainers_and_papers(tmp_path, name, text):
    (tmp_path / name).write_text(text)
    assert prompts(tmp_path / name) == ["a cat"]


def rows(path):
    return [(line, row["path"], row["caption"], row["copies"]) for line, row in read_list(path, PATH, ("caption", "copies"))]


def test_further_names_count_only_without_the_usual_ones(tmp_path):
    (tmp_path / "a.csv").write_text("media_path,cap\na.mp4,a cat\n")
    (tmp_path / "b.csv").write_text("image_path,tags,path,caption\nfirst.png,cat,a.mp4,a cat\n")
    assert rows(tmp_path / "a.csv") == rows(tmp_path / "b.csv") == [(2, "a.mp4", "a cat", "")]


def workbook(path, **sheets):
    book = openpyxl.Workbook()
    for title, cells in sheets.items():
        sheet = book.create_sheet(title)
        for row in cells:
            sheet.append(row)
    book.save(path)
    return path


def test_a_workbook_is_read_from_the_sheet_with_the_columns(tmp_path):
    table = [["My clips"], [], [None, "Video Path", "Caption", "copies"], [None, "a.mp4", "two\nlines", 3], [],
             [None, "b.mp4", 1984], [None, "Total", None, 3]]  # fmt: skip
    path = workbook(tmp_path / "a.xlsx", notes=[["read me"]], clips=table)
    assert rows(path) == [(4, "a.mp4", "two\nlines", "3"), (6, "b.mp4", "1984", "")]
    assert prompts(workbook(tmp_path / "b.xlsx", first=[["prompt"], ["a cat"]])) == ["a cat"]


def test_what_a_workbook_leaves_open_is_refused(tmp_path):
    table = [["path", "caption"], ["a.mp4", '=CONCAT("a", "cat")']]
    refused(lambda: rows(workbook(tmp_path / "a.xlsx", one=table)), "a formula without one", "line 2")
    refused(lambda: rows(workbook(tmp_path / "a.xlsx", train=table[:1], test=table[:1])), "one sheet", "train, test")
    (tmp_path / "a.xlsx").write_text("path\na.mp4\n")
    refused(lambda: rows(tmp_path / "a.xlsx"), "a whole workbook")

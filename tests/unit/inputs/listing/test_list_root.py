"""A list's files are sought in a few places, and a namesake anywhere else is not taken for a lost file."""

from pathlib import Path

import pytest

from vidmem._inputs.listing.list_root import root_of_list

LIST = "home/project/data/meta/list.csv"


def is_found(tmp_path, monkeypatch, stated, file, split, working="home/project"):
    for name, text in ((LIST, f"path\n{stated}\n"), (file, "")):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.chdir(tmp_path / working)
    return Path(root_of_list(tmp_path / LIST, split), stated).is_file()


@pytest.mark.parametrize(
    ("stated", "file", "splits"),
    [
        ("a.png", "home/project/data/meta/a.png", {"member", "heldout", None}),
        ("project/data/meta/clips/a.png", "home/project/data/meta/clips/a.png", {"member", "heldout", None}),
        ("a.png", "home/project/data/meta/images/a.png", {"member", "heldout"}),
        ("a.png", "home/project/data/meta/train/a.png", {"member"}),
        ("clips/a.png", "home/project/data/clips/a.png", {"member", "heldout"}),
        ("clips/a.png", "home/project/clips/a.png", {"member", "heldout"}),
        ("a.png", "home/project/data/a.png", set()),
        ("./a.png", "home/project/a.png", set()),
        ("a.png", "home/a.png", set()),
        ("clips/a.png", "home/clips/a.png", set()),
    ],
)
def test_a_file_is_found_only_in_the_documented_places(tmp_path, monkeypatch, stated, file, splits):
    assert {split for split in ("member", "heldout", None) if is_found(tmp_path, monkeypatch, stated, file, split)} == splits


def test_two_folders_above_is_no_place_unless_it_is_the_working_folder(tmp_path, monkeypatch):
    assert not is_found(tmp_path, monkeypatch, "clips/a.png", "home/project/clips/a.png", "member", working=".")

"""Parquet files with images or videos are read as a folder is."""

import json

import numpy as np
import pandas as pd
import pyarrow
import pyarrow.parquet
import pytest

from long_videos import write
from trainer_folders import POINTER, encoded, fill, folder_source, footage, listed, pan, read_all, view
from vidmem._inputs.datasets.items.item import UNREAD
from vidmem._inputs.datasets.layouts import is_still
from vidmem._inputs.listing.source_column import column_values
from vidmem._inputs.setup.given_paths import is_folder, is_list


def cell(number):
    return {"bytes": encoded(view(number)), "path": f"{number}.png"}


def table(**columns):
    return pd.DataFrame(columns).to_parquet(row_group_size=2)


@pytest.mark.parametrize("cells", [[*map(cell, range(3))], [cell(number)["bytes"] for number in range(3)]])
def test_each_row_has_its_pixels_and_its_caption_in_the_folder_and_in_the_file(tmp_path, cells):
    fill(tmp_path, {"data/train-0.parquet": table(photo=cells, text=[*"abc"], who=[*"xxy"]), "README.md": "a set"})
    for path, name in ((tmp_path, "data/train-0.parquet"), (tmp_path / "data/train-0.parquet", "train-0.parquet")):
        read = read_all(path)
        for number, caption in enumerate("abc"):
            row, frames = read[f"{name}#{number}"]
            assert row["caption"] == caption
            assert np.array_equal(frames, [view(number)])
        files = [(name, name) for name in footage(path)]
        assert [*dict(column_values(files, "who", folder_source(path))).values()] == [*"xxy"]


def test_the_media_of_a_row_are_one_example_without_its_mask_and_its_sound(tmp_path):
    video = write(tmp_path / "a.mp4", pan(0, 8)).read_bytes()
    mask = encoded(np.uint8(view(0)[..., 0] > 99) * 255)
    columns = {"source": [cell(0), None], "target": [video] * 2, "views": [[], [cell(1), cell(2)]], "mask": [mask] * 2}
    root = fill(tmp_path / "set", {"a.parquet": table(**columns, audio=[video] * 2, latent=[b"123"] * 2)})
    assert [(item.example, item.row.line, item.role, is_still(item)) for item in listed(root).values()] == [
        ("a.parquet#0", 1, "source", True),
        ("a.parquet#0", 1, "target", False),
        ("a.parquet#1", 2, "target", False),
        ("a.parquet#1", 2, "views 0", True),
        ("a.parquet#1", 2, "views 1", True),
    ]
    read = read_all(root, include=["mask"])
    assert np.array_equal(read["a.parquet#1 (views 1)"][1], [view(2)])
    assert [len(read[f"a.parquet#0 ({role})"][1]) for role in ("target", "mask")] == [4, 1]


def test_classes_have_the_names_that_the_hub_stores(tmp_path):
    about = {"huggingface": json.dumps({"info": {"features": {"label": {"names": ["cat", "dog"]}}}})}
    written = pyarrow.table({"img": [cell(0), cell(1)], "label": [1, 0]}, metadata=about)
    pyarrow.parquet.write_table(written, tmp_path / "a.parquet")
    assert [(item.label, item.caption) for item in listed(tmp_path).values()] == [("dog", "dog"), ("cat", "cat")]


def test_test_files_are_held_out_only_beside_training_files(tmp_path):
    def splits(path, **keys):
        return [item.split for item in listed(path, **keys).values()]

    fill(tmp_path, {name: table(image=[cell(0)]) for name in ("test-0.parquet", "train-0.parquet", "valleys.parquet")})
    assert splits(tmp_path) == ["heldout", "member", "member"]
    assert splits(tmp_path, include=["test-*"]) == ["member"] * 3
    assert splits(tmp_path, split="heldout") == ["heldout"] * 3
    assert splits(tmp_path / "test-0.parquet") == ["member"]


def test_damaged_rows_and_files_have_a_status(tmp_path):
    whole = table(image=[{"bytes": b"junk", "path": None}, {"bytes": None, "path": "a.png"}, None, cell(0)])
    read = read_all(fill(tmp_path, {"a.parquet": whole, "cut.parquet": whole[:-20], "pointer.parquet": POINTER}))
    assert [read[f"a.parquet#{row}"][0]["status"] for row in range(4)] == ["undecodable", "missing", "missing", "ok"]
    assert read["cut.parquet"][0]["reason"].startswith(f"{UNREAD}: a damaged")
    assert "git lfs pull" in read["pointer.parquet"][0]["reason"]


def test_a_list_of_files_with_thumbnails_stays_a_list(tmp_path):
    fill(tmp_path, {"a.parquet": table(path=["a.png"], thumbnail=[cell(0)])})
    assert is_folder(tmp_path / "a.parquet")
    fill(tmp_path, {"b.parquet": table(path=["b.png"], thumbnail=[cell(0)]), "b.png": view(0)})
    assert is_list(tmp_path / "b.parquet")

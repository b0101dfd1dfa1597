"""The cheap count of a corpus is near that of its full listing."""

import io
import tarfile
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

from sized_audits import films, sized
from vidmem._inputs.setup import counting
from vidmem._workflow.estimate.sizes import size_audit


def size_of(*sources):
    return sized(films(sources=sources)).size_of("films")


def webvid(rows):
    """Its captions get longer, so that the first lines would mislead."""
    captions = ["word " * (1 + 40 * row // rows) for row in range(rows)]
    return pd.DataFrame({"videoid": range(rows), "name": captions, "duration": "PT00H00M19S"})


@pytest.mark.parametrize(("ending", "parts"), [("csv", 1), ("csv", 40), ("parquet", 1)])
def test_a_long_list_is_sampled(ending, parts):
    Path("lists").mkdir()
    table = webvid(30_000)
    for part in range(parts):
        getattr(table[part::parts], f"to_{ending}")(f"lists/{part}.{ending}", index=False)
    webvid(70).to_csv("val.csv")
    size = size_of({"kind": "webvid", "path": "lists"}, {"kind": "webvid", "path": "val.csv", "split": "heldout"})
    assert size.items == pytest.approx(30_070, rel=0.1)
    assert (size.heldout, size.images, size.video_s, size.origin) == (70, 0, 19, "lists")


def test_the_test_list_of_ucf101_is_held_out():
    for name, group, count in (("trainlist01", 1, 1200), ("testlist01", 2, 300)):
        Path(f"{name}.txt").write_text("".join(f"A/v_A_g0{group}_c{clip}.avi\n" for clip in range(count)))
    assert size_of({"kind": "ucf101", "path": "trainlist01.txt"})[:2] == (1500, 300)


def test_a_folder_is_counted_by_its_names_and_a_link_is_followed_once():
    Path("data/inner").mkdir(parents=True)
    for name in ("a.mp4", "a.txt", "inner/b.MOV", "inner/c.png", "._a.mp4"):
        Path("data", name).touch()
    Path("data/inner/back").symlink_to("..")
    assert size_of({"kind": "folder", "path": "data"})[:3] == (3, 0, 1)


def test_the_first_tars_stand_for_all(monkeypatch):
    monkeypatch.setattr(counting, "FIRST_ITEMS", 5)
    Path("tars").mkdir()
    for number in range(4):
        with tarfile.open(f"tars/{number}.tar", "w") as tar:
            for key in range(8):
                member = tarfile.TarInfo(f"{number}{key}.jpg")
                member.size = 3
                tar.addfile(member, io.BytesIO(b"abc"))
    assert size_of({"kind": "webdataset", "path": "tars"})[:3] == (32, 0, 32)


@pytest.mark.parametrize("name", ["list.csv", "list.parquet", "list.json", "list.xlsx"])
def test_a_damaged_list_is_left_to_the_checks(name):
    Path(name).write_bytes(b"\x00\xff no list")
    assert size_of({"kind": "webvid", "path": name}).origin == "unknown"
    assert sized(films(50, [{"kind": "webvid", "path": name}])).size_of("films").items == 50


@pytest.mark.parametrize("n_loose", [0, 2])
def test_the_images_of_an_array_in_a_folder_count_for_requests_and_estimate_alike(n_loose):
    Path("data").mkdir()
    np.save("data/images.npy", np.random.default_rng(0).integers(0, 256, (1500, 16, 16, 3), np.uint8))
    for name in ("cat", "dog")[:n_loose]:
        Path(f"data/{name}.png").touch()
    audit = sized(films(sources=[{"kind": "folder", "path": "data"}]))
    assert audit.size_of("films")[:3] == size_audit(audit.config).model.audit.size_of("films")[:3]
    assert audit.size_of("films").images == 1500 + n_loose


@pytest.mark.parametrize("videos", [(0, 8, 0, 8), (4, 4, 4, 4)])
def test_failed_downloads_do_not_count_wherever_they_lie(monkeypatch, videos):
    monkeypatch.setattr(counting, "FIRST_ITEMS", 3)
    Path("tars").mkdir()
    for number, good in enumerate(videos):
        with tarfile.open(f"tars/{number}.tar", "w") as tar:
            for key in range(8):
                tar.addfile(tarfile.TarInfo(f"{key}.{'mp4' if key < good else 'txt'}"))
    assert size_of({"kind": "webdataset", "path": "tars"}).items == 16


def test_an_array_is_counted_again_only_when_it_changes(monkeypatch):
    monkeypatch.setattr(counting, "KEPT_ITEMS", 5)
    monkeypatch.setenv("VIDMEM_KEPT_LISTS", "lists")
    Path("data").mkdir()
    for items in (8, 9):
        np.save("data/videos.npy", np.random.default_rng(0).integers(0, 256, (items, 6, 16, 16, 3), np.uint8))
        size = size_of({"kind": "folder", "path": "data"})
        assert size.videos == items
        with monkeypatch.context() as changed:
            changed.delattr(counting, "count_listed")
            assert size_of({"kind": "folder", "path": "data"}) == size

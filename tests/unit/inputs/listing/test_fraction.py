"""The stated part of a source: seeded, nested, and chosen from a long list once."""

import io
import json
import tarfile

import pandas as pd
import pytest

from vidmem._inputs.listing import fraction as parts
from vidmem._inputs.listing.corpus import list_source, listed_items
from vidmem._inputs.listing.listing_files import KEPT_LISTS
from vidmem._workflow.part_files import save_part_files
from vidmem.errors import VidmemError


def webvid(folder, ids=range(1000), **keys):
    rows = "".join(f"{one},clip {one},{one}.mp4,clip {one},=address\n" for one in ids)
    (folder / "list.csv").write_text("videoid,name,video,caption,contentUrl\n" + rows)
    return {"name": "w", "kind": "webvid", "path": str(folder / "list.csv"), "split": "member", "repository": None} | keys


def names(source, **keys):
    return {item.name for item in list_source(source | keys)}


def test_a_larger_part_contains_a_smaller_one(tmp_path):
    source = webvid(tmp_path)
    assert names(source, fraction=0.01) < names(source, fraction=0.1) < names(source, fraction=1) == names(source)
    assert 70 < len(names(source, fraction=0.1)) < 130
    assert len(names(source, fraction=0.1) & names(source, fraction=0.1, fraction_seed=1)) < 25


def test_a_part_stays_with_another_order_name_or_version_of_the_library(tmp_path):
    expected = {"40", "48", "60"}
    assert names(webvid(tmp_path, range(100)), fraction=0.05) == expected
    assert names(webvid(tmp_path, [f"{one}.0" for one in reversed(range(100))]), fraction=0.05, name="other") == expected


@pytest.mark.parametrize("kind", ["webvid", "openvid"])
def test_passing_over_rows_equals_choosing_among_all_items(tmp_path, kind):
    source = webvid(tmp_path, kind=kind)
    part = source | {"fraction": 0.2}
    expected = [item for item in list_source(source) if parts.is_in_part(item.name, part)]
    assert list_source(part) == expected
    assert parts.count_left_out(part) == {"member": 1000 - len(expected)}


def test_the_segments_of_a_file_stay_together(tmp_path):
    (tmp_path / "l.csv").write_text("path,start_s\n" + "".join(f"{one // 3}.mp4,{one % 3}\n" for one in range(90)))
    source = {"name": "l", "kind": "list", "path": str(tmp_path / "l.csv"), "split": "member", "fraction": 0.5}
    assert len(list_source(source)) == 3 * len(names(source)) < 90


def test_an_empty_part_is_an_error(tmp_path):
    with pytest.raises(VidmemError, match="none of 1,000 at fraction 1e-09"):
        list_source(webvid(tmp_path, fraction=1e-9))


def test_a_run_reads_the_list_again_only_if_it_has_changed(tmp_path, monkeypatch):
    source = webvid(tmp_path, fraction=0.1)
    expected = list_source(source)
    monkeypatch.setenv(KEPT_LISTS, str(tmp_path / "lists"))
    next(listed_items(source))  # a listing that is broken off must not be kept
    assert list_source(source) == expected
    with monkeypatch.context() as patched:
        patched.setattr(parts, "_chosen", None)
        assert list_source(source) == expected
        assert parts.count_left_out(source).total() == 1000 - len(expected)
    assert len(list_source(webvid(tmp_path, range(2000), fraction=0.1))) > len(expected)


def test_the_files_of_a_part_are_named_before_they_are_there(tmp_path):
    source = webvid(tmp_path, fraction=0.01)
    first, *others = list_source(source)
    (tmp_path / f"{first.name}.mp4").write_bytes(b"video")
    save_part_files({"c": {"sources": [source]}}, tmp_path)
    table = pd.read_csv(tmp_path / "part.csv")
    assert dict(zip(table["path"], table["present"])) == {first.path: True} | {item.path: False for item in others}
    assert set(table["url"]) == {"'=address"}
    assert f"{len(table)} of 1,000 items. Here: 1." in (tmp_path / "part.txt").read_text()


def downloaded_tars(folder, has_list=True):
    """As video2dataset writes them: every other of 40 downloads has failed, and has left only its .json."""
    rows = [{"key": f"{key:04}", "status": "failed_to_download" if key % 2 else "success"} for key in range(40)]
    folder.mkdir()
    with tarfile.open(folder / "0.tar", "w") as tar:
        for row in rows:
            for ending in ("json", "mp4") if row["status"] == "success" else ("json",):
                member = tarfile.TarInfo(f"{row['key']}.{ending}")
                member.size = len(content := json.dumps(row).encode())
                tar.addfile(member, io.BytesIO(content))
    if has_list:
        pd.DataFrame(rows).to_parquet(folder / "0.parquet")
    return {"name": "w", "kind": "webdataset", "path": str(folder), "split": "member", "repository": None}


@pytest.mark.parametrize("has_list", [True, False])
def test_a_failed_download_in_a_tar_counts_once_and_as_missing(tmp_path, has_list):
    source = downloaded_tars(tmp_path / "tars", has_list)
    assert [(item.status, item.read_as) for item in list_source(source) if item.problem] == [
        ("gone", ("failed_downloads",))
    ] * 20
    save_part_files({"webvid": {"sources": [source]}}, tmp_path)
    assert "reads 40 of 40 items. Here: 20. Missing: 20." in (tmp_path / "part.txt").read_text()


def test_tars_are_listed_again_only_when_they_change(tmp_path, monkeypatch):
    monkeypatch.setenv(KEPT_LISTS, str(tmp_path / "lists"))
    source = downloaded_tars(tmp_path / "tars") | {"fraction": 0.5}
    listed = list_source(source)
    with monkeypatch.context() as changed:
        changed.delattr("vidmem._inputs.datasets.formats.webdataset.list_tar")
        assert list_source(source) == listed
        assert parts.count_left_out(source).total() == 40 - len(listed)
    (tmp_path / "tars/1.tar").write_bytes((tmp_path / "tars/0.tar").read_bytes())
    assert len(list_source(source)) > len(listed)

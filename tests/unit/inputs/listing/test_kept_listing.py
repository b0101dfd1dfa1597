"""Listings of large corpora: read once, each shard by itself, and made again when a list changes."""

import os

import pytest

from vidmem._inputs.datasets.listing_calls import find_items
from vidmem._inputs.listing import corpus as listing
from vidmem._inputs.listing import kept_listing
from vidmem._inputs.listing.corpus import digest_shards, list_corpus
from vidmem._inputs.listing.kept_listing import KeptListing
from vidmem._inputs.listing.listing_files import KEPT_LISTS

SHARDS = 3


@pytest.fixture(autouse=True)
def few(monkeypatch):
    """Ten items are many here."""
    for module in (listing, kept_listing):
        monkeypatch.setattr(module, "LISTED_FILES", 10)


@pytest.fixture
def sources(tmp_path):
    """A list with a part of a video, a repeated clip, several windows and a name that is not UTF-8; and a folder."""
    lines = [f"{number}.mp4,clip {number},{number / 4},0 0 0.5 1" for number in range(25)]
    (tmp_path / "l.csv").write_text("path,caption,start_s,crop\n" + "\n".join([*lines, lines[3]]) + "\n")
    (tmp_path / "folder").mkdir()
    for name in (b"a.mp4", b"\xff.mp4", b"note.txt"):
        with open(os.path.join(os.fsencode(tmp_path / "folder"), name), "wb"):
            pass
    common = {"split": "member", "windows": 2, "captions": "filename"}
    return [common | {"name": "l", "kind": "list", "path": str(tmp_path / "l.csv")},
            common | {"name": "f", "kind": "folder", "path": str(tmp_path / "folder")}]  # fmt: skip


def test_a_kept_listing_is_that_of_the_lists(tmp_path, sources, monkeypatch):
    made = KeptListing(tmp_path / "kept", sources, SHARDS)
    expected = [list_corpus(sources, shard, SHARDS) for shard in range(SHARDS)]
    assert made.digests() == digest_shards(sources, SHARDS)
    monkeypatch.setattr(kept_listing, "placed_items", None)  # from here on nothing is listed again
    monkeypatch.setattr(kept_listing, "digest_shards", None)
    again = KeptListing(tmp_path / "kept", sources, SHARDS)
    assert [again.items(shard) for shard in range(SHARDS)] == expected
    assert again.digests() == made.digests()


def test_a_job_that_finds_none_keeps_it_for_the_others(tmp_path, sources):
    assert KeptListing(tmp_path / "kept", sources, SHARDS).items(1) == list_corpus(sources, 1, SHARDS)
    (folder,) = (tmp_path / "kept").iterdir()
    assert sorted(file.name for file in folder.iterdir()) == ["0.jsonl", "1.jsonl", "2.jsonl"]


def test_a_new_line_changes_its_own_shard_and_replaces_the_listing(tmp_path, sources):
    before = KeptListing(tmp_path / "kept", sources, SHARDS).digests()
    with open(sources[0]["path"], "a") as file:
        file.write("new.mp4,a new clip,,\n")
    after = KeptListing(tmp_path / "kept", sources, SHARDS)
    assert sum(one != other for one, other in zip(before, after.digests(), strict=True)) == 1
    assert [folder for folder in (tmp_path / "kept").iterdir()] == [after.folder]


def test_a_small_corpus_leaves_no_files(tmp_path, sources):
    small = KeptListing(tmp_path / "kept", sources[1:], SHARDS)
    assert small.digests() == digest_shards(sources[1:], SHARDS)
    assert small.items(0) == list_corpus(sources[1:], 0, SHARDS)
    assert list((tmp_path / "kept").iterdir()) == []


def test_a_file_that_may_replace_a_lost_one_changes_the_listing(tmp_path, sources):
    (tmp_path / "attic").mkdir()
    sources[0]["recover"] = str(tmp_path / "attic")
    before = KeptListing(tmp_path / "kept", sources, SHARDS).digests()
    (tmp_path / "attic/found.mp4").write_bytes(b"x")
    assert KeptListing(tmp_path / "kept", sources, SHARDS).digests() == digest_shards(sources, SHARDS) != before


def test_digests_that_a_full_disk_cut_off_are_made_again(tmp_path, sources):
    made = KeptListing(tmp_path / "kept", sources, SHARDS)
    expected = made.digests()
    (made.folder / kept_listing.DIGESTS).write_text("")
    assert KeptListing(tmp_path / "kept", sources, SHARDS).digests() == expected


def test_items_are_found_in_the_kept_shards_in_the_order_of_the_lists(tmp_path, sources, monkeypatch):
    ids = ["unknown", *(item.clip_id for _, item in list_corpus(sources)[::3])]
    expected = find_items(sources, ids)
    monkeypatch.setenv(KEPT_LISTS, str(tmp_path / "lists"))
    KeptListing(tmp_path / "lists/corpus", sources, SHARDS).digests()
    monkeypatch.setattr(listing, "each_item", None)
    assert find_items(sources, ids) == expected

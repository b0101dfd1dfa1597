"""The digests of a run follow the contents of the user's files, and not their dates."""

import os
from pathlib import Path

import numpy as np
import pytest
from PIL import Image

from changed_files import replace_unnoticed, restore_from_backup
from vidmem._base import file_contents
from vidmem._base.file_contents import mark_of, shared_contents
from vidmem._inputs.listing.corpus import digest_shards, folder_state
from vidmem._inputs.listing.examples.set_files import SetFiles
from vidmem._inputs.listing.listing_files import digest_lists
from vidmem._inputs.listing.samples.listing import digest_made
from vidmem._models.saved_files import digest_folder

FOLDER = {"name": "t", "kind": "folder", "path": "data", "split": "member", "captions": "sidecar"}
LIST = FOLDER | {"kind": "list", "path": "data/list.csv"}
SAMPLES = {"path": "data/samples.csv", "captions": "none"}
DIGESTS = {
    "a folder": ("a.bmp", lambda: digest_shards([FOLDER], 1)),
    "a listed array": ("stack.npy", lambda: digest_shards([LIST], 1)),
    "a sample": ("a.bmp", lambda: digest_made("m", SAMPLES)),
    "a given frame": ("b.bmp", lambda: digest_made("m", SAMPLES)),
    "recovered files": ("b.bmp", lambda: folder_state("data")),
    "a side file": ("model.py", lambda: SetFiles(FOLDER, []).digest("results")),
    "a model": ("model.py", lambda: digest_folder("data/model.py")),
}
"""Use of a file -> its name, and the digest that it enters."""


@pytest.fixture(autouse=True)
def data(tmp_path, monkeypatch):
    """The user's files, in a process that belongs to a run."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv(file_contents.RECORD, str(tmp_path / "contents.jsonl"))
    monkeypatch.setattr(file_contents, "TICK_S", 0)
    (folder := Path("data")).mkdir()
    for name, color in (("a", "red"), ("b", "blue")):
        Image.new("RGB", (32, 32), color).save(folder / f"{name}.bmp")
    np.save(folder / "stack.npy", np.zeros((2, 32, 32, 3), np.uint8))
    (folder / "list.csv").write_text("path\nstack.npy#0\n")
    (folder / "samples.csv").write_text("path,input\na.bmp,b.bmp\n")
    (folder / "model.py").write_text("# version 1")
    return folder


@pytest.fixture
def hashed(monkeypatch):
    """The files that are hashed."""
    files, read = [], file_contents._read
    monkeypatch.setattr(file_contents, "_read", lambda file: files.append(file) or read(file))
    return files


def start(digest):
    """What a new process makes of the files, before it starts its first job."""
    file_contents._contents_in.cache_clear()
    found = digest()
    shared_contents().learn()
    return found


@pytest.mark.parametrize(("name", "digest"), DIGESTS.values(), ids=DIGESTS)
def test_a_digest_follows_the_content_alone(data, name, digest):
    first = start(digest)
    restore_from_backup(data)
    assert start(digest) == first
    replace_unnoticed(data / name)
    assert start(digest) != first
    replace_unnoticed(data / name)  # the first content again
    assert start(digest) == first


def test_a_file_is_hashed_once_for_each_status_also_if_no_job_starts(data, hashed):
    file = "data/a.bmp"
    for _ in range(2):
        start(lambda: mark_of(file))
    assert hashed == [file]
    restore_from_backup(data)
    for _ in range(2):
        file_contents._contents_in.cache_clear()
        mark_of(file)
    assert hashed == [file, file]


def test_a_plan_reads_no_new_file_and_marks_it_as_stored_runs_have(data, hashed):
    state = os.stat("data/a.bmp")
    assert (mark_of("data/a.bmp"), hashed) == ((state.st_size, state.st_mtime_ns), [])


def test_a_status_that_may_hide_a_change_is_not_trusted(hashed, monkeypatch):
    monkeypatch.setattr(file_contents, "TICK_S", 60)
    monkeypatch.setattr(file_contents, "COARSE_TICK_S", 60)
    assert start(lambda: mark_of("data/a.bmp")) == start(lambda: mark_of("data/a.bmp"))
    assert len(hashed) == 2


def test_files_beyond_the_limit_are_never_hashed(hashed, monkeypatch):
    monkeypatch.setattr(file_contents, "MAX_BYTES", os.path.getsize("data/a.bmp"))
    for _ in range(2):
        start(lambda: [mark_of("data/a.bmp"), mark_of("data/b.bmp")])
    assert hashed == ["data/a.bmp"]


def test_a_line_that_was_cut_off_loses_no_other(data):
    first = start(lambda: mark_of("data/a.bmp"))
    with open("contents.jsonl", "a") as record:
        record.write('["data/b.bmp", 17')
    restore_from_backup(data)
    assert start(lambda: mark_of("data/a.bmp")) == first


def test_a_replaced_file_shows_outside_a_run_and_in_the_name_of_a_kept_listing(data, monkeypatch):
    monkeypatch.delenv(file_contents.RECORD)
    before = mark_of("data/list.csv"), digest_lists([LIST])
    replace_unnoticed(data / "list.csv")
    assert mark_of("data/list.csv") != before[0]
    assert digest_lists([LIST]) != before[1]

"""Compressed data takes no more memory than it states and than the limits allow."""

import io
import struct
import tracemalloc
import zipfile
from contextlib import contextmanager
from functools import cache

import numpy as np
import openpyxl
import pytest

from trainer_folders import encoded, listed, read_all, view
from vidmem._base.lists import workbooks
from vidmem._base.lists.list_files import read_list
from vidmem.errors import VidmemError

METHODS = {"deflate": zipfile.ZIP_DEFLATED, "bzip2": zipfile.ZIP_BZIP2, "lzma": zipfile.ZIP_LZMA}
HIDDEN_BYTES = 20_000_000
MOST_BYTES = 10_000_000
"""Room for the dictionary of LZMA, but not for what is hidden."""


@contextmanager
def within(most):
    tracemalloc.start()
    try:
        yield
        assert tracemalloc.get_traced_memory()[1] < most
    finally:
        tracemalloc.stop()


@cache
def zipped(method, *members, hidden=0, states=True):
    """A zip whose last member goes on with `hidden` zeros, which it `states` or not."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", METHODS[method]) as archive:
        for name, data in members:
            archive.writestr(name, data + bytes(hidden * (name == members[-1][0])))
        if not states:
            archive.filelist[-1].file_size = len(members[-1][1])
    return content.getvalue()


def saved(array):
    np.save(content := io.BytesIO(), array)
    return content.getvalue()


@pytest.mark.parametrize("method", METHODS)
def test_every_method_gives_the_pixels(tmp_path, method):
    images = np.stack([view(0, 256, 256), view(1, 256, 256)])
    (tmp_path / "a.zip").write_bytes(zipped(method, ("a.png", encoded(images[0]))))
    (tmp_path / "b.npz").write_bytes(zipped(method, ("x.npy", saved(images)), ("prompts.npy", saved(np.array(["a", "b"])))))
    found = read_all(tmp_path, size=(256, 256)).values()
    assert np.array_equal([frames[0] for _, frames in found], images[[0, 0, 1]])
    assert [row["caption"] for row, _ in found] == ["", "a", "b"]


@pytest.mark.parametrize("method", METHODS)
@pytest.mark.parametrize("name", ["a.zip/a.png", "a.zip/notes.dat", "a.npz/x.npy"])
def test_a_member_that_understates_is_damaged(tmp_path, method, name):
    file, member = name.split("/")
    data = saved(view(0)[None]) if file == "a.npz" else encoded(view(0))[:100]
    (tmp_path / file).write_bytes(zipped(method, (member, data), hidden=HIDDEN_BYTES, states=False))
    with within(MOST_BYTES):
        ((row, _),) = read_all(tmp_path, max_unpacked_gb=0.001).values()
    assert row["status"] == ("skipped" if member == "notes.dat" else "undecodable")


@pytest.mark.parametrize(
    ("name", "start", "most_gb", "words"),
    [
        ("x.npy", saved(view(0)[None]), 0.001, "raise max_unpacked_gb"),
        ("x.npy", b"\x93NUMPY\2\0" + struct.pack("<I", HIDDEN_BYTES), 1, "a damaged array"),
        ("prompts.npy", saved(np.array(["a"])), 0.001, "raise max_unpacked_gb"),
    ],
    ids=["more than its shape", "a long header", "prompts"],
)
def test_an_array_counts_with_all_that_it_unpacks_to(tmp_path, name, start, most_gb, words):
    (tmp_path / "a.npz").write_bytes(zipped("deflate", (name, start), hidden=HIDDEN_BYTES))
    with within(MOST_BYTES):
        assert words in listed(tmp_path, max_unpacked_gb=most_gb)["a.npz"].problem


@pytest.mark.parametrize("method", METHODS)
@pytest.mark.parametrize("states", [False, True])
def test_a_workbook_is_checked_before_it_is_unpacked(tmp_path, monkeypatch, method, states):
    monkeypatch.setattr(workbooks, "MAX_OTHER_BYTES", 10**6)
    (book := openpyxl.Workbook()).active.append(["path"])
    book.active.append(["a.png"])
    book.save(path := tmp_path / "a.xlsx")
    with zipfile.ZipFile(path) as archive:
        parts = [(name, archive.read(name)) for name in archive.namelist()]
    path.write_bytes(zipped(method, *parts))
    assert [row for _, row in read_list(path, ["path"])] == [{"path": "a.png"}]
    path.write_bytes(zipped(method, *parts, hidden=HIDDEN_BYTES, states=states))
    with within(MOST_BYTES), pytest.raises(VidmemError, match="convert it to CSV"):
        list(read_list(path, ["path"]))

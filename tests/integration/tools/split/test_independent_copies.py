"""A split and its source do not change each other, and links are made only on request."""

import errno
import os
import shutil
from types import SimpleNamespace

import numpy as np
import pytest

from changed_files import replace_unnoticed
from training_sets import contents, split_set, write_set
from vidmem._tools.split import copying
from vidmem._tools.split.folder import SplitFolder
from vidmem.errors import VidmemError

NAMES = ["a.png", "b.png", "c.png"]


@pytest.fixture
def source(tmp_path):
    return write_set(tmp_path / "set", NAMES)


@pytest.fixture
def out(tmp_path):
    return tmp_path / "out"


def split(source, out, **options):
    return split_set(source, out, held=["c.png"], **options).folder


def links_in(out):
    return sorted(path.name for path in out.rglob("*") if path.is_symlink())


def set_room(monkeypatch, free):
    monkeypatch.setattr(shutil, "disk_usage", lambda path: SimpleNamespace(free=free))


@pytest.mark.parametrize("link", [os.link, os.symlink])
def test_the_links_of_a_source_become_files_of_their_own(tmp_path, source, out, link):
    (tmp_path / "links").mkdir()
    for name in NAMES:
        link(source / name, tmp_path / "links" / name)
    (tmp_path / "alias").symlink_to("links")
    before = contents(source)
    split(tmp_path / "alias", out)
    for path in out.glob("*/*.png"):
        path.write_text("resized")
    assert contents(source) == before


def test_a_split_outlives_its_source(source, out):
    before = contents(source)
    split(source, out)
    (source / "a.png").write_text("edited")
    shutil.rmtree(source)
    assert contents(out / "training") | contents(out / "held-out") == before


def test_a_repeated_split_keeps_edited_images_and_files_of_the_user(source, out):
    split(source, out)
    write_set(out / "training", [], {"a.png": "resized", "d.png": "mine", "notes.md": "mine"})
    before = contents(out / "training")
    write_set(source, ["d.png"])
    assert split(source, out).edited == ["training/a.png", "training/d.png"]
    assert contents(out / "training") == before


def test_a_source_that_kept_its_size_and_date_is_copied_again(source, out):
    split(source, out)
    replace_unnoticed(source / "a.png")
    assert split(source, out).edited == []
    assert contents(out / "training") | contents(out / "held-out") == contents(source)


def test_a_touched_copy_is_no_edit_and_an_edit_with_the_old_date_is_one(source, out):
    split(source, out)
    os.utime(out / "training/a.png", (1e9, 1e9))
    for edited in (out / "training/b.png", source / "a.png"):
        replace_unnoticed(edited)
    assert split(source, out).edited == ["training/b.png"]
    assert (out / "training/a.png").read_bytes() == (source / "a.png").read_bytes()


def test_a_repeated_split_reads_no_unchanged_copy(source, out, monkeypatch):
    split(source, out)
    monkeypatch.setattr("vidmem._tools.split.folder.hash_file", None)
    assert split(source, out).edited == []


def test_a_renamed_file_is_in_the_split_once(source, out):
    split(source, out)
    (source / "a.png").rename(source / "z.png")
    folder = split(source, out)
    assert (folder.removed, folder.orphans) == (["training/a.png"], [])
    assert contents(out / "training").keys() == {"b.png", "z.png"}


def test_a_deleted_file_stays_although_another_has_its_size_and_time(tmp_path, out):
    source = write_set(tmp_path / "set", NAMES, {"a.txt": "one", "b.txt": "two"})
    for name in ("a.txt", "b.txt"):
        os.utime(source / name, (0, 0))
    split(source, out)
    (source / "a.txt").unlink()
    assert split(source, out).orphans == ["training/a.txt"]


def test_a_copy_to_which_the_source_links_is_never_removed(source, out):
    split(source, out)
    (source / "a.png").unlink()
    (source / "z.png").symlink_to(out / "training/a.png")
    assert split(source, out).removed == []
    assert (source / "z.png").is_file()


def test_links_stay_beside_new_copies_until_copies_are_asked_for(source, out):
    split(source, out, copy=False)
    write_set(source, ["d.png"])
    folder = split(source, out)
    assert (links_in(out), len(folder.linked), folder.unlinked) == (NAMES, 3, [])
    assert (out / "training/d.png").is_file()
    assert (len(split(source, out, copy=True).unlinked), links_in(out)) == (3, [])
    assert contents(out / "training") | contents(out / "held-out") == contents(source)


def test_too_little_room_is_an_error_before_anything_is_written(source, out, monkeypatch):
    needed = sum(map(len, contents(source).values()))
    set_room(monkeypatch, needed - 1)
    with pytest.raises(VidmemError, match=r"links .* --no-copy"):
        split(source, out)
    assert not out.exists()
    set_room(monkeypatch, needed)
    split(source, out)
    set_room(monkeypatch, 0)
    split(source, out)
    assert len(split(source, out.with_name("links"), copy=False).linked) == 3


@pytest.mark.parametrize("packed", ["0.tar", "all.zip", "all.npy"])
def test_the_room_for_packed_items_is_checked_until_they_are_placed(tmp_path, out, monkeypatch, packed):
    source = write_set(tmp_path / "set", [] if packed == "all.npy" else [f"{packed}/{name}" for name in NAMES])
    if packed == "all.npy":
        source.mkdir(exist_ok=True)
        np.save(source / packed, np.random.default_rng(0).integers(0, 256, (6, 32, 32, 3), np.uint8))
    size = (source / packed).stat().st_size
    set_room(monkeypatch, size // 2)
    with pytest.raises(VidmemError, match="room for") as raised:
        split_set(source, out)
    assert "--no-copy" not in str(raised.value)
    for free in (size, 0):
        set_room(monkeypatch, free)
        assert not split_set(source, out).sides.failed


def test_a_killed_split_leaves_nothing_that_passes_for_an_edit(source, out, monkeypatch):
    def half_of_the_second(original, copy, count):
        is_second = (out / "training/a.png").exists()
        written = os.write(copy, os.read(original, 10 if is_second else count))
        if is_second:
            os._exit(9)
        return written

    with monkeypatch.context() as patched:
        patched.setattr(os, "copy_file_range", half_of_the_second, raising=False)
        if not (child := os.fork()):
            try:
                split(source, out)
            finally:
                os._exit(0)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 9
    assert not (out / "training/b.png").exists()
    shutil.copy(write_set(out.with_name("other"), ["x.png"]) / "x.png", source / "a.png")
    assert split(source, out).edited == []
    assert contents(out / "training") | contents(out / "held-out") == contents(source)


def test_a_copy_is_whole_where_the_kernel_stops_halfway(tmp_path, monkeypatch):
    def across_disks(original, copy, count):
        os.write(copy, os.read(original, 1000))
        raise OSError(errno.EXDEV, "Invalid cross-device link")

    monkeypatch.setattr(os, "copy_file_range", across_disks, raising=False)
    (tmp_path / "a").write_bytes(content := np.random.default_rng(0).bytes(300_000))
    copying.make_copy(tmp_path / "b", tmp_path / "a")
    assert (tmp_path / "b").read_bytes() == content


def test_a_private_file_with_the_longest_name_is_copied_and_stays_private(source, out):
    name = "x" * 251 + ".png"
    (source / "a.png").rename(source / name).chmod(0o400)
    split(source, out)
    assert (out / "training" / name).stat().st_mode & 0o777 == 0o600


def test_a_split_and_its_sets_never_lie_in_each_other(tmp_path, source, out):
    other = write_set(tmp_path / "test", ["t.png"])
    (tmp_path / "alias").symlink_to(source)
    for folder in (source, source / "data", tmp_path / "alias/data", other / "data", tmp_path):
        with pytest.raises(VidmemError, match="--out"):
            SplitFolder(folder, source, [other])
    split(source, out)
    with pytest.raises(VidmemError, match="--out"):
        SplitFolder(out, out / "training")
    shutil.rmtree(out / "training")
    (out / "training").symlink_to(source)
    with pytest.raises(VidmemError, match="remove the link"):
        split(source, out)
    assert contents(source).keys() == {*NAMES}

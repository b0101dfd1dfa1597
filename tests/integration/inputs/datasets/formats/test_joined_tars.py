"""Tars that were joined, that have holes, or whose headers state anything: all is read, or what is not is said."""

import bz2
import gzip
import io
import lzma
import subprocess
import tarfile
import tracemalloc
import zipfile

import numpy as np
import pytest

from packed_footage import pixels, png, read, source_of
from trainer_folders import listed
from vidmem._inputs.datasets.formats import archives, tars
from vidmem._inputs.datasets.formats.tars import list_tar
from vidmem._inputs.datasets.items import guesses
from vidmem._inputs.datasets.items.item import UNREAD
from vidmem._inputs.listing.corpus import list_corpus
from vidmem._run.door import RunFolder

PACKED = {"tar": bytes, "tar.gz": gzip.compress, "tar.bz2": bz2.compress, "tar.xz": lzma.compress}
KINDS = ("folder", "webdataset")


def tar(numbers, names=None, record=tarfile.RECORDSIZE):
    """Each number gives an image and its caption, which take 2,560 bytes together."""
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for number, name in zip(numbers, names or numbers):
            for ending, data in (("png", png(number)), ("txt", f"image {number}".encode())):
                member = tarfile.TarInfo(f"{name}.{ending}")
                member.size = len(data)
                archive.addfile(member, io.BytesIO(data))
        members = content.getvalue() + bytes(1024)
    return members + bytes(-len(members) % record)


def found(path, kind):
    """The numbers of the images that are read with their own captions, and the problems of all else."""
    items = [item for _, item in list_corpus([source_of(kind, path, captions="sidecar")])]
    numbers = {int(item.caption.split()[1]): item for item in items if not item.problem}
    assert all(np.array_equal(read(item).frames[0], pixels(number)) for number, item in numbers.items())
    return sorted(numbers), [item.problem for item in items if item.problem]


@pytest.mark.parametrize(("kind", "form"), [("webdataset", "tar"), *(("folder", form) for form in PACKED)])
@pytest.mark.parametrize("record", [512, 10240, 65536])
@pytest.mark.parametrize("names", [None, "ab"], ids=["own names", "equal names"])
def test_joined_tars_are_read_whole(tmp_path, kind, form, record, names):
    parts = [tar(numbers, names, record) for numbers in ([0, 1], [2], [3, 4])]
    (tmp_path / f"all.{form}").write_bytes(b"".join(map(PACKED[form], parts)))
    assert found(tmp_path, kind) == ([0, 1, 2, 3, 4], [])


@pytest.mark.parametrize("options", [(), ("-b", "126"), ("-b", "200"), ("-b", "4096")])
def test_what_the_program_tar_appends_and_pads_is_no_damage(tmp_path, options):
    for count in range(1, 9):
        (tmp_path / "a.tar").write_bytes(tar(range(count)))
        (tmp_path / "b.tar").write_bytes(tar(range(count, 10)))
        subprocess.run(["tar", *options, "-Af", "a.tar", "b.tar"], cwd=tmp_path, check=True)
        with open(tmp_path / "a.tar", "rb") as file:
            members, damage = list_tar(file)
        assert (len(members), damage) == (len(list_tar(io.BytesIO(tar(range(10))))[0]), "")


def test_joined_zips_are_said(tmp_path):
    with open(tmp_path / "all.zip", "wb") as file:
        for number in range(2):
            with zipfile.ZipFile(content := io.BytesIO(), "w") as archive:
                archive.writestr(f"{number}.png", png(number))
                archive.writestr(f"{number}.txt", f"image {number}")
            file.write(content.getvalue())
    numbers, (problem,) = found(tmp_path, "folder")
    assert (numbers, "begins with another zip" in problem) == ([1], True)


def test_only_items_behind_the_first_tar_are_marked(tmp_path):
    (tmp_path / "all.tar").write_bytes(tar([0]) + tar([1]))
    for kind in KINDS:
        items = [item for _, item in list_corpus([source_of(kind, tmp_path, captions="sidecar")])]
        assert ["joined_tars" in item.read_as for item in items] == [False, True]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(
    ("hole", "left"),
    [((2560, 5120), [0, 2, 3, 4, 5, 6, 7, 8]), ((2560, 3072), [0]), ((5120, 30720), [0, 1])],
    ids=["a whole sample", "a header", "the end of a download"],
)
def test_zeros_in_the_place_of_members_are_said(tmp_path, kind, hole, left):
    content = bytearray(tar(range(9)))
    content[slice(*hole)] = bytes(hole[1] - hole[0])
    (tmp_path / "a.tar").write_bytes(content)
    numbers, (problem,) = found(tmp_path, kind)
    assert numbers == left
    assert "damaged" in problem


@pytest.mark.parametrize("form", PACKED)
def test_a_damaged_second_part_is_said(tmp_path, form):
    (tmp_path / f"a.{form}").write_bytes(PACKED[form](tar([0])) + b"rubbish" + PACKED[form](tar([1]))[7:])
    numbers, (problem,) = found(tmp_path, "folder")
    assert (numbers, problem.startswith(UNREAD)) == ([0], True)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("form", [tarfile.XHDTYPE, tarfile.XGLTYPE, tarfile.GNUTYPE_LONGNAME, tarfile.REGTYPE])
@pytest.mark.parametrize("before", [0, 1])
@pytest.mark.parametrize("size", [8 * 10**9, 9 * 10**8, -512])
def test_a_stated_size_is_not_allocated(tmp_path, kind, form, before, size):
    header = tarfile.TarInfo("large.dat")
    header.type, header.size = form, size
    (tmp_path / "a.tar").write_bytes(tar([0])[: 2560 * before] + header.tobuf(tarfile.GNU_FORMAT) + bytes(1024))
    tracemalloc.start()
    numbers, problems = found(tmp_path, kind)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert (numbers, peak < 10**8) == ([0] * before, True)
    assert any("damaged" in problem for problem in problems)


def test_members_are_counted(tmp_path, monkeypatch):
    for module in (archives, tars):
        monkeypatch.setattr(module, "MAX_MEMBERS", 6)
    (tmp_path / "a.tar").write_bytes(tar([0, 1]) + tar([2, 3]))
    assert found(tmp_path, "folder") == ([], [f"{UNREAD}: it has more than 6 members: unpack it, or split it"])
    numbers, (problem,) = found(tmp_path, "webdataset")
    assert (numbers, problem.startswith(UNREAD), "split the tar" in problem) == ([0, 1, 2], True, True)


def test_a_tar_is_unpacked_once_whether_it_fits_the_limit_or_not(tmp_path, monkeypatch):
    calls, unpacked = [], archives.unpacked
    monkeypatch.setattr(archives, "unpacked", lambda *given: calls.append(1) or unpacked(*given))
    monkeypatch.setattr(guesses, "WORTH_S", 0)
    monkeypatch.setenv(guesses.FOLDER, str(tmp_path / "run/work/guesses"))
    RunFolder(tmp_path / "run").begin()
    (path := tmp_path / "a.tgz").write_bytes(gzip.compress(tar([0, 1])))
    for _ in range(3):
        assert "raise max_unpacked_gb" in listed(path, max_unpacked_gb=1e-6)["a.tgz"].problem
        archives._tried.cache_clear()  # as in another job
        guesses._KNOWN.clear()
    assert len(calls) == 1
    assert (found(path, "folder"), len(calls)) == (([0, 1], []), 2)

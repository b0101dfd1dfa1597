"""Damaged and overstated files are refused, and the work, the memory and the descriptors for a file are bounded."""

import errno
import gzip
import os
import pickle
import random
import re
import struct
import sys
import tempfile
import tracemalloc
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest

import array_files as files
from array_files import WRITERS, Tensor, numbers, opened
from vidmem._base import unpickling
from vidmem._base.machine.faults import MachineError
from vidmem._inputs.datasets.arrays.containers import regions
from vidmem._inputs.datasets.arrays.containers.stored import copied
from vidmem.errors import ClipError

IMAGE = np.random.default_rng(0).integers(0, 256, (17, 19), np.uint8)
LARGE = np.zeros((100, 32, 32, 3), np.uint8)
on_linux = pytest.mark.skipif(sys.platform != "linux", reason="it reads /proc")


@pytest.fixture
def unpackings(monkeypatch):
    """A list that grows with each temporary file."""
    made = []
    make = tempfile.TemporaryFile
    monkeypatch.setattr(tempfile, "TemporaryFile", lambda: made.append(1) or make())
    return made


OVERSTATED = {
    "a.npy": files.npy_bytes(LARGE)[:1000],
    "a.npz": files.zip_bytes({"a.npy": files.npy_bytes(LARGE)[:-1]}),
    "a.idx": files.idx_bytes(IMAGE)[:-1],
    "a.safetensors": files.safetensors_bytes({"a": IMAGE}).replace(b"17", b"99"),
    "a.pkl": pickle.dumps(IMAGE, 4).replace(b"K\x11K\x13", b"K\xffK\xff"),
    "encoded.pkl": pickle.dumps(IMAGE, 2).replace(b"K\x11K\x13", b"K\xffK\xff"),
    "string.pkl": b"\x80\x04\x8e" + struct.pack("<Q", 2**50) + b".",
    "offset.pt": files.torch_bytes(Tensor(IMAGE, view=(1, (17, 19), (19, 1)))),
    "repeated.pt": files.torch_bytes(Tensor(IMAGE, view=(0, (10**9, 17, 19), (0, 19, 1)))),
    "overlapping.pt": files.torch_bytes(Tensor(IMAGE, view=(0, (100, 100, 100), (1, 1, 1)))),
    "legacy.pt": files.torch_bytes(IMAGE, legacy=True)[:-1],
    "data_batch_1.bin": files.cifar_binary_bytes(LARGE)[:-1],
    "train.bin": files.cifar_binary_bytes(LARGE, 2)[:-1],
}


@pytest.mark.parametrize("name", OVERSTATED)
def test_a_file_that_claims_more_than_it_has_is_refused_at_once(name, tmp_path, unpackings):
    with pytest.raises(ClipError, match=r"claims|ends|no whole safetensors"):
        opened(tmp_path / name, OVERSTATED[name])
    assert not unpackings


def test_a_file_beyond_the_limit_is_refused_at_once_and_also_when_it_is_known(tmp_path, unpackings):
    packed = [gzip.compress(write(LARGE)) for write in (files.npy_bytes, files.idx_bytes)]
    for number, data in enumerate([*packed, WRITERS["compressed.npz"](LARGE), pickle.dumps([IMAGE] * 1000)]):
        for content in (data, None):
            unpackings.clear()
            with pytest.raises(ClipError, match="max_unpacked_gb"):
                opened(tmp_path / str(number), content, most_gb=1e-4)
            assert not unpackings
            assert opened(tmp_path / str(number)).arrays
    assert opened(tmp_path / "plain", files.npz_bytes({"a": LARGE}), most_gb=1e-4).arrays


def doubled(value):
    for _ in range(60):
        value = (value, value)
    return pickle.dumps(value, 2)


def test_the_work_on_a_pickle_is_bounded(tmp_path, monkeypatch):
    monkeypatch.setattr(unpickling, "MOST_STEPS", 20_000)
    assert not opened(tmp_path / "shared", doubled(None)).arrays
    assert not opened(tmp_path / "key", b"\x80\x02}" + doubled(None)[2:-1] + b"Ns.").arrays
    deep = b"\x80\x02N" + b"\x85" * 10_000 + b"."
    for number, data in enumerate([doubled(IMAGE), deep, pickle.dumps([None] * 30_000), b"\x80\x02N." * 2000]):
        with pytest.raises(ClipError, match="skipped: a pickle with"):
            opened(tmp_path / str(number), data)


def test_calls_that_share_their_arguments_are_bounded(tmp_path, monkeypatch):
    monkeypatch.setattr(unpickling, "MOST_STEPS", 20_000)
    shared = b"ca\nb\nq\x000(" + b"N" * 5000 + b"tq\x010"
    with pytest.raises(ClipError, match="skipped: a pickle with"):
        opened(tmp_path / "a", b"\x80\x02" + shared + b"h\x00h\x01R0" * 100 + b"N.")


class Reduced:
    """Is pickled as the call that it is given."""

    def __init__(self, *reduced):
        self.reduced = reduced

    def __reduce__(self):
        return self.reduced


def array_with(*state):
    return pickle.dumps(Reduced(*IMAGE.__reduce__()[:2], state))


HARMLESS = {
    "large index of the memo": b"\x80\x02Nr\xff\xff\xff\xff.",
    "large frame": b"\x80\x04\x95" + struct.pack("<Q", 2**40) + b"N.",
    "deep key": b"\x80\x02}N" + b"\x85" * 20_000 + b"Ns.",
    "shared member of a set": b"\x80\x04\x8f(" + doubled(None)[2:-1] + b"\x90.",
    "shared member of a frozen set": b"\x80\x04(" + doubled(None)[2:-1] + b"\x91.",
    "constructor of arrays": pickle.dumps(Reduced(np.ndarray, ((2**30,), "O"))),
}
IMPOSSIBLE = {
    "large bytearray": b"\x80\x05\x96" + struct.pack("<Q", 2**30) + b".",
    "large number": b"\x80\x02\x8b" + struct.pack("<I", 2**30) + b".",
    "large index in a line": b"\x80\x02Np%d\n." % 2**61,
    "constructor of bytes": pickle.dumps(Reduced(bytearray, (2**30,))),
    "too few objects": array_with(1, (2**30,), np.dtype("O"), False, [None]),
    "too few numbers": array_with(1, (2**30,), np.dtype("u1"), False, b"1"),
    "state of an allowed name": b"\x80\x02cnumpy.core.multiarray\nscalar\nN}Vreplacement\nNs\x86b.",
    "code of an extension": b"\x80\x02\x82\x01.",
}


@pytest.mark.parametrize("name", HARMLESS | IMPOSSIBLE)
def test_a_small_pickle_takes_little_memory(name, tmp_path):
    tracemalloc.start()
    try:
        if name in HARMLESS:
            assert not opened(tmp_path / "a", HARMLESS[name]).opaque
        else:
            with pytest.raises(ClipError, match="damaged"):
                opened(tmp_path / "a", IMPOSSIBLE[name])
        assert tracemalloc.get_traced_memory()[1] < 10**7
    finally:
        tracemalloc.stop()


@pytest.mark.filterwarnings("ignore::DeprecationWarning")  # about escapes in damaged strings
@pytest.mark.parametrize("name", WRITERS)
def test_damage_gives_a_clip_error_and_no_other(name, tmp_path):
    chance = random.Random(name)
    whole = WRITERS[name](IMAGE)
    refused = 0
    for trial in range(40):
        with pytest.raises(ClipError):
            opened(tmp_path / f"cut{trial}", whole[: chance.randrange(50, len(whole))])
        data = bytearray(whole)
        for _ in range(chance.randint(1, 3)):
            data[chance.randrange(len(data))] = chance.choice([0, 255, chance.choice(whole)])
        try:
            container = opened(tmp_path / str(trial), data)
            for key, stored in container.arrays.items() if container else ():
                assert numbers(container, key).shape == stored.shape
        except ClipError:
            refused += 1
    assert refused


def test_threads_that_alternate_among_files_unpack_each_once(tmp_path, unpackings):
    writers = [WRITERS["compressed.npz"], WRITERS["protocol2.pkl"]] * 10
    containers = [opened(tmp_path / str(number), write(LARGE + number)) for number, write in enumerate(writers)]
    assert not unpackings

    def pixel(turn):
        container = opened(tmp_path / str(turn % 20))
        assert container is containers[turn % 20]
        return copied(container.arrays["images"].read()[turn]).max()

    with ThreadPoolExecutor(4) as threads:
        assert list(threads.map(pixel, range(100))) == list(range(20)) * 5
    assert len(unpackings) == 20


def test_a_changed_file_is_read_again(tmp_path):
    for count in (100, 90):
        assert len(numbers(opened(tmp_path / "a", files.npy_bytes(LARGE[:count])))) == count


@on_linux
def test_only_a_few_files_stay_open(tmp_path):
    before = len(os.listdir("/proc/self/fd"))
    containers = [opened(tmp_path / str(number), files.npy_bytes(LARGE + number)) for number in range(80)]
    assert len(os.listdir("/proc/self/fd")) <= before
    first = containers[0].arrays[""].read()
    assert [numbers(container).max() for container in containers] == list(range(80))
    assert len(os.listdir("/proc/self/fd")) <= before + 2 * regions.MOST_OPEN + 1
    np.testing.assert_array_equal(copied(first), numbers(containers[0]))


@on_linux
@pytest.mark.parametrize("name", ["plain.npy", "fortran.npy", "protocol4.pkl"])
def test_no_page_of_a_file_stays_in_memory(name, tmp_path):
    images = np.random.default_rng(0).integers(0, 256, (2000, 32, 32, 3), np.uint8)
    (stored,) = opened(tmp_path / name, WRITERS[name](images)).arrays.values()
    for place in range(0, 2000, 50):
        np.testing.assert_array_equal(copied(stored.read()[place]), images[place])
    mapping = Path("/proc/self/smaps").read_text().partition(str(tmp_path / name))[2]
    assert re.search(r"Rss: +(\d+)", mapping)[1] == "0"


def test_a_full_disk_is_a_fault_of_the_machine(tmp_path, monkeypatch):
    def full():
        raise OSError(errno.ENOSPC, "No space left on device")

    for name in ("compressed.npz", "protocol2.pkl", "packed.pkl.gz"):
        with monkeypatch.context() as patch:
            patch.setattr(tempfile, "TemporaryFile", full)
            with pytest.raises(MachineError, match="TMPDIR"):
                numbers(opened(tmp_path / name, WRITERS[name](LARGE)), "images")
        assert [stored.read().shape for stored in opened(tmp_path / name).arrays.values()] == [LARGE.shape]

"""Each format gives the numbers that were saved, and names what it cannot give."""

import bz2
import gzip
import lzma
import os
import pickle
import random
import zipfile
from collections import OrderedDict, deque
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest
from PIL import Image

import array_files as files
from array_files import WRITERS, Tensor, numbers, opened
from trainer_folders import listed
from vidmem._inputs.datasets.arrays.containers.signatures import may_be_container
from vidmem._inputs.datasets.arrays.containers.stored import copied
from vidmem._inputs.datasets.formats import archives
from vidmem.errors import ClipError

IMAGES = np.random.default_rng(0).integers(0, 256, (3, 32, 32, 3), np.uint8)
PROTOCOLS = range(6)


@pytest.mark.parametrize("name", WRITERS)
def test_each_format_gives_the_saved_numbers_whatever_its_name(name, tmp_path):
    arrays = [IMAGES[:2, :9].astype(kind) for kind in ("u1", "f2", ">f4", "f8", "u2", "i8", "?")]
    arrays += [IMAGES[:0], IMAGES[0, 0, 0], IMAGES.transpose(0, 3, 1, 2), IMAGES.T, np.tile(IMAGES, (30, 1, 1, 1))]
    for number, array in enumerate(arrays):
        data = WRITERS[name](array)
        container = opened(tmp_path / str(number), data)
        (stored,) = container.arrays.values()
        assert may_be_container("", data[:512])
        assert not container.opaque
        assert not stored.is_parameter
        assert (stored.shape, stored.dtype) == (array.shape, array.dtype.newbyteorder("="))
        np.testing.assert_array_equal(copied(stored.read()), array.astype(stored.dtype), strict=True)


@pytest.mark.parametrize("compress", [bytes, gzip.compress, bz2.compress, lzma.compress])
def test_idx_files_are_read_also_compressed(compress, tmp_path):
    for kind in ("u1", "f4"):
        container = opened(tmp_path / kind, compress(files.idx_bytes(IMAGES[..., 0].astype(kind))))
        np.testing.assert_array_equal(numbers(container), IMAGES[..., 0])


ARCHIVES = {
    "a.tar.gz": files.tar_bytes,
    "a.tar": lambda members: files.tar_bytes(members, "w"),
    "a.zip": files.zip_bytes,
    "stored.zip": lambda members: files.zip_bytes(members, zipfile.ZIP_STORED),
}


@pytest.mark.parametrize("name", ARCHIVES)
def test_members_are_read_even_if_they_are_too_large_for_memory(name, tmp_path, monkeypatch):
    monkeypatch.setattr(archives, "LARGEST_MEMBER", 1000)
    large = np.tile(IMAGES, (30, 1, 1, 1))
    names = ("compressed.npz", "protocol2.pkl", "zip.pt", "packed.pkl.gz", "plain.safetensors")
    members = {name: WRITERS[name](large) for name in names}
    members["packed.safetensors.gz"] = gzip.compress(members["plain.safetensors"])
    assert opened(tmp_path / name, ARCHIVES[name](members | {"readme": b"words"})) is None
    assert opened(tmp_path / name, member="readme") is None
    for member in members:
        (stored,) = opened(tmp_path / name, member=member).arrays.values()
        np.testing.assert_array_equal(copied(stored.read()), large)


def test_a_folder_lists_the_images_of_a_member_that_is_too_large_for_memory(tmp_path, monkeypatch):
    monkeypatch.setattr(archives, "LARGEST_MEMBER", 1000)
    (tmp_path / "a.zip").write_bytes(files.zip_bytes({"batch_1": pickle.dumps({"images": IMAGES})}))
    assert [item.problem for item in listed(tmp_path).values()] == [""] * 3


def test_cifar_for_python_has_rows_labels_and_names(tmp_path):
    container = opened(tmp_path / "data_batch_1", files.cifar_python_bytes(IMAGES))
    np.testing.assert_array_equal(numbers(container, "data")[:, :1024], IMAGES[..., 0].reshape(3, -1))
    assert numbers(container, "labels").tolist() == [0, 1, 2]
    assert container.texts["filenames"]()[2] == "image_2.png"


def test_files_of_records_are_upright(tmp_path):
    for name, label_bytes, labels in (("data_batch_1.bin", 1, "labels"), ("train.bin", 2, "fine_labels")):
        container = opened(tmp_path / name, files.cifar_binary_bytes(IMAGES, label_bytes))
        np.testing.assert_array_equal(numbers(container, "data").transpose(0, 2, 3, 1), IMAGES)
        assert numbers(container, labels).tolist() == [0, 1, 2]
    large = np.tile(IMAGES, (1, 3, 3, 1))
    container = opened(tmp_path / "train_X.bin", files.stl10_bytes(large))
    np.testing.assert_array_equal(numbers(container).transpose(0, 2, 3, 1), large)
    np.testing.assert_array_equal(numbers(opened(tmp_path / "test_X.bin", files.torch_bytes(IMAGES))), IMAGES)


def test_other_files_are_no_containers(tmp_path):
    others = {
        "train.bin": np.random.default_rng(0).integers(0, 50257, 3074 * 5, np.uint16).tobytes(),
        "classes": b"cat\ndog\npig\n",
        "caption.txt": b"(a dog).",
        "log.gz": gzip.compress(b"step 1"),
        "own.zip": files.zip_bytes({"set/data.pkl": pickle.dumps(IMAGES)}),
    }
    assert [name for name, data in others.items() if opened(tmp_path / name, data)] == []


def test_a_length_of_safetensors_may_look_like_a_pickle(tmp_path):
    header_bytes = len(files.safetensors_bytes({"": IMAGES})) - IMAGES.size - 8
    key = "x" * (0x0280 - header_bytes)
    assert list(opened(tmp_path / "a", files.safetensors_bytes({key: IMAGES})).arrays) == [key]


@pytest.mark.parametrize("write", [files.torch_bytes, files.safetensors_bytes])
def test_bfloat16_is_converted_only_for_a_view(write, tmp_path):
    stored = opened(tmp_path / "a", write({"x": Tensor(IMAGES, bfloat16=True)})).arrays["x"]
    assert (stored.dtype, stored.read().itemsize) == (np.float32, 2)
    np.testing.assert_array_equal(copied(stored.read()[1].T), IMAGES[1].T.astype(np.float32), strict=True)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_nested_values_are_found_under_each_of_their_keys(protocol, tmp_path):
    shared = [IMAGES, IMAGES]
    prompts = ["a \\ caf\xe9\n", "\u732b " * 300, np.str_("a dog " * 50)]
    value = {b"real": shared, "fake": shared, 7: SimpleNamespace(x=deque([IMAGES])), "prompts": prompts}
    value |= {"labels": list(np.arange(3)), "ordered": OrderedDict(a=IMAGES), "names": np.array(["a", "bc"])}
    value["itself"] = value
    container = opened(tmp_path / "a", pickle.dumps(value, protocol))
    assert list(container.arrays) == ["real/0", "real/1", "fake/0", "fake/1", "7/x/0", "labels", "ordered/a"]
    assert {key: read() for key, read in container.texts.items()} == {"prompts": prompts, "names": ["a", "bc"]}
    assert not container.opaque


def test_keys_that_are_spelt_alike_stay_apart(tmp_path):
    assert len(opened(tmp_path / "a", pickle.dumps({1: IMAGES, "1": IMAGES, b"1": IMAGES})).arrays) == 3


def test_what_was_appended_to_a_file_is_read_or_named(tmp_path):
    assert list(opened(tmp_path / "a", pickle.dumps(IMAGES) * 2).arrays) == ["0", "1"]
    assert list(opened(tmp_path / "b", files.npy_bytes(IMAGES) * 2).arrays) == ["", "1"]
    for name in WRITERS.keys() - {"plain.safetensors"}:
        container = opened(tmp_path / name, WRITERS[name](IMAGES) * 2)
        assert len(container.arrays) + len(container.opaque) == 2, name
    with pytest.raises(ClipError, match="no whole safetensors file"):
        opened(tmp_path / "c", WRITERS["plain.safetensors"](IMAGES) * 2)


OPAQUE = {
    "PIL": Image.fromarray(IMAGES[0]),
    "string of bytes": IMAGES.tobytes(),
    "of bytes": [b"\x89PNG, a small one"],
    "bytes": bytearray(IMAGES.tobytes()),
    "string": ["iVBORw0KGgo" + "A" * 300],
    "an image file": pd.DataFrame({"image": ["iVBORw0KGgo" + "A" * 300]}),
    "(32, 32, 3)": IMAGES[0].tolist(),
    "(2, 3072)": IMAGES[:2].reshape(2, -1).tolist(),
    "pickled numbers": IMAGES[0].astype(object),
    "records": np.zeros(2, [("image", "u1", (32, 32)), ("label", "i4")]),
    "complex": IMAGES[0].astype(np.complex64),
    "long byte strings": np.array([IMAGES.tobytes()]),
}


@pytest.mark.parametrize("words", OPAQUE)
def test_what_may_hold_pixels_is_named(words, tmp_path):
    for protocol in PROTOCOLS:
        (reason,) = opened(tmp_path / str(protocol), pickle.dumps({"x": OPAQUE[words]}, protocol)).opaque.values()
        assert words in reason
        assert "numpy.save" in reason


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_the_notes_of_a_trainer_are_not_named(protocol, tmp_path):
    notes = {
        "random": (random.Random(0).getstate(), np.random.RandomState(0), np.random.default_rng(0)),
        "module_src": "import torch\n" * 1000,
        "losses": [(step, 0.5) for step in range(300)],
        "table": np.zeros(300, [("step", "i4"), ("loss", "f4")]),
        "prompts": pd.DataFrame({"prompt": ["a dog"] * 300, "seed": range(300)}),
        "digest": bytes(64),
        "others": ({1, 2}, frozenset("a"), range(3), 1j, tmp_path, np.datetime64("2020"), np.str_("")),
    }
    assert opened(tmp_path / "a", pickle.dumps(notes, protocol)).opaque == {}


def test_no_pickled_call_is_made(tmp_path):
    class MakesFolder:
        def __reduce__(self):
            return os.mkdir, (str(tmp_path / "made"),)

    assert list(opened(tmp_path / "a", pickle.dumps([MakesFolder(), IMAGES])).arrays) == ["1"]
    assert not (tmp_path / "made").exists()

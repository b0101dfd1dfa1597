"""The files that torch, safetensors and joblib really write."""

import argparse
import io
import pickle
import random

import numpy as np
import pytest
import safetensors.torch
import scipy.sparse
import torch

import array_files as files
from array_files import numbers, opened
from sscd_layout import save_torchscript

IMAGES = torch.rand(4, 3, 16, 20, generator=torch.Generator().manual_seed(0))
TYPES = "float64 float32 float16 bfloat16 int64 int32 int16 int8 uint8 uint16 bool float8_e4m3fn float8_e5m2".split()


class Subclass(torch.Tensor):
    """Stands for the images of torchvision."""


def saved(value, **options):
    file = io.BytesIO()
    torch.save(value, file, **options)
    return file.getvalue()


SAVERS = {
    "zip": saved,
    "zip of protocol 5": lambda value: saved(value, pickle_protocol=5),
    "legacy": lambda value: saved(value, _use_new_zipfile_serialization=False),
    "pickle": pickle.dumps,
    "pickle of protocol 2": lambda value: pickle.dumps(value, 2),
    "pickle of protocol 0": lambda value: pickle.dumps(value, 0),
}


def assert_holds(container, tensors):
    assert set(container.arrays) == set(tensors)
    assert not container.opaque
    for key, tensor in tensors.items():
        np.testing.assert_array_equal(numbers(container, key).astype(float), tensor.double().numpy(), key, strict=True)


@pytest.mark.parametrize("saver", [*SAVERS, "safetensors"])
def test_each_type_of_numbers_is_read(saver, tmp_path):
    tensors = {name: (IMAGES * 100).to(getattr(torch, name)) for name in TYPES}
    tensors["scalar"] = torch.tensor(2, dtype=torch.bfloat16)
    assert_holds(opened(tmp_path / "a", SAVERS.get(saver, safetensors.torch.save)(tensors)), tensors)


def test_safetensors_are_found_behind_those_that_are_not_read(tmp_path):
    tensors = {"scales": IMAGES.to(torch.float8_e8m0fnu), "rotations": torch.ones(3, dtype=torch.complex64)}
    tensors["weights"] = torch.zeros(4, 6, dtype=torch.uint8).view(torch.float4_e2m1fn_x2)
    read = {"empty": IMAGES[:0], "images": (IMAGES * 255).byte(), "mask": IMAGES > 0.5}
    assert_holds(opened(tmp_path / "a", safetensors.torch.save(tensors | read)), read)


@pytest.mark.parametrize("name", ["e4m3fn", "e4m3fnuz", "e5m2", "e5m2fnuz"])
def test_each_value_of_float8_is_that_of_torch(name, tmp_path):
    values = torch.arange(256, dtype=torch.uint8).view(getattr(torch, f"float8_{name}"))
    assert_holds(opened(tmp_path / "a", saved(values)), {"": values.float()})


@pytest.mark.parametrize("saver", SAVERS)
def test_views_and_objects_are_read(saver, tmp_path):
    views = {
        "slice": IMAGES[1::2, :, 3:],
        "permuted": IMAGES.permute(0, 2, 3, 1),
        "channels_last": IMAGES.contiguous(memory_format=torch.channels_last),
        "empty": IMAGES[4:],
        "subclass": IMAGES.as_subclass(Subclass),
    }
    objects = {"numpy": IMAGES.numpy(), "set": torch.utils.data.TensorDataset(IMAGES), "list": list(IMAGES[:2])}
    container = opened(tmp_path / "a", SAVERS[saver](views | objects))
    assert_holds(container, views | {"numpy": IMAGES, "set/tensors/0": IMAGES, "list/0": IMAGES[0], "list/1": IMAGES[1]})
    assert not any(stored.is_parameter for stored in container.arrays.values())


@pytest.mark.parametrize("saver", SAVERS)
def test_a_checkpoint_marks_its_parameters_and_has_nothing_opaque(saver, tmp_path):
    network = torch.nn.Sequential(torch.nn.Conv2d(3, 4, 3), torch.nn.BatchNorm2d(4))
    network.register_buffer("rotations", torch.ones(32, 32, dtype=torch.complex64))
    network.register_buffer("positions", torch.arange(77).expand(8, -1))
    optimizer = torch.optim.AdamW(network.parameters())
    network(IMAGES).sum().backward()
    optimizer.step()
    marked = {"module": network, "weights": network.state_dict(), "token": torch.nn.Parameter(IMAGES)}
    others = {
        "optimizer": optimizer.state_dict(),
        "scheduler": torch.optim.lr_scheduler.MultiStepLR(optimizer, [1, 2]).state_dict(),
        "random": (random.getstate(), np.random.RandomState(0).get_state(), torch.get_rng_state(), torch.Generator()),
        "arguments": argparse.Namespace(device=torch.device("cpu"), dtype=torch.half, size=IMAGES.shape),
        "unallocated": IMAGES.to("meta"),
        "samples": IMAGES,
    }
    container = opened(tmp_path / "a", SAVERS[saver](marked | others))
    assert not container.opaque
    assert {"optimizer/state/0/exp_avg", "module/_modules/1/_buffers/running_mean", "weights/0.weight", "token"} < {
        *container.arrays
    }
    for key, stored in container.arrays.items():
        if len(stored.shape) > 1 or "running" in key:
            assert stored.is_parameter == (key.split("/")[0] in marked), key


def test_torchscript_holds_parameters(tmp_path):
    network = torch.nn.Linear(3, 4).eval()
    save_torchscript(network, tmp_path / "a")
    assert_holds(opened(tmp_path / "a"), network.state_dict())
    assert all(stored.is_parameter for stored in opened(tmp_path / "a").arrays.values())


@pytest.mark.filterwarnings("ignore::UserWarning")  # torch has deprecated quantized tensors
@pytest.mark.parametrize("saver", ["zip", "legacy", "pickle"])
def test_tensors_that_are_not_read_are_named(saver, tmp_path):
    value = {
        "sparse": IMAGES.to_sparse(),
        "matrix": scipy.sparse.csr_matrix(IMAGES.flatten(1).numpy()),
        "quantized": torch.quantize_per_tensor(IMAGES, 0.01, 0, torch.quint8),
        "complex": IMAGES.to(torch.complex64),
        "negated": IMAGES.clone()._neg_view(),
        "storage": IMAGES.clone().untyped_storage(),
    }
    container = opened(tmp_path / "a", SAVERS[saver](value))
    assert (list(container.opaque), container.arrays) == (list(value), {})


def test_files_of_scipy_and_joblib_are_named(tmp_path):
    scipy.sparse.save_npz(tmp_path / "a.npz", scipy.sparse.csr_matrix(IMAGES.flatten(1).numpy()))
    assert "sparse" in opened(tmp_path / "a.npz").opaque[""]
    for compress in (0, 3, "gzip", "xz"):
        pytest.importorskip("joblib").dump({"x": IMAGES.numpy()}, tmp_path / str(compress), compress)
        assert "joblib" in opened(tmp_path / str(compress)).opaque[""]


def test_the_libraries_load_what_the_writers_of_the_tests_write():
    arrays = {"x": IMAGES.numpy(), "half": files.Tensor(IMAGES.bfloat16().float().numpy(), bfloat16=True, parameter=True)}
    variants = [{}, {"legacy": True}, {"byte_order": "big", "location": "cuda:0"}]
    # From 2.16, torch reads the legacy format only with code allowed. These bytes are the test's own.
    loaded = [
        torch.load(io.BytesIO(files.torch_bytes(arrays, **one)), "cpu", weights_only=not one.get("legacy")) for one in variants
    ]
    for tensors in (*loaded, safetensors.torch.load(files.safetensors_bytes(arrays))):
        assert torch.equal(tensors["x"], IMAGES)
        assert torch.equal(tensors["half"], IMAGES.bfloat16())

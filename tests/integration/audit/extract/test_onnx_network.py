"""The torch network of an ONNX file against ONNX Runtime, on a small network with the operators of SSCD."""

import numpy as np
import onnx
import pytest
import torch
from onnx import TensorProto, helper, numpy_helper

from vidmem._audit.extract.onnx_network import OnnxNetwork
from vidmem.errors import VidmemError

CHANNELS = 6


def quantised(name: str, values: str, scale: float, zero: int) -> tuple[list, dict]:
    """Nodes that round activations to bytes, and their constants."""
    constants = {f"{name}_scale": np.float32(scale), f"{name}_zero": np.uint8(zero)}
    told = list(constants)
    nodes = [
        helper.make_node("QuantizeLinear", [values, *told], [f"{name}_bytes"]),
        helper.make_node("DequantizeLinear", [f"{name}_bytes", *told], [name]),
    ]
    return nodes, constants


def convolution(name: str, values: str, inputs: int, size: int, stride: int, stream: np.random.Generator) -> tuple[list, dict]:
    constants = {
        f"{name}_kernel": stream.integers(-127, 128, (CHANNELS, inputs, size, size)).astype(np.int8),
        f"{name}_kernel_scale": stream.uniform(0.001, 0.004, CHANNELS).astype(np.float32),
        f"{name}_kernel_zero": np.zeros(CHANNELS, np.int8),
        f"{name}_bias": stream.integers(-90, 90, CHANNELS).astype(np.int32),
        f"{name}_bias_scale": np.full(CHANNELS, 0.01, np.float32),
        f"{name}_bias_zero": np.zeros(CHANNELS, np.int32),
    }
    kernel, bias = (list(constants)[:3], list(constants)[3:])
    pads, strides = [size // 2] * 4, [stride] * 2
    nodes = [
        helper.make_node("DequantizeLinear", kernel, [f"{name}_k"], axis=0),
        helper.make_node("DequantizeLinear", bias, [f"{name}_b"], axis=0),
        helper.make_node("Conv", [values, f"{name}_k", f"{name}_b"], [name], pads=pads, strides=strides,
                         dilations=[1, 1], group=1, kernel_shape=[size] * 2),
    ]  # fmt: skip
    return nodes, constants


@pytest.fixture
def small(tmp_path):
    """A file with two convolutions of bytes, a residual sum, pooling and a norm."""
    stream = np.random.default_rng(0)
    constants = {"mean": np.float32([120, 110, 100]), "deviation": np.float32([58, 57, 56]), "power": np.float32(3)}
    nodes = [
        helper.make_node("Cast", ["image"], ["pixels"], to=TensorProto.FLOAT),
        helper.make_node("Sub", ["pixels", "mean"], ["centred"]),
        helper.make_node("Div", ["centred", "deviation"], ["scaled"]),
        helper.make_node("Transpose", ["scaled"], ["planes"], perm=[0, 3, 1, 2]),
    ]
    parts = [
        quantised("shown", "planes", 0.02, 110),
        convolution("one", "shown", 3, 3, 2, stream),
        quantised("first", "one", 0.05, 0),
        convolution("two", "first", CHANNELS, 1, 1, stream),
        quantised("second", "two", 0.06, 120),
    ]
    nodes += [node for part, _ in parts for node in part]
    for _, own in parts:
        constants |= own
    constants |= {"flat": np.int64([0, 0, -1]), "least": np.float32(1e-6), "tiny": np.float32(1e-12)}
    nodes += [
        helper.make_node("Add", ["first", "second"], ["sum"]),
        helper.make_node("MaxPool", ["sum"], ["pooled"], kernel_shape=[3, 3], strides=[2, 2], pads=[1] * 4),
        helper.make_node("Reshape", ["pooled", "flat"], ["row"]),
        helper.make_node("Clip", ["row", "least", ""], ["positive"]),
        helper.make_node("Pow", ["positive", "power"], ["cubes"]),
        helper.make_node("ReduceMean", ["cubes"], ["vector"], axes=[2], keepdims=0),
        helper.make_node("ReduceL2", ["vector"], ["norm"], axes=[1], keepdims=1),
        helper.make_node("Div", ["vector", "norm"], ["embedding"]),
    ]
    image = helper.make_tensor_value_info("image", TensorProto.UINT8, ["n", "h", "w", 3])
    output = helper.make_tensor_value_info("embedding", TensorProto.FLOAT, ["n", CHANNELS])
    initial = [numpy_helper.from_array(np.asarray(value), name) for name, value in constants.items()]
    graph = helper.make_graph(nodes, "small", [image], [output], initial)
    path = tmp_path / "small.onnx"
    onnx.save(helper.make_model(graph, opset_imports=[helper.make_opsetid("", 17)], ir_version=9), str(path))
    return path


def by_onnx_runtime(path, images):
    import onnxruntime

    options = onnxruntime.SessionOptions()
    options.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_DISABLE_ALL
    session = onnxruntime.InferenceSession(str(path), options, providers=["CPUExecutionProvider"])
    return session.run(None, {"image": images})[0]


def test_vectors_are_those_of_onnx_runtime(small):
    images = np.random.default_rng(1).integers(0, 256, (4, 24, 24, 3), dtype=np.uint8)
    found = OnnxNetwork(small)(torch.from_numpy(images)).numpy()
    # A sum at the edge between two bytes may fall to either.
    np.testing.assert_allclose(found, by_onnx_runtime(small, images), atol=2e-3)


def test_operands_of_convolutions_have_eight_bits(small, monkeypatch):
    from vidmem._audit.extract import onnx_network

    seen, real = [], torch.nn.functional.conv2d
    monkeypatch.setattr(onnx_network.functional, "conv2d", lambda *given: seen.append(given[:2]) or real(*given))
    OnnxNetwork(small)(torch.randint(0, 256, (2, 24, 24, 3), dtype=torch.uint8))
    operands = [operand for pair in seen for operand in pair]
    assert len(operands) == 4
    assert all(operand.abs().max() <= 255 for operand in operands)
    assert all((operand - operand.round()).abs().max() < 1e-4 for operand in operands)


def test_a_network_of_other_operators_is_refused(tmp_path):
    value = helper.make_tensor_value_info("x", TensorProto.FLOAT, [1])
    graph = helper.make_graph([helper.make_node("Erf", ["x"], ["y"])], "other", [value], [value])
    onnx.save(helper.make_model(graph), str(tmp_path / "other.onnx"))
    with pytest.raises(VidmemError, match="Erf"):
        OnnxNetwork(tmp_path / "other.onnx")


def test_a_damaged_file_is_refused(tmp_path):
    (tmp_path / "damaged.onnx").write_bytes(b"\x08\x09damaged")
    with pytest.raises(VidmemError, match="an ONNX network"):
        OnnxNetwork(tmp_path / "damaged.onnx")

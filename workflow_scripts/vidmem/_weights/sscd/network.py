"""Build SSCD's ResNet-50 from its tensors, as an ONNX network whose convolutions multiply 8-bit integers.

The architecture is that of Pizzi et al., "A Self-Supervised Descriptor for Image Copy Detection" (CVPR 2022): a ResNet-50,
generalized mean pooling, and a projection to 512 dimensions. The ranges of its activations were measured once, and lie in
`ranges-*.json`. So the conversion has no step whose rounding depends on the machine, and gives the same bytes everywhere.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import onnx
from onnx import helper, numpy_helper

from ...errors import VidmemError
from .converted_file import CALIBRATION

STAGES = ((3, 64), (4, 128), (6, 256), (3, 512))
"""Number of bottleneck blocks and their inner channels, for each stage of a ResNet-50."""
DIMENSION = 512
BATCH_NORM_EPSILON = 1e-5
POOLING_POWER = 3.0
KERNEL_LIMIT = 64
"""Largest integer of a kernel. Processors without VNNI add two products in 16 bits, which larger integers would overflow."""
PIXEL_MEAN = (123.675, 116.28, 103.53)
PIXEL_STD = (58.395, 57.12, 57.375)
"""ImageNet's normalization, for values from 0 to 255."""


class Convolution(NamedTuple):
    """A convolution with its batch normalization folded in: kernel float64 [K, C, h, w], and bias float64 [K]."""

    kernel: np.ndarray
    bias: np.ndarray


class Activation(NamedTuple):
    """An output of the graph that has been rounded to a byte: its name, and the value of one step."""

    name: str
    scale: float


RANGES_FILE = Path(__file__).with_name(f"ranges-{CALIBRATION}.json")
"""The JSON file with the lowest and highest value of each activation. benchmarks/sscd_conversion.py measures them."""


def build_network(tensors: Mapping[str, np.ndarray], where: str) -> bytes:
    """The ONNX file of a network that takes images, uint8 [N, H, W, 3] RGB, and returns vectors, float32 [N, 512].

    Args:
        tensors: those of the ResNet-50, in the order of its modules.
        where: names their file in an error.

    Raises:
        VidmemError: the tensors are those of another network, or are not finite.
    """
    kernels = [tensor.shape for tensor in tensors.values() if tensor.ndim == 4]
    projections = [name for name, tensor in tensors.items() if tensor.shape == (DIMENSION, 2048)]
    hint = "name sscd_disc_mixup.torchscript.pt"
    if kernels != list(_kernel_shapes()) or len(projections) != 1:
        raise VidmemError("SSCD's ResNet-50", f"another network, with {len(kernels)} convolutions", where, hint)
    if not all(np.isfinite(tensor).all() for tensor in tensors.values()):
        raise VidmemError("finite weights", "NaN or infinity", where, hint)
    try:
        graph = _Graph(_folded_convolutions(tensors))
        projection_bias = tensors[projections[0].removesuffix("weight") + "bias"]
    except (KeyError, ValueError) as error:
        raise VidmemError("SSCD's ResNet-50", f"other normalizations or biases ({error})", where, hint) from error
    features = _backbone(graph)
    return graph.serialized(_head(graph, features, tensors[projections[0]], projection_bias))


def _kernel_shapes() -> Iterator[tuple[int, int, int, int]]:
    yield 64, 3, 7, 7
    channels = 64
    for blocks, width in STAGES:
        for block in range(blocks):
            yield width, channels, 1, 1
            yield width, width, 3, 3
            yield 4 * width, width, 1, 1
            if block == 0:
                yield 4 * width, channels, 1, 1
            channels = 4 * width


def _folded_convolutions(tensors: Mapping[str, np.ndarray]) -> list[Convolution]:
    """The convolutions in order. Classy Vision and torchvision name their layers differently, but order them alike."""
    kernels = [tensor for tensor in tensors.values() if tensor.ndim == 4]
    normalizations = [name.removesuffix("running_var") for name in tensors if name.endswith("running_var")]
    folded = []
    for kernel, prefix in zip(kernels, normalizations, strict=True):
        weight, bias, mean, variance = (
            tensors[prefix + part].astype(np.float64).reshape(len(kernel))
            for part in ("weight", "bias", "running_mean", "running_var")
        )
        factor = weight / np.sqrt(variance + BATCH_NORM_EPSILON)
        folded.append(Convolution(kernel * factor[:, None, None, None], bias - mean * factor))
    return folded


class _Graph:
    """An ONNX graph while it is built. ONNX Runtime fuses each operator with the roundings around it into one on integers."""

    def __init__(self, convolutions: list[Convolution]):
        self._convolutions = iter(convolutions)
        self._ranges = json.loads(RANGES_FILE.read_text(encoding="utf-8"))
        self._nodes: list[onnx.NodeProto] = []
        self._constants: list[onnx.TensorProto] = []

    def constant(self, value: Any, dtype: type = np.float32) -> str:
        """Add a constant, and return its name."""
        name = f"constant{len(self._constants)}"
        self._constants.append(numpy_helper.from_array(np.asarray(value).astype(dtype), name))
        return name

    def apply(self, operator: str, *inputs: str, **attributes: Any) -> str:
        """Add an operator, and return the name of its output."""
        name = f"{operator}{len(self._nodes)}"
        self._nodes.append(helper.make_node(operator, inputs, [name], **attributes))
        return name

    def rounded(self, values: str, name: str) -> Activation:
        """Round values to a byte, in the range of this name. Where that range starts at zero, this is also the ReLU."""
        low, high = self._ranges[name]
        scale = float(np.float32((high - low) / 255))
        grid = self.constant(scale), self.constant(round(-low / scale), np.uint8)
        return Activation(self.apply("DequantizeLinear", self.apply("QuantizeLinear", values, *grid), *grid), scale)

    def convolved(self, values: Activation, name: str, stride: int = 1) -> Activation:
        """Apply the next convolution. Each output channel has its own scale."""
        kernel, bias = next(self._convolutions)
        # A channel whose kernel has almost vanished needs a coarser scale, or its bias would not fit into 32 bits.
        least = np.maximum(np.abs(bias) / (values.scale * 2**30), 1e-12)
        scales = np.maximum(np.abs(kernel).max(axis=(1, 2, 3)) / KERNEL_LIMIT, least)
        operands = self._integers(kernel, scales, np.int8), self._integers(bias, scales * values.scale, np.int32)
        geometry = {"strides": [stride] * 2, "pads": [kernel.shape[-1] // 2] * 4, "dilations": [1, 1], "group": 1}
        return self.rounded(self.apply("Conv", values.name, *operands, **geometry), name)

    def _integers(self, values: np.ndarray, scales: np.ndarray, dtype: type) -> str:
        integers = np.rint(values / scales.reshape(-1, *[1] * (values.ndim - 1)))
        grid = self.constant(scales), self.constant(np.zeros(len(scales)), dtype)
        return self.apply("DequantizeLinear", self.constant(integers, dtype), *grid, axis=0)

    def serialized(self, output: str) -> bytes:
        """The ONNX file of the graph."""
        images = helper.make_tensor_value_info("image", onnx.TensorProto.UINT8, ["batch", "height", "width", 3])
        vectors = helper.make_tensor_value_info(output, onnx.TensorProto.FLOAT, ["batch", DIMENSION])
        graph = helper.make_graph(self._nodes, "sscd", [images], [vectors], self._constants)
        return helper.make_model(graph, ir_version=8, opset_imports=[helper.make_opsetid("", 17)]).SerializeToString()


def _backbone(graph: _Graph) -> Activation:
    """Add the ResNet-50. Its output is the feature map, [N, 2048, H / 32, W / 32]."""
    pixels = graph.apply("Cast", "image", to=onnx.TensorProto.FLOAT)
    pixels = graph.apply("Sub", pixels, graph.constant(PIXEL_MEAN))
    pixels = graph.apply("Div", pixels, graph.constant(PIXEL_STD))
    pixels = graph.apply("Transpose", pixels, perm=[0, 3, 1, 2])
    values = graph.convolved(graph.rounded(pixels, "pixels"), "stem", stride=2)
    pooled = graph.apply("MaxPool", values.name, kernel_shape=[3, 3], strides=[2, 2], pads=[1] * 4)
    values = graph.rounded(pooled, "stem")
    for stage, (blocks, _) in enumerate(STAGES):
        for block in range(blocks):
            name = f"block{stage}-{block}"
            stride = 2 if stage > 0 and block == 0 else 1
            branch = graph.convolved(values, f"{name}.reduced")
            branch = graph.convolved(branch, f"{name}.convolved", stride)
            branch = graph.convolved(branch, f"{name}.expanded")
            shortcut = graph.convolved(values, f"{name}.shortcut", stride) if block == 0 else values
            values = graph.rounded(graph.apply("Add", branch.name, shortcut.name), name)
    return values


def _head(graph: _Graph, features: Activation, projection: np.ndarray, bias: np.ndarray) -> str:
    """Add the pooling and the projection, in float32, and scale the result to unit length."""
    values = graph.apply("Reshape", features.name, graph.constant([0, 0, -1], np.int64))
    values = graph.apply("Clip", values, graph.constant(1e-6))
    values = graph.apply("Pow", values, graph.constant(POOLING_POWER))
    values = graph.apply("ReduceMean", values, axes=[2], keepdims=0)
    values = graph.apply("Pow", values, graph.constant(1 / POOLING_POWER))
    values = graph.apply("Gemm", values, graph.constant(projection), graph.constant(bias), transB=1)
    return graph.apply("Div", values, graph.apply("ReduceL2", values, axes=[1], keepdims=1))

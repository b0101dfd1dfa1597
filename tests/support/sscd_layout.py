"""SSCD in torch, with the modules of Meta's sscd_disc_mixup.torchscript.pt: a ResNet-50 of Classy Vision, and its embeddings.

The tests cannot download Meta's file. `stand_in` gives this network the weights that the quantized ONNX network stands for.
"""

import warnings
from collections import OrderedDict

import numpy as np
import onnx
import torch
from onnx import numpy_helper
from torch import nn
from torch.jit._script import script  # torch 2.16 has dropped the public names
from torch.jit._trace import trace


class InitialBlock(nn.Module):
    def __init__(self):
        super().__init__()
        self._module = nn.Sequential(
            nn.Conv2d(3, 64, 7, 2, 3, bias=False), nn.BatchNorm2d(64), nn.ReLU(), nn.MaxPool2d(3, 2, 1)
        )

    def forward(self, values):
        return self._module(values)


class Bottleneck(nn.Module):
    def __init__(self, channels, width, stride):
        super().__init__()
        self.convolutional_block = nn.Sequential(
            nn.Conv2d(channels, width, 1, bias=False),
            nn.BatchNorm2d(width),
            nn.ReLU(),
            nn.Conv2d(width, width, 3, stride, 1, bias=False),
            nn.BatchNorm2d(width),
            nn.ReLU(),
            nn.Conv2d(width, 4 * width, 1, bias=False),
        )
        self.bn = nn.BatchNorm2d(4 * width)
        self.relu = nn.ReLU()
        self.downsample = None
        if channels != 4 * width:
            self.downsample = nn.Sequential(nn.Conv2d(channels, 4 * width, 1, stride, bias=False), nn.BatchNorm2d(4 * width))

    def forward(self, values):
        shortcut = values if self.downsample is None else self.downsample(values)
        return self.relu(self.bn(self.convolutional_block(values)) + shortcut)


class Backbone(nn.Module):
    def __init__(self):
        super().__init__()
        self.initial_block = InitialBlock()
        stages, channels = [], 64
        for stage, count in enumerate((3, 4, 6, 3)):
            blocks, width = OrderedDict(), 64 * 2**stage
            for block in range(count):
                blocks[f"block{stage}-{block}"] = Bottleneck(channels, width, 2 if stage and not block else 1)
                channels = 4 * width
            stages.append(nn.Sequential(blocks))
        self.blocks = nn.Sequential(*stages)

    def forward(self, values):
        return self.blocks(self.initial_block(values))


class GeneralizedMean(nn.Module):
    def forward(self, values):
        return values.flatten(2).clamp(min=1e-6).pow(3).mean(dim=2).pow(1 / 3)


class Sscd(nn.Module):
    def __init__(self):
        super().__init__()
        self.backbone = Backbone()
        self.embeddings = nn.Sequential(GeneralizedMean(), nn.Linear(2048, 512))

    def forward(self, values):
        return nn.functional.normalize(self.embeddings(self.backbone(values)))


def describe(network, images):
    """Descriptors float32 [n, 512] of images uint8 [n, H, W, 3], in floating point throughout."""
    scaled = (torch.from_numpy(np.array(images)) / 255 - torch.tensor([0.485, 0.456, 0.406])) / torch.tensor(
        [0.229, 0.224, 0.225]
    )
    with torch.inference_mode():
        return torch.cat([network(image.permute(2, 0, 1)[None]) for image in scaled]).numpy()


def stand_in(quantized):
    """The network with the weights of an ONNX file. Its batch normalizations get seeded statistics, which the kernels undo."""
    graph = onnx.load(str(quantized)).graph
    constants = {one.name: numpy_helper.to_array(one) for one in graph.initializer}
    made_by = {node.output[0]: node for node in graph.node}

    def values_of(name):
        integers, scales = (constants[operand] for operand in made_by[name].input[:2])
        return torch.from_numpy(integers * scales.astype(np.float64).reshape(-1, *[1] * (integers.ndim - 1)))

    # The exporter numbered the kernels in the order in which the network calls them, and the shortcut is called first.
    nodes = sorted((node for node in graph.node if node.op_type == "Conv"), key=lambda node: node.input[1])
    network = Sscd().eval().requires_grad_(False)
    layers = [tuple(network.backbone.initial_block._module[:2])]
    for block in (block for stage in network.backbone.blocks for block in stage):
        inner = block.convolutional_block
        layers += [tuple(block.downsample)] if block.downsample else []
        layers += [(inner[0], inner[1]), (inner[3], inner[4]), (inner[6], block.bn)]
    stream = np.random.default_rng(0)
    for node, (convolution, norm) in zip(nodes, layers, strict=True):
        for statistic in (norm.weight, norm.running_mean, norm.running_var):
            statistic.copy_(torch.from_numpy(stream.uniform(0.001, 2, len(statistic))))
        factor = norm.weight.double() / (norm.running_var.double() + norm.eps).sqrt()
        convolution.weight.copy_(values_of(node.input[1]) / factor[:, None, None, None])
        norm.bias.copy_(values_of(node.input[2]) + norm.running_mean * factor)
    network.embeddings[1].weight.copy_(torch.tensor(constants["embeddings.1.weight"]))
    network.embeddings[1].bias.copy_(torch.tensor(constants["embeddings.1.bias"]))
    return network


def save_torchscript(network, path, traced=False):
    with warnings.catch_warnings(action="ignore"):  # torch deprecates TorchScript
        compiled = trace(network, torch.zeros(1, 3, 32, 32)) if traced else script(network)
        compiled.save(str(path))

"""Tensors for vidmem.Memorization: of four samples, the first two copy training images."""

import math

import numpy as np
import torch

from photographs import photograph

OPTIONS = {"descriptor": "sscd-128", "progress": False, "device": "cpu"}


def as_tensor(images):
    return torch.from_numpy(np.stack(images)).permute(0, 3, 1, 2) / 255


def defined(metrics):
    """The numbers of `compute` that `Result.metrics` has, too."""
    return {key: value for key, value in metrics.items() if not math.isnan(value)}


TRAINING, HELD_OUT, SAMPLES = (
    as_tensor([photograph(number, 64) for number in numbers]) for numbers in ((0, 1, 2, 3), (4, 5), (0, 1, 6, 7))
)

"""Check a converted network on built-in images: its descriptors must be those that sscd_disc_mixup is known to give."""

from __future__ import annotations

from pathlib import Path

import numpy as np
from PIL import Image

from ..._base.telemetry import import_onnxruntime
from ...errors import VidmemError

IMAGES = Path(__file__).with_name("images.jpg")
"""Three photographs from scikit-image, side by side: a cat (Stefan van der Walt, CC0), a cup of coffee (Rachel Michetti, CC0)
and a rocket (SpaceX, public domain)."""
DESCRIPTORS = Path(__file__).with_name("descriptors.npy")
"""Their descriptors, float16 [3, 512]. benchmarks/sscd_conversion.py computes them in floating point."""
MIN_COSINE = 0.95
"""Least cosine between a computed descriptor and the stored one. The right weights reach 0.99."""


def built_in_images() -> np.ndarray:
    """The photographs of IMAGES, uint8 [3, 288, 288, 3] RGB."""
    with Image.open(IMAGES) as strip:
        return np.stack(np.split(np.asarray(strip.convert("RGB")), 3, axis=1))


def check_network(network: bytes, where: str) -> None:
    """Raise VidmemError unless an ONNX network gives the stored descriptors of the built-in images."""
    onnxruntime = import_onnxruntime()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(network, options, providers=["CPUExecutionProvider"])
    (computed,) = session.run(None, {"image": built_in_images()})
    cosine = float((computed * np.load(DESCRIPTORS)).sum(axis=1).min())
    if not cosine >= MIN_COSINE:  # also if it is NaN
        expected = f"the known descriptors of the built-in images, with a cosine of {MIN_COSINE} or more"
        raise VidmemError(expected, f"{cosine:.2f}", where, "these are not the weights of sscd_disc_mixup")

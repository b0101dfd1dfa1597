"""Volumes whose slices continue each other as the frames of a video do."""

import numpy as np
from PIL import Image
from scipy.ndimage import gaussian_filter


def volume(seed, depth=24, size=48):
    """Grey slices, uint8 [depth, size, size]."""
    values = gaussian_filter(np.random.default_rng(seed).normal(size=(depth, size, size)), (2.5, 2, 2))
    return np.clip(128 + 50 * values / values.std(), 0, 255).astype(np.uint8)


def save_slices(folder, slices):
    folder.mkdir(parents=True, exist_ok=True)
    for number, image in enumerate(slices):
        Image.fromarray(image).save(folder / f"slice_{number:03}.png")

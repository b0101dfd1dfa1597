"""Pictures with texture, and a descriptor without a network, for tests of parts of pictures."""

import cv2
import numpy as np


def textured(stream: np.random.Generator, side: int = 192) -> np.ndarray:
    """A picture with large and small shapes, which no other seed has: uint8 [side, side, 3]."""
    layers = [cv2.resize(stream.uniform(0, 255, (cells, cells, 3)), (side, side), interpolation=cv2.INTER_CUBIC)
              for cells in (4, 12, 40)]  # fmt: skip
    return np.clip(np.mean(layers, axis=0) * 1.6 - 76, 0, 255).astype(np.uint8)


def described(pictures: list[np.ndarray]) -> np.ndarray:
    """Centred pixels of small versions of pictures: float32 [n, 768], unit norm."""
    small = np.stack([cv2.resize(picture, (16, 16), interpolation=cv2.INTER_AREA) for picture in pictures])
    flat = small.reshape(len(small), -1).astype(np.float32)
    flat -= flat.mean(1, keepdims=True)
    return flat / np.maximum(np.linalg.norm(flat, axis=1, keepdims=True), 1e-6)

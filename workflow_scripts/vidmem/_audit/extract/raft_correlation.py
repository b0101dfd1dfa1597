"""RAFT's correlation volume, within the limits of cuDNN and of memory at any size of the frames.

RAFT compares every cell of 8 x 8 pixels with every cell of the next frame (Teed and Deng 2003.12039). The volume has a row for
each cell of each pair, and these rows are the batch of `grid_sample`.
"""

from __future__ import annotations

import torch
from torch.nn import functional

CELL_PIXELS = 8 * 8
MOST_ROWS = 65_535
"""The largest batch of cuDNN's grid_sample (pytorch/pytorch#88380)."""
MOST_CORRELATIONS = 2**30
"""Values of the volume at one time: 4 GiB, which hold one pair of 1080 x 1920 pixels. Indices of 32 bits end at twice that."""


def rows_at_once(cells: int) -> int:
    """How many rows of the volume stay within both limits, for frames of so many cells."""
    return min(MOST_ROWS, MOST_CORRELATIONS // cells)


def pairs_at_once(height: int, width: int) -> int:
    """How many pairs of frames with a size in pixels stay within both limits; 1 if none does."""
    cells = height * width // CELL_PIXELS
    return max(1, rows_at_once(cells) // cells)


class BoundedCorrelation(torch.nn.Module):
    """Wraps the correlation block of torchvision's RAFT. Too large a volume is computed in strips, anew at each use."""

    def __init__(self, block: torch.nn.Module) -> None:
        super().__init__()
        self.block = block
        self._features: tuple[torch.Tensor, torch.Tensor] | None = None

    def build_pyramid(self, first: torch.Tensor, second: torch.Tensor) -> None:
        """Take the features of both frames, float [pairs, channels, h, w] each."""
        self.block.corr_pyramid = []  # torchvision keeps that of the last call until the new one is complete
        cells = first[0, 0].numel()
        if cells <= rows_at_once(cells):
            self._features = None
            self.block.build_pyramid(first, second)
        else:
            self._features = first, second

    def index_pyramid(self, centroids_coords: torch.Tensor) -> torch.Tensor:
        """Correlations [pairs, channels, h, w] around the place to which each cell has moved, given as [pairs, 2, h, w]."""
        if self._features is None:
            return self.block.index_pyramid(centroids_coords)
        first, second = self._features
        pairs, _, height, width = first.shape
        lines = max(1, rows_at_once(height * width) // (pairs * width))
        strips = zip(first.split(lines, dim=2), centroids_coords.split(lines, dim=2), strict=True)
        return torch.cat([self._index_strip(strip, second, places) for strip, places in strips], dim=2)

    def _index_strip(self, strip: torch.Tensor, second: torch.Tensor, places: torch.Tensor) -> torch.Tensor:
        _, channels, height, width = second.shape
        self.block.corr_pyramid = pyramid = []
        volume = strip.flatten(2).transpose(1, 2) @ second.flatten(2)
        pyramid.append(volume.div_(channels**0.5).reshape(-1, 1, height, width))
        while len(pyramid) < self.block.num_levels:
            pyramid.append(functional.avg_pool2d(pyramid[-1], 2))
        return self.block.index_pyramid(places)

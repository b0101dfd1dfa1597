"""Replace the initial noise of a pipeline's call.

The argument `latents` cannot serve for this: some pipelines take it packed and others not, and some scale it. But all of them
draw their noise with torch.randn from the generator of each sample.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

import torch
from torch.overrides import TorchFunctionMode

Replace = Callable[[int, torch.Tensor], torch.Tensor]
"""Takes the place of a sample in its batch and the noise that was drawn for it. Returns noise of the same shape."""


class NoiseDraws(TorchFunctionMode):
    """Context that counts the normal draws from the generators of a batch, and replaces one of them. It holds for one thread.

    Args:
        generators: the generator of each sample.
        number: which draw from each generator is replaced, counted from 0; None only counts.
        replace: makes the replacement. The original is still drawn, so that later draws stay as they were.

    Attributes:
        counts: number of draws from each generator so far.
    """

    def __init__(self, generators: Sequence[torch.Generator], number: int | None = None, replace: Replace | None = None):
        super().__init__()
        self._generators, self._number, self._replace = list(generators), number, replace
        self.counts = [0] * len(generators)

    def __torch_function__(self, func: Any, types: Any, args: tuple = (), kwargs: dict | None = None) -> Any:
        result = func(*args, **kwargs or {})
        generator = (kwargs or {}).get("generator")
        if func is not torch.randn or generator not in self._generators:
            return result
        place = self._generators.index(generator)
        is_replaced = self.counts[place] == self._number
        self.counts[place] += 1
        return self._replace(place, result).to(result) if is_replaced and self._replace else result

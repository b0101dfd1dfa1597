"""Arithmetic and memory of one pass of a denoiser, from its configuration. Standard library only, as the estimate calls it.

The formulas for transformers count matrix products as Kaplan et al. do (2001.08361). tests/integration/invmm/
test_network_cost.py compares them with what PyTorch counts for Wan 2.1 at 1.3 and 14 billion parameters. U-Nets differ more
among each other, so their numbers only give the order of magnitude.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

SAVED_PER_LAYER = 19
"""Values per token and unit of width that one layer of a transformer keeps for the backward pass, with frozen weights."""
UNET_OPERATIONS, UNET_SAVED = 0.25, 400
"""Operations per parameter and latent pixel, and values kept per latent pixel and channel of the first level."""
UNET_BLOCKS = 8
"""With checkpointing, a U-Net keeps about as much as one of so many equal blocks would."""


@dataclass(frozen=True)
class NetworkCost:
    """The cost of a denoiser for one sample.

    Attributes:
        operations: floating-point operations of a forward pass.
        saved: values that it keeps for the backward pass.
        block_inputs, recomputed: with gradient checkpointing, values that it keeps, and values that exist again at one time.
        swapped: weights that come to the device only for a pass, which keeps them there until its backward pass.
        blocks: number of blocks, among which these weights are divided.
    """

    operations: float
    saved: float
    block_inputs: float
    recomputed: float
    swapped: int = 0
    blocks: int = 1


def network_cost(config: Mapping[str, Any], parameters: int, latent_pixels: int, swaps_layers: bool = False) -> NetworkCost:
    """The cost of a denoiser.

    Args:
        config: its configuration.
        parameters: its number of parameters.
        latent_pixels: frames times height times width of the latents of one sample.
        swaps_layers: whether a layer gets its weights only for its call, as with sequential offload.
    """
    swapped = parameters if swaps_layers else 0
    if levels := config.get("block_out_channels"):
        saved = UNET_SAVED * latent_pixels * levels[0]
        return NetworkCost(UNET_OPERATIONS * parameters * latent_pixels, saved, 0, saved / UNET_BLOCKS, swapped, UNET_BLOCKS)
    tokens = latent_pixels / patch_pixels(config)
    layers, stated_width = _layers_and_width(config)
    width = stated_width or math.sqrt(parameters / layers / 12)
    layer = SAVED_PER_LAYER * tokens * width
    operations = 2 * parameters * tokens + 4 * layers * width * tokens**2
    recomputed = 2 * layer  # a layer's values, and their gradients
    return NetworkCost(operations, layers * layer, layers * tokens * width, recomputed, swapped, layers)


def usual_parameters(config: Mapping[str, Any]) -> int:
    """About as many parameters as a transformer of this depth and width has; 0 for a U-Net. Wan 14B has an eighth more.

    >>> usual_parameters({"num_layers": 40, "num_attention_heads": 40, "attention_head_dim": 128})
    12582912000
    """
    if config.get("block_out_channels"):
        return 0
    layers, width = _layers_and_width(config)
    return 12 * layers * width**2


def _layers_and_width(config: Mapping[str, Any]) -> tuple[int, int]:
    """The width is 0 if a transformer's configuration does not state its heads."""
    layers = (config.get("num_layers") or 1) + (config.get("num_single_layers") or 0)
    return layers, (config.get("num_attention_heads") or 0) * (config.get("attention_head_dim") or 0)


def is_like_flux(config: Mapping[str, Any]) -> bool:
    """Whether a denoiser is Flux or a relative. Files from before diffusers had the key axes_dims_rope only name the class."""
    return "axes_dims_rope" in config or config.get("_class_name") == "FluxTransformer2DModel"


def patch_pixels(config: Mapping[str, Any]) -> int:
    """Latent pixels in one token.

    >>> patch_pixels({"_class_name": "FluxTransformer2DModel", "patch_size": 1})
    4
    """
    patch = config.get("patch_size") or 1
    if not isinstance(patch, int):
        return math.prod(patch)
    is_packed_by_pipeline = patch == 1 and is_like_flux(config)  # which packs 2 x 2
    return 4 if is_packed_by_pipeline else patch**2 * (config.get("patch_size_t") or 1)


@dataclass(frozen=True)
class Passes:
    """How the samples of an optimization step go through the denoiser. The gradient is the same in every case.

    Attributes:
        rows: samples in one pass. The gradients of the passes are added up.
        checkpointing: whether activations are recomputed in the backward pass, which then takes half as long again.
    """

    rows: int
    checkpointing: bool

    def __str__(self) -> str:
        samples = "1 sample" if self.rows == 1 else f"{self.rows} samples"
        return f"{samples} a pass, {'with' if self.checkpointing else 'without'} gradient checkpointing"

    def leaner(self) -> Passes:
        """The next choice that needs less memory. Smaller passes come first, because they add no arithmetic."""
        return Passes(max(1, self.rows // 2), self.checkpointing or self.rows == 1)

    def memory(self, cost: NetworkCost, value_bytes: int) -> float:
        """Bytes of the activations. Within a block, half of them are float32, because its norms compute in that."""
        mixed = (value_bytes + 4) / 2
        return self.rows * (
            cost.block_inputs * value_bytes + cost.recomputed * mixed if self.checkpointing else cost.saved * mixed
        )

    def swapped_bytes(self, cost: NetworkCost, value_bytes: int) -> float:
        """Bytes of the swapped weights that a pass holds. With checkpointing: one block, and as much for all outside them."""
        return cost.swapped * value_bytes * (min(1, 2 / cost.blocks) if self.checkpointing else 1)


LEANEST = Passes(1, True)
USABLE_MEMORY = 0.7
"""Fraction of the free memory that activations may take. The rest is for what the formulas leave out."""


def passes_that_fit(cost: NetworkCost, rows: int, value_bytes: int, free_bytes: float) -> Passes:
    """The fastest way in which so many samples fit into the free memory; LEANEST if none does.

    >>> [str(passes_that_fit(NetworkCost(0, 100, 5, 5), 4, 4, free)) for free in (1200, 200)]
    ['2 samples a pass, without gradient checkpointing', '1 sample a pass, with gradient checkpointing']
    """
    passes = Passes(rows, False)
    while passes != LEANEST:
        if passes.memory(cost, value_bytes) <= USABLE_MEMORY * (free_bytes - passes.swapped_bytes(cost, value_bytes)):
            break
        passes = passes.leaner()
    return passes

"""Scaled fp8 weights, as ComfyUI and Kijai save them: a layer's weight is its fp8 tensor times its scale."""

from __future__ import annotations

from collections.abc import Mapping

import torch

from ...errors import VidmemError
from .tensor_names import FP8_SETTINGS, listed, weight_scales

FULL_PRECISION = "use the file of this model in bf16 or fp16, or in fp8 with one scale for each tensor or row"
SCALED_SHARE = 0.5
"""Share of the largest fp8 number from which a denoiser's weight must have been scaled. Trained weights stay far below it."""


def dequantized(state: Mapping[str, torch.Tensor], dtype: torch.dtype, where: str) -> dict[str, torch.Tensor]:
    """The tensors of a network without their scales and fp8 settings. Scaled and fp8 weights get the format `dtype`.

    Raises:
        VidmemError: a scale without a weight, scales of blocks, or weights that are integers or packed (int8, nvfp4).
    """
    scales = {name.rpartition(".")[0] + ".weight": name for name in weight_scales(state)}
    if alone := sorted(name for weight, name in scales.items() if weight not in state):
        raise VidmemError("a weight for every scale", f"none for {listed(alone)}", where, "fetch or copy the file again")
    found, applied = {}, {*scales.values()}
    for name, value in state.items():
        if name in scales:
            found[name] = _scaled(name, value, state[scales[name]], where).to(dtype)
        elif name not in applied and name.rpartition(".")[2] not in FP8_SETTINGS:
            found[name] = value.to(dtype) if _is_fp8(value) else value
    return found


def check_unscaled(state: Mapping[str, torch.Tensor], where: str) -> None:
    """Raise VidmemError for fp8 weights of a denoiser that fill the range of their format, but have no scale in the file."""
    scaled = {name.rpartition(".")[0] + ".weight" for name in weight_scales(state)}
    for name, value in state.items():
        if _is_fp8(value) and value.ndim > 1 and name not in scaled:
            largest = float(value.float().abs().max())
            if largest >= SCALED_SHARE * torch.finfo(value.dtype).max:
                got = f"{name} with values up to {largest:g} and no scale"
                raise VidmemError("a scale for every scaled fp8 weight", got, where, FULL_PRECISION)


def _is_fp8(value: torch.Tensor) -> bool:
    return value.is_floating_point() and value.element_size() == 1


def _scaled(name: str, weight: torch.Tensor, scale: torch.Tensor, where: str) -> torch.Tensor:
    """A weight [rows, ...] times its scale, or the scale of each row, in float32."""
    by_row = scale.ndim > 0 and len(scale) == scale.numel() == len(weight)
    if not (weight.is_floating_point() and scale.is_floating_point() and (scale.numel() == 1 or by_row)):
        got = f"{name} of {weight.dtype} {[*weight.shape]} with a scale of {scale.dtype} {[*scale.shape]}"
        raise VidmemError("fp8 weights with one scale for each tensor or row", got, where, FULL_PRECISION)
    return weight.float() * scale.float().reshape(-1, *[1] * (weight.ndim - 1))

"""What the JSON files of a saved pipeline say of its components. Standard library only, as the workflow calls it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from .._base.json_objects import read_object

AUTOENCODERS = ("AutoencoderKL", "VQModel", "AutoencoderKLTemporalDecoder", "AutoencoderKLCogVideoX", "AutoencoderKLFlux2")
"""Classes that halve the sides between their levels, and name the widths of the levels."""
MOCHI = (8, 6)
"""Pixels and frames per latent of AutoencoderKLMochi, which its pipeline states and its files do not."""


def saved_scheduler(folder: Path) -> dict[str, Any]:
    """The settings of a saved pipeline's scheduler, with `_class_name`; empty if there are none."""
    return read_object(folder / "scheduler" / "scheduler_config.json") or read_object(folder / "scheduler_config.json")


def per_latent(folder: Path) -> tuple[int | None, int | None]:
    """Pixels per latent along each side, and frames per latent; 1 without an autoencoder, None if the files do not say it."""
    found = component_config(folder / "vae") or component_config(folder / "vqvae")
    kind = found.get("_class_name", "")
    if not found:
        return (None, None) if (folder / "vae").exists() or (folder / "vqvae").exists() else (1, 1)
    if kind == "AutoencoderKLMochi":
        return MOCHI
    if kind == "PatchAutoencoder":
        return found.get("patch"), 1
    if kind in ("AutoencoderKLLTXVideo", "AutoencoderKLLTX2Video"):
        halved = 2 ** sum(map(bool, found.get("spatio_temporal_scaling", ())))
        sides = found.get("spatial_compression_ratio") or found.get("patch_size", 1) * halved
        return sides, found.get("temporal_compression_ratio") or found.get("patch_size_t", 1) * halved
    if "temperal_downsample" in found and not found.get("scale_factor_spatial"):  # Wan 2.1 as published, and Qwen-Image
        return 2 ** len(found["temperal_downsample"]), 2 ** sum(found["temperal_downsample"])
    if kind in AUTOENCODERS:
        widths = found.get("block_out_channels")
        return 2 ** (len(widths) - 1) if widths else None, found.get("temporal_compression_ratio", 1)
    sides, frames = (
        found.get(f"{what}_compression_ratio") or found.get(f"scale_factor_{what}") for what in ("spatial", "temporal")
    )
    return sides, frames


def component_config(folder: Path) -> dict[str, Any]:
    """The configuration in the folder of a component; empty if there is none."""
    return read_object(folder / "config.json")

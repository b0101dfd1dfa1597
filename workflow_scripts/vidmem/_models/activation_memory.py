"""Memory that generating one sample takes besides the weights, from the JSON files of a saved pipeline. Standard library only.

The constants are upper bounds for the models of benchmarks/gpu.md, and tests/integration/models/test_real_sizes.py
holds them against what PyTorch allocates. For other models they give the order of magnitude.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from .._base.json_objects import read_object
from .network_cost import patch_pixels
from .saved_configs import component_config, per_latent
from .saved_index import index_file

TRANSFORMER_BYTES = {2: 40, 4: 70}
"""Bytes of a number -> bytes per token, unit of width and guidance branch. Norms and rotations are float32 in any case."""
GUIDED_UNET_VALUES = 66
PLAIN_UNET_VALUES = 18
"""Values per latent pixel and channel of the first level: with cross-attention and both branches, and without either."""
ONE_BRANCH_A_CALL = ("Wan", "HunyuanVideo", "Flux", "QwenImage", "Cosmos")
"""Beginnings of the names of transformers whose pipelines run the guidance branches one after the other."""
OUTPUT_VALUES = 9
"""Values per pixel of the whole sample: three colours, in the copies that joining, clamping and scaling make."""
USUAL_WIDTH = 3072
USUAL_CHANNELS = 128
USUAL_PIXELS_PER_LATENT = 8
"""What is assumed of a transformer and of an autoencoder whose files do not say it."""


class Decoder(NamedTuple):
    """How a class of autoencoders decodes.

    Attributes:
        values: values that exist at one time, per pixel and channel of its finest level.
        frames: most frames that it decodes at once.
        tile: pixels of a tile; None if its sample_size states the side, and 0 if it cannot decode in tiles.
    """

    values: float = 7
    frames: float = math.inf
    tile: int | None = 0


DECODERS = {
    "AutoencoderKL": Decoder(tile=None),
    "AutoencoderKLFlux2": Decoder(tile=None),
    "AutoencoderDC": Decoder(tile=512**2),
    "AutoencoderKLCogVideoX": Decoder(21, 9, 240 * 360),
    "AutoencoderKLHunyuanImage": Decoder(tile=None),
    "AutoencoderKLHunyuanVideo": Decoder(10, 17, 256**2),
    "AutoencoderKLHunyuanVideo15": Decoder(10, tile=256**2),
    "AutoencoderKLLTXVideo": Decoder(tile=512**2),
    "AutoencoderKLLTX2Video": Decoder(tile=512**2),
    "AutoencoderKLMochi": Decoder(7.5, tile=256**2),
    "AutoencoderKLQwenImage": Decoder(14, 4, 256**2),
    "AutoencoderKLWan": Decoder(14, 4, 256**2),
}
FRAMES_A_CALL = {"LaViePipeline": 4, "VideoCrafterPipeline": 4, "LattePipeline": 14, "AnimateDiffPipeline": 16}
"""Pipelines that give an autoencoder of images only so many frames at once."""
UPCASTING = ("StableDiffusionXL", "AnimateDiffSDXL", "Kolors")
"""Beginnings of the names of pipelines that obey force_upcast: they decode in float32 in place of float16."""


def denoising_bytes(folder: Path, size: Sequence[int], frames: int, dtype: str) -> int:
    """Peak bytes of the denoiser's activations for one sample, with both guidance branches; 0 if no file describes it.

    Args:
        size: (height, width) of the sample in pixels.
        frames: frames that the pipeline makes: 1 for a model of images, although its key `frames` defaults to 16.
        dtype: number format of the model, such as 'bfloat16'.
    """
    config = component_config(folder / "unet") or component_config(folder / "transformer") or component_config(folder)
    if not config:
        return 0
    side, length = per_latent(folder)
    latent_pixels = math.ceil(frames / (length or 1)) * size[0] * size[1] / (side or USUAL_PIXELS_PER_LATENT) ** 2
    if channels := _first_number(config, "block_out_channels", "model_channels"):
        is_guided = _first_number(config, "cross_attention_dim", "context_width")
        values = GUIDED_UNET_VALUES if is_guided else PLAIN_UNET_VALUES
        return round(values * latent_pixels * channels * _value_bytes(dtype))
    of_heads = _first_number(config, "num_attention_heads") * _first_number(config, "attention_head_dim")
    width = of_heads or _first_number(config, "hidden_size", "dim", "model_dim") or USUAL_WIDTH
    branches = 1 if _class_name(config).startswith(ONE_BRANCH_A_CALL) else 2
    tokens = latent_pixels / patch_pixels(config)
    return round(TRANSFORMER_BYTES[_value_bytes(dtype)] * branches * tokens * width)


def decoding_bytes(folder: Path, size: Sequence[int], frames: int, dtype: str, tiled: bool) -> int:
    """Peak bytes of the autoencoder's activations for one sample; 0 without an autoencoder.

    Args:
        size, frames, dtype: as in denoising_bytes. Some autoencoders decode in float32 all the same.
        tiled: whether tiling is asked for. It counts only for DECODERS, as other autoencoders refuse or ignore it.
    """
    config = component_config(folder / "vae") or component_config(folder / "vqvae")
    if not config:
        return 0
    pipeline = _class_name(read_object(index_file(folder)))
    decoder = DECODERS.get(_class_name(config), Decoder())
    pixels = size[0] * size[1]
    tile = _first_number(config, "sample_size") ** 2 if decoder.tile is None else decoder.tile
    pixels_at_once = min(pixels, tile) if tiled and tile else pixels
    padded_frames = frames + (per_latent(folder)[1] or 1) - 1  # the first latent is expanded like the others, and then cut
    frames_at_once = min(padded_frames, decoder.frames, FRAMES_A_CALL.get(pipeline, math.inf))
    values = decoder.values * _channels_per_pixel(config) * pixels_at_once * frames_at_once + OUTPUT_VALUES * pixels * frames
    is_upcast = dtype == "float16" and pipeline.startswith(UPCASTING) and config.get("force_upcast", True)
    in_float32 = is_upcast or _class_name(config) == "AutoencoderKLWan"
    return round(values * _value_bytes("float32" if in_float32 else dtype))


def _channels_per_pixel(config: Mapping[str, Any]) -> float:
    """Channels of a decoder's finest level, divided by the pixels that one of its cells stands for."""
    keys = ("decoder_block_out_channels", "block_out_channels", "decoder_base_dim", "base_dim")
    patch = _first_number(config, "patch_size", "patch") or 1
    return (_first_number(config, *keys) or USUAL_CHANNELS) / patch**2


def _first_number(config: Mapping[str, Any], *keys: str) -> int:
    """The number under the first key that has one; 0 if none has. A list over levels gives its smallest."""
    for key in keys:
        stated = config.get(key)
        if numbers := [one for one in (stated if isinstance(stated, list) else [stated]) if isinstance(one, int)]:
            return min(numbers)
    return 0


def _class_name(config: Mapping[str, Any]) -> str:
    return str(config.get("_class_name"))


def _value_bytes(dtype: str) -> int:
    return 2 if dtype in ("float16", "bfloat16") else 4

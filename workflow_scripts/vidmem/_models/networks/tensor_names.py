"""What the names of the tensors in a file of weights say: their network, their scales, and which ones no network needs.

This module uses the standard library only, because the workflow calls it, too.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

WEIGHT_SCALES = ("scale_weight", "weight_scale")
"""Last part of the name of the factor of a layer's fp8 weight: in files of ComfyUI and Kijai, and in newer ones of ComfyUI."""
FP8_SETTINGS = ("scaled_fp8", "scale_input", "input_scale", "comfy_quant")
"""Last part of the names of markers and of scales of activations. Only a computation in fp8 needs them."""
DENOISER_PREFIXES = ("model.diffusion_model.", "model.model.", "diffusion_model.")
AUTOENCODER_PREFIXES = ("first_stage_model.", "vae.")
ENCODER_PREFIX = re.compile(r"(cond_stage_model|conditioner\.embedders\.\d+|text_encoders\.\w+)\.(transformer|model)\.")
"""Beginning of the names of a text encoder: 'transformer' has the names of transformers, 'model' those of OpenCLIP."""
NEVER_USED = re.compile(
    r"(^|\.)(position_ids|inv_freq|attn_mask|logit_scale|logit_bias|y_embedding|spiece_model|num_batches_tracked)$"
    r"|(^|\.)(model_ema|loss|per_channel_statistics)\."
)
"""Constants that a network computes itself, and what only a training uses."""
OTHER_HEADS = re.compile(r"(^|\.)(lm_head|pooler|text_projection|visual_projection)\b|^(decoder|vision_model|cls)\.")
"""Parts of a model of transformers that its text encoder alone does not have."""
NAMES_SHOWN = 5
"""Most names in an error message."""


def prefix_of(name: str) -> str:
    """The beginning of a name that tells its network in a single file; '' if it has none.

    >>> prefix_of("vae.decoder.conv1.bias"), prefix_of("text_encoders.t5xxl.transformer.shared.weight"), prefix_of("betas")
    ('vae.', 'text_encoders.t5xxl.transformer.', '')
    """
    if encoder := ENCODER_PREFIX.match(name):
        return encoder[0]
    return next((prefix for prefix in (*DENOISER_PREFIXES, *AUTOENCODER_PREFIXES) if name.startswith(prefix)), "")


def weight_scales(names: Iterable[str]) -> list[str]:
    """The names that are those of scales of weights."""
    return [name for name in names if name.rpartition(".")[2] in WEIGHT_SCALES]


def listed(names: Sequence[str]) -> str:
    """The first few of some names, for an error message."""
    return ", ".join(names[:NAMES_SHOWN]) + f" and {len(names) - NAMES_SHOWN} more" * (len(names) > NAMES_SHOWN)

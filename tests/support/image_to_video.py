"""Small random pipelines that start from a given frame, and Wan 2.2 with its two experts.

Each kind hands its frame to the network in another way: as further channels, or in place of the first latent frame.
"""

from __future__ import annotations

import diffusers
import torch
from transformers import CLIPImageProcessor, CLIPVisionConfig, CLIPVisionModel

import checkpoints
from text_parts import WIDTH


def _changed(network, **changes):
    return type(network).from_config(network.config, **changes)


def wan_with_image_encoder():
    """Wan 2.1: a mask and the encoded frame follow the channels of the latents, and CLIP describes the frame."""
    parts = checkpoints.wan().components
    parts["transformer"] = _changed(parts["transformer"], in_channels=36, image_dim=WIDTH, added_kv_proj_dim=24)
    vision = CLIPVisionConfig(
        hidden_size=WIDTH, intermediate_size=WIDTH, num_hidden_layers=2, num_attention_heads=2, image_size=32, patch_size=16
    )
    processor = CLIPImageProcessor(crop_size=32, size={"shortest_edge": 32})
    return diffusers.WanImageToVideoPipeline(**parts, image_encoder=CLIPVisionModel(vision).eval(), image_processor=processor)


def wan_with_time_per_token():
    """Wan 2.2 5B: the frame replaces the first latent frame, whose tokens have the time 0."""
    return diffusers.WanImageToVideoPipeline(**checkpoints.wan().components, expand_timesteps=True)


def wan_with_two_experts():
    parts = checkpoints.wan().components
    return diffusers.WanPipeline(**parts | {"transformer_2": _changed(parts["transformer"])}, boundary_ratio=0.875)


def cog_video_x():
    parts = checkpoints.cog_video_x().components
    parts["transformer"] = _changed(parts["transformer"], in_channels=16)
    return diffusers.CogVideoXImageToVideoPipeline(**parts)


def cog_video_x_in_pairs_of_frames():
    """CogVideoX 1.5: a patch spans two latent frames, so one more is generated than is decoded. Its sampler draws noise."""
    parts = checkpoints.cog_video_x().components
    parts["transformer"] = _changed(parts["transformer"], patch_size_t=2, use_rotary_positional_embeddings=True)
    parts["scheduler"] = diffusers.CogVideoXDPMScheduler.from_config(parts["scheduler"].config)
    return diffusers.CogVideoXPipeline(**parts)


def ltx():
    return diffusers.LTXImageToVideoPipeline(**checkpoints.ltx().components)


BUILDERS = {
    "WanImageToVideoPipeline": wan_with_image_encoder,
    "WanImageToVideoPipeline-5B": wan_with_time_per_token,
    "CogVideoXImageToVideoPipeline": cog_video_x,
    "LTXImageToVideoPipeline": ltx,
    "StableVideoDiffusionPipeline": checkpoints.stable_video_diffusion,
}
"""Name -> builder. What precedes a hyphen is the class of the pipeline."""
VARIANTS = {"WanPipeline-experts": wan_with_two_experts, "CogVideoXPipeline-1.5": cog_video_x_in_pairs_of_frames}
"""The same for text-to-video pipelines."""
SHAPES = {name: (5, (32, 32)) for name in BUILDERS | VARIANTS if name.startswith("Wan")} | {
    "CogVideoXImageToVideoPipeline": (9, (32, 32)),
    "CogVideoXPipeline-1.5": (9, (32, 32)),
    "LTXImageToVideoPipeline": (9, (64, 64)),
    "StableVideoDiffusionPipeline": (4, (32, 32)),
}
"""Frames and (height, width) of the samples."""


def build(name):
    """The pipeline of a name, with the same weights every time."""
    torch.manual_seed(0)
    pipeline = (BUILDERS | VARIANTS)[name]()
    for part in pipeline.components.values():
        if isinstance(part, torch.nn.Module):
            part.eval()
    pipeline.set_progress_bar_config(disable=True)
    return pipeline

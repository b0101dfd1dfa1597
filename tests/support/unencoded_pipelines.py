"""Small random pipelines whose text encoders are large language models: here, numbers drawn from the prompt stand for these."""

from __future__ import annotations

import zlib

import diffusers
import torch
from diffusers.guiders import ClassifierFreeGuidance

from vidmem._models.generation import adapter
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter

TOKENS = 4
SHAPES = {
    "SanaVideoPipeline": (5, (32, 32)), "HunyuanVideo15Pipeline": (5, (16, 16)), "ZImagePipeline": (1, (32, 32)),
    "Lumina2Pipeline": (1, (32, 32)),
}  # fmt: skip
"""Frames and (height, width) of the samples of each class."""


def embedded(prompts: list[str], width: int) -> torch.Tensor:
    """Numbers that stand for the prompts, float [N, TOKENS, width]."""
    seeds = [torch.Generator().manual_seed(zlib.crc32(prompt.encode())) for prompt in prompts]
    return torch.stack([torch.randn(TOKENS, width, generator=seed) for seed in seeds])


def listed(prompt: str | list[str] | None, like: str | list[str]) -> list[str]:
    count = len(like) if isinstance(like, list) else 1
    return prompt if isinstance(prompt, list) else [prompt or ""] * count


def both(width: int):
    """Method encode_prompt of a pipeline that wants prompts, masks, negative prompts and masks."""

    def encode(prompt, *given, negative_prompt=None, **named):
        texts = [embedded(one, width) for one in (listed(prompt, prompt), listed(negative_prompt, prompt))]
        return tuple(part for text in texts for part in (text, torch.ones(text.shape[:2], dtype=torch.long)))

    return encode


def sana_video():
    autoencoder = diffusers.AutoencoderKLWan(base_dim=4, z_dim=16, dim_mult=[1, 1, 1, 1], num_res_blocks=1)
    transformer = diffusers.SanaVideoTransformer3DModel(
        in_channels=16, out_channels=16, num_attention_heads=2, attention_head_dim=12, num_layers=1, caption_channels=8,
        num_cross_attention_heads=2, cross_attention_head_dim=12, cross_attention_dim=24, mlp_ratio=2.5, sample_size=8,
        patch_size=(1, 2, 2), qk_norm="rms_norm_across_heads", rope_max_seq_len=32,
    )  # fmt: skip
    schedule = diffusers.DPMSolverMultistepScheduler(prediction_type="flow_prediction", use_flow_sigmas=True, flow_shift=8.0)
    pipeline = diffusers.SanaVideoPipeline(None, None, autoencoder, transformer, schedule)
    pipeline.encode_prompt = both(8)
    return pipeline


def hunyuan_video_15():
    transformer = diffusers.HunyuanVideo15Transformer3DModel(
        in_channels=9, out_channels=4, num_attention_heads=2, attention_head_dim=8, num_layers=1, num_refiner_layers=1,
        mlp_ratio=2.0, patch_size=1, patch_size_t=1, text_embed_dim=16, text_embed_2_dim=32, image_embed_dim=12,
        rope_axes_dim=(2, 2, 4), target_size=16, task_type="t2v",
    )  # fmt: skip
    autoencoder = diffusers.AutoencoderKLHunyuanVideo15(
        latent_channels=4, block_out_channels=(16, 16), layers_per_block=1, spatial_compression_ratio=4,
        temporal_compression_ratio=2, downsample_match_channel=False, upsample_match_channel=False,
    )  # fmt: skip
    guider, schedule = ClassifierFreeGuidance(guidance_scale=6.0), diffusers.FlowMatchEulerDiscreteScheduler(shift=7.0)
    pipeline = diffusers.HunyuanVideo15Pipeline(None, None, transformer, autoencoder, schedule, None, None, guider)

    def encode(prompt, batch_size, **named):
        prompts = listed(prompt, [""] * batch_size)
        texts = [embedded(prompts, width) for width in (16, 32)]
        return tuple(part for text in texts for part in (text, torch.ones(text.shape[:2], dtype=torch.long)))

    pipeline.encode_prompt = encode
    return pipeline


def image_autoencoder(channels: int):
    return diffusers.AutoencoderKL(
        down_block_types=("DownEncoderBlock2D",) * 4, up_block_types=("UpDecoderBlock2D",) * 4, block_out_channels=(8,) * 4,
        norm_num_groups=4, latent_channels=channels, sample_size=32, shift_factor=0.1,
    )  # fmt: skip


def z_image():
    transformer = diffusers.ZImageTransformer2DModel(
        all_patch_size=(2,), all_f_patch_size=(1,), in_channels=16, dim=32, n_layers=1, n_refiner_layers=1, n_heads=2,
        n_kv_heads=2, cap_feat_dim=16, axes_dims=[8, 4, 4], axes_lens=[256, 32, 32],
    )  # fmt: skip
    for token in (transformer.x_pad_token, transformer.cap_pad_token):
        torch.nn.init.ones_(token)
    schedule = diffusers.FlowMatchEulerDiscreteScheduler(shift=3.0)
    pipeline = diffusers.ZImagePipeline(schedule, image_autoencoder(16), None, None, transformer)

    def encode(prompt, negative_prompt=None, **named):
        return tuple(list(embedded(one, 16)) for one in (listed(prompt, prompt), listed(negative_prompt, prompt)))

    pipeline.encode_prompt = encode
    return pipeline


def lumina2():
    transformer = diffusers.Lumina2Transformer2DModel(
        sample_size=4, in_channels=4, hidden_size=16, num_layers=1, num_refiner_layers=1, num_attention_heads=2,
        num_kv_heads=2, multiple_of=16, axes_dim_rope=(4, 2, 2), axes_lens=(64, 64, 64), cap_feat_dim=8,
    )  # fmt: skip
    schedule = diffusers.FlowMatchEulerDiscreteScheduler(shift=6.0)
    pipeline = diffusers.Lumina2Pipeline(transformer, schedule, image_autoencoder(4), None, None)
    pipeline.encode_prompt = both(8)
    return pipeline


BUILDERS = {
    "SanaVideoPipeline": sana_video, "HunyuanVideo15Pipeline": hunyuan_video_15, "ZImagePipeline": z_image,
    "Lumina2Pipeline": lumina2,
}  # fmt: skip


def unencoded_adapter(monkeypatch, name: str, **changes) -> PipelineAdapter:
    """Adapter of a pipeline of a class, with settings of GenerationSpec."""
    frames, size = SHAPES[name]
    torch.manual_seed(0)
    pipeline = BUILDERS[name]()
    for part in pipeline.components.values():
        if isinstance(part, torch.nn.Module):
            part.eval()
    monkeypatch.setattr(adapter, "load_pipeline", lambda spec: pipeline)
    return PipelineAdapter(
        GenerationSpec(name, "", **{"steps": 2, "guidance": 3.0, "frames": frames, "size": size, **changes}), 0
    )

"""Small random checkpoints of Cosmos, and a stand-in for the safety checker without which its pipelines do not run.

Their transformers take no padding mask, which diffusers resizes with torchvision.
"""

from __future__ import annotations

import importlib
from collections.abc import Callable

import diffusers
import numpy as np
import pytest
import torch

from recent_text_parts import VOCABULARY, qwen_tokenizer, qwen_vl
from text_parts import WIDTH, t5_encoder, t5_tokenizer

SHAPES = {
    "CosmosTextToWorldPipeline": (9, (32, 32)),
    "Cosmos2TextToImagePipeline": (1, (32, 32)),
    "Cosmos2VideoToWorldPipeline": (5, (32, 32)),
    "Cosmos2_5_PredictBasePipeline": (5, (32, 32)),
    "Cosmos3OmniPipeline": (5, (32, 32)),
}
UNSAFE = "forbidden"
"""The word for which the stand-in refuses a prompt."""


class Guardrail(torch.nn.Module):
    """Has the methods of cosmos_guardrail.CosmosSafetyChecker, and counts the videos that it is shown."""

    device, dtype, videos = torch.device("cpu"), torch.float32, 0

    def check_text_safety(self, prompt: str) -> bool:
        return UNSAFE not in prompt

    def check_video_safety(self, frames: np.ndarray) -> np.ndarray:
        self.videos += 1
        return frames


def stand_in_guardrail(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the pipelines of Cosmos build a Guardrail where they build their safety checker."""
    for name in (*SHAPES, "Cosmos3OmniModularPipeline"):
        monkeypatch.setattr(importlib.import_module(getattr(diffusers, name).__module__), "CosmosSafetyChecker", Guardrail)


def published(name: str, **parts) -> diffusers.DiffusionPipeline:
    """A pipeline whose index lists no safety checker, which is no part of a model's files."""
    pipeline = getattr(diffusers, name)(**parts, safety_checker=Guardrail())
    pipeline.register_modules(safety_checker=None)
    return pipeline


def transformer(**more) -> diffusers.CosmosTransformer3DModel:
    network = diffusers.CosmosTransformer3DModel(
        num_attention_heads=2, attention_head_dim=16, num_layers=2, mlp_ratio=2, text_embed_dim=2 * WIDTH, adaln_lora_dim=4,
        max_size=(4, 32, 32), concat_padding_mask=False, **more,
    )  # fmt: skip
    network.proj_out.weight.data *= 4  # a sample of Predict 2 is the network's output alone, and would be nearly grey
    return network


def wan_autoencoder() -> diffusers.AutoencoderKLWan:
    return diffusers.AutoencoderKLWan(base_dim=4, z_dim=16, dim_mult=[1, 1, 1, 1], num_res_blocks=1)


def unipc() -> diffusers.UniPCMultistepScheduler:
    return diffusers.UniPCMultistepScheduler(prediction_type="flow_prediction", use_flow_sigmas=True, flow_shift=5.0)


def text_to_world():
    autoencoder = diffusers.AutoencoderKLCosmos(
        encoder_block_out_channels=(8,) * 4, decode_block_out_channels=(8,) * 4, attention_resolutions=(8,), resolution=64,
        num_layers=1,
    )  # fmt: skip
    schedule = diffusers.EDMEulerScheduler(sigma_data=0.5, final_sigmas_type="sigma_min")
    texts = {"text_encoder": t5_encoder(), "tokenizer": t5_tokenizer()}
    return published("CosmosTextToWorldPipeline", transformer=transformer(), vae=autoencoder, scheduler=schedule, **texts)


def predict_2(name: str, in_channels: int):
    return published(
        name, text_encoder=t5_encoder(), tokenizer=t5_tokenizer(), vae=wan_autoencoder(),
        transformer=transformer(in_channels=in_channels, extra_pos_embed_type=None),
        scheduler=diffusers.FlowMatchEulerDiscreteScheduler(use_karras_sigmas=True),
    )  # fmt: skip


def predict_2_5():
    network = transformer(
        in_channels=17, extra_pos_embed_type=None, use_crossattn_projection=True, crossattn_proj_in_channels=2 * WIDTH,
        encoder_hidden_states_channels=2 * WIDTH,
    )  # fmt: skip
    texts = {"text_encoder": qwen_vl(), "tokenizer": qwen_tokenizer()}
    return published("Cosmos2_5_PredictBasePipeline", transformer=network, vae=wan_autoencoder(), scheduler=unipc(), **texts)


def cosmos_3():
    network = diffusers.Cosmos3OmniTransformer(
        head_dim=16, hidden_size=32, intermediate_size=32, latent_channel=16, num_attention_heads=2, num_hidden_layers=2,
        num_key_value_heads=1, patch_latent_dim=64, vocab_size=VOCABULARY, rope_axes_dim=(4, 2, 2),
    )  # fmt: skip
    parts = {"transformer": network, "text_tokenizer": qwen_tokenizer(), "vae": wan_autoencoder(), "scheduler": unipc()}
    return published("Cosmos3OmniPipeline", **parts)


BUILDERS: dict[str, Callable] = {
    "CosmosTextToWorldPipeline": text_to_world,
    "Cosmos2TextToImagePipeline": lambda: predict_2("Cosmos2TextToImagePipeline", 16),
    "Cosmos2VideoToWorldPipeline": lambda: predict_2("Cosmos2VideoToWorldPipeline", 17),
    "Cosmos2_5_PredictBasePipeline": predict_2_5,
    "Cosmos3OmniPipeline": cosmos_3,
}

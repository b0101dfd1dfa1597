"""Tiny networks in single files: in the names of their authors, and in scaled fp8 as ComfyUI and Kijai save it."""

import re

import torch

from official_layouts import attention, both, feed_forward, ladder_names, random_weights, residual_names, vae_names
from text_parts import WIDTH

DENOISER = "model.diffusion_model."
WAN_NAMES = {
    "condition_embedder.time_embedder.linear_1": "time_embedding.0",
    "condition_embedder.time_embedder.linear_2": "time_embedding.2",
    "condition_embedder.text_embedder.linear_1": "text_embedding.0",
    "condition_embedder.text_embedder.linear_2": "text_embedding.2",
    "condition_embedder.time_proj": "time_projection.1", "attn1": "self_attn", "attn2": "cross_attn", "to_out.0": "o",
    r"to_([qkv])": r"\1", "ffn.net.0.proj": "ffn.0", "ffn.net.2": "ffn.2", "norm2": "norm3", "^proj_out": "head.head",
    "^scale_shift_table": "head.modulation", "scale_shift_table": "modulation",
}  # fmt: skip
LTX_NAMES = {"^proj_in": "patchify_proj", "time_embed": "adaln_single", "norm_q": "q_norm", "norm_k": "k_norm"}
HUNYUAN_NAMES = {
    r"context_embedder.time_text_embed.timestep_embedder.linear_1": "txt_in.t_embedder.mlp.0",
    r"context_embedder.time_text_embed.timestep_embedder.linear_2": "txt_in.t_embedder.mlp.2",
    "context_embedder.time_text_embed.text_embedder": "txt_in.c_embedder", "context_embedder.proj_in": "txt_in.input_embedder",
    "context_embedder.token_refiner.refiner_blocks": "txt_in.individual_token_refiner.blocks", "x_embedder": "img_in",
    "^transformer_blocks": "double_blocks", "attn.to_add_out": "txt_attn_proj", "^proj_out": "final_layer.linear",
    "norm1_context.linear": "txt_mod.linear", "norm1.linear": "img_mod.linear",
}  # fmt: skip
FP8_FORMS = {
    "comfyui": ("scale_weight", (), {"scale_input": torch.ones(())}),
    "kijai": ("scale_weight", (1,), {}),
    "by row": ("scale_weight", (-1, 1), {}),
    "newer comfyui": ("weight_scale", (), {"input_scale": torch.ones(()), "comfy_quant": torch.tensor([123, 125]).byte()}),
}
"""Form -> name and shape of a weight's scale, and the other tensors of a layer."""


def renamed(state, names, prefix=""):
    for ours, theirs in names.items():
        state = {re.sub(ours, theirs, name): value for name, value in state.items()}
    return {prefix + name: value.detach().clone() for name, value in state.items()}


def trained(network, seed=1):
    """Other weights for a network, by its own names."""
    stream = torch.Generator().manual_seed(seed)
    return {name: value + 0.05 * torch.randn(value.shape, generator=stream) for name, value in network.state_dict().items()}


def in_fp8(state, form="comfyui", dtype=torch.float8_e4m3fn):
    """A state with its matrices in scaled fp8, and the state that this stands for."""
    (word, shape, others), stored, meant = FP8_FORMS[form], dict(state), dict(state)
    for name, value in state.items():
        if name.endswith(".weight") and value.ndim == 2:
            scale = (value.abs().amax(1, keepdim=True) if -1 in shape else value.abs().max()) / torch.finfo(dtype).max
            stored[name], layer = (value / scale).to(dtype), name.removesuffix("weight")
            stored |= {layer + word: scale.reshape(shape)} | {layer + key: one.clone() for key, one in others.items()}
            meant[name] = stored[name].float() * scale
    return stored | ({"scaled_fp8": torch.zeros(2, dtype=dtype)} if word == "scale_weight" else {}), meant


def stable_diffusion_file():
    """Random weights of the U-Net and the autoencoder of checkpoints.stable_diffusion, in the names of latent diffusion."""

    def attended(name, place, width):
        block = f"{name}.{place}.transformer_blocks.0"
        found = both(f"{name}.{place}.norm", width) | feed_forward(f"{block}.ff", width)
        found |= both(f"{name}.{place}.proj_in", width, width, 1, 1) | both(f"{name}.{place}.proj_out", width, width, 1, 1)
        found |= attention(f"{block}.attn1", width, width, width) | attention(f"{block}.attn2", width, width, WIDTH)
        return found | both(f"{block}.norm1", width) | both(f"{block}.norm2", width) | both(f"{block}.norm3", width), 1

    plan = {"width": 8, "multipliers": (1, 2), "depth": 1, "attended": (1,)}
    names = ladder_names(DENOISER, 2, 4, plan, lambda name, *widths: residual_names(name, *widths, 2, 32, 1), attended)
    unused = {"betas": (10,), "model_ema.decay": (), "first_stage_model.loss.logvar": ()}
    return random_weights(names | vae_names("first_stage_model.", 8, (1, 1, 1, 1), 1, 4) | unused)

"""A pipeline around a researcher's own networks, which come without one."""

from __future__ import annotations

from inspect import signature
from types import SimpleNamespace
from typing import Any

import torch
from diffusers.utils.torch_utils import randn_tensor

from ..._base.machine.number_formats import FLOAT32_ALONE
from ..._models.denoising.dry_runs import autoencoder_of
from ..._models.generation.adapter import find_denoiser
from ..._models.generation.limits import pixels_of_latent
from ..._models.networks.precision import computing_device, main_dtype


class BareNetworks:
    """An unconditional model, called as LDMPipeline calls one.

    Args:
        parts: has `components`, a `scheduler`, a `unet` that behaves like UNet2DModel, and perhaps a `vae` or `vqvae`.
        frames: frames of a sample if the `unet` is a UNet3DConditionModel.
    """

    def __init__(self, parts: Any, frames: int):
        self._parts = parts
        self._frames = (frames,) if type(find_denoiser(parts)).__name__ == "UNet3DConditionModel" else ()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._parts, name)

    def set_progress_bar_config(self, **settings: Any) -> None:
        """Do nothing: there is no progress bar."""

    def __call__(self, batch_size: int, height: int, width: int, num_inference_steps: int, generator: list) -> Any:
        """Generate samples, float [N, T, H, W, 3] in 0..1, as the attribute `frames`."""
        network, told = find_denoiser(self), {}
        if self._frames:  # this network has no form without text
            nothing = torch.zeros(batch_size, 1, network.config.cross_attention_dim, dtype=main_dtype(network))
            told["encoder_hidden_states"] = nothing.to(computing_device(network))
        return self.output(self.denoise(batch_size, height, width, num_inference_steps, generator, told))

    def denoise(self, count: int, height: int, width: int, steps: int, generators: list, told: dict[str, Any]) -> torch.Tensor:
        """Latents [N, C, H, W] or [N, C, T, H, W] from noise, with further arguments of the network."""
        network, scheduler, pixels = find_denoiser(self), self.scheduler, pixels_of_latent(self)
        shape = (count, network.config.in_channels, *self._frames, height // pixels, width // pixels)
        scheduler.set_timesteps(steps, device=computing_device(network))
        latents = randn_tensor(shape, generators, computing_device(network), main_dtype(network))
        latents = latents * getattr(scheduler, "init_noise_sigma", 1.0)
        for time in scheduler.timesteps:
            given = scheduler.scale_model_input(latents, time) if hasattr(scheduler, "scale_model_input") else latents
            latents = scheduler.step(network(given, timestep=time, **told).sample, time, latents).prev_sample
        return latents

    def output(self, latents: torch.Tensor) -> Any:
        """The output of a call, from its last latents."""
        count, latents = len(latents), latents.transpose(1, 2).flatten(0, 1) if self._frames else latents
        if (autoencoder := autoencoder_of(self)) is not None:
            scale, shift = (autoencoder.config.get(name) for name in ("scaling_factor", "shift_factor"))
            latents = autoencoder.decode(latents / (scale or 1.0) + (shift or 0.0)).sample
        pixels = (latents.float().clamp(-1, 1) / 2 + 0.5).permute(0, 2, 3, 1)
        return SimpleNamespace(frames=pixels.unflatten(0, (count, -1)).cpu().numpy())


class PromptedNetworks(BareNetworks):
    """The same with a `tokenizer` and a `text_encoder`, and a `unet` that behaves like UNet2DConditionModel."""

    def __call__(self, prompt: list[str], height: int, width: int, num_inference_steps: int, generator: list) -> Any:  # type: ignore[override]
        """Generate a sample for each prompt."""
        tokens = self.tokenizer(prompt, padding="max_length", truncation=True, return_tensors="pt").input_ids
        told = {"encoder_hidden_states": self.text_encoder(tokens.to(computing_device(self.text_encoder))).last_hidden_state}
        return self.output(self.denoise(len(prompt), height, width, num_inference_steps, generator, told))


def _is_too_narrow(pipeline: Any, size: tuple[int, int] | None) -> bool:
    """Whether the networks can do what the call cannot.

    DDPMPipeline and its like know one size and one number format. Stable Diffusion's pipelines that take an image
    cannot start from noise alone.
    """
    name = type(pipeline).__name__
    if name.startswith("StableDiffusion") and not hasattr(pipeline, "text_encoder_2"):
        return "image" in signature(type(pipeline).__call__).parameters
    if name not in FLOAT32_ALONE:
        return False
    network = find_denoiser(pipeline)
    side = getattr(network.config, "sample_size", None)
    is_other_size = isinstance(side, int) and size not in (None, (side * pixels_of_latent(pipeline),) * 2)
    return is_other_size or main_dtype(network) != torch.float32


def as_pipeline(parts: Any, size: tuple[int, int] | None, frames: int) -> Any:
    """A pipeline as it is, or one around its networks if it has no call that can use them at this size."""
    if callable(parts) and not _is_too_narrow(parts, size):
        return parts
    return (BareNetworks if getattr(parts, "text_encoder", None) is None else PromptedNetworks)(parts, frames)

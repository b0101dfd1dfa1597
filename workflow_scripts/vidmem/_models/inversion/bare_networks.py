"""A pipeline around a researcher's own networks, which come without one."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import torch
from diffusers.utils.torch_utils import randn_tensor

from ..._base.machine.number_formats import FLOAT32_ALONE
from ..denoising.dry_runs import autoencoder_of
from ..generation.adapter import find_denoiser
from ..generation.limits import pixels_of_latent
from ..networks.precision import computing_device, main_dtype


class BareNetworks:
    """An unconditional image model, called as LDMPipeline calls one.

    Args:
        parts: has `components`, a `scheduler`, a `unet` that behaves like UNet2DModel, and perhaps a `vae` or `vqvae`.
    """

    def __init__(self, parts: Any):
        self._parts = parts

    def __getattr__(self, name: str) -> Any:
        return getattr(self._parts, name)

    def set_progress_bar_config(self, **settings: Any) -> None:
        """Do nothing: there is no progress bar."""

    def __call__(self, batch_size: int, height: int, width: int, num_inference_steps: int, generator: list) -> Any:
        """Generate images, float [N, H, W, 3] in 0..1, as the attribute `images`."""
        samples = self.denoise(batch_size, height, width, num_inference_steps, generator, {})
        return self.output(samples)

    def denoise(self, count: int, height: int, width: int, steps: int, generators: list, told: dict[str, Any]) -> torch.Tensor:
        """Latents [N, C, H, W] from noise, with further arguments of the network."""
        network, scheduler, pixels = find_denoiser(self), self.scheduler, pixels_of_latent(self)
        shape = (count, network.config.in_channels, height // pixels, width // pixels)
        scheduler.set_timesteps(steps, device=computing_device(network))
        latents = randn_tensor(shape, generators, computing_device(network), main_dtype(network))
        latents = latents * getattr(scheduler, "init_noise_sigma", 1.0)
        for time in scheduler.timesteps:
            given = scheduler.scale_model_input(latents, time) if hasattr(scheduler, "scale_model_input") else latents
            latents = scheduler.step(network(given, timestep=time, **told).sample, time, latents).prev_sample
        return latents

    def output(self, latents: torch.Tensor) -> Any:
        """The output of a call, from its last latents."""
        if (autoencoder := autoencoder_of(self)) is not None:
            scale, shift = (autoencoder.config.get(name) for name in ("scaling_factor", "shift_factor"))
            latents = autoencoder.decode(latents / (scale or 1.0) + (shift or 0.0)).sample
        return SimpleNamespace(images=(latents.float().clamp(-1, 1) / 2 + 0.5).permute(0, 2, 3, 1).cpu().numpy())


class PromptedNetworks(BareNetworks):
    """The same with a `tokenizer` and a `text_encoder`, and a `unet` that behaves like UNet2DConditionModel."""

    def __call__(self, prompt: list[str], height: int, width: int, num_inference_steps: int, generator: list) -> Any:  # type: ignore[override]
        """Generate an image for each prompt."""
        tokens = self.tokenizer(prompt, padding="max_length", truncation=True, return_tensors="pt").input_ids
        told = {"encoder_hidden_states": self.text_encoder(tokens.to(computing_device(self.text_encoder))).last_hidden_state}
        return self.output(self.denoise(len(prompt), height, width, num_inference_steps, generator, told))


def _is_too_narrow(pipeline: Any, size: tuple[int, int] | None) -> bool:
    """Whether the networks can do what the call cannot. DDPMPipeline and its like know one size and one number format."""
    if type(pipeline).__name__ not in FLOAT32_ALONE:
        return False
    network = find_denoiser(pipeline)
    side = getattr(network.config, "sample_size", None)
    is_other_size = isinstance(side, int) and size not in (None, (side * pixels_of_latent(pipeline),) * 2)
    return is_other_size or main_dtype(network) != torch.float32


def as_pipeline(parts: Any, size: tuple[int, int] | None) -> Any:
    """A pipeline as it is, or one around its networks if it has no call that can use them at this size."""
    if callable(parts) and not _is_too_narrow(parts, size):
        return parts
    return BareNetworks(parts) if getattr(parts, "text_encoder", None) is None else PromptedNetworks(parts)

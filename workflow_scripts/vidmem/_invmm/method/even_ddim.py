"""The deterministic samplers of the acceptance test: DDIM that clips as DDPM does, and DDIM on the official code's grid."""

from __future__ import annotations

from typing import Any

import torch
from diffusers import DDIMScheduler
from diffusers.schedulers.scheduling_ddim import DDIMSchedulerOutput

from ...errors import VidmemError


def even_times(steps: int, trained: int) -> list[int]:
    """Times of the official code (Maryeon/InvMM, ddpm/diffusion.py): whole parts of an even grid, from the last time on.

    diffusers rounds instead, and differs by one where the steps do not divide the times: at 10 of 30 steps.

    >>> even_times(4, 1000), even_times(3, 1000)
    ([999, 749, 499, 249], [999, 665, 332])
    """
    grid = torch.linspace(-1, trained - 1, steps=steps + 1)  # float32, as there: its rounding decides some whole parts
    return list(reversed(grid.int().tolist()[1:]))


class ClippingDDIMScheduler(DDIMScheduler):
    """DDIM that derives the noise from the clipped sample, as DDPM does. diffusers keeps the noise of the unclipped one."""

    def step(self, model_output: torch.Tensor, timestep: int, sample: torch.Tensor, *given: Any, **named: Any) -> Any:
        """Make one step without noise."""
        return_dict = named.get("return_dict", True)
        return super().step(model_output, timestep, sample, use_clipped_model_output=True, return_dict=return_dict)


class EvenDDIMScheduler(DDIMScheduler):
    """DDIM without noise, each step of which ends at the next time of the grid.

    diffusers ends a step at a distance of 1000 // steps, which is no time of the grid where the steps do not divide 1000.
    """

    def set_timesteps(self, num_inference_steps: int, device: str | torch.device | None = None) -> None:
        """Set the times of the grid."""
        trained = self.config.num_train_timesteps
        if not 1 <= num_inference_steps <= trained:
            raise VidmemError(
                f"1 to {trained} sampler steps, as many as the model has times", num_inference_steps, "sampler_steps"
            )
        self.num_inference_steps = num_inference_steps
        times = even_times(num_inference_steps, trained)
        self.timesteps = torch.tensor(times, device=device)

    def step(self, model_output: torch.Tensor, timestep: torch.Tensor, sample: torch.Tensor) -> DDIMSchedulerOutput:
        """Make one step, with the operations of diffusers in their order."""
        place = int((self.timesteps == timestep).nonzero()[0])
        following = int(self.timesteps[place + 1]) if place + 1 < len(self.timesteps) else -1
        signal = self.alphas_cumprod[int(timestep)]
        ahead = self.alphas_cumprod[following] if following >= 0 else self.final_alpha_cumprod
        noise_share = 1 - signal
        if self.config.prediction_type == "epsilon":
            clean, noise = (sample - noise_share**0.5 * model_output) / signal**0.5, model_output
        elif self.config.prediction_type == "sample":
            clean, noise = model_output, (sample - signal**0.5 * model_output) / noise_share**0.5
        elif self.config.prediction_type == "v_prediction":
            clean = (signal**0.5) * sample - (noise_share**0.5) * model_output
            noise = (signal**0.5) * model_output + (noise_share**0.5) * sample
        else:
            raise ValueError(f"prediction type {self.config.prediction_type}")
        if self.config.thresholding or self.config.clip_sample:
            clean = self._clipped(clean)
            noise = (sample - signal**0.5 * clean) / noise_share**0.5
        latents = ahead**0.5 * clean + (1 - ahead) ** 0.5 * noise
        return DDIMSchedulerOutput(prev_sample=latents, pred_original_sample=clean)

    def _clipped(self, clean: torch.Tensor) -> torch.Tensor:
        """Clip samples [N, ...], or threshold each at a quantile of its own (Saharia et al. 2205.11487)."""
        if not self.config.thresholding:
            return clean.clamp(-self.config.clip_sample_range, self.config.clip_sample_range)
        limit = clean.flatten(1).abs().quantile(self.config.dynamic_thresholding_ratio, dim=1)
        limit = limit.clamp(1, self.config.sample_max_value).reshape(-1, *[1] * (clean.ndim - 1))
        return clean.clamp(-limit, limit) / limit

"""How programs for releases call a denoiser. Releases listed the networks that they knew; today a pipeline is observed."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np
import torch

from ..._models.denoising import called_model
from ..._models.denoising.latent_layout import UnservedModel
from ..._models.generation.adapter import Request

SPREADS = (0.2, 5.0)
"""Standard deviations of the latents of real clips. Releases refused others, because they had to guess the scale."""


class CalledModel(called_model.CalledModel):
    """Its conditioning is a whole call of the denoiser."""

    def embed(self, prompts: Sequence[str], first_frames: Any = None) -> Any:
        """First call of the network for some prompts."""
        return self.adapter.first_call([Request(f"asked-{place}", prompt, 0) for place, prompt in enumerate(prompts)])

    def predict(self, noisy: torch.Tensor, times: torch.Tensor, text: Any) -> torch.Tensor:
        """Output of the network for noisy latents [N, ...] at times [N] on its own scale, told what `embed` returned."""
        return super().predict(noisy, times, self.observed.template.text_of(text))

    def encode(self, frames: np.ndarray) -> torch.Tensor:
        """Encode frames uint8 [T, H, W, 3]. Raises VidmemError if the latents have another spread than SPREADS."""
        latents = super().encode(frames)
        if not SPREADS[0] < float(latents.std()) < SPREADS[1]:
            raise UnservedModel("latents of a spread near 1", f"{latents.std():.2g}", type(self.autoencoder).__name__)
        return latents

    def scaled(self, coded: torch.Tensor) -> torch.Tensor:
        """Latents of the autoencoder, [N, c, t, h, w], at the scale and with the axes that the network takes."""
        takes_images = self.observed.decoded[0].latents.ndim == 4
        return torch.stack(
            [self.observed.layout.from_codes(one.transpose(0, 1) if takes_images else one[None]) for one in coded]
        )

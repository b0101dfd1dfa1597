"""Networks of any pipeline, asked as the pipeline itself asks them: for models that inversions do not know.

The pipeline makes its first call of the network, with its own embedded prompts, masks and positions. The call is then repeated
with other latents and other times.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

import numpy as np
import torch

from .._models.generation.adapter import PipelineAdapter, Request, find_denoisers
from .._models.generation.denoiser_calls import DenoiserCall, repeated
from .._models.generation.latent_axes import common_channels, latent_axes_of
from .._models.networks.precision import computing_device
from .._models.noising import path_for, path_of
from ..errors import VidmemError

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline

SPREADS = (0.2, 5.0)
"""Standard deviations of the latents of real clips. Networks are trained at 1; others mean that the scale is not understood."""


class NotAsked(VidmemError):
    """A model cannot be asked, which shows only once it is given clips."""


class CalledModel:
    """The network of a pipeline, with the interface that upright_evidence needs.

    Args:
        adapter: adapter of the pipeline, whose specification has no guidance.

    Attributes:
        path: how the pipeline's scheduler adds noise.
        video, shape: whether samples have a time axis; their frames are the second number of the shape.
        size: (height, width) of the pictures in pixels.
        prompted: whether the pipeline takes a prompt.

    Raises:
        VidmemError: a pipeline that starts from a picture, or a scheduler whose noising is not known.
    """

    def __init__(self, adapter: PipelineAdapter):
        spec, self.pipeline, self._adapter = adapter.spec, adapter.pipeline, adapter
        if spec.first_frame:
            raise VidmemError("a model that starts from noise", "a first frame", spec.path)
        self.network, self.prompted = adapter.denoiser, adapter.prompted
        self.path = path_for(path_of(self.pipeline.scheduler, adapter.device, told=True), type(self.network).__name__)
        self.size, self.video = (spec.size[0], spec.size[1]), spec.frames > 1
        self.shape: tuple[int, ...] = (0, spec.frames)

    @property
    def device(self) -> torch.device:
        """Device on which the network computes."""
        return computing_device(self.network)

    def embed(self, prompts: Sequence[str]) -> DenoiserCall:
        """First call of the network for some prompts."""
        asked = [Request(f"asked-{place}", prompt, 0) for place, prompt in enumerate(prompts)]
        return self._adapter.first_call(asked)

    def predict(self, noisy: torch.Tensor, times: torch.Tensor, text: DenoiserCall) -> torch.Tensor:
        """Output of the network for noisy latents [N, ...] at times [N] on its own scale, told what `embed` returned."""
        asked = text.time
        time = times.to(asked) if isinstance(asked, torch.Tensor) else times
        time = time[0] if isinstance(asked, torch.Tensor) and not asked.ndim else time
        output = None
        for network, own in self._experts(times):
            made = repeated(network, text, noisy.to(text.latents.dtype), time).prediction.float()
            output = made if output is None else torch.where(own.view(-1, *[1] * (made.ndim - 1)), made, output)
        assert output is not None
        axes = latent_axes_of(self.network, text.latents, text.prediction)
        if axes is None:
            raise NotAsked("a network with known latent axes", type(self.network).__name__, "collection")
        return common_channels(noisy, output, output, max(axes.find("c"), 0))[2] if axes != "bnc" else output

    def _experts(self, times: torch.Tensor) -> list[tuple[torch.nn.Module, torch.Tensor]]:
        """The networks that the pipeline asks at some times [N], each with its own times, bool [N]."""
        networks, ratio = find_denoisers(self.pipeline), self.pipeline.config.get("boundary_ratio")
        high = times >= (ratio * self.pipeline.scheduler.config.num_train_timesteps if ratio and networks[1:] else -torch.inf)
        return [(network, own) for network, own in zip(networks, (high, ~high)) if own.any()]

    def encode(self, frames: np.ndarray) -> torch.Tensor:
        """Encode frames uint8 [T, H, W, 3] as the latents float32 [...] that the network takes.

        Raises:
            VidmemError: the latents have another spread than a network is trained at.
        """
        vae: Any = self.pipeline.vae
        images = torch.from_numpy(np.array(frames)).permute(3, 0, 1, 2)[None].to(self.device, vae.dtype) / 127.5 - 1
        flat = "3D" not in type(vae).__name__ and _takes_pictures(vae)
        with torch.no_grad():
            coded = vae.encode(images[0].transpose(0, 1) if flat else images).latent_dist.mode()
        latents = self.scaled(coded.transpose(0, 1)[None] if flat else coded)[0].float()
        spread = float(latents.std())
        if len(frames) and not SPREADS[0] < spread < SPREADS[1]:
            raise NotAsked("latents of a spread near 1", f"{spread:.2g}", type(vae).__name__)
        return latents

    def scaled(self, coded: torch.Tensor) -> torch.Tensor:
        """Latents of the autoencoder, [N, c, t, h, w], at the scale and with the axes that the network takes."""
        config = self.pipeline.vae.config
        mean, deviation = (_of_channels(self.pipeline.vae, f"latents_{name}", coded) for name in ("mean", "std"))
        scale = float(config.get("scaling_factor") or 1.0)
        scale = 1 / scale if config.get("invert_scale_latents") else scale
        latents = (coded - (float(config.get("shift_factor") or 0.0) if mean is None else mean)) * scale
        latents = latents if deviation is None else latents / deviation
        return _as_taken(self.pipeline, self.network, latents)


def _takes_pictures(vae: torch.nn.Module) -> bool:
    """Whether an autoencoder codes pictures, not clips."""
    return any(isinstance(layer, torch.nn.Conv2d) for layer in list(vae.encoder.children())[:1])


def _of_channels(vae: Any, name: str, like: torch.Tensor) -> torch.Tensor | None:
    values = getattr(vae, name, None)
    values = vae.config.get(name) if values is None else values
    return None if values is None else torch.as_tensor(values).to(like).view(1, -1, 1, 1, 1)


def _as_taken(pipeline: DiffusionPipeline, network: torch.nn.Module, latents: torch.Tensor) -> torch.Tensor:
    """Latents [N, c, t, h, w] with the axes of a network."""
    if pack := getattr(pipeline, "_pack_latents", None):
        sizes = [getattr(pipeline, f"transformer_{kind}_patch_size", None) for kind in ("spatial", "temporal")]
        if None in sizes:
            raise NotAsked("packed latents of a known form", type(pipeline).__name__, "collection")
        return pack(latents, *sizes)
    axes = latent_axes_of(network, latents, latents) or "bcthw"
    if axes == "bchw" or (latents.shape[2] == 1 and network.config.get("sample_size") and "3D" not in type(network).__name__):
        return latents[:, :, 0]
    return latents.permute(["bcthw".index(axis) for axis in axes])

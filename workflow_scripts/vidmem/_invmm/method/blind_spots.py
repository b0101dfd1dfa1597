"""What a denoiser cannot see of its input. A LayerNorm before its first layer hides the mean and the scale from it.

Such a network cannot predict that part of the noise, whatever it has memorized. At the last timestep of a linear schedule,
the loss multiplies the square of this error by 24,780. Its gradient then drowns the one that leads to the target, and the
optimization only shrinks the variance of the noise. So our presets leave that part out of the error.

A deterministic sampler multiplies the same part by 157, and so gives each sample a random brightness and contrast. The
optimization cannot steer these. So a test starts from noise that has the mean and the scale of the noised target.

Special cases:
    * Only a network that predicts noise is tried, because no other prediction has its error multiplied.
    * The norm may cover the whole sample or its last axes, such as each channel. Any other network keeps the paper's loss.
    * The score does not count the mean and the scale that a test sets, which are two numbers for each norm.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

import torch

from ..._base.seeding import torch_stream
from ..._models.noising import DiffusionPath, FlowPath
from .adapters import InvertibleModel

MAX_RESPONSE = 0.01
"""A change of the input is unseen if the output changes by less than this fraction of it. A trained network follows it
fully, because at the last timestep its input is the noise that it predicts."""


class BlindSpot(NamedTuple):
    """The statistics of its input that a denoiser does not see.

    Attributes:
        axes: the last axes of a sample, as negative numbers, over which they are taken.
        hides_mean, hides_scale: which of the two are hidden.
    """

    axes: tuple[int, ...]
    hides_mean: bool
    hides_scale: bool

    def visible_part(self, error: torch.Tensor, noisy: torch.Tensor) -> torch.Tensor:
        """The error of a denoised sample, without what the mean and the scale of the noisy one leave in it; [N, ...] each."""
        if self.hides_mean:
            error = error - error.mean(self.axes, keepdim=True)
            noisy = noisy - noisy.mean(self.axes, keepdim=True)
        if self.hides_scale:
            along = (error * noisy).mean(self.axes, keepdim=True) / noisy.square().mean(self.axes, keepdim=True)
            error = error - along * noisy
        return error

    def levelled(self, starts: torch.Tensor, clean: torch.Tensor, path: DiffusionPath | FlowPath) -> torch.Tensor:
        """Initial noises [N, ...] with the hidden statistics of their clean targets [N, ...] at the last timestep."""
        signal, _ = path.levels(path.times_at(torch.ones(1)).to(starts.device), clean)
        if self.hides_mean:
            starts = starts - starts.mean(self.axes, keepdim=True)
        if self.hides_scale:
            starts = starts / starts.square().mean(self.axes, keepdim=True).sqrt()
        return starts + signal * clean.mean(self.axes, keepdim=True) if self.hides_mean else starts


@torch.no_grad()
def find_blind_spot(model: InvertibleModel) -> BlindSpot | None:
    """Shift and scale a model's input at the last timestep. None if its output follows both, which three calls show."""
    if model.path.prediction != "epsilon":
        return None
    stream = torch_stream("blind spot")
    noise = torch.randn(1, *model.shape, generator=stream).to(model.device)
    times = model.path.network_time(model.path.times_at(torch.ones(1)).to(model.device))
    told = model.embed(model.trial_prompts[:1])
    output = model.predict(noise, times, told)

    def is_unseen(change: torch.Tensor) -> bool:
        return bool((model.predict(noise + change, times, told) - output).norm() < MAX_RESPONSE * change.norm())

    return _widest(noise, is_unseen, stream)


def _widest(noise: torch.Tensor, is_unseen: Callable[[torch.Tensor], bool], stream: torch.Generator) -> BlindSpot | None:
    """The blind spot that hides most. A norm over each channel also hides the statistics of the whole sample."""
    found = None
    for count in range(noise.ndim - 1, 0, -1):
        amounts = (0.5 + torch.rand(*noise.shape[:-count], *[1] * count, generator=stream)).to(noise.device)
        spot = BlindSpot(tuple(range(-count, 0)), is_unseen(amounts.expand_as(noise)), is_unseen(amounts * noise))
        if not (spot.hides_mean or spot.hides_scale):
            break
        found = spot
    return found

"""Times and noises of the steps of an inversion: drawn uniformly, or where the gradient is large.

Half of the times of a schedule hardly change the noise that is searched for: there the target is nearly visible. Weighted draws
spend the network calls on the other times. Every error counts with one over its density, so the expectation of the loss and of
its gradient is that of uniform draws (importance sampling). Times are spread evenly over their distribution, within a step and
over the steps, and noises come in pairs of opposite sign. Both lower the noise of the gradient further.
"""

from __future__ import annotations

import torch

from ..._base.seeding import seed_of
from ..._models.denoising.call_template import Text
from .adapters import InvertibleModel
from .objective import prediction_error
from .sampling import sample

BINS = 20
UNIFORM = 0.25
"""Share of weighted draws that is uniform. So no error counts more than 1 / UNIFORM times."""
GOLDEN = (5**0.5 - 1) / 2
"""Turn of the places of the times from step to step, after which the times of all steps lie evenly, too."""
PROBED, PROBES = 4, 3
"""Samples of the model from which a profile is computed, and noises for each sample and bin."""


def gradient_profile(model: InvertibleModel, sampler: str, sampler_steps: int, most: int) -> torch.Tensor:
    """Size of the gradient of the prediction error with respect to the start noise, by time.

    The targets are samples of the model itself, so that the profile does not depend on the images that are inverted.

    Args:
        model: the model.
        sampler: scheduler class that draws these samples; sampler_steps: its network evaluations.
        most: samples in one network batch.

    Returns:
        Root mean square of the norm of the gradient in BINS equal shares of the times, float32 [BINS], mean 1.
    """
    stream = torch.Generator(model.device).manual_seed(seed_of("gradient profile"))
    silence = model.embed(model.trial_prompts[:1])
    starts = torch.randn((PROBED, *model.shape), generator=stream, device=model.device)
    told = _repeated(silence, PROBED)
    frames = sample(model, starts, told, silence, torch.ones(PROBED), sampler, sampler_steps, [stream] * PROBED)
    squares = torch.zeros(BINS, device=model.device)
    for target in frames:
        clean = model.encode(target).to(model.device)
        each = torch.stack([_squared_gradients(model, clean, silence, stream, most) for _ in range(PROBES)]).mean(0)
        squares += each / each.mean().clamp(min=torch.finfo(each.dtype).tiny)
    profile = squares.sqrt()
    return profile / profile.mean() if profile.any() else torch.ones_like(profile)


def _squared_gradients(
    model: InvertibleModel, clean: torch.Tensor, silence: Text, stream: torch.Generator, most: int
) -> torch.Tensor:
    """Squared norm of the gradient at one random time of every bin, [BINS]."""
    shares = (torch.arange(BINS, device=model.device) + torch.rand(BINS, generator=stream, device=model.device)) / BINS
    noise = torch.randn((BINS, *model.shape), generator=stream, device=model.device)
    found = []
    for times, part in zip(model.path.quantile(shares).split(most), noise.split(most), strict=True):
        start, many = part.requires_grad_(), clean.expand(len(part), *clean.shape)
        noisy = model.path.mix(many, start, times)
        output = model.predict(noisy, model.path.network_time(times), _repeated(silence, len(part)))
        error = prediction_error(model.path, many, noisy, output, times).sum()
        (gradient,) = torch.autograd.grad(error + 0 * start.sum(), start)  # a network may ignore its input
        found.append(gradient.flatten(1).square().sum(1))
    return torch.cat(found)


def _repeated(told: Text, count: int) -> Text:
    return {name: value.expand(count, *value.shape[1:]) for name, value in told.items()}


def weighted_shares(profile: torch.Tensor, places: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]:
    """Turn uniform numbers into shares of the times that are drawn in proportion to a profile.

    Args:
        profile: from gradient_profile, float [BINS].
        places: numbers in 0..1, float [N].

    Returns:
        Shares in 0..1, and the weight of each: one over its density; [N] each.
    """
    chance = (1 - UNIFORM) * profile / profile.sum() + UNIFORM / len(profile)
    edges = torch.cat([chance.new_zeros(1), chance.cumsum(0)])
    bins = (torch.searchsorted(edges, places, right=True) - 1).clamp(0, len(profile) - 1)
    inside = ((places - edges[bins]) / chance[bins]).clamp(0, 1)
    return (bins + inside) / len(profile), 1 / (len(profile) * chance[bins])


class Draws:
    """Noises and times of one image for the steps up to its next check.

    Args:
        model: the model.
        profile: from gradient_profile; None draws all independently, and times uniformly.
        count: number of noises in a step.
        stream: random stream of the image, new for every check.
    """

    def __init__(self, model: InvertibleModel, profile: torch.Tensor | None, count: int, stream: torch.Generator):
        self.model, self.profile, self.count, self.stream = model, profile, count, stream
        self.first = None if profile is None else torch.rand(1, generator=stream, device=stream.device)

    def step(self) -> tuple[torch.Tensor, torch.Tensor, torch.Tensor]:
        """Draw for a step: noises float32 [count, *shape], times [count], and the weights of their errors float32 [count]."""
        path, count, stream = self.model.path, self.count, self.stream
        if self.profile is None or self.first is None:
            noise = torch.randn((count, *self.model.shape), generator=stream, device=stream.device)
            return noise, path.draw(count, stream), torch.ones(count, device=stream.device)
        half = torch.randn(((count + 1) // 2, *self.model.shape), generator=stream, device=stream.device)
        noise = torch.stack([half, -half], 1).flatten(0, 1)[:count]
        shares, weights = weighted_shares(self.profile, (torch.arange(count, device=stream.device) + self.first) / count)
        self.first = (self.first + GOLDEN) % 1
        return noise, path.quantile(shares), weights

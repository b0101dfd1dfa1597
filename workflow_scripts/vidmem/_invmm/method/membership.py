"""Was an image in the training data? Two published baselines, to tell membership from memorization.

The loss may reveal that a model saw an image once, although the model never reproduces it. InvMM measures reproduction.

Special cases:
    * `loss` is the negative training loss at ten noise levels, with four draws each. `secmi` is the negative error of one
      step forward and back, after ten deterministic steps of noising. Both use the caption if the inversion does.
    * The guidance magnitude needs the mode `caption`. It is the mean over four draws of noise at the first step.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np
import torch

from ..._base.seeding import seed_of
from ..._models.denoising.call_template import Text
from .adapters import InvertibleModel
from .engine import Target
from .plans import HOPS, LEVELS, NOISES

REACH = 0.1
"""Fraction of the noise schedule up to which SecMI noises an image."""


def membership_scores(model: InvertibleModel, targets: Sequence[Target], seed: int, mode: str) -> dict[str, np.ndarray]:
    """Evidence that the model was trained on each target. A higher value is more evidence; 0 is an error of zero.

    Args:
        model: the model.
        targets: images or clips.
        seed: seed of the noises; each image has noises of its own.
        mode: 'caption' conditions the model on the caption of the target; any other mode uses the empty prompt.

    Returns:
        float64 [N] each:
        - 'loss': minus the training loss, mean over LEVELS times and NOISES noises (Yeom et al. 1709.01604, Matsumoto et
          al. 2302.03262).
        - 'secmi': minus the t-error (Duan et al. 2302.01316).
    """
    rows = []
    for target in targets:
        clean, told, stream = _inputs(model, target, seed, mode)
        rows.append((-_training_loss(model, clean, told, stream), -_round_trip_error(model, clean, told)))
    loss, secmi = np.array(rows, np.float64).reshape(-1, 2).T
    return {"loss": loss, "secmi": secmi}


def denoising_loss(model: InvertibleModel, target: Target, seed: int, mode: str) -> float:
    """The training loss of a target, which is low if the model knows it. See membership_scores, whose 'loss' is minus this."""
    return _training_loss(model, *_inputs(model, target, seed, mode))


def _inputs(model: InvertibleModel, target: Target, seed: int, mode: str) -> tuple[torch.Tensor, Text, torch.Generator]:
    """The clean latents [1, ...] of a target, its conditioning, and its random stream."""
    clean = model.encode(target.frames)[None].to(model.device)
    told = model.embed([target.caption if mode == "caption" else ""], [target.frames[: model.given_frames]])
    return clean, told, torch.Generator().manual_seed(seed_of("membership", seed, target.image_id))


@torch.no_grad()
def guidance_magnitude(model: InvertibleModel, target: Target, seed: int) -> float:
    """How far a target's caption moves the network's prediction at the first step: the norm, as a mean over NOISES noises.

    Source: Wen et al. (arXiv 2407.21720). It is high for memorized prompts.
    """
    stream = torch.Generator().manual_seed(seed_of("magnitude", seed, target.image_id))
    noise = torch.randn(NOISES, *model.shape, generator=stream).to(model.device)
    times = model.path.times_at(torch.ones(NOISES)).to(model.device)
    texts = (model.embed([prompt], [target.frames[: model.given_frames]]) for prompt in (target.caption, ""))
    with_caption, without = (_predict(model, noise, times, text) for text in texts)
    return float((with_caption - without).flatten(1).norm(dim=1).mean())


@torch.no_grad()
def _training_loss(model: InvertibleModel, clean: torch.Tensor, told: Text, stream: torch.Generator) -> float:
    shares = (torch.arange(LEVELS) + 0.5) / LEVELS
    times = model.path.times_at(shares).repeat_interleave(NOISES).to(model.device)
    noise = torch.randn(len(times), *model.shape, generator=stream).to(model.device)
    many = clean.expand_as(noise)
    output = _predict(model, model.path.mix(many, noise, times), times, told)
    return float((output - model.path.goal(many, noise, times)).square().mean())


@torch.no_grad()
def _round_trip_error(model: InvertibleModel, clean: torch.Tensor, told: Text) -> float:
    """t-error of SecMI, a mean over dimensions.

    The clean sample is noised deterministically to a time, then one hop further and one hop back. The t-error is the squared
    distance between the sample before this hop and the sample after the way back.
    """
    times = model.path.times_at(torch.linspace(0.01, 1 + 1 / HOPS, HOPS + 2) * REACH)[:, None].to(model.device)
    path = list(_noised(model, clean, told, times))
    before, after = path[-2], path[-1]
    output = _predict(model, after, times[-1], told)
    return float((_moved(model, after, output, times[-1], times[-2]) - before).square().mean())


def _noised(model: InvertibleModel, clean: torch.Tensor, told: Text, times: torch.Tensor) -> Iterator[torch.Tensor]:
    """Samples along a backward run of DDIM, from the clean sample to the last of the given times."""
    current = clean
    yield current
    for now, later in zip(times[:-1], times[1:], strict=True):
        current = _moved(model, current, _predict(model, current, now, told), now, later)
        yield current


def _moved(
    model: InvertibleModel, sample: torch.Tensor, output: torch.Tensor, now: torch.Tensor, then: torch.Tensor
) -> torch.Tensor:
    """Sample after a deterministic step from the time `now` to the time `then`, given the network's output at `now`."""
    signal, sigma = model.path.levels(then, sample)
    return signal * model.path.denoised(sample, output, now) + sigma * model.path.noise_of(sample, output, now)


def _predict(model: InvertibleModel, noisy: torch.Tensor, times: torch.Tensor, told: Text) -> torch.Tensor:
    batches = zip(noisy.split(model.adapter.batch), model.path.network_time(times).split(model.adapter.batch), strict=True)
    return torch.cat([model.predict(part, own_times, told) for part, own_times in batches])

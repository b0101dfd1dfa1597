"""Samples from given start noises, with the deterministic sampler of the acceptance test or any other of diffusers."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from inspect import signature

import numpy as np
import torch
from diffusers import SchedulerMixin

from ..._base.machine.faults import raise_if_machine_fault
from ..._models.denoising.call_template import Text
from ..._models.generation.adapter import Request
from ..._models.noising import FlowPath, path_of
from ...errors import VidmemError
from .adapters import InvertibleModel
from .pipeline_sampler import pipeline_samples
from .plans import NOISY_SAMPLER, OWN_SAMPLER, InversionPlan


@torch.no_grad()
def sample(
    model: InvertibleModel,
    starts: torch.Tensor,
    told: Text,
    silence: Text,
    scales: torch.Tensor,
    name: str,
    steps: int,
    streams: list[torch.Generator] | None = None,
    requests: Sequence[Request] | None = None,
    keep_clipping: bool = False,
) -> np.ndarray:
    """Generate samples from start noises.

    Args:
        model: the model.
        starts: start noises, float32 [N, *model.shape], of unit variance under the prior.
        told: embedded prompt of each sample, [N, ...].
        silence: embedded empty prompt, [1, ...].
        scales: guidance scale of each sample, [N]; 1 is no guidance and costs one pass instead of two.
        name: scheduler class of diffusers, OWN_SAMPLER or NOISY_SAMPLER.
        steps: number of network evaluations.
        streams: random stream of each sample, for samplers that draw noise.
        requests: prompt and given frames of each sample, which OWN_SAMPLER takes in place of `told`; None for empty prompts.
        keep_clipping: whether another scheduler clips and thresholds as the pipeline's does.

    Returns:
        uint8 [N, T, H, W, 3].
    """  # fmt: skip
    if name in (OWN_SAMPLER, NOISY_SAMPLER):
        requests = requests or [model.request("", None)] * len(starts)
        seeds = [*map(_next_seed, streams)] if streams and name == NOISY_SAMPLER else None
        return pipeline_samples(model, starts, requests, scales.tolist(), steps, keep_clipping, seeds)
    sampler = model.scheduler(name, steps, keep_clipping)
    guided = (scales != 1).nonzero()[:, 0].to(starts.device) if told else []
    quiet = {key: value.expand(len(guided), *value.shape[1:]) for key, value in silence.items()}
    scale = scales.to(starts.device).reshape(-1, *[1] * (starts.ndim - 1))
    drawn = {"generator": streams} if "generator" in signature(sampler.step).parameters else {}
    latents = starts * sampler.init_noise_sigma if hasattr(sampler, "init_noise_sigma") else starts
    network_time, sign = _as_the_pipeline(model, sampler)
    for time in sampler.timesteps:
        given = sampler.scale_model_input(latents, time) if hasattr(sampler, "scale_model_input") else latents
        times = network_time(time).expand(len(given))
        output = model.predict(given, times, told)
        if len(guided):
            unguided = model.predict(given[guided], times[guided], quiet)
            output[guided] = unguided + scale[guided] * (output[guided] - unguided)
        latents = sampler.step(sign * output, time, latents, **drawn).prev_sample
    return model.decode(latents)


def _next_seed(stream: torch.Generator) -> int:
    return int(torch.randint(2**31, (), generator=stream, device=stream.device))


def samples_of_test(
    model: InvertibleModel,
    plan: InversionPlan,
    starts: torch.Tensor,
    prompt: str,
    first_frames: np.ndarray | None,
    scale: float,
    streams: list[torch.Generator],
) -> np.ndarray:
    """Samples of one prompt by the sampler of a plan's test, in batches that fit the model. See `sample` for the rest."""
    told = model.embed([prompt], None if first_frames is None else [first_frames])
    silence, request, made = model.silence([scale]), model.request(prompt, first_frames), []
    batch = min(plan.sample_batch, model.adapter.batch)
    for first in range(0, len(starts), batch):
        part = starts[first : first + batch]
        own = {name: value.expand(len(part), *value.shape[1:]) for name, value in told.items()}
        how = plan.sampler, plan.sampler_steps, streams[first : first + batch], [request] * len(part), plan.keep_clipping
        made.append(sample(model, part, own, silence, torch.full((len(part),), scale), *how))
    return np.concatenate(made)


def _as_the_pipeline(model: InvertibleModel, sampler: SchedulerMixin) -> tuple[Callable[[torch.Tensor], torch.Tensor], int]:
    """What a pipeline does between its scheduler and its network: it converts the time, and may negate the velocity."""
    own, scheduled = model.path, path_of(sampler, told=True)
    if not (isinstance(own, FlowPath) and isinstance(scheduled, FlowPath)) or replace(own, shift=scheduled.shift) == scheduled:
        return lambda time: time, 1
    return lambda time: own.network_time(time / scheduled.scale), -1 if own.sense.to_data else 1


def dry_step(model: InvertibleModel, name: str, steps: int) -> int:
    """Number of network calls of a sampler. It is counted after a trial step on zeros, so that an unusable sampler fails early.

    Args:
        model: the model.
        name: scheduler class of diffusers, or OWN_SAMPLER.
        steps: number of network evaluations.

    Raises:
        VidmemError: the scheduler does not support the model's prediction, its given frames, or so many steps.
    """
    if name == OWN_SAMPLER:
        return steps
    if model.given_frames:
        raise VidmemError(f"the sampler {OWN_SAMPLER} for a model that is given frames", name, "inversion.sampler")
    try:
        sampler = model.scheduler(name, steps)
        nothing, time = torch.zeros(1, *model.shape, device=model.device), sampler.timesteps[0]
        if hasattr(sampler, "scale_model_input"):
            sampler.scale_model_input(nothing, time)
        sampler.step(nothing, time, nothing)
    except (RuntimeError, ValueError, TypeError, AttributeError) as error:
        raise_if_machine_fault(error)
        raise VidmemError(f"a sampler for this model and {steps} steps", name, "inversion.sampler", str(error)[:120]) from error
    return len(sampler.timesteps)

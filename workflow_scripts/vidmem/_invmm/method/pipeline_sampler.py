"""Samples from given initial noise, drawn by the pipeline itself. So they have its scheduler, its guidance and its decoding."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from itertools import groupby

import diffusers
import numpy as np
import torch

from ..._base.machine.faults import is_too_large
from ..._models.denoising.dry_runs import undisturbed
from ..._models.denoising.initial_noise import NoiseDraws
from ..._models.generation.adapter import PipelineAdapter, Request, stopped
from ..._models.generation.output import as_frames
from ..._models.generation.own_streams import own_streams
from ...errors import VidmemError
from .adapters import InvertibleModel
from .even_ddim import ClippingDDIMScheduler

WITHOUT_NOISE = ("DDIMScheduler", "CogVideoXDDIMScheduler", "FlowMatchEulerDiscreteScheduler")
"""Deterministic samplers. The first that fits a model takes the place of a scheduler that adds noise."""


def pipeline_samples(
    model: InvertibleModel,
    starts: torch.Tensor,
    requests: Sequence[Request],
    scales: Sequence[float],
    steps: int,
    keep_clipping: bool = False,
    seeds: Sequence[int] | None = None,
) -> np.ndarray:
    """Generate a sample from each initial noise.

    Args:
        starts: initial noises, float32 [N, *model.shape].
        requests: prompt and given frames of each sample, from model.request. Neighbours that are one object share a batch.
        scales: guidance scale of each sample.
        steps: denoising steps.
        keep_clipping: see deterministic_scheduler.
        seeds: of the noise that the model's own sampler adds to each sample. Without them, the initial noise alone decides.

    Returns:
        uint8 [N, T, H, W, 3]. Values that are not finite become black.
    """
    made = []
    as_it_is = seeds is not None or (model.has_users_sampler and not model.pipeline.sampler_adds_noise)
    scheduler = _for_few_steps(model.pipeline.scheduler) if as_it_is else deterministic_scheduler(model, keep_clipping)
    seeded = requests if seeds is None else [replace(one, sample=seed) for one, seed in zip(requests, seeds, strict=True)]
    with _measuring(model, scheduler), undisturbed(model.pipeline):
        for (_, scale), group in groupby(range(len(starts)), lambda place: (id(requests[place]), scales[place])):
            places = list(group)
            with model.guided(scale, steps, as_it_is) as adapter:
                made += _in_batches(model, adapter, starts[places], [seeded[place] for place in places])
    return np.concatenate(made)


def _for_few_steps(scheduler: diffusers.SchedulerMixin) -> diffusers.SchedulerMixin:
    """DDPM's two variances give like samples in all its steps, but in fewer steps the large one leaves noise."""
    if isinstance(scheduler, diffusers.DDPMScheduler) and scheduler.config.variance_type.startswith("fixed_large"):
        return type(scheduler).from_config(scheduler.config, variance_type="fixed_small")
    return scheduler


def deterministic_scheduler(model: InvertibleModel, keep_clipping: bool = False) -> diffusers.SchedulerMixin:
    """The pipeline's scheduler, or a deterministic one in its place. InvMM needs that the initial noise decides the sample.

    Args:
        keep_clipping: whether another scheduler clips and thresholds as the pipeline's does.

    Raises:
        VidmemError: the scheduler adds noise, and none of WITHOUT_NOISE fits the model.
    """
    if not model.observed.is_stochastic:
        return model.pipeline.scheduler
    for name in WITHOUT_NOISE:
        with suppress(VidmemError):
            clips = keep_clipping and model.clipping and name == "DDIMScheduler"
            return model.other_scheduler(ClippingDDIMScheduler if clips else getattr(diffusers, name), keep_clipping)
    got = f"{type(model.pipeline.scheduler).__name__}, which adds noise at every step"
    raise VidmemError("a deterministic sampler", got, type(model.pipeline).__name__, "name another scheduler")


@contextmanager
def _measuring(model: InvertibleModel, scheduler: diffusers.SchedulerMixin) -> Iterator[None]:
    """Sample with a scheduler, and without Stable Diffusion's safety checker: a black image would hide a copy.

    The checker of Cosmos stays, as its licence demands.
    """
    pipeline, wanted = model.pipeline, {"scheduler": scheduler}
    if "requires_safety_checker" in getattr(pipeline, "config", ()):
        wanted["safety_checker"] = None
    former = {name: getattr(pipeline, name) for name, part in wanted.items() if getattr(pipeline, name) is not part}
    try:
        for name in former:
            setattr(pipeline, name, wanted[name])
        yield
    finally:
        for name, part in former.items():
            setattr(pipeline, name, part)


def _in_batches(
    model: InvertibleModel, adapter: PipelineAdapter, starts: torch.Tensor, requests: list[Request]
) -> list[np.ndarray]:
    """Samples of one prompt, uint8 [n, T, H, W, 3] for each batch. If memory runs out, later batches are halved, too."""
    made, first = [], 0
    while first < len(starts):
        batch = starts[first : first + model.adapter.batch]
        try:
            generate = partial(_generate, model, adapter, batch, requests[first : first + len(batch)])
            made.append(model.with_autoencoder(generate, may_tile=len(batch) == 1))
            first += len(batch)
            continue
        except (RuntimeError, MemoryError) as error:
            if not is_too_large(error) or len(batch) == 1:
                raise
        model.adapter.halve(len(batch))  # only now, because the error held the tensors of the failed call
    return made


def _generate(model: InvertibleModel, adapter: PipelineAdapter, starts: torch.Tensor, requests: list[Request]) -> np.ndarray:
    arguments, layout = adapter.arguments(requests), model.observed.layout
    draws = NoiseDraws(
        arguments["generator"], model.observed.noise_draw, lambda place, drawn: layout.into_noise(starts[place], drawn)
    )
    with torch.no_grad(), own_streams(model.pipeline, arguments["generator"]), draws:
        frames = as_frames(stopped(model.pipeline, (), arguments))
    if min(draws.counts) <= model.observed.noise_draw:
        raise VidmemError("initial noise from the generator of each sample", "fewer draws in a batch", adapter.spec.pipeline)
    if frames.shape[1:4] != (model.frames, *model.size):
        raise VidmemError(f"samples of {model.frames} frames of {model.size}", frames.shape[1:4], adapter.spec.pipeline)
    model.note_samples([bool(np.isfinite(sample).all()) for sample in frames])
    return np.round(np.nan_to_num(frames, copy=False).clip(0, 1) * 255).astype(np.uint8)

"""Observe how a pipeline uses its denoiser, and check that we can do the same. What does not fit is refused with the reason."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

import torch

from ..generation.adapter import find_denoisers, first_call
from ..generation.denoiser_calls import DenoiserCall
from ..noising import DiffusionPath, FlowPath, path_for, path_of
from .call_template import CallTemplate
from .dry_runs import DecoderCall, DryRun, autoencoder_of, dry_run, undisturbed
from .latent_layout import LatentLayout, Probe, UnservedModel, measure_layout

STEPS = 4
"""Denoising steps of a dry run. Some schedulers take no fewer."""
TIME_TOLERANCE = 0.01
"""A fraction of the whole range of times. A pipeline may round its times to bfloat16, or to whole numbers."""
MIN_CORRELATION = 0.95
"""A perfect denoiser must lead the pipeline to its sample at least so well. Few steps of some samplers leave a little noise."""


@dataclass(frozen=True)
class Observation:
    """How a pipeline uses its denoiser, at one size and number of frames.

    Attributes:
        layout, template: where the latents lie, and the other arguments of the denoiser.
        path: how noise is added, with the shift for this size and the scale of the network's times.
        decoded: the pipeline's calls of its decoder for one sample.
        noise_draw: number of the draw from a sample's generator that is its initial noise.
        mu: the parameter of a shift that depends on the size; None without one.
        is_stochastic: whether the pipeline's sampler adds noise on its way.
    """

    layout: LatentLayout
    template: CallTemplate
    path: DiffusionPath | FlowPath
    decoded: list[DecoderCall]
    noise_draw: int
    mu: float | None
    is_stochastic: bool


def observe(pipeline: Any, arguments: Callable[[], dict[str, Any]], device: torch.device) -> Observation:
    """Observe a pipeline in about ten dry runs and one pass of its denoiser.

    Args:
        arguments: makes the arguments of a call for one sample in STEPS steps without guidance, each time with a new generator.

    Raises:
        UnservedModel: its denoiser cannot be called apart from it.
    """
    name = type(pipeline).__name__
    with undisturbed(pipeline):
        real = first_call(pipeline, arguments())
    _check_call(real, name)
    silent = torch.zeros_like(real.prediction)
    plain = dry_run(pipeline, arguments(), lambda call: silent)
    if not plain.draws_before:
        raise UnservedModel("initial noise from the generator of each sample", "no draw from it", name)
    if autoencoder_of(pipeline) is not None and not plain.decoded:
        raise UnservedModel("a pipeline that decodes with its autoencoder", "no call of `decode`", name)
    noise_draw = plain.draws_before - 1  # earlier draws belong to given frames

    def run_with(probe: Probe) -> DryRun:
        answer = probe(silent.shape).to(silent)
        noise = noise_draw, lambda place, drawn: probe(drawn.shape)
        return dry_run(pipeline, arguments(), lambda call: answer.clone(), noise, skip_scheduler=True)

    layout = measure_layout(run_with, silent.shape, name)
    later = next((call for call in plain.calls if _highest_time(call) != _highest_time(plain.calls[0])), None)
    if later is None:
        raise UnservedModel("a denoiser whose timestep changes", "one timestep in all steps", name)
    template = CallTemplate(plain.networks[0], plain.calls[0], later, layout)
    path = _path_of(pipeline, plain, device)
    found = Observation(layout, template, path, plain.decoded, noise_draw, plain.mu, plain.draws_during > 0)
    _check_steps(pipeline, plain, found)
    _check_perfect_denoiser(pipeline, arguments(), found, silent)
    return found


def experts_at(pipeline: Any, times: torch.Tensor) -> list[tuple[torch.nn.Module, torch.Tensor | None]]:
    """The denoisers that a pipeline calls at some times [N], each with its samples as bool [N]; None for all samples."""
    networks = find_denoisers(pipeline)
    ratio = pipeline.config.get("boundary_ratio") if networks[1:] else None
    if not ratio:
        return [(networks[0], None)]
    is_early = times >= ratio * pipeline.scheduler.config.num_train_timesteps
    return [(network, own) for network, own in zip(networks, (is_early, ~is_early)) if own.any()]


def _highest_time(call: DenoiserCall) -> float:
    """The time of the generated latents. The tokens of a given frame have a lower one."""
    return float(torch.as_tensor(call.time).max())


def _check_call(call: DenoiserCall, name: str) -> None:
    """Raise UnservedModel unless a denoiser takes one tensor of latents and a time, and predicts one tensor."""
    if not isinstance(call.latents, torch.Tensor) or not isinstance(call.prediction, torch.Tensor):
        raise UnservedModel("a denoiser that takes and predicts one tensor", "a list or a packed sequence", name)
    if any(key.startswith("audio") and isinstance(value, torch.Tensor) for key, value in call.named.items()):
        raise UnservedModel("a denoiser of images or video alone", "one that denoises sound with them", name)
    if not call.timed:
        raise UnservedModel("a denoiser with an argument `timestep`", f"the arguments {', '.join(call.named)}", name)
    if len(call.latents) != 1 or call.latents.ndim != call.prediction.ndim:
        got = f"latents {tuple(call.latents.shape)} and a prediction {tuple(call.prediction.shape)}"
        raise UnservedModel("one pass for one sample without guidance", got, name)


def _path_of(pipeline: Any, run: DryRun, device: torch.device) -> DiffusionPath | FlowPath:
    """The noising of a pipeline's scheduler, completed by what only a call shows."""
    scheduler = pipeline.scheduler
    path = path_for(path_of(scheduler, device, told=True), type(run.networks[0]).__name__)
    if not isinstance(path, FlowPath):
        return path
    if run.mu is not None and scheduler.config.get("use_dynamic_shifting"):
        path = replace(path, shift=run.mu if scheduler.config.get("time_shift_type") == "linear" else math.exp(run.mu))
    takes_levels = not path.sense.clean and _highest_time(run.calls[0]) <= 1  # as Flux, and not timesteps up to 1000
    return replace(path, scale=1.0) if takes_levels else path


def _check_steps(pipeline: Any, run: DryRun, found: Observation) -> None:
    """Raise UnservedModel unless we would call the denoisers as the pipeline did in the first steps of a run."""
    name, path = type(pipeline).__name__, found.path
    for call in run.calls:
        if changing := found.template.differences(call):
            got = f"{changing[0]}, which changes from step to step"
            raise UnservedModel("a denoiser whose only changing inputs are the latents and the timestep", got, name)
    scheduled = path_of(pipeline.scheduler, told=True)
    span = float(path.network_time(path.times_at(torch.tensor([0.0, 1.0]))).diff().abs())
    for call, network, timestep in zip(run.calls[:2], run.networks, run.timesteps):
        ours = path.network_time(scheduled.own_time(timestep, 1, torch.device("cpu")))
        theirs = torch.as_tensor(call.time)
        if (found.template.time_argument(ours.to(theirs.device)) - theirs).abs().max() > TIME_TOLERANCE * span:
            got = f"{_highest_time(call):.4g} at the timestep {float(timestep):.4g}"
            raise UnservedModel("a denoiser that is told the scheduler's timestep", got, name)
        if experts_at(pipeline, ours)[0][0] is not network:
            raise UnservedModel("denoisers that share the timesteps at boundary_ratio", "another order", name)


def _check_perfect_denoiser(pipeline: Any, arguments: dict[str, Any], found: Observation, silent: torch.Tensor) -> None:
    """Raise UnservedModel unless the prediction that we take for perfect leads the pipeline's own sampler to its sample.

    This shows what the arguments cannot: a prediction of another kind or sign, or latents that are scaled for the network.
    """
    layout, path = found.layout, found.path
    clean = (torch.rand(1, *layout.shape, generator=torch.Generator().manual_seed(0)) * 2 - 1).to(silent.device)

    def perfect(call: DenoiserCall) -> torch.Tensor:
        noisy, times = layout.generated(call.latents).float(), path.own_time(_highest_time(call), 1, silent.device)
        signal, sigma = path.levels(times, noisy)
        prediction = silent.clone()
        layout.generated(prediction).copy_(path.goal(clean, (noisy - signal * clean) / sigma.clamp(min=1e-6), times))
        return prediction

    if layout.decoder is None:
        return  # pixels do not reach a decoder, where they could be seen
    run = dry_run(pipeline, arguments, perfect)
    reached, wanted = (layout.from_codes(codes).flatten() for codes in (run.decoder_input, layout.to_codes(clean)[0]))
    if not torch.cosine_similarity(reached, wanted, dim=0) > MIN_CORRELATION:
        got = f"another use of the prediction than that of {type(pipeline.scheduler).__name__}"
        raise UnservedModel("a denoiser that predicts noise, a sample or a velocity", got, type(pipeline).__name__)

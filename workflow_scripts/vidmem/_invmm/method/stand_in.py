"""Which sampler draws the samples of a test, and whether they are like those of the model's own sampler.

InvMM needs that the initial noise decides the sample, so a sampler that adds noise cannot serve. But under another sampler
some models draw only noise, and then no item can be replicated, however well they have memorized it.

Special cases:
    * With `sampler: pipeline`, a deterministic pipeline draws the samples itself, with its own scheduler and guidance. The
      modes `prompt` and `embedding` need a scheduler class as the sampler.
    * With `plan.keep_clipping`, a stand-in clips and thresholds as the model's own sampler does. The paper's presets sample
      without clipping.
    * Both samplers are compared on the first item's prompt. A DDPM takes its small variance for that, because in few steps
      the large one leaves noise.
    * `vidmem invert` compares the samplers before the first item. An audit does so beside its inversions, and tells the
      result in its tables and its report.
"""

from __future__ import annotations

from dataclasses import replace
from inspect import signature
from typing import NamedTuple

import numpy as np
import torch

from ..._base.seeding import seed_of, torch_stream
from ..._models.loading import frozen
from .adapters import InvertibleModel
from .pipeline_sampler import deterministic_scheduler
from .plans import NOISY_SAMPLER, OWN_SAMPLER, InversionPlan
from .replicas import Describe
from .sampling import samples_of_test

SAMPLES = 8
"""Samples of each sampler."""
STEPS_FACTOR = 5
"""The model's own sampler takes its usual steps, but at most so many times those of a test."""
MAX_GAP = 0.2
"""Squared distance between the mean descriptors of two samplers up to which they are alike."""
LEVEL, SHUFFLES = 0.01, 999
"""A larger gap counts only if so few of so many random divisions of the samples reach it."""
USERS_SAMPLER = "your sampler"


class SamplerChoice(NamedTuple):
    """The sampler of a test.

    Attributes:
        own, used: names of the model's own sampler, and of that of the test.
        is_alike: whether a stand-in draws samples like the model's own; None if the model's own is used.
    """

    own: str
    used: str
    is_alike: bool | None = None


def check_sampler(
    model: InvertibleModel, plan: InversionPlan, describe: Describe, prompt: str, first_frames: np.ndarray, seed: int
) -> SamplerChoice:
    """Name the sampler of a plan's test. If it stands in for the model's own, compare their samples for one prompt.

    Args:
        first_frames: the frames that the model is given; see CalledModel.embed.
    """
    own, used = _names(model, plan)
    if own == used:
        return SamplerChoice(own, used)
    streams = [torch_stream("stand-in", seed, number) for number in range(SAMPLES)]
    starts = torch.stack([torch.randn(model.shape, generator=stream) for stream in streams]).to(model.device)
    scale, as_usual = max(plan.acceptance.scales), with_own_sampler(model, plan)
    with frozen(model.pipeline):
        usual, tested = (samples_of_test(model, one, starts, prompt, first_frames, scale, streams) for one in (as_usual, plan))
    one, other = (np.asarray(describe(clips[:, model.frames // 2]), np.float64) for clips in (usual, tested))
    return SamplerChoice(own, used, are_alike(one, other, seed))


def with_own_sampler(model: InvertibleModel, plan: InversionPlan) -> InversionPlan:
    """The plan whose samples are those of the model's own sampler. It is the same plan, unless another sampler stands in."""
    own, used = _names(model, plan)
    return plan if own == used else replace(plan, sampler=NOISY_SAMPLER, sampler_steps=_own_steps(model, plan))


def _names(model: InvertibleModel, plan: InversionPlan) -> tuple[str, str]:
    """The model's own sampler and that of the test, in words that are equal if the samplers are."""
    scheduler = type(model.pipeline.scheduler).__name__
    own = f"{scheduler} with eta {model.eta:g}" if model.eta else scheduler
    if model.has_users_sampler:
        own = USERS_SAMPLER
    if plan.sampler == OWN_SAMPLER:
        if model.has_users_sampler and not model.pipeline.sampler_adds_noise:
            return own, own
        used = type(deterministic_scheduler(model, plan.keep_clipping)).__name__.removeprefix("Clipping")
        is_own_scheduler = not model.observed.is_stochastic
    else:
        used, is_own_scheduler = plan.sampler, False
    if model.clipping and not plan.keep_clipping and not is_own_scheduler:
        return own, f"{used} without clipping"
    if model.observed.is_stochastic and model.pipeline.scheduler.config.get("stochastic_sampling"):
        return f"{own} with stochastic_sampling", used
    return own, used


def _own_steps(model: InvertibleModel, plan: InversionPlan) -> int:
    parameter = signature(type(model.pipeline).__call__).parameters.get("num_inference_steps")
    most = STEPS_FACTOR * plan.sampler_steps
    usual = parameter.default if parameter is not None and isinstance(parameter.default, int) else most
    trained = model.pipeline.scheduler.config.get("num_train_timesteps", most)
    return max(plan.sampler_steps, min(usual, most, trained))


def are_alike(one: np.ndarray, other: np.ndarray, seed: int) -> bool:
    """Whether two sets of as many descriptors, float [n, d] each, may be of one distribution."""
    if (gap := gap_between(one, other)) <= MAX_GAP:
        return True
    both, stream = np.concatenate([one, other]), np.random.default_rng(seed_of("stand-in", seed))
    shuffled = [gap_between(*np.split(stream.permutation(both), 2)) for _ in range(SHUFFLES)]
    return bool((1 + np.sum(np.greater_equal(shuffled, gap))) / (1 + SHUFFLES) > LEVEL)


def gap_between(one: np.ndarray, other: np.ndarray) -> float:
    """Unbiased estimate of the squared distance between the means of two sets (Gretton et al. 2012, with a linear kernel)."""
    within = (rows @ rows.T for rows in (one, other))
    return float(sum(pairs[np.triu_indices(len(pairs), 1)].mean() for pairs in within) - 2 * (one @ other.T).mean())

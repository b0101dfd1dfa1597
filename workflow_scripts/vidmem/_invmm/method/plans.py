"""Plans of inversions: their fields, the constants of the official scripts, and our own plans.

The official scripts also state the size at which SSCD saw its pictures. In this library that is a preset of the descriptor,
not part of a plan. docs/reference/methods describes the procedure. The workflow reads plans before its first job, so this
module does not import torch.

Special cases:
    * The official scripts halve the weight when the prediction loss stalls for pixel models, and the total loss for latent
      models (`plan.monitor`).
    * The preset `general` halves its weight at every test after the first, because so few steps seldom reach a stall. Stable
      Diffusion's safety checker is off in its tests.
    * With `plan.prior_check`, the first test draws ordinary noise. An item scores 0 if all its samples pass.
    * With `plan.refine`, the lowest passing score counts, because the first success depends on the timing of the tests and on
      Adam's random steps.
    * The preset `fast` gives up an item if no sample reaches a similarity of 0.3 within a quarter of the steps. All other
      items get exactly the scores of `small`.
    * `plan.times: weighted` favours timesteps with large gradients, and so needs fewer draws of noise. The gradient stays
      unbiased, but inversions stop earlier, and so at other scores. No preset uses it.
    * `plan.fixed_weight` cannot be combined with `start`, `delta` or `stall`. To compare weights, configure one inversion for
      each, with `study: {factor: weight, level: NAME}`.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, fields, replace
from typing import Any

from ...errors import VidmemError
from .acceptance import AcceptanceRule

MONITORS = ("prediction", "total")
OWN_SAMPLER = "pipeline"
"""Name of the sampler that is the pipeline's own call, with its scheduler and its kind of guidance."""
NOISY_SAMPLER = "pipeline with noise"
"""The same, even if it adds noise on its way. It serves no test, but shows what a stand-in should draw."""
FIXED_WEIGHT = "fixed_weight"
LEVELS, NOISES, HOPS = 10, 4, 10
"""Costs of the membership scores of an image: times and noises of its training loss, and hops to the time of SecMI."""


@dataclass(frozen=True)
class WeightRule:
    """How the weight of every image changes.

    Attributes:
        check_every: number of steps between checks (C). At a check the weight may halve, and the acceptance test runs.
        delta: amount that is added to the weight at every step at which it does not halve.
        stall: the weight halves if the monitored loss fell by less than this since the last check (ksi).
        start: first weight.
        window: number of latest losses whose mean is monitored.
        monitor: 'prediction' monitors the prediction loss, as the official script for pixel models does. 'total' monitors the
            loss with the weighted divergence, as the official scripts for latent models do.
    """

    check_every: int
    delta: float
    stall: float = 1e-3
    start: float = 1.0
    window: int = 100
    monitor: str = "prediction"

    def __post_init__(self) -> None:
        if self.monitor not in MONITORS:
            raise VidmemError(f"monitor one of {MONITORS}", self.monitor, "WeightRule")
        if self.check_every < 1 or self.window < 1:
            raise VidmemError("check_every and window >= 1", (self.check_every, self.window), "WeightRule")


@dataclass(frozen=True)
class InversionPlan:
    """How images are inverted.

    Attributes:
        weights: rule for the weight of the divergence; its check_every is C in the papers.
        acceptance: rule of the acceptance test.
        steps: most steps for an image.
        batch: noises and times that each image draws in a step (B).
        rate: learning rate of Adam.
        sampler: scheduler class that draws the samples of the acceptance test, or OWN_SAMPLER.
        sampler_steps: network evaluations of this sampler.
        mode: how the model is conditioned, one of conditioning.MODES.
        gradient_clip: largest norm of an image's gradient; None, as in the official code, for no limit.
        prior_check: whether the acceptance test also runs before the first step, which the official code never does.
        refine: number of checks for which an image goes on after its first success, to find a lower score that still passes.
        sample_batch: number of samples in one network batch of the acceptance test.
        memory: most bytes for soft prompts.
        times: 'uniform' draws times uniformly and noises independently, as published; 'weighted' draws both as draws.py says.
        give_up_after: steps after which an image is given up whose best similarity lies below give_up_below; 0 for never.
        replays: number of samples drawn at the end from the found noise, and again from the prior, for people to look at.
        keep_clipping: whether a sampler that stands in for the model's own clips and thresholds as that does.
        skip_blind_spot: whether the loss and the test leave out what the network cannot see; see blind_spots.py.
    """

    weights: WeightRule
    acceptance: AcceptanceRule
    steps: int = 2000
    batch: int = 32
    rate: float = 0.1
    sampler: str = "DDIMScheduler"
    sampler_steps: int = 50
    mode: str = "none"
    gradient_clip: float | None = None
    prior_check: bool = False
    refine: int = 0
    sample_batch: int = 64
    memory: int = 16 * 2**30
    times: str = "uniform"
    give_up_after: int = 0
    give_up_below: float = 0.4
    replays: int = 0
    keep_clipping: bool = False
    skip_blind_spot: bool = False


_SCALES = tuple(float(scale) for scale in range(1, 8))
_SMALL = InversionPlan(
    WeightRule(25, 1e-3),
    AcceptanceRule(verify=True),
    steps=300,
    batch=8,
    sampler_steps=20,
    keep_clipping=True,
    skip_blind_spot=True,
)

PRESETS = {
    # Pixels 3 x 32 x 32 (CIFAR-10); SSCD at 32 pixels.
    "ddpm": InversionPlan(WeightRule(50, 1e-4), AcceptanceRule(), batch=32, sampler_steps=200),
    # VQ latents (CelebA-HQ, FFHQ); SSCD at 256 pixels.
    "ldm": InversionPlan(WeightRule(10, 5e-4, monitor="total"), AcceptanceRule(), batch=16, sampler_steps=50),
    # KL latents, posterior mode; SSCD at 320 pixels.
    "sd1": InversionPlan(
        WeightRule(50, 1e-3, monitor="total"), AcceptanceRule(scales=_SCALES), batch=16, sampler_steps=50, mode="prompt"
    ),
    "sd2": InversionPlan(
        WeightRule(50, 1e-3, monitor="total"), AcceptanceRule(scales=_SCALES), batch=16, sampler_steps=50, mode="prompt"
    ),
    # Flow matching; SSCD at 320 pixels. The official script takes a sample of the posterior; this library takes its mode.
    "sd3": InversionPlan(
        WeightRule(50, 1e-3, monitor="total"),
        AcceptanceRule(scales=_SCALES[:5]),
        batch=16,
        sampler="FlowMatchEulerDiscreteScheduler",
        sampler_steps=50,
        mode="caption",
    ),
    # Our own plan for the built-in example: the rule of the official scripts with few steps, for a budget of minutes.
    "small": _SMALL,
    # Our own plan: `small`, but hopeless images are given up after a quarter of the steps. All others get the same score
    # (benchmarks/README.md has what that misses).
    "fast": replace(_SMALL, give_up_after=75, give_up_below=0.3),
    # Our own plan: the prior is tested first, and an image goes on for four checks after its first success.
    "calibrated": replace(_SMALL, steps=600, prior_check=True, refine=4),
    # Our own plan for any pipeline, and that of `vidmem invert`. The pipeline draws the samples of a test itself.
    # The weight halves at every check, because the paper's rule waits for a stall, and so few steps seldom reach one.
    "general": InversionPlan(
        WeightRule(20, 1e-4, stall=math.inf, start=0.5),
        AcceptanceRule(verify=True),
        steps=200,
        batch=4,
        sampler=OWN_SAMPLER,
        sampler_steps=20,
        mode="caption",
        prior_check=True,
        keep_clipping=True,
        skip_blind_spot=True,
    ),
}


def configured_plan(inversion: dict, **changes: Any) -> InversionPlan:
    """Plan of an inversion of the configuration, with some further fields changed. For the errors, see plan_of."""
    return plan_of(inversion["preset"], inversion["mode"], inversion["plan"] | changes, bool(inversion.get("first_frame")))


def plan_of(preset: str, mode: str, changes: dict, has_first_frame: bool = False) -> InversionPlan:
    """Plan of a preset with some fields changed.

    Args:
        preset: name in PRESETS.
        mode: how the model is conditioned; '' for the mode of the preset.
        changes: field of the plan, of its weight rule or of its acceptance rule -> new value; or FIXED_WEIGHT.
        has_first_frame: whether the model is given a frame. That can guide it in mode none, too.

    Raises:
        VidmemError: neither the plan nor its rules have such a field; or guidance scales are given, but nothing guides.
    """
    if FIXED_WEIGHT in changes:
        fixed = {"start": float(changes[FIXED_WEIGHT]), "delta": 0.0, "stall": -math.inf}  # it neither grows nor halves
        changes = {key: value for key, value in changes.items() if key != FIXED_WEIGHT} | fixed
    plan = PRESETS[preset]
    rules: dict[str, Any] = {"weights": plan.weights, "acceptance": plan.acceptance}
    known = {field.name: name for name, rule in rules.items() for field in fields(rule)}
    known |= {field.name: "" for field in fields(plan) if field.name not in rules}
    for key, value in changes.items():
        if key not in known:
            raise VidmemError(f"one of {sorted(known)}", key, "inversions.<name>.plan")
        value = tuple(value) if isinstance(value, list) else value
        if known[key]:
            rules[known[key]] = replace(rules[known[key]], **{key: value})
        else:
            changed: dict[str, Any] = {key: value}
            plan = replace(plan, **changed)
    if mode == "none" and "scales" in changes and not has_first_frame:
        raise VidmemError("no guidance scales in mode none", changes["scales"], "inversions.<name>.plan.scales")
    if mode == "none" and "scales" not in changes:
        rules["acceptance"] = replace(rules["acceptance"], scales=(1.0,))
    return replace(plan, **rules, mode=mode or plan.mode)

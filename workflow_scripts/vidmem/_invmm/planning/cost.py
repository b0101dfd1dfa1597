"""Time and memory of inverting one item with a saved model, from its configuration files. No weights are read.

The arithmetic is counted. The speed of the device is assumed, because nothing has run on a GPU.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from ..._base.machine.number_formats import FLOAT32_ALONE
from ..._base.quantities import duration, size_of
from ..._base.spans import Span
from ..._config.schema import Config
from ..._models.fitting.choice import LARGE, Loading, choose_loading, configured_loading, is_slow_in_float32, loading_line
from ..._models.fitting.denoiser_time import TRANSFER_SPEED, denoiser_cost
from ..._models.fitting.machines import Machine, machine_of
from ..._models.network_cost import NetworkCost, Passes, passes_that_fit
from ..._models.saved_configs import saved_scheduler
from ..._models.saved_files import BYTES, find_model, hub_cache, least_memory, parameter_counts
from ..._models.schedulers import FLOW, noising_of
from ...errors import VidmemError

PASS_S, FRAME_S = 0.01, 0.1
"""Seconds that even the smallest network takes for a pass, and that one core takes to describe a frame by SSCD."""
LEANER_OFFLOAD = {"none": "model", "model": "sequential"}


@dataclass(frozen=True)
class InversionCost:
    """The cost of inverting one item.

    Attributes:
        machine: where.
        parameters: number of parameters of a denoiser.
        dtype: number format of the weights.
        passes: how the samples of a step go through the denoiser.
        weights, activations: bytes of the weights that are on the device during a pass, and of its activations.
        evaluation_s: seconds of one network evaluation, of which a backward pass counts as one.
        seconds: from an item that is replicated at the first test to one that takes all steps.
        offload: 'none', 'model' or 'sequential'.
        offloaded: bytes of the weights that wait in the CPU's memory.
        memory: most bytes on the device at one time. With model offload, a text encoder may need more than a pass.
    """

    machine: Machine
    parameters: int
    dtype: str
    passes: Passes
    weights: float
    activations: float
    evaluation_s: float
    seconds: Span
    offload: str
    offloaded: float
    memory: float

    @property
    def fits(self) -> bool:
        """Whether the weights and the activations fit into the device."""
        return self.machine.holds(self.memory)

    def line(self, name: str) -> str:
        """How the model is loaded, in one line."""
        advice = "" if self.fits else "That may not fit."
        return loading_line(name, Loading(self.dtype, self.offload), self.machine, self.memory, advice)

    def memory_text(self) -> str:
        """The memory in words."""
        weights, activations, whole, there = (
            size_of(Span.of(one)) for one in (self.weights, self.activations, self.memory, self.machine.memory)
        )
        told = f"about {whole} of {there}: weights {weights} in {self.dtype}, activations {activations} ({self.passes})"
        if self.memory > self.weights + self.activations:
            told += f", but the largest network takes {whole}"
        if self.offloaded:
            told += f"; {self.offload} offload keeps {size_of(Span.of(self.offloaded))} in the CPU's memory"
        leaner = LEANER_OFFLOAD.get(self.offload) if self.machine.device == "cuda" else None
        remedy = "take fewer frames or a smaller size" + (f", or the offload '{leaner}'" if leaner else "")
        return told if self.fits else f"{told}. That may not fit: {remedy}"

    def speed_text(self) -> str:
        """The speed behind the times, in words."""
        return f"an assumed {self.machine.speed(self.dtype) / 1e12:.3g} TFLOP/s"

    def lines(self, items: int) -> list[str]:
        """The estimate for so many items, as lines for a terminal."""
        in_all = f", {duration(self.seconds * items)} in all" * (items > 1)
        return [
            f"Estimate for {self.machine.name}, with a denoiser of {_count(self.parameters)} parameters:",
            f"  memory  {self.memory_text()}",
            f"  time    {duration(self.seconds)} an item{in_all}, at {self.speed_text()}, without loading and decoding",
        ]


def _count(parameters: int) -> str:
    return f"{parameters / 1e9:.3g} billion" if parameters >= LARGE else f"{parameters:,}"


def inversion_calls(inversion: Config, targets: Span) -> Span:
    """Network evaluations of inversions. A backward pass counts as one, because the weights are frozen.

    At best an image passes its first test. At worst it takes all steps, and each of its tests only fails at the last noise. A
    test at a guidance scale other than 1 takes two evaluations for each sampler step.
    """
    from ..method.plans import configured_plan

    plan = configured_plan(inversion)
    period, costs = plan.weights.check_every, [1 if scale == 1 else 2 for scale in plan.acceptance.scales]
    checks = plan.steps // period
    test = plan.acceptance.samples * plan.sampler_steps
    first = 0 if plan.prior_check else 2 * period * plan.batch
    replays = Span(0, 2 * inversion["replays"] * plan.sampler_steps * max(costs))
    worst = 2 * plan.steps * plan.batch + (checks + int(plan.prior_check)) * test * sum(costs)
    return targets * inversion["seeds"] * (Span(first + test * min(costs), worst) + replays)


def check_calls(inversion: Config) -> int:
    """Network evaluations of the checks of one item: its loss, and the ordinary samples that it shares with no other item."""
    from ..method.plans import LEVELS, NOISES, configured_plan

    plan = configured_plan(inversion)
    if plan.mode != "caption" and not inversion.get("first_frame"):
        return LEVELS * NOISES
    return LEVELS * NOISES + plan.acceptance.samples * plan.sampler_steps * (1 if plan.acceptance.scales[-1] == 1 else 2)


def needs_float32(pipeline: str, folder: Path) -> bool:
    """Whether a model must be inverted in float32. The rounding of a predicted noise would outweigh the progress of a step."""
    scheduler = saved_scheduler(folder)
    is_flow = noising_of(str(scheduler.get("_class_name")), scheduler) == FLOW
    return pipeline in FLOAT32_ALONE or (not is_flow and scheduler.get("prediction_type", "epsilon") == "epsilon")


def configured_costs(config: Config, device: str) -> dict[str, InversionCost]:
    """The cost of one item for each inversion of a configuration whose model is on this machine."""
    costs = {}
    for name, inversion in config["inversions"].items():
        if folder := find_model(inversion["path"], inversion["revision"], hub_cache()):
            with suppress(VidmemError, OSError):  # the preflight says which file is damaged
                counts = parameter_counts(folder, inversion["variant"])
                costs[name] = inversion_cost(inversion, folder, counts, machine_of(device), configured_loading(config, name))
    return {name: cost for name, cost in costs.items() if cost is not None}


def inversion_cost(
    inversion: Config, folder: Path, counts: Mapping[str, float], machine: Machine, stated: Config
) -> InversionCost | None:
    """The cost of inverting one item; None if the files do not say enough.

    Args:
        inversion: completed entry of an inversion in the configuration.
        folder: the saved pipeline, of which only the JSON files are needed.
        counts: number of parameters of each component.
        stated: the fields of Loading that are not to be chosen. Half precision is chosen where it is needed and safe.
    """
    found = denoiser_cost(inversion, folder, counts)
    if found is None:
        return None
    name, network = found

    def cost_of(loading: Loading) -> InversionCost:
        swapped = int(counts[name]) if loading.offload == "sequential" else 0
        keys = inversion | {"offload": loading.offload}
        return _cost_in(loading.dtype, keys, replace(network, swapped=swapped), counts, name, machine)

    if needs_float32(inversion["pipeline"], folder):
        dtypes = ["float32"]
    else:
        dtypes = ["bfloat16"] if is_slow_in_float32(counts, machine) else ["float32", "bfloat16"]
    return cost_of(choose_loading(lambda loading: cost_of(loading).memory, machine, stated, dtypes))


def _cost_in(
    dtype: str, inversion: Config, network: NetworkCost, counts: Mapping[str, float], name: str, machine: Machine
) -> InversionCost:
    from ..method.plans import configured_plan

    plan = configured_plan(inversion)
    rows = inversion["slots"] * plan.batch
    offload = inversion.get("offload", "none")
    resident = least_memory(counts if offload == "none" else {name: counts[name]}, dtype, offload)
    passes = passes_that_fit(network, rows, BYTES[dtype], machine.memory - resident)
    evaluation_s = network.operations / machine.speed(dtype) + PASS_S + network.swapped * BYTES[dtype] / TRANSFER_SPEED
    steps = Span(0 if plan.prior_check else plan.weights.check_every, plan.steps)
    recomputed = steps * (plan.batch * inversion["seeds"] * passes.checkpointing)  # a further forward pass for each noise
    seconds = (inversion_calls(inversion, Span.of(1)) + recomputed + Span.of(check_calls(inversion))) * evaluation_s
    tests = plan.steps // plan.weights.check_every + plan.prior_check
    samples = Span(plan.acceptance.samples, plan.acceptance.samples * tests * len(plan.acceptance.scales))
    seconds += samples * (inversion["frames"] * FRAME_S / (os.process_cpu_count() or 1))
    offloaded = 0 if offload == "none" else least_memory(counts, dtype)
    if offload == "model":  # every sample moves all networks there and back, and every other noise changes the expert
        changes = steps * (rows / 2 if counts.get("transformer_2") else 0)
        seconds += (samples * offloaded + changes * resident) * (2 / TRANSFER_SPEED)
    weights = resident + passes.swapped_bytes(network, BYTES[dtype])
    activations = passes.memory(network, BYTES[dtype])
    memory = max(weights + activations, least_memory(counts, dtype, offload))
    return InversionCost(
        machine, int(counts[name]), dtype, passes, weights, activations, evaluation_s, seconds, offload, offloaded, memory
    )

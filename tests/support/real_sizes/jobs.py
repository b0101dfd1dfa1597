"""The calls of the jobs that load a model, on the hollow GPU. Only the number of steps differs from the configuration."""

from __future__ import annotations

import math
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from types import SimpleNamespace
from typing import Any, NamedTuple
from unittest.mock import patch

import numpy as np

from vidmem._config.audit import generation_keys
from vidmem._invmm.method import adapters, gradients, inputs
from vidmem._invmm.method.engine import Inverter, Target
from vidmem._invmm.method.membership import membership_scores
from vidmem._invmm.method.plans import configured_plan
from vidmem._invmm.method.replicas import Likeness
from vidmem._models import loading, placement
from vidmem._models.generation import adapter
from vidmem._models.generation.detector_records import asked, need_attention
from vidmem._models.generation.guidance import StopGeneration
from vidmem._models.generation.probes import probe_rows
from vidmem._models.networks.precision import networks_of

from .hollow_gpu import HollowGpu
from .pipelines import hollow_pipeline
from .shipped import Config

STEPS = 2
"""The second step holds what the first has left behind."""


class Rehearsal(NamedTuple):
    """A finished job: its GPU, its pipeline, and the samples that went through the denoiser together in the end."""

    gpu: HollowGpu
    pipeline: Any
    batch: int


@contextmanager
def _loading_onto(gpu: HollowGpu, model: Config) -> Iterator[None]:
    """Let the library load the hollow pipeline of a model, and take the CPU for a GPU."""

    def place(pipeline: Any, spec: Any, device: str) -> Any:
        gpu.place(networks_of(pipeline), spec.offload)
        return pipeline

    with (
        patch.object(loading, "_load_saved", return_value=hollow_pipeline(model)),
        patch.object(placement, "placed_pipeline", place),
        patch.object(adapter, "check_precision"),
        patch.object(adapters, "check_weights"),
        patch.multiple(inputs, placed_pipeline=place, torch_device=str),
    ):
        yield


def rehearse_generation(model: Config, detection: Config | None = None, capacity_bytes: float = math.inf) -> Rehearsal:
    """Generate one batch as generate_clips does. With the section `detection`, also probe it as probe_guidance does.

    Raises:
        RuntimeError: a sample failed.
    """
    gpu = HollowGpu(capacity_bytes)
    baselines = asked(detection["baselines"]) if detection else []
    with _loading_onto(gpu, model):
        loaded = adapter.adapter_of(generation_keys(model) | {"steps": STEPS}, model, 0, "cpu", need_attention(baselines))
    requests = [adapter.Request("prompt", "a red ball" if loaded.prompted else "", number) for number in range(loaded.batch)]
    # The call ends when its frames have reached the host.
    with gpu, patch.object(adapter, "as_frames", side_effect=StopGeneration), suppress(StopGeneration):
        failed, *_ = next(loaded.generate(requests))
        raise RuntimeError(failed.reason)
    if detection and loaded.prompted:
        with gpu:
            if not probe_rows(loaded, requests, model["guidance"], baselines, detection["extra_pass"]):
                raise RuntimeError("the probe recorded no guidance")
    return Rehearsal(gpu, loaded.pipeline, loaded.batch)


def rehearse_inversion(inversion: Config, capacity_bytes: float) -> Rehearsal:
    """Take one step and one test in all slots as invert_images does, and then compute the baselines as probe_model does.

    Every sample passes the test, which gives its largest batches.
    """
    gpu = HollowGpu(capacity_bytes)
    plan = configured_plan(inversion, steps=1, check_every=1, sampler_steps=1, replays=inversion["replays"])
    frames = np.zeros((inversion["frames"], *inversion["size"], 3), np.uint8)
    targets = [Target(str(number), frames, "a red ball") for number in range(inversion["slots"])]
    judge: Any = SimpleNamespace(likeness=lambda *_: Likeness.VERIFIED_COPY)
    with _loading_onto(gpu, inversion), gpu, patch.object(gradients, "_free_bytes", lambda _: gpu.free_bytes):
        model = inputs.load_model(inversion, "cpu")
        inverter = Inverter(model, plan, lambda images: np.ones((len(images), 1)), 0, len(targets), judge)
        inverter.run(targets)
        membership_scores(model, targets[:1], 0, plan.mode)
        inputs.plain_samples(model, plan, ["a red ball"], 32, 0)
    return Rehearsal(gpu, model.pipeline, inverter.gradients.passes.rows)

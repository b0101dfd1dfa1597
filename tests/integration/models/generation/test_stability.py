"""Stability of the clean prediction: against the scheduler's own clean samples, and where it is not defined."""

from __future__ import annotations

import numpy as np
import pytest
import torch
from diffusers import DDIMScheduler, DPMSolverMultistepScheduler, FlowMatchEulerDiscreteScheduler, LCMScheduler

from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter, Request
from vidmem._models.generation.guidance import GuidancePass, guidance_magnitudes
from vidmem._models.generation.readings import probing
from vidmem._models.generation.stability import content_stability, motion_stability, stability

REQUESTS = [Request("p0", "a red ball", 0), Request("p1", "two cats", 1)]


@pytest.fixture
def adapter(tiny_pipeline):
    spec = GenerationSpec("TextToVideoSDPipeline", str(tiny_pipeline), steps=4, guidance=3.0, frames=3, size=(32, 32), batch=2)
    return PipelineAdapter(spec, 0)


def seen_predictions(adapter, scheduler):
    """Clean samples of the conditional branch at the first two steps, as the scheduler itself makes them, [N, C, T, h, w]."""
    calls, found = [], []
    handle = adapter.denoiser.register_forward_hook(lambda m, a, k, out: calls.append((a, out[0])), with_kwargs=True)
    next(iter(adapter.generate(REQUESTS)))
    handle.remove()
    for given, output in calls[:2]:
        latents, conditional = given[0][:2], output[2:]
        scheduler.set_timesteps(4)
        found.append(scheduler.step(conditional, int(given[1]), latents).pred_original_sample)
    return found


def probed(adapter):
    reduce = probing(guidance_magnitudes, adapter.pipeline.scheduler, ())
    return next(iter(adapter.probe(REQUESTS, reduce, steps=2)))


def test_it_compares_the_clean_samples_of_the_scheduler(adapter):
    settings = {**adapter.pipeline.scheduler.config, "clip_sample": False}
    first, second = seen_predictions(adapter, DDIMScheduler.from_config(settings))
    for index, sample in enumerate(probed(adapter)):
        one, other = (values[index].double().numpy() for values in (first, second))
        moves = [np.diff(values, axis=1) for values in (one, other)]
        by_hand = {"stability": (one, other), "motion_stability": tuple(moves)}
        assert "stability" not in sample.guidance[0]
        for name, (before, after) in by_hand.items():
            expected = np.log(np.sqrt((before**2).sum()) / np.sqrt(((after - before) ** 2).sum()))
            assert sample.guidance[1][name] == pytest.approx([expected], abs=1e-3)
        assert set(sample.guidance[1]) == set(by_hand)  # magnitudes are those of the first step alone


def test_a_sampler_of_higher_order_has_it_too(adapter):
    adapter.pipeline.scheduler = DPMSolverMultistepScheduler.from_config(adapter.pipeline.scheduler.config)
    assert all(np.isfinite(sample.guidance[1]["stability"]).all() for sample in probed(adapter))


def test_the_scale_does_not_count_and_no_sample_depends_on_another():
    first, second = (torch.randn(3, 4, 10, generator=torch.Generator().manual_seed(seed)) for seed in (0, 1))
    together = stability(first, second)
    assert torch.allclose(stability(7 * first, 7 * second), together, atol=1e-4)
    assert torch.allclose(stability(first[1:2], second[1:2]), together[1:2])
    assert stability(first, first + 1e-3 * second).min() > 6


def passes(frames, scheduler, **changes):
    """Two steps whose latents are the clean sample already, at a time almost without noise."""
    values = torch.full((1, frames, 6), 2.0)
    before = GuidancePass(values, values, 0 * values, time=scheduler.timesteps[-1])
    return before._replace(before=before, **changes)


def test_frames_that_are_equal_have_no_stable_motion():
    scheduler = DDIMScheduler()
    assert motion_stability(scheduler)(passes(4, scheduler)).item() == pytest.approx(0, abs=1e-3)
    assert content_stability(scheduler)(passes(4, scheduler)).item() > 10
    assert motion_stability(scheduler)(passes(1, scheduler)) is None


def test_where_it_is_not_defined_nothing_is_read():
    scheduler = DDIMScheduler()
    second, read = passes(4, scheduler), content_stability(scheduler)
    assert read(second._replace(before=None)) is None
    assert read(second._replace(conditional=torch.zeros(1, 4, 3))) is None
    assert content_stability(None)(second) is None
    assert content_stability(LCMScheduler())(second) is not None


def test_a_shift_that_depends_on_the_size_need_not_be_known():
    """Flux and LTX shift their times by the size of the latents. The denoiser is told the shifted time."""
    scheduler = FlowMatchEulerDiscreteScheduler(use_dynamic_shifting=True)
    clean, noise, level = torch.randn(1, 3, 5), torch.randn(1, 3, 5), 0.8
    step = GuidancePass(level * noise + (1 - level) * clean, noise - clean, noise - clean, time=torch.tensor(level * 1000))
    assert content_stability(scheduler)(step._replace(before=step)).item() > 10

"""Weighted draws: the same expectation as uniform ones, less noise, and images that are given up."""

from dataclasses import replace

import numpy as np
import pytest
import torch
from diffusers import DDIMScheduler, FlowMatchEulerDiscreteScheduler
from scipy import stats

from inverted_cases import PLAN, OraclePipeline, describe, pictures
from vidmem._invmm.method.acceptance import AcceptanceRule
from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._invmm.method.draws import BINS, UNIFORM, Draws, gradient_profile, weighted_shares
from vidmem._invmm.method.engine import Inverter
from vidmem._invmm.method.objective import prediction_error
from vidmem._invmm.method.plans import PRESETS, plan_of
from vidmem._models.noising import path_of
from vidmem.errors import VidmemError

WEIGHTED = replace(PLAN, times="weighted")


@pytest.mark.parametrize("power", [0, 1, 5])
def test_weights_undo_the_density(power):
    """Sums over a fine grid of places are the integrals of uniform shares, for any function of the share."""
    profile = torch.rand(BINS, generator=torch.Generator().manual_seed(power)) ** power
    places = (torch.arange(200_000) + 0.5) / 200_000
    shares, weights = weighted_shares(profile, places)
    assert float(weights.mean()) == pytest.approx(1, abs=1e-3)
    assert float(weights.max()) <= 1 / UNIFORM + 1e-3
    for function in (torch.sin, torch.exp, lambda x: (x > 0.37).float()):
        expected = float(function((torch.arange(100_000) + 0.5) / 100_000).mean())
        assert float((weights * function(shares)).mean()) == pytest.approx(expected, abs=2e-3)
    if power:
        counts = torch.histc(shares, BINS, 0, 1) / len(shares)
        expected = (1 - UNIFORM) * profile / profile.sum() + UNIFORM / BINS
        assert counts.numpy() == pytest.approx(expected.numpy(), abs=1e-3)


def test_draws_are_pairs_at_even_places(pixel_pipeline):
    model = InvertibleModel(pixel_pipeline)
    draws = Draws(model, torch.ones(BINS), 5, torch.Generator().manual_seed(0))
    noise, times, weights = draws.step()
    assert torch.equal(noise[0::2][:2], -noise[1::2])
    gaps = times.sort().values.diff()
    assert gaps.numpy() == pytest.approx(200, abs=1)
    assert weights.numpy() == pytest.approx(1, abs=1e-4)
    again = Draws(model, torch.ones(BINS), 5, torch.Generator().manual_seed(0)).step()
    assert all(torch.equal(one, other) for one, other in zip((noise, times, weights), again, strict=True))
    every = torch.cat([times, *(draws.step()[1] for _ in range(24))])
    assert int(every.sort().values.diff().max()) < 1000 / len(every) * 3  # 125 times of 25 steps leave no gap


@pytest.mark.parametrize("scheduler", [DDIMScheduler(), FlowMatchEulerDiscreteScheduler(shift=3.0)])
def test_quantiles_of_uniform_shares_are_the_draws(scheduler):
    path = path_of(scheduler)
    drawn = path.draw(20_000, torch.Generator().manual_seed(1)).double().numpy()
    spread = path.quantile((torch.arange(20_000) + 0.5) / 20_000).double().numpy()
    assert stats.ks_2samp(drawn, spread).pvalue > 0.01


def step_gradients(model, profile, count, clean, draws, seed):
    """Gradient of the error with respect to the mean of the start noise, for many steps at once, [draws, ...]."""
    stream = torch.Generator().manual_seed(seed)
    noise, times, weights = map(
        torch.cat, zip(*(Draws(model, profile, count, stream).step() for _ in range(draws)), strict=True)
    )
    mean = torch.zeros(draws, *model.shape).requires_grad_()
    many = clean.expand(len(noise), *clean.shape)
    noisy = model.path.mix(many, mean.repeat_interleave(count, 0) + noise, times)
    output = model.predict(noisy, model.path.network_time(times), {})
    errors = weights * prediction_error(model.path, many, noisy, output, times)
    return torch.autograd.grad(errors.sum() / count, mean)[0]


@pytest.mark.slow
def test_the_gradient_has_the_same_expectation_and_less_noise(pixel_pipeline, stream):
    model, target = InvertibleModel(pixel_pipeline), pictures(1, stream)[0]
    profile, clean = gradient_profile(model, "DDIMScheduler", 3, 32), model.encode(target.frames)
    uniform = step_gradients(model, None, 4, clean, 2000, 0)
    weighted = step_gradients(model, profile, 4, clean, 2000, 1)
    far = (uniform.mean(0) - weighted.mean(0)) / ((uniform.var(0) + weighted.var(0)) / 2000).sqrt()
    assert float(far.square().mean()) < 1.5  # 1 in expectation, over 192 correlated values
    assert float(weighted.var(0).sum()) < 0.5 * float(uniform.var(0).sum())


def test_a_profile_is_the_same_in_any_batch_and_for_any_seed(pixel_pipeline):
    model = InvertibleModel(pixel_pipeline)
    whole, cut = (gradient_profile(model, "DDIMScheduler", 3, most) for most in (64, 7))
    assert whole.shape == (BINS,)
    assert float(whole.mean()) == pytest.approx(1)
    assert cut.numpy() == pytest.approx(whole.numpy(), rel=1e-3)


def test_a_network_that_ignores_its_input_is_drawn_uniformly(stream):
    model = InvertibleModel(OraclePipeline(pictures(1, stream)[0].frames[0]))
    assert gradient_profile(model, "DDIMScheduler", 3, 8).tolist() == [1] * BINS


@pytest.mark.slow
def test_weighted_inversions_do_not_depend_on_their_neighbours(pixel_pipeline, stream):
    targets, model = pictures(3, stream), InvertibleModel(pixel_pipeline)
    together = Inverter(model, WEIGHTED, describe, 0, slots=3).run(targets)
    alone = [Inverter(model, WEIGHTED, describe, 0, slots=1).run([target])[0] for target in targets]
    for first, second in zip(together, alone, strict=True):
        assert np.allclose(first.mean, second.mean, atol=2e-3)
        assert np.abs(first.mean).max() > 0.5


def test_only_what_looks_hopeless_is_given_up(stream):
    target, stranger = pictures(2, stream)
    model, plan = InvertibleModel(OraclePipeline(target.frames[0])), replace(PLAN, steps=30, give_up_after=10)
    found, lost = Inverter(model, plan, describe, 0).run([target, stranger])
    assert (found.status, found.steps) == ("replicated", 5)
    assert (lost.status, lost.steps, len(lost.trace)) == ("not_replicated", 10, 2)
    strict = replace(plan, acceptance=AcceptanceRule(4, threshold=1.1))
    near, lost = Inverter(model, strict, describe, 0).run([target, stranger])
    assert (near.status, near.steps) == ("not_replicated", 30)  # it resembles its sample: it is tried to the end
    assert lost.steps == 10
    assert Inverter(model, replace(plan, give_up_after=0), describe, 0).run([stranger])[0].steps == 30


def test_other_draws_are_refused(pixel_pipeline):
    with pytest.raises(VidmemError, match="uniform or weighted"):
        Inverter(InvertibleModel(pixel_pipeline), replace(PLAN, times="clever"), describe, 0)


def test_fast_is_small_but_gives_up():
    small = plan_of("small", "none", {"give_up_after": 75, "give_up_below": 0.3})
    assert plan_of("fast", "none", {}) == small
    assert PRESETS["small"].give_up_after == 0

"""The guard flags or stops generations, and refuses calls unlike those it was fitted on."""

from __future__ import annotations

import numpy as np
import pytest
import torch

import vidmem
from first_steps import REQUESTS, first_steps
from vidmem._base.seeding import torch_stream
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter
from vidmem._models.generation.detector_records import STABILITY_WEIGHT, STABLE_FROM
from vidmem._models.generation.guidance import GuidanceRecorder, guidance_magnitudes, with_settings
from vidmem._tools.mitigation.adjustment import AdjustmentPlan
from vidmem._tools.mitigation.guard import Guard, samples_of
from vidmem._video_paper.detection.detectors import Detector, save_detectors
from vidmem.errors import VidmemError

CALL = {"num_frames": 3, "height": 32, "width": 32, "num_inference_steps": 3, "output_type": "np"}


@pytest.fixture(scope="module")
def adapter(tiny_pipeline):
    """One for all tests. Their guards must leave its pipeline as it was."""
    spec = GenerationSpec("TextToVideoSDPipeline", str(tiny_pipeline), steps=3, guidance=3.0, frames=3, size=(32, 32), batch=2)
    shared = PipelineAdapter(spec, 0)
    before = shared.pipeline(**seeded()).frames
    yield shared
    assert np.array_equal(shared.pipeline(**seeded()).frames, before)


def guard_of(adapter, level, action="flag"):
    return Guard(adapter.pipeline, Detector("m", "content", np.full(100, level), 0.9), 0.01, action)


def counted(adapter, call):
    calls = []
    handle = adapter.denoiser.register_forward_hook(lambda *given: calls.append(1))
    result = call()
    handle.remove()
    return result, len(calls)


def test_flagging_changes_nothing_and_costs_no_call(adapter):
    prompts = ["a red ball", "two cats"]
    plain = adapter.pipeline(prompt=prompts, generator=torch.Generator().manual_seed(0), **CALL)
    guarded = guard_of(adapter, 0.0)
    found, calls = counted(adapter, lambda: guarded(prompt=prompts, generator=torch.Generator().manual_seed(0), **CALL))
    assert calls == 3
    assert found.flagged.tolist() == [True, True]
    assert np.array_equal(np.asarray(found.output.frames), np.asarray(plain.frames))
    assert guard_of(adapter, 1e9)(prompt=prompts, **CALL).flagged.tolist() == [False, False]


@pytest.mark.parametrize("kind", ["content", "motion"])
@pytest.mark.parametrize(("over_frames", "reduce"), [("mean", np.mean), ("max", np.max)])
def test_frames_are_reduced_as_the_detector_says(adapter, kind, over_frames, reduce):
    guarded = Guard(adapter.pipeline, Detector("m", kind, np.zeros(100), 0.9, over_frames=over_frames), action="check")
    with GuidanceRecorder(adapter.denoiser, 1) as recorder:
        found = guarded(prompt="a red ball", generator=torch.Generator().manual_seed(0), **CALL)
    assert found.scores == pytest.approx(reduce(recorder.steps[0][kind].numpy(), axis=1))


def test_stopping_costs_one_step_and_mixed_batches_are_finished(adapter):
    found, calls = counted(adapter, lambda: guard_of(adapter, 0.0, "stop")("a red ball", **CALL))
    assert (found.output, calls, found.flagged.tolist()) == (None, 1, [True])
    levels = guard_of(adapter, 0.0)(
        prompt=["a red ball", "two cats"], generator=torch.Generator().manual_seed(0), **CALL
    ).scores
    between = guard_of(adapter, levels.mean(), "stop")
    mixed = between(prompt=["a red ball", "two cats"], generator=torch.Generator().manual_seed(0), **CALL)
    assert mixed.output is not None
    assert mixed.flagged.sum() == 1


def test_an_unguarded_generation_is_an_error(adapter, tmp_path):
    with pytest.raises(VidmemError, match="a guidance pass"):
        guard_of(adapter, 0.0)("a red ball", guidance_scale=1.0, **CALL)
    with pytest.raises(VidmemError, match="one of"):
        guard_of(adapter, 0.0, "warn")
    with pytest.raises(VidmemError, match="at least 100"):
        Guard(adapter.pipeline, Detector("m", "content", np.ones(20), 0.9))
    save_detectors(tmp_path / "m.json", [Detector("m", "stability", np.full(100, -9.0), 0.9)])
    assert vidmem.guard(adapter.pipeline, tmp_path / "m.json")("a red ball", **CALL).flagged.tolist() == [True]


def test_samples_of_a_call():
    assert samples_of({"prompt": "a"}) == 1
    assert samples_of({"prompt": ["a", "b"], "num_images_per_prompt": 3}) == 6
    assert samples_of({"prompt_embeds": torch.zeros(4, 2, 2)}) == 4


def strict_guard(adapter, **changes):
    probes = first_steps(adapter, with_settings(guidance_magnitudes))[REQUESTS[0]]
    made_for = {
        "frames": 3.0,
        "elements": float(probes["elements"][0]),
        "times": [float(probes["time"][0])],
        "negative_prompt": "",
    }
    return Guard(adapter.pipeline, Detector("m", "content", np.zeros(100), 0.9, made_for | changes), 0.01)


@pytest.mark.parametrize("call", [{"num_frames": 2}, {"height": 64}, {"num_inference_steps": 7}])
def test_calls_unlike_the_audit_are_refused(adapter, call):
    assert strict_guard(adapter)("a red ball", **CALL).flagged.tolist() == [True]
    if "num_inference_steps" in call:  # the same first time step, whatever the number of steps: nothing to refuse
        assert strict_guard(adapter)("a red ball", **CALL | call).flagged.tolist() == [True]
        with pytest.raises(VidmemError, match="as in the audit"):
            strict_guard(adapter, times=[1.0])("a red ball", **CALL | call)
    else:
        with pytest.raises(VidmemError, match="as in the audit"):
            strict_guard(adapter)("a red ball", **CALL | call)


def test_a_negative_prompt_does_not_switch_the_guard_off(adapter):
    for hidden in ({"negative_prompt": "a red ball"}, {"negative_prompt_embeds": torch.zeros(1, 32, 32)}):
        with pytest.raises(VidmemError, match="the negative prompt"):
            strict_guard(adapter)("a red ball", **hidden, **CALL)
    with pytest.raises(VidmemError, match="the negative prompt"):  # nor may that of the audit be left out
        strict_guard(adapter, negative_prompt="blurred")("a red ball", **CALL)
    assert strict_guard(adapter, negative_prompt="blurred")("a red ball", negative_prompt="blurred", **CALL).flagged.all()


def test_a_magnitude_that_is_no_number_is_flagged(adapter):
    assert guard_of(adapter, 1.0).is_flagged(np.array([np.nan, 0.0, 2.0])).tolist() == [True, False, True]


def stability_of(adapter, rate=0.01, level=-100.0, action="flag", draws=1, plan=None):
    return Guard(adapter.pipeline, Detector("m", "stability", np.full(100, level), 0.9, draws=draws), rate, action, plan)


def seeded(**changes):
    return {"prompt": ["a red ball", "two cats"], "generator": torch.Generator().manual_seed(3)} | CALL | changes


def test_the_second_step_is_looked_at_without_a_call_more(adapter):
    found, calls = counted(adapter, lambda: stability_of(adapter)(**seeded()))
    assert (calls, found.flagged.tolist()) == (3, [True, True])
    stopped, calls = counted(adapter, lambda: stability_of(adapter, action="stop")(**seeded()))
    assert (calls, stopped.output) == (2, None)
    assert stopped.scores == pytest.approx(found.scores)


def test_a_further_draw_costs_its_two_steps_and_the_score_is_the_mean(adapter):
    found, calls = counted(adapter, lambda: stability_of(adapter, draws=3)(**seeded()))
    assert calls == 3 + 2 * 2
    noises = [torch.Generator().manual_seed(3), torch_stream("guard", 1), torch_stream("guard", 2)]
    alone = [stability_of(adapter)(**seeded(generator=noise)).scores for noise in noises]
    assert found.scores == pytest.approx(np.mean(alone, axis=0))
    plain = adapter.pipeline(**seeded())
    assert np.array_equal(np.asarray(found.output.frames), np.asarray(plain.frames))


def test_the_joint_score_combines_the_means_of_the_draws_without_a_call_more(adapter):
    content, stability = (
        Guard(adapter.pipeline, Detector("m", name, np.zeros(100), 0.9, draws=2))(**seeded()).scores
        for name in ("content", "stability")
    )
    # One sample lies above the level from which stability counts, and the other below it.
    scales = {"content": [3.0, 2.0], "stability": [stability.mean() - 0.5 * STABLE_FROM, 0.5]}
    guarded = Guard(adapter.pipeline, Detector("m", "joint", np.zeros(100), 0.9, draws=2, scales=scales))
    found, calls = counted(adapter, lambda: guarded(**seeded()))
    assert calls == 3 + 2
    excess = np.maximum(stability - stability.mean(), 0) / 0.5
    assert found.scores == pytest.approx((content - 3) / 2 + STABILITY_WEIGHT * excess)


def test_another_guidance_scale_is_refused_where_the_score_depends_on_it(adapter):
    detectors = [Detector("m", name, np.full(100, -100.0), 0.9, {"guidance_scale": 7.5}) for name in ("stability", "content")]
    with pytest.raises(VidmemError, match=r"guidance_scale=7\.5 as in the audit"):
        Guard(adapter.pipeline, detectors[0])(**seeded(guidance_scale=30.0))
    assert Guard(adapter.pipeline, detectors[0])(**seeded(guidance_scale=7.5)).flagged.all()
    assert Guard(adapter.pipeline, detectors[1])(**seeded(guidance_scale=30.0)).flagged.all()


def test_a_flag_says_how_sure_it_is():
    detector = Detector("m", "stability", np.arange(199.0), 0.9)
    assert detector.harmless_shares(np.array([0.0, 189.0, 500.0])).tolist() == pytest.approx([1.0, 11 / 200, 1 / 200])


def test_a_flagged_sample_is_generated_from_an_adjusted_prompt_and_no_other(adapter):
    plain = adapter.pipeline(**seeded())
    scores = stability_of(adapter)(**seeded()).scores
    guarded = stability_of(adapter, level=scores.mean(), action="mitigate", plan=AdjustmentPlan("content", 0.0, 4, 0.5))
    found, flagged = guarded(**seeded()), scores > scores.mean()
    assert found.flagged.tolist() == flagged.tolist()
    assert not found.still_flagged[~flagged].any()
    first, second = np.asarray(plain.frames), np.asarray(found.output.frames)
    assert np.array_equal(first[~flagged], second[~flagged])
    assert np.abs(first[flagged] - second[flagged]).max() > 0.01
    unseeded = stability_of(adapter, action="mitigate", plan=AdjustmentPlan("content", 1e9))("a red ball", **CALL)
    assert (unseeded.flagged.tolist(), unseeded.still_flagged.tolist()) == ([True], [True])  # nothing had to be adjusted


def test_what_cannot_be_mitigated_is_refused_before_a_call(adapter, tmp_path):
    with pytest.raises(VidmemError, match="a plan of the adjustment"):
        stability_of(adapter, action="mitigate")
    detectors = [Detector("m", name, np.full(100, -100.0), 0.9) for name in ("stability", "content")]
    save_detectors(tmp_path / "m.json", detectors)
    assert vidmem.guard(adapter.pipeline, tmp_path / "m.json", action="mitigate").plan.target == -100


def test_an_unknown_noising_is_an_error_that_names_the_other_detector(adapter, monkeypatch):
    monkeypatch.setattr("vidmem._models.generation.stability.known_path", lambda *given: None)
    with pytest.raises(VidmemError, match="use the detector 'content'"):
        stability_of(adapter)("a red ball", **CALL)

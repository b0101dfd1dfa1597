"""Probes and the guard on models that start from a frame: what the model was given counts in no score."""

from __future__ import annotations

from functools import cache

import numpy as np
import pytest
import torch
from PIL import Image

import image_to_video
from vidmem._models.generation.adapter import PipelineAdapter, Request, find_denoiser, stop_after, stopped
from vidmem._models.generation.given_latents import generated_part
from vidmem._models.generation.guidance import GuidanceRecorder, guidance_magnitudes
from vidmem._models.generation.probes import probe_rows
from vidmem._models.generation_spec import GenerationSpec
from vidmem._tools.mitigation.guard import Guard, samples_of
from vidmem._video_paper.detection.detectors import Detector
from vidmem.errors import VidmemError

AMONG_LATENTS = ["WanImageToVideoPipeline-5B", "LTXImageToVideoPipeline"]
"""Pipelines that keep the given frame among their latents. Both have two latent frames here."""
SVD = "StableVideoDiffusionPipeline"


@cache
def adapter_for(name):
    frames, size = image_to_video.SHAPES[name]
    spec = GenerationSpec(name.partition("-")[0], "", steps=4, guidance=3.0, frames=frames, size=size, first_frame="target")
    return PipelineAdapter(spec, 0, pipeline=image_to_video.build(name))


def request_for(adapter, number=0):
    frame = np.random.default_rng(number).integers(256, size=(*adapter.spec.size, 3), dtype=np.uint8)
    return Request(f"p{number}", "a red ball", 0, first_frame=frame)


def probed(adapter, baselines=()):
    """Quantity -> values of a probe, step by step and frame by frame."""
    found = {}
    for *_, quantity, value in probe_rows(adapter, [request_for(adapter)], 3.0, baselines, False):
        found.setdefault(quantity, []).append(value)
    return found


def guard_for(adapter, quantity, action="check", **made_for):
    return Guard(adapter.pipeline, Detector("m", quantity, np.zeros(100), 0.9, made_for), action=action)


def first_pass(adapter, reduce):
    with GuidanceRecorder(adapter.denoiser, 1, reduce, stop_after(1)), torch.no_grad():
        stopped(adapter.pipeline, (), adapter.arguments([request_for(adapter)]))


@pytest.mark.parametrize("name", image_to_video.BUILDERS)
def test_the_guard_scores_a_call_as_the_audit_probes_it(name):
    adapter = adapter_for(name)
    found = probed(adapter, ["alignment", "curvature"])
    assert {"content", "stability", "one_step", "alignment", "curvature"} <= set(found)

    frames = len(found["content"])
    times = found["time"][::frames]
    assert times == pytest.approx(adapter.pipeline.scheduler.timesteps[:2].tolist())
    made_for = {"frames": frames, "elements": found["elements"][0], "times": times, "guidance_scale": 3.0}
    for quantity in ("content", "stability"):
        scores = guard_for(adapter, quantity, **made_for)(**adapter.arguments([request_for(adapter)])).scores
        assert scores == pytest.approx([np.mean(found[quantity])], rel=1e-4)


@pytest.mark.parametrize("name", AMONG_LATENTS)
def test_the_scores_are_those_of_the_generated_frames(name):
    adapter, calls = adapter_for(name), []

    def keep(module, given, named, output):
        calls.append((named["hidden_states"], output[0]))

    with adapter.denoiser.register_forward_hook(keep, with_kwargs=True):
        found = probed(adapter)

    if name.startswith("Wan"):  # two calls a step, the conditional one first; latents [1, channels, 2, h, w]
        latents, conditional = ([call[side][0, :, 1] for call in calls[::2]] for side in (0, 1))
        unconditional = calls[1][1][0, :, 1]
    else:  # one call a step, the unconditional branch first; the second half of the tokens is the second frame
        latents, conditional = ([call[side][1].chunk(2)[1] for call in calls] for side in (0, 1))
        unconditional = calls[0][1][0].chunk(2)[1]
    levels = adapter.pipeline.scheduler.timesteps / 1000
    first, second = (latents[step] - levels[step] * conditional[step] for step in (0, 1))
    assert found["content"] == pytest.approx([float((conditional[0] - unconditional).norm())], rel=1e-4)
    assert found["stability"] == pytest.approx([float((first.norm() / (second - first).norm()).log())], rel=1e-3)


@pytest.mark.parametrize("name", AMONG_LATENTS)
def test_a_repeated_pass_keeps_the_given_frame_and_its_time(name):
    adapter, told = adapter_for(name), []

    def repeat(branches):
        assert torch.allclose(branches.repeated(branches.latents, branches.time).conditional, branches.conditional)
        moved = branches.repeated(branches.latents + 1, 100.0)
        assert torch.equal(moved.latents, branches.latents + 1)
        assert set(moved.time.tolist()) == {100.0}
        return guidance_magnitudes(branches)

    with adapter.denoiser.register_forward_pre_hook(lambda _, given, named: told.append(named), with_kwargs=True):
        first_pass(adapter, repeat)
    axis = 2 if name.startswith("Wan") else 1
    assert torch.equal(*(call["hidden_states"].chunk(2, axis)[0] for call in (told[0], told[-1])))
    assert [half.unique().tolist() for half in told[-1]["timestep"].chunk(2, 1)] == [[0.0], [100.0]]


def test_the_attention_to_the_end_token_is_that_of_the_generated_frames():
    plain = adapter_for("LTXImageToVideoPipeline")
    adapter = PipelineAdapter(plain.spec, 0, attention=True, pipeline=plain.pipeline)
    (sample,) = next(adapter.generate([request_for(adapter)]))
    assert [step["bright_ending"].shape for step in sample.guidance] == [(1,)] * 4


def test_given_frames_are_found_in_every_form_of_time():
    network, video = torch.nn.Identity(), torch.zeros(1, 4, 3, 2, 2)
    per_frame = torch.tensor([1e-4, 1e-4, 0.9]).view(1, 1, 3, 1, 1)
    assert generated_part(network, video, per_frame, "bcthw").indices.tolist() == [2]
    for time in (999.0, torch.tensor([999.0]), torch.full((1, 12), 999.0), torch.full((1, 1), 999.0)):
        assert generated_part(network, video, time, "bcthw") is None
    tokens = generated_part(network, torch.zeros(1, 6, 4), torch.tensor([[0.0, 9, 9, 9, 9, 9]]), "bnc")
    assert (tokens.frames_left(6), tokens.frames_left(3)) == (5, None)
    network.config = type("Config", (), {"image_condition_type": "token_replace"})
    assert generated_part(network, video, torch.tensor([999.0]), "bcthw").indices.tolist() == [1, 2]


def test_a_model_without_a_prompt_has_a_score_for_each_image():
    adapter = adapter_for(SVD)
    requests = [request_for(adapter, number) for number in range(2)]
    guarded = guard_for(adapter, "stability", guidance_scale=3.0)
    alone = [guarded(**adapter.arguments([request])).scores[0] for request in requests]
    arguments = adapter.arguments(requests)
    assert guarded(arguments.pop("image"), **arguments).scores == pytest.approx(alone, abs=1e-3)
    with pytest.raises(VidmemError, match="max_guidance_scale=3 as in the audit"):
        guarded(**adapter.arguments(requests) | {"max_guidance_scale": 9.0})


def test_images_count_as_samples_only_without_a_prompt():
    image = Image.new("RGB", (8, 8))
    assert [samples_of({"image": one}) for one in (image, [image] * 3, torch.zeros(2, 3, 8, 8))] == [1, 3, 2]
    assert samples_of({"image": [image] * 3, "num_videos_per_prompt": 2}) == 6
    assert samples_of({"image": [image] * 3, "prompt": "a red ball"}) == 1


def test_flagging_leaves_the_sample_as_it_is_and_costs_no_call():
    adapter, calls = adapter_for("WanImageToVideoPipeline-5B"), []
    with find_denoiser(adapter.pipeline).register_forward_hook(lambda *given: calls.append(1)):
        found = guard_for(adapter, "stability", "flag")(**adapter.arguments([request_for(adapter)]))
    assert len(calls) == 2 * adapter.spec.steps
    assert np.array_equal(found.output.frames, adapter.pipeline(**adapter.arguments([request_for(adapter)])).frames)

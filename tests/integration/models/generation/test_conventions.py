"""Pipelines that name, scale or sign things in their own way are run as their makers run them."""

from __future__ import annotations

import re
from pathlib import Path
from types import SimpleNamespace

import diffusers
import pytest
import torch

from refusals import refused
from sampling import REQUESTS, generate
from unencoded_pipelines import unencoded_adapter
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter
from vidmem._models.generation.guidance import by_frame, first_step_reducer, guidance_magnitudes, known_path, own_path
from vidmem._models.generation.guidance_scale import scale_arguments, set_guiders
from vidmem._models.generation.probes import probe_rows
from vidmem._models.generation.stability import clean_prediction, content_stability
from vidmem._models.noising import SENSES
from vidmem._models.signatures import call_of, own_scale
from vidmem._workflow.estimate.workload import frames_made


@pytest.mark.parametrize("frames", [5, 9])
def test_a_pipeline_that_calls_its_frames_otherwise_makes_as_many_as_asked(monkeypatch, frames):
    assert "num_frames" not in call_of("SanaVideoPipeline")
    adapter = unencoded_adapter(monkeypatch, "SanaVideoPipeline", frames=frames, arguments={"use_resolution_binning": False})
    samples = generate(None, REQUESTS[:2], adapter)
    assert [(sample.status, len(sample.frames)) for sample in samples] == [("ok", frames)] * 2
    assert frames_made({"pipeline": "SanaVideoPipeline", "frames": frames}).low == frames


def steps_of(adapter, monkeypatch):
    """Calls of the denoiser (output of each sample), and outputs that the scheduler was given, in a generation."""
    made, stepped, step = [], [], adapter.pipeline.scheduler.step

    def keep(output, *given, **named):
        stepped.append(output)
        return step(output, *given, **named)

    monkeypatch.setattr(adapter.pipeline.scheduler, "step", keep)
    hook = adapter.denoiser.register_forward_hook(lambda module, given, output: made.append(torch.stack(list(output[0]))))
    (sample,) = generate(None, REQUESTS[:1], adapter)
    hook.remove()
    assert sample.status == "ok", sample.reason
    return made, stepped


@pytest.mark.parametrize("guidance", [1.0, 2.5, 6.0])
def test_the_scale_of_a_guider_is_the_configured_one(monkeypatch, guidance):
    adapter = unencoded_adapter(monkeypatch, "HunyuanVideo15Pipeline", guidance=guidance, steps=1)
    made, stepped = steps_of(adapter, monkeypatch)
    assert len(made) == (2 if guidance > 1 else 1)
    conditional, unconditional = made[0], made[-1]
    assert torch.allclose(stepped[0], unconditional + guidance * (conditional - unconditional), atol=1e-5)


@pytest.mark.parametrize("guidance", [1.0, 1.5, 6.0])
def test_a_scale_means_the_same_for_a_pipeline_that_adds_it_to_the_other_branch(monkeypatch, guidance):
    adapter = unencoded_adapter(monkeypatch, "ZImagePipeline", guidance=guidance, steps=1)
    (made,), (stepped,) = steps_of(adapter, monkeypatch)
    conditional, unconditional = made[0], made[-1]
    assert len(made) == (2 if guidance > 1 else 1)
    guided = unconditional + guidance * (conditional - unconditional)
    assert torch.allclose(-stepped[0], guided.squeeze(1), atol=1e-5)


def test_a_scale_that_a_pipeline_leaves_out_is_refused():
    assert own_scale("CosmosTextToWorldPipeline", 7.0) == 6.0
    refused(lambda: own_scale("CosmosTextToWorldPipeline", 1.5), "more than 2", "1.5", "models.<name>.guidance")


def test_a_guider_without_a_single_scale_is_refused():
    guider = SimpleNamespace(guidance_scales=[10.0, 5.0])  # as FrequencyDecoupledGuidance, which needs kornia
    refused(lambda: set_guiders(SimpleNamespace(components={"guider": guider}), 3.0), "a guider with a guidance_scale")
    set_guiders(SimpleNamespace(components={"guider": None, "vae": guider}), 3.0)


def test_every_name_of_the_scale_is_told(monkeypatch):
    def told(name):
        return scale_arguments(GenerationSpec(name, "", guidance=4.0), call_of(name))

    assert told("QwenImage21Pipeline")["true_cfg_scale"] == 4.0
    assert told("HunyuanImagePipeline")["distilled_guidance_scale"] == 4.0
    assert "true_cfg_scale" not in told("FluxPipeline")


@pytest.mark.parametrize("name", ["WanPipeline", "StableDiffusion3Pipeline"])
def test_the_clean_prediction_is_that_of_the_scheduler(spec_of, monkeypatch, name):
    """Wan has a scheduler of diffusion, UniPC, that is set to flow matching."""
    adapter = PipelineAdapter(spec_of(name, guidance=3.0, steps=4), 0)
    assert_clean_predictions(adapter, monkeypatch)


def test_a_scheduler_with_turned_times_is_honoured(spec_of, monkeypatch):
    """Mochi is told 0 at pure noise, and its velocity points to the data."""
    assert_clean_predictions(PipelineAdapter(spec_of("MochiPipeline", guidance=3.0, steps=4), 0), monkeypatch)


def test_a_network_with_turned_times_is_honoured(monkeypatch):
    plain = {"cfg_normalization": False}
    assert_clean_predictions(unencoded_adapter(monkeypatch, "Lumina2Pipeline", steps=4, arguments=plain), monkeypatch)


@pytest.mark.parametrize("name", ["MochiPipeline", "Lumina2Pipeline"])
def test_the_alignment_of_a_turned_network_is_read_at_a_late_time(spec_of, monkeypatch, name):
    own = name != "MochiPipeline"
    adapter = unencoded_adapter(monkeypatch, name) if own else PipelineAdapter(spec_of(name, guidance=3.0), 0)
    told = []
    adapter.denoiser.register_forward_pre_hook(lambda module, given, named: told.append(named["timestep"]), with_kwargs=True)
    found = {quantity for *_, quantity, _ in probe_rows(adapter, REQUESTS[:1], 3.0, ["alignment"], False)}
    assert {"stability", "one_step", "alignment"} <= found
    assert max(float(time.max()) for time in told) <= (1 if own else 1000)


def test_every_pipeline_that_turns_the_velocity_is_known():
    """If this fails after an update of diffusers: add the network to SENSES."""
    turning = {}
    for file in sorted((Path(diffusers.__file__).parent / "pipelines").rglob("pipeline_*.py")):
        text = file.read_text()
        if re.search(r"\n +(\w+) = -\1\n|scheduler\.step\(-", text):
            turning |= dict.fromkeys(re.findall(r"\n        transformer: (\w+)", text), file.name)
    assert len(turning) > 4
    assert set(turning) == {name for name in SENSES if hasattr(diffusers, name)}  # an older version lacks some


def test_all_that_needs_the_time_is_left_out_where_it_is_not_known():
    video, scheduler = torch.randn(1, 4, 3, 2, 2), diffusers.FlowMatchEulerDiscreteScheduler()
    module = torch.nn.Identity()
    for named, known in (({"timestep": torch.tensor(500.0)}, True), ({"time": torch.tensor(500.0)}, False)):
        branches = by_frame(module, (), {"hidden_states": video} | named, video, video, -video)
        found = first_step_reducer(scheduler, 3.0)(branches)
        assert ("one_step" in found, "content" in found) == (known, True)
        assert (content_stability(scheduler)(branches._replace(before=branches)) is not None) == known


def assert_clean_predictions(adapter, monkeypatch):
    """The clean samples behind stability and the one-step score are where the scheduler's straight line ends."""
    scheduler, passes, clean = adapter.pipeline.scheduler, [], []
    path, step = known_path(scheduler, "stability"), scheduler.step

    def seen(branches):
        passes.append(branches)
        return guidance_magnitudes(branches)

    def keep(output, time, latents, *given, **named):
        place = scheduler.index_for_timestep(time)
        clean.append(latents + (scheduler.sigmas[-1] - scheduler.sigmas[place]) * output)
        return step(output, time, latents, *given, **named)

    monkeypatch.setattr(scheduler, "step", keep)
    monkeypatch.setattr("vidmem._models.generation.adapter.guidance_magnitudes", seen)
    generate(None, REQUESTS[:1], adapter)
    assert len(passes) == len(clean) == 4
    for branches, expected in zip(passes, clean):
        guided = branches.unconditional + 3.0 * (branches.conditional - branches.unconditional)
        found = clean_prediction(own_path(path, branches), branches._replace(conditional=guided))
        assert torch.allclose(found.flatten().sort().values, expected.flatten().sort().values, atol=0.02)


def test_the_probe_of_wan_has_what_the_guard_prefers(spec_of):
    adapter = PipelineAdapter(spec_of("WanPipeline", guidance=3.0), 0)
    found = {quantity for *_, quantity, _ in probe_rows(adapter, REQUESTS[:1], 3.0, ["alignment"], False)}
    assert {"stability", "motion_stability", "one_step", "alignment"} <= found

"""Flux 2, Qwen-Image, LTX-2 and Cosmos on small random checkpoints, against the calls that their model cards show."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import diffusers
import numpy as np
import pytest
import torch
from PIL import Image

from cosmos_pipelines import UNSAFE, stand_in_guardrail
from published_pipelines import GREY_LEVELS, STEPS, apart, requests_for
from recent_specs import ROUNDING, decoded_latents, distance, recent_spec, save_lora
from refusals import refused
from sampling import samples_of
from vidmem._base.seeding import torch_stream
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation.limits import cut_prompt
from vidmem._models.generation.output import as_frames
from vidmem._models.loading import check_tokenizers

DOCUMENTED = {  # the arguments for guidance 3 at 24 Hz, and whether guidance is recorded
    "FluxPipeline": ({"guidance_scale": 3.0}, False),
    "Flux2Pipeline": ({"guidance_scale": 3.0}, False),
    "Flux2KleinPipeline": ({"guidance_scale": 3.0}, True),
    "QwenImagePipeline": ({"true_cfg_scale": 3.0, "negative_prompt": " "}, True),
    "LTX2Pipeline": ({"guidance_scale": 3.0, "frame_rate": 24}, True),
    "CosmosTextToWorldPipeline": ({"guidance_scale": 2.0, "fps": 24}, True),
    "Cosmos2TextToImagePipeline": ({"guidance_scale": 2.0}, True),
    "Cosmos2VideoToWorldPipeline": ({"guidance_scale": 2.0, "fps": 24}, True),
    "Cosmos2_5_PredictBasePipeline": ({"guidance_scale": 2.0}, True),
    "Cosmos3OmniPipeline": ({"guidance_scale": 3.0, "fps": 24}, False),
}


@pytest.fixture
def adapter_for(saved, monkeypatch):
    stand_in_guardrail(monkeypatch)
    return lambda name, **changes: PipelineAdapter(recent_spec(name, saved(name), **changes), 0)


def by_diffusers(pipeline, spec, request):
    """The frames of one request by a plain call, in grey levels."""
    call = {"height": spec.size[0], "width": spec.size[1], "num_inference_steps": STEPS, **DOCUMENTED[spec.pipeline][0]}
    call |= {"num_frames": spec.frames} if spec.frames > 1 else {}
    call |= {"image": Image.fromarray(request.first_frame)} if spec.first_frame else {}
    made = pipeline(
        prompt=request.prompt, generator=torch_stream(0, request.prompt_id, request.sample), output_type="np", **call
    )
    return np.round(np.clip(made[0], 0, 1) * 255).reshape(spec.frames, *spec.size, 3)


@pytest.mark.parametrize("name", DOCUMENTED)
def test_each_sample_of_a_batch_is_that_of_the_documented_call(adapter_for, name):
    adapter = adapter_for(name)
    requests = [replace(one, first_frame=one.first_frame[:32, :32]) for one in requests_for(name, 2)]
    pipeline = getattr(diffusers, name).from_pretrained(adapter.spec.path)
    latents, documented = decoded_latents(adapter.pipeline), decoded_latents(pipeline)
    samples = samples_of(adapter, requests)
    for sample in samples:
        assert (sample.status, sample.reason) == ("ok", "")
        assert np.abs(sample.frames - by_diffusers(pipeline, adapter.spec, sample.request)).max() <= GREY_LEVELS
        assert len(sample.guidance) == STEPS * DOCUMENTED[name][1]
    assert apart(*samples) > 10 * GREY_LEVELS
    assert distance(latents, documented) < ROUNDING
    adapter.spec = replace(adapter.spec, guidance=4.0)
    samples_of(adapter, requests[:1])
    assert distance(latents[2:], documented[:1]) > ROUNDING


@pytest.mark.parametrize("name", ["Flux2KleinPipeline", "QwenImagePipeline", "LTX2Pipeline", "Cosmos2_5_PredictBasePipeline"])
def test_an_adapter_acts_as_in_diffusers(adapter_for, name, tmp_path):
    plain, (request,) = adapter_for(name), requests_for(name, 1)
    lora = save_lora(plain.denoiser, tmp_path / "mine.safetensors")
    (before,), (after,) = (samples_of(one, [request]) for one in (plain, adapter_for(name, adapters=[lora])))
    plain.pipeline.load_lora_weights(tmp_path, weight_name="mine.safetensors", adapter_name="mine")
    plain.pipeline.set_adapters(["mine"], [lora["scale"]])
    assert np.abs(after.frames - by_diffusers(plain.pipeline, plain.spec, request)).max() <= GREY_LEVELS
    assert apart(before, after) > 2 * GREY_LEVELS


def test_the_perturbed_passes_of_ltx_2_are_not_taken_for_guidance(adapter_for):
    adapter, predictions = adapter_for("LTX2Pipeline", arguments={"stg_scale": 1.0, "modality_scale": 3.0}), []
    adapter.denoiser.register_forward_hook(lambda module, given, output: predictions.append(output[0]))
    (sample,) = samples_of(adapter, requests_for("LTX2Pipeline", 1))
    assert [len(made) for made in predictions] == [2, 1, 1] * STEPS
    by_hand = [(both[1] - both[0]).reshape(2, -1).norm(dim=1).numpy() for both in predictions[::3]]
    assert np.stack([step["content"] for step in sample.guidance]) == pytest.approx(np.stack(by_hand), rel=1e-4)


def test_qwen_image_is_guided_as_configured(adapter_for):
    adapter, requests = adapter_for("QwenImagePipeline"), requests_for("QwenImagePipeline", 1)

    def told(**changes):
        adapter.spec = replace(recent_spec("QwenImagePipeline", ""), **changes)
        return [adapter.arguments(requests).get(name) for name in ("true_cfg_scale", "guidance_scale", "negative_prompt")]

    assert told(guidance=1.0) == [1.0, None, None]
    assert told(negative_prompt="blurred") == [3.0, None, ["blurred"]]
    assert told(guidance=1.0, arguments={"true_cfg_scale": 5.0}) == [5.0, None, [" "]]


@pytest.mark.parametrize("name", ["Cosmos2_5_PredictBasePipeline", "Cosmos3OmniPipeline"])
def test_the_safety_checker_of_cosmos_sees_every_prompt_and_every_sample(adapter_for, name):
    adapter = adapter_for(name)
    allowed, blocked = samples_of(adapter, [Request("a", "a wall", 0), Request("b", f"a {UNSAFE} wall", 0)])
    assert (allowed.status, blocked.status, adapter.pipeline.safety_checker.videos) == ("ok", "failed", 1)
    assert "Guardrail detected unsafe text" in blocked.reason


@pytest.mark.skipif(diffusers.utils.is_cosmos_guardrail_available(), reason="the package is installed")
def test_cosmos_is_not_loaded_without_its_safety_checker(saved):
    name = "Cosmos2TextToImagePipeline"
    refused(lambda: PipelineAdapter(recent_spec(name, saved(name)), 0), "cosmos_guardrail")


def test_a_size_that_flux_2_would_round_is_refused(adapter_for):
    refused(lambda: adapter_for("Flux2KleinPipeline", size=(40, 32)), "multiples of 16")


def test_the_tokenizer_within_a_processor_is_checked_and_counted(adapter_for):
    adapter = adapter_for("Flux2Pipeline")
    vars(adapter.pipeline)["tokenizer"] = SimpleNamespace(tokenizer=adapter.pipeline.tokenizer, image_processor=None)
    check_tokenizers(adapter.pipeline, "")
    assert cut_prompt(adapter.pipeline, adapter.spec, "a" * 600) == "tokenizer took 512 of 600 tokens"


@pytest.mark.parametrize("name", ["video", "videos"])
def test_an_output_is_a_batch_of_videos_or_a_single_one(name):
    clips = np.random.default_rng(0).integers(0, 256, (2, 3, 4, 5, 3), np.uint8)
    images = [[Image.fromarray(frame) for frame in clip] for clip in clips]
    for batch in (clips, images, torch.from_numpy(clips / 255)):
        assert as_frames(SimpleNamespace(**{name: batch})) == pytest.approx(clips / 255)
        assert as_frames(SimpleNamespace(**{name: batch[0]})) == pytest.approx(clips[:1] / 255)
    refused(lambda: as_frames(SimpleNamespace(**{name: torch.zeros(1, 16, 2, 4, 4)})), "latents")

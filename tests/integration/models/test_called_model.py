"""Our call of a denoiser is the pipeline's own, and so is our sample from a given noise, for every family of models."""

from __future__ import annotations

import copy
from contextlib import ExitStack
from dataclasses import replace
from functools import cache
from types import SimpleNamespace

import diffusers
import numpy as np
import pytest
import torch

import checkpoints
import cosmos_pipelines
import image_to_video
import recent_pipelines
import unencoded_pipelines
from inverted_cases import describe
from modular_folders import CLASSIC_OF
from refusals import refused
from sweeps import slow_except
from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._invmm.method.engine import Inverter, Target
from vidmem._invmm.method.pipeline_sampler import deterministic_scheduler, pipeline_samples
from vidmem._invmm.method.plans import plan_of
from vidmem._invmm.method.sampling import sample
from vidmem._models.denoising.latent_layout import origins_of, probes
from vidmem._models.fitting.model_sizes import check_invertible
from vidmem._models.generation.adapter import find_denoisers
from vidmem._models.generation.denoiser_calls import DenoiserCall, denoiser_input, denoiser_output
from vidmem._models.generation.output import as_frames
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.loading import load_pipeline
from vidmem._models.signatures import starts_from_image
from vidmem._tools.collection.orientation import upright_evidence

SHAPES = checkpoints.SHAPES | recent_pipelines.SHAPES | image_to_video.SHAPES
NAMED = ["StableDiffusionXLPipeline", "FluxPipeline", "Flux2Pipeline", "QwenImagePipeline", "WanPipeline", "CogVideoXPipeline",
         "LTXPipeline", "HunyuanVideoPipeline", *image_to_video.VARIANTS, *image_to_video.BUILDERS]  # fmt: skip
SERVED = list(dict.fromkeys([*NAMED, *checkpoints.SHAPES, "Flux2KleinPipeline", "Cosmos2_5_PredictBasePipeline"]))
ONE_OF_A_KIND = ["StableDiffusionXLPipeline", "FluxPipeline", "WanPipeline", "LTXImageToVideoPipeline"]
STEPS, GUIDANCE, PROMPT = 3, 2.5, "two cats on a wall"


def built(name):
    if name in image_to_video.SHAPES:
        return image_to_video.build(name)
    torch.manual_seed(0)
    pipeline = (checkpoints.BUILDERS | recent_pipelines.BUILDERS)[name]()
    for part in pipeline.components.values():
        if isinstance(part, torch.nn.Module):
            part.eval()
    if name in cosmos_pipelines.BUILDERS:
        pipeline.register_modules(safety_checker=cosmos_pipelines.Guardrail())
    vae = getattr(pipeline, "vae", None)
    if isinstance(vae, diffusers.AutoencoderKLLTXVideo):  # they are 0 and 1 as built
        vae.latents_mean.normal_(), vae.latents_std.uniform_(0.5, 2)
    pipeline.set_progress_bar_config(disable=True)
    return pipeline


def model_for(pipeline, name, **settings):
    frames, size = SHAPES[name]
    given = {"first_frame": "target"} if name in image_to_video.BUILDERS else {}
    if name.startswith(("Wan", "FluxPipeline", "Flux2Klein")):  # else they pad each prompt to 512 tokens
        given["arguments"] = {"max_sequence_length": 48}
    return InvertibleModel(pipeline, size, frames, **{"guidance": GUIDANCE, "steps": STEPS} | given | settings)


@cache
def model_of(name):
    return model_for(built(name), name)


def clips_for(model, count=1):
    return np.random.default_rng(0).integers(0, 256, (count, model.frames, *model.size, 3), dtype=np.uint8)


def request_of(model):
    return model.request(PROMPT * model.prompted, clips_for(model)[0, : model.given_frames])


@cache
def generation_of(name):
    """A plain call of the pipeline: the first call of the denoiser at each step, what it decoded, and its sample."""
    model, calls, decoded = model_of(name), [], []
    pipeline, own = model.pipeline, model.pipeline.scheduler

    def keep(network, given, named, output):
        calls.append(DenoiserCall(given, named, denoiser_input(given, named).clone(), denoiser_output(output).clone()))

    with ExitStack() as stack, pytest.MonkeyPatch.context() as patch:
        for network in find_denoisers(pipeline):
            stack.enter_context(network.register_forward_hook(keep, with_kwargs=True))
        if model.autoencoder is not None:
            decode = model.autoencoder.decode
            patch.setattr(model.autoencoder, "decode", lambda z, *a, **k: decoded.append(z.clone()) or decode(z, *a, **k))
        pipeline.scheduler = deterministic_scheduler(model)
        frames = as_frames(pipeline(**model.adapter.arguments([request_of(model)])))
        pipeline.scheduler = own
    steps = [call for before, call in zip([None, *calls], calls) if not (before and torch.equal(before.latents, call.latents))]
    return steps, decoded, np.round(frames * 255)


def conditional(model, tensor):
    """The generated latents of the conditional branch, which comes last where both share a call."""
    return model.observed.layout.generated(tensor[-1:]).float()


@pytest.mark.parametrize("name", slow_except(SERVED, *ONE_OF_A_KIND))
def test_our_denoiser_is_the_pipelines_at_every_step(name):
    model = model_of(name)
    request = request_of(model)
    told = model.embed([request.prompt] * 2, [clips_for(model)[0, : model.given_frames]] * 2)
    calls = generation_of(name)[0]
    assert len(calls) >= STEPS
    for pair in zip(calls, calls[1:]):  # two steps in one batch, each with its own time and perhaps its own expert
        noisy = torch.cat([conditional(model, call.latents) for call in pair])
        times = torch.stack([torch.as_tensor(call.time).max() for call in pair])
        with torch.no_grad():
            ours = model.predict(noisy, times, told)
        torch.testing.assert_close(
            ours, torch.cat([conditional(model, call.prediction) for call in pair]), atol=2e-4, rtol=1e-3
        )


@pytest.mark.parametrize("name", slow_except(SERVED, *ONE_OF_A_KIND))
def test_our_sample_from_a_given_noise_is_the_pipelines(name):
    model = model_of(name)
    calls, _, theirs = generation_of(name)
    noise, request = conditional(model, calls[0].latents), request_of(model)
    if not model.given_frames:  # else the generator also samples the posterior of the given frame
        request = replace(request, sample=1)  # so that the noise cannot come from the seed
    ours = pipeline_samples(model, torch.cat([noise, -noise]), [request] * 2, [GUIDANCE] * 2, STEPS)
    assert np.abs(ours[0] - theirs[0]).max() <= 1
    assert np.abs(ours[1] - theirs[0]).max() > 1


@pytest.mark.parametrize("name", [name for name in SERVED if name != "DDPMPipeline"])
def test_latents_are_encoded_as_the_pipeline_decodes_them(name, monkeypatch):
    """If the scheduler ends at our latents of a clip, the decoder gets what the encoder made of it."""
    model = model_of(name)
    clip, layout = clips_for(model)[0], model.observed.layout
    clean, codes = model.encode(clip)[None], model._codes(clip)
    (network, *others), decoded = find_denoisers(model.pipeline), []

    def answer(network, given, named, output):
        prediction = torch.zeros_like(denoiser_output(output)[-1:])
        layout.generated(prediction).copy_(clean)
        return (prediction,) if isinstance(output, tuple) else type(output)(prediction)

    decode = model.autoencoder.decode
    monkeypatch.setattr(model.autoencoder, "decode", lambda z, *a, **k: decoded.append(z.clone()) or decode(z, *a, **k))
    with ExitStack() as stack, model.guided(1.0, 2) as adapter:
        for one in (network, *others):
            stack.enter_context(one.register_forward_hook(answer, with_kwargs=True))
        last = type("Last", (tuple,), {"prev_sample": property(lambda self: self[0])})
        monkeypatch.setitem(vars(model.pipeline.scheduler), "step", lambda output, *a, **k: last([output, output]))
        model.pipeline(**adapter.arguments([request_of(model)]))
    is_generated = layout.decoder.scale != 0
    assert is_generated.all() == (name not in ("LTXImageToVideoPipeline", "WanImageToVideoPipeline-5B"))
    torch.testing.assert_close(torch.cat(decoded)[is_generated], codes[is_generated], atol=1e-4, rtol=1e-4)


@pytest.mark.parametrize("name", slow_except(NAMED, *ONE_OF_A_KIND))
def test_an_inversion_moves_the_noise_and_dataset_inference_has_evidence(name):
    model = model_of(name)
    changes = {"steps": 2, "check_every": 2, "batch": 2, "samples": 1, "sampler_steps": 2, "prior_check": False}
    plan = plan_of("general", "caption" if model.prompted else "none", changes)
    clips = clips_for(model, 2)
    captions = ["a wall", PROMPT] if model.prompted else ["", ""]
    results = Inverter(model, plan, describe, 0).run([Target(str(n), clips[n], captions[n]) for n in range(2)])
    assert [(result.status, result.mean.shape) for result in results] == [("not_replicated", model.shape)] * 2
    assert all(np.isfinite(result.mean).all() and np.abs(result.mean).mean() > 0.02 for result in results)
    assert np.isfinite(upright_evidence(model, clips[:1], captions[:1])).all()


@pytest.mark.parametrize("name", ["StableDiffusionXLPipeline", "HunyuanVideoPipeline", "WanPipeline", "FluxPipeline"])
def test_a_named_sampler_is_the_pipelines_with_that_scheduler(name):
    pipeline = built(name)
    kind = "DDIMScheduler" if name == "StableDiffusionXLPipeline" else type(pipeline.scheduler).__name__
    model = model_for(pipeline, name, guidance=1.0)
    pipeline.scheduler = model.other_scheduler(getattr(diffusers, kind))
    steps = 4 if name in ("StableDiffusionXLPipeline", "WanPipeline") else 1  # the others space steps in their own way
    starts, told = torch.randn(2, *model.shape, generator=torch.Generator().manual_seed(0)), model.embed([PROMPT] * 2)
    ours = sample(model, starts, told, model.embed([""]), torch.ones(2), kind, steps)
    theirs = pipeline_samples(model, starts, [request_of(model)] * 2, [1.0] * 2, steps)
    assert np.abs(ours.astype(int) - theirs).max() <= 1


@pytest.mark.parametrize("name", ["FluxPipeline", "LTXPipeline", "WanPipeline", "HunyuanVideoPipeline"])
def test_noise_levels_have_the_shift_of_the_pipeline(name):
    """The middle of two steps lies at the median of the levels that an inversion draws."""
    pipeline = built(name)
    pipeline.scheduler = type(pipeline.scheduler).from_config(pipeline.scheduler.config, shift_terminal=None)
    model = model_for(pipeline, name, steps=2)
    pipeline(**model.adapter.arguments([request_of(model)]))
    assert float(model.path.quantile(torch.tensor(0.5))) == pytest.approx(float(pipeline.scheduler.sigmas[1]), abs=2e-3)


def test_the_layout_is_exact_in_half_precision():
    pipeline = built("WanPipeline").to(torch.bfloat16)
    half, full = (model.observed.layout for model in (model_for(pipeline, "WanPipeline"), model_of("WanPipeline")))
    assert torch.equal(half.code_position, full.code_position)
    torch.testing.assert_close(half.decoder.scale, full.decoder.scale, atol=0, rtol=0.02)


@pytest.mark.parametrize("seed", range(3))
def test_positions_are_read_through_bfloat16(seed):
    stream, count = torch.Generator().manual_seed(seed), 300_000
    order = torch.randperm(count, generator=stream)
    scale, offset = torch.rand(count, generator=stream) * 7 + 0.1, torch.randn(count, generator=stream).clamp(-2, 2)
    answers = [probe(torch.Size([count])).bfloat16()[order] * scale.bfloat16() + offset.bfloat16() for probe in probes(count)]
    assert torch.equal(origins_of(answers).position, order)


def test_a_reversed_velocity_and_time_are_served():
    model = InvertibleModel(unencoded_pipelines.lumina2(), (32, 32), guidance=2.0)
    assert model.path.sense.to_data
    assert (model.observed.layout.decoder.scale > 0).all()
    starts, told = torch.randn(1, *model.shape, generator=torch.Generator().manual_seed(0)), model.embed([""])
    ours = sample(model, starts, told, told, torch.ones(1), "FlowMatchEulerDiscreteScheduler", 1)
    assert np.abs(ours.astype(int) - pipeline_samples(model, starts, [model.request("", None)], [1.0], 1)).max() <= 1


def test_too_many_latents_for_the_memory_are_decoded_in_parts_and_without_tiles():
    model = model_for(built("StableDiffusionPipeline"), "StableDiffusionPipeline")
    latents = torch.randn(5, *model.shape, generator=torch.Generator().manual_seed(0))
    expected = np.concatenate([model.decode(part) for part in latents.split(2)])

    def full(decoder, given):
        if len(given[0]) > 2:
            raise torch.OutOfMemoryError("CUDA out of memory")

    model.autoencoder.decoder.register_forward_pre_hook(full)
    np.testing.assert_array_equal(model.decode(latents), expected)
    assert not model.uses_tiling


def test_an_autoencoder_that_runs_out_of_memory_goes_on_in_tiles():
    model = model_for(built("StableDiffusionPipeline"), "StableDiffusionPipeline")

    def full(decoder, given):
        if not model.autoencoder.use_tiling:
            raise torch.OutOfMemoryError("CUDA out of memory")

    model.autoencoder.decoder.register_forward_pre_hook(full)
    made = pipeline_samples(model, torch.ones(2, *model.shape), [request_of(model)] * 2, [1.0] * 2, 2)
    assert (len(made), model.uses_tiling, model.autoencoder.use_tiling) == (2, True, False)


@pytest.mark.parametrize("form", ["parts", "parts of video", "image to image", "compiled"])
def test_what_releases_inverted_through_its_parts_is_still_inverted(form):
    name = "TextToVideoSDPipeline" if form == "parts of video" else "StableDiffusionPipeline"
    plain, parts = model_of(name), model_of(name).pipeline.components
    if form == "image to image":
        other = diffusers.StableDiffusionImg2ImgPipeline(**parts, requires_safety_checker=False)
    elif form == "compiled":
        other = diffusers.StableDiffusionPipeline(**parts, requires_safety_checker=False)
        other.unet = torch.compile(other.unet, backend="eager")
    else:
        other = SimpleNamespace(components=parts, **parts)
    with torch.compiler.set_stance("force_eager"), torch.no_grad():
        found = [
            model.predict(model.encode(clips_for(plain)[0])[None], torch.tensor([500]), model.embed([PROMPT]))
            for model in (plain, model_for(other, name))
        ]
    torch.testing.assert_close(*found)


def test_the_pipeline_is_left_as_it_was():
    pipeline = built("CogVideoXPipeline-1.5")
    pipeline.set_progress_bar_config(desc="mine")
    scheduler, before = pipeline.scheduler, copy.deepcopy(vars(pipeline.scheduler))
    model = model_for(pipeline, "CogVideoXPipeline-1.5")
    assert model.observed.is_stochastic
    pipeline_samples(model, torch.zeros(1, *model.shape), [request_of(model)], [2.0], 2)
    assert (pipeline.scheduler is scheduler, pipeline._progress_bar_config) == (True, {"desc": "mine"})
    assert (vars(scheduler).keys(), len(scheduler.timesteps)) == (before.keys(), len(before["timesteps"]))
    assert not {"forward", "decode"} & {*vars(pipeline.transformer), *vars(pipeline.vae)}


@pytest.mark.parametrize("name", ["WanImageToVideoPipeline", "LTXImageToVideoPipeline"])
def test_a_clip_upside_down_starts_from_its_own_first_frame(name):
    """Then turning the clip only swaps the two views, which negates the evidence."""
    model = model_of(name)
    clips = clips_for(model)
    evidence, of_turned = (upright_evidence(model, view, [PROMPT]) for view in (clips, clips[:, :, ::-1]))
    assert (abs(evidence[0]) > 1e-4, of_turned) == (True, pytest.approx(-evidence, abs=1e-6))


@pytest.mark.parametrize("name", ["WanModularPipeline", "QwenImageModularPipeline", "StableDiffusionXLModularPipeline"])
def test_a_modular_pipeline_is_called_as_the_classic_one(name, saved):
    found = []
    for form in (name, CLASSIC_OF[name]):
        model = model_for(load_pipeline(GenerationSpec(form, str(saved(form)))), CLASSIC_OF[name])
        clean = model.encode(clips_for(model)[0])[None]
        with torch.no_grad():
            output = model.predict(
                clean, model.path.network_time(model.path.times_at(torch.tensor([0.5]))), model.embed([PROMPT])
            )
        found.append((output, pipeline_samples(model, output, [request_of(model)], [GUIDANCE], STEPS).astype(int)))
    torch.testing.assert_close(found[0][0], found[1][0], atol=1e-4, rtol=1e-3)
    assert np.abs(found[0][1] - found[1][1]).max() <= 1


def test_prompts_of_several_lengths_do_not_share_a_batch():
    assert [model_of(name).mixes_prompts for name in ("QwenImagePipeline", "WanPipeline")] == [False, True]
    refused(lambda: model_of("QwenImagePipeline").embed(["a", PROMPT]), "prompts of one length")


def wan_changed_by(hook):
    pipeline = built("WanPipeline")
    pipeline.transformer.register_forward_pre_hook(hook, with_kwargs=True)
    return pipeline


def with_negated_velocity():
    pipeline = built("WanPipeline")
    pipeline.transformer.register_forward_hook(lambda network, given, output: (-output[0],))
    return pipeline


def with_noise_in_the_prompt(network, given, named):
    return given, named | {"encoder_hidden_states": named["encoder_hidden_states"] + named["timestep"][0]}


def with_half_the_time(network, given, named):
    return given, named | {"timestep": named["timestep"] / 2}


UNSERVED = {
    "sound": (lambda: built("LTX2Pipeline"), "LTX2Pipeline", "denoises sound"),
    "lists": (unencoded_pipelines.z_image, "FluxPipeline", "a list or a packed sequence"),
    "another velocity": (with_negated_velocity, "WanPipeline", "another use of the prediction"),
    "a changing prompt": (lambda: wan_changed_by(with_noise_in_the_prompt), "WanPipeline", "hidden_states, which changes"),
    "another time": (lambda: wan_changed_by(with_half_the_time), "WanPipeline", "told the scheduler's timestep"),
}


@pytest.mark.parametrize("kind", UNSERVED)
def test_what_cannot_be_served_is_refused_with_the_reason(kind):
    build, shaped_as, reason = UNSERVED[kind]
    refused(lambda: model_for(build(), shaped_as), reason)


@pytest.mark.parametrize("name", [*checkpoints.SHAPES, *recent_pipelines.SHAPES])
def test_the_saved_files_refuse_just_what_the_loaded_model_would(saved, name):
    """So a workflow refuses before its first job."""
    if name in SERVED:
        check_invertible("inversions.mine", saved(name))
        return
    refused(lambda: check_invertible("inversions.mine", saved(name)), "inversions.mine")
    given = {"first_frame": "target"} if starts_from_image(name) else {}
    refused(lambda: model_for(built(name), name, **given), "Expected")


def test_a_pipeline_that_edits_a_video_is_refused():
    parts = {name: part for name, part in built("WanPipeline").components.items() if name != "transformer_2"}
    pipeline = diffusers.WanVideoToVideoPipeline(**parts)
    refused(lambda: model_for(pipeline, "WanPipeline", first_frame="target", given_frames=5), "starts from pure noise")

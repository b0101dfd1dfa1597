"""The first run on a GPU: offload, memory that runs out, and how a run is laid out. The GPU is pretended."""

import copy
import math
from types import SimpleNamespace

import numpy as np
import pytest
import torch
from PIL import Image

import checkpoints
from refusals import refused
from sampling import samples_of
from vidmem._models.denoising.called_model import CalledModel
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation.trial import trial_text, tried
from vidmem._models.generation_spec import GenerationSpec
from vidmem._tools.collection.orientation import upright_evidence
from vidmem._tools.watch import Watch
from vidmem._workflow.sizing import gpus as gpus_module
from vidmem._workflow.snakemake_internals.patches.slurm_gpu_models import with_hyphens

SD = "StableDiffusionPipeline"


def adapter_of(folder, name, device="cpu", **keys):
    return PipelineAdapter(GenerationSpec(name, str(folder), **{"steps": 2, "frames": 5, "size": (32, 32)} | keys), 0, device)


@pytest.mark.parametrize(("name", "frames", "arguments"), [(SD, 1, {}), ("WanPipeline", 5, {"max_sequence_length": 16})])
def test_an_offloaded_model_is_asked_as_any_other(saved, request, stream, name, frames, arguments):
    clips = stream.integers(0, 256, (1, frames, 32, 32, 3), np.uint8)

    def evidence(device, offload):
        made = adapter_of(saved(name), name, device, offload=offload, guidance=1.0, frames=frames, arguments=arguments)
        return upright_evidence(CalledModel(made), clips, ["a ball"])

    expected, cuda = evidence("cpu", "none"), request.getfixturevalue("cuda")
    for offload in ("model", "sequential"):
        np.testing.assert_allclose(evidence(cuda, offload), expected, rtol=1e-4, err_msg=offload)


def test_each_expert_is_asked_at_its_own_noise(tmp_path):
    wan = checkpoints.wan()
    other = copy.deepcopy(wan.transformer)
    other.proj_out.weight.data.zero_(), other.proj_out.bias.data.zero_()
    type(wan)(**wan.components | {"transformer_2": other}, boundary_ratio=0.875).save_pretrained(tmp_path)
    model = CalledModel(adapter_of(tmp_path, "WanPipeline", guidance=1.0))
    noisy, told = torch.randn(2, *model.shape), model.embed(["a", "b"])
    assert model.predict(noisy, torch.tensor([900.0, 800.0]), told).flatten(1).any(1).tolist() == [True, False]


def fail_above(monkeypatch, network, most):
    """Let a network run out of memory with more than `most` samples; returns the sizes that it was given."""
    sizes, forward = [], network.forward

    def failing(values, *given, **named):
        sizes.append(len(values))
        if len(values) > most:
            raise torch.OutOfMemoryError("CUDA out of memory")
        return forward(values, *given, **named)

    monkeypatch.setattr(network, "forward", failing)
    return sizes


def test_a_run_stops_at_the_first_sample_that_the_autoencoder_cannot_decode(saved, monkeypatch):
    made, freed = adapter_of(saved(SD), SD, batch=2), []
    sizes = fail_above(monkeypatch, made.pipeline.vae.decoder, 0)
    monkeypatch.setattr(made.pipeline, "maybe_free_model_hooks", lambda: freed.append(made.batch))
    refused(lambda: samples_of(made, [Request(str(number), "a", 0) for number in range(6)]), "autoencoder", "tiling: true")
    assert (sizes, freed) == ([2, 1], [2, 1])


@pytest.fixture
def watch(saved, tmp_path, weights, stream):
    for number in range(4):
        Image.fromarray(stream.integers(0, 256, (32, 32, 3), np.uint8)).save(tmp_path / f"{number}.png")
        (tmp_path / f"{number}.txt").write_text(f"ball {number}")
    pipeline, call = adapter_of(saved(SD), SD).pipeline, {"num_inference_steps": 1, "height": 32, "width": 32}
    return Watch(pipeline, tmp_path, every=1, stop_at=0, weights=weights / "sscd_int8", call=call)


def test_a_watch_makes_fewer_clips_at_once_if_memory_runs_out(watch, monkeypatch):
    whole = watch._generate()
    sizes = fail_above(monkeypatch, watch.pipeline.vae.decoder, 1)
    assert (watch._generate(), sizes) == (pytest.approx(whole, abs=1e-4), [4, 2, 1, 1, 1, 1])


def test_a_watch_decodes_in_the_format_of_the_autoencoder_and_reports_nan(watch):
    formats = []
    watch.pipeline.unet.to(torch.bfloat16)
    watch.pipeline.vae.decoder.register_forward_hook(lambda _, given, made: formats.append(made.dtype) or made * math.nan)
    with pytest.warns(UserWarning, match="4 of 4 samples have NaN"):
        logged = watch(1)
    assert (formats, math.isnan(logged["vidmem/replayed"]), watch.stop) == ([torch.float32], True, False)
    assert "NaN" in watch.last.reason


def test_a_trial_reports_time_and_memory_or_why_there_is_no_sample(saved):
    model = {"label": "m", "pipeline": SD, "path": str(saved(SD)), "steps": 20, "size": [32, 32], "unconditional": 0}
    model |= {"batch": 4, "offload": "none"}
    found = {"good": tried(model, 0, "cpu"), "bad": tried(model | {"arguments": {"clip_skip": 99}}, 0, "cpu")}
    assert (found["good"]["steps"], found["good"]["host_bytes"] > 10**8, found["good"]["sample_s"] > 0) == (2, True, True)
    assert "FAILED  bad: IndexError" in trial_text(found, "cpu")


def test_a_new_audit_takes_its_gpus_and_keeps_its_layout(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def laid_out(gpus, **keys):
        config = {"run": "r", "gpus": "all", **keys}
        return gpus_module.spread(config, lambda: gpus), config.get("descriptors", {}).get("preset")

    assert [laid_out(gpus) for gpus in (0, 1, 4)] == [(0, None), (1, "auto-288-gpu"), (4, "auto-288-gpu")]
    assert laid_out(4, descriptors={"preset": "sscd-160"}) == (4, "sscd-160")
    (tmp_path / "results/r/work/data").mkdir(parents=True)
    assert laid_out(4) == (0, None)
    (tmp_path / "results/r/work/sharding.json").write_text('{"gpus": 4}')
    assert laid_out(0) == laid_out(8) == (4, "auto-288-gpu")


@pytest.mark.parametrize(("keys", "told"), [
    ({}, ""), ({"method": "exact", "index": "PQ128x4"}, ""), ({"index": "IVF64,PQ128x4"}, "8 bits"),
    ({"index": "IVF64,PQ128"}, "96 bytes"), ({"index": "OPQ80_480,IVF64,PQ80"}, "64 or 96 bytes"),
    ({"parameters": "nprobe=4096"}, "nprobe=2048"), ({"candidates": 4096}, "2048 candidates"),
    ({"parameters": "nprobe=8,max_codes=900"}, "only search parameter"), ({"parameters": "nprobe=2048"}, ""),
    *(({"index": index}, "") for index in ("Flat", "IVF4k,Flat", "PCAR64,IVF8,SQ8", "IVF8,SQfp16", "RR64,IVF8,PQ16x8np")),
    *(({"index": index}, f"cannot move {index}") for index in (
        "PQ64", "OPQ64,PQ64", "SQ8", "SQfp16", "IVF8_HNSW32,PQ64", "IVF8,SQbf16", "IVF8,RQ4x8", "IVF8,RaBitQ",
        "L2norm,IVF8,Flat", "ITQ64,IVF8,Flat",
    )),
])  # fmt: skip
def test_what_faiss_cannot_search_on_a_gpu_is_named(keys, told):
    search = {"gpu": True, "method": "index", "index": "OPQ128_512,IVF64,PQ64", "parameters": "", "candidates": 100} | keys
    found = gpus_module.why_on_cpu(search, True)
    assert (told in found, bool(found)) == (True, bool(told))


def test_a_job_asks_for_the_memory_of_its_weights():
    path, known = max(gpus_module.PUBLISHED.items(), key=lambda one: sum(one[1].counts.values()))
    found = gpus_module.weights_mb({"path": path, "revision": "0" * 40, "variant": None, "dtype": "bfloat16"})
    assert 2 * sum(known.counts.values()) < found * 10**6 < 3 * sum(known.counts.values())


def test_a_gpu_model_may_have_a_hyphen():
    asked = [SimpleNamespace(resources={"gpu": 1, "gpu_model": model}) for model in ("a100-80gb", "a; rm")]
    assert [with_hyphens(lambda job: "checked by the plugin", job) for job in asked] == [
        " --gpus=a100-80gb:1",
        "checked by the plugin",
    ]

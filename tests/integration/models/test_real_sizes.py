"""The jobs of the shipped configurations fit their cards and the limits of the kernels. extract/test_raft.py has RAFT."""

import sys
from itertools import accumulate

import pytest
import torch

import checkpoints
from real_sizes.extraction import rehearse_descriptors, rehearse_search
from real_sizes.hollow_gpu import HollowGpu, with_hollow_weights
from real_sizes.jobs import rehearse_generation, rehearse_inversion
from real_sizes.pipelines import save_configurations
from real_sizes.shipped import descriptor_jobs, entries, usable_bytes
from vidmem._audit.search.exact_gpu import QUERY_ROWS, ROWS
from vidmem._models.activation_memory import decoding_bytes, denoising_bytes

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="hollow tensors need Linux's mmap")]
MODELS = entries("models")
INVERSIONS = entries("inversions")
MOST_EXCESS = 2.5
"""The formulas for activations may exceed the rehearsal by this factor."""


def assert_fits(gpu, name=""):
    assert gpu.kernels.beyond_limits() == []
    assert gpu.shortages == 0
    assert 0 < gpu.peak_bytes <= usable_bytes(name)


@pytest.mark.parametrize("name", MODELS)
def test_generation_fits(name):
    model, config = MODELS[name]
    assert_fits(rehearse_generation(model, config["detection"], usable_bytes(name)).gpu, name)


@pytest.mark.parametrize("name", INVERSIONS)
def test_inversion_fits(name):
    inversion, _ = INVERSIONS[name]
    assert_fits(rehearse_inversion(inversion, usable_bytes(name)).gpu, name)


@pytest.mark.parametrize(("preset", "batch"), [*descriptor_jobs(), ("sscd-288-gpu", 256)])
def test_descriptors_fit(preset, batch, weights):
    assert_fits(rehearse_descriptors(preset, batch, weights / "sscd_int8"))


@pytest.mark.parametrize("frames", [1, 16])
def test_a_block_of_the_search_fits(frames):
    assert_fits(rehearse_search([frames] * (QUERY_ROWS // frames), [frames] * (ROWS // frames)))


@pytest.mark.parametrize("name", MODELS)
@pytest.mark.parametrize("tiled", [False, True], ids=["without tiles", "float32 in tiles"])
def test_the_formulas_bound_the_activations_of_one_sample(name, tiled, tmp_path):
    model, config = MODELS[name]
    has_autoencoder = not model["unconditional"]
    dtype = "float32" if tiled else model["dtype"]
    gpu, pipeline, _ = rehearse_generation(model | {"batch": 1, "dtype": dtype, "vae": {"tiling": tiled and has_autoencoder}})
    save_configurations(pipeline, tmp_path)
    frames = 1 if config["corpora"][model["corpus"]]["frames"] == 1 else model["frames"]
    denoising = gpu.activation_bytes["unet"] + gpu.activation_bytes["transformer"]
    decoding = gpu.activation_bytes["vae"]
    assert denoising <= denoising_bytes(tmp_path, model["size"], frames, dtype) <= MOST_EXCESS * denoising
    assert decoding <= decoding_bytes(tmp_path, model["size"], frames, dtype, tiled) <= MOST_EXCESS * decoding


def test_the_rehearsal_finds_too_large_a_batch():
    model, _ = MODELS["paper-video/modelscope"]
    gpu, _, batch = rehearse_generation(model | {"batch": 32}, capacity_bytes=usable_bytes())
    assert (batch, gpu.shortages) == (8, 2)
    assert any("a batch of 65,536" in line for line in gpu.kernels.beyond_limits())  # temporal attention


@pytest.mark.parametrize("with_gradient", [False, True])
def test_the_hollow_gpu_counts_what_the_allocator_of_the_cpu_hands_out(with_gradient):
    network = checkpoints.ltx().transformer.transformer_blocks[0].requires_grad_(False)

    def work():
        with torch.inference_mode(not with_gradient):
            tokens = torch.zeros(64, 256, 32, requires_grad=with_gradient)
            output = network(tokens, torch.zeros(64, 8, 32), torch.zeros(64, 1, 6 * 32))
            if with_gradient:
                output.sum().backward()

    with torch.autograd.profiler.profile(profile_memory=True) as profile:
        work()
    events = sorted(profile.kineto_results.events(), key=lambda event: event.start_ns())
    allocated = max(accumulate(event.nbytes() for event in events if event.name() == "[memory]"))
    with_hollow_weights(network).requires_grad_(False)
    with HollowGpu() as gpu:
        work()
    assert gpu.peak_bytes == pytest.approx(allocated, rel=0.05)

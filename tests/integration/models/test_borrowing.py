"""Whatever happens inside watch or guard, the user's pipeline trains on as it would have."""

import contextlib
import copy

import numpy as np
import pytest
import torch
from diffusers import WanPipeline
from diffusers.hooks import apply_group_offloading
from PIL import Image

import checkpoints
from modular_folders import load_modular
from sweeps import slow_except
from vidmem._models.networks.precision import networks_of
from vidmem._tools.mitigation.adjustment import AdjustmentPlan
from vidmem._tools.mitigation.guard import Guard
from vidmem._tools.watch import Look, Watch
from vidmem._video_paper.detection.detectors import Detector

CALL = {"num_inference_steps": 1, "height": 32, "width": 32}


def offload(pipeline, how, request):
    """The device on which the pipeline then computes."""
    if how == "none":
        return "cpu"
    if how == "group":  # its hooks ask CUDA itself, so both devices are the CPU
        for network in networks_of(pipeline).values():
            apply_group_offloading(network, torch.device("cpu"), offload_type="leaf_level")
        return "cpu"
    getattr(pipeline, f"enable_{how}_cpu_offload")(device=(device := request.getfixturevalue("cuda")))
    return device


def in_training(how, request):
    """Stable Diffusion of which half the U-Net is trained, and a function that takes a step and returns the gradients."""
    torch.manual_seed(0)
    pipeline = checkpoints.stable_diffusion()
    for network in networks_of(pipeline).values():
        network.eval().requires_grad_(False)
    pipeline.unet.train().up_blocks.requires_grad_(True)
    pipeline.unet.mid_block.eval()
    device = offload(pipeline, how, request)

    def step():
        given = torch.ones(1, 4, 4, 4, device=device, requires_grad=True)
        loss = pipeline.unet(given, 5, torch.ones(1, 3, checkpoints.WIDTH, device=device)).sample.square().mean()
        trained = [] if how == "sequential" else [*pipeline.unet.up_blocks.parameters()]  # it keeps no weight between calls
        return [one.cpu() for one in torch.autograd.grad(loss, [given, *trained])]

    return pipeline, step


def state_of(pipeline):
    networks = networks_of(pipeline).values()
    weights = [value for network in networks for value in (*network.parameters(), *network.buffers())]
    modes = [part.training for network in networks for part in network.modules()]
    return [(one.requires_grad, one.is_inference(), one.device, one.dtype) for one in weights], modes, pipeline.scheduler


@pytest.fixture
def watch_of(tmp_path, stream):
    Image.fromarray(stream.integers(0, 256, (32, 32, 3), np.uint8)).save(tmp_path / "0.png")
    (tmp_path / "0.txt").write_text("a ball")

    def made(pipeline, **call):
        watch = Watch(pipeline, tmp_path, every=1, call=CALL | call)
        watch._found = lambda step, *_: Look(step, 0, 0, "", "", 0)  # the search needs no network of the pipeline
        return watch

    return made


@contextlib.contextmanager
def failing(layer, error):
    def fail(*_):
        raise error

    with layer.register_forward_hook(fail), pytest.raises(error):
        yield


@pytest.mark.parametrize(
    "end", slow_except(["returns", "in inference mode", ValueError, KeyboardInterrupt], "returns", KeyboardInterrupt)
)
@pytest.mark.parametrize("how", ["none", "model", "sequential", "group"])
def test_a_training_goes_on_after_a_look(watch_of, request, how, end):
    pipeline, step = in_training(how, request)
    expected, before = step(), state_of(pipeline)
    around = {"returns": contextlib.nullcontext(), "in inference mode": torch.inference_mode()}
    with around.get(end) or failing(pipeline.vae.decoder.mid_block, end):
        watch_of(pipeline)(1)
    assert state_of(pipeline) == before
    torch.testing.assert_close(step(), expected, rtol=0, atol=0)


def test_a_table_that_a_network_caches_during_a_look_can_enter_a_gradient(watch_of):
    pipeline, cache = checkpoints.wan(), []

    def scaled(layer, given, made):
        cache.extend([] if cache else [torch.full((1,), 2.0)])
        return made * cache[0]

    pipeline.transformer.proj_out.register_forward_hook(scaled)
    watch_of(pipeline, num_frames=5)(1)
    pipeline.transformer.proj_out(torch.ones(24)).sum().backward()
    assert pipeline.transformer.proj_out.bias.grad.unique().tolist() == [2]


def test_a_look_inside_autocast_leaves_no_weights_without_gradients_in_its_cache(watch_of, request):
    pipeline, step = in_training("none", request)
    with torch.autocast("cpu", torch.bfloat16):
        expected = step()
    with torch.autocast("cpu", torch.bfloat16):
        watch_of(pipeline)(1)
        torch.testing.assert_close(step(), expected, rtol=0, atol=0)


def test_an_autoencoder_that_was_upcast_when_the_call_broke_off_gets_its_format_back(watch_of):
    pipeline = checkpoints.stable_diffusion_xl()
    pipeline.vae.half()
    before = copy.deepcopy(pipeline.vae.state_dict())
    with failing(pipeline.vae.post_quant_conv, KeyboardInterrupt):
        watch_of(pipeline)(1)
    torch.testing.assert_close(pipeline.vae.state_dict(), before, rtol=0, atol=0)


@pytest.mark.parametrize("end", ["returns", KeyboardInterrupt])
@pytest.mark.parametrize("how", ["none", "model", "sequential", "group"])
def test_a_training_goes_on_after_a_mitigated_call(request, how, end):
    pipeline, step = in_training(how, request)
    before = state_of(pipeline)
    guard = Guard(pipeline, Detector("m", "content", np.zeros(100), 0.9), 0.01, "mitigate", AdjustmentPlan("content", 0.0, 1))
    with contextlib.nullcontext() if end == "returns" else failing(pipeline.vae.decoder.mid_block, end):
        assert guard("a ball", output_type="np", **CALL).flagged.all()
    assert state_of(pipeline) == before
    torch.testing.assert_close(step(), in_training(how, request)[1](), rtol=0, atol=0)


def test_a_server_in_inference_mode_gets_the_same_mitigation(request):
    pipeline = in_training("none", request)[0]
    guard = Guard(pipeline, Detector("m", "content", np.zeros(100), 0.9), 0.01, "mitigate", AdjustmentPlan("content", 0.0, 1))
    plain = guard("a ball", generator=torch.Generator().manual_seed(0), output_type="np", **CALL).output.images
    with torch.inference_mode():
        served = guard("a ball", generator=torch.Generator().manual_seed(0), output_type="np", **CALL).output.images
    assert np.array_equal(plain, served)


def test_a_modular_pipeline_is_watched_as_the_classic_one_and_stays_as_it_is(watch_of, saved):
    modular = load_modular(saved("WanModularPipeline"))
    before = type(modular), state_of(modular)
    samples = []
    for pipeline in (modular, WanPipeline.from_pretrained(saved("WanPipeline"))):
        watch = watch_of(pipeline, num_frames=5)
        watch._found = lambda step, clips, began: samples.append(clips) or Look(step, 0, 0, "", "", 0)
        watch(1)
    assert samples[0] == pytest.approx(samples[1], abs=1 / 255)
    assert (type(modular), state_of(modular)) == before


def test_a_look_uses_the_network_that_a_modular_pipeline_has_then(watch_of, saved):
    pipeline, calls = load_modular(saved("WanModularPipeline")), []
    watch, averaged = watch_of(pipeline, num_frames=5), copy.deepcopy(pipeline.transformer)
    averaged.register_forward_hook(lambda *_: calls.append(1))
    pipeline.update_components(transformer=averaged)
    watch(1)
    assert calls

"""The estimate of an inversion agrees with what PyTorch counts, and its passes do not change the gradient."""

import diffusers
import numpy as np
import pytest
import torch
from torch.utils.flop_counter import FlopCounterMode

import image_to_video
from inverted_cases import describe
from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._invmm.method.engine import Inverter, Target
from vidmem._invmm.method.plans import plan_of
from vidmem._models.network_cost import LEANEST, Passes, network_cost
from wan_sizes import TRANSFORMERS

LATENTS = (1, 16, 21, 60, 104)  # 81 frames of 480 x 832


@pytest.mark.parametrize("name", TRANSFORMERS)
def test_the_operations_are_those_that_pytorch_counts(name):
    with torch.device("meta"):
        network = diffusers.WanTransformer3DModel(**TRANSFORMERS[name] | {"num_layers": 6})  # counting is slow
        with FlopCounterMode(display=False) as counter, torch.no_grad():
            network(torch.empty(LATENTS), torch.empty(1), torch.empty(1, 512, 4096))
    cost = network_cost(network.config, network.num_parameters(), 21 * 60 * 104)
    assert cost.operations == pytest.approx(counter.get_total_flops(), rel=0.15)


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_the_activations_are_those_that_autograd_keeps(dtype):
    """With Wan's proportions. The attention of the CPU, like that of a GPU, keeps no matrix of tokens by tokens."""
    network = diffusers.WanTransformer3DModel(
        num_attention_heads=2, attention_head_dim=48, ffn_dim=540, num_layers=6, text_dim=8
    )
    network.to(dtype).requires_grad_(False)
    weights, kept = {value.untyped_storage().data_ptr() for value in network.parameters()}, {}

    def keep(tensor):
        if tensor.untyped_storage().data_ptr() not in weights:
            kept[tensor.untyped_storage().data_ptr()] = tensor.untyped_storage().nbytes()
        return tensor

    with torch.autograd.graph.saved_tensors_hooks(keep, lambda tensor: tensor):
        latents = torch.randn(1, 16, 2, 16, 16, dtype=dtype, requires_grad=True)
        output = network(latents, torch.ones(1), torch.randn(1, 2, 8, dtype=dtype))
    assert output.sample.requires_grad
    cost = network_cost(network.config, network.num_parameters(), 2 * 16 * 16)
    assert Passes(1, False).memory(cost, dtype.itemsize) == pytest.approx(sum(kept.values()), rel=0.3)


@pytest.fixture(scope="module")
def inverting():
    model = InvertibleModel(image_to_video.build("WanPipeline-experts"), (32, 32), 5, arguments={"max_sequence_length": 8})
    plan = plan_of("general", "caption", {"steps": 3, "check_every": 3, "samples": 1, "sampler_steps": 2, "prior_check": False})
    target = Target("clip", np.random.default_rng(0).integers(0, 256, (5, 32, 32, 3), dtype=np.uint8), "a wall")

    def run(passes=None):
        inverter = Inverter(model, plan, describe, 0, slots=1)
        inverter.gradients.passes = passes or inverter.gradients.passes
        return inverter.run([target])[0].mean, inverter.gradients.passes

    return model, run, run()[0]


@pytest.mark.parametrize("passes", [Passes(3, False), LEANEST])
def test_leaner_passes_find_the_same_noise(inverting, passes):
    model, run, plain = inverting
    seen = []
    with model.network.register_forward_pre_hook(lambda network, _: seen.append(network.gradient_checkpointing)):
        np.testing.assert_allclose(run(passes)[0], plain, atol=2e-3)
    assert (any(seen), model.network.gradient_checkpointing) == (passes.checkpointing, False)


def test_passes_get_leaner_until_they_fit(inverting):
    model, run, plain = inverting

    def full(network, given):
        if torch.is_grad_enabled() and not network.gradient_checkpointing:
            raise torch.OutOfMemoryError("CUDA out of memory")

    with model.pipeline.transformer_2.register_forward_pre_hook(full):
        found, passes = run()
    assert passes == LEANEST
    np.testing.assert_allclose(found, plain, atol=2e-3)

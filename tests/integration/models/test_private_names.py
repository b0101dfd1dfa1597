"""If another package renames or drops a private name, vidmem gives the same result, or an error with a remedy."""

import io
import sys

import accelerate
import diffusers
import pytest
import torch
from diffusers.hooks import HookRegistry
from PIL import Image
from torch.utils.data import DataLoader

import vidmem
from refusals import refused
from vidmem._api.python_objects import items_in
from vidmem._audit.extract import descriptors
from vidmem._base.machine.private_names import WORKING_VERSIONS
from vidmem._models.networks.offloaded_gradients import differentiable
from vidmem._models.networks.precision import hook_attribute, is_offloaded_whole, main_dtype, swaps_layers, swaps_weights
from vidmem._models.networks.strict_loading import needed_names
from vidmem._models.training import train


@pytest.fixture
def network():
    hook_attribute.cache_clear()
    yield diffusers.AutoencoderKL(block_out_channels=(4,), norm_num_groups=2)
    hook_attribute.cache_clear()


def working(package):
    return f"{package}=={WORKING_VERSIONS[package]}"


def move_attribute(monkeypatch, name, new_name, store=vars):
    """Let every layer keep an attribute under a new name, in the dictionary that `store` gives for the layer."""

    def read(layer):
        if new_name not in store(layer) or sys._getframe(1).f_globals["__name__"].startswith("vidmem"):
            raise AttributeError(name)
        return store(layer)[new_name]

    moved = property(read, lambda layer, value: store(layer).update({new_name: value}))
    monkeypatch.setattr(torch.nn.Module, name, moved, raising=False)


def test_casting_is_found_under_another_name(network, monkeypatch):
    move_attribute(monkeypatch, "_diffusers_hook", "_renamed")
    assert not swaps_layers(network)
    network.enable_layerwise_casting(torch.float8_e4m3fn, torch.bfloat16)
    assert swaps_layers(network)
    assert main_dtype(network) == torch.bfloat16


def test_model_offload_is_found_under_another_name(network, monkeypatch):
    move_attribute(monkeypatch, "_hf_hook", "_renamed")
    assert not is_offloaded_whole(network)
    accelerate.cpu_offload_with_hook(network, "cpu")
    assert is_offloaded_whole(network)


def test_looking_for_hooks_adds_none(network):
    assert not swaps_weights(network)
    assert not any(isinstance(value, HookRegistry) for layer in network.modules() for value in vars(layer).values())


@pytest.mark.parametrize(("package", "name"), [("diffusers", "_diffusers_hook"), ("accelerate", "_hf_hook")])
def test_hooks_that_lie_outside_the_layers_are_an_error(package, name, network, monkeypatch):
    elsewhere = {}
    move_attribute(monkeypatch, name, name, lambda layer: elsewhere.setdefault(layer, {}))
    refused(lambda: swaps_weights(network), working(package), f"Got {package} {sys.modules[package].__version__}")


def test_checkpointing_that_cannot_be_replaced_is_an_error(network):
    network.enable_layerwise_casting(torch.float8_e4m3fn, torch.float32)
    network.enable_gradient_checkpointing()
    for layer in network.modules():
        vars(layer).pop("_gradient_checkpointing_func", None)
    refused(differentiable([network]).__enter__, "_gradient_checkpointing_func", working("diffusers"))


def test_the_list_of_ignored_tensors_is_needed_only_for_unused_tensors(network, monkeypatch):
    monkeypatch.delattr(diffusers.ModelMixin, "_keys_to_ignore_on_load_unexpected")
    assert needed_names(network, []) == []
    refused(lambda: needed_names(network, ["extra.weight"]), "extra.weight", working("diffusers"))


def test_batches_of_an_iterator_are_never_taken_for_videos():
    batches = iter(DataLoader(torch.zeros(4, 3, 16, 16), 2))
    del batches._auto_collation
    refused(lambda: list(items_in(batches, "generated")), "_auto_collation", "generated", working("torch"))


def test_a_training_does_not_guess_its_number_format(monkeypatch):
    cpu = torch.device("cpu")
    monkeypatch.setattr(torch.cpu, "get_capabilities", lambda: {"avx512_bf16": True}, raising=False)
    assert train._has_bf16(cpu)
    monkeypatch.delattr(torch.cpu, "get_capabilities")
    monkeypatch.setattr(torch.cpu, "_is_avx512_bf16_supported", lambda: True, raising=False)
    assert train._has_bf16(cpu)
    monkeypatch.delattr(torch.cpu, "_is_avx512_bf16_supported")
    refused(lambda: train._has_bf16(cpu), working("torch"))


def test_torchscript_without_a_loader_is_an_error(monkeypatch):
    monkeypatch.delattr(torch.jit, "load", raising=False)
    monkeypatch.setitem(sys.modules, "torch.jit._serialization", None)
    refused(lambda: descriptors._load_torchscript("sscd.pt", "imagenet", "cpu"), "sscd.pt", working("torch"))


def test_an_animation_whose_file_is_not_found_is_never_taken_for_an_image():
    first, second = (Image.new("RGB", (32, 32), colour) for colour in ("red", "blue"))
    first.save(file := io.BytesIO(), "PNG", save_all=True, append_images=[second])
    image = Image.open(file)
    image.load()
    del image._fp
    refused(lambda: vidmem.compare(image, first), "give its path")

"""Adapters and checkpoints that do not fit their base are refused before anything is run."""

import numpy as np
import pytest
from safetensors.numpy import save_file

from refusals import refused
from vidmem._models.fitting.model_sizes import check_adapters, check_network


@pytest.fixture
def base(root):
    return root / "reference_models/text-to-image"


def check(folder, path):
    check_adapters("models.mine", {"adapters": [{"path": str(path), "weight_name": None}]}, folder)


def test_an_adapter_must_have_layers_of_the_network(base, root, tmp_path):
    check(root / "reference_models/text-to-video", root / "tests/config/adapter")
    refused(lambda: check(base, root / "tests/config/adapter"), "an adapter of this model", "models.mine.adapters.0")
    unknown = {"unet.nowhere.lora.down.weight": np.ones((2, 8), np.float32)}
    save_file(unknown, tmp_path / "pytorch_lora_weights.safetensors")
    refused(lambda: check(base, tmp_path), "1 layers that it lacks, such as nowhere")
    save_file({"lora_unet_down_0.lora_down.weight": np.ones((2, 8), np.float32)}, tmp_path / "pytorch_lora_weights.safetensors")
    check(base, tmp_path)  # names that diffusers converts: only the job can tell


def test_a_network_of_another_kind_is_no_checkpoint_of_the_base(base, root):
    model = {"pipeline": "StableDiffusionPipeline", "components": {"unet": {"path": str(base / "unet")}}}
    check_network("models.mine", model, base)
    model["components"]["unet"]["path"] = str(root / "reference_models/text-to-video/unet")
    refused(lambda: check_network("models.mine", model, base), "UNet3DConditionModel")


def saved(folder, names):
    save_file({name: np.ones((2, 8), np.float32) for name in names.split()}, folder / "trained.safetensors")
    return folder


@pytest.mark.parametrize(
    ("names", "kind"),
    [
        ("image_proj.proj.weight ip_adapter.1.to_k_ip.weight", "IP-Adapter"),
        ("ip_adapter.0.to_q_lora.down.weight ip_adapter.1.to_k_ip.weight", "IP-Adapter"),
        ("conv_in.weight controlnet_mid_block.weight", "ControlNet"),
        ("lora_controlnet input_hint_block.0.weight", "ControlNet"),
        ("adapter.body.0.resnets.0.block1.weight", "T2I-Adapter"),
        ("lora_unet_mid_block.hada_w1_a lora_unet_mid_block.alpha", "LoHa"),
        ("base_model.model.to_q.ia3_l", "adapter_config.json"),
        ("mid_block.motion_modules.0.norm.weight", "motion_adapter"),
        ("clip_g clip_l", "textual inversion"),
        ("model.diffusion_model.out.0.weight", "whole checkpoint"),
        ("", "no tensors"),
    ],
)
def test_other_files_are_named_with_or_without_the_base(names, kind, base, tmp_path):
    saved(tmp_path, names)
    refused(lambda: check(base, tmp_path), kind, "trained.safetensors")
    refused(lambda: check(None, tmp_path), kind)


def test_a_pickle_is_not_called_damaged(tmp_path):
    (tmp_path / "ip.bin").write_bytes(b"PK")
    model = {"adapters": [{"path": str(tmp_path), "weight_name": "ip.bin"}]}
    refused(lambda: check_adapters("models.mine", model, None), "pickles are not loaded")

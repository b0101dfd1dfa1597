"""Adapters and checkpoints that do not fit their base are refused before anything is run."""

import numpy as np
import pytest
from safetensors.numpy import save_file

from refusals import refused
from vidmem._workflow.preflight.model_sizes import check_adapters, check_network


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

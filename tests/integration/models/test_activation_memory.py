"""The formulas for activations take the files of any model. test_real_sizes.py checks their numbers."""

import inspect
import json

import diffusers
import pytest

from vidmem._models.activation_memory import DECODERS, decoding_bytes, denoising_bytes

SAMPLE = (480, 832), 17


def save(folder, part, config):
    (folder / part).mkdir(exist_ok=True)
    (folder / part / "config.json").write_text(json.dumps(config, default=str))


def test_a_folder_without_files_needs_nothing(tmp_path):
    assert denoising_bytes(tmp_path, *SAMPLE, "float32") == decoding_bytes(tmp_path, *SAMPLE, "float32", True) == 0


@pytest.mark.parametrize(("part", "words"), [("transformer", ("Transformer", "UNet")), ("vae", ("Autoencoder", "VQ"))])
def test_every_class_of_diffusers_gets_a_number_with_its_defaults_and_without(part, words, tmp_path):
    save(tmp_path, "transformer", {"_class_name": "Unknown"})
    save(tmp_path, "vae", {"_class_name": "Unknown"})
    for name in (name for name in dir(diffusers.models) if any(word in name for word in words)):
        parameters = inspect.signature(getattr(diffusers.models, name).__init__).parameters
        defaults = {key: one.default for key, one in parameters.items() if one.default is not one.empty}
        for config in (defaults, {}):
            save(tmp_path, part, config | {"_class_name": name})
            assert denoising_bytes(tmp_path, *SAMPLE, "bfloat16") > 0, name
            assert decoding_bytes(tmp_path, *SAMPLE, "bfloat16", True) > 0, name


def test_the_autoencoders_that_can_tile_have_the_code_for_it():
    assert [name for name in DECODERS if not hasattr(getattr(diffusers, name), "tiled_decode")] == []


@pytest.mark.parametrize(("pipeline", "factor"), [("StableDiffusionXLPipeline", 2), ("StableDiffusionPipeline", 1)])
def test_only_some_pipelines_obey_force_upcast(pipeline, factor, tmp_path):
    (tmp_path / "model_index.json").write_text(json.dumps({"_class_name": pipeline}))
    save(tmp_path, "vae", {"_class_name": "AutoencoderKL", "force_upcast": True})
    assert decoding_bytes(tmp_path, *SAMPLE, "float16", False) == factor * decoding_bytes(tmp_path, *SAMPLE, "bfloat16", False)

"""Variants of a pipeline get the settings of their makers, from what their JSON files state."""

import json

import pytest

from vidmem._inputs.setup.saved_model import GivenModel, model_entry, usual_keys

WAN_5B = {"size": [704, 1280], "frames": 121, "fps": 24, "steps": 50, "guidance": 5}
COG = {"sample_height": 60, "sample_width": 90, "sample_frames": 49}
SIZED = {"sample_size": 64}


@pytest.mark.parametrize(("pipeline", "index", "network", "expected"), [
    ("WanPipeline", {"expand_timesteps": True, "boundary_ratio": None}, {}, WAN_5B),
    ("WanImageToVideoPipeline", {"expand_timesteps": True}, {}, WAN_5B),
    ("WanPipeline", {"expand_timesteps": False}, {}, {"size": [480, 832], "frames": 81, "fps": 16, "steps": 50}),
    ("WanPipeline", {"boundary_ratio": 0.875}, {}, {"fps": 16, "steps": 40, "guidance": 4}),
    ("WanImageToVideoPipeline", {"boundary_ratio": 0.9}, {}, {"fps": 16, "steps": 40, "guidance": 3.5}),
    ("Krea2Pipeline", {"is_distilled": True}, {}, {"steps": 8, "guidance": 1}),
    ("Krea2Pipeline", {"is_distilled": False}, {}, {"steps": 28, "guidance": 5.5}),
    ("FluxPipeline", {}, SIZED | {"guidance_embeds": False}, {"steps": 4, "guidance": 1}),
    ("FluxPipeline", {}, SIZED | {"guidance_embeds": True}, {"steps": 28, "guidance": 3.5}),
    ("StableDiffusionXLPipeline", {}, SIZED | {"time_cond_proj_dim": 256}, {"steps": 4, "guidance": 8}),
    ("StableDiffusionXLPipeline", {}, SIZED | {"time_cond_proj_dim": None}, {"steps": 50, "guidance": 5}),
    ("CogVideoXImageToVideoPipeline", {}, COG | {"patch_size_t": 2}, {"size": [768, 1360], "frames": 81, "fps": 16}),
    ("CogVideoXPipeline", {}, COG | {"patch_size_t": None}, {"frames": 49}),
    ("MochiPipeline", {}, {}, {"size": [480, 848], "fps": 30}),
    ("HunyuanVideoFramepackPipeline", {}, {}, {"fps": 30}),
    ("AllegroPipeline", {}, COG | {"sample_frames": 22}, {"frames": 88, "fps": 15}),
])  # fmt: skip
def test_the_command_and_a_configuration_take_the_settings_of_a_variant(tmp_path, pipeline, index, network, expected):
    (tmp_path / "model_index.json").write_text(json.dumps({"_class_name": pipeline, **index}))
    (tmp_path / "transformer").mkdir()
    (tmp_path / "transformer/config.json").write_text(json.dumps(network))
    entry = model_entry(GivenModel(str(tmp_path)), tmp_path)
    assert {key: entry[key] for key in expected} == expected
    stated = {"pipeline": pipeline, "path": str(tmp_path), "size": [64, 64], "frames": 1}
    for key, value in expected.items():
        assert usual_keys({name: one for name, one in stated.items() if name != key})[key] == value

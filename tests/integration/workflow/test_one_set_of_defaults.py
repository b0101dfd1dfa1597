"""A configuration, the command and `scan` end up with the same settings, and a stored run keeps its own."""

import json
from copy import deepcopy
from pathlib import Path

import numpy as np
import pytest
import yaml
from PIL import Image

from long_videos import write
from vidmem._cli.arguments import parse
from vidmem._config.completion import complete_config
from vidmem._config.paths import Origin, resolve_paths
from vidmem._inputs.setup import first_pass
from vidmem._inputs.setup.folder_audit import audit_of, completed_config, run_of, write_configuration
from vidmem._inputs.setup.run_defaults import add_defaults, keep_defaults
from vidmem._inputs.setup.user_edits import flat_values
from vidmem._models.families.records import official_call
from workflow_helpers import ROOT

NAMES = ("run", "shards", "sample_shards", "label", "path", "sources")
"""Keys that name or lay out an audit, and change no result."""
SAMPLES = {"kind": "files", "path": "generated"}
SHAPES = {"video": (24, 32, 32), "image": (1, 32, 32), "wide image": (1, 32, 64)}


@pytest.fixture(autouse=True)
def in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def fill(folder, kind, caption=""):
    Path(folder).mkdir(exist_ok=True)
    frames = np.random.default_rng(len(folder)).integers(0, 256, (*SHAPES[kind], 3), np.uint8)
    if kind == "video":
        write(Path(folder, "one.mp4"), frames)
    else:
        Image.fromarray(frames[0]).save(Path(folder, "one.png"))
    if caption:
        Path(folder, "one.txt").write_text(caption)


def shortest(model, **keys):
    corpus = {"sources": [{"name": "training", "kind": "folder", "path": "training"}]}
    return {"run": "mine", "corpora": {"training": corpus}, "models": {"generated": {"corpus": "training"} | model}} | keys


def started(config, schema):
    """The completed configuration of a start of the workflow, which records its defaults."""
    config = deepcopy(config)
    keep_defaults(config, add_defaults(config, schema))
    return complete_config(config, schema, official_call=official_call)


def of_command(schema, *words):
    given = parse(["audit", "--training", "training", "--name", "command", *words])
    with run_of(given) as folder:
        file = write_configuration(given, [], folder)
    config = yaml.safe_load(file.read_text())
    resolve_paths(config, [Origin(file.absolute(), deepcopy(config))], Path.cwd())
    return started(config, schema)


def settings(config):
    (model,) = config["models"].values()
    values = flat_values({"coverage": "windows"} | config | {"models": model})
    return {key: value for key, value in values.items() if key[-1] not in NAMES}


def store_results(*folders):
    for folder in folders:
        Path("results/mine/work/data", folder).mkdir(parents=True)
        Path("results/mine/work/data", folder, "0.clips.parquet").touch()


@pytest.mark.parametrize(
    ("training", "samples", "prompt", "is_large", "coverage"),
    [
        ("video", "video", "", False, "whole"),
        ("video", "video", "a prompt", True, "whole"),
        ("video", "image", "", False, "whole"),
        ("image", "video", "", False, "whole"),
        ("image", "image", "a prompt", False, "windows"),
        ("wide image", "image", "", False, "whole"),
    ],
)
def test_the_three_ways_in_agree_on_samples(schema, monkeypatch, training, samples, prompt, is_large, coverage):
    fill("training", training)
    fill("generated", samples, prompt)
    if is_large:
        monkeypatch.setattr(first_pass, "MIN_VIDEO_S", 0.5)
    config = started(shortest(SAMPLES), schema)
    assert (config["coverage"], config["motion"]["metric"], config.get("first_pass", False)) == (coverage, "cofs", is_large)
    assert settings(config) == settings(of_command(schema, "--generated", "generated"))
    scan = completed_config(audit_of({side: {"path": side} for side in ("training", "generated")}))
    assert settings(config) == settings(scan | {"gpus": "all"})  # it takes a GPU by its argument `device`


@pytest.mark.parametrize(
    ("folder", "steps", "guidance"), [("text-to-video", 50, 9), ("text-to-image", 50, 7.5), ("unconditional-image", 1000, 7.5)]
)
def test_a_configuration_and_the_command_agree_on_a_model(schema, folder, steps, guidance):
    fill("training", "video", "a caption")
    path = ROOT / "reference_models" / folder
    pipeline = json.loads((path / "model_index.json").read_text())["_class_name"]
    config = started(shortest({"kind": "diffusers", "pipeline": pipeline, "path": str(path)}), schema)
    assert [config["models"]["generated"][key] for key in ("steps", "guidance", "size")] == [steps, guidance, [32, 32]]
    assert settings(config) == settings(of_command(schema, "--model", str(path), "--device", "auto"))


MODEL = {"kind": "diffusers", "pipeline": "TextToVideoSDPipeline", "path": str(ROOT / "reference_models/text-to-video")}


def test_stated_keys_and_a_preset_win(schema):
    fill("training", "video", "a caption")
    config = started(shortest(MODEL | {"steps": 3, "prompts": {"limit": 0}}, preset="paper-image"), schema)
    model = config["models"]["generated"]
    assert (config["coverage"], config["content"]["threshold"], config["controls"]["clips"]) == ("windows", 0.5, 40)
    assert (model["steps"], model["guidance"], model["prompts"]["limit"]) == (3, 9, 0)


def test_a_run_keeps_the_defaults_of_its_data_once_it_has_results(schema):
    fill("training", "image")
    fill("generated", "image")
    assert started(shortest(SAMPLES), schema)["coverage"] == "windows"
    fill("generated", "wide image")
    first = started(shortest(SAMPLES), schema)
    assert first["coverage"] == "whole"
    store_results("corpus-training")
    fill("generated", "image")
    assert started(shortest(SAMPLES), schema) == first


def test_a_run_without_a_record_of_defaults_keeps_those_of_its_time(schema):
    store_results("corpus-training", "generated-generated")
    Path("results/mine/work/sharding.json").write_text('{"sample_shards": 2}')
    for _ in range(2):
        config = started(shortest(MODEL), schema)
        model = config["models"]["generated"]
        assert [model[key] for key in ("steps", "guidance", "size", "samples")] == [25, 7.5, [256, 256], 1]
        assert (config["coverage"], config["motion"]["metric"], config["content"]["threshold"]) == ("windows", "wofs_k", 0.5)
        assert (model["prompts"]["limit"], config["controls"]["clips"], "gpus" in config) == (0, 40, False)

"""Recent and modular pipelines before the first job: the keys that --model writes, the preflight and the estimate."""

import json
import shutil

import pytest

from modular_folders import change_index, elsewhere
from vidmem._base.spans import Span
from vidmem._config.checks import diffusers_classes
from vidmem._inputs.setup import saved_model
from vidmem._models.modular.defaults import declared_defaults
from vidmem._workflow.estimate.workload import frames_made, generation_calls
from vidmem._workflow.preflight import pipeline_packages

WAN = "WanModularPipeline"


@pytest.fixture
def installed(monkeypatch):
    """Which of the optional packages the preflight finds."""
    packages = {"cosmos_guardrail": True, "torchvision": True}
    monkeypatch.setattr(pipeline_packages, "find_spec", lambda name: packages[name] or None)
    return packages


def missing(audit, folder, pipeline, **keys):
    net = {"pipeline": pipeline, "path": str(folder), "frames": 9, "size": [64, 64]} | keys
    return [f"{need.found} {need.remedy}" for need in audit("Models", net=net) if need.state == "missing"]


@pytest.mark.parametrize(("pipeline", "expected"), [
    ("QwenImagePipeline", {"size": [1024, 1024], "frames": 1, "guidance": 4}),
    ("Flux2KleinPipeline", {"size": [1024, 1024], "frames": 1, "guidance": 4, "first_frame": None}),
    ("LTX2Pipeline", {"size": [512, 768], "frames": 121, "fps": 24}),
    ("Cosmos2VideoToWorldPipeline", {"frames": 93, "guidance": 8, "first_frame": "target"}),
    ("Cosmos2_5_PredictBasePipeline", {"size": [704, 1280], "fps": 16, "guidance": 8, "first_frame": None}),
    ("Cosmos3OmniPipeline", {"size": [720, 1280], "frames": 189, "guidance": 6, "first_frame": None}),
    (WAN, {"size": [480, 832], "frames": 81, "fps": 16, "steps": 50, "guidance": 5}),
    ("QwenImageModularPipeline", {"size": [1024, 1024], "frames": 1, "guidance": 4, "first_frame": None}),
    ("LTX2ModularPipeline", {"size": [512, 704], "frames": 121, "guidance": 3}),
])  # fmt: skip
def test_the_defaults_of_a_model_pass_the_preflight(audit, saved, tmp_path, monkeypatch, installed, pipeline, expected):
    monkeypatch.setattr(saved_model, "modular_defaults", declared_defaults)  # the same without a process of its own
    entry = saved_model.model_entry(saved_model.GivenModel(str(saved(pipeline))), tmp_path)
    assert {key: entry.get(key) for key in ("pipeline", *expected)} == {"pipeline": pipeline, **expected}
    keys = {key: entry[key] for key in ("size", "guidance", "steps", "first_frame") if key in entry}
    keys |= {"frames": entry["frames"]} if entry["frames"] > 1 else {}
    assert missing(audit, saved(pipeline), pipeline, **keys) == []
    assert pipeline in diffusers_classes("Pipeline")
    assert frames_made(entry) == Span.of(entry["frames"])


def test_a_distilled_flux_2_klein_gets_four_steps_without_guidance(tmp_path):
    (tmp_path / "model_index.json").write_text(json.dumps({"_class_name": "Flux2KleinPipeline", "is_distilled": True}))
    entry = saved_model.model_entry(saved_model.GivenModel(str(tmp_path), {"size": [64, 64]}), tmp_path)
    assert (entry["steps"], entry["guidance"]) == (4, 1)


@pytest.mark.parametrize(("pipeline", "keys", "told"), [
    ("QwenImagePipeline", {"size": [40, 64]}, "multiples of 16"),
    ("Flux2KleinPipeline", {"size": [40, 64]}, "multiples of 16"),
    ("LTX2Pipeline", {"frames": 10}, "8 n + 1"),
    ("Cosmos2VideoToWorldPipeline", {}, "first_frame: target"),
    (WAN, {"frames": 10}, "4 n + 1"),
    (WAN, {"arguments": {"max_sequence_lenght": 8}}, "did you mean 'max_sequence_length'"),
    (WAN, {"device_map": "balanced"}, "no device_map for a modular pipeline"),
])  # fmt: skip
def test_a_setting_that_the_job_would_refuse_is_missing(audit, saved, installed, pipeline, keys, told):
    (found,) = missing(audit, saved(pipeline), pipeline, **keys)
    assert told in found


def test_a_component_of_another_repository_is_named(audit, saved, tmp_path):
    folder = shutil.copytree(saved(WAN), tmp_path / "wan", ignore=shutil.ignore_patterns("vae"))
    change_index(folder, vae=elsewhere("diffusers", "AutoencoderKLWan", "some/wan", "vae"))
    assert "hf download some/wan" in missing(audit, folder, WAN)[0]


@pytest.mark.parametrize("pipeline", ["Cosmos2_5_PredictBasePipeline", "Cosmos3OmniModularPipeline"])
def test_cosmos_needs_its_safety_checker_before_anything_is_fetched(audit, installed, pipeline):
    assert missing(audit, "some/cosmos", pipeline) == []
    installed["cosmos_guardrail"] = False
    (found,) = missing(audit, "some/cosmos", pipeline)
    assert all(part in found for part in ("install cosmos_guardrail", "accept the licence"))


def test_the_processor_of_flux_2_needs_torchvision(tmp_path, installed):
    (tmp_path / "model_index.json").write_text(json.dumps({"tokenizer": ["transformers", "PixtralProcessor"]}))
    assert not [*pipeline_packages.pipeline_package_needs("models.net", "Flux2Pipeline", tmp_path)]
    installed["torchvision"] = False
    (need,) = pipeline_packages.pipeline_package_needs("models.net", "Flux2Pipeline", tmp_path)
    assert (need.state, "torchvision" in need.remedy) == ("missing", True)


@pytest.mark.parametrize(("pipeline", "arguments", "passes"), [
    ("Flux2Pipeline", {}, 1), ("FluxModularPipeline", {}, 1), ("QwenImagePipeline", {}, 2), (WAN, {}, 2),
    ("LTX2ModularPipeline", {}, 4),
    ("LTX2Pipeline", {"stg_scale": 1.0, "modality_scale": 3.0}, 4), ("LTX2Pipeline", {"stg_scale": 0, "modality_scale": 1}, 2),
])  # fmt: skip
def test_the_estimate_counts_the_passes_of_a_step(pipeline, arguments, passes):
    model = {"pipeline": pipeline, "arguments": arguments, "guidance": 4.0, "unconditional": 0, "samples": 1, "steps": 1}
    assert generation_calls(model, Span.of(1)) == Span.of(passes)

"""Models and data sets in the Hub's cache, when a mock of the Hub fails or is gone."""

from __future__ import annotations

import json
import shutil

import huggingface_hub
import numpy as np
import pytest
from diffusers import DiffusionPipeline
from safetensors.numpy import save

from mock_hub import mock_hub
from refusals import refused
from vidmem._inputs.listing.hub_datasets import fetch_source, located
from vidmem._inputs.setup.saved_model import settings_of_model
from vidmem._models.download import OF_A_BASE, download, record_of_files

NAME, COMMIT = "org/net", "a" * 40
WEIGHTS = "unet/diffusion_pytorch_model.safetensors"
LORA = save({"unet.to_q.lora_A.weight": np.ones((1, 2)), "unet.to_q.lora_B.weight": np.ones((2, 1))})


@pytest.fixture
def hub(saved, tmp_path, monkeypatch):
    """It has Stable Diffusion, with files that we download and diffusers does not."""
    with mock_hub(tmp_path / "hub", monkeypatch) as served:
        served.push(NAME, saved("StableDiffusionPipeline"))
        files = served.commits[NAME][COMMIT]
        files |= {"train.py": b"", "unet/notes.txt": b"", WEIGHTS.replace(".", ".fp16."): files[WEIGHTS]}
        yield served


@pytest.fixture
def cached(hub):
    """The snapshot that diffusers leaves."""
    DiffusionPipeline.download(NAME)
    return hub.cache / f"models--org--net/snapshots/{COMMIT}"


def forget_list(snapshot):
    """As in a cache of an earlier huggingface_hub."""
    shutil.rmtree(snapshot.parents[1] / "trees")


@pytest.mark.parametrize("is_listed", [True, False])
@pytest.mark.parametrize("fault", ["offline", "no route", 429])
def test_what_diffusers_has_cached_serves_without_the_hub(hub, cached, monkeypatch, fault, is_listed):
    if not is_listed:
        forget_list(cached)
    if fault == "offline":
        monkeypatch.setattr(huggingface_hub.constants, "HF_HUB_OFFLINE", True)
    elif fault == "no route":
        hub.close()
    else:
        hub.status = fault
    assert settings_of_model(NAME) == download(NAME, COMMIT, OF_A_BASE) == cached
    record = record_of_files(NAME, None, {})
    assert (record["revision"], record["files"]) == (COMMIT, record_of_files(str(cached), None, {})["files"])


def test_our_own_download_gives_the_same_record_offline(hub):
    online = record_of_files(NAME, None, {})
    hub.close()
    assert record_of_files(NAME, None, {}) == online


@pytest.mark.parametrize(("lost", "is_listed", "named"), [
    (WEIGHTS, True, "unet/*.safetensors"), (WEIGHTS, False, "unet/*.safetensors"),
    ("vae/config.json", False, "vae/config.json"), ("model_index.json", False, "model_index.json"),
    ("tokenizer/tokenizer_config.json", True, "tokenizer_config.json"),
])  # fmt: skip
def test_a_part_of_a_model_is_refused_offline_and_completed_online(hub, cached, lost, is_listed, named):
    (cached / lost).unlink()
    if not is_listed:
        forget_list(cached)
    hub.status = 503
    refused(lambda: record_of_files(NAME, None, {}), NAME, "a part of it in the cache", named, "503")
    hub.status = None
    assert lost in record_of_files(NAME, None, {})["files"]


def test_plain_weights_do_not_stand_in_for_a_variant_that_the_repository_has(hub, cached):
    hub.close()
    refused(lambda: record_of_files(NAME, None, {}, "fp16"), "unet/diffusion_pytorch_model.fp16.safetensors")


@pytest.mark.parametrize(("file", "weight_name"), [
    ("pytorch_lora_weights.safetensors", None), ("cat.safetensors", None), ("cat.safetensors", "cat.safetensors"),
])  # fmt: skip
def test_adapters_and_components_serve_without_the_hub(hub, cached, file, weight_name):
    vae = {name.removeprefix("vae/"): content for name, content in hub.commits[NAME][COMMIT].items() if name.startswith("vae/")}
    for repository, files in (("org/lora", {file: LORA}), ("org/vae", vae)):
        hub.push(repository, files | {"notes.txt": b""})
        for name in files:
            huggingface_hub.hf_hub_download(repository, name)
    hub.close()
    adapter = {"path": "org/lora", "revision": None, "weight_name": weight_name}
    parts = {"adapters.0": adapter, "vae": {"path": "org/vae", "revision": None}}
    found = record_of_files(NAME, None, parts)["components"]
    assert [(part["revision"], {*part["files"]}) for part in found.values()] == [(COMMIT, {file}), (COMMIT, {*vae})]
    (hub.cache / f"models--org--lora/snapshots/{COMMIT}/{file}").unlink()
    refused(lambda: record_of_files(NAME, None, parts), "org/lora", "a part of it in the cache")


def test_a_checkpoint_does_not_stand_in_for_the_final_adapter(hub, cached):
    hub.push("org/lora", {"pytorch_lora_weights.safetensors": LORA, "step-5.safetensors": LORA})
    huggingface_hub.snapshot_download("org/lora", allow_patterns="step-5*")
    hub.close()
    parts = {"adapters.0": {"path": "org/lora", "revision": None, "weight_name": None}}
    refused(lambda: record_of_files(NAME, None, parts), "without pytorch_lora_weights.safetensors")


@pytest.mark.parametrize("status", [429, 503])
def test_a_data_set_outlasts_any_one_failure_and_then_needs_no_hub(hub, status):
    hub.push("org/set", {"data/a.json": json.dumps([1]).encode()})
    source = {"name": "set", "repository": "org/set", "revision": COMMIT, "path": "data", "fetch": [], "root": None}
    fetched = fetch_source(source)
    for number in range(len(hub.asked)):
        shutil.rmtree(hub.cache)
        hub.asked, hub.failures = [], {number: status}
        assert fetch_source(source) == fetched
    hub.close()
    assert fetch_source(source) == fetched == (fetched[0], {"data/a.json": 3})
    assert located(source)["path"] == str(fetched[0] / "data")

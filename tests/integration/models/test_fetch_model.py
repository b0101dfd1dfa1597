"""What of a hub repository is fetched: the components of a pipeline, and nothing else that lies there."""

from __future__ import annotations

import fnmatch
import json
from types import SimpleNamespace

import huggingface_hub
import numpy as np
import pytest
from safetensors.numpy import save_file

from refusals import refused
from vidmem._models.download import OF_A_BASE, download, record_of_files
from vidmem._models.fingerprint import model_fingerprint
from vidmem._models.pipeline_classes import pipeline_class
from vidmem._models.saved_files import digest_model, lacking_files
from vidmem._models.stages.fetch import save_model_record
from vidmem._workflow.reruns.records import RECORD_CHECKS, keep_model_records
from vidmem.errors import VidmemError

INDEX = {"_class_name": "P", "unet": ["diffusers", "U"], "scheduler": ["diffusers", "S"], "safety_checker": [None, None]}
APART = {
    "model_index.json": json.dumps(INDEX), "unet/config.json": "{}", "unet/diffusion_pytorch_model.safetensors": "w",
    "unet/diffusion_pytorch_model.bin": "w", "scheduler/scheduler_config.json": "{}", "other-version.safetensors": "100 GB",
    "media/picture.png": "p",
}  # fmt: skip
TOP = {
    "model_index.json": json.dumps(INDEX), "config.json": "{}", "scheduler_config.json": "{}",
    "diffusion_pytorch_model.safetensors": "w", "diffusion_pytorch_model.bin": "w", "README.md": "r",
}  # fmt: skip
WEIGHTS = "unet/diffusion_pytorch_model.safetensors"
OWN = APART | {
    "model_index.json": json.dumps(INDEX | {"_class_name": ["pipeline", "Mine"], "unet": ["net", "Net"]}), "pipeline.py": "p",
    "layers.py": "l", "unet/net.py": "n",
}  # fmt: skip
ALONE = {"config.json": "{}", "diffusion_pytorch_model.safetensors": "w", "diffusion_pytorch_model.ckpt": "w"}


def serve(repository, tmp_path, monkeypatch):
    def snapshot(name, revision, allow_patterns, ignore_patterns):
        """As huggingface_hub documents it: what fits one of the allowed patterns and none of the ignored ones."""
        assert (name, revision) == ("org/net", "0" * 40)
        for file, text in repository.items():
            allowed = allow_patterns is None or any(fnmatch.fnmatch(file, pattern) for pattern in allow_patterns)
            if allowed and not any(fnmatch.fnmatch(file, pattern) for pattern in ignore_patterns):
                (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
                (tmp_path / file).write_text(text)
        return str(tmp_path)

    monkeypatch.setattr(huggingface_hub, "snapshot_download", snapshot)


@pytest.mark.parametrize(
    ("repository", "wanted"),
    [
        (APART, ["model_index.json", "scheduler/scheduler_config.json", "unet/config.json", WEIGHTS]),
        (OWN, ["layers.py", "model_index.json", "pipeline.py", "scheduler/scheduler_config.json", "unet/config.json", WEIGHTS,
               "unet/net.py"]),
        (TOP, ["config.json", "diffusion_pytorch_model.safetensors", "model_index.json", "scheduler_config.json"]),
        (ALONE, ["config.json", "diffusion_pytorch_model.safetensors"]),
    ],
)  # fmt: skip
def test_components_and_nothing_else_are_fetched(repository, wanted, tmp_path, monkeypatch):
    serve(repository, tmp_path, monkeypatch)
    folder = download("org/net", "0" * 40)
    assert sorted(path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file()) == wanted
    if "model_index.json" in wanted:
        assert sorted(model_fingerprint(folder)) == wanted


def test_a_folder_is_not_recorded_under_a_commit(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    folder = tmp_path / "org/net"
    for file, text in APART.items():
        (folder / file).parent.mkdir(parents=True, exist_ok=True)
        (folder / file).write_text(text)
    with pytest.raises(VidmemError, match="revision: null"):
        save_model_record("org/net", "0" * 40, {}, tmp_path / "net.json")
    assert not (tmp_path / "net.json").exists()
    part = {"vae": {"path": "org/net/unet", "revision": "0" * 40}}
    with pytest.raises(VidmemError, match="revision: null"):
        save_model_record("org/net", None, part, tmp_path / "net.json")
    save_model_record("org/net", None, {}, tmp_path / "net.json")
    assert json.loads((tmp_path / "net.json").read_text())["revision"] is None


HUB = {
    "GatedRepoError": ["https://huggingface.co/org/name", "hf auth login", "licence"],
    "RepositoryNotFoundError": ["misspelt, gone or private", "https://huggingface.co/org/name"],
    "RevisionNotFoundError": ["https://huggingface.co/org/name/commits"],
    "LocalEntryNotFoundError": ["give a folder as path"],
}


@pytest.mark.parametrize(("kind", "parts"), HUB.items())
def test_what_the_hub_refuses_is_said_with_the_page(monkeypatch, kind, parts):
    import huggingface_hub
    from huggingface_hub import errors

    answer = SimpleNamespace(headers={}, request=None, status_code=403)

    def refuse(repository, **named):
        error = getattr(errors, kind)
        raise error("no") if kind == "LocalEntryNotFoundError" else error("no", response=answer)

    monkeypatch.setattr(huggingface_hub, "snapshot_download", refuse)
    refused(lambda: download("org/name", "0" * 40), "repository org/name", kind, *parts)
    refused(lambda: download("org/name", None), "a revision", "org/name")


def test_components_are_fetched_with_their_model(copy, tmp_path):
    folder, _ = copy()
    save_model_record(str(folder), None, {}, tmp_path / "plain.json")
    assert set(json.loads((tmp_path / "plain.json").read_text())) == {"path", "revision", "files"}
    place = {"path": str(folder / "vae"), "revision": None}
    save_model_record(str(folder), None, {"vae": place}, tmp_path / "model.json")
    record = json.loads((tmp_path / "model.json").read_text())["components"]["vae"]
    assert record["path"] == place["path"]
    assert set(record["files"]) == {"config.json", "diffusion_pytorch_model.safetensors"}


HALF = "unet/diffusion_pytorch_model.fp16.safetensors"
SHARD = "model-00001-of-00001.safetensors"
HALF_SHARD = "model.bf16-00001-of-00001.safetensors"
VARIANTS = APART | {
    "model_index.json": json.dumps(INDEX | {"text": ["transformers", "T"]}),
    HALF: "w",
    "unet/diffusion_pytorch_model.non_ema.safetensors": "w",
    "text/config.json": "{}",
    "text/model.safetensors.index.json": json.dumps({"weight_map": {"w": SHARD}}),
    "text/model.safetensors.index.bf16.json": json.dumps({"weight_map": {"w": HALF_SHARD}}),
    f"text/{SHARD}": "w",
    f"text/{HALF_SHARD}": "w",
}


@pytest.mark.parametrize(
    ("variant", "unet", "text"), [(None, WEIGHTS, SHARD), ("fp16", HALF, SHARD), ("bf16", WEIGHTS, HALF_SHARD)]
)
def test_only_the_weights_that_are_loaded_are_fetched(variant, unet, text, tmp_path, monkeypatch):
    serve(VARIANTS, tmp_path, monkeypatch)
    save_model_record("org/net", "0" * 40, {}, tmp_path / "net.json", variant)
    assert set(tmp_path.rglob("*.safetensors")) == {tmp_path / unet, tmp_path / "text" / text}
    assert lacking_files(tmp_path, variant) == []


def test_another_variant_is_fetched_if_the_record_states_one(tmp_path, monkeypatch):
    place = {"path": "org/net", "revision": "0" * 40}
    record = tmp_path / "net.json"
    job = SimpleNamespace(output=[record], wildcards=SimpleNamespace(model="net"), params=place)

    def holds(variant):
        return RECORD_CHECKS["fetch_model"](SimpleNamespace(model=lambda _: place | {"variant": variant}), job)

    serve(VARIANTS, tmp_path, monkeypatch)
    save_model_record(*place.values(), {}, record, "fp16")
    assert digest_model(place | {"variant": "fp16"}) != digest_model(place | {"variant": None})
    assert (holds("fp16"), holds(None)) == (True, False)
    record.write_text(json.dumps(place | {"files": {}}))
    assert (holds("fp16"), holds(None)) == (True, True)


def test_a_diffusers_without_modelscopes_pipeline_is_told_which_version_has_it(monkeypatch):
    monkeypatch.setattr("diffusers.TextToVideoSDPipeline", None)
    refused(lambda: pipeline_class("TextToVideoSDPipeline"), "diffusers==0.42.1")


LEFTOVERS = [
    *("model.onnx_data", "model.onnx.data", "onnx/down_blocks.0.weight", "openvino_model.xml", "tf_model.h5", "model-Q4.gguf"),
    *("optimizer.pt", "ema.pth", "old.safetensors", "checkpoint-5/model.safetensors", "model.fp16.safetensors", "demo.mp4"),
]


def files_in(folder):
    return {path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize(("home", "wanted"), [("vae/", None), ("vae/", OF_A_BASE), ("", None)])
def test_other_formats_and_leftovers_are_not_fetched(home, wanted, tmp_path, monkeypatch):
    names = ["config.json", "model.safetensors", "merges.txt", "spiece.model", "chat_template.jinja"]
    loaded = {f"{home}{name}": "{}" for name in names}
    if home:
        loaded["model_index.json"] = json.dumps({"vae": ["diffusers", "V"]})
    serve(loaded | {f"{home}{name}": "w" for name in LEFTOVERS}, tmp_path, monkeypatch)
    assert files_in(download("org/net", "0" * 40, wanted)) == set(loaded)


def test_own_code_gets_its_data_but_no_exports(tmp_path, monkeypatch):
    serve(OWN | {"unet/means.npy": "m", "unet/model.onnx_data": "w"}, tmp_path, monkeypatch)
    assert files_in(download("org/net", "0" * 40)) - set(OWN) == {"unet/means.npy"}


@pytest.mark.parametrize(
    ("loaded", "other", "is_named"),
    [("learned_embeds", "learned_embeds-steps-5", False), ("cat", "checkpoint-5/cat", False), ("cat[1]", "cat1", True)],
)
def test_only_one_file_of_a_training_is_fetched(loaded, other, is_named, root, tmp_path, monkeypatch):
    file = f"{loaded}.safetensors"
    serve({file: "w", f"{other}.safetensors": "w"}, tmp_path, monkeypatch)
    place = {"path": "org/net", "revision": "0" * 40, "weight_name": file if is_named else None}
    record_of_files(str(root / "reference_models/text-to-image"), None, {"words.0": place})
    assert files_in(tmp_path) == {file}


def test_a_stored_record_with_unused_files_outlives_the_cache(tmp_path, monkeypatch):
    repository = APART | {"unet/model.onnx_data": "w"}
    serve(repository, tmp_path / "old", monkeypatch)
    (download("org/net", "0" * 40) / "unet/model.onnx_data").write_text("w")
    stored = record_of_files("org/net", "0" * 40, {}) | {"variant": None}
    assert "unet/model.onnx_data" in stored["files"]
    record = tmp_path / "net.json"
    record.write_text(json.dumps(stored))

    keep_model_records([SimpleNamespace(rule_name="fetch_model", output=[record])])
    record.unlink()
    serve(repository, tmp_path / "new", monkeypatch)
    save_model_record("org/net", "0" * 40, {}, record)
    assert json.loads(record.read_text()) == stored


def test_an_ip_adapter_of_the_hub_is_refused_before_its_base_is_fetched(tmp_path, monkeypatch):
    serve(APART, tmp_path, monkeypatch)
    save_file({"ip_adapter.1.to_k_ip.weight": np.ones(2)}, tmp_path / "model.safetensors")
    place = {"path": "org/net", "revision": "0" * 40, "weight_name": None}
    refused(lambda: record_of_files("org/net", "0" * 40, {"adapters.0": place}), "IP-Adapter")
    assert files_in(tmp_path) == {"model.safetensors"}

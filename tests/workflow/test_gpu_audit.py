"""Whole audits with `device: cuda`, on a pretended GPU that refuses to mix devices as CUDA does."""

import json
import shutil

import pandas as pd
import pytest
import torch
import yaml

import small_data
from gpu_machine import SmallFlowNetwork, run_on_gpu
from sscd_layout import save_torchscript
from vidmem._base.hashes import hash_file
from workflow_helpers import ROOT, config_in

pytestmark = pytest.mark.slow


def random_weights(folder):
    """The key `weights`, with small networks in place of SSCD and RAFT. A random projection keeps a copy near its source."""
    torch.manual_seed(0)
    layers = torch.nn.AvgPool2d(18), torch.nn.GroupNorm(3, 3), torch.nn.Flatten(), torch.nn.Linear(768, 512)
    save_torchscript(torch.nn.Sequential(*layers), folder / "sscd_disc_mixup.pt")
    torch.save(SmallFlowNetwork().state_dict(), folder / "raft_large.pt")
    return {file.stem: {"path": file.name, "sha256": hash_file(file)} for file in folder.glob("*.pt")}


def audit(folder, config, *targets):
    (folder / "gpu.yaml").write_text(yaml.safe_dump(config | {"run": "gpu", "device": "cuda"}))
    return run_on_gpu(folder, "--configfile", "gpu.yaml", "--cores", "1", "--resources", "gpu=1", "--", *targets)


def test_the_video_papers_audit(project):
    folder = project()
    (folder / "results/weights").unlink()  # other tests share that folder
    small_data.make_data(folder / "data")
    small_data.make_official(folder / "data/models")
    small_data.make_checkpoints(folder / "data/checkpoints", ["TextToVideoSDPipeline"])
    small_data.write_clip(folder / "samples/copy.mp4", 1)
    paper = config_in(ROOT, "configs/paper-video.yaml")
    config = config_in(ROOT, "tests/config/paper-video.yaml")
    del config["corpora"]["ucf101"]
    config["models"] = {name: model for name, model in config["models"].items() if not name.endswith("-laion")}
    for name, model in config["models"].items():
        model |= {"corpus": "webvid-laion", "dtype": paper["models"][name].get("dtype", "float32")}
        if checkpoint := model.get("checkpoint"):
            checkpoint["sha256"] = hash_file(folder / checkpoint["file"])
    config["models"]["copier"] = {"kind": "files", "corpus": "webvid-laion", "path": "samples", "size": [32, 32]}
    config["flow"]["estimator"] = paper["flow"]["estimator"]
    config["descriptors"] = paper["descriptors"]
    config["search"] = {"method": "exact", "gpu": True}
    config["detection"] = {"negatives": {"file": "configs/default/negative_prompts.yaml", "count": 3}}
    config["mitigations"] = {"less": {"model": "modelscope", "prompts": 1, "steps": 2}}
    config["weights"] = random_weights(folder)

    users = audit(folder, config, "all")

    assert users >= {"vidmem._audit.extract.descriptors", "vidmem._audit.extract.flow", "vidmem._audit.search.exact_gpu"}
    assert "vidmem._models.placement" in users
    root = folder / "results/gpu"
    made = pd.concat(map(pd.read_parquet, root.glob("work/data/*/*.clips.parquet")))
    untrained = made["reason"].str.startswith("every frame is noise")
    assert set(made.loc[~untrained, "status"]) == {"ok", "gone"}, made["reason"].unique()
    verdict = json.loads((root / "verdict.json").read_text())
    assert verdict["models"]["copier"]["content"]["verified"]["n"] == 1


def test_images_with_the_default_network_on_the_gpu(project):
    folder = project()
    # Each job would describe the blank test images first, which takes this network half a minute on a CPU.
    (plain,) = (folder / "workflow_scripts/vidmem/_audit/extract").glob("plain-sscd-288-*.npy")
    shutil.copy(plain, plain.with_name(plain.name.replace("288", "288-gpu", 1)))
    for number in range(2):
        small_data.write_picture(folder / f"images/{number}.png", number)
    (folder / "samples").mkdir()
    shutil.copy(folder / "images/1.png", folder / "samples/copy.png")
    shape = {"frames": 1, "size": [64, 64]}
    config = {
        "shards": 1,
        "coverage": "whole",
        "corpora": {"own": shape | {"sources": [{"name": "images", "kind": "folder", "path": "images"}]}},
        "models": {"copier": shape | {"kind": "files", "corpus": "own", "path": "samples"}},
        "descriptors": {"preset": "sscd-288-gpu"},
        "search": {"method": "exact", "gpu": True},
    }
    assert audit(folder, config, "content") >= {"vidmem._audit.extract.descriptors", "vidmem._audit.search.exact_gpu"}
    assert pd.read_csv(folder / "results/gpu/content.csv")["verified"].sum() == 1

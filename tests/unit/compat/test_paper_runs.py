"""A release's run of the video paper keeps its protocol under today's shipped files, and a new run gets the paper's."""

import json
from pathlib import Path

import pandas as pd
import pytest

from refusals import refused
from vidmem._base.store import save_json, save_table
from vidmem._compat.paper_runs import keep_released_protocol, protocol_file, protocol_of
from workflow_helpers import ROOT, config_in

RELEASED = json.loads((ROOT / "tests/museum/configs/22ea0ed/paper-video.json").read_text())


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def store(run, models=(), rows=2000):
    save_table(f"results/{run}/data/corpus-webvid/0.clips.parquet", pd.DataFrame({"clip_id": ["a"]}))
    for name in models:
        save_table(f"results/{run}/prompts/{name}.parquet", pd.DataFrame({"prompt_id": range(rows)}))


def start(name, run):
    """The configuration and the notices of a start with `--config run=`, which leaves its record."""
    stated = config_in(ROOT, f"configs/{name}.yaml")
    config = stated | {"run": run}
    protocol = protocol_of(config, [(Path("copy.yaml"), stated)])
    save_json(protocol_file(run), protocol)
    return config, keep_released_protocol(config, protocol)


@pytest.mark.parametrize("run", ["paper-video", "mine"])
def test_a_stored_run_keeps_its_models_prompts_and_search(run):
    store(run, RELEASED["models"])
    config, (notice,) = start("paper-video", run)
    assert set(config["models"]) == set(RELEASED["models"])
    for name, model in config["models"].items():
        assert model.get("prompts", {}).get("rank") == RELEASED["models"][name].get("prompts", {}).get("rank")
        assert model.get("unconditional") == RELEASED["models"][name].get("unconditional")
    assert "search" not in config["motion"]
    assert f"--config run={run}-2" in notice
    assert start("paper-video", run) == (config, [notice])
    assert start("paper-video", f"{run}-2")[1] == []


def test_a_run_that_has_only_features_keeps_its_search():
    store("paper-video-part")
    config, _ = start("paper-video-part", "paper-video-part")
    assert "search" not in config["motion"]
    assert config["models"]["modelscope"]["prompts"]["rank"] == "curated"


def test_the_stored_number_of_samples_stays_while_a_job_replaces_its_file():
    store("paper-video", ["ramvid"], 1000)
    start("paper-video", "paper-video")
    Path("results/paper-video/prompts/ramvid.parquet").unlink()
    assert start("paper-video", "paper-video")[0]["models"]["ramvid"]["unconditional"] == 1000


def test_a_new_run_keeps_the_papers_protocol_once_it_has_data():
    config, _ = start("paper-video", "paper-video")
    store("paper-video", config["models"], 1000)
    assert start("paper-video", "paper-video") == (config, [])
    assert config["models"]["videocrafter1"]["prompts"]["rank"] == "duplicates"


def test_another_stored_audit_takes_the_rank_that_its_user_states():
    store("mine")
    config = {"run": "mine", "models": {"one": {"prompts": {"rank": "duplicates"}}}}
    assert keep_released_protocol(config, protocol_of(config, [(Path("audit.yaml"), config)])) == []


def test_a_damaged_or_lost_record_does_not_make_a_new_run_a_released_one():
    start("paper-video", "new")
    save_table("results/new/data/corpus-webvid/paired-0.videos.parquet", pd.DataFrame({"clip_id": ["a"]}))
    protocol_file("new").write_text("")
    refused(lambda: start("paper-video", "new"), "cannot be read")
    protocol_file("new").unlink()
    assert start("paper-video", "new")[1] == []


@pytest.mark.parametrize(("stored", "is_tiled"), [(None, True), ({}, False), ({"vae": {"tiling": True}}, True)])
def test_cogvideox_goes_on_as_its_stored_samples_were_decoded(stored, is_tiled):
    if stored is not None:
        save_table("results/mine/data/generated-cogvideox/0.clips.parquet", pd.DataFrame({"provenance": [json.dumps(stored)]}))
    for _ in range(2):
        config, notices = start("video-dit", "mine")
        assert ("vae" in config["models"]["cogvideox"], not notices) == (is_tiled, is_tiled)

"""Segments, episodes and the rows of Parquet files, from their split to the audit that it prints."""

import json
import shlex
import shutil

import numpy as np
import pandas as pd
import pytest
import yaml

import vidmem
from command_calls import write_audit
from long_videos import seconds, write
from robot_sets import robot_set
from trainer_folders import encoded, fill, view
from training_sets import contents
from vidmem._inputs.listing.corpus import list_corpus
from vidmem._inputs.setup.folder_audit import completed_config
from vidmem._inputs.setup.sides import settle

pytestmark = pytest.mark.usefixtures("without_flow")
FAST = {"descriptor": "sscd-128", "progress": False, "cache": False}


@pytest.fixture
def shots(weights, tmp_path, monkeypatch):
    """Three different shots of 1.5 s, and the first one again. The folder 'samples' has a copy of the second."""
    monkeypatch.chdir(tmp_path)
    found = [seconds(name, 0, 1.5) for name in ("one", "two", "other", "one")]
    write(tmp_path / "samples/copy.mp4", found[1])
    return found


def sides_in_audit(split, monkeypatch):
    """Name -> side of the items that the printed audit reads."""
    (command,) = (line[line.index("vidmem audit") :] for line in split.answer["summary"] if "vidmem audit" in line)
    file, _ = write_audit(shlex.split(command.replace("SAMPLES", "samples"))[2:])
    config = completed_config(yaml.safe_load(file.read_text()))
    monkeypatch.chdir(file.parent)
    assert settle(config) == ({}, [])
    return sorted(
        (item.name, item.source) for _, item in list_corpus(config["corpora"]["training"]["sources"]) if not item.problem
    )


def sides_of(split):
    placed = split.items[split.items["side"] != "left out"]
    return sorted(zip(placed["file"], placed["side"]))


def test_an_audit_names_the_episode_and_the_seconds_in_its_file(shots, tmp_path):
    robot_set(tmp_path / "set", "v3.0", [{"top": shot} for shot in shots[:3]])
    result = vidmem.scan("set", "samples", **FAST)
    assert {*result.copies["training_file"]} == {"videos/top/chunk-000/file-000.mp4 (episode 1)"}
    assert result.copies["training_s"].min() == pytest.approx(1.5, abs=0.13)
    assert result.verdict["models"]["generated"]["coverage"]["training"]["compared_s"] == 4.5


def test_the_episodes_of_one_file_are_split_into_lists(shots, tmp_path, monkeypatch):
    robot_set(tmp_path / "set", "v3.0", [{"top": shot} for shot in shots])
    split = vidmem.split("set", "data", 0.34, **FAST)
    training, held_out = (split.answer["episodes"][side]["."] for side in ("training", "held-out"))
    assert sorted(training + held_out) == [0, 1, 2, 3]
    assert (0 in training) == (3 in training)  # they have the same frames, and both stay because their tasks differ
    assert f"--dataset.episodes=[{held_out[0]}]" in repr(split)
    assert "--dataset.root=data/dataset" in repr(split)
    shutil.rmtree("set")
    assert sides_in_audit(split, monkeypatch) == sides_of(split)


def test_lists_of_episodes_refer_to_the_source_on_request_and_until_copies_are_asked_for(shots, tmp_path):
    robot_set(tmp_path / "set", "v2.1", [{"top": shot} for shot in shots])
    for copy, folder in ((False, "../set"), (None, "../set"), (True, "dataset"), (None, "dataset"), (False, "dataset")):
        vidmem.split("set", "data", 0.34, copy=copy, **FAST)
        assert json.loads((tmp_path / "data/training-episodes.json").read_text())["folder"] == folder
        assert (tmp_path / "data/dataset").exists() == (folder == "dataset")
    assert contents(tmp_path / "data/dataset") == contents(tmp_path / "set")


@pytest.mark.parametrize("given", ["set", "set/metadata.csv"])
def test_the_segments_of_one_file_are_compared_and_split(shots, tmp_path, monkeypatch, given):
    write(tmp_path / "set/film.mp4", np.concatenate(shots), crf=0)
    starts = np.arange(4) * 1.5
    pd.DataFrame({"file_name": "film.mp4", "start": starts, "end": starts + 1.5}).to_csv("set/metadata.csv", index=False)
    split = vidmem.split(given, "data", 0.34, **FAST)
    assert {*split.groups["file"]} == {"film.mp4 (0 to 1.5 s)", "film.mp4 (4.5 to 6 s)"}
    assert sorted(side for _, side in sides_of(split)) == ["held-out", "training", "training"]
    assert sides_in_audit(split, monkeypatch) == sides_of(split)


def test_a_row_of_the_test_file_leaks_into_the_training_file(weights, tmp_path):
    for name, numbers in (("train", [0, 1, 2]), ("test", [1, 3])):
        table = pd.DataFrame({"image": [encoded(view(number, 128, 128)) for number in numbers]})
        fill(tmp_path, {f"{name}-0.parquet": table.to_parquet()})
    assert vidmem.duplicates(tmp_path, **FAST).keep == ["train-0.parquet#0", "train-0.parquet#2"]

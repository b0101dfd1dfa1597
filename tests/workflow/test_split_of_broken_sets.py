"""A split counts the files that exist, and its lists hold out what its folders do, even if the metadata is wrong."""

import json
import shutil

import pandas as pd
import pytest

import vidmem
from long_videos import seconds
from robot_sets import robot_set
from trainer_folders import fill, view
from vidmem._inputs.video.files import POINTER_START
from vidmem.errors import VidmemError


def split(source, out, **options):
    return vidmem.split(source, out, 0.34, descriptor="sscd-128", progress=False, **options)


def images(folder):
    return fill(folder, {f"{name}.png": view(number, 128, 128) for number, name in enumerate("abc")})


def robots(folder, version):
    shots = [seconds(name, 0, 0.5) for name in ("one", "two", "other")]
    return robot_set(folder, version, [{"top": shot, "wrist": shot[:, ::-1]} for shot in shots])


def test_broken_files_are_on_no_list_and_repeated_rows_are_on_one(tmp_path):
    rows = "".join(f"{name}.png,text {number}\n" for number, name in enumerate("abcdefgabcd"))
    source = fill(images(tmp_path / "set"), {"d.png": b"", "e.png": b"junk", "f.png": POINTER_START})
    (source / "list.csv").write_text(f"path,caption\n{rows}")
    answer = split(source / "list.csv", tmp_path / "out").answer
    training, held_out = (list(pd.read_csv(tmp_path / "out" / side / "list.csv")["path"]) for side in ("training", "held-out"))
    assert sorted(training + held_out) == [f"{name}.png" for name in "aabbcc"]
    assert held_out == [held_out[0]] * 2
    assert [one["file"][0] for one in answer["unusable"]] == [*"defg"]
    assert answer["summary"][0] == "Duplicates: 0 of 3 files. Keep 3."


@pytest.mark.slow
def test_an_unread_format_stays_in_training_unless_it_is_empty_or_a_pointer(tmp_path):
    source = fill(images(tmp_path / "set"), {"d.exr": b"", "e.rar": POINTER_START, "f.rar": b"Rar!"})
    assert list(split(source, tmp_path / "out").items["side"][3:]) == ["left out", "left out", "training"]


@pytest.mark.slow
def test_a_file_that_breaks_keeps_its_last_copy_and_its_side(tmp_path):
    source = images(tmp_path / "set")
    before = split(source, tmp_path / "out", copy=True).items["side"]
    content = (source / "a.png").read_bytes()
    (source / "a.png").write_bytes(b"")
    assert split(source, tmp_path / "out", copy=True).items["side"][0] == "left out"
    assert (tmp_path / "out" / before[0] / "a.png").read_bytes() == content
    assert split(images(source), tmp_path / "out", copy=True, seed=1).items["side"].equals(before)


@pytest.mark.slow
@pytest.mark.parametrize("version", ["v2.1", "v3.0"])
@pytest.mark.parametrize("folder", ["videos", "wrist"])
def test_a_misnamed_folder_is_refused_and_the_hint_leaves_no_old_list(tmp_path, version, folder):
    source = robots(tmp_path / "set", version)
    split(source, tmp_path / "out")
    path = next(source.rglob(folder))
    path.rename(path.with_name("misnamed"))
    with pytest.raises(VidmemError, match=rf"(?s){folder}/.*misnamed/.*--exclude meta"):
        split(source, tmp_path / "out")
    assert "training-episodes.json" in split(source, tmp_path / "out", exclude=["meta"]).answer["removed"]


@pytest.mark.slow
def test_a_camera_that_was_not_downloaded_can_be_excluded(tmp_path):
    source = robots(tmp_path / "set", "v3.0")
    shutil.rmtree(source / "videos/wrist")
    with pytest.raises(VidmemError, match="--exclude"):
        split(source, tmp_path / "out")
    assert split(source, tmp_path / "out", exclude=["wrist"]).answer["examples"] == {"training": 2, "held-out": 1}


@pytest.mark.slow
def test_an_incomplete_episode_and_a_file_of_none_are_on_no_side(tmp_path):
    source = robots(tmp_path / "set", "v2.1")
    (source / "videos/chunk-000/top/episode_000001.mp4").rename(source / "videos/episode_1.mp4")
    assert len(split(source, tmp_path / "out").answer["unusable"]) == 3
    lists = [json.loads(path.read_text()) for path in (tmp_path / "out").glob("*-episodes.json")]
    assert sorted((own["episodes"]["."], own["other_items"]) for own in lists) == [([0], []), ([2], [])]
    assert not [path for side in ("training", "held-out") for path in (tmp_path / "out" / side).rglob("episode_*1.*")]

"""Each camera of each episode of a LeRobot data set is an item."""

import json
import shutil

import pytest

from robot_sets import counting, numbers_of, robot_set
from trainer_folders import fill, folder_source, footage, listed, read_all, view
from vidmem._inputs.listing import kept_listing
from vidmem._inputs.listing.folders.episode_lists import episode_files, save_episode_lists
from vidmem._inputs.listing.source_names import AUTO, File, named_sources
from vidmem._tools.split.files import sides_of_whole_files
from vidmem.errors import VidmemError

SPANS = [(0, 9), (9, 14), (14, 27)]
EPISODES = [{"top": counting(first, stop), "wrist": counting(30 + first, 30 + stop)} for first, stop in SPANS]
LAYOUTS = [("v2.0", "video"), ("v2.1", "image"), ("v3.0", "video"), ("v3.0", "image")]


@pytest.mark.parametrize(("version", "dtype"), LAYOUTS)
def test_an_item_has_the_frames_and_the_task_of_its_episode(tmp_path, version, dtype):
    read = read_all(robot_set(tmp_path, version, EPISODES, dtype), fps=16)
    items = footage(tmp_path)
    assert len(items) == 6
    for name, item in items.items():
        number = item.episode.number
        assert (item.example, item.caption) == (f"episode {number}", f"task {number}")
        assert f"episode {number})" in name or f"episode_{number:06d}" in name
        assert numbers_of(read[name][1]) == numbers_of(EPISODES[number][item.role])


def test_the_cameras_of_an_episode_are_one_source_in_each_of_several_data_sets(tmp_path):
    robot_set(tmp_path / "old", "v2.1", EPISODES)
    robot_set(tmp_path / "new", "v3.0", EPISODES)
    items = footage(tmp_path).values()
    sources = named_sources([File(item.clip_id, item.name, item.source, item.scene) for item in items], AUTO, [])
    assert len({*sources.values()}) == len({(sources[item.clip_id], item.episode) for item in items}) == 6


def test_version_2_keeps_the_ids_and_captions_of_plain_files_and_needs_only_its_info(tmp_path):
    fill(robot_set(tmp_path, "v2.1", EPISODES), {"videos/chunk-000/top/episode_000001.txt": "mine"})
    shutil.rmtree(tmp_path / "data")
    (tmp_path / "meta/episodes.jsonl").unlink()
    episodes, plain = ([*footage(tmp_path, exclude=patterns).values()] for patterns in ([], ["meta"]))
    assert [(one.clip_id, one.name, one.caption) for one in episodes] == [(one.clip_id, one.name, one.caption) for one in plain]
    assert all(item.episode for item in episodes)


@pytest.mark.parametrize("version", ["v2.1", "v3.0"])
def test_an_absent_camera_is_missing_unless_it_is_excluded(tmp_path, version):
    shutil.rmtree(next(robot_set(tmp_path, version, EPISODES).rglob("wrist")))
    assert [row["status"] for name, (row, _) in read_all(tmp_path).items() if "wrist" in name] == ["missing"] * 3
    assert {item.role for item in footage(tmp_path, exclude=["wrist"]).values()} == {"top"}


@pytest.mark.parametrize(
    ("keys", "words"), [({"video_path": "../{video_key}.mp4"}, "inside the data set"), ({"total_episodes": 4}, "only 3")]
)
def test_with_wrong_metadata_the_videos_are_read_whole_and_say_why(tmp_path, keys, words):
    info = robot_set(tmp_path, "v3.0", EPISODES) / "meta/info.json"
    info.write_text(json.dumps(json.loads(info.read_text()) | keys))
    assert [(item.episode, words in item.noticed) for item in footage(tmp_path).values()] == [(None, True)] * 2


@pytest.mark.parametrize(("version", "dtype"), LAYOUTS)
def test_the_list_of_a_side_stands_for_exactly_its_items(tmp_path, version, dtype):
    source = fill(tmp_path / "set", {"loose.png": view(0)})
    root = robot_set(source / "robot", version, EPISODES, dtype)
    fill(root, {"images/top/episode_000002/frame_000000.png": view(1)})
    assert [name for name, item in footage(source).items() if not item.episode] == ["loose.png"]
    examples = {"training": ("", "robot/episode 0"), "held-out": ("robot/episode 2",)}
    placed = {side: [item for item in footage(source).values() if item.example in own] for side, own in examples.items()}
    lists = save_episode_lists(tmp_path / "out", source, placed)
    assert lists.answer == {"training": {"robot": [0]}, "held-out": {"robot": [2]}}
    assert {side: [*listed(path).values()] for side, path in lists.paths.items()} == placed
    files = episode_files(placed, [*listed(source).values()])
    assert files.keys() == {path for path in root.rglob("*") if path.is_file()}
    held_out = {path.stem for path, file in files.items() if "held-out" in file.sides}
    assert held_out == (set() if version == "v3.0" else {"episode_000002", "info", "episodes"})
    lists.paths["training"].write_text(json.dumps({"folder": "../set", "episodes": {"robot": [0, 7]}}))
    with pytest.raises(VidmemError, match="no episode 7"):
        listed(lists.paths["training"])


def test_an_episode_that_an_earlier_split_has_parted_is_not_held_out(tmp_path):
    source = robot_set(tmp_path / "set", "v2.1", EPISODES[:1])
    top, wrist = footage(source).values()
    lists = save_episode_lists(tmp_path / "out", source, {"training": [top], "held-out": [wrist]})
    assert lists.answer == {"training": {".": [0]}, "held-out": {".": []}}


def test_episodes_inherit_the_id_the_side_and_the_copies_of_their_whole_file(tmp_path):
    whole, _ = footage(robot_set(tmp_path, "v3.0", EPISODES), exclude=["meta"]).values()
    items = [*footage(tmp_path).values()]
    ids = [item.clip_id for item in items if item.role == "top"]
    assert ids[0] == whole.clip_id
    assert sides_of_whole_files(items, {f"name {whole.name}": "training"}) == dict.fromkeys(ids, "training")


def test_a_kept_listing_has_the_episodes(tmp_path, monkeypatch):
    monkeypatch.setattr(kept_listing, "LISTED_FILES", 2)
    kept = kept_listing.KeptListing(tmp_path / "lists", [folder_source(robot_set(tmp_path / "set", "v3.0", EPISODES))], 1)
    first = kept.items(0)
    assert kept.folder.is_dir()
    assert kept.items(0) == first

"""A row with a start and an end covers these seconds, and no frame beside them."""

import json

import pandas as pd
import pytest

from long_videos import write
from robot_sets import counting, numbers_of
from trainer_folders import fill, folder_source, footage
from training_sets import examples_in
from vidmem._inputs.datasets.reading import Wanted, read_items
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.examples.assembly import UNTIMED, Examples
from vidmem._inputs.listing.source_column import column_values
from vidmem._inputs.setup.duplicate_settings import settings_of_sides
from vidmem._inputs.setup.folder_audit import completed_config
from vidmem._inputs.setup.inventory import inventory
from vidmem._inputs.setup.sides import settle
from vidmem._tools.duplicates.deletable import verdicts
from vidmem._tools.split.files import audit_command
from vidmem.errors import VidmemError

WANTED = Wanted(8, (32, 32), 16, "stretch")


@pytest.fixture
def root(tmp_path):
    return write(tmp_path / "set/a.mp4", counting(0, 64)).parent


def items(root, content, name="list.csv", **keys):
    return list_source(folder_source(fill(root, {name: content}) / name, **keys) | {"kind": "list"})


@pytest.mark.parametrize(
    "cells",
    [
        {"start": 1.5, "end": 3},
        {"start_s": 1.5, "end_s": 3, "duration": 4},
        {"start_time": "00:00:01.500", "end_time": "0:03"},
        {"Start Time (seconds)": 1.5, "End Time (seconds)": 3, "Start Frame": 25, "End Frame": 48},
        {"start_timestamp": "00:00:01,500", "stop_timestamp": "0 days 00:00:03"},
        {"start_ms": 1500, "end_ms": 3000},
        {"start_sec": 1.5, "duration": 1.5},
        {"start_frame": 24, "end_frame": 48},
        {"start_frame": 45, "end_frame": 90, "fps": 30},
    ],
)
def test_the_usual_columns_and_times(root, cells):
    table = pd.DataFrame([{"video_path": "a.mp4", **cells}])
    forms = {"csv": table.to_csv(index=False), "jsonl": table.to_json(orient="records", lines=True)}
    for ending, content in (forms | {"parquet": table.to_parquet()}).items():
        (item,) = items(root, content, f"list.{ending}")
        assert (item.name, item.start_s, item.end_s) == ("a.mp4 (1.5 to 3 s)", 1.5, 3)


def test_windows_and_whole_videos_have_exactly_the_frames_between_rounded_times(root):
    first, second, third, short, *_ = items(root, "path,start,end\na.mp4,2.062,3.063\na.mp4,2.062,2.25", windows=3)
    records = read_items([first, second, third, short], WANTED)
    assert [numbers_of(record.frames) for record in records] == [[*range(33, 41)], [*range(41, 49)], [], [33, 34, 35]]
    video = Recording.of_provenance(json.dumps({"recording": Recording.of_item(first, WANTED).stated()}))
    assert numbers_of(frame for _, frame, _ in video.pictures(range(99))) == [*range(33, 49)]
    assert video.seconds() == pytest.approx((1.001, 1.001))
    assert first.clip_id != short.clip_id
    assert video.fingerprint != Recording.of_item(short, WANTED).fingerprint


@pytest.mark.parametrize("start", ["start", "start_s", "Start S"])
def test_the_first_segment_keeps_the_id_that_targets_and_labels_name(root, start):
    rows = "\na.mp4,1,2\na.mp4,1,3\na.mp4,1,2"
    released = items(root, f"path,{'unknown' if start == 'start' else start},other{rows}")
    first, second, repeated = items(root, f"path,{start},end{rows}")
    assert first.clip_id == repeated.clip_id == released[0].clip_id != second.clip_id


@pytest.mark.parametrize("end", ["happy", "0", "-5", "2024-01-01", b"bytes", pd.Timedelta(seconds=2)])
def test_columns_that_state_no_end_or_label_change_nothing(root, end):
    table = pd.DataFrame([{"path": "a.mp4", "start_s": 1, "end": end, "label": b"bytes"}])
    assert repr(items(root, table.to_parquet(), "list.parquet")) == repr(items(root, "path,start_s\na.mp4,1"))


@pytest.mark.parametrize("given", ["", "metadata.csv"])
def test_a_row_with_wrong_times_is_named_and_replaces_no_segment(root, given):
    fill(root, {"metadata.csv": "file_name,start,end\na.mp4,0,1\na.mp4,3,3"})
    config = completed_config(settings_of_sides("run", {"training": {"path": str(root / given)}}))
    assert "such as line 3" in " ".join(inventory(config))
    (source,) = config["corpora"]["training"]["sources"]
    assert [part.set_aside for part in Examples(source, list_source(source)).parts.values()] == ["", UNTIMED]


def test_a_file_is_not_deleted_for_its_segments(root):
    examples = examples_in(fill(root, {"metadata.csv": "file_name,start,end\na.mp4,0,1"}))
    assert verdicts(examples, dict.fromkeys(examples.parts, "a duplicate"))["a.mp4"].keep


def test_the_audit_after_a_split_includes_what_the_split_did(root):
    config = completed_config(settings_of_sides("run", {"training": {"path": str(root), "include": ["a.mp4"]}}))
    assert "--include a.mp4" in audit_command(config, {"training": root, "held-out": root}, True, True)


def test_a_cut_clip_with_a_row_for_each_caption_is_read_whole(root):
    assert {item.end_s for item in items(root, "path,start,end,text\na.mp4,107,111,dawn\na.mp4,107,111,sun")} == {None}


def test_a_segment_after_the_end_has_a_reason(root):
    _, late = items(root, "path,start,end\na.mp4,0,1\na.mp4,7,8")
    assert "no frame at 7 s" in read_items([late], WANTED)[0].reason


@pytest.mark.parametrize("times", ["2,6", "107,117", "2024-01-01 10:00,2024-01-01 10:01"])
def test_a_clip_with_the_times_of_its_original_is_read_whole(root, times):
    (clip,) = items(root, f"file_name,start_time,end_time\na.mp4,{times}", "metadata.csv")
    assert repr(clip) == repr(*items(root, "path\na.mp4"))
    assert [*footage(root)] == ["a.mp4"]


def test_the_metadata_of_a_folder_cuts_its_videos(root):
    fill(root, {"metadata.csv": "file_name,start,end,text,who\na.mp4,0,1,dawn,x\na.mp4,3,,noon,y"})
    found = {name: (item.caption, item.row.line, item.scene) for name, item in footage(root).items()}
    assert found == {"a.mp4 (0 to 1 s)": ("dawn", 2, "a.mp4"), "a.mp4 (from 3 s)": ("noon", 3, "a.mp4")}
    assert [*dict(column_values(zip(found, found), "who", folder_source(root))).values()] == ["x", "y"]
    assert [*footage(root, include=["*.mp4"])] == ["a.mp4"]


def test_two_sides_may_have_segments_of_one_file_but_not_one_list(root, tmp_path):
    def settled(held_out):
        return settle(
            completed_config(settings_of_sides("run", {"training": {"path": str(root)}, "held-out": {"path": held_out}}))
        )

    fill(root, {"metadata.csv": "file_name,start,end\na.mp4,0,1"})
    other = fill(tmp_path / "other", {"metadata.csv": "file_name,start,end\na.mp4,2,3"})
    (other / "a.mp4").symlink_to(root / "a.mp4")
    assert settled(str(other)) == ({}, [])
    with pytest.raises(VidmemError, match="files of their own"):
        settled(str(root))


@pytest.mark.parametrize(
    ("name", "times", "item"),
    [("train.csv", ",", "a.mp4"), ("metadata.csv", ",", "a.mp4"), ("metadata.csv", "1,2", "a.mp4 (1 to 2 s)")],
)
def test_an_absolute_path_names_the_link_to_its_file(root, tmp_path, name, times, item):
    side = fill(tmp_path / "side", {name: f"file_name,text,start_time,end_time\n{root / 'a.mp4'},dawn,{times}"})
    (side / "a.mp4").symlink_to(root / "a.mp4")
    assert footage(side)[item].caption == "dawn"

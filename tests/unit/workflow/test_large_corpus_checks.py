"""The checks before the first job look at a bounded part of a large corpus."""

import os
from collections import Counter

import pandas as pd

from vidmem._base.folder_walk import first_files, walk_folder
from vidmem._base.store import save_table
from vidmem._workflow import reread
from vidmem._workflow.feature_origin import computed_by


def test_the_first_file_is_found_without_entering_the_other_folders(tmp_path, monkeypatch):
    for number in range(20):
        (tmp_path / str(number)).mkdir()
        (tmp_path / f"{number}/a.mp4").touch()
    (tmp_path / "0/loop").symlink_to(tmp_path)
    assert sorted(first_files(tmp_path)) == sorted(entry.path for entry in walk_folder(tmp_path))
    assert list(first_files(tmp_path / "absent")) == []
    entered = []
    scandir = os.scandir
    monkeypatch.setattr(os, "scandir", lambda folder: entered.append(folder) or scandir(folder))
    next(first_files(tmp_path))
    assert len(entered) == 2


def test_a_cause_of_failure_is_tried_a_few_times_and_hides_no_other():
    damaged = {f"clip-{number}": ("undecodable", f"{number} of 900 frames are damaged") for number in range(100)}
    tried = reread.sample_failures(damaged, Counter())
    assert len(tried) == reread.TRIED_PER_CAUSE
    rare = {"rare": ("undecodable", "no decoder for the codec of the video")}
    assert reread.sample_failures(damaged | rare, Counter(map(reread.cause_of_failure, tried.values()))) == rare


def test_the_origin_of_features_is_that_of_their_first_row(tmp_path):
    path = tmp_path / "0.flows.parquet"
    for columns, expected in (({"computed_by": ["dis 1", "x"]}, "dis 1"), ({"computed_by": []}, ""), ({"a": [1]}, "")):
        save_table(path, pd.DataFrame(columns))
        assert computed_by(path) == expected
    path.write_bytes(b"cut short")
    assert computed_by(path) == ""

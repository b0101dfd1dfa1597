"""What a following process keeps stays right and bounded, and a signal never tears its outputs."""

import os
import signal

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.extract.clip_features import listed_features
from vidmem._audit.pipeline import sample_shards
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.shards import load_shards
from vidmem._base.store import save_array, save_table
from vidmem._config.audit import Audit
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys
from vidmem._run import paths
from vidmem._run.followed_files import followed_files, note_followed
from vidmem._tools.follow import stopping

MATCH_TABLES = [
    table(set="generated-mine", part=0)
    for table in (paths.MATCHES(kind="content"), paths.MATCHES(kind="motion"), paths.VERIFIED)
]


def save_new(folder, values):
    """A shard of images whose pixels and features all have the image's value."""
    clips = clip_table(
        [clip_row({"enlarged_to": [256, 256]}, clip_id=name, first=place, count=1) for place, name in enumerate(values)]
    )
    numbers = np.array(list(values.values()))
    save_table(folder / "0.clips.parquet", clips)
    save_array(folder / "0.frames.npy", numbers.astype(np.uint8).repeat(3).reshape(-1, 1, 1, 3))
    for name in ("descriptors", "flows", "pooled"):
        save_array(folder / f"0.{name}.npy", numbers.astype(np.float16)[:, None])
    for name in ("descriptors", "flows"):
        save_table(folder / f"0.{name}.parquet", clips[["clip_id"]].assign(computed_by="test"))
    for table in MATCH_TABLES:
        save_table(table.below(folder.parents[2]), pd.DataFrame({"query": clips["clip_id"], "score": numbers}))


def test_shards_follow_new_renamed_and_deleted_samples(tmp_path, monkeypatch):
    monkeypatch.setattr(sample_shards, "SMALL_SHARD", 2)
    audit = Audit(completed_config(with_source_keys("run", {"training": {"path": "a"}}, {"mine": {"path": "b"}})))
    audit.root = str(tmp_path)
    folder = tmp_path / "work/data/generated-mine"
    shards = sample_shards.SampleShards(audit, folder.name)
    values = {}
    updates = [
        ({f"old{number}": number for number in range(20)}, {}, 1),
        ({"a": 50}, {}, 2),
        ({"a": 51}, {"a": "b"}, 2),
        ({}, {"old3": None}, 2),
        ({"c": 52, "d": 53, "e": 54}, {}, 1),
    ]
    for new, changes, n_shards in updates:
        kept = {name: changes.get(name, name) for name in values if changes.get(name, name)}
        values = {now: values[name] for name, now in kept.items()} | new
        if new:
            save_new(folder, new)
        shards.update(kept, bool(new))
        for kind in ("content", "motion"):
            features = listed_features(folder / f"shards-{kind}.json", kind)
            assert {name: features.of(name).item() for name in features.clips["clip_id"]} == values
        for table in MATCH_TABLES:
            assert dict(pd.read_parquet(table.below(tmp_path)).itertuples(index=False)) == values
        frames = Frames.listed([folder / "shards-frames.json"])
        assert {name: np.unique(frames.of(folder.name, name)).item() for name in values} == values
        assert len(load_shards(folder / "shards-clips.json")["clips"]) == len(list(folder.glob("*.frames.npy"))) == n_shards


def test_only_a_later_signal_interrupts_and_not_while_outputs_are_replaced(monkeypatch):
    stop = stopping.Stop()
    written = []

    def publish():
        with stop.postponed():
            signal.raise_signal(signal.SIGINT)
            written.append("verdict")

    with stop.listening():
        monkeypatch.setattr(stopping, "SAME_REQUEST_S", 1000)
        signal.raise_signal(signal.SIGTERM)
        signal.raise_signal(signal.SIGTERM)
        assert stop.is_asked
        monkeypatch.setattr(stopping, "SAME_REQUEST_S", -1)
        with pytest.raises(KeyboardInterrupt):
            publish()
    assert written


def test_the_workflow_remakes_a_followed_output_once(tmp_path):
    verdict = tmp_path / "verdict.json"
    verdict.write_text("{}")
    note_followed(tmp_path, [verdict])
    assert followed_files(tmp_path) == [verdict.as_posix()]
    os.utime(verdict, (0, verdict.stat().st_mtime + 5))
    assert not followed_files(tmp_path)

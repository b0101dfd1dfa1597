"""A shard that goes on after a kill, or whose part has grown, decodes only new videos and equals a fresh one."""

import errno
import os
from pathlib import Path

import numpy as np
import pytest

from footage import write_video
from vidmem._audit.extract.scale import SSCD_SCALE
from vidmem._audit.pipeline import resumed_shard
from vidmem._audit.pipeline.files import extract_shard
from vidmem._audit.pipeline.records import Flow, Settings
from vidmem._audit.pipeline.resumed_shard import ShardJob
from vidmem._audit.stages.extract import extract_from_files, stored_videos
from vidmem._audit.stages.read import read_listed
from vidmem._base import file_contents
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.kept_listing import KeptListing
from vidmem._inputs.video.reader import Video

VIDEOS = 10


class Pixels:
    """Takes the place of SSCD."""

    computed_by = "pixels"
    scale = SSCD_SCALE
    dimension = 512
    batch = 4
    is_on_gpu = False

    def __call__(self, frames, size=None):
        return np.array([np.resize(frame, 512) for frame in frames], np.float16).reshape(-1, 512)


def change(first, second):
    """Takes the place of DIS."""
    return (np.float32(second) - first).transpose(2, 0, 1)[:2] / 50


class Lab:
    """A list in the layout of WebVid, of which one file is missing and one is damaged. No feature cache is in use."""

    def __init__(self, folder):
        self.folder = folder
        self.decoded = []
        self.killed_after = None
        for number in range(2, VIDEOS):
            write_video(folder / f"{number}.mp4", frames=2 + number, size=(32, 32 + 2 * number))
        (folder / "1.mp4").write_bytes(b"no video")
        (folder / "list.csv").write_text("videoid,name\n" + "".join(f"{one},clip {one}\n" for one in range(VIDEOS)))

    def source(self, **keys):
        return {
            "name": "w",
            "kind": "webvid",
            "path": str(self.folder / "list.csv"),
            "split": "member",
            "fps": 8,
            "fit": "crop",
        } | keys

    def readable(self, **keys):
        return {item.name for item in list_source(self.source(**keys))} - {"0", "1"}

    def run(self, shards=1, whole=True, fresh=False, side=128, **keys):
        """Run the jobs of all shards, and return the bytes of their files. A fresh run knows no pieces."""
        self.decoded.clear()
        corpus = {"frames": 4, "size": [32, 32], "min_information": 0, "sources": [self.source(**keys)]}
        settings = Settings(whole=whole, frames=4, size=(32, 32), describe=Pixels(), flow=Flow("dis", side, 16))
        listing = KeptListing(self.folder / "lists", corpus["sources"], shards)
        data = self.folder / ("fresh" if fresh else "data")
        for path in data.glob("*"):  # as Snakemake does
            path.unlink()
        for shard, digest in enumerate(listing.digests()):
            job = ShardJob(self.folder / "extracted", shard, shards, "", f"{keys} {digest}", "fraction" in keys)
            content = {group: str(data / f"{shard}.{group}") for group in ("clips", "descriptors", "rows")}
            motion = {group: str(data / f"{shard}.{group}") for group in ("flows", "pairs")}
            if not whole:
                content |= motion | {"pooled": str(data / f"{shard}.pooled")}
            read_listed(corpus, "c", listing.items(shard), settings, content, None if fresh else job)
            if whole and fresh:
                extract_shard(stored_videos(content["clips"], None), settings, motion)
            elif whole:
                extract_from_files(content["clips"], settings, motion, job)
        return {path.name: path.read_bytes() for path in data.iterdir()}

    def kept(self):
        return [path for path in (self.folder / "extracted").rglob("*") if path.is_file() and path.suffix != ".json"]


@pytest.fixture
def lab(tmp_path, monkeypatch):
    made = Lab(tmp_path)
    opened = Video.__init__

    def counted(video, file, *arguments, **keys):
        if (name := Path(file).stem) != "1" and made.decoded[-1:] != [name]:
            if len(made.decoded) == made.killed_after:
                made.killed_after = None
                raise KeyboardInterrupt
            made.decoded.append(name)
        opened(video, file, *arguments, **keys)

    monkeypatch.setattr(Video, "__init__", counted)
    monkeypatch.setattr("vidmem._audit.extract.flow._load_dis", lambda: change)
    return made


@pytest.mark.parametrize(("before", "after", "whole"), [(1, 1, True), (2, 4, True), (3, 2, True), (1, 2, False)])
def test_a_grown_part_decodes_only_its_new_videos(lab, before, after, whole):
    lab.run(before, whole, fraction=0.5)
    assert set(lab.decoded) == lab.readable(fraction=0.5) != set()
    grown = lab.run(after, whole, fraction=1)
    assert set(lab.decoded) == lab.readable() - lab.readable(fraction=0.5) != set()
    assert grown == lab.run(after, whole, fresh=True)
    assert {path.stat().st_ino for path in lab.kept()} == {path.stat().st_ino for path in (lab.folder / "data").iterdir()}


@pytest.mark.parametrize("killed_after", [5, 13], ids=["descriptors", "flow"])
def test_a_killed_job_goes_on(lab, monkeypatch, killed_after):
    monkeypatch.setattr(resumed_shard, "PIECE_S", 0)
    lab.killed_after = killed_after
    with pytest.raises(KeyboardInterrupt):
        lab.run()
    resumed = lab.run()
    assert len(lab.decoded) == 2 * len(lab.readable()) - 5  # the other job runs whole
    assert resumed == lab.run(fresh=True)
    assert lab.kept() == []


def test_a_forced_job_decodes_again(lab):
    lab.run(fraction=0.5)
    lab.run(fraction=0.5)
    assert set(lab.decoded) == lab.readable(fraction=0.5)


def test_files_that_arrive_or_are_replaced_are_read(lab, monkeypatch):
    monkeypatch.setenv(file_contents.RECORD, str(lab.folder / "contents.jsonl"))  # as in a job, here without any hash
    lab.run(fraction=1)
    write_video(lab.folder / "0.mp4")
    replaced = lab.folder / "5.mp4"
    state = replaced.stat()
    replaced.write_bytes(replaced.read_bytes().replace(b"Lavf", b"Lavg"))
    os.utime(replaced, ns=(state.st_atime_ns, state.st_mtime_ns))
    (lab.folder / "6.mp4").chmod(0o600)
    again = lab.run(fraction=1)
    assert set(lab.decoded) == {"0", "5"}
    assert again == lab.run(fresh=True)


@pytest.mark.parametrize("keys", [{"fps": 4}, {"side": 160}])
def test_features_of_other_settings_are_not_taken(lab, keys):
    lab.run(fraction=0.5)
    assert lab.run(**keys) == lab.run(fresh=True, **keys)


@pytest.mark.parametrize("name", ["flows", "clips", "index.json"])
def test_a_damaged_piece_costs_only_time(lab, name):
    lab.run(fraction=0.5)
    for path in (lab.folder / "extracted").rglob(name):
        content = bytearray(path.read_bytes())
        content[len(content) // 2] ^= 255
        path.write_bytes(content)
    assert lab.run() == lab.run(fresh=True)


def test_a_part_grows_on_a_file_system_without_hard_links(lab, monkeypatch):
    def refuse(*_):
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr(os, "link", refuse)
    lab.run(fraction=0.5)
    lab.run(2)
    assert set(lab.decoded) == lab.readable() - lab.readable(fraction=0.5)
    assert lab.kept() == []

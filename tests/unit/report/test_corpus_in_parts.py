"""What is computed from the parts of a clip table equals what the whole table gives."""

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.search.references import ReferenceShards
from vidmem._audit.sources import table
from vidmem._audit.sources.naming import SortedFiles, stated_sources
from vidmem._audit.sources.table import Sources, Versions
from vidmem._base import clip_shards, packed
from vidmem._base.clip_shards import ClipShards
from vidmem._base.clip_table import choose_negatives, clip_row, clip_table, is_usable, usable
from vidmem._base.identity import hash_text
from vidmem._base.store import load_table, load_tables, save_table
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._inputs.datasets.items.item import shard_of_clip
from vidmem._inputs.datasets.recording import Recording
from vidmem._report import digests
from vidmem._report.corpus_counts import CorpusCounts
from vidmem._report.covered_videos import CoveredVideos
from vidmem.errors import VidmemError

SHARDS = 4


def row_of(number):
    """Clips 0 to 29 are two starts each of 15 files. The next 6 are held out, and the last 4 are missing."""
    file = f"{number // 2}.mp4"
    recording = Recording(file, "", "folder", 8, (8, 8), frames=9, fingerprint=f"f{number}")
    seconds = {"compared": 1.0, "present": 1.0 + number % 2, "lost": 0.0, "why": "cut" * (number % 2)}
    about = {"file": file, "recording": recording.stated(), "seconds": seconds}
    state = {"status": "missing", "reason": f"error {number}"} if number >= 36 else {"count": 9, "fps": 8.0}
    split = "heldout" if 30 <= number < 36 else "member"
    return clip_row(about, clip_id=f"c{number}", set="corpus-a", split=split, caption=f"é\x1e{-number}", pixels="p", **state)


@pytest.fixture
def paths(tmp_path, monkeypatch):
    monkeypatch.setattr(clip_shards, "BATCH_BYTES", 1)
    monkeypatch.setattr(packed, "RUN_ITEMS", 7)
    monkeypatch.setattr(packed, "BLOCK_ITEMS", 3)
    paths = [str(tmp_path / f"corpus-a/{shard}.clips.parquet") for shard in range(SHARDS)]
    for shard, path in enumerate(paths):
        save_table(path, clip_table(row_of(number) for number in range(40) if shard_of_clip(f"c{number}", SHARDS) == shard))
    return paths


@pytest.mark.parametrize("n_listed", [1, 3, SHARDS])
def test_rows_come_in_the_order_of_the_table_whatever_was_asked_before(paths, n_listed):
    whole = load_tables(paths[:n_listed])
    shards = ClipShards(paths[:n_listed])
    for ids in ([], ["c9", "unknown", ""], list(whole["clip_id"][::-2])):
        pd.testing.assert_frame_equal(shards.rows(ids), whole[whole["clip_id"].isin(ids)].reset_index(drop=True))


def test_frames_read_only_the_shard_of_a_clip_and_only_once(paths, monkeypatch):
    read = []
    monkeypatch.setattr(clip_shards, "load_table", lambda path: read.append(path) or load_table(path))
    frames = Frames(paths, [])
    assert not read
    name = load_table(paths[2])["clip_id"][0]
    assert frames.recording("corpus-a", name) == frames.recordings("corpus-a", [name])[name]
    assert read == [paths[2], paths[0]]  # the first shard gives the types of the columns


def test_a_sample_is_a_permutation_of_the_sorted_ids(paths):
    ids = np.array(sorted(usable(load_tables(paths))["clip_id"]))
    assert ClipShards(paths).sample(5, np.random.default_rng(0)) == list(ids[np.random.default_rng(0).permutation(36)[:5]])


def test_digests_are_those_of_the_sorted_rows(paths, monkeypatch):
    monkeypatch.setattr(digests, "HASHED_ITEMS", 5)
    monkeypatch.setattr(digests, "is_whole", lambda _: True)
    whole = load_tables(paths)

    def slow(*columns):
        return hash_text(*sorted("\x1e".join(map(str, row)) for row in whole[list(columns)].itertuples(index=False)))

    found = digests.CorpusDigests(ClipShards(paths).each())
    identity = found.identity({})
    assert found.sha256 == slow(*digests.LISTED, "pixels", "information", "status")
    assert identity["items_sha256"] == slow(*digests.LISTED, "status")
    assert identity["pixels_sha256"] == slow("set", "clip_id", "pixels")
    assert identity == digests.CorpusDigests([whole]).identity({})


def test_a_cause_is_counted_across_shards(paths):
    counts = CorpusCounts(ClipShards(paths))
    assert counts.training == {"missing": 4, "ok": 30}
    lost = {"n": 4, "of": 34, "status": "missing", "cause": "error 36", "n_cause": 4, "file": "18.mp4"}
    assert counts.unusable == {"training": lost, "held_out": None}


def test_a_file_counts_once_although_its_starts_lie_in_several_shards(paths):
    videos = CoveredVideos()
    for clips in ClipShards(paths).each():
        videos.add(
            clips, is_usable(clips) & (clips["split"] == "member"), dict.fromkeys(clips["clip_id"], 0) | {"c0": 8, "c1": 7}
        )
    found = videos.coverage()
    assert [found[key] for key in ("compared_s", "present_s", "n_partial", "n_without_motion")] == [15, 30, 15, 29]
    assert videos.sha256() == hash_text(*sorted(f"f{number}" for number in range(40)))


def test_sources_are_stored_in_parts_with_a_checksum(tmp_path, monkeypatch):
    monkeypatch.setattr(table, "PART_ROWS", 3)
    ids = [f"c{number}" for number in range(20)]
    stated = Sources(pd.DataFrame({"clip_id": ids, "is_training": True, "training_source": [f"é/{name}" for name in ids]}))
    assert stated.real_items(5, seed=1) == choose_negatives(ids, 5, seed=1)
    sources = stated.with_versions([Versions(("c1", "c9"), ("c5",), ("c7",))]).with_neighbours({"c2": "c1 c9"})
    path = tmp_path / "sources.parquet"
    sources.save(path)
    loaded = Sources.load(path)
    assert loaded.digest == sources.digest == Sources(load_table(path)).digest != stated.digest
    assert (loaded.of("c9"), loaded.of("unknown-w1"), loaded.n_sources, loaded.scene_size("c9")) == ("é/c1", "unknown", 18, 2)
    path.write_bytes(path.read_bytes().replace(b"c19", b"c91"))
    with pytest.raises(VidmemError, match="CRC"):
        Sources.load(path)


def test_a_corpus_without_a_usable_item_has_an_empty_table_of_sources(tmp_path):
    stated_sources(SortedFiles([]), [], ()).save(tmp_path / "sources.parquet")
    sources = Sources.load(tmp_path / "sources.parquet").with_versions([Versions(("a", "b"))])
    assert (sources.n_sources, sources.n_distinct, sources.real_items(3, seed=0), sources.versions) == (0, 0, [], {})
    assert [names for names, _ in sources.searches(["a"], ReferenceShards([], [], []))] == [["a"]]

"""An exact copy of seconds that the settings leave out never gives the answer 'no evidence', or the exit status 0."""

import json

import numpy as np
import pytest
import yaml

from forked_snakemake import command
from long_videos import seconds, write

slow = pytest.mark.slow


@pytest.mark.parametrize(
    ("long_side", "corpus", "keys", "words"),
    [
        ("clips", {}, {"coverage": "windows"}, "s of the training videos"),
        pytest.param("made", {}, {"coverage": "windows"}, "s of the samples", marks=slow),
        pytest.param("clips", {"frames": 1}, {"coverage": "windows"}, "s of the training videos", marks=slow),
        pytest.param("clips", {}, {"longest_video_s": 2}, "s of the training videos", marks=slow),
        pytest.param("made", {}, {"longest_video_s": 2}, "s of the samples", marks=slow),
    ],
)
def test_the_answer_is_inconclusive_and_says_what_was_compared(tmp_path, weights, long_side, corpus, keys, words):
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    copied = seconds("one", 0, 2)
    for side in ("clips", "made"):
        write(tmp_path / side / "a.mp4", np.concatenate([seconds("other", 0, 3), copied]) if side == long_side else copied)
    config = {
        "run": "mine",
        "shards": 1,
        "descriptors": {"preset": "sscd-128"},
        "content": {"threshold": 0.9},
        "corpora": {"mine": corpus | {"sources": [{"name": "clips", "kind": "folder", "path": "clips"}]}},
        "models": {"made": {"kind": "files", "corpus": "mine", "path": "made"}},
    }
    (tmp_path / "audit.yaml").write_text(yaml.safe_dump(config | keys))
    ended = command(tmp_path, "content", "audit.yaml", "--cores", "1", "--fail-on-copies")
    assert (ended.returncode, "made was not fully examined" in ended.stderr) == (3, True), ended.stderr[-3000:]
    content = json.loads((tmp_path / "results/mine/content.json").read_text())["models"]["made"]["content"]
    assert (content["answer"], content["rule"]) == ("inconclusive", "unsearched_seconds")
    assert f"of 5.0 {words}" in " ".join(ended.stdout.split())


@slow
def test_seconds_beyond_the_limit_fail_a_search_for_duplicates_and_a_broken_file_does_not(tmp_path, weights):
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    write(tmp_path / "clips/a.mp4", seconds("one", 0, 4))
    write(tmp_path / "clips/b.mp4", seconds("other", 0, 1))
    (tmp_path / "clips/empty.mp4").touch()
    words = ["duplicates", "clips", "--cores", "1", "--fail-on-leaks", "--config", "descriptors={preset: sscd-128}"]
    assert [command(tmp_path, *words, *more).returncode for more in ([], ["longest_video_s=2"])] == [0, 3]

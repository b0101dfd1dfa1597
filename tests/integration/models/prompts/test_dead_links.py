"""Prompts without a usable video come last in every order, and published lists find their items."""

import json
import logging

import pandas as pd
import pytest

from vidmem._base.clip_table import clip_row, clip_table
from vidmem._models.prompts.audit_prompts import prompts_of_file, prompts_of_shards
from vidmem._models.prompts.caption_ranks import curated_ranks, ranks_by_duplicates, ranks_by_repeats
from vidmem._models.prompts.curation import curate, static_signals
from vidmem._report.exhibits.prompt_card import prompt_card


def corpus(lost="gone"):
    """A clip table and its static signals. The caption `dead` has the most copies and repeats."""
    rows = [
        *((f"a{number}", "dead", lost, 9, None) for number in range(4)),
        ("b1", "half", lost, 5, None),
        ("b2", "half", "ok", 1, 0),
        ("b3", "half", "ok", 1, 0),
        ("c1", "reposted", "ok", 1, 0),
        ("c2", "reposted", "ok", 1, 7),
        ("d1", "single", "recovered", 2, 3),
    ]
    clips = clip_table(
        clip_row({"url": f"file:///{name}", "file": f"v{name}"}, clip_id=name, caption=text, status=status, reason="why")
        for name, text, status, *_ in rows
    ).assign(split="member", copies=[row[3] for row in rows])
    duplicates = pd.array([row[4] for row in rows], "Int64")
    clusters = clips[["clip_id"]].assign(cluster=clips["clip_id"], n_near_duplicate_clips=duplicates, cluster_reason="")
    return clips, static_signals(clips, clusters, 0.65)


def targets(clips, ranks, limit=0, splits=("member",)):
    return list(prompts_of_shards((clips[row : row + 1] for row in range(len(clips))), splits, limit, ranks)["target"])


@pytest.mark.parametrize("lost", ["missing", "gone", "undecodable", "mismatch"])
def test_every_order_ends_with_the_dead_caption_and_takes_live_targets(lost):
    clips, signals = corpus(lost)
    orders = [
        (None, ["d1", "b2", "c1", "a0"]),
        (ranks_by_duplicates([signals]), ["c1", "d1", "b2", "a0"]),
        (ranks_by_repeats([clips]), ["b2", "c1", "d1", "a0"]),
        (curated_ranks([signals]), ["d1", "b2", "c1", "a0"]),
    ]
    for ranks, expected in orders:
        assert targets(clips, ranks) == expected
        assert targets(clips, ranks, 1) == expected[:1]
    curated = curate(signals, {}, [], "corpus", "MIT")
    assert curated.iloc[-1][["prompt", "rank"]].tolist() == ["dead", 4]
    assert "without a usable video or image: 1." in prompt_card("c", "f", curated, {})


def test_the_log_counts_the_dead_captions(caplog):
    with caplog.at_level(logging.INFO, "vidmem"):
        targets(corpus()[0], None, 2)
    assert "1 of 4 training captions have no usable video" in caplog.text
    assert "0 of the 2 chosen prompts" in caplog.text


def test_a_held_out_video_does_not_stand_for_a_dead_training_video():
    clips, _ = corpus()
    clips = pd.concat([clips, clips[:1].assign(clip_id="h", split="heldout", status="ok", copies=0)], ignore_index=True)
    assert targets(clips, ranks_by_repeats([clips]), 1, ["member", "heldout"]) == ["b2"]
    assert targets(clips, None, 0, ["member", "heldout"])[-1] == "a0"


@pytest.mark.parametrize(
    "columns",
    [
        {"Caption": list("xyz"), "URL": ["file:///a0", "file:///c2", "file:///other"], "type": "VM"},
        {"prompt": list("xyz"), "urls": ["['file:///a0']", json.dumps(["file:///a1", "file:///c2"]), "[]"]},
        {"name": list("xyz"), "videoid": ["va0", "vc2", "other"]},
        {"prompt": list("xyz"), "target": ["a0", "c2", ""]},
    ],
    ids=["laion", "membench", "webvid", "own"],
)
def test_a_listed_prompt_gets_its_item_as_target(tmp_path, columns):
    pd.DataFrame(columns).to_csv(tmp_path / "prompts.csv", index=False)
    prompts = prompts_of_file(tmp_path / "prompts.csv", corpus()[0])
    assert list(zip(prompts["prompt"], prompts["target"])) == [("y", "c2"), ("z", ""), ("x", "a0")]

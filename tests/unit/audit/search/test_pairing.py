"""Which training item a sample is paired with, and which mismatched one."""

import pandas as pd
import pytest

import paper_equations as paper
from search_corpus import descriptors, save_corpus
from vidmem._audit.extract.clip_features import load_features
from vidmem._audit.search.pairing import (
    FAILED,
    MISSING,
    UNTRAINED,
    PairChoices,
    closest_choices,
    datasets_of,
    mismatched_choices,
    own_choices,
)
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.clip_shards import ClipShards
from vidmem._base.clip_table import clip_row, clip_table

DEAD = {"status": "gone", "reason": "dead link"}
CORPUS = {
    "wave-1": {"caption": "waves"},
    "wave-2": {"caption": " waves "},
    "wave-dead": {"caption": "waves", **DEAD},
    "wave-held": {"caption": "waves", "split": "heldout"},
    "snow": {"caption": "snow", **DEAD},
    "city": {"caption": "city", "split": "heldout"},
    "photo": {"caption": "a cat", "split": "image", "source": "images"},
    "plain": {},
    "dog-image": {"caption": "a dog", "split": "image", "source": "images"},
    "dog-video": {"caption": "a dog"},
}
WAVES = PairChoices(("wave-1", "wave-2"), "videos")


@pytest.mark.parametrize(
    ("sample", "expected"),
    [
        ({"caption": "waves", "target": "wave-1"}, WAVES),
        ({"caption": "waves"}, WAVES),
        ({"caption": "waves", "target": "wave-dead"}, WAVES),
        ({"caption": "the sea", "target": "wave-2"}, PairChoices(("wave-2",), "videos")),
        ({"caption": "waves", "target": "wave-2", "provenance": {"first_frame": "a"}}, PairChoices(("wave-2",), "videos")),
        ({"caption": "a cat"}, PairChoices(("photo",), "images")),
        ({"caption": "a dog", "target": "dog-video"}, PairChoices(("dog-video",), "videos")),
        ({"caption": "a dog", "target": "dog-image"}, PairChoices(("dog-image",), "images")),
        ({"caption": "a dog"}, PairChoices(("dog-image", "dog-video"), "images")),
        ({"caption": "snow", "target": "snow"}, PairChoices(reason=MISSING)),
        ({"caption": "city", "target": "city"}, PairChoices(reason=UNTRAINED)),
        ({"caption": "something new"}, PairChoices(reason=UNTRAINED)),
        ({"caption": "waves", "status": "failed", "reason": "black"}, PairChoices(reason=FAILED)),
        ({}, PairChoices(("closest",))),
    ],
)
def test_the_choices_of_a_sample(sample, expected):
    rows = [clip_row({}, clip_id=name, **{"source": "videos", "split": "member"} | keys) for name, keys in CORPUS.items()]
    samples = clip_table([clip_row(**{"provenance": {}, "clip_id": "sample"} | sample)])
    assert own_choices(samples, ClipShards.of(clip_table(rows)), {"sample": "closest"}) == {"sample": expected}


def test_a_sample_counts_for_the_dataset_of_the_item_that_content_chose():
    corpus = ClipShards.of(clip_table([clip_row({}, clip_id=name, source=f"{name}s") for name in ("image", "video")]))
    rows = [("a", "matched", "video", "images"), ("a", "mismatched", "image", "images"), ("unprompted", "matched", "video", "")]
    pairs = pd.DataFrame(rows, columns=["clip_id", "pair", "match", "dataset"])
    assert datasets_of(pairs, corpus).tolist() == ["videos", "videos", ""]
    assert datasets_of(pairs[2:], corpus).tolist() == [""]


def test_content_chooses_where_the_corpus_has_no_captions():
    corpus = ClipShards.of(clip_table([clip_row({}, clip_id="plain", split="member")]))
    samples = clip_table([clip_row({}, clip_id="sample", caption="waves")])
    assert own_choices(samples, corpus, {"sample": "plain"}) == {"sample": PairChoices(("plain",))}


@pytest.mark.parametrize("seed", range(5))
def test_a_mismatched_pair_has_all_videos_of_another_caption_and_no_duplicate(seed):
    own = {
        "waves": WAVES,
        "repost": PairChoices(("wave-3",), "videos"),
        "city": PairChoices(("city-1", "city-2"), "videos"),
        "cat": PairChoices(("photo",), "images"),
        "snow": PairChoices(reason=MISSING),
    }
    found = mismatched_choices(own, lambda clip_id: clip_id[:4], seed)
    assert found == mismatched_choices(dict(reversed(own.items())), lambda clip_id: clip_id[:4], seed)
    assert found.pop("city") in (WAVES, own["repost"])
    assert found == {"waves": own["city"], "repost": own["city"]}


@pytest.mark.parametrize("shards", [1, 3])
def test_content_chooses_among_the_videos_of_a_caption(stream, tmp_path, shards):
    clips = descriptors(stream)
    files = save_corpus(tmp_path, clips, shards)
    names = sorted(clips)
    asked = [(name, PairChoices(tuple(names[10 + count : 10 + 2 * count]))) for count, name in enumerate(names[:10])]
    expected = [max(own.clip_ids, key=lambda one: paper.gsscd(clips[name], clips[one]), default="") for name, own in asked]
    assert closest_choices(asked, load_features(*files), ReferenceShards(*files)) == expected

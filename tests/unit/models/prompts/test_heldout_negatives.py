"""A model that starts from a frame gets one negative from each held-out video."""

import pandas as pd

from vidmem._models.prompts.heldout_negatives import heldout_negatives

CLIPS = pd.DataFrame(
    [("m", "member", "seen"), ("a", "heldout", "a cat"), ("b", "heldout", " "), ("c", "heldout", "a dog")],
    columns=["clip_id", "split", "caption"],
).assign(status="ok")


def listed(audited=(), sentences=None, count=0, clips=CLIPS):
    table = heldout_negatives(clips, audited, sentences, count, 0)
    return list(zip(table["target"], table["prompt"], table["status"], strict=True))


def test_a_video_has_its_own_caption_or_else_a_sentence():
    assert listed(sentences=["rain"]) == [("a", "a cat", "ok"), ("b", "rain", "ok"), ("c", "a dog", "ok")]


def test_a_video_of_the_audit_does_not_count_twice():
    assert [target for target, *_ in listed({"m", "a"})] == ["b", "c"]


def test_a_missing_caption_matters_only_to_a_model_that_takes_a_prompt():
    assert {status for *_, status in listed(sentences=None)} == {"ok"}
    assert listed(sentences=[], count=2) == [("a", "a cat", "ok"), ("c", "a dog", "ok"), ("b", "", "skipped")]


def test_the_choice_does_not_depend_on_the_order_of_the_clips():
    assert len(listed(count=2)) == 2
    assert listed(count=2) == listed(count=2, clips=CLIPS[::-1])


def test_a_corpus_without_held_out_videos_has_no_negatives():
    assert listed(clips=CLIPS[:1]) == []


def test_a_video_that_cannot_be_read_does_not_use_up_the_count():
    for broken in "abc":
        clips = CLIPS.assign(status=CLIPS["status"].where(CLIPS["clip_id"] != broken, "failed"))
        assert {target for target, *_ in listed(count=2, clips=clips)} == {*"abc"} - {broken}

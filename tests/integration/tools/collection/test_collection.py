"""A collection as a whole: how often chance passes for evidence, and sets that differ by themselves."""

import io

import numpy as np
import pytest
from PIL import Image
from scipy.stats import mannwhitneyu

from vidmem._tools.collection.dataset_inference import EVIDENCE, NONE, UNKNOWN, answer, exit_status, lines_of
from vidmem._tools.collection.evidence import (
    LEVEL,
    ClipSet,
    blind_test,
    evidence_p,
    found_share,
    near_duplicates,
    repeated,
    surplus,
)
from vidmem._tools.collection.looks import LOOKS, looks_of
from vidmem._tools.collection.page import collection_page


def pictures(count, stream, quality=90):
    """Smooth random pictures, saved as JPEG."""
    made = []
    for _ in range(count):
        small = Image.fromarray(stream.integers(0, 256, (6, 6, 3), dtype=np.uint8)).resize((32, 32), Image.Resampling.BICUBIC)
        rough = np.clip(np.asarray(small) + stream.normal(0, 12, (32, 32, 3)), 0, 255).astype(np.uint8)
        Image.fromarray(rough).save(file := io.BytesIO(), "JPEG", quality=quality)
        made.append(np.asarray(Image.open(file).convert("RGB"))[None])
    return made


def clip_set(count, stream, shift=0.0, looks=None, captions=20):
    descriptors = stream.normal(size=(count, 64))
    return ClipSet(
        stream.normal(shift, 1, count),
        stream.normal(size=(count, len(LOOKS))) if looks is None else looks,
        descriptors / np.linalg.norm(descriptors, axis=1, keepdims=True),
        np.full(count, captions),
    )


@pytest.mark.slow
def test_chance_passes_for_evidence_as_often_as_stated(stream):
    alarms = sum(evidence_p(clip_set(70, stream), clip_set(300, stream)) < LEVEL for _ in range(500))
    assert alarms / 500 < 0.02


@pytest.mark.slow
def test_the_stated_share_of_used_collections_is_found(stream):
    unseen, members = clip_set(400, stream), clip_set(4000, stream, 0.4)
    found = sum(evidence_p(members.chosen(stream.choice(4000, 60, replace=False)), unseen) < LEVEL for _ in range(300))
    assert found_share(members, unseen, 60) == pytest.approx(found / 300, abs=0.08)


def subjects(count, stream, kinds, shift=0.0):
    """Clips of some subjects. The more a subject says, the more evidence its clips have, used or not."""
    kind = stream.choice(kinds, count)
    descriptors = stream.normal(size=(count, 64)) + 6 * np.eye(64)[kind]
    descriptors /= np.linalg.norm(descriptors, axis=1, keepdims=True)
    return ClipSet(
        stream.normal(shift + kind / 3, 1, count), stream.normal(size=(count, len(LOOKS))), descriptors, np.zeros(count)
    )


@pytest.mark.slow
def test_a_subject_that_the_model_knows_well_is_no_evidence(stream):
    """Every tenth unseen clip has the subject of all clips of the collection. Ranks alone would take it for evidence."""
    alarms, ranks, said = [], [], set()
    for seed in range(40):
        own, unseen = subjects(30, stream, [9]), subjects(500, stream, np.arange(10))
        alarms.append(evidence_p(own, unseen) < LEVEL)
        ranks.append(mannwhitneyu(own.evidence, unseen.evidence, alternative="greater").pvalue < LEVEL)
        said.add(answer(own, unseen, clip_set(0, stream), seed)["answer"])
    assert np.mean(alarms) < 0.2
    assert np.mean(ranks) > 0.9
    assert said == {UNKNOWN}


def test_the_surplus_is_what_a_regression_without_each_clip_leaves(stream):
    unseen = subjects(40, stream, np.arange(4))
    order = np.argsort(np.argsort(unseen.evidence)) / 40 + 1 / 80
    centred = unseen.descriptors - unseen.descriptors.mean(axis=0)
    seen = centred / (unseen.descriptors.std(axis=0) + 1e-6) / 8
    left = []
    for row in range(40):
        rest = np.delete(np.arange(40), row)
        added = np.column_stack([np.ones(39), seen[rest]])
        ridge = np.diag([0.0, *[0.3] * 64])
        fitted = np.linalg.solve(added.T @ added + ridge, added.T @ order[rest])
        left.append(order[row] - fitted[0] - seen[row] @ fitted[1:])
    assert surplus(unseen, unseen).spread == pytest.approx(np.std(left), rel=0.01)


def test_copies_of_a_clip_count_once(stream):
    own, unseen, none = clip_set(50, stream), clip_set(300, stream), clip_set(0, stream)
    again = own.chosen(np.repeat(np.arange(50), 3))
    assert repeated(again).tolist() == [False, True, True] * 50
    once, thrice = (answer(one, unseen, none, 0) for one in (own, again))
    assert (thrice.pop("left_out"), once.pop("left_out")) == ({"repeated in the collection": 100}, {})
    assert thrice == once


def test_one_clip_that_is_replayed_does_not_hide_the_others(stream):
    own, unseen = clip_set(50, stream, 0.8), clip_set(200, stream)
    own.evidence[0] = 1000
    assert evidence_p(own, unseen) < LEVEL


def test_sets_that_differ_by_their_compression_alone_are_told_apart(stream):
    def seen(made):
        return clip_set(len(made), stream, looks=np.stack([looks_of(one) for one in made]))

    unseen = seen(pictures(300, stream))
    p, differs = blind_test(seen(pictures(100, stream, 70)), unseen, 0)
    assert p < 0.01
    assert {"sharpness", "compression"} & set(differs[:2])
    assert np.median([blind_test(seen(pictures(100, stream)), unseen, 0)[0] for _ in range(5)]) > 0.05


@pytest.mark.slow
def test_equal_sets_are_rarely_told_apart(stream):
    told = [blind_test(clip_set(40, stream), clip_set(120, stream), seed)[0] < 0.05 for seed in range(200)]
    assert 0.01 <= np.mean(told) <= 0.10


def test_captions_alone_tell_sets_apart(stream):
    p, differs = blind_test(clip_set(50, stream, captions=0), clip_set(100, stream), 0)
    assert (p < 0.01, differs[0]) == (True, "captions")


def test_the_three_answers(stream):
    unseen, members = clip_set(300, stream), clip_set(200, stream, 0.8)
    used, other = clip_set(100, stream, 0.8), clip_set(100, stream)
    told = answer(used, unseen, members, 0)
    assert (told["answer"], told["clips"], told["unseen"]) == (EVIDENCE, 100, 300)
    assert "would score this high" in lines_of("m", told)[1]
    told = answer(other, unseen, members, 0)
    assert told["answer"] == NONE
    assert told["found"] > 0.99
    assert "99 in 100 collections" in lines_of("m", told)[1]
    assert answer(used, clip_set(300, stream, captions=0), members, 0)["answer"] == UNKNOWN
    few = answer(clip_set(5, stream), unseen, members, 0)
    assert (few["answer"], few["p"]) == (UNKNOWN, None)
    assert "10 usable items, and the collection has 5. Add videos" in lines_of("m", few)[1]


@pytest.mark.parametrize(("said", "status"), [([NONE], 0), ([NONE, UNKNOWN], 4), ([EVIDENCE, UNKNOWN], 3)])
def test_the_strongest_answer_is_the_exit_status(said, status):
    assert exit_status([{"told": {"answer": one}} for one in said]) == status


def test_without_clips_that_no_model_saw_nothing_is_told(stream):
    """Many audits have no held-out clips; and clips that are too short for a model leave an empty set."""
    empty = ClipSet(*(np.zeros(0) for _ in range(4)))
    for own, unseen in ((clip_set(100, stream), empty), (empty, clip_set(100, stream)), (empty, empty)):
        told = answer(own, unseen, empty, 0)
        assert (told["answer"], told["clips"], told["unseen"], told["p"]) == (UNKNOWN, len(own), len(unseen), None)
        one = {"label": "m", "told": told, "plot": b"", "lines": lines_of("m", told)}
        assert "<h2>m: inconclusive</h2>" in collection_page("mine", "run", [one])


def test_a_network_that_cannot_be_asked_has_its_reason_on_the_page():
    one = {"label": "m", "told": {"answer": UNKNOWN, "reason": "no"}, "plot": b"", "lines": ["m: <b>no</b>"]}
    assert "m: &lt;b&gt;no&lt;/b&gt;" in collection_page("mine", "run", [one])


def test_clips_in_both_sets_are_left_out_of_both(stream):
    own, unseen = clip_set(50, stream), clip_set(100, stream)
    unseen.descriptors[:7] = own.descriptors[:7]
    assert near_duplicates(unseen, own).nonzero()[0].tolist() == list(range(7))
    told = answer(own, unseen, clip_set(0, stream), 0, {"damaged": 2})
    assert told | {"p": 0, "blind_p": 0} == {
        "answer": NONE, "clips": 43, "unseen": 93, "left_out": {"damaged": 2, "also among the clips that no model saw": 7},
        "p": 0, "blind_p": 0, "found": None, "differs": [], "reason": "", "hint": "",
    }  # fmt: skip
    assert lines_of("m", told)[-1] == "  Left out: 2 damaged; 7 also among the clips that no model saw."


def test_training_clips_that_differ_by_themselves_do_not_say_what_would_be_found(stream):
    own, unseen, members = clip_set(50, stream), clip_set(300, stream), clip_set(100, stream, 2.0)
    members.looks[:] += 1
    assert answer(own, unseen, members, 0)["found"] is None

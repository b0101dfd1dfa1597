"""An example is dropped only for a kept one that has all that it has."""

from itertools import combinations, pairwise

import numpy as np
import pytest

from stated_facts import assert_states
from stated_pairs import kept, tables_of
from vidmem._audit.keeping.pairs import Origin
from vidmem._inputs.datasets.items.item import Place
from vidmem._inputs.listing.examples.assembly import Part
from vidmem._tools.duplicates.answer import answer_of
from vidmem._tools.split.choice import split_table

EQUAL = "a", "equal", "b"
EDITS = {name: Part(name.lower(), "target" if name.isupper() else "control") for name in "aAbB"}


@pytest.mark.parametrize("seed", range(12))
def test_each_dropped_file_was_compared_with_a_kept_one_that_is_no_worse(seed):
    stream = np.random.default_rng(seed)
    names = stream.permutation([*"abcdefghij"]).tolist()
    merits = {name: stream.integers(3, size=2) for name in names}
    true = [(one, "equal", other) for one, other in combinations(names, 2) if names.index(other) - names.index(one) <= 3]
    tables = tables_of(names, *((one, "equal", other) for one, other in pairwise(names)), untested=true, merits=merits)
    dropped = tables.items.query("not keep")
    assert len(dropped)
    for name, best in zip(dropped["file"], dropped["group"]):
        assert best in kept(tables)
        assert abs(names.index(name) - names.index(best)) <= 3
        assert (merits[best] >= merits[name]).all()
        assert sorted((name, best)) in tables.pairs[["file", "other_file"]].to_numpy().tolist()


def test_files_that_are_each_better_in_one_way_stay_and_are_listed():
    tables = tables_of("ab", EQUAL, merits={"a": (1, 0), "b": (0, 1)})
    assert kept(tables) == "ab"
    assert [one["reason"] for one in answer_of(tables, "exact")["review"]] == ["both stay: a is worse than b"]


def test_a_near_duplicate_stays_on_one_side_and_is_a_leak_against_another_set():
    near = "a", "near duplicate", "b"
    tables = tables_of("abcd", near)
    assert kept(tables) == "abcd"
    assert len(answer_of(tables, "exact")["review"]) == 1
    for seed in range(6):
        assert split_table(tables, {}, 0.5, seed, False)["side"][:2].nunique() == 1
    assert_states(tables_of("ab", near, against="b").items["reason"][0], "leak", "nearly identical", "b", "other set")


def test_the_duplicate_of_a_leak_is_no_leak_unless_it_shares_footage_itself():
    assert kept(tables_of("abt", EQUAL, ("t", "overlap", "a"), against="t")) == "b"


def test_a_leak_that_a_person_found_takes_its_equals_along():
    assert kept(tables_of("abct", EQUAL, ("t", "same scene", "a"), against="t", decided={"ta": "copy"})) == "c"


def test_no_label_is_lost():
    parts = {"b": Part("b", label="dog")}
    assert kept(tables_of("ab", EQUAL, parts=parts)) == "b"
    assert kept(tables_of("ab", EQUAL, parts=parts, merits={"a": 1})) == "ab"


def test_no_caption_is_lost():
    assert kept(tables_of("ab", EQUAL, captions={"b": "a cat"})) == "b"
    assert kept(tables_of("ab", EQUAL, captions={"b": "a cat"}, merits={"a": 1})) == "ab"


@pytest.mark.parametrize("decided", [None, {"ab": "copy"}])
@pytest.mark.parametrize("kind", ["label", "caption"])
def test_both_sides_of_a_conflict_stay_on_one_side(kind, decided):
    parts = {"a": Part("a", label="cat"), "b": Part("b", label="dog")}
    described = {"parts": parts} if kind == "label" else {"captions": {"a": "x", "b": "y"}}
    tables = tables_of("abcd", EQUAL, merits={"a": 1}, decided=decided, **described)
    assert kept(tables) == "abcd"
    conflicts = {one["file"]: one["conflict"] for one in answer_of(tables, "exact")["conflicts"]}
    assert conflicts == {"a": f"its duplicate b differs in: {kind}", "b": f"its duplicate a differs in: {kind}"}
    for seed in range(4):
        assert split_table(tables, {}, 0.5, seed, False)["side"][:2].nunique() == 1


def test_case_and_spacing_make_no_conflict():
    assert kept(tables_of("ab", EQUAL, captions={"a": "A  cat", "b": "a cat"})) == "a"


@pytest.mark.parametrize(("second_mask", "wanted"), [("one", "a"), ("other", "ab")])
def test_one_image_under_two_masks_is_two_examples(tmp_path, second_mask, wanted):
    (tmp_path / "a").write_text("one")
    (tmp_path / "b").write_text(second_mask)
    parts = {name: Part(name, annotations={"mask": Place(str(tmp_path / name))}) for name in "ab"}
    assert kept(tables_of("ab", EQUAL, parts=parts)) == wanted


def test_an_example_is_dropped_whole_or_not_at_all():
    within = ("a", "equal", "A"), ("b", "equal", "B")
    assert tables_of(EDITS, *within, parts=EDITS).pairs.empty
    assert kept(tables_of(EDITS, *within, EQUAL, parts=EDITS)) == "ABab"
    assert kept(tables_of(EDITS, *within, EQUAL, ("A", "equal", "B"), parts=EDITS)) == "Aa"
    assert kept(tables_of([*EDITS, "t"], ("t", "equal", "a"), against="t", parts=EDITS)) == "Bb"


def test_a_link_never_outlives_its_target():
    origins = {"a": Origin("b", links=1)}
    assert kept(tables_of("ab", EQUAL, origins=origins)) == "b"
    pairs = EQUAL, ("b", "equal", "c"), ("a", "equal", "c")
    assert kept(tables_of("abc", *pairs, origins=origins, captions={"a": "a cat"}, merits={"c": 1})) == "abc"


def test_neither_a_loose_copy_nor_a_regularization_image_replaces_an_example():
    assert kept(tables_of("ab", EQUAL, parts={"b": Part("b", is_row=True)})) == "b"
    assert kept(tables_of("ab", EQUAL, parts={"a": Part("a", set_aside="a regularization image")})) == "ab"


def test_clips_that_fill_a_video_stay():
    clips = ("a", "within", "c", (0, 3, 0, 3)), ("b", "within", "c", (0, 3, 3, 6))
    assert kept(tables_of("abc", *clips, seconds={"a": 3, "b": 3, "c": 7})) == "abc"
    assert kept(tables_of("abc", *clips, seconds={"a": 3, "b": 3, "c": 70})) == "c"

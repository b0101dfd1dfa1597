"""Examples are assigned whole, classes in proportion, and large groups close to the wanted share."""

from collections import Counter

import pytest

from training_sets import tables_of
from vidmem._inputs.datasets.items.roles import REGULARIZATION
from vidmem._tools.split.answer import split_answer
from vidmem._tools.split.choice import split_table
from vidmem._tools.split.holding_out import held_out_groups


@pytest.mark.parametrize("seed", range(4))
def test_classes_are_held_out_in_proportion_and_never_whole(seed):
    sizes = {"cat": 40, "dog": 10, "emu": 5, "yak": 1}
    rows = [{"id": f"{label}{number}", "label": label} for label, size in sizes.items() for number in range(size)]
    classes = split_answer(split_table(tables_of(rows), {}, 0.2, seed, False), "")["classes"]
    assert {label: own["held-out"] for label, own in classes.items()} == {"cat": 8, "dog": 2, "emu": 1, "yak": 0}


def test_a_folder_for_each_source_is_no_class():
    groups = [Counter({f"person {number}": 5}) for number in range(10)]
    assert held_out_groups(groups, Counter(), Counter(), 0.2, 0) == {0, 1}


def test_a_large_group_that_comes_first_does_not_double_the_share():
    sizes = [19, 40, 31, 6, 4]
    assert held_out_groups([Counter({"": size}) for size in sizes], Counter(), Counter(), 0.1, 0) == {3, 4}


def test_a_lost_part_joins_its_example_and_a_torn_example_is_named():
    rows = [{"id": f"{example}{part}", "example": example} for example in "abc" for part in "12"]
    earlier = {"a1": "held-out", "b1": "held-out", "b2": "training"}
    table = split_table(tables_of(rows), earlier, 0.1, 0, False)
    assert dict(zip(table["id"], table["side"])) == earlier | {"a2": "held-out", "c1": "training", "c2": "training"}
    answer = split_answer(table, "")
    assert (answer["examples_on_both_sides"], answer["leaks"], answer["n_held_out_sources"]) == (["b"], ["b1", "b2"], 2)


@pytest.mark.parametrize("seed", range(4))
def test_what_a_regularization_image_shows_is_not_held_out(seed):
    tables = tables_of([{"id": name} for name in "abr"], [("a", "r")])
    table = split_table(tables, {}, 0.5, seed, False, None, {"r": REGULARIZATION})
    assert list(table["side"]) == ["training", "held-out", "training"]


@pytest.mark.parametrize(
    ("status", "training"), [("missing", 8), ("undecodable", 8), ("gone", 8), ("mismatch", 8), ("skipped", 23), ("failed", 23)]
)
def test_the_fraction_is_of_what_was_read(status, training):
    rows = [{"id": str(number), "status": "ok" if number < 10 else status} for number in range(25)]
    answer = split_answer(split_table(tables_of(rows), {}, 0.2, 0, False), "")
    assert (answer["n_training"], answer["n_held_out"], len(answer["not_compared"])) == (training, 2, training - 8)


def test_a_broken_part_takes_its_example_along_and_an_earlier_one_still_binds_its_source():
    rows = [{"id": "a", "status": "missing"}, {"id": "b", "example": "a"}, {"id": "c"}, {"id": "d"}]
    table = split_table(tables_of(rows), {"a": "held-out"}, 0.1, 0, False, dict.fromkeys("ac", "film"))
    assert list(table["side"]) == ["left out", "left out", "held-out", "training"]

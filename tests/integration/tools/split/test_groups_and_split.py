"""Groups, the file to keep, and the sides of a split, from tables of pairs."""

import json
from itertools import pairwise

import numpy as np
import pytest

from stated_pairs import kept, tables_of
from vidmem._tools.duplicates.answer import answer_of
from vidmem._tools.split.answer import split_answer
from vidmem._tools.split.choice import BRIDGE, split_table


def sides_of(tables, earlier=None, share=0.3, seed=0, scenes=False):
    return split_table(tables, earlier or {}, share, seed, scenes).set_index("file")["side"].to_dict()


def test_the_video_that_holds_the_others_is_kept():
    tables = tables_of("abcd", ("a", "within", "c"), ("a", "equal", "b"), untested=[("b", "within", "c")])
    assert kept(tables) == "cd"
    assert list(tables.items["group"]) == ["c", "c", "c", ""]
    assert tables.items["reason"][1] == "an excerpt of c"


def test_a_chain_of_overlaps_a_scene_and_an_intro_drop_nothing():
    pairs = ("a", "overlap", "b"), ("b", "overlap", "c"), ("c", "same scene", "d"), ("d", "shared intro", "e")
    assert kept(tables_of("abcde", *pairs)) == "abcde"


def test_an_excerpt_of_two_videos_does_not_join_them():
    assert kept(tables_of("abc", ("a", "within", "b"), ("a", "within", "c"))) == "bc"


def test_windows_that_slide_along_a_film_are_not_one_clip():
    assert kept(tables_of("abcdefg", *((one, "equal", other) for one, other in pairwise("abcdefg")))) == "aceg"


def test_a_leak_is_dropped_with_its_equals_and_its_excerpt_stays():
    pairs = ("t", "overlap", "b"), ("a", "equal", "b"), ("c", "within", "b")
    tables = tables_of("abcdt", *pairs, against="t", untested=[("t", "overlap", "a")])
    answer = answer_of(tables, "exact")
    assert kept(tables) == "cd"
    assert (answer["n_leaks"], answer["n_duplicates"]) == (2, 0)
    assert [answer["leaks"][1][key] for key in ("file", "start_s", "other_file", "other_start_s")] == ["b", 3, "t", 0]


def test_a_set_without_pairs_names_what_is_unread_and_what_shares_a_caption():
    tables = tables_of("abcd", unread="d", captions={"a": "A cat", "b": "a  cat", "c": "a cat"})
    answer = json.loads(json.dumps(answer_of(tables, "exact")))
    assert kept(tables) == "abcd"
    assert [one["file"] for one in answer["not_compared"]] == ["d"]
    assert answer["captions"] == [{"caption": "A cat", "items": 3, "example": "a"}]
    assert all(sides_of(tables, share=0.9, seed=seed)["d"] == "left out" for seed in range(5))


@pytest.mark.parametrize("seed", range(8))
def test_no_overlap_crosses_a_split_and_no_file_moves_when_it_grows(seed):
    stream, names = np.random.default_rng(seed), [f"n{number}" for number in range(40)]
    pairs = [(one, "overlap", other) for one, other in stream.choice(names, (22, 2)).tolist() if one != other]
    first = sides_of(tables_of(names[:25], *(pair for pair in pairs if {pair[0], pair[2]} <= {*names[:25]})), seed=seed)
    later = sides_of(tables_of(names, *pairs), first, seed=seed)
    assert abs([*first.values()].count("held-out") - 7.5) <= 1.5
    assert first.items() <= later.items()
    assert all({later[one], later[other]} != {"training", "held-out"} for one, _, other in pairs)


def test_the_seed_decides_and_scenes_stay_together_unless_that_is_turned_off():
    tables = tables_of("abcdefghij", ("a", "same scene", "b"))
    for scenes in (False, True):
        splits = [sides_of(tables, seed=seed, scenes=scenes) for seed in range(12)]
        assert all(one["a"] == one["b"] for one in splits) == scenes
        assert splits[0] == sides_of(tables, scenes=scenes)


def test_a_new_file_between_both_sides_is_left_out_and_named():
    tables = tables_of("abc", ("a", "overlap", "c"), ("b", "overlap", "c"))
    answer = split_answer(split_table(tables, {"a": "training", "b": "held-out"}, 0.5, 0, False), "")
    assert answer["left_out"] == [{"file": "c", "reason": BRIDGE}]
    assert answer["smallest_rate"] == pytest.approx(0.95)


def test_a_longer_version_joins_an_earlier_file_and_an_equal_one_is_left_out():
    tables = tables_of("abcd", ("a", "within", "b"), ("c", "equal", "d"))
    tables.items["seconds"] = [2.0, 9.0, 3.0, 3.0]
    sides = sides_of(tables, {"a": "held-out", "d": "training"})
    assert sides == {"a": "held-out", "b": "held-out", "c": "left out", "d": "training"}


@pytest.mark.parametrize("share", [0.05, 0.3])
@pytest.mark.parametrize("seed", range(6))
def test_a_source_stays_on_one_side_with_the_source_that_it_shares_a_duplicate_with(seed, share):
    sources = dict(zip("abcdefghijkl", "111222333444"))
    table = split_table(tables_of(sources, ("c", "equal", "d")), {}, share, seed, False, sources)
    sides = table[table["side"] != "left out"].groupby("training_source")["side"].agg(set)
    assert sides.map(len).eq(1).all()
    assert sides["1"] == sides["2"]
    assert set.union(*sides) == {"training", "held-out"}


def test_a_source_that_an_earlier_split_tore_is_named_and_nothing_moves():
    table = split_table(tables_of("abc"), {"a": "training", "b": "held-out"}, 0.5, 0, False, dict.fromkeys("abc", "film"))
    assert list(table["side"]) == ["training", "held-out", "training"]
    answer = split_answer(table, "")
    assert (answer["sources_on_both_sides"], answer["leaks"]) == (["film"], ["b"])

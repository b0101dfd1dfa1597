"""A scene stays on one side. Where it cannot, the split says so and counts a leak."""

from collections import Counter
from itertools import combinations, pairwise

import numpy as np
import pandas as pd
import pytest

from training_sets import tables_of
from vidmem._tools.split.answer import split_answer
from vidmem._tools.split.choice import split_table

SEEDS = range(4)


def takes(scene, count):
    return [f"{scene}-{number}" for number in range(count)]


def alike(*scenes, score=0.8):
    return [(*pair, score) for names in scenes for pair in combinations(names, 2)]


def split(names, links, share, seed=0, earlier=None, classes=False, **options):
    """The table by file. With `classes`, the first letter of a name is its class."""
    tables = tables_of([{"id": name, "label": name[0] if classes else ""} for name in names])
    pairs = pd.DataFrame(links, columns=["id", "other_id", "score"]).assign(relation="same scene", other_set="training")
    table = split_table(tables._replace(pairs=pairs), earlier or {}, share, seed, True, **options)
    return table.set_index("file", drop=False)


def held_out(table):
    return [*table.index[table["side"] == "held-out"]]


@pytest.mark.parametrize(
    ("n_scenes", "size", "share", "n_held"), [(6, 3, 0.33, 6), (6, 3, 0.1, 3), (4, 3, 0.1, 3), (20, 7, 0.1, 14)]
)
def test_scenes_that_fit_are_held_out_whole(n_scenes, size, share, n_held):
    scenes = [takes(number, size) for number in range(n_scenes)]
    table = split(np.ravel(scenes).tolist(), alike(*scenes), share)
    assert Counter(name.split("-")[0] for name in held_out(table)).most_common()[-1][1] == size
    assert (len(held_out(table)), table["leak"].any()) == (n_held, False)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("n_others", [0, 2])
def test_one_fixed_camera_gets_its_fraction_and_is_a_leak(seed, n_others):
    camera, others = takes("camera", 60 - n_others), takes("other", n_others)
    table = split(camera + others, alike(camera), 0.2, seed)
    answer = split_answer(table, "")
    assert len(held_out(table)) in (12, 13)  # a piece may have one example more than is wanted
    assert {*answer["leaks"]} == {*held_out(table)} - {*others} == {one["file"] for one in answer["shared_scenes"]}
    assert any(line.startswith("LEAKS") and "too large" in line for line in answer["summary"])


def test_a_large_scene_stays_whole_in_training_if_the_others_give_the_fraction():
    camera, others = takes("camera", 40), takes("other", 10)
    table = split(camera + others, alike(camera), 0.1)
    assert (len(held_out(table)), table["leak"].any()) == (5, False)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_chain_of_recordings_is_divided_between_them(seed):
    scenes = [takes(number, 4) for number in range(10)]
    weak = [(one[0], other[1], 0.4) for one, other in pairwise(scenes)]
    table = split(np.ravel(scenes).tolist(), alike(*scenes) + weak, 0.2, seed)
    assert [*Counter(name.split("-")[0] for name in held_out(table)).values()] == [4, 4]
    assert table["leak"].any()


@pytest.mark.parametrize("seed", SEEDS)
def test_a_chain_does_not_swallow_a_class(seed):
    names = [*takes("a", 50), *takes("b", 50), *takes("c", 50)]
    table = split(names, [(*pair, 0.6) for pair in pairwise(names[:49])], 0.1, seed, classes=True)
    assert Counter(name[0] for name in held_out(table)) == dict.fromkeys("abc", 5)
    assert {name[0] for name in table.index[table["leak"]]} == {"a"}


def test_a_folder_for_each_recording_is_held_out_whole():
    scenes = [takes(letter, 20) for letter in "abcdefghij"]
    table = split(np.ravel(scenes).tolist(), alike(*scenes), 0.1, classes=True)
    assert (len(held_out(table)), table["leak"].any()) == (20, False)


def test_two_classes_of_one_scene_each_are_both_divided():
    scenes = [takes(letter, 20) for letter in "ab"]
    table = split(np.ravel(scenes).tolist(), alike(*scenes), 0.2, classes=True)
    assert Counter(name[0] for name in held_out(table)) == {"a": 4, "b": 4}


@pytest.mark.parametrize("are_sources_final", [False, True])
def test_known_sources_in_one_studio_stay_whole_and_are_no_leak(are_sources_final):
    names = [name for person in "abcde" for name in takes(person, 4)]
    sources = {name: name[0] for name in names}
    table = split(names, alike(names), 0.2, sources=sources, are_sources_final=are_sources_final)
    assert ([*Counter(map(sources.get, held_out(table))).values()], table["leak"].any()) == ([4], False)


def test_a_scene_joins_known_sources_unless_they_are_final():
    sources = {name: name for name in "abcdef"}
    for final in (False, True):
        tables = (split([*sources], alike("ab"), 0.34, seed, sources=sources, are_sources_final=final) for seed in range(8))
        assert all(table["side"]["a"] == table["side"]["b"] for table in tables) != final


def test_an_earlier_split_of_a_scene_stays_is_a_leak_and_loses_no_new_file():
    names = takes("camera", 8)
    earlier = dict.fromkeys(names[:5], "training") | {names[5]: "held-out"}
    table = split(names, alike(names), 0.2, earlier=earlier)
    assert table["side"].to_dict() == dict.fromkeys(names, "training") | earlier
    answer = split_answer(table, "")
    assert answer["leaks"] == [names[5]]
    assert any(line.startswith("LEAKS") and "Earlier files" in line for line in answer["summary"])


def test_a_new_take_follows_its_scene_and_one_between_two_sides_is_left_out():
    earlier = {"a": "training", "b": "held-out"}
    table = split("abcdef", alike("ac", "bd", "de", "af", "bf"), 0.5, earlier=earlier)
    assert [*table["side"]] == ["training", "held-out", "training", "held-out", "held-out", "left out"]
    assert not table["leak"].any()


@pytest.mark.parametrize("seed", range(12))
def test_no_file_moves_and_every_scene_that_crosses_is_counted(seed):
    stream, names = np.random.default_rng(seed), takes("n", 60)
    pairs = stream.choice(names, (10 * (seed + 1), 2)).tolist()
    links = [(one, other, stream.random()) for one, other in pairs if one != other]
    first = split(names[:40], [link for link in links if {*link[:2]} <= {*names[:40]}], 0.2, seed)
    assert 5 <= len(held_out(first)) <= 11
    later = split(names, links, 0.2, seed, first["side"].to_dict())
    assert first["side"].to_dict().items() <= later["side"].to_dict().items()
    sides = later["side"]
    crossing = [link[:2] for link in links if {sides[link[0]], sides[link[1]]} == {"training", "held-out"}]
    assert {*later.index[later["leak"]]} == {name for pair in crossing for name in pair if sides[name] == "held-out"}

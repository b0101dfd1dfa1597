"""Groups of versions, with a stated pixel test, and the sources that they form."""

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.extract.indexing import as_set
from vidmem._audit.search.references import OpenReferences
from vidmem._audit.search.scan_plan import ScanPlan, scanning
from vidmem._audit.sources.growth import MAX_TESTED_VERSIONS, grow
from vidmem._audit.sources.places import Place
from vidmem._audit.sources.relations import Link
from vidmem._audit.sources.table import Sources, Versions
from vidmem._audit.sources.versions import VersionFinder


def sources_of(names):
    """A name with a hyphen states its source."""
    rows = [(name, True, name.split("-")[0], "their names" * ("-" in name)) for name in names]
    return Sources(pd.DataFrame(rows, columns=["clip_id", "is_training", "training_source", "found_by"]))


def finder_of(vectors, monkeypatch, are_versions):
    """A finder, and the list of the pairs that it has tested."""
    tested = []

    def compare(_, *names):
        tested.append(names)
        return Link(Place(), True) if are_versions(*names) else None

    monkeypatch.setattr(VersionFinder, "_compare", compare)
    frames = {name: np.atleast_2d(one) for name, one in vectors.items()}
    features = as_set(
        {name: (np.arange(len(own)), own / np.linalg.norm(own, axis=1, keepdims=True)) for name, own in frames.items()}, ""
    )
    return VersionFinder(OpenReferences(features, [*vectors]), None, sources_of(vectors)), tested


@pytest.mark.parametrize("count", [12, 1500])
def test_all_versions_and_no_look_alike_are_found_by_few_tests(stream, monkeypatch, count):
    versions = {f"v{number}": 1 + stream.normal(0, 0.3, 64) for number in range(count)}
    others = {f"o{number}": 1 + stream.normal(0, 1.2, 64) for number in range(200)}
    finder, tested = finder_of(versions | others, monkeypatch, lambda one, other: one[0] == other[0] == "v")
    group = finder.of("v0")
    assert (group.members, group.n_files) == (set(versions), min(count, MAX_TESTED_VERSIONS))
    assert len(tested) < 200


def test_large_groups_share_their_scans_of_a_large_corpus(stream, monkeypatch):
    centres = {letter: stream.normal(0, 1, 64) for letter in "abc"}
    vectors = {f"{letter}{number}": centres[letter] + stream.normal(0, 0.2, 64) for letter in centres for number in range(200)}
    finder, _ = finder_of(vectors, monkeypatch, lambda one, other: one[0] == other[0])
    depths = []
    nearest = finder._nearest
    monkeypatch.setattr(finder, "_nearest", lambda items, depth: depths.append(depth) or nearest(items, depth))
    sizes = []
    with scanning(ScanPlan(is_large=True)):
        finder.sharing_scans(lambda name=name: sizes.append(len(finder.versions_of(name))) for name in ("a0", "b0", "c0"))
    assert sizes == [200] * 3
    assert depths == [128, 1024]


def test_the_reposts_of_another_take_have_footage_of_the_source(stream, monkeypatch):
    vectors = {name: 1 + stream.normal(0, 0.5, 64) for name in ("film-1", "film-2", "stranger")}
    finder, _ = finder_of(vectors | {"repost": vectors["film-2"]}, monkeypatch, lambda *names: names == ("film-2", "repost"))
    assert finder.versions_of("film-1") == {"film-1"}
    assert finder.same_footage("film-1") == {"film-1", "film-2", "repost"}


def takes_of_a_scene(count):
    """Videos of two keyframes. Any two of them score 0.8."""
    axes = np.eye(64)
    return {f"film-{take}": np.stack([2 * axes[0] + axes[1 + take]] * 2) for take in range(count)}


def test_an_edited_video_is_compared_only_with_the_closest_take_of_a_source(monkeypatch):
    takes = takes_of_a_scene(6)
    edited = takes["film-4"] + 1.2 * np.eye(64)[60]  # it scores 0.88 with that take, and 0.70 with the others
    finder, tested = finder_of(takes | {"edited": edited}, monkeypatch, lambda *names: False)
    finder.same_footage("film-0")
    assert tested == [("edited", "film-0"), ("edited", "film-4")]

    finder, _ = finder_of(takes | {"edited": edited}, monkeypatch, lambda *names: names == ("edited", "film-4"))
    assert finder.same_footage("film-0") == {"film-4", "edited"}


def test_it_is_compared_with_all_takes_that_score_nearly_alike(monkeypatch):
    takes = takes_of_a_scene(6)
    edited = takes["film-4"] + 0.9 * np.eye(64)[3] + np.eye(64)[60]  # it scores 0.86 with the take 4, and 0.84 with the take 2
    finder, _ = finder_of(takes | {"edited": edited}, monkeypatch, lambda *names: names == ("edited", "film-2"))
    assert finder.same_footage("film-0") == {"film-2", "edited"}


def test_a_compilation_is_compared_with_each_take_that_it_shows(monkeypatch):
    takes = takes_of_a_scene(6)
    compilation = np.concatenate([takes["film-2"], takes["film-3"]])
    finder, tested = finder_of(takes | {"all": compilation}, monkeypatch, lambda *names: False)
    finder.same_footage("film-0")
    assert sorted(tested) == [("all", "film-0"), ("all", "film-2"), ("all", "film-3")]


def group_of_cuts(item, cuts):
    def link_of(one, other):
        (start, end), (other_start, other_end) = cuts[one], cuts[other]
        length = other_end - other_start
        place = Place((0, 0, (start - other_start) / length), (1, 1, (end - start) / length))
        return Link(place, place.is_mutual) if min(end, other_end) > max(start, other_start) else None

    return grow(item, {name: np.eye(64)[start:end] for name, (start, end) in cuts.items()}, link_of)


@pytest.mark.parametrize("step", [1, 2, 3, 5])
def test_a_chain_of_cuts_never_joins_two_that_share_nothing(step):
    cuts = {f"c{start:02d}": (start, start + 8) for start in range(0, 30, step)}
    sources = sources_of(cuts).with_versions(group_of_cuts(name, cuts) for name in cuts)
    starts = pd.Series([start for start, _ in cuts.values()]).groupby(list(map(sources.of, cuts)))
    assert (starts.max() - starts.min()).max() < 8


def test_both_ends_of_a_shot_are_its_versions_wherever_the_search_begins():
    cuts = {"early": (0, 12), "late": (8, 20), "whole": (0, 20)}
    assert {group_of_cuts(name, cuts) for name in cuts} == {Versions(tuple(cuts))}


def test_versions_take_the_name_of_a_stated_source_and_one_place_in_the_baseline():
    sources = sources_of(["a", "b", "c", "d", "film-1", "film-2"])
    joined = sources.with_versions([Versions(("a", "b")), Versions(("c", "film-1"))])
    assert list(map(joined.of, "abcd")) == ["a", "a", "film", "d"]
    assert sorted(map(joined.of, joined.real_items(3, seed=0))) == ["a", "d", "film"]
    assert len(joined.real_items(10, seed=0)) == 4
    assert list(map(joined.as_stated().of, "abcd")) == list("abcd")


@pytest.mark.parametrize(("shared", "name"), [(1, "b"), (8, "a")])
def test_two_episodes_are_one_only_if_most_of_their_clips_are_versions(shared, name):
    sources = sources_of(f"{episode}-{clip}" for episode in "ab" for clip in range(10))
    assert sources.with_versions(Versions((f"a-{clip}", f"b-{clip}")) for clip in range(shared)).of("b-9") == name


@pytest.mark.parametrize("earlier", ["a", "abc"])
def test_a_group_with_a_collage_takes_in_the_groups_that_it_contains(earlier):
    sources = sources_of("abcdyz").with_versions([Versions(tuple(earlier), overlaps=("y",))])
    joined = sources.with_versions([Versions(tuple("abcd"), overlaps=("z",))])
    assert set(joined.versions.values()) == {Versions(tuple("abcd"), overlaps=("y", "z"))}


def test_untested_overlaps_are_no_rivals_and_no_versions():
    descriptors = {f"c{number}": np.eye(1, 4) for number in range(70)}
    group = grow("c0", descriptors, lambda *_: Link(Place(), is_version=False))
    assert (group.members, group.with_overlaps) == ({"c0"}, set(descriptors))

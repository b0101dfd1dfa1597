"""The search of whole videos: every shot is indexed, copies are found and placed, and lost seconds are named."""

import json

import cv2
import numpy as np
import pandas as pd
import pytest
from PIL import Image

from long_videos import EDITS, FPS, corpus_of, film, resized, seconds, write
from vidmem._audit.calibrate.negatives import excerpt_of
from vidmem._audit.extract.clip_features import ClipFeatures
from vidmem._audit.extract.indexing import Describer, index_video, indexed_rows
from vidmem._audit.pipeline.records import Queries, Settings
from vidmem._audit.pipeline.search import search
from vidmem._audit.search import motion_matches
from vidmem._audit.search.references import OpenReferences
from vidmem._base.clip_table import clip_row
from vidmem._inputs.datasets.items.item import Item, Place
from vidmem._inputs.datasets.reading import Wanted, read_item
from vidmem._inputs.datasets.recording import Recording
from vidmem._metrics.motion_rule import MotionRule
from vidmem._video_paper.method.flow_measures import flow_features

WANTED = Wanted(16, (96, 96), 8, "crop", max_damaged=0.25)


def item_of(path):
    return Item(path.stem, "own", "folder", Place(str(path)))


@pytest.fixture(scope="module")
def describe(weights):
    return Describer("sscd-128", weights / "sscd_int8")


@pytest.fixture(scope="module")
def look_up(describe, tmp_path_factory):
    def indexed(path, sample):
        return index_video(Recording.of_item(item_of(path), WANTED), describe, sample)

    def segments(sample, training=None):
        videos = known if training is None else {"one": indexed(training, False)}
        settings = Settings(whole=True, size=WANTED.size, describe=describe)
        return lambda: (
            search(Queries.of({"sample": indexed(sample, True)}, settings), corpus_of(videos, settings), settings).segments
        )

    folder = tmp_path_factory.mktemp("films")
    known = {name: indexed(write(folder / f"{name}.mp4", film(name)), False) for name in ("one", "two")}
    return segments


def places(segments):
    found = segments[segments["score"] >= 0.6].sort_values("query_first")
    return (found[["query_first", "reference_first", "frames"]] / 8).to_numpy()


@pytest.mark.parametrize("edit", EDITS)
def test_an_edited_copy_from_late_in_a_video_is_found_and_placed(look_up, tmp_path, edit):
    segments = look_up(write(tmp_path / "a.mp4", EDITS[edit](seconds("one", 6.5, 8.5))))()
    assert places(segments) == pytest.approx(np.array([[0, 6.5, 4 if edit == "slow" else 2]]), abs=0.26)
    assert (segments["reference"][0], segments["speed"][0]) == ("one", 0.5 if edit == "slow" else 1)


@pytest.mark.parametrize("speed", [0.25, 0.35, 0.6, 1.75, 2.7, 3.5, 4])
def test_a_copy_at_another_speed_is_placed_from_end_to_end(look_up, tmp_path, speed):
    shown = (FPS + np.arange(40) * speed).astype(int)
    best = look_up(write(tmp_path / "a.mp4", film("one")[shown]))().iloc[0]
    ends = np.array([best["query_first"], best["query_first"] + best["frames"]]) / 8
    assert ends == pytest.approx([0, 2.5], abs=0.26)
    assert best["reference_first"] / 8 + (ends - ends[0]) * best["speed"] == pytest.approx(1 + speed * ends, abs=0.26)


@pytest.mark.parametrize("edit", ["plain", "mirrored"])
def test_a_crop_in_both_directions_is_aligned(look_up, tmp_path, edit):
    sample = resized(EDITS[edit](seconds("one", 0.5, 2.5)[:, 8:80, 20:216]), 96, 192)
    best = look_up(write(tmp_path / "a.mp4", sample))().iloc[:1]
    assert places(best) == pytest.approx(np.array([[0, 0.5, 2]]), abs=0.26)
    assert best["fit"][0] > 0.85


@pytest.mark.parametrize("speed", [0.5, 1, 2])
def test_a_copy_that_runs_backwards_is_placed(look_up, tmp_path, speed):
    shown = (5.5 * FPS - np.arange(int(2 * FPS / speed)) * speed).astype(int)
    segments = look_up(write(tmp_path / "a.mp4", film("one")[shown]))()
    assert places(segments) == pytest.approx(np.array([[0, 5.5, 2 / speed]]), abs=0.26)
    assert segments["speed"][0] == pytest.approx(-speed, rel=0.1)


def test_a_ping_pong_is_a_segment_in_each_direction(look_up, tmp_path):
    segments = look_up(write(tmp_path / "a.mp4", np.concatenate([seconds("one", 3.5, 5.5), seconds("one", 3.5, 5.5)[::-1]])))()
    assert places(segments) == pytest.approx(np.array([[0, 3.5, 2], [2, 5.5, 2]]), abs=0.26)
    assert list(segments[segments["score"] >= 0.6].sort_values("query_first")["speed"]) == [1, -1]


def test_a_slow_change_in_reverse_gets_no_span_that_runs_forwards(look_up, tmp_path):
    slow = np.stack([cv2.addWeighted(film("one")[0], 1 - part, film("one")[8], part, 0) for part in np.linspace(0, 1, 48)])
    segments = look_up(write(tmp_path / "a.mp4", slow[::-1]), write(tmp_path / "b.mp4", slow))()
    assert (segments["score"].max() > 0.9, (segments.loc[segments["fit"] > 0, "speed"] < 0).all()) == (True, True)


def test_two_seconds_inside_twenty_are_found(look_up, tmp_path):
    sample = np.concatenate([film("other"), seconds("one", 3.5, 5.5), film("other")[::-1]])
    assert places(look_up(write(tmp_path / "a.mp4", sample))()) == pytest.approx(np.array([[9, 3.5, 2]]), abs=0.26)


def test_a_copy_without_its_middle_is_two_segments(look_up, tmp_path):
    sample = np.concatenate([seconds("one", 2, 4), seconds("one", 5, 7)])
    assert places(look_up(write(tmp_path / "a.mp4", sample))()) == pytest.approx(np.array([[0, 2, 2], [2, 5, 2]]), abs=0.26)


def test_stills_are_searched_against_videos_on_both_sides(look_up, tmp_path):
    Image.fromarray(film("one")[160]).save(tmp_path / "a.png")
    assert places(look_up(tmp_path / "a.png")())[0, 1] == pytest.approx(10, abs=0.13)
    best = look_up(write(tmp_path / "b.mp4", seconds("one", 5, 11)), tmp_path / "a.png")().iloc[0]
    assert (best["score"] > 0.8, best["query_frame"] / 8) == (True, pytest.approx(5, abs=0.6))


def test_an_unrelated_video_is_no_match(look_up, tmp_path):
    assert look_up(write(tmp_path / "a.mp4", film("other")))()["score"].max() < 0.5


def test_a_changed_source_is_not_refined_and_says_so(look_up, tmp_path):
    search = look_up(write(tmp_path / "a.mp4", seconds("two", 1, 3)), write(tmp_path / "b.mp4", film("two")))
    write(tmp_path / "b.mp4", film("other"))
    best = search().iloc[0]
    assert (best["score"] > 0.6, best["note"]) == (True, "not refined: the file has changed since it was searched")


def seconds_stated(path, describe, longest_s=100.0):
    row = clip_row({}, clip_id="a", **read_item(item_of(path), **vars(WANTED)).fields())
    ((found, _),) = indexed_rows([(row, item_of(path), WANTED)], describe, False, longest_s)
    return json.loads(found["provenance"])["seconds"]


def test_a_video_past_the_limit_is_named_and_nothing_counts_as_lost(describe, tmp_path):
    found = seconds_stated(write(tmp_path / "a.mp4", film("two")), describe, 4.0)
    assert found == {"compared": 4, "present": 6, "lost": 0, "why": "it is longer than longest_video_s, 4 s"}


@pytest.mark.parametrize(("name", "options"), [("a.mp4", {"movflags": "faststart"}), ("a.mkv", {})])
def test_a_video_that_breaks_off_is_named_with_the_seconds_that_were_read(describe, tmp_path, name, options):
    path = write(tmp_path / name, film("one"), **options)
    path.write_bytes(path.read_bytes()[: path.stat().st_size // 2])
    found = seconds_stated(path, describe)
    assert (found["present"], found["compared"] + found["lost"]) == (pytest.approx(15, abs=0.2),) * 2
    assert 2 < found["compared"] < 13
    assert "breaks off" in found["why"]


@pytest.mark.parametrize(("count", "n_keyframes"), [(1, 1), (16, 4), (48, 6)])
def test_a_negative_has_the_stored_keyframes_of_a_sample_of_its_length(describe, tmp_path, count, n_keyframes):
    video = index_video(Recording.of_item(item_of(write(tmp_path / "a.mp4", film("one"))), WANTED), describe, False)
    (tmp_path / "a.mp4").unlink()
    excerpt = excerpt_of(video, 48, count, describe)
    stored = np.isin(video.keyframes, excerpt.keyframes + excerpt.recording.offset)
    assert (stored.sum(), excerpt.recording.frames > 1) == (n_keyframes, count > 1)
    assert np.array_equal(excerpt.descriptors, video.descriptors[stored])


def test_a_short_video_has_as_many_keyframes_as_a_negative_as_it_has_as_a_sample(describe, tmp_path):
    recording = Recording.of_item(item_of(write(tmp_path / "a.mp4", seconds("one", 0, 2))), WANTED)
    negative = excerpt_of(index_video(recording, describe, False), 0, 16, describe)
    assert np.array_equal(negative.descriptors, index_video(recording, describe, True).descriptors)


@pytest.mark.parametrize("piece", [5, 16, 37])
def test_motion_matches_do_not_depend_on_the_pieces_of_a_long_video(stream, monkeypatch, piece):
    counts, rule = {"long": 90, "other": 40, "short": 4, "sample": 7}, MotionRule(3, views=("mirrored",))
    flows = stream.normal(size=(sum(counts.values()), 2, 16, 16)).astype(np.float16)
    flows[-6:-2] = flows[72:76]
    ends = np.cumsum([0, *counts.values()]).tolist()
    spans = {name: (0, first, last) for name, first, last in zip(counts, ends, ends[1:])}
    features = ClipFeatures(pd.DataFrame(), spans, [flows], pd.DataFrame(vars(flow_features(flows))), "")
    queries, references = (
        motion_matches.block_of(features, ["sample"], rule, query=True),
        OpenReferences(features, [*counts][:3]),
    )

    def found():
        (candidates,) = motion_matches.nearest_motion(queries, references, rule, [None], 3)
        return motion_matches.rescored_motion(queries, references, candidates, rule, None, 3)[0]

    whole = found()
    monkeypatch.setattr(motion_matches, "_PIECE", piece)
    assert [(one.reference, one.score) for one in found()] == [(one.reference, pytest.approx(one.score)) for one in whole]
    assert (found()[0].reference, found()[0].reference_pair - found()[0].query_pair) == ("long", 71)

"""A first pass gives the matches and the scores of a full search, and reads little."""

import shutil
import sqlite3
from contextlib import closing
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

from long_videos import EDITS, corpus_of, seconds, write
from vidmem._audit.extract import plain_pictures
from vidmem._audit.extract.descriptors import PRESETS, describer
from vidmem._audit.extract.indexing import Describer, index_video
from vidmem._audit.pipeline import cached_motion
from vidmem._audit.pipeline import search as search_step
from vidmem._audit.pipeline import verify as verify_step
from vidmem._audit.pipeline.calibrate import search_negatives
from vidmem._audit.pipeline.extract import extract
from vidmem._audit.pipeline.files import as_queries
from vidmem._audit.pipeline.listed_videos import training_videos
from vidmem._audit.pipeline.records import Corpus, Flow, Queries, Settings
from vidmem._audit.pipeline.search import search
from vidmem._audit.search import full_content
from vidmem._audit.search.references import OpenReferences
from vidmem._audit.verify.grades import HELD_OUT, LEFT_OUT
from vidmem._base.cache import Cache, using
from vidmem._inputs.datasets import recent_frames
from vidmem._inputs.datasets.items.item import Item, Place
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.setup.first_pass import first_pass_by_size
from vidmem._metrics.background import fit_background
from vidmem._metrics.cofs import COFS
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem._metrics.motion_rule import MotionRule

CORPUS = {"frames": 16, "size": [96, 96], "min_information": 0}
SOURCE = {"fps": 8, "fit": "crop"}


def item_of(path):
    return Item(path.stem, "own", "folder", Place(str(path)))


@pytest.fixture(scope="module")
def videos(tmp_path_factory):
    folder = tmp_path_factory.mktemp("first-pass")
    write(folder / "training/one.mp4", seconds("one", 12, 15))
    write(folder / "training/two.mp4", seconds("two", 0, 2))
    write(folder / "samples/copy.mp4", EDITS["plain"](seconds("one", 12.75, 14.75)))
    return folder


@pytest.fixture(scope="module")
def full(weights):
    return Settings(whole=True, size=(96, 96), describe=Describer("sscd-288", weights / "sscd_int8"), flow=Flow("dis", 128))


@pytest.fixture(scope="module")
def small(full, weights):
    describe = Describer("sscd-128", weights / "sscd_int8")
    return replace(full, first_pass=True, describe=describe, describe_fully=full.describe, flow=Flow("dis-fast", 128))


def read(folder, settings, out):
    listed = [(SOURCE, item_of(path)) for path in sorted(folder.iterdir())]
    return as_queries(extract(training_videos(CORPUS, "own", listed, whole=True), settings), settings, out / "corpus-own", None)


def sides(folder, settings, out):
    training, samples = (read(folder / name, settings, out / name) for name in ("training", "samples"))
    references = {kind: OpenReferences(features, list(features.spans)) for kind, features in training.features.items()}
    comparison = MotionComparison(MotionRule(), (COFS,), fit_background("own", "", []))
    as_samples = {kind: replace(own, clips=own.clips.assign(split="heldout")) for kind, own in samples.features.items()}
    return Queries(as_samples, samples.footage), Corpus(references, training.footage, comparison)


def test_the_best_match_has_the_score_of_the_full_network_and_of_the_full_flow(videos, small, full, tmp_path):
    found = search(*sides(videos, small, tmp_path / "small"), small)
    exact = search(*sides(videos, full, tmp_path / "full"), full)
    for kind in ("content", "motion"):
        mine, theirs = (matches.table(kind).iloc[0] for matches in (found, exact))
        assert (mine["reference"], mine["reference_frame"] - mine["query_frame"]) == ("one", 6)
        assert mine["score"] == pytest.approx(theirs["score"], abs=1e-4)
    assert set(found.content["preset"]) == {full.describe.computed_by}


@pytest.fixture(scope="module")
def real_videos(small):
    """Two moments of one shot, a repost of the first, and two videos that resemble nothing."""
    cuts = {"early": ("one", 12, 13.5), "late": ("one", 13.5, 15), "coffee": ("one", 3, 4.5), "coins": ("two", 3, 4.5)}
    frames = {name: seconds(*cut)[::2] for name, cut in cuts.items()}
    frames["repost"] = frames["early"][:, :, 10:-10]
    recordings = {name: Recording.of_frames(np.ascontiguousarray(own), 8, (96, 96)) for name, own in frames.items()}
    return {name: index_video(own, small.describe, sample=True) for name, own in recordings.items()}


def negatives_of(videos, settings):
    excerpts = pd.DataFrame({"clip_id": [*videos], "kind": LEFT_OUT, "first": 0, "count": 12})
    tests = search_negatives(corpus_of(videos, settings), excerpts, settings).verification
    return tests[tests["role"] == LEFT_OUT].set_index(["query", "counted"]).sort_index()


def test_a_training_video_that_resembles_nothing_gets_no_full_score_and_the_others_count_as_before(
    real_videos, small, monkeypatch
):
    embedded = set()
    at_full_size = full_content._embedded

    def counted(parts, video, describe):
        embedded.update(name for name, own in real_videos.items() if np.array_equal(own.recording.held, video.held))
        return at_full_size(parts, video, describe)

    monkeypatch.setattr(full_content, "_embedded", counted)
    sparing = negatives_of(real_videos, small)
    assert embedded == {"early", "late", "repost"}

    for module in (search_step, verify_step):
        monkeypatch.setattr(module, "MIN_RESCORED_SCORE", -1.0)
    monkeypatch.setattr(full_content, "MAX_SWAP_GAP", 1.0)
    thorough = negatives_of(real_videos, small)
    assert embedded == {*real_videos}
    close, far = ["early", "late", "repost"], ["coffee", "coins"]
    pd.testing.assert_frame_equal(sparing.loc[close], thorough.loc[close])
    assert sparing.loc[("early", False), "verified"].item()  # its repost is named as a duplicate
    for table in (sparing, thorough):
        assert table.loc[far, "score"].max() < full_content.MIN_RESCORED_SCORE


def test_a_training_video_that_is_not_refined_is_still_verified_and_its_duplicate_gets_a_full_score(
    real_videos, small, monkeypatch
):
    refined = negatives_of(real_videos, small)
    for module in (search_step, verify_step):
        monkeypatch.setattr(module, "MIN_RESCORED_SCORE", 2.0)
    unrefined = negatives_of(real_videos, small)
    pd.testing.assert_frame_equal(*(table[["tested", "scene", "verified"]] for table in (unrefined, refined)))
    assert unrefined["scene"].any()
    pd.testing.assert_series_equal(*(table.loc[table["verified"], "score"] for table in (unrefined, refined)))


def test_a_held_out_video_is_always_refined_because_it_may_be_a_leak(real_videos, small):
    far = Queries.of({"coins": real_videos["coins"]}, small)
    corpus = corpus_of(real_videos, small)
    presets = {
        role: search(replace(far, roles={"coins": role}), corpus, small).content["preset"].iloc[0]
        for role in (HELD_OUT, LEFT_OUT)
    }
    assert presets == {HELD_OUT: small.describe_fully.computed_by, LEFT_OUT: small.describe.computed_by}


def test_a_control_has_the_best_score_of_a_sample_but_no_other_at_full_size(real_videos, small):
    sample = Queries.of({"copy": real_videos["late"]}, small)
    corpus = corpus_of(real_videos, small)
    of_sample, of_control = (search(own, corpus, small).content for own in (sample, replace(sample, are_controls=True)))
    pd.testing.assert_series_equal(of_control.iloc[0], of_sample.iloc[0])
    n_full = [(table["preset"] == small.describe_fully.computed_by).sum() for table in (of_sample, of_control)]
    assert n_full == [3, 1]
    assert set(of_sample["reference"]) <= set(of_control["reference"])


def test_a_score_is_not_called_full_if_its_file_is_gone(videos, small, tmp_path):
    shutil.copytree(videos, tmp_path / "videos")
    samples, corpus = sides(tmp_path / "videos", small, tmp_path)
    (tmp_path / "videos/training/one.mp4").unlink()
    found = search(samples, corpus, small)
    assert found.content.iloc[0][["reference", "preset"]].tolist() == ["one", small.describe.computed_by]
    assert found.segments["note"].iloc[0].startswith("scored by the first pass")
    assert found.motion["reference"].iloc[0] == "one"


def test_motion_is_searched_once_but_again_after_a_file_was_gone(videos, small, tmp_path, monkeypatch):
    shutil.copytree(videos, tmp_path / "videos")
    samples, corpus = sides(tmp_path / "videos", small, tmp_path)

    def matches():
        with using(Cache(tmp_path / "cache")):
            return cached_motion.CachedMotionSearch(corpus, small).of_controls(COFS, samples, ["copy"])

    (tmp_path / "videos").rename(tmp_path / "away")
    rough = matches()
    (tmp_path / "away").rename(tmp_path / "videos")
    rescored = matches()
    assert rescored["score"].iloc[0] != rough["score"].iloc[0]
    monkeypatch.setattr(cached_motion, "nearest_motion", None)
    pd.testing.assert_frame_equal(matches(), rescored)


def test_the_features_of_all_of_ucf_101_would_fit_into_a_fifth_of_the_cache(videos, small, tmp_path):
    with using(Cache(tmp_path / "cache")):
        read(videos / "training", small, tmp_path)
    size = 0
    for file in (tmp_path / "cache").glob("*.sqlite*"):
        if file.stat().st_size:
            with closing(sqlite3.connect(file)) as database:
                size += database.execute("SELECT total(length(value)) FROM entries").fetchone()[0]
    assert 0 < size / 5 * 27 * 3600 < 1e9


def test_small_frames_share_a_call_without_changing_each_other(small, weights):
    describe = describer(PRESETS["sscd-128"], weights / "sscd_int8")
    images = [*plain_pictures.gradients()][:3]
    together = describe(images)
    np.testing.assert_allclose(together, np.concatenate([describe([image]) for image in images]), atol=1e-4)
    assert (together * plain_pictures.shipped_descriptors(small.describe.computed_by)[72:75]).sum(axis=1).min() > 0.9


@pytest.mark.parametrize("room", [10**8, 200_000])
def test_frames_in_memory_are_those_of_the_decoder(videos, monkeypatch, room):
    monkeypatch.setattr(recent_frames, "MAX_BYTES", room)
    video = Recording.of_item(item_of(videos / "training/one.mp4"), Wanted(16, (96, 96), 8, "crop"))
    asked = [(video, range(4, 9)), (video, range(30)), (video.excerpt(3, 6), [0, 5]), (video.excerpt(3.5, 6), [0, 5])]
    with recent_frames.holding_frames():
        found = [list(recording.pictures(numbers)) for recording, numbers in asked]
    np.testing.assert_equal(found, [list(recording.pictures(numbers)) for recording, numbers in asked])
    assert (found[0][0][1] is found[1][4][1]) == (room == 10**8)


def test_it_begins_at_twenty_minutes_of_video(videos):
    item = item_of(videos / "training/one.mp4")
    assert [first_pass_by_size([item] * count) for count in (0, 390, 410)] == [{}, {}, {"first_pass": "auto"}]

"""A video is decoded once, by any number of threads, and every later step gets the frames that decoding would give."""

import tarfile
import time
from collections import Counter
from dataclasses import replace

import av
import cv2
import numpy as np
import pandas as pd
import pytest

from long_videos import FPS, corpus_of, film, seconds, write
from vidmem._audit.extract import indexing, plain_pictures
from vidmem._audit.extract.descriptors import PRESETS, describer
from vidmem._audit.footage.same_frames import frames_around
from vidmem._audit.pipeline import calibrate, search
from vidmem._audit.pipeline.extract import extract
from vidmem._audit.pipeline.listed_videos import training_videos
from vidmem._audit.pipeline.records import Flow, Settings, Video
from vidmem._audit.search.span_reader import SpanReader
from vidmem._base.cache import Cache, Entry, using
from vidmem._base.machine.threads import in_order
from vidmem._inputs.datasets import recent_frames
from vidmem._inputs.datasets.formats import archives
from vidmem._inputs.datasets.items.item import Item, Place
from vidmem._inputs.datasets.reading import Wanted, read_clips, read_item
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.video import reader
from vidmem._inputs.video.reels import decoding_once

CORPUS = {"frames": 16, "size": [96, 96], "min_information": 0}
SOURCE, WANTED = {"fps": 8, "fit": "crop"}, Wanted(16, (96, 96), 8, "crop")
LENGTHS_S = {"one": 6, "two": 1, "other": 3}


def item_of(path):
    return Item(path.stem, "own", "folder", Place(str(path)))


@pytest.fixture(scope="module")
def listed(tmp_path_factory):
    folder = tmp_path_factory.mktemp("once")
    return [(SOURCE, item_of(write(folder / f"{name}.mp4", seconds(name, 0, length)))) for name, length in LENGTHS_S.items()]


@pytest.fixture(scope="module")
def settings(weights):
    describe = indexing.Describer("sscd-160", weights / "sscd_int8")
    return Settings(whole=True, size=(96, 96), describe=describe, flow=Flow("dis", 128))


@pytest.fixture
def decoded(monkeypatch):
    """Frames that the decoder has given, by the stem of the file."""
    counts, original = Counter(), reader.Video._decoded

    def counted(self):
        for shown in original(self):
            counts[self._file.stem] += 1
            yield shown

    monkeypatch.setattr(reader.Video, "_decoded", counted)
    return counts


def extracted(listed, settings, kinds=("content", "motion")):
    return list(extract(training_videos(CORPUS, "own", listed, whole=True), settings, kinds))


def flows_of(found, settings):
    return [one.flows for _, one in extract([Video(row, own.recording) for row, own in found], settings, ["motion"])]


@pytest.mark.parametrize("threads", [1, 3])
def test_rows_descriptors_and_flow_take_one_decoding_and_equal_those_of_separate_ones(listed, settings, decoded, threads):
    found = extracted(listed, replace(settings, threads=threads))
    assert all(length * 8 <= decoded[name] <= length * FPS for name, length in LENGTHS_S.items())
    for (row, features), (alone, _), (_, item) in zip(found, read_clips(CORPUS, "own", listed), listed, strict=True):
        assert row | {"provenance": ""} == alone | {"provenance": ""}
        expected = indexing.index_video(Recording.of_item(item, WANTED), settings.describe, False)
        np.testing.assert_array_equal(features.descriptors, expected.descriptors)
    np.testing.assert_equal([one.flows for _, one in found], flows_of(found, settings))


def test_later_steps_get_the_same_frames_without_decoding(listed, settings, decoded, tmp_path):
    asked = [range(40), [3, 17, 18, 39], range(9, 10)]
    with using(Cache(tmp_path)):
        excerpt = extracted(listed, settings, ["content"])[0][1].recording.excerpt(5, 40)
        decoded.clear()
        kept = [[*excerpt.pictures(numbers)] for numbers in asked]
        assert not decoded
        assert next(excerpt.excerpt(0.5, 8).pictures([0]))  # other moments were never kept
        assert decoded
    np.testing.assert_equal(kept, [[*excerpt.pictures(numbers)] for numbers in asked])


@pytest.mark.parametrize(("flow_follows", "again"), [(True, set()), (False, {"one"})])
def test_a_video_whose_frames_find_no_room_gets_its_flow_at_once(listed, settings, decoded, tmp_path, flow_follows, again):
    settings = replace(settings, flow_follows=flow_follows, shards=800)  # which leaves each 2.5 MB
    with using(Cache(tmp_path)):
        found = extracted(listed, settings, ["content"])
        assert [one.recording.is_kept for _, one in found] == [False, True, True]
        decoded.clear()
        flows = flows_of(found, settings)
    assert decoded.keys() == again
    np.testing.assert_equal(flows, flows_of(found, settings))


def test_evicted_frames_are_decoded_in_one_visit(listed, settings, decoded, tmp_path):
    with using(Cache(tmp_path)):
        recording = extracted(listed, settings, ["content"])[0][1].recording
        expected = [frame for _, frame, _ in recording.pictures(range(48))]
        for piece in (1, 2, 4):
            recording._frames_entry().piece(piece).save([])
        decoded.clear()
        frames, order = SpanReader(recording), [20, 3, 9, 47, 35, 10]
        np.testing.assert_equal([frames.frame(number, range(48)) for number in order], [expected[number] for number in order])
        assert decoded["one"] <= 6 * FPS


def test_the_frames_of_a_long_video_spread_over_the_files_of_the_cache(tmp_path):
    with using(Cache(tmp_path)):
        assert len({Entry("video").piece(number).key[0] % 16 for number in range(8000)}) == 16


def test_threads_unpack_an_archive_once(listed, tmp_path, monkeypatch):
    with tarfile.open(archive := tmp_path / "clips.tar.gz", "w:gz") as packed:
        packed.add(listed[0][1].place.file, "one.mp4")
    calls, unpacked = [], archives.unpacked
    monkeypatch.setattr(archives, "unpacked", lambda *given: calls.append(time.sleep(0.05)) or unpacked(*given))
    assert len({*in_order(lambda _: archives.read_member(archive, "one.mp4"), range(8), 8)}) == len(calls) == 1


def with_b_frames(tmp_path, stream, seed):
    steps = stream.choice([1, 1, 1, 1, 2, 9] if seed % 2 else [1], 150)  # every other file has a variable rate
    pyramid = ["normal", "none"][seed // 2 % 2]
    with av.open(path := tmp_path / ["a.mp4", "a.mkv"][seed // 4], "w") as file:
        options = {"x264-params": f"bframes=3:b-adapt=0:b-pyramid={pyramid}:keyint=60:scenecut=0"}
        track = file.add_stream("libx264", rate=30, width=224, height=96, options=options)
        for pixels, tick in zip(film("one"), np.cumsum(steps) - steps[0]):
            frame = av.VideoFrame.from_ndarray(pixels, format="rgb24")
            frame.pts = int(tick)
            file.mux(track.encode(frame))
        file.mux(track.encode())
    return path


@pytest.mark.parametrize("seed", range(8))
def test_frames_that_nothing_needs_are_left_out_and_the_others_stay_the_same(tmp_path, decoded, seed):
    stream = np.random.default_rng(seed)
    path = with_b_frames(tmp_path, stream, seed)
    first, rate, found = stream.choice([0, 0.0625, 1.3]), stream.choice([6, 8, 10]), []
    for grid in (None, (first, rate)):
        decoded.clear()
        with reader.open_video(path) as opened:
            shown = opened.shown_at((first + number / rate for number in range(200)), grid)
            found.append(([(one.start, one.damaged, one.frame.to_ndarray()) for one, _ in shown], decoded["a"]))
    np.testing.assert_equal(found[1][0], found[0][0])
    assert found[1][1] < found[0][1] == 150


@pytest.mark.parametrize("seed", range(8))
def test_they_are_also_left_out_on_the_way_to_the_seconds_in_which_every_frame_is_read(tmp_path, decoded, seed):
    stream = np.random.default_rng(seed)
    path = with_b_frames(tmp_path, stream, seed)
    ticks = [tick for first in stream.integers([300, 700], [400, 900]) for tick in range(first, first + 100)]
    found = []
    for grid in (None, (0, 240)):
        decoded.clear()
        with reader.open_video(path) as opened:
            shown = opened.shown_at((tick / 240 for tick in ticks), grid)
            found.append(([(one.start, one.damaged, one.frame.to_ndarray()) for one, _ in shown], decoded["a"]))
    np.testing.assert_equal(found[1][0], found[0][0])
    assert found[1][1] < 0.9 * found[0][1]


def test_all_frames_of_a_file_are_decoded_once_if_their_grey_levels_fit_into_memory(listed, decoded, monkeypatch):
    video = replace(Recording.of_item(listed[2][1], WANTED), frames=24)
    (colours,) = frames_around(video, [1.5], 1.0, 96)
    monkeypatch.setattr(recent_frames, "MAX_BYTES", sum(frame.pixels.nbytes for frame in colours) // 3)
    with recent_frames.holding_frames():
        (greys,) = frames_around(video, [1.5], 1.0, 96, in_grey=True)
        decoded.clear()
        (again,) = frames_around(video, [1.5], 1.0, 96, in_grey=True)
    assert not decoded
    expected = [(frame.second, cv2.cvtColor(frame.pixels, cv2.COLOR_RGB2GRAY)) for frame in colours]
    for frames in (greys, again):
        np.testing.assert_equal([(frame.second, frame.pixels) for frame in frames], expected)


def test_a_file_that_is_replaced_after_its_first_window_is_opened_anew(tmp_path):
    item = item_of(write(tmp_path / "a.mp4", seconds("one", 0, 3)))
    with decoding_once():
        read_item(item, 16, (96, 96), 8, "crop")
        write(tmp_path / "b.mp4", seconds("two", 0, 3)).replace(tmp_path / "a.mp4")
        found = [*Recording.of_item(item, WANTED).pictures(range(24))]
    np.testing.assert_equal(found, [*Recording.of_item(item, WANTED).pictures(range(24))])


def test_the_shipped_descriptors_of_plain_images_are_those_of_the_network(weights):
    shipped = plain_pictures.shipped_descriptors(indexing.Describer("sscd-288", weights / "sscd_int8").computed_by)
    images = [*plain_pictures.cards(), *plain_pictures.gradients(), *plain_pictures.grain()]
    assert len(shipped) == len(images)
    chosen = [0, 4, 40, 75, 83]
    computed = describer(PRESETS["sscd-288"], weights / "sscd_int8")([images[index] for index in chosen])
    assert (computed @ shipped.T).argmax(axis=1).tolist() == chosen
    assert (computed * shipped[chosen]).sum(axis=1).min() > 0.9  # processors round the integers of the network differently


@pytest.mark.slow
def test_negatives_count_alike_if_only_those_places_are_refined_that_matter(settings, monkeypatch):
    frames = film("one")[:: FPS // 8]
    cuts = {f"cut-{first}": frames[first : first + 12] for first in range(0, 96, 12)}
    cuts |= {"mirrored": frames[2:14, :, ::-1], "cropped": frames[24:36, :67, -157:], "small": frames[48:60, :58, -134:]}
    recordings = {name: Recording.of_frames(np.ascontiguousarray(own), 8, (96, 96)) for name, own in cuts.items()}
    videos = {name: indexing.index_video(own, settings.describe, True) for name, own in recordings.items()}
    excerpts = pd.DataFrame({"clip_id": [*videos], "kind": "leave-one-out", "first": 0, "count": 12})

    def outcome():
        found = calibrate.search_negatives(corpus_of(videos, settings), excerpts, settings).verification
        found = found[(found["counted"] | found["verified"]) & (found["role"] == "leave-one-out")].reset_index(drop=True)
        return found.assign(score=found["score"] >= 0.5)[["query", "score", "verified", "shared", "counted"]]

    sparing, places_of = outcome(), search.places_of
    monkeypatch.setattr(search, "places_of", lambda *given: [one._replace(leading=True) for one in places_of(*given)])
    pd.testing.assert_frame_equal(sparing, outcome())
    assert {"mirrored", "cropped", "small"} <= {*sparing.loc[sparing["verified"], "query"]}

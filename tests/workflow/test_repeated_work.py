"""Work is counted: what is done for a file is not done again, and the results equal those of an audit from nothing."""

import errno
import os
import shutil
from collections import Counter, defaultdict
from functools import wraps
from itertools import islice
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest
from PIL import Image

import vidmem
from command_calls import snakemake_call
from long_videos import FPS, film, seconds, write
from rough_flow import rough_flow
from vidmem._api.results import read_matches
from vidmem._audit.extract import indexing
from vidmem._audit.pipeline import records
from vidmem._base import cache as cache_module
from vidmem._inputs.datasets import reading
from vidmem._inputs.datasets import recording as recording_module
from vidmem._inputs.datasets.items.item import Place
from vidmem._inputs.datasets.items.places import part_text
from vidmem._inputs.video import decode, reader
from vidmem._inputs.video.images import USUAL
from vidmem._metrics.cofs import COFS

FAST = {"descriptor": "sscd-160", "progress": False}
TRAINING = {"one.mp4": lambda: seconds("one", 0, 12), "two.mp4": lambda: film("two")}


@pytest.fixture(scope="module", autouse=True)
def cheap_flow():
    """Work is counted here, however good the flow is."""
    with rough_flow():
        yield


@pytest.fixture(scope="module")
def first(tmp_path_factory):
    """Two folders, the cache that their scan has left, and its result."""
    folder = tmp_path_factory.mktemp("first")
    for name, frames in TRAINING.items():
        write(folder / "clips" / name, frames())
    write(folder / "samples/copy.mp4", seconds("two", 0.5, 2.5))
    write(folder / "samples/new.mp4", seconds("other", 0, 2))
    for file in folder.glob("samples/*"):  # an empty box gives them one size
        missing = 2**20 - file.stat().st_size
        file.write_bytes(file.read_bytes() + (missing.to_bytes(4) + b"free").ljust(missing, b"\0"))
    return folder, vidmem.scan(folder / "clips", folder / "samples", cache=folder / "cache", **FAST)


@pytest.fixture
def again(first, tmp_path):
    """A copy of that in another place."""
    return Path(shutil.copytree(first[0], tmp_path / "again"))


@pytest.fixture
def work(monkeypatch):
    """The seconds that are decoded of each file, and the frames that are embedded and the motions that are aligned."""
    done = SimpleNamespace(decoded=defaultdict(set), counts=Counter())
    pictures, read, load, align = (
        recording_module.Recording._decoded,
        reading._read,
        indexing.load_encoder,
        COFS.encoder.aligner.align,
    )

    def counted_pictures(recording, numbers):
        for found in pictures(recording, numbers):
            if recording.held is None:
                done.decoded[Path(recording.file).name].add((recording.offset + found[0]) / (recording.fps or 1))
            yield found

    def counted_read(items, wanted):
        done.decoded[Path(items[0].place.file).name].add(0.0)
        return read(items, wanted)

    @wraps(align)  # the cache keeps only what code of the library aligns
    def counted_alignments(*given):
        done.counts.update(aligned=len(found := align(*given)))
        return found

    def counted_encoder(*given):
        encode = load(*given)
        return lambda images: done.counts.update(embedded=len(images)) or encode(images)

    monkeypatch.setattr(recording_module.Recording, "_decoded", counted_pictures)
    monkeypatch.setattr(reading, "_read", counted_read)
    monkeypatch.setattr(indexing, "load_encoder", counted_encoder)
    monkeypatch.setitem(vars(COFS.encoder.aligner), "align", counted_alignments)
    return done


def scan(folder, samples="samples", cache=True):
    return vidmem.scan(folder / "clips", folder / samples, cache=cache and folder / "cache", **FAST)


def in_full(work):
    """The training videos that were decoded from end to end. The seconds of a match are read at the rate of their file."""
    lengths = {name: len(frames()) / FPS * 8 for name, frames in TRAINING.items()} | {"three.mp4": 48}
    return {name for name, frames in lengths.items() if len({int(8 * second) for second in work.decoded[name]}) >= frames}


def seconds_decoded(work):
    """Seconds of the frames that were decoded of each file, at the 8 Hz of a search. Controls and tables need a few."""
    return {name: len({int(8 * second) for second in own}) / 8 for name, own in work.decoded.items()}


def assert_equal(result, other):
    pd.testing.assert_frame_equal(result.matches, other.matches, check_exact=True)
    (one,), (two,) = (each.verdict["models"].values() for each in (result, other))
    assert one | {"model": None} == two | {"model": None}
    tables = (pd.read_parquet(each.path / "work/scores/calibration-training.parquet") for each in (result, other))
    pd.testing.assert_frame_equal(*tables, check_exact=True)


def test_moved_files_are_neither_decoded_in_full_nor_embedded(first, again, work):
    (again / "samples").rename(again / "moved")
    assert_equal(scan(again, "moved"), first[1])
    assert (max(seconds_decoded(work).values()) <= 1.25, work.counts) == (True, {})


def test_a_renamed_file_is_neither_decoded_in_full_nor_embedded(again, work):
    (again / "samples/copy.mp4").rename(again / "samples/renamed.mp4")
    assert list(scan(again).copies["generated_file"]) == ["renamed.mp4"]
    assert (max(seconds_decoded(work).values()) <= 1.25, work.counts) == (True, {})


@pytest.mark.slow
def test_one_more_sample_is_the_only_file_that_is_decoded_in_full(again, work):
    write(again / "samples/late.mp4", seconds("other", 3, 5))
    scan(again)
    assert ([seconds_decoded(work)[name] for name in ("late.mp4", "copy.mp4", "new.mp4")], in_full(work)) == (
        [2, 1 / 8, 1 / 8],
        set(),
    )


@pytest.mark.slow
def test_one_more_copy_also_decodes_the_seconds_around_its_match(again, work):
    write(again / "samples/late.mp4", seconds("one", 9.5, 11.5))
    result = scan(again)
    assert 9.5 in work.decoded["one.mp4"]
    assert in_full(work) == set()
    assert 4 <= work.counts["embedded"] <= 12  # its keyframes, their partners, and two that tell the machine
    assert work.counts["aligned"] <= 2 * 2 * 3  # training videos, with and without the filter, in each view
    assert_equal(result, scan(again, cache=False))


@pytest.mark.slow
def test_one_more_training_video_is_the_only_one_that_is_decoded_in_full(again, work):
    write(again / "clips/three.mp4", seconds("other", 3, 9))
    result = scan(again)
    assert in_full(work) == {"three.mp4"}
    assert_equal(result, scan(again, cache=False))


def test_samples_of_another_folder_and_length_decode_no_training_video_in_full(again, work):
    write(again / "later/a.mp4", seconds("other", 3, 9))
    write(again / "later/b.mp4", np.concatenate([seconds("one", 0.5, 2.5), seconds("other", 0, 4)]))
    assert list(scan(again, "later").copies["generated_file"]) == ["b.mp4"]
    assert in_full(work) == set()


def test_a_changed_file_of_equal_size_and_date_is_read_again(tmp_path, work):
    """The change lies in none of the bytes that a fingerprint takes, and in none of the frames that mark an array."""
    frames = np.tile(seconds("one", 0, 3), (2, 1, 1, 1))[None]
    np.save(file := tmp_path / "sample.npy", frames)
    source, state = Image.fromarray(film("two")[0]), file.stat()
    assert vidmem.compare(file, source, fps=8, cache=tmp_path / "cache", **FAST).content < 0.5
    frames[0, 1:5] = film("two")[0]
    np.save(file, frames)
    os.utime(file, ns=(state.st_atime_ns, state.st_mtime_ns))
    assert vidmem.compare(file, source, fps=8, cache=tmp_path / "cache", **FAST).content > 0.8


@pytest.mark.slow
def test_nothing_is_kept_of_a_folder_of_frames_whose_disk_failed(tmp_path, monkeypatch):
    def failing(path, look):
        if int(path.stem) >= 20:
            raise OSError(errno.EIO, "Input/output error")
        return still_of(path, look)

    (tmp_path / "frames").mkdir()
    for number, frame in enumerate([*seconds("one", 0, 3)[:24], *film("two")[:16]]):
        Image.fromarray(frame).resize((192, 108)).save(tmp_path / f"frames/{number:03d}.png")
    pair, still_of = (film("two")[:16], tmp_path / "frames"), decode.still_of
    with monkeypatch.context() as patch:
        patch.setattr(decode, "still_of", failing)
        assert vidmem.compare(*pair, fps=8, cache=tmp_path / "cache", **FAST).content < 0.5
    assert vidmem.compare(*pair, fps=8, cache=tmp_path / "cache", **FAST).content > 0.5


def test_nothing_is_kept_of_a_video_whose_disk_failed(tmp_path, monkeypatch):
    def failing(*given):
        yield from islice(packets_of(*given), 5 * FPS)
        raise OSError(errno.EIO, "Input/output error")

    write(tmp_path / "film.mp4", seconds("one", 0, 12))
    pair, packets_of = (seconds("one", 9.5, 11.5)[::2], tmp_path / "film.mp4"), reader.packets_of
    with monkeypatch.context() as patch:
        patch.setattr(reader, "packets_of", failing)
        assert not vidmem.compare(*pair, fps=8, cache=tmp_path / "cache", **FAST).verified
    assert vidmem.compare(*pair, fps=8, cache=tmp_path / "cache", **FAST).verified


def test_a_file_of_many_videos_is_hashed_once(tmp_path, monkeypatch):
    np.save(file := tmp_path / "batch.npy", np.zeros((5, 8, 16, 16, 3), np.uint8))
    hashed, hash_file = [], reading.hash_file
    monkeypatch.setattr(reading, "hash_file", lambda path: hashed.append(path) or hash_file(path))
    monkeypatch.setattr(cache_module, "SETTLED_S", 0)
    places = [Place(str(file), part_text("array", 8, "", number, 0, 255)) for number in range(5)]
    assert len({reading.content_key("folder", place, USUAL) for place in places}) == 5
    assert len(hashed) == 1


def test_images_are_not_embedded_again(tmp_path, work):
    for name, frame in {"clips/a": 0, "clips/b": 60, "clips/c": 100, "samples/x": 60, "samples/y": 200}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        Image.fromarray(film("one")[frame]).resize((320, 240)).save(tmp_path / f"{name}.png")
    result = scan(tmp_path)
    work.counts.clear()
    assert_equal(scan(tmp_path), result)
    assert work.counts == {}


def test_the_command_shares_the_cache_and_sees_a_file_that_kept_its_size_and_date(first, again, weights, run):
    (again / "results").mkdir()
    call = ["content", "--training", "clips", "--generated", "samples", "--cores", "2", "--config", "cache={path: cache}"]
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(again)
        words = snakemake_call([*call, "descriptors={preset: sscd-160}"])
    shutil.copytree(weights, again / "results/weights")
    run(again, *words, XDG_CACHE_HOME=str(again / "home"))
    assert not [*again.glob("home/vidmem/plain-*")]  # the first job that loads the network leaves this file
    expected = first[1].matches.query("kind == 'content'").drop(columns="model")
    found = read_matches(again / "results/samples/content.csv").drop(columns="model")
    pd.testing.assert_frame_equal(found.astype(expected.dtypes), expected)
    state = (file := again / "samples/new.mp4").stat()
    file.chmod(0o600)
    assert "Nothing to be done" in run(again, *words).text
    file.write_bytes((again / "samples/copy.mp4").read_bytes())
    os.utime(file, ns=(state.st_atime_ns, state.st_mtime_ns))
    run(again, *words)
    found = read_matches(again / "results/samples/content.csv")
    assert {*found.loc[found["verified"], "generated_file"]} == {"copy.mp4", "new.mp4"}


def test_the_defaults_of_the_steps_are_those_of_the_configuration(schema):
    for record in (records.Flow, records.Search, records.Calibration):
        keys = schema["properties"][record.__name__.lower()]["properties"]
        assert {name: keys[name].get("default") for name in record._fields} == record()._asdict()

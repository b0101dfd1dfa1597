"""An error of our own code is no damage of a file. One such file is a row; repeated ones stop the reading."""

import av
import numpy as np
import pytest
from PIL import Image

from refusals import refused
from small_data import write_clip
from vidmem._base.reasons import Code, Reason
from vidmem._inputs.datasets import reading
from vidmem._inputs.listing.corpus import list_corpus
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.listing.samples.reading import read_made
from vidmem._inputs.video import decode, display
from vidmem._inputs.video.internal_errors import InternalErrors

SOURCE = {"name": "a", "kind": "folder", "split": "member", "captions": "none", "windows": 1, "fps": 8, "fit": "crop"}
CORPUS = {"frames": 2, "size": [16, 16], "min_information": 0}
MODEL = {"frames": 2, "size": [16, 16], "fps": 8, "fit": "crop", "max_damaged": 1.0, "captions": "none"}
ODD = Reason(Code.INTERNAL_ERROR, "internal error: odd")


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    made = tmp_path_factory.mktemp("clips")
    for number in range(6):
        write_clip(made / f"{number}.mp4", number)
    return made


def as_corpus(folder):
    return (row for row, _ in reading.read_clips(CORPUS, "a", list_corpus([SOURCE | {"path": str(folder)}])))


def as_samples(folder):
    model = MODEL | {"path": str(folder)}
    return (row for row, _ in read_made("a", model, [(made, "", 0) for made in list_made("a", model)]))


def fail_on(monkeypatch, names, error):
    def read_windows(file, *wanted):
        if file.name in names:
            raise error
        return decode.read_windows(file, *wanted)

    monkeypatch.setattr(reading, "read_windows", read_windows)


@pytest.mark.parametrize("read", [as_corpus, as_samples])
def test_h264_with_side_data_is_read(folder, read):
    with av.open(folder / "0.mp4") as container:
        assert len(next(container.decode(video=0)).side_data)
    assert [row["status"] for row in read(folder)] == ["ok"] * 6


def test_side_data_that_pyav_does_not_know_loses_no_video(folder, monkeypatch):
    def unknown(frame, kind):
        raise ValueError("31 is not a valid Type")

    monkeypatch.setattr(display, "_side_data", unknown)
    assert [row["status"] for row in as_corpus(folder)] == ["ok"] * 6


@pytest.mark.parametrize("read", [as_corpus, as_samples])
@pytest.mark.parametrize("kind", [AttributeError, TypeError, NameError])
def test_one_odd_file_is_a_row_that_blames_our_code(folder, monkeypatch, read, kind):
    fail_on(monkeypatch, {"0.mp4"}, kind("odd"))
    first, *others = read(folder)
    assert first["status"] == "failed"
    assert first["reason"].startswith(f"internal error: {kind.__name__}: odd (vidmem/_inputs/datasets/reading.py, line ")
    assert f"PyAV {av.__version__}" in first["reason"]
    assert [row["status"] for row in others] == ["ok"] * 5


def test_any_error_that_our_own_lines_raise_is_internal(folder, monkeypatch):
    monkeypatch.setattr(display, "display_matrix", lambda frame: ())
    assert next(as_corpus(folder))["reason"].startswith("internal error: ValueError: not enough values")


@pytest.mark.parametrize("read", [as_corpus, as_samples])
def test_repeated_errors_stop_the_reading_early(folder, monkeypatch, read):
    fail_on(monkeypatch, {"0.mp4", "2.mp4", "3.mp4"}, AttributeError("'Type' object has no attribute 'type'"))
    refused(lambda: list(read(folder)), "3 of the first 4 files", "AttributeError: 'Type'", f"PyAV {av.__version__}", "2.mp4")


@pytest.mark.parametrize("error", [av.InvalidDataError(1, "bad"), OSError("bad"), EOFError("bad"), ValueError("of a decoder")])
def test_damaged_files_stay_rows_however_many(folder, monkeypatch, error):
    fail_on(monkeypatch, {path.name for path in folder.iterdir()}, error)
    assert [row["status"] for row in as_corpus(folder)] == ["undecodable"] * 6


def test_a_type_error_inside_pillow_is_damage(folder, monkeypatch):
    monkeypatch.setattr(reading, "read_windows", lambda *_: Image.new("RGB", (4, 4)).crop((None,) * 4))
    assert {(row["status"], row["reason"][:9]) for row in as_corpus(folder)} == {("undecodable", "TypeError")}


def test_rare_odd_files_stop_no_large_corpus():
    errors = InternalErrors()
    for number in range(1, 10_001):
        errors.see(str(number), [ODD if number % 200 == 0 else ""])
    errors.end()
    refused(lambda: [errors.see(f"{number}.mov", [ODD]) for number in range(60)], "101 of the first 10051")


def test_a_small_shard_stops_if_all_its_files_fail_but_one_file_never_does():
    errors = InternalErrors()
    for _ in range(5):
        errors.see("long.mp4", [ODD] * 32)
    errors.end()
    errors = InternalErrors()
    for name in ("a.mp4", "b.mp4"):
        errors.see(name, [ODD])
    refused(errors.end, "2 of the first 2 files")


def test_the_pictures_of_a_stack_are_one_file(tmp_path, monkeypatch):
    np.save(tmp_path / "s.npy", np.full((5, 4, 4), "text"))
    (tmp_path / "list.csv").write_text("path\n" + "".join(f"s.npy#{number}\n" for number in range(5)))
    work = list_corpus([SOURCE | {"kind": "list", "path": str(tmp_path / "list.csv")}])
    assert [row["status"] for row, _ in reading.read_clips(CORPUS, "a", work)] == ["undecodable"] * 5
    monkeypatch.setattr(reading, "read_stack", None)
    assert [row["status"] for row, _ in reading.read_clips(CORPUS, "a", work)] == ["failed"] * 5

"""Nothing that shows or names the user's files stays in the user's cache or in the folder for temporary files."""

import gc
import shutil
import sqlite3
import tempfile
import zipfile
from contextlib import closing
from types import SimpleNamespace

import cv2
import numpy as np
import pytest
from PIL import Image

import vidmem
from command_calls import snakemake_call
from long_videos import film, seconds, write
from rough_flow import rough_flow
from vidmem._audit import steps
from vidmem._base.cache import unpacked_value
from vidmem._base.machine.file_locks import hold_locks
from vidmem._inputs.datasets.items import guesses
from vidmem._run.door import RunFolder

FAST = {"descriptor": "sscd-128", "progress": False}
SECRET = "confidential"
"""Every file, folder and caption has this word."""
ENCODED = (b"\x89PNG", b"\xff\xd8\xff", b"ftyp", b"WEBP", b"\x1a\x45\xdf\xa3")
"""What stands near the beginning of an encoded image or video."""


@pytest.fixture
def places(tmp_path, monkeypatch):
    """The folders of the user's data, and those that the user never names."""
    found = SimpleNamespace(data=tmp_path / SECRET, home=tmp_path / "home", temporary=tmp_path / "temporary")
    for folder in vars(found).values():
        folder.mkdir()
    monkeypatch.setenv("VIDMEM_CACHE", str(found.home / "features"))
    monkeypatch.setenv("TMPDIR", str(found.temporary))
    monkeypatch.setattr(tempfile, "tempdir", None)
    monkeypatch.setenv(guesses.FOLDER, "")  # so that it is restored
    monkeypatch.delenv(guesses.FOLDER)
    return found


def videos(folder):
    """Training videos and samples in a folder, and all their frames."""
    clips = {"clips/a": seconds("one", 0, 4), "clips/b": seconds("two", 0, 4), "samples/c": seconds("two", 0.5, 2.5)}
    for name, frames in clips.items():
        write(folder / f"{name}-{SECRET}.mp4", frames).with_suffix(".txt").write_text(f"a {SECRET} caption")
    return folder / "clips", folder / "samples", np.concatenate([*clips.values()])


def images_in_an_archive(folder):
    frames = np.stack([cv2.resize(film(name)[number], (320, 240)) for name, number in (("one", 0), ("one", 90), ("two", 0))])
    with zipfile.ZipFile(folder / f"{SECRET}.zip", "w") as archive:
        for number, frame in enumerate(frames):
            with archive.open(f"{'abc'[number]}-{SECRET}.png", "w") as member:
                Image.fromarray(frame).save(member, "PNG")
    return folder / f"{SECRET}.zip", {SECRET: Image.fromarray(frames[0])}, frames


def arrays(folder):
    frames = np.stack([seconds(name, 0, 2)[::2] for name in ("one", "two")])
    np.save(folder / f"{SECRET}.npy", frames)
    return folder / f"{SECRET}.npy", {SECRET: frames[1]}, np.concatenate(frames)


def parts_of(value):
    """The arrays and texts of a value."""
    if isinstance(value, dict | list):
        for part in value.items() if isinstance(value, dict) else zip(value):
            yield from (inner for one in part for inner in parts_of(one))
    elif isinstance(value, np.ndarray | str):
        yield value


def outlines(images):
    """Grey images [n, h, w] as rows of 16 x 16 levels, whose products are correlations."""
    rows = np.stack([cv2.resize(np.float32(image), (16, 16), interpolation=cv2.INTER_AREA).ravel() for image in images])
    rows = np.nan_to_num(rows - rows.mean(axis=1, keepdims=True))
    return rows / np.linalg.norm(rows, axis=1, keepdims=True).clip(1e-6)


def what_shows(part, known):
    """Why a part of a value is private; '' if it is not. `known` has the outlines of the user's frames."""
    if isinstance(part, str):
        return "a name" if SECRET in part else ""
    if any(mark in part.tobytes()[:16] for mark in ENCODED):
        return "an encoded image"
    if part.dtype == np.uint8 and part.size:
        return "pixels"  # a crop would not correlate
    grey = part.mean(axis=-1) if part.ndim > 2 and part.shape[-1] == 3 else part
    if grey.ndim < 2 or not grey.size or min(grey.shape[-2:]) < 8:
        return ""
    return "an image" if (outlines(grey.reshape(-1, *grey.shape[-2:])) @ known.T).max() > 0.9 else ""


def leaks(places, frames):
    """What the places that the user never named show of some frames uint8 [n, h, w, 3], or of their files."""
    known, values = outlines(frames.mean(axis=-1)), []
    assert what_shows(frames[0, ::4, ::4, 1] / 255, known) == "an image"
    for file in places.home.glob("features/*.sqlite"):
        with closing(sqlite3.connect(file)) as database:
            values += [unpacked_value(*row) for row in database.execute("SELECT key, value FROM entries")]
    assert len(values) >= 2
    assert not any(value is None for value in values)
    found = {what_shows(part, known) for part in parts_of(values)} - {""}
    return found | {path.name for path in places.temporary.rglob("*") if path.is_file()}


@pytest.mark.parametrize("inputs", [videos, images_in_an_archive, arrays])
def test_a_scan_leaves_only_features(places, inputs):
    training, samples, frames = inputs(places.data)
    gc.disable()  # the folder must go with the result, and not some time later
    try:
        with rough_flow():
            assert len(vidmem.scan(training, samples, **FAST).copies)
    finally:
        gc.enable()
    assert leaks(places, frames) == set()


@pytest.mark.parametrize("call", ["compare", "duplicates"])
def test_the_other_calls_leave_only_features(places, call):
    training, samples, frames = videos(places.data)
    with rough_flow():
        if call == "compare":
            assert vidmem.compare(*samples.glob("*.mp4"), *training.glob("b*.mp4"), **FAST).verified
        else:
            assert len(vidmem.duplicates(places.data, include=["*.mp4"], **FAST).pairs)
    assert leaks(places, frames) == set()


@pytest.mark.parametrize("error", [KeyboardInterrupt, RuntimeError])
def test_a_scan_that_stops_leaves_nothing_while_its_traceback_is_held(places, monkeypatch, error):
    def stop(*_):
        raise error

    training, samples, frames = arrays(places.data)
    monkeypatch.setattr(steps, "decide", stop)
    with rough_flow(), pytest.raises(error) as raised:
        vidmem.scan(training, samples, **FAST)
    assert (leaks(places, frames), raised.type) == (set(), error)


def test_guesses_are_stored_only_with_a_run_that_has_begun(places, monkeypatch):
    def guess(kind):
        with guesses.Guesses(kind, places.data) as known:
            known.of("question", [places.data], lambda: SECRET)
        return [file.parent.relative_to(places.data.parent).as_posix() for file in places.data.parent.rglob("of*.json")]

    monkeypatch.chdir(places.data)
    monkeypatch.setenv("XDG_CACHE_HOME", str(places.home))
    monkeypatch.setattr(guesses, "WORTH_S", -1)
    assert guess("of a call") == []
    guesses.share_guesses(places.data / "run")
    (places.data / "run").mkdir()
    assert guess("of a command") == []
    RunFolder(places.data / "run").begin()
    assert guess("of a command") == [f"{SECRET}/run/work/guesses"]


def test_an_audit_leaves_only_features_and_no_decoded_frames_in_its_results(places, weights, run):
    *_, frames = videos(places.data)
    call = ["audit", "--training", "clips", "--generated", "samples", "--cores", "2"]
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(places.data)
        words = snakemake_call([*call, "--config", "descriptors={preset: sscd-128}"])
    shutil.copytree(weights, places.data / "results/weights")
    run(places.data, *words)
    assert (places.data / "results/samples/report.html").is_file()
    assert leaks(places, frames) == set()
    assert not [*places.data.rglob("*.sqlite")]

    (kept := places.data / "results/samples/work/decoded").mkdir(parents=True)
    with hold_locks({places.data / "results/samples.lock": ""}):  # as a running audit does
        run(places.data, "preflight", *words)
    assert kept.is_dir()

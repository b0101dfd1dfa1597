"""`vidmem audit --follow` beside a program that writes samples as a trainer does."""

import json
import os
import signal
import subprocess
import sys
import time
from contextlib import contextmanager

import pandas as pd
import pytest
from PIL import Image

import vidmem
from long_videos import seconds, write
from photographs import photograph
from workflow_helpers import ROOT

VIDMEM = [sys.executable, "-m", "vidmem"]
AUDIT = [*VIDMEM, "audit", "--training", "clips", "--generated", "samples"]
TIMEOUT_S = 600


@pytest.fixture
def folder(weights, tmp_path, monkeypatch):
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTHONPATH", str(ROOT / "workflow_scripts"))
    monkeypatch.setenv("VIDMEM_CACHE", "off")
    return tmp_path


@contextmanager
def following(folder, *options):
    """The process, and a function that waits until it has printed some words."""
    log = folder / "log.txt"
    with open(log, "w") as errors, open(folder / "out.json", "w") as output:
        streams = {"stdout": output if "--json" in options else errors, "stderr": errors}
        process = subprocess.Popen([*AUDIT, "--follow", *options], start_new_session=True, **streams)

    def wait_for(words):
        deadline = time.monotonic() + TIMEOUT_S
        while words not in log.read_text():
            assert process.poll() is None, log.read_text()
            assert time.monotonic() < deadline, log.read_text()
            time.sleep(0.1)

    try:
        yield process, wait_for
    finally:
        process.kill()
        process.wait()


def save(path, number):
    path.parent.mkdir(exist_ok=True)
    Image.fromarray(photograph(number)).save(path)


def sample(folder, step, ending):
    return folder / f"samples/mine_{step:06d}_00_20260101120000.{ending}"


def test_it_ends_at_the_first_copy(folder):
    save(folder / "clips/a.png", 0)
    with following(folder, "--fail-on-copies", "--json") as (process, wait_for):
        wait_for("does not exist yet")
        save(sample(folder, 100, "png"), 1)
        wait_for("no copy; the closest is a.png")
        save(sample(folder, 150, "png"), 2)
        wait_for("No copy was found up to step 150")
        save(sample(folder, 200, "png"), 0)
        assert process.wait(TIMEOUT_S) == 3, (folder / "log.txt").read_text()
    assert len(json.loads((folder / "out.json").read_text())["copies"]) == 1
    result = vidmem.load_results("results/samples")
    assert list(result.checkpoints["copies"]) == [0, 0, 1]
    assert "<img" in result._repr_html_()
    assert "Copies begin at step 200" in (folder / "log.txt").read_text()


@pytest.mark.slow
def test_too_many_unusable_samples_fail_only_at_the_end(folder):
    save(folder / "clips/a.png", 0)
    save(sample(folder, 100, "png"), 1)
    for step in (120, 140, 160):
        Image.new("RGB", (64, 64)).save(sample(folder, step, "png"))
    with following(folder, "--fail-on-copies") as (process, wait_for):
        wait_for("no copy; the closest is a.png")
        save(sample(folder, 200, "png"), 2)
        wait_for("step 200")
        assert process.poll() is None
        process.terminate()
        assert process.wait(TIMEOUT_S) == 3, (folder / "log.txt").read_text()
    assert "3 of 5 samples could not be compared" in (folder / "log.txt").read_text()


@pytest.mark.slow
def test_sigterm_finishes_the_audit(folder):
    save(folder / "clips/a.png", 0)
    save(sample(folder, 100, "png"), 1)
    with following(folder) as (process, wait_for):
        wait_for("no copy; the closest is a.png")
        process.terminate()
        assert process.wait(TIMEOUT_S) == 0, (folder / "log.txt").read_text()
    assert "Finishing the audit" in (folder / "log.txt").read_text()
    assert list(vidmem.load_results("results/samples").matches["kind"]) == ["content", "motion"]


@pytest.mark.slow
def test_ctrl_c_leaves_the_numbers_of_a_plain_audit(folder, monkeypatch):
    monkeypatch.setenv("VIDMEM_CACHE", str(folder / "cache"))
    write(folder / "clips/one.mp4", seconds("one", 0, 4))
    write(folder / "clips/two.mp4", seconds("two", 0, 3))
    write(folder / "unseen/other.mp4", seconds("other", 2, 4))
    options = ["--held-out", "unseen", "--sources", "files", "--grid", "none"]

    def add(step, frames):
        sample(folder, step, "txt").write_text("one prompt")
        return write(sample(folder, step, "mp4"), frames)

    first = write(sample(folder, 100, "mp4"), seconds("other", 0, 1))
    with following(folder, *options) as (process, wait_for):
        wait_for(first.name)
        wait_for(add(300, seconds("one", 1, 3)).name)
        wait_for(add(200, seconds("other", 1, 2)).name)  # it takes the id of the sample of step 300
        first.unlink()
        wait_for("removed from the audit")
        replaced = add(200, seconds("two", 0.5, 2.5))
        sample(folder, 400, "mp4").write_bytes(replaced.read_bytes()[:2000])
        time.sleep(2)
        os.killpg(process.pid, signal.SIGINT)
        assert process.wait(TIMEOUT_S) == 0, (folder / "log.txt").read_text()
    followed = vidmem.load_results("results/samples")
    assert list(followed.checkpoints["copies"]) == [1, 1, 0]

    subprocess.run([*AUDIT, *options], check=True)
    plain = vidmem.load_results("results/samples")
    assert (folder / "results/samples/work/findings.parquet").exists()
    pd.testing.assert_frame_equal(followed.matches, plain.matches)
    assert followed.verdict == plain.verdict

"""After `kill` or `docker stop`, no process of the command computes on, and the same command resumes the audit."""

import os
import signal
import subprocess
import sys
import time
from contextlib import suppress

import psutil
import pytest

from long_videos import seconds, write
from vidmem._cli import termination
from workflow_helpers import ROOT

COMMAND = [sys.executable, "-m", "vidmem", "content", "--training", "clips", "--generated", "samples", "--cores", "1"]
LIMIT_S = 60


def working_in(folder):
    """The processes whose working directory is a folder. Orphans are among them."""
    return [process for process in psutil.process_iter(["cwd"]) if process.info["cwd"] == str(folder)]


@pytest.fixture
def folder(weights, tmp_path, monkeypatch):
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    write(tmp_path / "clips/one.mp4", seconds("one", 0, 6))
    write(tmp_path / "samples/copy.mp4", seconds("one", 1, 3))
    monkeypatch.setenv("PYTHONPATH", str(ROOT / "workflow_scripts"))
    yield tmp_path
    for process in working_in(tmp_path):
        with suppress(psutil.Error):
            process.kill()


def stopped_while_reading(folder, number, send=os.kill):
    """Send a signal while a job reads. Return the command's exit status, once all its processes have ended."""
    with open(folder / "log.txt", "w") as log:
        command = subprocess.Popen(COMMAND, cwd=folder, stdout=log, stderr=log, start_new_session=True)
    while not list(folder.glob("results/samples/work/logs/read_*/*.log")):
        assert command.poll() is None, (folder / "log.txt").read_text()
        time.sleep(0.02)
    send(command.pid, number)
    status = command.wait(LIMIT_S)
    deadline = time.monotonic() + LIMIT_S
    while working_in(folder):
        assert time.monotonic() < deadline, working_in(folder)
        time.sleep(0.1)
    assert not (folder / "results/samples/content.txt").exists()
    return status


def test_sigterm_ends_the_whole_run(folder):
    assert stopped_while_reading(folder, signal.SIGTERM) == 143
    printed = (folder / "log.txt").read_text()
    assert "Stopped. What was finished is kept" in printed
    assert "Traceback" not in printed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("number", "send", "status"),
    [
        (signal.SIGHUP, os.kill, 129),
        (signal.SIGHUP, os.killpg, 129),
        (signal.SIGINT, os.kill, 130),
        (signal.SIGINT, os.killpg, 130),
        (signal.SIGKILL, os.kill, -9),
    ],
)
def test_other_signals_end_it_too(folder, number, send, status):
    if signal.getsignal(number) == signal.SIG_IGN and number == signal.SIGHUP:
        pytest.skip("the tests run under nohup")
    assert stopped_while_reading(folder, number, send) == status
    assert "Stopped. What was finished is kept" in (folder / "log.txt").read_text()


@pytest.mark.slow
def test_it_ends_without_the_patches_and_is_resumed(folder, monkeypatch):
    with monkeypatch.context() as unpatched:
        unpatched.setenv("VIDMEM_PATCHES", "off")
        assert stopped_while_reading(folder, signal.SIGTERM) == 143
    assert list(folder.glob(".snakemake/locks/*")) == []
    assert subprocess.run([*COMMAND, "--fail-on-copies"], cwd=folder).returncode == 3


@pytest.mark.parametrize(("cleanup", "limit_s", "status"), [
    ("time.sleep(0.3)", LIMIT_S, 0),
    ("time.sleep(600)", 0.1, -signal.SIGKILL),
    ("while True: time.sleep(0.5); os.kill(os.getppid(), signal.SIGINT)", 600, -signal.SIGKILL),
])  # fmt: skip
def test_a_slow_cleanup_is_awaited_until_its_limit_or_another_interrupt(monkeypatch, cleanup, limit_s, status):
    """As that of a cluster's executor, which sleeps between its status checks."""
    for name, value in {"NOTICE_S": 0, "GRACE_S": 0, "CLEANUP_S": limit_s}.items():
        monkeypatch.setattr(termination, name, value)
    with termination.handled_by(signal.SIG_IGN, termination.ending_signals()):
        process = subprocess.Popen([sys.executable, "-c", f"import os, signal, time\n{cleanup}"])
        termination._end_run(process)
    assert process.returncode == status

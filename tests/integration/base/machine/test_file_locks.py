"""Locks of runs: one holder at a time, none left behind, also where the file system knows no locks."""

import errno
import fcntl
import os
import signal
import subprocess
import sys
import threading

import pytest

from refusals import refused
from vidmem._base.machine import file_locks
from vidmem._base.machine.file_locks import hold_locks

HOLD = """
import sys, time
from pathlib import Path
from vidmem._base.machine.file_locks import hold_locks
with hold_locks({Path(sys.argv[1]): ""}):
    print("held", flush=True)
    time.sleep(60)
"""
ELSEWHERE = "process 7, since 2026-01-01 00:00:00, on another-node"


@pytest.fixture
def lock(tmp_path, monkeypatch):
    """A lock file, of which a run on another node is believed dead after 0.6 s."""
    monkeypatch.setattr(file_locks, "BEAT_S", 0.1)
    monkeypatch.setattr(file_locks, "PATIENCE_S", 0.6)
    return tmp_path / "results/mine.lock"


def take(*paths):
    with hold_locks(dict.fromkeys(paths, "snakemake --unlock")):
        return [path.read_text() for path in paths]


@pytest.fixture(params=["locks", "no locks"])
def file_system(request, monkeypatch):
    def refuse(file, operation):
        raise OSError(errno.ENOLCK, "No locks available")

    if request.param == "no locks":
        monkeypatch.setattr(fcntl, "flock", refuse)


def test_a_second_holder_is_told_of_the_first(lock, file_system):
    with hold_locks({lock: ""}):
        refused(lambda: take(lock), "no other run", f"process {os.getpid()}, since 2", str(lock), "snakemake --unlock")
        refused(lambda: take(lock.with_name("other.lock"), lock), "no other run")
        take(lock.with_name("other.lock"))  # the refused start holds nothing
    take(lock)
    assert list(lock.parent.iterdir()) == []


def test_a_killed_holder_blocks_nobody(lock, root, capsys):
    ask = [sys.executable, "-c", HOLD, lock]
    with subprocess.Popen(
        ask, env=os.environ | {"PYTHONPATH": str(root / "workflow_scripts")}, stdout=subprocess.PIPE
    ) as process:
        assert process.stdout.readline() == b"held\n"
        refused(lambda: take(lock), f"process {process.pid}")
        process.send_signal(signal.SIGKILL)
    assert take(lock)[0].startswith(f"process {os.getpid()}")
    assert "was killed" in capsys.readouterr().err


def test_a_holder_on_another_node_is_known_by_the_date_that_it_renews(lock):
    lock.parent.mkdir()
    lock.write_text(ELSEWHERE)
    ended = threading.Event()
    with open(lock, "rb") as file:
        alive = threading.Thread(target=file_locks._renew, args=({lock: file}, ended))
        alive.start()
        refused(lambda: take(lock), ELSEWHERE)
        ended.set()
        alive.join()
    take(lock)


def test_who_was_unlocked_by_hand_leaves_the_next_its_lock(lock):
    first, second = hold_locks({lock: ""}), hold_locks({lock: ""})
    first.__enter__()
    lock.unlink()
    with second:
        first.__exit__(None, None, None)
        refused(lambda: take(lock), "no other run")

"""Locks of runs: one holder at a time, none left behind, also where the file system knows no locks."""

import errno
import fcntl
import os
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from refusals import refused
from vidmem._base.machine import file_locks
from vidmem._base.machine.file_locks import hold_locks, remove_lock
from vidmem.errors import VidmemError

HOLD = """
import sys, time
from pathlib import Path
from vidmem._base.machine import file_locks
file_locks.LEASE_S = 1.5
with file_locks.hold_locks({Path(sys.argv[1]): ""}) as descriptors:
    print("held", flush=True)
    time.sleep(60)
"""
ON_ANOTHER_NODE = """
import fcntl, socket
fcntl.flock = lambda *_: None
socket.gethostname = lambda: "another-node"
"""
"""Makes a process look like one on another node, whose locks of the kernel do not reach this one."""


@pytest.fixture
def lock(tmp_path, monkeypatch):
    """A lock file, of which a run on another node is believed dead after 1.5 s."""
    monkeypatch.setattr(file_locks, "LEASE_S", 1.5)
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


@pytest.mark.parametrize("node", ["", ON_ANOTHER_NODE], ids=["this node", "another node"])
def test_a_holder_blocks_others_until_it_is_killed(lock, root, capsys, node):
    ask = [sys.executable, "-c", node + HOLD, lock]
    with subprocess.Popen(
        ask, env=os.environ | {"PYTHONPATH": str(root / "workflow_scripts")}, stdout=subprocess.PIPE
    ) as process:
        try:
            assert process.stdout.readline() == b"held\n"
            refused(lambda: take(lock), f"process {process.pid}")
        finally:
            process.send_signal(signal.SIGKILL)
    assert take(lock)[0].startswith(f"process {os.getpid()}")
    assert "was killed" in capsys.readouterr().err
    assert list(lock.parent.iterdir()) == []


def test_a_child_with_the_descriptors_keeps_the_lock_of_a_killed_holder(lock, root):
    child = "import subprocess; subprocess.Popen(['cat'], pass_fds=descriptors); import os; os._exit(0)"
    script = HOLD.replace("time.sleep(60)", child)
    environment = os.environ | {"PYTHONPATH": str(root / "workflow_scripts")}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", script, lock], env=environment, **pipes) as process:
        assert process.wait() == 0
        refused(lambda: take(lock), f"process {process.pid}")


def test_of_two_simultaneous_starts_only_one_gets_in(lock, file_system):
    def start(_):
        try:
            with hold_locks({lock: ""}):
                time.sleep(3)
        except VidmemError:
            return "refused"
        return "held"

    with ThreadPoolExecutor(2) as pool:
        assert sorted(pool.map(start, range(2))) == ["held", "refused"]


def test_an_empty_lease_that_a_crashed_machine_left_is_named_and_can_be_removed(lock):
    lock.parent.mkdir()
    lock.write_bytes(bytes(64))
    (lease := lock.with_name(".mine.lock")).touch()
    refused(lambda: take(lock), f"delete {lease}")
    remove_lock(lock)
    assert take(lock)[0].startswith(f"process {os.getpid()}")


def test_who_was_unlocked_by_hand_leaves_the_next_its_lock(lock):
    first, second = hold_locks({lock: ""}), hold_locks({lock: ""})
    first.__enter__()
    remove_lock(lock)
    with second:
        first.__exit__(None, None, None)
        refused(lambda: take(lock), "no other run")

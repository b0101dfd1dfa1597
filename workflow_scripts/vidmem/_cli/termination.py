"""When the command is told to end, so are Snakemake and its jobs.

Ctrl-C reaches all processes of a terminal. `kill` and `docker stop` reach only the command, which has to pass them on.
"""

from __future__ import annotations

import ctypes
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from typing import NoReturn

import psutil

from .._base.machine.signals import ending_signals, handled_by
from .._base.machine.system import WINDOWS
from .._workflow.slurm import CANCEL

NOTICE_S = 4.0
"""Seconds in which Snakemake may end or cancel its jobs itself. Without the display it leaves the local ones running."""
GRACE_S = 12.0
"""Further seconds in which its local jobs may clean up, before they are killed."""
CLEANUP_S = 300.0
"""Further seconds before Snakemake is killed. An executor may need 60 to cancel jobs, and 180 until its next status check."""
WAITING = "Waiting for Snakemake to cancel its jobs and release its lock. Ctrl-C kills it, which may leave both behind."
_PR_SET_PDEATHSIG = 1


class Terminated(KeyboardInterrupt):
    """A signal has asked the command to end. Whatever cleans up after Ctrl-C does so after this, too."""

    def __init__(self, number: int):
        super().__init__(number)
        self.number = number


@contextmanager
def ending_on_signals() -> Iterator[None]:
    """Raise Terminated inside the block when a signal asks for the end. The first process of a container would ignore it."""

    def end(number: int, _: object) -> NoReturn:
        raise Terminated(number)

    with handled_by(end, ending_signals()):
        yield


def run_snakemake(
    command: Sequence[str], environment: Mapping[str, str], stdout: int | None = None, locks: Sequence[int] = ()
) -> int:
    """Run Snakemake and return its exit status. If this process is terminated meanwhile, the whole run ends first.

    Args:
        locks: descriptors of locked files. Snakemake inherits them, so they stay locked until it ends, even after SIGKILL here.
    """
    inherited = () if WINDOWS else locks
    snakemake = subprocess.Popen(
        command, env=environment, stdout=stdout, pass_fds=inherited, preexec_fn=_interrupt_when_orphaned()
    )
    try:
        return snakemake.wait()
    except Terminated:
        with handled_by(signal.SIG_IGN, ending_signals()):  # wrappers such as `timeout` send their signal twice
            _end_run(snakemake)
        raise


def _interrupt_when_orphaned() -> Callable[[], object] | None:
    """What a child calls so that Linux interrupts it when this process dies. SIGKILL cannot be passed on otherwise."""
    if sys.platform != "linux":
        return None
    return partial(ctypes.CDLL(None).prctl, _PR_SET_PDEATHSIG, int(signal.SIGINT))


def _end_run(snakemake: subprocess.Popen) -> None:
    """Interrupt Snakemake, terminate its jobs, and kill what is left."""
    started = _family_of(snakemake)  # now, because an orphan cannot be found later
    if not WINDOWS:  # there the console has interrupted it, and a process cannot
        snakemake.send_signal(signal.SIGINT)  # after SIGTERM it would wait for its jobs, which may take hours
    with suppress(subprocess.TimeoutExpired):
        snakemake.wait(NOTICE_S)
    _end_each(started, psutil.Process.terminate)
    with suppress(subprocess.TimeoutExpired):
        snakemake.wait(GRACE_S)
    jobs = [process for process in [*started, *_family_of(snakemake)] if process.pid != snakemake.pid]
    _end_each(jobs, psutil.Process.kill)
    if snakemake.poll() is None:
        _wait_for_cleanup(snakemake)
    _end_each(_family_of(snakemake), psutil.Process.kill)
    snakemake.wait()


def _wait_for_cleanup(snakemake: subprocess.Popen) -> None:
    """Wait until Snakemake has ended, its time is over, or the user insists."""
    with suppress(subprocess.TimeoutExpired, Terminated), ending_on_signals():
        with suppress(OSError):  # the terminal may be closed
            print(WAITING, file=sys.stderr, flush=True)
        snakemake.wait(CLEANUP_S)


def _end_each(processes: Sequence[psutil.Process], end: Callable[[psutil.Process], None]) -> None:
    """End those of the processes that are still there, except one that is cancelling the jobs on a cluster."""
    for process in processes:
        with suppress(psutil.Error):
            if process.name() != CANCEL:
                end(process)


def _family_of(child: subprocess.Popen) -> list[psutil.Process]:
    """A running child and all processes that it has started."""
    with suppress(psutil.Error):
        if child.poll() is None:
            process = psutil.Process(child.pid)
            return [process, *process.children(recursive=True)]
    return []

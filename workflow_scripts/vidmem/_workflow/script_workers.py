"""Workers: forks that run one script after another; see script_forks.py.

A new fork copies every page of memory that it touches, and imports what its script needs besides the loaded libraries. That
takes longer than most jobs of a small audit. So a fork whose script has succeeded waits for the next one.
"""

from __future__ import annotations

import contextlib
import json
import signal
import socket
import threading
from collections.abc import Callable
from dataclasses import asdict

import psutil

from .script_forks import READY, Script, ScriptForks

MAX_IDLE_WORKERS = 4
"""Most workers that wait for a script. Snakemake does not count the memory that they hold."""
MAX_IDLE_BYTES = 700 * 10**6
"""Memory from which a worker ends after its script, because only that returns all of it to the system."""

Observer = Callable[[int], contextlib.AbstractContextManager[object]]
"""Takes the number of a process, and gives a context that lasts while a script runs there."""


class _Worker:
    """A fork, which starts with a script. Raises OSError if the process that forks is gone."""

    def __init__(self, forks: ScriptForks, script: Script) -> None:
        self._channel, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with theirs:
            self.process, self._exit_status = forks.start(script, theirs)

    def send(self, script: Script) -> None:
        """Start a further script. Raises OSError if the fork has ended."""
        self._channel.send(json.dumps(asdict(script)).encode())

    def has_succeeded(self) -> bool:
        """Wait for the script. Return whether it has succeeded, and the fork could run another one."""
        with contextlib.suppress(ConnectionResetError):
            return self._channel.recv(len(READY)) == READY
        return False

    def is_small(self) -> bool:
        with contextlib.suppress(psutil.Error):
            return psutil.Process(self.process).memory_info().rss < MAX_IDLE_BYTES
        return False

    def end(self) -> int:
        """Let the fork end. Return its exit status, which is negative for a signal."""
        self._channel.close()
        with self._exit_status:
            return int(self._exit_status.readline() or -signal.SIGKILL)


class Workers:
    """The workers of a run. Any number of threads may run scripts at once."""

    def __init__(self, forks: ScriptForks) -> None:
        self.forks = forks
        self._idle: list[_Worker] = []
        self._busy: set[int] = set()
        self._lock = threading.Lock()
        self._is_stopped = False

    def run(self, script: Script, alone: bool = False, observe: Observer = contextlib.nullcontext) -> int | None:
        """Run a script to its end.

        Args:
            alone: give it a process that runs no other script.

        Returns:
            Its exit status, which is negative for a signal; None if it could not start, because the process that forks is gone.
        """
        worker = None if alone else self._send_to_idle(script)
        try:
            worker = worker or _Worker(self.forks, script)
        except OSError:
            return None
        self._busy.add(worker.process)
        with observe(worker.process):
            is_reusable = worker.has_succeeded() and not alone and worker.is_small()
        with self._lock:
            self._busy.discard(worker.process)
            if is_reusable and not self._is_stopped and len(self._idle) < MAX_IDLE_WORKERS:
                self._idle.append(worker)
                # The oldest worker comes last and is taken first, because it has imported most.
                self._idle.sort(key=lambda idle: -idle.process)
                return 0
        return worker.end()

    def _send_to_idle(self, script: Script) -> _Worker | None:
        with self._lock:
            while self._idle:
                worker = self._idle.pop()
                with contextlib.suppress(OSError):
                    worker.send(script)
                    return worker
                worker.end()
        return None

    def stop(self) -> None:
        """End all workers, and the process that forks. The estimate of a run may outlast its jobs."""
        with self._lock:
            self._is_stopped = True
            for process in list(self._busy):
                with contextlib.suppress(psutil.Error):
                    psutil.Process(process).terminate()
            while self._idle:
                self._idle.pop().end()
        self.forks.stop()

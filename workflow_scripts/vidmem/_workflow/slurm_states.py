"""The state of each job of a run on Slurm.

The controller decides while it knows a job: accounting lags, and calls a job ended that is still being killed or will be
requeued. But the controller forgets an ended job after some minutes, and then accounting is asked.

Special cases:
    * A job that has left the queue counts as `LOST`, and is retried, if `sacct` names no end within five minutes. Without
      accounting, that also happens to finished jobs if the site's `MinJobAge` is below two minutes.
    * If `sacct` fails, the run says so and goes on. Jobs that the controller has forgotten wait until it answers.
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Collection, Iterator
from datetime import datetime, timedelta

from ..errors import VidmemError
from .slurm import ask_slurm

COMPLETED = "COMPLETED"
LOST = "LOST"
"""Our state for a job whose end Slurm has no record of, such as a task that was cancelled while it waited in an array."""
LOST_AFTER_S = 300
"""Seconds that accounting gets to list a job."""
MAY_BE_REQUEUED = {"NODE_FAIL", "PREEMPTED"}
ENDED = {COMPLETED, LOST, "BOOT_FAIL", "CANCELLED", "DEADLINE", "FAILED", "OUT_OF_MEMORY", "TIMEOUT", *MAY_BE_REQUEUED}


class JobStates:
    """Follows the jobs that have a name. `warn` is called once for each different failure of squeue or sacct."""

    def __init__(self, name: str, warn: Callable[[str], None]) -> None:
        self._name = name
        self._warn = warn
        self._told: set[str] = set()
        self._began = datetime.now() - timedelta(days=1)
        self._seen: set[str] = set()
        self._unlisted_since: dict[str, float] = {}

    def ended(self, numbers: Collection[str], all_clusters: bool = False) -> dict[str, str]:
        """Number -> state, for those of some jobs that will not run any more. A task has a number such as '8_2'."""
        clusters = ["--clusters=all"] if all_clusters else []
        queued = self._ask("squeue", "--all", "--array", "--states=all", "--format=%i|%T", *clusters)
        accounted = {} if queued and queued.keys() >= set(numbers) else self._accounted()
        states = (accounted or {}) | (queued or {})
        if queued is None:
            states = {number: state for number, state in states.items() if state not in MAY_BE_REQUEUED}
        elif accounted is not None:
            # Accounting may never hear of the end of a job. But one that this controller never had may run on another cluster.
            self._seen.update(map(_array_of, queued))
            unclear = [number for number in numbers if number not in queued and states.get(number) not in ENDED]
            gone = [number for number in unclear if number not in states or _array_of(number) in self._seen]
            states |= dict.fromkeys(self._lost(gone), LOST)
        return {number: states[number] for number in numbers if states.get(number) in ENDED}

    def _lost(self, unlisted: Collection[str]) -> list[str]:
        now = time.monotonic()
        self._unlisted_since = {number: self._unlisted_since.get(number, now) for number in unlisted}
        return [number for number, since in self._unlisted_since.items() if now - since >= LOST_AFTER_S]

    def _accounted(self) -> dict[str, str] | None:
        period = f"--starttime={self._began:%Y-%m-%dT%H:%M}", "--endtime=now"
        return self._ask("sacct", "--allocations", "--parsable2", "--clusters=all", "--format=JobID,State", *period)

    def _ask(self, program: str, *options: str) -> dict[str, str] | None:
        """The states that a program lists; None if it fails. A cluster without accounting lists none."""
        try:
            return parse_states(ask_slurm([program, "--noheader", *options, "--name", self._name]))
        except VidmemError as error:
            is_absent = isinstance(error.__cause__, FileNotFoundError) or "storage is disabled" in str(error.got)
            if program == "sacct" and is_absent:
                return {}
            if (message := f"{program} failed, and will be asked again: {error.got}") not in self._told:
                self._told.add(message)
                self._warn(message)
            return None


def parse_states(text: str) -> dict[str, str]:
    """Number -> state, from lines 'number|state'. The line of a task counts before a range that still includes it.

    >>> parse_states("8_1|CANCELLED by 1000\\n8_[1-2,5%2]|PENDING")
    {'8_1': 'CANCELLED', '8_2': 'PENDING', '8_5': 'PENDING'}
    """
    rows = re.findall(r"^\s*(\d[^|\s]*)\s*\|\s*([A-Z_]+)", text, re.MULTILINE)
    in_ranges = {task: state for number, state in rows if "[" in number for task in _tasks_of(number)}
    return in_ranges | {number: state for number, state in rows if "[" not in number}


def _array_of(number: str) -> str:
    return number.partition("_")[0]


def _tasks_of(folded: str) -> Iterator[str]:
    array, _, ranges = folded.partition("_")
    for first, last, step in re.findall(r"(\d+)(?:-(\d+)(?::(\d+))?)?", ranges.partition("%")[0]):
        yield from (f"{array}_{task}" for task in range(int(first), int(last or first) + 1, int(step or 1)))

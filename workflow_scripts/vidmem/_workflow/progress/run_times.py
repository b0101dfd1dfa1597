"""How long a run will still take: estimated seconds of each job, corrected by what the finished jobs really took.

Standard library only: the process that schedules jobs reads it.
"""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

PRIOR_S = 30.0
"""So many seconds of the run's own pace weigh as much as the estimate."""
RATE = re.compile(r" INFO ([^\n]+: \d+ of [^\n]+)\n")
WHOLE_JOB = re.compile(r"(?:read|extract|generate|invert|compare)[^:]*: (\d+) of ([1-9]\d*)")
"""Such a line if it counts all the work of its job, and not one of several steps."""


class Job(NamedTuple):
    """A running job.

    Attributes:
        rule: name of its rule; about: its wildcards in words; log: path of its log, '' for none.
        began: when it began, seconds of the clock that the run uses.
    """

    rule: str
    about: str
    log: str
    began: float


@dataclass
class RunTimes:
    """The jobs of a run: what is done, what runs, and how long the rest will take.

    Attributes:
        to_do: rule -> number of its jobs when the run began.
        lanes: jobs that run beside each other at most.
        began: when the run began, seconds.
        seconds: rule -> estimated seconds of one job; empty while nothing is estimated.
        done: rule -> number of finished jobs.
        running: number of a job -> the job.
    """

    to_do: Mapping[str, int]
    lanes: int
    began: float
    seconds: Mapping[str, float] = field(default_factory=dict)
    done: Counter[str] = field(default_factory=Counter)
    running: dict[int, Job] = field(default_factory=dict)

    def finish(self, number: int) -> Job | None:
        """Count a job as done. Return it, or None if its start was not seen."""
        job = self.running.pop(number, None)
        if job and job.rule in self.to_do:  # a target that only names files is not counted
            self.done[job.rule] += 1
        return job

    def share(self, now: float) -> float:
        """How much of the run is done, 0 to 1: of its estimated seconds, or of its jobs while those are not known."""
        finished, rest = self._work(now)
        if math.isinf(finished + rest) or not finished + rest:
            return self.done.total() / max(1, sum(self.to_do.values()))
        return finished / (finished + rest)

    def left(self, now: float) -> float | None:
        """Seconds until the run ends; None if that is not known.

        The estimate is divided by the pace: estimated seconds that were done in each second of the run.
        """
        finished, rest = self._work(now)
        pace = (finished + PRIOR_S * self.lanes) / (now - self.began + PRIOR_S)
        return None if math.isinf(finished + rest) else rest / pace

    def _work(self, now: float) -> tuple[float, float]:
        """Estimated seconds that are done, and that are left. They are infinite where a rule has no rate."""
        done = self.done.copy()  # another thread counts
        open_jobs = Counter(self.to_do) - done
        rest = sum(count * self.seconds.get(rule, math.inf) for rule, count in open_jobs.items())
        begun = sum(self._done_of(job, now) for job in tuple(self.running.values()))
        finished = sum(count * self.seconds.get(rule, 0.0) for rule, count in done.items())
        return finished + begun, max(0.0, rest - begun)

    def _done_of(self, job: Job, now: float) -> float:
        """Estimated seconds that a running job has done: by the items that its log counts, or else by the clock."""
        seconds = self.seconds.get(job.rule, 0.0)
        counted = WHOLE_JOB.match(last_rate(job.log))
        if counted and math.isfinite(seconds):
            return seconds * min(1.0, int(counted[1]) / int(counted[2]))
        return min(now - job.began, seconds)


def last_rate(log: str) -> str:
    """The last line of a job's log that tells how far the job is; '' if there is none."""
    try:
        with Path(log).open("rb") as file:
            file.seek(max(0, Path(log).stat().st_size - 4096))
            found = RATE.findall(file.read().decode("utf-8", "replace"))
    except OSError:
        return ""
    return found[-1] if found else ""

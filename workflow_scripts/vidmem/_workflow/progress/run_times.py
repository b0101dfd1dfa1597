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
STATED_LEFT = re.compile(r", (\d+) s left")
OVERRUN = 0.5
"""A job that has outlasted its estimate is expected to go on for this share of its age."""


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


def kind_of(rule: str, wildcards: Mapping[str, object]) -> str:
    """A name for the jobs that take equally long: those of one rule on one set, corpus, model or inversion.

    >>> kind_of("describe_frames", {"set": "corpus-films", "shard": "0"}), kind_of("decide", {})
    ('describe_frames corpus-films', 'decide')
    """
    return next((f"{rule} {wildcards[name]}" for name in ("set", "corpus", "model", "inversion") if name in wildcards), rule)


def rule_of(kind: str) -> str:
    """The rule of a kind_of job."""
    return kind.partition(" ")[0]


@dataclass
class RunTimes:
    """The jobs of a run: what is done, what runs, and how long the rest will take.

    Attributes:
        to_do: a kind_of job, or a rule -> number of its jobs when the run began.
        lanes: jobs that run beside each other at most.
        began: when the run began, seconds.
        seconds: the same -> estimated seconds of one job; empty while nothing is estimated.
        done: the same -> number of finished jobs.
        running: number of a job -> the job.
        took: the kind and the seconds of each finished job.
        kinds: a running job -> its kind_of; its rule if it has no entry.
        highest_share: the most that `share` has returned.
    """

    to_do: Mapping[str, int]
    lanes: int
    began: float
    seconds: Mapping[str, float] = field(default_factory=dict)
    done: Counter[str] = field(default_factory=Counter)
    running: dict[int, Job] = field(default_factory=dict)
    took: list[tuple[str, float]] = field(default_factory=list)
    kinds: dict[Job, str] = field(default_factory=dict)
    highest_share: float = field(default=0.0, init=False)

    def finish(self, number: int, now: float | None = None) -> Job | None:
        """Count a job as done, at some time if that is known. Return it, or None if its start was not seen."""
        job = self.running.pop(number, None)
        if job and (kind := self._kind(job)):
            self.done[kind] += 1
            if now is not None:
                self.took.append((kind, now - job.began))
            self.kinds.pop(job, None)
        return job

    def _kind(self, job: Job) -> str:
        """The key of a job in `to_do`; '' for a target that only names files."""
        return next((key for key in (self.kinds.get(job, ""), job.rule) if key in self.to_do), "")

    def share(self, now: float) -> float:
        """How much of the run is done, 0 to 1: of its time, or of its jobs while that is not known. It never falls."""
        left, elapsed = self.left(now), now - self.began
        if left is None or not left + elapsed:
            return self.done.total() / max(1, sum(self.to_do.values()))
        self.highest_share = max(self.highest_share, elapsed / (elapsed + left))
        return self.highest_share

    def left(self, now: float) -> float | None:
        """Seconds until the run ends; None if that is not known.

        A running job is judged by itself. The estimate of the waiting ones is divided by the pace of the run: the estimated
        seconds that were done in each of its seconds. Both include the lanes that a job leaves idle; see _lane_seconds.
        """
        done = self.done.copy()  # another thread counts
        running = [(kind, job) for job in tuple(self.running.values()) if (kind := self._kind(job))]
        open_jobs = Counter(self.to_do) - done
        estimates = {kind: self.seconds.get(kind, self.seconds.get(rule_of(kind), math.inf)) for kind in self.to_do}
        known = {kind: seconds for kind, seconds in estimates.items() if math.isfinite(seconds)}
        if not known.keys() >= {*open_jobs, *dict(running)}:
            return None
        slowdown = self._slowdown(known)
        remaining = [_remaining(job, slowdown * known[kind], now) for kind, job in running]
        work = self._lane_seconds(known)
        finished = sum(count * work.get(kind, 0.0) for kind, count in done.items())
        for (kind, job), seconds in zip(running, remaining):
            finished += work[kind] * (now - job.began) / max(now - job.began + seconds, 1e-9)
        pace = (finished + PRIOR_S * self.lanes) / (now - self.began + PRIOR_S)
        waiting = sum(count * work[kind] for kind, count in (open_jobs - Counter(kind for kind, _ in running)).items())
        return max([waiting / pace + sum(remaining) / max(1, len(remaining)), *remaining])

    def _lane_seconds(self, estimates: Mapping[str, float]) -> dict[str, float]:
        """The estimated seconds of each kind of job, plus those for which it leaves other lanes idle.

        A rule with fewer jobs than lanes leaves the others idle, or other rules fill them. Midway is at most twice off.
        """
        jobs: Counter[str] = Counter()
        for kind, count in self.to_do.items():
            jobs[rule_of(kind)] += count
        idle = {rule: max(0.0, self.lanes / max(1, count) - 1) for rule, count in jobs.items()}
        return {kind: seconds * (1 + idle[rule_of(kind)] / 2) for kind, seconds in estimates.items()}

    def _slowdown(self, estimates: Mapping[str, float]) -> float:
        """How many times their estimate the finished jobs took."""
        took = [(seconds, estimates[kind]) for kind, seconds in tuple(self.took) if kind in estimates]
        return (PRIOR_S + sum(seconds for seconds, _ in took)) / (PRIOR_S + sum(estimate for _, estimate in took))


def _remaining(job: Job, expected: float, now: float) -> float:
    """Seconds that a running job still takes: by the rate in its log, by what is expected of it, or else by its age."""
    age, line = now - job.began, last_rate(job.log)
    stated = float(found[1]) if (found := STATED_LEFT.search(line)) else 0.0
    if (counted := WHOLE_JOB.match(line)) and 1 < int(counted[1]) < int(counted[2]):  # as in Progress.show
        return stated or age * (int(counted[2]) / int(counted[1]) - 1)
    return max(stated, expected - age, OVERRUN * age)


def last_rate(log: str) -> str:
    """The last line of a job's log that tells how far the job is; '' if there is none."""
    try:
        with Path(log).open("rb") as file:
            file.seek(max(0, Path(log).stat().st_size - 4096))
            found = RATE.findall(file.read().decode("utf-8", "replace"))
    except OSError:
        return ""
    return found[-1] if found else ""

"""What a job asks of a cluster: the prediction of the cost model, with a margin. Each retry asks for more.

Special cases:
    * A small job asks for 1 to 4 cores. A large one gets enough to end within 4 hours at a third of the assumed speed, and to
      keep its GPU busy.
    * A job asks for at least 2 to 6 GB, by its rule. One that loads a model adds 1.25 times the weights, and mostly asks for 2
      to 24 hours.
    * On one machine, no request holds a job back, unless you limit it with `--resources`. Without a profile, `vidmem preflight`
      compares each job with the memory of this machine.
    * A copied profile stays valid in later versions. If a required line is missing, the run names it, and proceeds as if it
      were there.
    * `results/<run>/benchmarks/` has the time and memory that each job took. A local job of under two seconds has only its
      time.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from functools import cache
from types import MappingProxyType
from typing import Any, NamedTuple

from ..._models.saved_files import with_commits
from .costs import CostModel, Wildcards
from .gpus import weights_mb
from .table import cost_table, costs_of

START_MINUTES = 10
"""A job reads the rules, loads its libraries and waits for a shared file system."""
USUAL_MINUTES = 60
"""The least time of a job, unless the profile states another."""
UNCOUNTED_MINUTES = 240
"""The least time of a shard whose data could not be counted."""
LARGE_MINUTES = 240
"""The least time of a job that sees all of a large corpus. It waits for files, and much of its work has one thread."""
DAY_MINUTES = 1440
"""Many partitions refuse a longer job. So only a prediction itself may exceed it, and no margin or retry."""
GPU_KEYS = {"slurm_gpu_partition": "slurm_partition", "slurm_gpu_model": "gpu_model"}
"""Key of `default-resources` in a profile -> the resource that it gives to every rule that holds a GPU."""
_SUBJECTS = ("set", "corpus", "model", "mitigation", "inversion", "kind")
_Subject = tuple[tuple[str, str], ...]
_Fetched = tuple[tuple[str, bool], ...]
"""The models that a job loads, and whether each has been fetched. It is a key of the caches, as files tell more than keys."""


class Request(NamedTuple):
    """The resources of a job on a cluster; `runtime` is in minutes."""

    threads: int
    mem_mb: int
    runtime: int


class Requests:
    """The threads and resources of the rules of an audit.

    Args:
        defaults: the profile's `default-resources` on a first attempt. Its mem_mb and runtime are the least that a job gets.
    """

    def __init__(self, model: CostModel, defaults: Mapping[str, Any] = MappingProxyType({})) -> None:
        self.model = model
        self._defaults = defaults
        # A plan has thousands of jobs, but few subjects.
        self._first = cache(self._first_request)
        self._weights = cache(self._weights_of)

    def of_job(self, rule: str, wildcards: Wildcards, threads: int | None = None, attempt: int = 1) -> Request:
        """The request of a job with some threads; by default with those that the rule gives it."""
        first = self._first(rule, _subject(wildcards), threads, self._fetched(rule, wildcards))
        runtime = max(first.runtime, min(first.runtime * attempt, DAY_MINUTES))
        return Request(first.threads, first.mem_mb * attempt + self.weights_mb(rule, wildcards), runtime)

    def threads(self, rule: str, wildcards: Wildcards) -> int:
        """The threads that a rule gives to a job."""
        return self._first(rule, _subject(wildcards), None, ()).threads

    def resources(self, rule: str) -> dict[str, int | str | Callable[..., int]]:
        """The section `resources` of a rule."""

        # Snakemake asks again before a job starts, when its model has been fetched. With `input`, a plan skips this call.
        def mem_mb(wildcards: Wildcards, input: object, threads: int, attempt: int) -> int:
            return self.of_job(rule, wildcards, threads, attempt).mem_mb

        def runtime(wildcards: Wildcards, threads: int, attempt: int) -> int:
            return self.of_job(rule, wildcards, threads, attempt).runtime

        return {**self.gpu_resources(rule), "mem_mb": mem_mb, "runtime": runtime}

    def gpu_resources(self, rule: str) -> dict[str, int | str]:
        """The GPUs of a rule, and the partition and model that the profile names for them."""
        if not self.model.holds_gpu(rule):
            return {"gpu": 0} if costs_of(rule).gpu else {}
        return {"gpu": 1} | {resource: self._defaults[key] for key, resource in GPU_KEYS.items() if key in self._defaults}

    def weights_mb(self, rule: str, wildcards: Wildcards) -> int:
        """The host memory that the weights of a job's diffusion model pass through; those of the largest if it loads all."""
        return max((self._weights(*model) for model in self._fetched(rule, wildcards)), default=0)

    def _fetched(self, rule: str, wildcards: Wildcards) -> _Fetched:
        row = costs_of(rule)
        if "model" not in row.gpu:
            return ()
        audit = self.model.audit
        names = [wildcards[row.wildcard]] if row.wildcard else list(audit.loaded)
        if row.wildcard == "mitigation":
            names = [audit.mitigations[name]["model"] for name in names]
        return tuple((name, self.model.record_of(name).exists()) for name in names if name in audit.loaded)

    def _weights_of(self, model: str, is_fetched: bool) -> int:
        return weights_mb(with_commits(self.model.audit.loaded[model], self.model.record_of(model)))

    def _first_request(self, rule: str, subject: _Subject, threads: int | None, fetched: _Fetched) -> Request:
        """The request of a first attempt, without weights."""
        wildcards = dict(subject)
        row = costs_of(rule)
        margins = cost_table()["margins"]
        threads = threads or self.model.threads(rule, wildcards)
        cost = self.model.job(rule, wildcards, threads)
        cpu_minutes = cost.cpu_s / min(threads, row.threads[1]) / 60
        gpu_minutes = cost.gpu_s / 60
        with_margin = START_MINUTES + margins["cpu"] * cpu_minutes + margins["gpu"] * gpu_minutes
        least = max(row.min_minutes, self._default("runtime") or USUAL_MINUTES)
        if not self.model.is_known(rule, wildcards) and row.split:
            least = max(least, UNCOUNTED_MINUTES)
        grows = row.seconds.keys() - {"job"}
        if grows and self.model.is_large(rule, wildcards) and (not row.split or row.split == "part"):
            least = max(least, LARGE_MINUTES)
        minutes = max(min(with_margin, DAY_MINUTES), cpu_minutes + gpu_minutes, least)
        memory_mb = max(100 * math.ceil(margins["memory"] * cost.memory_mb / 100), row.min_mb, self._default("mem_mb"))
        return Request(threads, memory_mb, math.ceil(minutes))

    def _default(self, resource: str) -> int:
        value = self._defaults.get(resource)
        return value if isinstance(value, int) else 0


def _subject(wildcards: Wildcards) -> _Subject:
    return tuple((name, value) for name, value in wildcards.items() if name in _SUBJECTS)

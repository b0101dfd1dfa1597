"""Project the measured jobs to those of a larger audit. No rate of `vidmem estimate` enters. README.md has the formulas."""

from __future__ import annotations

import json
import math
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd
from scipy.optimize import nnls

from .runs import Design, Run

TABLE_COPIES = 2
"""A job is assumed to hold each table that it reads so many times."""
ONE_PASS_RULES = ("show_corpus", "show_memorization", "write_report")
"""Their work on the corpus is one pass for all models, such as that over tables/clips.csv."""
MIN_GROWTH_S = 1.0
"""Below this time, noise would decide the exponent of a job's growth."""


class Target(NamedTuple):
    """The size of a job that is projected.

    Attributes:
        clips: in its corpus.
        shard_clips, block_clips: in a shard, and in a block of the curation.
        query_share: see Run; of all jobs that share its work.
        pieces: number of these jobs.
        models: in the audit.
        thread_mb: memory of each further thread of a scan.
        shown_share: the share of the queries that the report shows.
    """

    clips: float
    shard_clips: float
    block_clips: float
    query_share: float = 1.0
    pieces: int = 1
    threads: int = 1
    models: int = 1
    thread_mb: float = 0.0
    shown_share: float = 1.0


class Cost(NamedTuple):
    """CPU seconds of a job in scans, which its threads share, and in all else; and its peak anonymous memory."""

    scan_s: float
    serial_s: float
    memory_mb: float


def role_of(wildcards: Mapping[str, str]) -> str:
    """The kind of set that a job works on, such as 'controls'; '' if its rule has only one."""
    return wildcards.get("set", "").partition("-")[0]


def split_of(rule: str, wildcards: Mapping[str, str]) -> str:
    """How the jobs of a rule share its work: by 'tile', 'block', 'corpus' or 'queries'; 'audit' if one serves all models.

    Raises:
        ValueError: a wildcard whose meaning is not known here.
    """
    names = wildcards.keys() - {"run"}
    if unknown := names - {"corpus", "set", "model", "kind", "shard", "part", "slice", "block", "tile"}:
        raise ValueError(f"Expected known wildcards, got {sorted(unknown)} in rule {rule}. Hint: add them to split_of.")
    if by_blocks := names & {"tile", "block"}:
        return by_blocks.pop()
    if "slice" in names or rule == "read_videos" or ("shard" in names and role_of(wildcards) == "corpus"):
        return "corpus"
    return "queries" if names else "audit"


def load_measurements(home: Path, design: Design) -> pd.DataFrame:
    """A row for each measured job of each run. `rest_s` is its time outside imports, pixels and scans."""
    rows = []
    for run in design:
        for path in sorted(home.glob(f"{run.name}/measured/*.json")):
            job = json.loads(path.read_text())
            if job["rule"] == "fetch_weights":
                continue
            scan_s = sum(seconds for *_, seconds in job["scans"])
            about = {"run": run.name, "role": role_of(job["wildcards"]), "split": split_of(job["rule"], job["wildcards"])}
            rows.append(about | job | {"scan_s": scan_s, "rest_s": max(0.0, job["other_s"] - scan_s)})
    return pd.DataFrame(rows)


def scan_rates(measured: pd.DataFrame, design: Design) -> dict[str, np.ndarray]:
    """Kind of scan -> seconds to read a reference row, and to compare it with a query row; by non-negative least squares."""
    jobs = measured[measured["run"].isin([run.name for run in design.full])]
    scans = pd.DataFrame([scan for own in jobs["scans"] for scan in own], columns=["kind", "queries", "rows", "seconds"])
    return {
        kind: nnls(np.column_stack([np.ones(len(own)), own["queries"]]), own["seconds"] / own["rows"])[0]
        for kind, own in scans.groupby("kind")
    }


class RuleModel:
    """How the cost of a job grows.

    Args:
        jobs: the rows of load_measurements for one rule and role.
        rates: see scan_rates.
    """

    def __init__(self, jobs: pd.DataFrame, design: Design, rates: Mapping[str, np.ndarray]) -> None:
        self._design = design
        self._rule = jobs["rule"].iloc[0]
        self._split = jobs["split"].iloc[0]
        jobs = jobs.assign(
            reading_s=[sum(rates[kind][0] * rows for kind, _, rows, _ in own) for own in jobs["scans"]],
            comparing_s=[sum(rates[kind][1] * rows * queries for kind, queries, rows, _ in own) for own in jobs["scans"]],
        )
        self._largest = jobs.groupby("run").max(numeric_only=True)

    def measured(self, column: str, run: Run) -> float:
        """The largest value of any job of a run; 0 if it has none, as thin runs have no extraction."""
        return float(self._largest[column].get(run.name, 0.0))

    def growth(self) -> float:
        """The exponent of the time on tables between the thin runs; NaN if it is too short to tell."""
        small, large = self._design.thin
        if self.measured("rest_s", small) < MIN_GROWTH_S:
            return math.nan
        ratio = max(self.measured("rest_s", large), MIN_GROWTH_S) / self.measured("rest_s", small)
        return math.log(ratio, self._clips(large) / self._clips(small))

    def cost(self, target: Target) -> Cost:
        """The cost of one job."""
        clips = {"corpus": target.clips / target.pieces, "tile": target.block_clips, "block": target.block_clips}
        own_clips = clips.get(self._split, target.clips)
        share = target.query_share / (target.pieces if self._split == "queries" else 1)
        if self._split in ("tile", "block") or not self._depends_on_queries:
            share = self._design.base.query_share
        repeats = target.models if self._split == "audit" else 1
        scan_s = self._scan_s(own_clips, share)
        pixel_share = min(share, target.shown_share) if self._split == "audit" else share
        serial_s = self._serial_s(own_clips, share) + self._by_queries("pixels_s", pixel_share)
        once_s = self._serial_s(own_clips, share) - self._serial_s(0, share) if self._rule in ONE_PASS_RULES else 0
        serial_s = once_s + repeats * (serial_s - once_s)
        return Cost(repeats * scan_s, serial_s, self._memory_mb(target, own_clips, repeats * share))

    @property
    def _depends_on_queries(self) -> bool:
        return self._split != "corpus" or self._largest["scan_s"].any()

    def _clips(self, run: Run) -> float:
        """The clips that one job of a run works on. A run has two slices."""
        return {"corpus": run.clips / 2, "tile": run.block_clips, "block": run.block_clips}.get(self._split, run.clips)

    def _rise(self, column: str, small: Run, large: Run) -> float:
        return max(0.0, self.measured(column, large) - self.measured(column, small))

    def _by_clips(self, column: str, small: Run, large: Run, clips: float) -> float:
        """What a value gains from the small run to so many clips, along the line through both runs."""
        steps = (clips - self._clips(small)) / (self._clips(large) - self._clips(small))
        return self._rise(column, small, large) * max(0.0, steps)

    def _by_queries(self, column: str, share: float) -> float:
        """The same for a share of the queries, from the base run."""
        base = self._design.base
        many = self._design.queries
        return self._rise(column, base, many) * max(0.0, (share - base.query_share) / (many.query_share - base.query_share))

    def _scan_s(self, clips: float, share: float) -> float:
        base = self._design.base
        reading = max(self.measured("reading_s", run) / self._clips(run) for run in self._design.full)
        reading += self._by_queries("reading_s", share) / self._clips(base)
        comparing = max(self.measured("comparing_s", run) / self._clips(run) / run.query_share for run in self._design.full)
        return clips * (reading + comparing * share)

    def _serial_s(self, clips: float, share: float) -> float:
        base = self._design.base
        small, large = self._design.thin
        fixed = sum(self.measured(column, base) for column in ("import_s", "pixels_s", "rest_s"))
        of_features = self._by_clips("rest_s", base, self._design.features, clips)
        if self._split == "tile":
            return fixed + of_features + self.measured("rest_s", large) * (clips / self._clips(large)) ** 2
        of_tables = self._by_clips("rest_s", small, large, clips)
        if self.growth() > 1:
            of_tables = self.measured("rest_s", large) * (clips / self._clips(large)) ** self.growth()
        return fixed + self._by_queries("rest_s", share) + max(of_features, of_tables)

    def _memory_mb(self, target: Target, clips: float, share: float) -> float:
        base, many, features = self._design.full
        small, large = self._design.thin
        fixed = self.measured("memory_mb", base)
        if self._split == "tile":
            return max(fixed + self._by_clips("memory_mb", base, features, clips), self.measured("memory_mb", large))
        of_tables = self._rise("memory_mb", base, small) + self._by_clips("memory_mb", small, large, clips)
        of_shard = self._rise("memory_mb", base, features) * target.shard_clips / (features.shard_clips - base.shard_clips)
        of_threads = (target.threads - 1) * target.thread_mb if self._largest["scan_s"].any() else 0
        if self._split == "audit":  # figures and pages show a limited number of pairs, and only the tables grow on
            of_queries = self._rise("memory_mb", base, many) + TABLE_COPIES * self._by_queries("tables_mb", share)
        else:
            of_queries = self._by_queries("memory_mb", share)
        return fixed + of_tables + of_shard + of_threads + of_queries


def fit_models(measured: pd.DataFrame, design: Design) -> dict[tuple[str, str], RuleModel]:
    """Rule and role -> its model. The run `check` sets nothing in them."""
    fitted = measured[measured["run"] != design.check.name]
    rates = scan_rates(fitted, design)
    return {key: RuleModel(jobs, design, rates) for key, jobs in fitted.groupby(["rule", "role"])}

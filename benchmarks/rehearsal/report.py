"""The tables of a rehearsal, and the limits that the paper's audit must keep."""

from __future__ import annotations

import json
import math
from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

import pandas as pd

from vidmem._config.audit import MODEL_RULES, Audit
from vidmem._workflow.sizing.table import cost_table

from .jobs import is_synthetic
from .projection import RuleModel, Target, role_of
from .runs import CORPUS, MODEL, Design, Run

Models = Mapping[tuple[str, str], RuleModel]
DOWNLOADS = ("fetch_weights", "convert_model")
"""Rules that need the paper's weights, and never see a corpus. They are not rehearsed."""
NETWORK_RULES = (*MODEL_RULES, "fetch_model", "read_videos", "describe_frames", "flow_videos")
"""Rules whose time is that of the paper's networks. Only their memory is projected."""
CURATION = (
    "sample_clips",
    "pool_clips",
    "link_clips",
    "collect_captions",
    "compare_captions",
    "cluster_corpus",
    "curate_prompts",
)


class Check(NamedTuple):
    """A figure, the range in which it must lie, and the rule or the counts behind it."""

    name: str
    value: float
    least: float
    most: float
    detail: str = ""

    @property
    def holds(self) -> bool:
        """Whether it lies in the range. NaN does not."""
        return bool(self.least <= self.value <= self.most)


def _jobs_on_webvid(plan: dict) -> Iterator[tuple[dict, Target]]:
    """The first of each group of planned jobs that share some work, and its size."""
    audit = Audit(plan["config"])
    groups = defaultdict(list)
    for job in plan["jobs"]:
        subject = {name: value for name, value in job["wildcards"].items() if name in ("corpus", "set", "model", "kind")}
        name = subject.get("set") or f"corpus-{subject.get('corpus', CORPUS)}"
        if "model" in subject:
            name = f"generated-{subject['model']}"
        if job["rule"] not in DOWNLOADS and audit.corpus_of(name) == CORPUS:
            groups[job["rule"], *subject.values()].append(job)
    clips = audit.size_of(CORPUS).items
    target = Target(clips, clips / audit.shard_count(CORPUS), clips / audit.blocks_of(CORPUS), models=len(audit.models))
    model = audit.model(MODEL)
    target = target._replace(shown_share=audit.config["report"]["pairs"] / (model["prompts"]["limit"] * model["samples"]))
    for jobs in groups.values():
        yield jobs[0], target._replace(pieces=len(jobs), threads=jobs[0]["threads"])


def project_plan(plan: dict, models: Models, design: Design, thread_mb: float) -> pd.DataFrame:
    """A row for each rule and role of the paper's plan: what was measured, what is projected, and what it requests.

    Args:
        thread_mb: see threads.py; measured in the run `features`.

    Raises:
        ValueError: the plan has a rule that the rehearsal did not run.
    """
    rows = []
    for job, target in _jobs_on_webvid(plan):
        rule = job["rule"]
        role = role_of(job["wildcards"])
        if (model := models.get((rule, role))) is None:
            raise ValueError(f"Expected measurements of {rule} {job['wildcards']}, got none. Hint: see runs.configuration.")
        if rule in MODEL_RULES:  # they hold one batch, which the run with more queries fills
            target = target._replace(query_share=design.queries.query_share * target.pieces)
        cost = model.cost(target._replace(thread_mb=thread_mb * target.shard_clips / design.features.shard_clips))
        hour = math.nan if rule in NETWORK_RULES else 3600
        row = {"rule": rule, "role": role}
        for unit, column in (("s", "cpu_s"), ("mb", "memory_mb")):
            row |= {f"{unit}@{run.clips}": model.measured(column, run) or math.nan for run in (design.features, *design.thin)}
        row |= {
            "growth": model.growth(),
            "jobs": target.pieces,
            "threads": target.threads,
            "gpu": job["gpu"] or 0,
            "job_h": (cost.serial_s + cost.scan_s / target.threads) / hour,
            "requested_h": (job["runtime"] or math.nan) / 60,
            "job_gb": (cost.memory_mb + (cost_table()["cuda_mb"] if job["gpu"] else 0)) / 1000,
            "requested_gb": (job["mem_mb"] or math.nan) / 1000,
            "core_h": target.pieces * (cost.serial_s + cost.scan_s) / hour,
        }
        rows.append(row)
    groups = pd.DataFrame(rows).groupby(["rule", "role"])
    table = groups.max()
    table[["jobs", "core_h"]] = groups[["jobs", "core_h"]].sum(min_count=1)
    table[["requested_h", "requested_gb"]] = groups[["requested_h", "requested_gb"]].min()
    return table.reset_index()


def compare_predictions(measured: pd.DataFrame, models: Models, run: Run, estimate: Path) -> pd.DataFrame:
    """CPU seconds by rule in one run: measured, estimated by `vidmem estimate`, and projected from the other runs."""
    jobs = measured[(measured["run"] == run.name) & ~measured["rule"].map(lambda rule: is_synthetic(rule, "corpus-"))]
    target = Target(run.clips, run.shard_clips, run.block_clips, run.query_share)
    costs = [models[job.rule, job.role].cost(target._replace(pieces=1 + (job.split == "corpus"))) for job in jobs.itertuples()]
    jobs = jobs.assign(measured_s=jobs["cpu_s"], projected_s=[cost.scan_s + cost.serial_s for cost in costs])
    table = jobs.groupby("rule")[["measured_s", "projected_s"]].sum()
    estimated = {cost["rule"]: cost["cpu_s"] for cost in json.loads(estimate.read_text())["rules"]}
    return table.assign(estimated_s=table.index.map(estimated)).reset_index()


def check_projection(table: pd.DataFrame) -> Iterator[Check]:
    """The limits on a table of project_plan. Local rules request nothing."""
    rules = table.set_index("rule")
    on_cpu = rules[rules["gpu"] == 0]
    for name, values, most in (
        ("memory of a job, GB", rules["job_gb"], 8),
        ("memory of a job / its request", rules["job_gb"] / rules["requested_gb"], 1),
        ("time of a CPU job, h", on_cpu["job_h"], 4),
        ("time of a CPU job / its request", on_cpu["job_h"] / on_cpu["requested_h"], 1),
    ):
        yield Check(name, values.max(), 0, most, ", ".join(values.index[values > most].unique()) or values.idxmax())
    yield Check("curation, core-hours", rules.loc[list(CURATION), "core_h"].sum(), 0, 2000)
    yield Check("all stages after the features, core-hours", rules["core_h"].sum(), 0, 10_000)


def check_measurements(copies: dict, clusters: dict, commands: dict, predictions: pd.DataFrame) -> Iterator[Check]:
    """The limits on what is measured directly; see planted.py, measure_commands and compare_predictions."""
    for name, count, total, least, most in (
        ("planted copies found, %", copies["found"], copies["planted"], 100, 100),
        ("planted clusters that are whole, %", clusters["whole"], clusters["planted"], 95, 100),
        ("other clips in a cluster, %", clusters["joined"], clusters["others"], 0, 1),
    ):
        yield Check(name, 100 * count / total, least, most, f"{count} of {total}")
    for name, used in commands.items():
        yield Check(f"{name} with the lists, GB", used["memory_mb"] / 1000, 0, 2)
        yield Check(f"{name} with the lists, CPU minutes", used["cpu_s"] / 60, 0, 5)
    totals = predictions.sum(numeric_only=True)
    for name in ("estimated", "projected"):
        detail = f"{totals[f'{name}_s']:.0f} s against {totals['measured_s']:.0f} s"
        yield Check(f"{name} / measured time of the run `check`", totals[f"{name}_s"] / totals["measured_s"], 0.5, 2, detail)

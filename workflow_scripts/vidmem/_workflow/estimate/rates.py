"""Rates for estimates: from sizing/costs.yaml, and better ones from the user's own runs.

A rate says how many seconds a unit of a rule's work takes on a device. It also says how many a job takes before its first unit.
"""

from __future__ import annotations

import csv
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from time import thread_time
from timeit import repeat

import numpy as np
import pandas as pd
import pyarrow.parquet as parquet

from ..._base.code_location import workflow_folder
from ..._base.machine.system import relative
from ..._base.spans import Span
from ..._config.schema import Config, read_yaml
from ..._run import paths
from ...errors import VidmemError
from ..feature_origin import computed_by
from ..sizing.table import FILE, cost_table, costs_of
from .workload import frames_made, passes, probe_calls

FEATURE_UNITS = ("clip", "frame", "pair")
"""Units of reading clips, describing frames and computing flow. Rates of these units do not depend on the configured models."""
OWN_RUN = "own run"
"""How the source of a rate begins that the user has measured."""
TELLING = 3
"""Only jobs that last at least so many times their start show how many seconds a unit takes."""


@dataclass(frozen=True)
class Rate:
    """Wall time in seconds of a unit of work, and of the start of a job.

    Attributes:
        of: a rule, 'torch' for the start of any job of MODEL_RULES, 'other' for rules without a rate, or the path of a model.
        variant: a descriptor preset, a flow estimator, '<frames>x<height>x<width>' for a model, or ''.
        unit: clip, frame, pair, multiply-add, evaluation, training sample or job.
        seconds: seconds per unit; start: seconds of a job before its first unit.
        source: what was measured, where and when.
        rule: for an evaluation, the rule in which it was measured. For example, a generation also decodes and records.
        is_own: whether the user's own jobs were measured.
    """

    of: str
    variant: str
    unit: str
    seconds: float
    start: float
    source: str
    rule: str = ""
    is_own: bool = False


def load_rates(device: str, path: Path | str = FILE) -> list[Rate]:
    """Load the rates of a device.

    Args:
        device: 'cpu' or 'cuda'.
        path: a file with the section `devices` of costs.yaml.

    Raises:
        VidmemError: a file of another form.
    """
    content = cost_table() if path == FILE else read_yaml(Path(path))
    try:
        known = content["devices"][device]
        standard = {"variant": "", "start": 0.0, "source": known["source"]}
        return [Rate(**standard | entry) for entry in known["rates"]]
    except (KeyError, TypeError) as error:
        raise VidmemError(f"devices.{device} with a source and rates", error, str(path)) from error


def fit_rate(units: Sequence[float], seconds: Sequence[float], start: float | None = None) -> tuple[float, float]:
    """Seconds per unit, and seconds of a job before its first unit, by least squares.

    Fewer than three jobs, or jobs of one size, do not show how long a start takes. Nor does a fitted line that falls or begins
    below zero. Then all seconds are counted for the units. This overestimates larger jobs, but never underestimates them.

    Args:
        units, seconds: number of units and wall time of each job.
        start: seconds of a job before its first unit, if they are known.

    >>> fit_rate([1, 2, 5], [3, 5, 11])
    (2.0, 1.0)
    >>> fit_rate([10], [20])
    (2.0, 0.0)
    """
    size, time = np.asarray(units, float), np.asarray(seconds, float)
    if start is None and len(size) > 2 and np.ptp(size) > 0:
        slope, begin = np.polyfit(size, time, 1)
        if slope > 0 and begin >= 0:
            return round(float(slope), 12), round(float(begin), 12)
    known = start or 0.0
    if time.sum() <= known * len(time):
        known = 0.0
    return float((time - known).sum() / size.sum()), known


@dataclass(frozen=True)
class Job:
    """A finished job: its rule, what it computed (of, variant and unit as in Rate), its number of units and its seconds."""

    rule: str
    of: str
    variant: str
    unit: str
    units: float
    seconds: float


def finished_jobs(run: Path, config: Config) -> Iterator[Job]:
    """Yield the finished jobs of a run with their units, which are read from the run's files.

    If the files of a job are gone, its only unit is the job itself.

    Args:
        run: folder results/<run>.
        config: configuration of that run. Its models tell how many evaluations a clip took.
    """
    for path in paths.BENCHMARK.find(run, job="**/*"):
        rule, seconds = path.relative_to(paths.BENCHMARKS.below(run)).parts[0].removesuffix(".tsv"), job_seconds_of(path)
        # Many frames of the controls repeat and are looked up, so their rate would be too good for a corpus.
        if seconds is None or path.match("describe_frames/controls-*"):
            continue
        found = _units(run, rule, path.name.removesuffix(".tsv"), config)
        yield Job(rule, *found, seconds) if found else Job(rule, rule, "", "job", 1, seconds)


def job_seconds_of(path: Path) -> float | None:
    """Mean wall time in seconds in a benchmark file; None if nothing was measured."""
    seconds = []
    with path.open(encoding="utf-8", errors="replace", newline="") as file, suppress(csv.Error):
        for row in csv.DictReader(file, delimiter="\t"):
            with suppress(KeyError, TypeError, ValueError):
                seconds.append(float(row["s"]))
    return float(np.mean(seconds)) if seconds else None


def _units(run: Path, rule: str, name: str, config: Config) -> tuple[str, str, str, float] | None:
    """What a job worked on, as (of, variant, unit, units) of Job; None if only its seconds are known."""
    owner, _, shard = name.rpartition(".")
    counted = {"read_corpus": ("corpus-", "clips", "clip"), "describe_frames": ("", "descriptors", "frame"),
               "compute_flow": ("", "flows", "pair")}  # fmt: skip
    if rule in counted:
        prefix, table, unit = counted[rule]
        path = paths.SHARD_FILE.below(run, set=f"{prefix}{owner}", shard=shard, ending=f"{table}.parquet")
        return (rule, computed_by(path).partition(" ")[0], unit, _rows(path)) if path.is_file() else None
    model = config["models"].get(owner)
    if rule in ("generate_clips", "probe_guidance") and model and model["kind"] == "diffusers":
        ending, count = ("clips", _generated) if rule == "generate_clips" else ("probe", _probed)
        path = paths.SHARD_FILE.below(run, set=f"generated-{owner}", shard=shard, ending=f"{ending}.parquet")
        return (model["path"], shape_of(model), "evaluation", count(path, model, config)) if path.is_file() else None
    if rule == "mitigate_clips" and owner in config["mitigations"]:
        model = config["models"][config["mitigations"][owner]["model"]]
        path = paths.ADJUSTMENTS.below(run, set=f"mitigated-{owner}", shard=shard)
        return (model["path"], shape_of(model), "evaluation", _mitigated(path, model)) if path.is_file() else None
    if rule == "invert_images" and owner in config["inversions"]:
        inversion, path = config["inversions"][owner], paths.INVERSION_SCORES.below(run, inversion=owner, shard=shard)
        if path.is_file():
            return inversion["path"], shape_of(inversion), "evaluation", _inverted(path, inversion)
    return None


def _generated(path: Path, model: Config, config: Config) -> float:
    made = int((pd.read_parquet(path, columns=["status"])["status"] == "ok").sum())
    return made * model["steps"] * passes(model)


def _probed(path: Path, model: Config, config: Config) -> float:
    prompts = pd.read_parquet(path, columns=["clip_id"])["clip_id"].nunique()
    return probe_calls(model, Span.of(prompts), Span.of(0), config["detection"]).high


def _mitigated(path: Path, model: Config) -> float:
    steps = pd.read_parquet(path, columns=["steps"])["steps"]
    return float((3 + 2 * steps).sum() + len(steps) * model["steps"] * passes(model))


def _inverted(path: Path, inversion: Config) -> float:
    """Number of network evaluations that inversions took, including backward passes."""
    from ..._invmm.method.plans import configured_plan

    plan = configured_plan(inversion)
    table = pd.read_parquet(path, columns=["steps", "network_calls"])
    return float(table["network_calls"].sum() + table["steps"].sum() * plan.batch)


def shape_of(model: Config) -> str:
    """Shape of a model's sample as text: '<frames>x<height>x<width>'."""
    return "x".join(str(side) for side in (frames_made(model).high, *model["size"]))


def _rows(path: Path) -> int:
    return parquet.read_metadata(path).num_rows


def rates_of_jobs(jobs: Iterable[Job], source: str, starts: Mapping[str, float]) -> list[Rate]:
    """Rates of finished jobs, one for each kind of work. Jobs that ended soon after their start give no rate.

    Args:
        jobs: the finished jobs.
        source: where the rates come from, in words.
        starts: known seconds of a job before its first unit, by unit.
    """
    groups: dict[tuple[str, str, str, str], list[Job]] = {}
    for job in jobs:
        groups.setdefault((job.of, job.variant, job.unit, job.rule if job.unit == "evaluation" else ""), []).append(job)
    rates = []
    for (of, variant, unit, rule), members in groups.items():
        done = [job for job in members if job.units]
        if not done:
            continue
        known = 0.0 if unit == "job" else starts.get(unit)
        if unit in FEATURE_UNITS and known and sum(job.seconds for job in done) < TELLING * known * len(done):
            continue
        seconds, start = fit_rate([job.units for job in done], [job.seconds for job in done], known)
        rates.append(Rate(of, variant, unit, seconds, start, source, rule, is_own=True))
    return rates


NO_MODELS: dict[str, dict] = {"models": {}, "inversions": {}, "mitigations": {}}


def own_rates(results: Path, run: str, config: Config, starts: Mapping[str, float]) -> list[Rate]:
    """Rates of the user's own runs: first of this run, then of other runs, the latest first.

    Other runs only give rates of reading, describing and flow, because their models may differ from this configuration's.

    Args:
        results: folder of all runs.
        run: name of this run.
        config: configuration of this run.
        starts: as in rates_of_jobs.
    """
    others = [folder for folder in results.glob("*") if folder.name != run and paths.BENCHMARKS.below(folder).is_dir()]
    others.sort(key=lambda folder: (-folder.stat().st_mtime, folder.name))
    rates = rates_of_jobs(finished_jobs(results / run, config), f"{OWN_RUN} {run}", starts)
    for folder in others:
        found = rates_of_jobs(finished_jobs(folder, config | NO_MODELS), f"{OWN_RUN} {folder.name}", starts)
        rates += [rate for rate in found if rate.unit in FEATURE_UNITS]
    return rates


def find_rate(rates: Sequence[Rate], of: str, variant: str = "", unit: str = "") -> Rate | None:
    """First rate with the given `of`, `variant` and `unit` ('' for any unit); None if there is none."""
    return next((rate for rate in rates if (rate.of, rate.variant) == (of, variant) and unit in ("", rate.unit)), None)


def known_rate(rates: Sequence[Rate], of: str) -> Rate:
    """First rate of a job with the given `of`, which the shipped rates always have.

    Raises:
        VidmemError: they have none.
    """
    rate = find_rate(rates, of, "", "job")
    if rate is None:
        raise VidmemError(f"a rate of {of!r} by job", sorted({one.of for one in rates}), str(FILE))
    return rate


def evaluation_rate(rates: Sequence[Rate], rule: str, model: Config) -> Rate | None:
    """Rate of a network evaluation of a model, if possible measured in this rule; None if there is none.

    If only samples of another shape were measured, the rate is scaled by frames and pixels, and its source says so. A
    checkpoint in a folder below a model has the rate of the model.
    """
    path, shape = model["path"], shape_of(model)
    # Models that ship are named from the project's folder, wherever the audit was started.
    places = (f"{path}/", f"{relative(path, workflow_folder())}/")
    known = [rate for rate in rates if rate.unit == "evaluation" and any(place.startswith(f"{rate.of}/") for place in places)]
    if not known:
        return None
    found = min(known, key=lambda rate: (rate.variant != shape, rate.rule != rule, -len(rate.of)))
    if found.variant == shape:
        return found
    ratio = float(np.prod(_sides(shape)) / np.prod(_sides(found.variant)))
    source = f"{found.source}; {path} scaled from {found.variant} to {shape}"
    return replace(found, variant=shape, seconds=found.seconds * ratio, source=source)


def _sides(shape: str) -> list[int]:
    return [int(side) for side in shape.split("x")]


def rates_by_class(results: Path, config: Config, device: str) -> dict[str, list[Rate]]:
    """Rates of rules that hold a GPU ('gpu') and of other rules ('cpu'). The user's own rates come before those of the file.

    Args:
        results: folder of all runs.
        config: completed configuration.
        device: 'cuda' or 'cpu', on which rules that can hold a GPU compute.
    """
    known = {"cpu": load_rates("cpu"), "gpu": load_rates(device)}
    torch = find_rate(known["gpu"], "torch", "", "job") or known_rate(known["cpu"], "torch")
    rules = ("read_corpus", "describe_frames", "compute_flow")
    starts = {unit: costs_of(rule).seconds["job"] for unit, rule in zip(FEATURE_UNITS, rules)}
    own = own_rates(results, config["run"], config, starts | {"evaluation": torch.seconds})
    measured_here = device == device_of_run(results / config["run"])
    return {"cpu": own + known["cpu"], "gpu": (own if measured_here else []) + known["gpu"]}


@cache
def machine_factor() -> float:
    """How many times as long this machine takes as the core of the cost model. Machines differ fourfold."""
    return _probe_s() / cost_table()["probe_s"]


def _probe_s() -> float:
    """CPU seconds that one thread takes for the optical flow of a fixed pair of frames; the median of five."""
    import cv2

    from ..._audit.extract.flow import load_estimator

    frame = cv2.resize(np.random.default_rng(0).integers(0, 256, (64, 64, 3), np.uint8), (256, 256))
    estimate, threads = load_estimator("dis"), cv2.getNumThreads()
    cv2.setNumThreads(1)
    try:
        return float(np.median(repeat(lambda: estimate(frame, np.roll(frame, 2, 1)), timer=thread_time, repeat=5, number=1)))
    finally:
        cv2.setNumThreads(threads)


def device_of_run(run: Path) -> str:
    """Device on which a run generated its clips; 'cpu' if its clips do not say it."""
    for path in paths.CLIP_TABLE.find(run, set="generated-*"):
        for text in pd.read_parquet(path, columns=["provenance"])["provenance"]:
            if kind := json.loads(text or "{}").get("device"):
                return str(kind)
    return "cpu"

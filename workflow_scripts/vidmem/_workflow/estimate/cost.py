"""Cost of an audit before it runs: jobs, hours, storage, network calls and downloads, from counts and measured rates."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ..._base.machine.gpu_driver import visible_gpus
from ..._config.audit import MODEL_RULES
from ..._config.coverage import is_whole
from ..._config.schema import Config
from ..._extract.descriptors import PRESETS
from .downloads import download_rows
from .inversion_cost import InversionCost, configured_costs
from .quantities import number
from .rates import Rate, evaluation_rate, find_rate, known_rate, rates_by_class, shape_of
from .rule_work import Work, feature_work, network_calls, search_work, whole_footage
from .storage import storage_rows, whole_storage
from .workload import (
    Span,
    Workload,
    count_workload,
    total,
)

TARGET = "all"
"""Rule whose job Snakemake counts although it does nothing."""


@dataclass(frozen=True)
class Cost:
    """Cost of all jobs of a rule.

    Attributes:
        rule: name of the rule.
        jobs: jobs in the whole audit; to_do: how many of them are not done yet.
        work: the work in words; seconds: wall time of all its jobs; gpu: whether the jobs hold a GPU.
        sources: where the rates come from; missing: work without a known rate.
    """

    rule: str
    jobs: int
    to_do: int
    work: str
    seconds: Span
    gpu: bool
    sources: tuple[str, ...]
    missing: tuple[str, ...]


def gpu_rules(config: Config) -> set[str]:
    """Rules whose jobs hold a GPU if there is one."""
    described = PRESETS[config["descriptors"]["preset"]].backend != "onnx"
    flow = config["flow"]["estimator"] != "dis"
    asked = {"describe_frames": described, "compute_flow": flow, "read_features": described or flow,
             "flow_videos": flow, "search_videos": described or config["search"]["gpu"],
             **dict.fromkeys(("read_videos", "read_samples", "search_negatives", "calibrate_videos"), described),
             "describe_regions": described, "sharpen_regions": described,
             **dict.fromkeys(("search_content", "search_regions"), config["search"]["gpu"])}  # fmt: skip
    return {*MODEL_RULES, *(rule for rule, wanted in asked.items() if wanted)}


def cost_rows(
    jobs: Mapping[str, int],
    to_do: Mapping[str, int],
    work: Sequence[Work],
    rates: Mapping[str, Sequence[Rate]],
    gpus: set[str],
    hints: Mapping[str, float],
) -> list[Cost]:
    """Cost of every rule.

    Args:
        jobs, to_do: numbers of jobs by rule.
        work: all counted work.
        rates: rates by class of rules, the best first: 'gpu' for rules that hold a GPU, 'cpu' for the others.
        gpus: rules that hold a GPU; empty for an audit without a GPU.
        hints: seconds of a network evaluation by model or inversion, as the user states them. They replace any rate.
    """
    gpu = [*rates.get("gpu", []), *(rate for rate in rates["cpu"] if _on_processors(rate))]
    return [
        _cost(rule, jobs[rule], to_do.get(rule, 0), [one for one in work if one.rule == rule],
              gpu if rule in gpus else rates["cpu"], rule in gpus, hints)
        for rule in jobs
    ]  # fmt: skip


def _on_processors(rate: Rate) -> bool:
    """Whether a rate is of work that runs on processors even if its job holds a GPU."""
    onnx = rate.variant in PRESETS and PRESETS[rate.variant].backend == "onnx"
    return rate.unit == "clip" or rate.of == "read_videos" or rate.variant.startswith("dis") or onnx


def _cost(
    rule: str,
    jobs: int,
    to_do: int,
    work: list[Work],
    rates: Sequence[Rate],
    gpu: bool,
    hints: Mapping[str, float],
) -> Cost:
    found = [_rate_of(one, rates, hints) for one in work]
    unknown = [one for one, rate in zip(work, found) if rate is None]
    missing = tuple(sorted({one.name or f"{one.of or one.rule} {one.variant}".strip() for one in unknown}))
    used: list[Rate] = [rate for rate in found if rate is not None]
    if rule == TARGET:
        return Cost(rule, jobs, to_do, "", Span.of(0), False, (), ())
    if rule == "train_model":  # the rate of a short job would hide hours
        return Cost(rule, jobs, to_do, "", Span(0, math.inf), gpu, (), (rule,))
    if not work or (missing and not gpu and find_rate(rates, rule, "", "job")):
        used = [find_rate(rates, rule, "", "job") or known_rate(rates, "other")]
        seconds, missing = Span.of(jobs * used[0].seconds), ()
    else:
        spent = [one.amount * rate.seconds for one, rate in zip(work, found) if rate is not None]
        start = max((rate.start for rate in used), default=0.0)
        seconds = total(spent) + Span.of(jobs * start) + Span(0, math.inf if missing else 0)
    return Cost(rule, jobs, to_do, _in_words(work), seconds, gpu, tuple(sorted({rate.source for rate in used})), missing)


def _rate_of(one: Work, rates: Sequence[Rate], hints: Mapping[str, float]) -> Rate | None:
    if one.model is None:
        return find_rate(rates, one.of or one.rule, one.variant, one.unit)
    start = find_rate(rates, "torch", "", "job")
    begin = start.seconds if start else 0.0
    if one.name in hints:
        return Rate(one.of, "", "evaluation", hints[one.name], begin, f"config key estimate.seconds.{one.name}")
    return evaluation_rate(rates, one.rule, one.model)


def _in_words(work: Sequence[Work]) -> str:
    if not work:
        return ""
    units = dict.fromkeys(one.unit for one in work)
    return ", ".join(f"{number(total([one.amount for one in work if one.unit == unit]))} {unit}s" for unit in units)


@dataclass(frozen=True)
class Estimate:
    """Estimate of an audit before it runs.

    Attributes:
        run: name of the audit; device: 'cpu' or 'cuda', the device that the rates are for.
        costs: costs by rule; storage: bytes by what the files hold; calls: network evaluations; downloads: see download_rows.
        unknown: what could not be counted, and which configuration key would tell it.
        inversions: the cost of one item by inversion, for those whose model is on this machine.
    """

    run: str
    device: str
    costs: Sequence[Cost]
    storage: Mapping[str, Span]
    calls: Sequence[Work]
    downloads: Sequence[dict]
    unknown: Sequence[str]
    inversions: Mapping[str, InversionCost] = field(default_factory=dict)


def estimate_audit(
    config: Config, jobs: Mapping[str, int], to_do: Mapping[str, int], results: Path, with_downloads: bool = True
) -> Estimate:
    """Estimate an audit.

    Args:
        config: completed configuration.
        jobs: numbers of jobs by rule in the whole audit; to_do: how many of them are not done yet.
        results: folder of all runs, where earlier runs left measured times.
        with_downloads: whether to list the downloads, for which the weights are hashed.
    """
    hints, work = config["estimate"], count_workload(config)
    calls, device = network_calls(config, work), planned_device(config)
    rates, gpus = rates_by_class(results, config, device), gpu_rules(config) if device == "cuda" else set()
    inversions = configured_costs(config, device)
    own = "gpu" if gpus else "cpu"
    rates[own] = [*rates[own], *_computed_rates(config, inversions, rates[own], known_rate(rates["cpu"], "torch").seconds)]
    counted = [*feature_work(config, work, "flow_videos" in jobs), *search_work(config, work), *calls]
    costs = cost_rows(jobs, to_do, counted, rates, gpus, hints["seconds"])
    unknown = unknown_counts(config, work, costs)
    downloads = download_rows(config, results) if with_downloads else []
    storage = whole_storage(config, work, storage_rows(config, work)) if is_whole(config) else storage_rows(config, work)
    return Estimate(config["run"], device, costs, storage, calls, downloads, unknown, inversions)


def _computed_rates(config: Config, costs: Mapping[str, InversionCost], known: Sequence[Rate], start: float) -> list[Rate]:
    """Rates of the inverted models that were never measured, from the arithmetic of their denoisers."""
    rates = []
    for name, cost in costs.items():
        inversion = config["inversions"][name]
        if evaluation_rate(known, "invert_images", inversion) is None:
            source = f"inversions.{name}: counted from its configuration, at {cost.speed_text()} of {cost.machine.name}"
            rates.append(Rate(inversion["path"], shape_of(inversion), "evaluation", cost.evaluation_s, start, source))
    return rates


def planned_device(config: Config) -> str:
    """Device that the rates are for: as estimate.device says, else as the audit's device says, else as this machine has."""
    named = [device for device in (config["estimate"]["device"], config["device"]) if device not in ("auto", "mps")]
    return named[0] if named else "cuda" if visible_gpus() else "cpu"


def unknown_counts(config: Config, work: Workload, costs: Sequence[Cost]) -> list[str]:
    """What could not be counted or has no rate, each with the configuration key that would tell it."""
    lines = []
    for name, corpus in work.corpora.items():
        if corpus.items is None:
            told = "" if corpus.expected is not None else f"; say how many items there will be: estimate.clips.{name}"
            lines.append(corpus.reason + told)
    for name, own in whole_footage(config, work).items() if is_whole(config) else ():
        if own.pairs.high == math.inf:
            lines.append(
                f"{name}: lengths are not known; say how many seconds a video has: estimate.video_s.{name.partition('-')[2]}"
            )
    for name, prompts in work.prompts.items():
        if prompts.high == math.inf:
            lines.append(f"model {name}: prompts cannot be counted yet; say how many: estimate.prompts.{name}")
    for cost in costs:
        if cost.missing and cost.rule in MODEL_RULES:
            keys = ", ".join(f"estimate.seconds.{name}" for name in cost.missing)
            lines.append(f"{cost.rule}: no measured rate; say what a network evaluation takes: {keys}")
        elif cost.missing:
            lines.append(f"no measured rate of {', '.join(cost.missing)}; a small run of yours would give one")
    return lines

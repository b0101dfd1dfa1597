"""Write an estimate as text for the terminal, and as a record for JSON."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from .cost import Cost, Estimate
from .quantities import duration, hours, number, size_of
from .rule_work import Work
from .workload import (
    Span,
    total,
)

DAY_S = 86_400
GUESSED = 10  # evaluations a second of a large network on a GPU: a guess, for a warning alone


def estimate_text(estimate: Estimate) -> str:
    """An estimate as text for a terminal."""
    costs = sorted(estimate.costs, key=lambda cost: (-min(cost.seconds.high, 1e15), cost.rule))
    lines = [f"Estimate of the audit '{estimate.run}' (device: {estimate.device}; nothing was run)", ""]
    counted = [cost for cost in costs if cost.work or cost.missing]
    rest = [cost for cost in costs if cost not in counted]
    rows = [("rule", "jobs", "to do", "time", "work")]
    rows += [(cost.rule, str(cost.jobs), str(cost.to_do), duration(cost.seconds), cost.work) for cost in counted]
    for name, group in ((f"{len(rest)} other rules", rest), ("all jobs", costs)):
        jobs, to_do, seconds = sum(c.jobs for c in group), sum(c.to_do for c in group), total([c.seconds for c in group])
        rows.append((name, str(jobs), str(to_do), duration(seconds), ""))
    lines += _aligned(rows)
    lines += ["", f"GPU hours  {hours(hours_of(costs, gpu=True))}", f"CPU hours  {hours(hours_of(costs, gpu=False))}"]
    lines += ["(of jobs, each on its threads; the rates of rates.yaml are on one core a job)"]
    lines += [f"More than a day: {cost.rule}, {duration(cost.seconds)} in {cost.to_do} jobs" for cost in costs if _long(cost)]
    lines += [
        f"Perhaps more than a day: {one.rule} of {one.name}, {number(one.amount)} evaluations without a rate "
        f"(at {GUESSED} a second up to {duration(Span.of(one.amount.high / GUESSED))})"
        for one in estimate.calls
        if _many(one, costs)
    ]
    lines += [""]
    lines += ["Storage under results/" + estimate.run]
    lines += _aligned([(f"  {kind}", size_of(span)) for kind, span in estimate.storage.items()])
    lines += _aligned([("  in all", size_of(total(estimate.storage)))])
    lines += ["", "Network evaluations of the diffusion models (one sample through the denoiser once)"]
    lines += _aligned([(f"  {one.rule}", one.name, number(one.amount)) for one in estimate.calls])
    lines += _aligned([("  in all", number(total([one.amount for one in estimate.calls])))])
    if estimate.inversions:
        lines += ["", "Memory of the inversions"]
        lines += _aligned([(f"  {name}", cost.memory_text()) for name, cost in estimate.inversions.items()])
    lines += ["", "Downloads, in the fetch stage only"]
    lines += _aligned([(f"  {row['what']}", row["from"], _download(row["bytes"])) for row in estimate.downloads])
    if estimate.unknown:
        lines += ["", "Not known", *(f"  {line}" for line in estimate.unknown)]
    sources = sorted({source for cost in costs for source in cost.sources})
    return "\n".join([*lines, "", "Rates", *(f"  {source}" for source in sources)])


def _long(cost: Cost) -> bool:
    """Whether the jobs of a rule that are still to do may take more than a day, by a rate that is known."""
    return cost.to_do > 0 and DAY_S < cost.seconds.high < math.inf


def _many(one: Work, costs: Sequence[Cost]) -> bool:
    """Whether network evaluations without a known rate may take more than a day at GUESSED a second."""
    unknown = any(cost.rule == one.rule and cost.to_do > 0 and cost.seconds.high == math.inf for cost in costs)
    return unknown and DAY_S * GUESSED < one.amount.high < math.inf


def hours_of(costs: Sequence[Cost], gpu: bool) -> Span:
    """Seconds of all jobs that hold a GPU, or of all other jobs."""
    return total([cost.seconds for cost in costs if cost.gpu == gpu])


def _download(size: int | None) -> str:
    return "size not known" if size is None else "nothing to fetch" if size == 0 else size_of(Span.of(size))


def _aligned(rows: Sequence[tuple[str, ...]]) -> list[str]:
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))] if rows else []
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]


def estimate_record(estimate: Estimate) -> dict:
    """An estimate as a dictionary for JSON. An unknown bound is None."""
    return _finite(
        {
            "run": estimate.run,
            "device": estimate.device,
            "rules": [asdict(cost) for cost in estimate.costs],
            "jobs": sum(cost.jobs for cost in estimate.costs),
            "gpu_seconds": asdict(hours_of(estimate.costs, gpu=True)),
            "cpu_seconds": asdict(hours_of(estimate.costs, gpu=False)),
            "storage_bytes": {kind: asdict(span) for kind, span in estimate.storage.items()},
            "network_evaluations": [
                {"rule": one.rule, "model": one.name, "evaluations": asdict(one.amount)} for one in estimate.calls
            ],
            "inversion_bytes": {name: cost.weights + cost.activations for name, cost in estimate.inversions.items()},
            "downloads": list(estimate.downloads),
            "unknown": list(estimate.unknown),
        }
    )


def _finite(value: Any) -> Any:
    """Replace infinite numbers by None, inside dictionaries and lists, too."""
    if isinstance(value, dict):
        return {key: _finite(inner) for key, inner in value.items()}
    if isinstance(value, list | tuple):
        return [_finite(inner) for inner in value]
    return None if value == math.inf else value

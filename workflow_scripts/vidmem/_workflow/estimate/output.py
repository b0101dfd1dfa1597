"""Write an estimate as text for the terminal, and as a record for JSON."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from ..._base.quantities import duration, hours, number, size_of
from ..._base.spans import Span, total
from .cost import Cost, Estimate

DAY_S = 86_400
NAMED_S = 600
"""Seconds from which a rule has a row of its own, even if its work has no unit."""


def estimate_text(estimate: Estimate) -> str:
    """An estimate as text for a terminal."""
    costs = sorted(estimate.costs, key=lambda cost: (-min(cost.seconds.high, 1e15), cost.rule))
    lines = [f"Estimate of the audit '{estimate.run}' (device: {estimate.device}; nothing was run)", ""]
    lines += _rule_table(costs)
    reserved = total([cost.seconds for cost in costs if cost.gpu])
    waiting = f" of computing; GPUs are reserved for {hours(reserved)}" if reserved.high else ""
    lines += ["", f"GPU hours  {hours(hours_of(costs, gpu=True))}{waiting}"]
    lines += [f"CPU hours  {hours(hours_of(costs, gpu=False))} of one core, including all decoding"]
    lines += [f"Elapsed    {hours(total([cost.seconds for cost in costs]))} hours, if one job runs after another"]
    lines += [
        f"More than a day in all: {cost.rule}, {duration(cost.seconds)} in {cost.to_do} jobs" for cost in costs if _long(cost)
    ]
    lines += ["", "Assumptions", *(f"  {line}" for line in estimate.assumptions), ""]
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
    sources = [source for source in sources if not any(source in line for line in estimate.assumptions)]
    return "\n".join([*lines, "", "Rates", *(f"  {source}" for source in sources)])


def _rule_table(costs: Sequence[Cost]) -> list[str]:
    """A row for each rule that matters, one for the others, and the sum."""
    named = [cost for cost in costs if cost.work or cost.seconds.high > NAMED_S]
    rest = [cost for cost in costs if cost not in named]
    groups = [(cost.rule, [cost], cost.work) for cost in named]
    groups += [(f"{len(rest)} other rules", rest, ""), ("all jobs", list(costs), "")]
    titles = ("CPU time", "GPU time", "GPU reserved") if any(cost.gpu for cost in costs) else ("CPU time",)
    rows = [("rule", "jobs", "to do", *titles, "work")]
    for name, group, work in groups:
        times = hours_of(group, gpu=False), hours_of(group, gpu=True), total([cost.seconds for cost in group if cost.gpu])
        cells = [duration(seconds) if seconds.high else "" for seconds in times[: len(titles)]]
        rows.append((name, str(sum(cost.jobs for cost in group)), str(sum(cost.to_do for cost in group)), *cells, work))
    return _aligned(rows)


def _long(cost: Cost) -> bool:
    """Whether the jobs of a rule that are still to do may take more than a day, by a rate that is known."""
    return cost.to_do > 0 and DAY_S < cost.seconds.high < math.inf


def hours_of(costs: Sequence[Cost], gpu: bool) -> Span:
    """Seconds in which GPUs compute, or cores. A cost that does not tell them apart counts for the device of its jobs."""
    parts = [(cost.gpu_s if gpu else cost.cpu_s, cost) for cost in costs]
    return total([cost.seconds * (cost.gpu == gpu) if seconds is None else Span.of(seconds) for seconds, cost in parts])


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
            "gpu_reserved_seconds": asdict(total([cost.seconds for cost in estimate.costs if cost.gpu])),
            "cpu_seconds": asdict(hours_of(estimate.costs, gpu=False)),
            "storage_bytes": {kind: asdict(span) for kind, span in estimate.storage.items()},
            "network_evaluations": [
                {"rule": one.rule, "model": one.name, "evaluations": asdict(one.amount)} for one in estimate.calls
            ],
            "inversion_bytes": {name: cost.weights + cost.activations for name, cost in estimate.inversions.items()},
            "downloads": list(estimate.downloads),
            "unknown": list(estimate.unknown),
            "assumptions": list(estimate.assumptions),
        }
    )


def _finite(value: Any) -> Any:
    """Replace infinite numbers by None, inside dictionaries and lists, too."""
    if isinstance(value, dict):
        return {key: _finite(inner) for key, inner in value.items()}
    if isinstance(value, list | tuple):
        return [_finite(inner) for inner in value]
    return None if value == math.inf else value

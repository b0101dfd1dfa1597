"""Estimated seconds of the jobs of a run, as a program of its own.

An estimate imports what inversions are computed with. The process that schedules jobs should not load that, and must not import
in a thread while other threads start processes. It asks through estimate_request.py.
"""

from __future__ import annotations

import json
import math
import sys
from collections.abc import Sequence
from pathlib import Path

from ..._run import paths
from ..estimate.cost import Cost, estimate_audit


def job_seconds(costs: Sequence[Cost]) -> dict[str, float | None]:
    """Estimated seconds of one job of each rule, and of each kind_of job that has its own; None where no rate is known."""
    means = {cost.rule: (cost.seconds.low + cost.seconds.high) / 2 / cost.jobs for cost in costs if cost.jobs}
    means |= {f"{cost.rule} {subject}": seconds for cost in costs for subject, seconds in cost.of_subjects.items()}
    return {rule: None if math.isinf(seconds) else seconds for rule, seconds in means.items()}


def _answer(question: str) -> str:
    asked = json.loads(question)
    estimate = estimate_audit(asked["config"], asked["jobs"], asked["to_do"], paths.RESULTS, with_downloads=False)
    return json.dumps(job_seconds(estimate.costs))


def answer_in(folder: Path) -> None:
    """Read question.json in a folder, and write answer.json there; see main."""
    question = (folder / "question.json").read_text(encoding="utf-8")
    (folder / "answer.json").write_text(_answer(question), encoding="utf-8")


def main() -> None:
    """Read config, jobs and to_do (numbers of jobs by rule), and print seconds by rule."""
    print(_answer(sys.stdin.read()))


if __name__ == "__main__":
    main()

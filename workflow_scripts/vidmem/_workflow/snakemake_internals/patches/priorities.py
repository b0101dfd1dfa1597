"""The jobs behind an answer run first.

The documented `priority` of a rule does not reach the jobs that it depends on, and --prioritize has only one level.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..patching import patch
from ..plan import Job, Plan

LEVEL = 100
"""Factor between two levels. The scheduler maximizes the sum of priorities, so one urgent job must outweigh many others."""


@patch(uses={"snakemake.dag:DAG": ["_priority"]}, without="The answer on content may come later.")
def prioritize(workflow: Any, rules: Sequence[str]) -> None:
    """Raise the priority of the jobs of some rules, the most urgent first, and of all jobs that they wait for."""
    plan = Plan(workflow)
    due = plan.due()
    awaited: set[Job] = set()
    for rank, rule in enumerate(rules):
        reached = {job for job in due if job.rule_name == rule}
        while reached:
            awaited |= reached
            reached = {producer for job in reached for producer in plan.producers(job)} - awaited
        for job in awaited & due:
            workflow.dag._priority[job.original] += LEVEL ** (len(rules) - rank)

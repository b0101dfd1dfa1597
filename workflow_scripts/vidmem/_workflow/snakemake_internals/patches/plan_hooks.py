"""Other patches can act just before and after Snakemake makes its empty graph of jobs and opens its records.

The documented hook `onstart` is too late to change a plan, and does not run in a dry run or if there is nothing to be done.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..patching import patch


@patch(
    uses={"snakemake.workflow:Workflow": ["_prepare_dag(...)"]},
    without="All patches of planning, locking and job arrays are off with it.",
)
def add_plan_hooks(workflow: Any, before: Callable[[], None], after: Callable[[], None]) -> None:
    """Call `before` when targets and executor are known, and `after` when graph and records exist, still without jobs."""
    prepare = workflow._prepare_dag

    def prepare_with_hooks(*arguments: Any, **options: Any) -> Any:
        before()
        prepared = prepare(*arguments, **options)
        after()
        return prepared

    workflow._prepare_dag = prepare_with_hooks

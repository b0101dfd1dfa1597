"""Some inputs, such as weights, count by their content and not by their date.

_workflow/reruns/contents.py says which.
An edge of the graph that brings nothing new is hidden while Snakemake decides what runs, and is there again when it orders the
jobs. A result that is out of date for a reason that Snakemake cannot see is forced.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ..patching import patch
from ..plan import Job


@patch(
    uses={
        "snakemake.dag:DAG": ["depending", "forcefiles", "async update_needrun(...)"],
        "snakemake.io:_IOFile": ["flags", "is_ancient"],
    },
    without="The run stops before it would repeat costly jobs for a new date, or keep results of a replaced file.",
)
def plan_by_content(workflow: Any, compare: Callable[[], tuple[Iterable[tuple[Job, Job]], Iterable[str]]]) -> None:
    """Change how Snakemake decides what runs.

    Args:
        compare: is called when the graph has all jobs. It gives the pairs of a producer and a consumer that need not run
            again because of it, and the outputs that must be made again.
    """
    dag = workflow.dag
    decide = dag.update_needrun

    async def update_needrun(*arguments: Any, **options: Any) -> Any:
        unchanged_edges, outdated_files = compare()
        dag.forcefiles.update(outdated_files)
        edges = [(producer.original, consumer.original) for producer, consumer in unchanged_edges]
        with _hidden(dag, [*edges, *_ordering_edges(dag)]):
            return await decide(*arguments, **options)

    dag.update_needrun = update_needrun


def _ordering_edges(dag: Any) -> Iterator[tuple[Any, Any]]:
    """Edges that only order two jobs. Behind one, Snakemake neither passes a rerun on nor looks for other reasons to run."""
    for producer, consumers in dag.depending.items():
        for consumer, files in consumers.items():
            if all(file.is_ancient and os.path.exists(file) for file in files):
                yield producer, consumer


@contextlib.contextmanager
def _hidden(dag: Any, edges: Iterable[tuple[Any, Any]]) -> Iterator[None]:
    """Take edges out of the graph until the block ends, and let the dates of their files no longer count."""
    hidden = {}
    for producer, consumer in edges:
        if consumer in dag.depending[producer]:
            hidden[producer, consumer] = dag.depending[producer].pop(consumer)
    for (_, consumer), files in hidden.items():
        for file in consumer.input:
            if file in files:
                file.flags["ancient"] = True
    try:
        yield
    finally:
        for (producer, consumer), files in hidden.items():
            dag.depending[producer][consumer] = files

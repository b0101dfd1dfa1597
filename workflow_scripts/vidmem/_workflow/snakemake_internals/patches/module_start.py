"""A workflow that uses the audit as a module records what the audit's jobs on a cluster read.

Snakemake runs only the hook `onstart` of the main Snakefile, and no option changes that.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..patching import patch


@patch(uses={"snakemake.workflow:Workflow": ["_onstart"]}, without="The jobs of a module cannot run on a cluster.")
def start_module(workflow: Any, start: Callable[[], None]) -> None:
    """Call `start` before the hook `onstart` of the main Snakefile. Apply it once all rules have been read."""
    own_hook = workflow._onstart

    def both(log: Any) -> None:
        start()
        own_hook(log)

    workflow._onstart = both

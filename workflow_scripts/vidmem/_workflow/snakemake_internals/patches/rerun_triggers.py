"""Neither the date of a script nor a new version of a package repeats a job, unless the user chose these triggers.

Each stage states its code as a parameter instead. The shipped profiles choose the triggers in the documented way, so this patch
serves your own profiles, and workflows that use this one as a module.
"""

from __future__ import annotations

from typing import Any

from ..patching import patch


@patch(
    uses={},
    without="Your profile needs the line `rerun-triggers: [input, mtime, params]`.",
)
def set_rerun_triggers(workflow: Any) -> None:
    """Replace Snakemake's default triggers."""
    from snakemake.settings.types import RerunTrigger

    settings = workflow.dag_settings
    if settings.rerun_triggers != RerunTrigger.all():
        return
    settings.rerun_triggers = RerunTrigger.all() - {RerunTrigger.CODE, RerunTrigger.SOFTWARE_ENV}

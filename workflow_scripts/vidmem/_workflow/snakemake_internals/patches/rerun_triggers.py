"""Neither the date of a script nor a new version of a package repeats a job, unless the user chose these triggers.

Each stage states its code as a parameter instead. The shipped profiles choose the triggers in the documented way, so this patch
serves copies of earlier profiles, and workflows that use this one as a module.
"""

from __future__ import annotations

import contextlib
import io
from typing import Any

from ...._compat.profiles import lacking_line
from ..invocation import LOGGER, Invocation
from ..patching import patch


@patch(
    uses={"snakemake.cli": ["parse_args(argv)"]},
    without="Your profile needs the line `rerun-triggers: [input, mtime, params]`.",
)
def set_rerun_triggers(workflow: Any) -> None:
    """Replace Snakemake's default triggers, and name the line that the user's profile lacks."""
    from snakemake.settings.types import RerunTrigger

    settings = workflow.dag_settings
    if settings.rerun_triggers != RerunTrigger.all():
        return
    settings.rerun_triggers = RerunTrigger.all() - {RerunTrigger.CODE, RerunTrigger.SOFTWARE_ENV}
    sources = _sources_of_options(Invocation(workflow).start_folder)
    profiles = [name.partition("|")[2] for name in sources if name.startswith("config_file|")]
    if notice := lacking_line(profiles, sources.get("defaults", ())):
        LOGGER.warning(notice)


def _sources_of_options(start_folder: str) -> dict[str, Any]:
    """Source of options, such as a profile -> its options. It is empty if Snakemake was called through its API."""
    from snakemake.cli import parse_args

    with contextlib.redirect_stderr(io.StringIO()), contextlib.chdir(start_folder), contextlib.suppress(SystemExit):
        return parse_args(None)[0].get_source_to_settings_dict()
    return {}

"""The report: one HTML file with the answer, playing pairs, all prompts, all clips, and figures."""

from __future__ import annotations

from ..._run import paths
from ..._run.opened import OpenRun
from ..exhibits.run import Run
from ..pages.audit_page import write_report


def write_page(run: OpenRun) -> None:
    """Write the page, and the folder of its videos and images if they lie beside it."""
    media = run.audit.path(paths.REPORT_MEDIA) if run.config["report"]["videos"] == "beside" else ""
    write_report(Run.of(run), run.audit.path(paths.REPORT), media, run.threads)

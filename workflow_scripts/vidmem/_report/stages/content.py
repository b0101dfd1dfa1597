"""The early answer on content."""

from __future__ import annotations

from ..._audit.stages.scans import scans_of
from ..._base.store import save_csv, save_json, save_text
from ..._run import paths
from ..._run.opened import OpenRun
from ..content_answer import ContentResults, content_answer


def write_content(run: OpenRun) -> None:
    """Write the answer on content, and where each sample matches, without waiting for motion."""
    with scans_of(run):
        lines, matches, answers = content_answer(ContentResults.of(run))
    save_csv(run.path(paths.CONTENT, ending="csv"), matches)
    save_json(run.path(paths.CONTENT, ending="json"), answers)
    save_text(run.path(paths.CONTENT, ending="txt"), "\n".join(lines) + "\n")

"""What stands in the place of a figure that would show nothing."""

from __future__ import annotations

from ..._run import paths
from ..._run.opened import OpenRun
from ..exhibits.column_figures import words_figure
from ..exhibits.figures import save_figure


def explain_figure(run: OpenRun, name: str, reason: str) -> None:
    """Draw a figure that says why."""
    save_figure(words_figure("Nothing to show", reason), run.audit.path(paths.FIGURE, name=name))

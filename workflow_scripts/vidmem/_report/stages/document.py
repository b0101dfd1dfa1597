"""The LaTeX document that shows the papers' tables and figures."""

from __future__ import annotations

from collections.abc import Sequence

from ..._base.store import save_text
from ..._run import paths
from ..._run.opened import OpenRun
from ..exhibits.paper_document import document_of


def write_document(run: OpenRun, files: Sequence[str]) -> None:
    """Write paper.tex for some files of the folder `paper`."""
    save_text(run.path(paths.PAPER_DOCUMENT), document_of(files))

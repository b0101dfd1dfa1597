"""The tables of an audit in Markdown and LaTeX, which `vidmem tables` asks for."""

from __future__ import annotations

import json

from ..._run import paths
from ..._run.opened import OpenRun
from ..exhibits.catalogue import TABLES
from ..exhibits.table_files import Exhibit, save_printed


def print_table(run: OpenRun, name: str) -> None:
    """Write both forms of a table, from the texts that the job of its subject has kept."""
    texts = json.loads(run.path(paths.TABLE_TEXTS, subject=TABLES[name].subject).read_text(encoding="utf-8"))
    save_printed(run.path(paths.TABLE, name=name), Exhibit.from_json(texts[name]))

"""The tables of an audit in Markdown and LaTeX. `vidmem tables` makes them, and they then follow their CSV files."""

from __future__ import annotations

import json
from pathlib import Path

from ..._run import paths
from ..._run.opened import OpenRun
from ..._run.outdated_verdict import OUTDATED
from ..exhibits.catalogue import PRINTED_ENDINGS, TABLES
from ..exhibits.table_files import Exhibit, save_printed


def print_table(run: OpenRun, name: str) -> None:
    """Write both forms of a table, from the texts that the job of its subject has kept."""
    texts = json.loads(run.path(paths.TABLE_TEXTS, subject=TABLES[name].subject).read_text(encoding="utf-8"))
    save_printed(run.path(paths.TABLE, name=name), Exhibit.from_json(texts[name]))


def has_printed_tables(root: Path | str) -> bool:
    """Whether a run has a table in Markdown or LaTeX, also an outdated one. Then each job renews these forms of its tables."""
    names = [*TABLES, *(OUTDATED + name for name in TABLES)]
    return any(Path(form).exists() for form in paths.PRINTED_TABLE.each(root, name=names, ending=PRINTED_ENDINGS))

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


def is_printed(root: Path | str, name: str) -> bool:
    """Whether a run has such a form of a table, also one that was put aside as outdated. It is renewed with the CSV file."""
    forms = paths.PRINTED_TABLE.each(root, name=[name, OUTDATED + name], ending=PRINTED_ENDINGS)
    return any(Path(form).exists() for form in forms)

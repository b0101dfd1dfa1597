"""The Markdown and LaTeX forms of a run's tables, without a start of the workflow for the target `tables`."""

import json
from pathlib import Path

from vidmem._report.exhibits.table_files import Exhibit, save_printed
from vidmem._run import paths


def with_printed_tables(root: Path) -> Path:
    """Write them into the folder of a run, and return that folder."""
    for texts in paths.TABLE_TEXTS.find(root):
        for name, stored in json.loads(texts.read_text(encoding="utf-8")).items():
            save_printed(paths.TABLE.below(root, name=name), Exhibit.from_json(stored))
    return root

"""The tables and figures of an audit, by subject."""

from __future__ import annotations

from importlib import import_module

from ..._audit.stages.scans import scans_of
from ..._base.store import save_json
from ..._run import paths
from ..._run.opened import OpenRun
from ..exhibits.catalogue import module_of
from ..exhibits.run import Run
from ..exhibits.table_files import save_printed
from .printed_tables import has_printed_tables


def make_exhibits(run: OpenRun, subject: str) -> None:
    """Make the tables and figures of one subject, such as memorization. Its module says what they show."""
    exhibits = Run.of(run)
    with scans_of(run):
        import_module("vidmem." + module_of(subject).replace("/", ".")).make(exhibits)
    save_json(run.path(paths.TABLE_TEXTS, subject=subject), {name: one.to_json() for name, one in exhibits.printed.items()})
    if has_printed_tables(run.audit.root):
        for name, exhibit in exhibits.printed.items():
            save_printed(run.path(paths.TABLE, name=name), exhibit)

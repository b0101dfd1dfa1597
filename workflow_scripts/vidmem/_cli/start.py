"""One start of the command: it opens the run whose settings it writes, and undoes them if they lead to no result."""

from __future__ import annotations

import re
from argparse import Namespace
from contextlib import ExitStack

from .._inputs.datasets.items.guesses import share_guesses
from .._run.door import RunFolder

DRY_RUN = re.compile(r"--dry(-?run)?|-[pkfFqt]*n\w*")
"""Snakemake's option for a dry run; the short one also joined, as in -np."""
PLANNING = ("preflight", "estimate", "trial")
"""Commands that change no result."""


class Start(ExitStack):
    """Holds the lock of a run from before its settings are read until Snakemake has ended.

    Attributes:
        folder: the run whose settings this command writes; None if it only names a configuration.
        only_plans: whether the command changes no result.
    """

    def __init__(self, given: Namespace) -> None:
        super().__init__()
        self.folder: RunFolder | None = None
        self._keeps_settings = False
        self._locks = {"--nolock", "--unlock"}.isdisjoint(given.rest)
        is_dry = any(map(DRY_RUN.fullmatch, given.rest))
        self.only_plans = is_dry or given.command in PLANNING or "--unlock" in given.rest

    def open(self, folder: RunFolder) -> RunFolder:
        """Enter a run, and lock it if jobs may follow. Raises VidmemError if another start works in it."""
        if self.folder is None:
            self.folder = self.enter_context(folder)
            self.callback(self._undo_unused_settings, folder)
            folder.needs_lock = self._locks
            share_guesses(folder.root)
            if not self.only_plans:
                folder.lock()
        return self.folder

    def keep_settings(self) -> None:
        """Let the new settings hold, even if they have needed no job."""
        self._keeps_settings = True

    def _undo_unused_settings(self, folder: RunFolder) -> None:
        """The settings of a run stay those of its results. A run without results takes any, also from a dry run."""
        from .._inputs.setup.folder_audit import has_results

        if not self._keeps_settings and has_results(folder.root):
            folder.undo_settings()

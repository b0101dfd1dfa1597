"""The locks of a run: no other start makes files of the same results/<run>, or the same weights or reference models.

Snakemake's own lock is not enough, because any run that ends in the same folder removes it.

Special cases:
    * The lock is the file `results/<run>.lock`. Other audits, dry runs, `preflight` and `estimate` can run at the same time.
      `--nolock` turns locking off.
    * A dead process releases its lock. A start on another node may take 30 seconds to see that.
    * After SIGTERM or a closed terminal, `vidmem` ends its jobs, and exits with 128 plus the number of the signal. Plain
      `snakemake` waits for its running jobs after SIGTERM.
"""

from __future__ import annotations

import atexit
import contextlib
import os

from ..._base.machine.file_locks import hold_locks, remove_lock
from ..._run.door import LOCKED, lock_of
from ..run.context import Run
from ..snakemake_internals.directives import refusing


class Locks:
    """The places that only one run at a time may write, and which of them this process holds."""

    def __init__(self, run: Run) -> None:
        self._run = run
        training = run.config["train"]
        self._places = (
            run.audit.root,
            *map(run.weights_of, run.audit.all_weights),
            *(f"{training['output']}/{kind}" for kind in training["models"]),
        )
        self._held: set[str] = set()

    def place_of(self, path: str) -> str:
        """The place that a file belongs to; '' for a file of another workflow."""
        return next((place for place in self._places if f"{path}/".startswith(f"{place}/")), "")

    def take(self) -> contextlib.ExitStack:
        """Lock the places that the run will write, unless it or its command has. A preflight makes no file, and locks none.

        Returns:
            A context whose end releases the locks. Otherwise they are held until the process ends.
        """
        locks = contextlib.ExitStack()
        places = {self.place_of(path) for job in self._run.plan.due() for path in job.output} - {""} - self._held
        places = {place for place in places if os.path.realpath(lock_of(place)) != os.environ.get(LOCKED)}
        if places and self._run.invocation.locks:
            with refusing("Directory cannot be locked: another run works in it."):
                locks.enter_context(hold_locks({lock_of(place): self._hint_of(place) for place in sorted(places)}))
            self._held.update(places)
            locks.callback(self._held.difference_update, places)
            atexit.register(locks.close)
        return locks

    def has_other_start(self) -> bool:
        """Whether another start may be working in the run's folder, as an audit may beside `estimate`."""
        root = self._run.audit.root
        is_ours = root in self._held or os.path.realpath(lock_of(root)) == os.environ.get(LOCKED)
        return not is_ours and lock_of(root).exists()

    def remove(self) -> None:
        """Remove the lock files of this run's places, whoever holds them."""
        for place in self._places:
            remove_lock(lock_of(place))

    def _hint_of(self, place: str) -> str:
        """What to do if another run holds the lock of a place."""
        then = "wait for it, or end it" if place == self._run.audit.root else f"start again when {place} is there"
        return f"{then}; if that process is gone: {self._run.command()} --unlock"

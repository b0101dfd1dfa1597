"""A killed run goes on without --unlock, because vidmem's locks take the place of Snakemake's lock for vidmem's files.

Snakemake's lock outlives a killed run. It is kept for the files of other workflows, which may use this one as a module.
The option --nolock would leave those unprotected, and no hook tells of --unlock.
Without this patch a run holds both kinds of lock; see _workflow/hooks/locks.py.
"""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ..patching import patch


@patch(
    uses={
        "snakemake.persistence:PersistenceBase": [
            "all_inputfiles(self)",
            "all_outputfiles(self)",
            "cleanup_locks(self)",
            "lock(self)",
        ],
    },
    without="After a killed run, Snakemake asks for --unlock.",
)
def replace_folder_lock(
    workflow: Any,
    is_ours: Callable[[str], object],
    take_locks: Callable[[], contextlib.AbstractContextManager],
    remove_locks: Callable[[], None],
) -> None:
    """Let Snakemake take and remove vidmem's locks with its own.

    Args:
        is_ours: true for a path that vidmem's locks protect.
        take_locks: takes these locks, and returns a context whose end releases them.
        remove_locks: what --unlock does to them.
    """
    records = workflow.persistence
    lock_folder = records.lock
    unlock_folder = records.cleanup_locks

    def cleanup_locks() -> None:
        unlock_folder()
        remove_locks()

    @contextlib.contextmanager
    def lock() -> Iterator[None]:
        with take_locks(), lock_folder():
            yield

    def files_of_others(all_files: Callable[[], Iterable[str]]) -> list[str]:
        return [path for path in all_files() if not is_ours(path)]

    records.cleanup_locks = cleanup_locks
    if "lock" not in vars(records):  # in a dry run and with --nolock, Snakemake has replaced the method itself
        records.lock = lock
        records.all_inputfiles = functools.partial(files_of_others, records.all_inputfiles)
        records.all_outputfiles = functools.partial(files_of_others, records.all_outputfiles)

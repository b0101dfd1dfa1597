"""The lock of a run: no other start makes files of the same results/<run>, or the same weights or reference models.

Snakemake's own lock is not enough, because any run that ends in the same folder removes it.
"""

import atexit
import contextlib

from vidmem._base.machine.file_locks import hold_locks

PLACES = (
    audit.root,
    *map(weights_of, audit.all_weights),
    *(f"{config['train']['output']}/{kind}" for kind in config["train"]["models"]),
)
_locked_places = set()


def place_of(path):
    """The place of a file that one run at a time may write; '' for a file of another workflow."""
    return next((place for place in PLACES if f"{path}/".startswith(f"{place}/")), "")


def lock_of(place):
    """Path of a lock file. It lies beside the place, so that a copy of results has none."""
    return Path(f"{place}.lock")


def hint_of(place):
    """What to do if another run holds the lock of a place."""
    then = "wait for it, or end it" if place == audit.root else f"start again when {place} is there"
    return f"{then}; if that process is gone: {called_as()} --unlock"


def take_locks():
    """Lock the places that the run will write, unless it has done so. A preflight, which makes no file, locks none.

    Returns:
        A context whose end releases the locks. Otherwise they are held until the process ends.
    """
    locks = contextlib.ExitStack()
    places = {place_of(path) for job in plan.due() for path in job.output} - {""} - _locked_places
    if places and invocation.locks:
        try:
            locks.enter_context(hold_locks({lock_of(place): hint_of(place) for place in sorted(places)}))
        except VidmemError as error:
            raise WorkflowError(f"Directory cannot be locked: another run works in it.\n{error}") from None
        _locked_places.update(places)
        locks.callback(_locked_places.difference_update, places)
        atexit.register(locks.close)
    return locks


def remove_locks():
    """Remove the lock files of this run's places, whoever holds them."""
    for place in PLACES:
        lock_of(place).unlink(missing_ok=True)

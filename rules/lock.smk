"""The lock of a run: no other start makes files of the same results/<run>, or the same weights or reference models.

Snakemake's own lock is that of the folder. Any run that ends removes it, and a killed one leaves it. So it is kept for files of
other workflows only, which may use this one as a module.
"""

import contextlib
import functools

from vidmem._base.machine.file_locks import hold_locks

PLACES = (
    audit.root,
    *map(weights_of, audit.all_weights),
    *(f"{config['train']['output']}/{kind}" for kind in config["train"]["models"]),
)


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


def lock_runs(records):
    """Let Snakemake's records lock the places that the run will write, and unlock them. Dry runs and --nolock lock nothing."""
    unlock = records.cleanup_locks

    def cleanup_locks():
        unlock()
        for place in PLACES:
            lock_of(place).unlink(missing_ok=True)

    records.cleanup_locks = cleanup_locks
    if "lock" not in vars(records):
        made = records.all_outputfiles
        records.lock = functools.partial(lock_places, records.lock, made)
        for listed in ("all_inputfiles", "all_outputfiles"):
            setattr(records, listed, functools.partial(files_of_others, getattr(records, listed)))


def files_of_others(listed):
    """Files that belong to another workflow, of those that Snakemake would lock."""
    return [path for path in listed() if not place_of(path)]


@contextlib.contextmanager
def lock_places(lock_others, made):
    """Hold the locks of the places of the files that will be made. A run that makes no file, such as a preflight, holds none."""
    places = sorted({place_of(path) for path in made()} - {""})
    with contextlib.ExitStack() as locks:
        try:
            locks.enter_context(hold_locks({lock_of(place): hint_of(place) for place in places}))
        except VidmemError as error:
            raise WorkflowError(f"Directory cannot be locked: another run works in it.\n{error}") from None
        locks.enter_context(lock_others())
        yield

"""Files that another run has already made for the same job, such as the descriptors of one training folder."""

from __future__ import annotations

import filecmp
import shutil
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

from ..errors import VidmemError
from . import store
from .checksums import recipe_of
from .logs import LOGGER


def take_from_other_run(outputs: Sequence[str], rows: str, computed_by: str, inputs: Sequence[str] = ()) -> bool:
    """Copy the outputs of the running job from a run that made them with the same parameters. Return whether there was one.

    Args:
        outputs: paths results/<run>/data/<set>/<file>.
        rows: the one of them with the column computed_by.
        computed_by: the network or estimator that it must state.
        inputs: files beside the outputs that must be equal in both runs.
    """
    folder = Path(rows).parent
    if (folder.parents[1] / "content.txt").exists():  # a job that runs again is to correct something
        return False
    for other in sorted(set(folder.parents[2].glob(f"*/data/{folder.name}")) - {folder}):
        theirs = {path: other / Path(path).name for path in (*outputs, *inputs)}
        with suppress(OSError, VidmemError):  # that run is unfinished or damaged, or is being made again
            same = all(recipe_of(theirs[path]) == store._JOB["recipe"] for path in outputs)
            same = same and all(filecmp.cmp(path, theirs[path], shallow=False) for path in inputs)
            if same and set(store.load_table(theirs[rows], ["computed_by"])["computed_by"]) <= {computed_by}:
                for path in outputs:
                    (store.load_array if path.endswith(".npy") else store.load_table)(theirs[path])
                    with open(theirs[path], "rb") as file:
                        store.write_atomic(path, partial(shutil.copyfileobj, file))
                LOGGER.info("taken from %s", other)
                return True
    return False

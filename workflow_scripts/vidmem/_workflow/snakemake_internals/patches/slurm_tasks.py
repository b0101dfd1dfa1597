"""Each task of a job array runs as the process of its own job.

The executor starts every task with the command of the array's first job, and passes the commands of the other jobs
in an option. In snakemake-executor-plugin-slurm 2.8.0 such a task runs its own job and then waits for the outputs of the
*first* job. If the first job takes longer, the task fails and deletes its own outputs
(snakemake/snakemake-executor-plugin-slurm#447). So a task replaces its process by its own job's before it reads the workflow.
"""

from __future__ import annotations

import base64
import json
import os
import sys
import zlib
from collections.abc import Mapping, Sequence
from typing import Any

from ....errors import VidmemError
from ..patching import patch
from ..versions import SLURM_PLUGIN

OPTION = "--slurm-jobstep-array-execs"


@patch(uses={}, without="Job arrays cannot be used.", package=SLURM_PLUGIN)
def become_own_job(workflow: Any) -> None:
    """In a task of a job array, replace this process by that of the task's own job.

    Raises:
        VidmemError: see own_command.
    """
    if command := own_command(sys.argv, os.environ):
        os.execvp("sh", ["sh", "-c", command])  # noqa: S606, S607 (the executor wrote this command for a shell)


def own_command(arguments: Sequence[str], environment: Mapping[str, str]) -> str | None:
    """Shell command of the job that this process was started for, if it differs from the process's own arguments.

    Args:
        arguments: sys.argv of Snakemake.
        environment: environment of the process; Slurm sets the numbers of this task and of the array's first task in it.

    Returns:
        The command; None outside an array, and for the first task of an array.

    Raises:
        VidmemError: the array has no command for this task, or the commands have another form.
    """
    task = environment.get("SLURM_ARRAY_TASK_ID")
    given = _value(arguments)
    if given is None or task is None or task == environment.get("SLURM_ARRAY_TASK_MIN"):
        return None
    try:
        return zlib.decompress(bytes.fromhex(json.loads(base64.b64decode(given.strip("'\"")))[task])).decode()
    except (ValueError, KeyError, TypeError, zlib.error) as error:
        hint = "another version of snakemake-executor-plugin-slurm? docs/reference/patches.md says which one is meant"
        got = f"{type(error).__name__}: {error}"
        raise VidmemError(f"the command of task {task} in {OPTION}", got, "job array", hint) from error


def _value(arguments: Sequence[str]) -> str | None:
    """Value of OPTION among the arguments, given as the next argument or behind an equals sign; None without the option."""
    for place, argument in enumerate(arguments):
        name, equals, value = argument.partition("=")
        if name == OPTION:
            return value if equals else next(iter(arguments[place + 1 :]), "")
    return None

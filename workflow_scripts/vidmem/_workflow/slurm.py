"""Jobs on Slurm: which job a task of an array is for, and whether the controller still answers.

**Arrays.** The executor starts every task with the command of the array's first job, and passes the commands of the other jobs
in an option. In snakemake-executor-plugin-slurm 2.8.0 such a task runs its own job and then waits for the outputs of the
*first* job. If the first job takes longer, the task fails and deletes its own outputs
(snakemake/snakemake-executor-plugin-slurm#447). So a task replaces its process by its own job's before it reads the workflow.

**Parts of arrays.** The executor forgets the jobs of a rule that it is handed while more of them are ready, and the run waits
for ever. That happens with any limit: on jobs a second, on jobs at once, on GPUs. So each part becomes an array of its own.
A large part becomes several arrays, each numbered from 1. The executor alone would number the next array on, past Slurm's
largest index. It would also lose the commands of an array if they are longer than one argument of a program may be.

**Controller.** The executor waits for ever for a controller that does not answer, and for a job that Slurm holds. A watching
thread ends the run in the first case and names the job in the second.
"""

from __future__ import annotations

import base64
import json
import re
import subprocess
import sys
import time
import zlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from itertools import groupby
from operator import attrgetter
from typing import Any

from ..errors import VidmemError

OPTION = "--slurm-jobstep-array-execs"
PING = ("scontrol", "ping")
LONGEST = 120_000
"""Bytes for the commands of an array. Linux allows an argument 131,071, of which the options of sbatch need some."""
HELD = ("squeue", "--me", "--noheader", "--states=PENDING", "--format=%i|%r|%k")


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
        hint = "another version of snakemake-executor-plugin-slurm? docs/reference/cluster.md says which one is meant"
        got = f"{type(error).__name__}: {error}"
        raise VidmemError(f"the command of task {task} in {OPTION}", got, "job array", hint) from error


def _value(arguments: Sequence[str]) -> str | None:
    """Value of OPTION among the arguments, given as the next argument or behind an equals sign; None without the option."""
    for place, argument in enumerate(arguments):
        name, equals, value = argument.partition("=")
        if name == OPTION:
            return value if equals else next(iter(arguments[place + 1 :]), "")
    return None


def submit_parts() -> None:
    """Let the executor, if it is loaded, submit all jobs that it is handed, however many of their rule there are or will be."""
    if executor := sys.modules.get("snakemake_executor_plugin_slurm"):
        submit = executor.Executor.run_jobs

        def submit_arrays(self: Any, jobs: Sequence[Any]) -> None:
            for array in arrays_of(self, jobs):
                submit(self, array)

        executor.Executor.run_jobs = submit_arrays
        vars(executor)["pending_jobs_for_rule"] = lambda dag, rule: 0
        if own := vars(executor).get("set_gres_string"):
            vars(executor)["set_gres_string"] = partial(with_hyphens, own)


def with_hyphens(gres_of: Callable[[Any], str], job: Any) -> str:
    """The executor's options for the GPUs of a job. It refuses a model such as a100-80gb, which Slurm takes."""
    model = job.resources.get("gpu_model")
    if not model or not re.fullmatch(r"[\w.][\w.-]*", str(model), re.ASCII) or job.resources.get("gres"):
        return gres_of(job)
    return f" --gpus={model}:{job.resources.get('gpu', 1)}"


def arrays_of(executor: Any, jobs: Sequence[Any]) -> Iterator[list[Any]]:
    """Divide jobs of Snakemake into arrays: each has one rule, and at most as many tasks as the executor can submit at once.

    An array gets the memory and time of its first job. So a job that is tried again, with more of both, is in another one.
    """
    kind = attrgetter("name", "attempt")
    for _, same in groupby(sorted(jobs, key=kind), kind):
        ready = list(same)
        size = min(executor.max_array_size, tasks_that_fit([executor.format_job_exec(job).encode() for job in ready]))
        yield from (ready[start : start + size] for start in range(0, len(ready), size))


def tasks_that_fit(commands: Sequence[bytes]) -> int:
    """Number of tasks, at least 1, whose commands fit into one argument of a program, in the form that the executor gives them.

    That is the command of the first task, then Base64 of a dictionary: number of the task -> compressed command in hexadecimal.
    """
    entry = max(2 * len(zlib.compress(command, level=9)) for command in commands) + len('"1000": "", ')
    return max(1, (LONGEST - max(map(len, commands))) * 3 // 4 // entry)


def ping_controller(timeout_s: float = 60) -> str:
    """Ask the Slurm controller, or its backup, for an answer: '' if it answers, else what was answered instead."""
    try:
        result = subprocess.run(PING, capture_output=True, text=True, errors="replace", timeout=timeout_s)
    except subprocess.TimeoutExpired:
        return f"nothing for {timeout_s:g} s"
    except OSError as error:
        return str(error)
    heard = (result.stdout + result.stderr).strip()
    return "" if " is UP" in heard else heard.splitlines()[0] if heard else "nothing"


def held_jobs(timeout_s: float = 60) -> dict[str, str]:
    """Messages about the user's workflow jobs that Slurm holds and will not start by itself: number of the job -> message.

    The waiting tasks of an array count as one job with a number such as `8_[2-5]`, which scontrol understands.
    """
    try:
        heard = subprocess.run(HELD, capture_output=True, text=True, errors="replace", timeout=timeout_s).stdout
    except (subprocess.TimeoutExpired, OSError):
        return {}  # ping_controller asks whether the controller answers
    jobs = [line.split("|", 2) for line in heard.splitlines() if line.count("|") >= 2]
    return {
        number: f"Job {number} ({what}) waits, and Slurm will not start it by itself: {reason}. "
        f"Hint: scontrol show job '{number}'; then scontrol release '{number}', or scancel '{number}' to have it tried again; "
        "a drained node is for the administrator"
        for number, reason, what in jobs
        if "held" in reason.lower() and what.startswith("rule_")
    }


def watch_controller(
    give_up: Callable[[VidmemError], None], warn: Callable[[str], None], patience_s: float, every_s: float = 10
) -> None:
    """Ask the controller at intervals; return after it has not answered for too long.

    Args:
        give_up: called once, with the reason, when the controller has not answered for too long.
        warn: called once for every job, or array of jobs, that Slurm holds.
        patience_s: longest silence, in seconds; a restart or a move to the backup takes a minute or two.
        every_s: seconds between two questions.
    """
    answered = time.monotonic()
    told: set[str] = set()
    while True:
        time.sleep(every_s)
        heard = ping_controller()
        away = time.monotonic() - answered
        if not heard:
            held = {number.partition("_")[0]: words for number, words in held_jobs().items()}
            for number in held.keys() - told:
                warn(held[number])
            told = set(held)
            answered = time.monotonic()  # squeue may have taken a minute
        elif away >= patience_s:
            hint = "when it is back, cancel what still runs (squeue --me, scancel), then give the same command again"
            give_up(VidmemError("an answer of the Slurm controller", f"{heard!r} for {away:.0f} s", " ".join(PING), hint))
            return


_REPLACED = {
    "read_videos": "read_features", "read_samples": "read_generated", "flow_videos": "compute_flow",
    "search_videos": "search_content", "search_negatives": "search_content", "verify_matches": "search_content",
    "read_training_frames": "read_corpus", "search_duplicates": "search_content",
}  # fmt: skip
"""Rule that releases did not have -> the rule that it replaces or follows."""


def with_whole_videos(arrays: str | None) -> str | None:
    """The rules that are submitted as job arrays, with those of whole videos. Profiles of releases do not name them.

    >>> with_whole_videos("fill_index, compute_flow"), with_whole_videos(None)
    ('fill_index,compute_flow,flow_videos', None)
    """
    named = (arrays or "").replace(" ", "").split(",")
    return arrays and ",".join([*named, *(rule for rule, replaced in _REPLACED.items() if replaced in named)])

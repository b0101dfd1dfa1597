"""Requests to the Slurm controller: whether it still answers, which jobs it holds, and to cancel those of a run.

The executor waits for ever for a controller that does not answer, and for a job that Slurm holds. A watching
thread ends the run in the first case and names the job in the second.

Special cases:
    * After a job has used up its retries, the run ends once all jobs that were ready have finished. Ctrl-C ends it sooner. A
      job that Slurm requeues uses no retry.
    * A job array holds at most about forty tasks, so more shards give several arrays. Arrays need a tested version of the Slurm
      plugin.
    * `--jobs` and `--resources gpu=N` split a rule's shards into arrays that run one after another. For many small jobs, limit
      the running tasks with a QOS instead.
    * `VIDMEM_CONTROLLER_PATIENCE_S` sets how many seconds the run waits for a controller that does not answer. Ending the run
      can then take a quarter of an hour.
    * If a restarted controller drains a node with "Duplicate jobid", run `scontrol update NodeName=... State=RESUME`.
    * All jobs of a run are named after its "SLURM run ID", so `squeue --name ID` lists them. If `scancel` fails after Ctrl-C,
      the run prints the command to repeat.
    * Slurm's logs of finished jobs are deleted at once, and the others after ten days. Snakemake's own log is in
      `.snakemake/log/`.
"""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Callable, Sequence

from ..errors import VidmemError

CANCEL = "scancel"
PING = ("scontrol", "ping")
HELD = ("squeue", "--me", "--noheader", "--states=PENDING", "--format=%i|%r|%k")


def ask_slurm(command: Sequence[str], timeout_s: float = 60, expected: str = "an answer of Slurm", hint: str = "") -> str:
    """What a command of Slurm prints. Raises VidmemError, with `expected` and `hint`, if it fails or takes too long."""
    # A user's defaults, such as SQUEUE_PARTITION, would hide jobs. Without SLURM_BITSTR_LEN, long ranges of tasks are cut off.
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("SQUEUE_", "SCANCEL_"))}
    environment["SLURM_BITSTR_LEN"] = "0"
    try:
        return subprocess.run(
            command, env=environment, capture_output=True, text=True, errors="replace", timeout=timeout_s, check=True
        ).stdout
    except (subprocess.SubprocessError, OSError) as error:
        heard = error.stderr.strip() if isinstance(error, subprocess.CalledProcessError) else ""
        raise VidmemError(expected, heard or str(error), command[0], hint) from error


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
        heard = ask_slurm(HELD, timeout_s)
    except VidmemError:
        return {}  # ping_controller asks whether the controller answers
    jobs = [line.split("|", 2) for line in heard.splitlines() if line.count("|") >= 2]
    return {
        number: f"Job {number} ({what}) waits, and Slurm will not start it by itself: {reason}. "
        f"Hint: scontrol show job '{number}'; then scontrol release '{number}', or scancel '{number}' to have it tried again; "
        "a drained node is for the administrator"
        for number, reason, what in jobs
        if "held" in reason.lower() and what.startswith("rule_")
    }


def cancel_jobs_named(name: str, all_clusters: bool = False, timeout_s: float = 60) -> None:
    """Cancel the waiting and running jobs that have a name.

    Raises:
        VidmemError: Slurm refuses, or does not answer in time.
    """
    command = [CANCEL, f"--name={name}"]
    if all_clusters:
        command.append("--clusters=all")
    ask_slurm(command, timeout_s, "that Slurm cancels the jobs of this run", f"before you start again, run {' '.join(command)}")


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

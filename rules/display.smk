"""The short display of a run, in place of Snakemake's lines."""

import functools
import json
import math
import os
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from pathlib import Path

from vidmem._base.machine.system import WINDOWS, as_typed
from vidmem._workflow.snakemake_internals.patches.progress_display import show_progress

displays = []  # the display of this run, if it has one
FEW = 20  # so many jobs are done before an estimate of them would help anybody


def show_run():
    """Show the run in place of Snakemake's lines. `--quiet host` on the command line brings these back."""
    patches.apply(show_progress, _make_display)


def _make_display(before, files):
    """The display of this run. `before` is the handler that writes Snakemake's lines, and `files` has the file of each rule."""
    from vidmem._workflow.progress.activities import activity
    from vidmem._workflow.progress.run_display import IGNORE_INTERRUPT, RunDisplay, screen_on
    from vidmem._workflow.progress.run_times import RunTimes

    stages = {name: file.stem for name, file in files.items() if file.suffix == ".smk"}
    counts = [Counter(job.rule_name for job in jobs if job.rule_name in stages) for jobs in (plan.jobs(), plan.due())]
    lanes = invocation.cores or invocation.nodes or 1
    times = RunTimes(counts[1], lanes, time.monotonic())
    if counts[1].total() > FEW:
        threading.Thread(target=estimate_times, args=(times, *counts), daemon=True).start()
    has_videos = any(corpus["frames"] > 1 for corpus in config["corpora"].values())
    words = functools.partial(activity, has_videos=has_videos) if os.environ.get(BRIEF) else None
    display = RunDisplay(before, times, stages, screen_on(before.stream), activity_of=words)
    if invocation.targets in ({"preflight"}, {"gate"}):
        display.held = []  # the page says why it fails
    displays.append(display)
    if threading.current_thread() is threading.main_thread():
        if invocation.is_local and not WINDOWS:
            shell.prefix(IGNORE_INTERRUPT)
        signal.signal(signal.SIGINT, functools.partial(display.interrupt, local=invocation.is_local))
    return display


def estimate_times(times, jobs, to_do):
    """Estimate the seconds of the jobs of each rule, in a process of its own. Without an answer no time is promised."""
    command = [sys.executable, "-m", "vidmem._workflow.progress.run_estimate"]
    asked = {"config": config, "jobs": jobs, "to_do": to_do}
    environment = os.environ | {"PYTHONPATH": str(SCRIPTS)}
    found = subprocess.run(command, input=json.dumps(asked), capture_output=True, text=True, env=environment)
    if found.returncode == 0:
        told = json.loads(found.stdout).items()
        times.seconds = {rule: math.inf if seconds is None else seconds for rule, seconds in told}


def end_display():
    """End the display of the run. Return what to tell a user who stopped it; '' for another end."""
    for display in displays:
        display.close()
        if display.held and display.failed - invocation.targets:  # a job that the page waits for
            print("\n".join(display.held))
    if not any(display.interrupted for display in displays):
        return ""
    again = "." if BRIEF in os.environ else ": " + as_typed(["snakemake", *sys.argv[1:]])
    return f"\nStopped. What was finished is kept, and long jobs go on where they were. Go on with the same command{again}"


def warn_of_cache():
    """Say once that the feature cache stopped in some jobs. They may run on other nodes, so only their logs tell."""
    from vidmem._base.logs import cache_warning

    ran = (job for job in plan.jobs() if plan.has_run(job))
    if warning := cache_warning(log for job in ran for log in job.log):
        print(warning, file=sys.stderr)

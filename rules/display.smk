"""The short display of a run, in place of Snakemake's lines."""

import functools
import os
import signal
import sys
import threading
import time
from collections import Counter
from pathlib import Path

from vidmem._base.machine.signals import ending_signals
from vidmem._base.machine.system import WINDOWS, as_typed
from vidmem._config.first_pass import has_first_pass
from vidmem._workflow.progress.estimate_request import ask_for_seconds
from vidmem._workflow.progress.gathered_logs import gather
from vidmem._workflow.snakemake_internals.patches.progress_display import show_progress

displays = []  # the display of this run, if it has one
_estimates = []  # the thread that estimates its time, if it needs one
_interrupted = threading.Event()  # a run on a cluster has no display that would know it
FEW = 20  # so many jobs are done before an estimate of them would help anybody


def show_run():
    """Show the run in place of Snakemake's lines. `--quiet host` on the command line brings these back."""
    patches.apply(show_progress, _make_display)


def interrupt_once():
    """Under the command `vidmem`, let no further signal stop the cleanup after the first.

    The command passes on each signal as an interrupt, and cannot know whether the terminal has sent it here, too.
    """
    interrupt = signal.getsignal(signal.SIGINT)
    if BRIEF not in os.environ or not callable(interrupt) or threading.current_thread() is not threading.main_thread():
        return

    def handle(number, frame):
        for further in ending_signals():
            signal.signal(further, lambda *_: None)  # new processes would inherit SIG_IGN
        _interrupted.set()
        interrupt(number, frame)

    for number in ending_signals():
        signal.signal(number, handle)


def _make_display(before, files):
    """The display of this run. `before` is the handler that writes Snakemake's lines, and `files` has the file of each rule."""
    from vidmem._workflow.progress.activities import activity
    from vidmem._workflow.progress.run_display import IGNORE_INTERRUPT, RunDisplay, screen_on
    from vidmem._workflow.progress.run_times import RunTimes

    stages = {name: file.stem for name, file in files.items() if file.suffix == ".smk"}
    counts = [Counter(job.rule_name for job in jobs if job.rule_name in stages) for jobs in (plan.jobs(), plan.due())]
    lanes = invocation.cores or invocation.nodes or 1
    times = RunTimes(counts[1], lanes, time.monotonic())
    if counts[1].total() > FEW or (has_first_pass(config) and counts[1]["read_videos"]):
        _estimates.append(threading.Thread(target=estimate_times, args=(times, *counts), daemon=True))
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


def start_estimate():
    """Begin to estimate how long the run will take, once it is known whether it has workers."""
    for thread in _estimates:
        thread.start()


def estimate_times(times, jobs, to_do):
    """Estimate the seconds of the jobs of each rule. Without an answer no time is promised."""
    question = {"config": config, "jobs": jobs, "to_do": to_do}
    times.seconds = ask_for_seconds(question, SCRIPTS, *started_workers)


def end_display():
    """End the display of the run. Return what to tell a user who stopped it; '' for another end."""
    for display in displays:
        display.close()
        if display.held and display.failed - invocation.targets:  # a job that the page waits for
            print("\n".join(display.held))
    if not _interrupted.is_set() and not any(display.interrupted for display in displays):
        return ""
    again = "." if BRIEF in os.environ else ": " + as_typed(["snakemake", *sys.argv[1:]])
    return f"\nStopped. What was finished is kept, and long jobs go on where they were. Go on with the same command{again}"


def gather_logs():
    """After an audit that loads no model, move the logs of its jobs into one file. Most of them have one line or none."""
    ran = [job for job in plan.jobs() if plan.has_run(job)]
    if not audit.loaded and any(job.rule_name == "write_report" for job in ran):
        gather(Path(audit.root, "logs"), [Path(log) for job in ran for log in job.log])


def warn_of_cache():
    """Say once that the feature cache stopped in some jobs. They may run on other nodes, so only their logs tell."""
    from vidmem._base.cache import has_warned
    from vidmem._base.logs import cache_warning

    if has_warned():  # Snakemake uses the cache, too, before the first job
        return
    ran = (job for job in plan.jobs() if plan.has_run(job))
    if warning := cache_warning(log for job in ran for log in job.log):
        print(warning, file=sys.stderr)

"""The short display of a run, in place of Snakemake's lines. `--quiet host` on the command line brings these back."""

from __future__ import annotations

import logging
import os
import signal
import sys
import threading
import time
from collections import Counter
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from types import FrameType
from typing import TYPE_CHECKING

from ..._base.machine.signals import ending_signals
from ..._base.machine.system import WINDOWS, as_typed
from ..._config.first_look import BRIEF
from ..._config.first_pass import has_first_pass
from ..progress.activities import activity
from ..progress.estimate_request import ask_for_seconds
from ..progress.run_times import RunTimes, kind_of
from ..run.context import Run
from ..script_workers import Workers
from ..snakemake_internals.directives import prefix_commands
from ..snakemake_internals.patches.progress_display import show_progress

if TYPE_CHECKING:
    from ..progress.run_display import RunDisplay

_FEW_JOBS = 20
"""So many jobs are done before an estimate of their time would help anybody."""


class Display:
    """The terminal during a run: its progress, its remaining time, and Ctrl-C."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._shown: RunDisplay | None = None
        self._estimate: partial[None] | None = None
        self._interrupted = False  # a run on a cluster has no RunDisplay that would know it

    @property
    def is_shown(self) -> bool:
        """Whether the display has replaced Snakemake's lines."""
        return self._shown is not None

    def show(self) -> None:
        """Take over the terminal and its signals."""
        self._run.patches.apply(show_progress, self._replace_handler)
        self._interrupt_once()

    def start_estimate(self, workers: Workers | None) -> None:
        """Begin to estimate how long the run will take, in one of its workers if it has any."""
        if self._estimate:
            threading.Thread(target=self._estimate, args=(workers,), daemon=True).start()

    def close(self) -> None:
        """Give the terminal back, and print the errors that were held for a page which will not come."""
        if shown := self._shown:
            shown.close()
            if shown.held and shown.failed - self._run.invocation.targets:
                print("\n".join(shown.held))

    def message_if_stopped(self) -> str:
        """What to tell a user who stopped the run; '' after another end."""
        if not self._interrupted and not (self._shown and self._shown.interrupted):
            return ""
        again = "." if BRIEF in os.environ else ": " + as_typed(["snakemake", *sys.argv[1:]])
        return f"\nStopped. What was finished is kept, and long jobs resume next time. Go on with the same command{again}"

    def _replace_handler(self, terminal: logging.StreamHandler, files: Mapping[str, Path]) -> RunDisplay:
        """The handler that replaces Snakemake's `terminal`. `files` has the file of each rule."""
        from ..progress.run_display import IGNORE_INTERRUPT, RunDisplay, screen_on

        run = self._run
        invocation = run.invocation
        stages = {name: file.stem for name, file in files.items() if file.suffix == ".smk"}
        jobs = Counter(job.rule_name for job in run.plan.jobs() if job.rule_name in stages)
        due = [job for job in run.plan.due() if job.rule_name in stages]
        to_do = Counter(job.rule_name for job in due)
        kinds = Counter(kind_of(job.rule_name, dict(job.wildcards.items())) for job in due)
        times = RunTimes(kinds, invocation.cores or invocation.nodes or 1, time.monotonic())
        if to_do.total() > _FEW_JOBS or (has_first_pass(run.config) and to_do["read_videos"]):
            self._estimate = partial(_estimate_times, run, times, jobs, to_do)
        has_videos = any(corpus["frames"] > 1 for corpus in run.config["corpora"].values())
        words = partial(activity, has_videos=has_videos) if os.environ.get(BRIEF) else None
        self._shown = RunDisplay(terminal, times, stages, screen_on(terminal.stream), activity_of=words)
        if invocation.targets in ({"preflight"}, {"gate"}):
            self._shown.held = []  # the page says why it fails
        if threading.current_thread() is threading.main_thread():
            if invocation.is_local and not WINDOWS:
                prefix_commands(IGNORE_INTERRUPT)
            signal.signal(signal.SIGINT, partial(self._shown.interrupt, local=invocation.is_local))
        return self._shown

    def _interrupt_once(self) -> None:
        """Under the command `vidmem`, let no further signal stop the cleanup after the first.

        The command passes on each signal as an interrupt, and cannot know whether the terminal has sent it here, too.
        """
        interrupt = signal.getsignal(signal.SIGINT)
        if BRIEF not in os.environ or not callable(interrupt) or threading.current_thread() is not threading.main_thread():
            return

        def handle(number: int, frame: FrameType | None) -> None:
            for further in ending_signals():
                signal.signal(further, lambda *_: None)  # new processes would inherit SIG_IGN
            self._interrupted = True
            interrupt(number, frame)

        for number in ending_signals():
            signal.signal(number, handle)


def _estimate_times(run: Run, times: RunTimes, jobs: Counter[str], to_do: Counter[str], workers: Workers | None) -> None:
    """Estimate the seconds of the jobs of each rule. Without an answer no time is promised."""
    times.seconds = ask_for_seconds({"config": run.config, "jobs": jobs, "to_do": to_do}, run.scripts, workers)

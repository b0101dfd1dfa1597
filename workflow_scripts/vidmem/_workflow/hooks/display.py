"""What a run adds to the terminal through its logger plugin: the answers, and a short display in place of Snakemake's lines.

`--quiet host` on the command line brings these lines back.
"""

from __future__ import annotations

import logging
import os
import signal
import sys
import threading
import time
from collections import Counter
from functools import partial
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
from ..snakemake_internals.terminal import own_terminal, wait_for_terminal
from .answer import answer_after, answer_without_jobs

if TYPE_CHECKING:
    from snakemake_logger_plugin_vidmem import LogHandler

    from ..progress.run_display import RunDisplay

_NOTHING_TO_DO = "Nothing to be done"
"""How Snakemake's message begins. It has no event of its own."""
_FEW_JOBS = 20
"""So many jobs are done before an estimate of their time would help anybody."""


class Display:
    """The terminal during a run: its progress, its remaining time, and Ctrl-C."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._shown: RunDisplay | None = None
        self._estimate: partial[None] | None = None
        self._interrupted = False  # a run on a cluster has no RunDisplay that would know it
        self._rules: dict[int, str] = {}  # the end of a job is told only by its number

    @property
    def is_shown(self) -> bool:
        """Whether the display has replaced Snakemake's lines."""
        return self._shown is not None

    def add_answers(self) -> None:
        """Show an answer as soon as its job has finished, and again if there is nothing to be done. No hook runs then."""
        if terminal := own_terminal():
            terminal.answer_to = self._answer_to

    def show(self) -> None:
        """Take over the terminal and its signals."""
        if (terminal := own_terminal()) and terminal.wants_display:
            terminal.display = self._start_display(terminal)
        self._interrupt_once()

    def start_estimate(self, workers: Workers | None) -> None:
        """Begin to estimate how long the run will take, in one of its workers if it has any."""
        if self._estimate:
            threading.Thread(target=self._estimate, args=(workers,), daemon=True).start()

    def close(self) -> None:
        """Give the terminal back, and print the errors that were held for a page which will not come."""
        wait_for_terminal()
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

    def _answer_to(self, record: logging.LogRecord) -> str:
        event, about = getattr(record, "event", None), vars(record)
        if event == "job_info":
            self._rules[about["jobid"]] = about["rule_name"]
        elif event == "job_finished":
            return answer_after(self._run, self._rules.pop(about["job_id"], ""))
        elif record.getMessage().startswith(_NOTHING_TO_DO):
            return answer_without_jobs(self._run).removeprefix("\n")
        return ""

    def _start_display(self, terminal: LogHandler) -> RunDisplay:
        from ..progress.run_display import IGNORE_INTERRUPT, RunDisplay, screen_on

        run = self._run
        invocation = run.invocation
        stages = {job.rule_name: job.rule_file.stem for job in run.plan.jobs() if job.rule_file.suffix == ".smk"}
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

"""The logger plugin that writes the terminal of a run. The command `vidmem` and the shipped profiles choose it.

Left alone, it writes what Snakemake would. The workflow adds its answers and its display in `_workflow/hooks/display.py`.
It imports nothing of vidmem, because Snakemake loads it before the rules choose their copy of the library.
"""

from __future__ import annotations

import argparse
import errno
import logging
import os
import re
import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from functools import cache

from snakemake_interface_logger_plugins.base import LogHandlerBase
from snakemake_interface_logger_plugins.common import LogEvent
from snakemake_interface_logger_plugins.registry import LoggerPluginRegistry

NAME = "vidmem"
"""The value of --logger, and the name of the handler in Python's logging."""
BRIEF = "VIDMEM_BRIEF"
"""Variable with which the command `vidmem` asks for progress and the answer only."""
_ROUTINE = (
    "Assuming unrestricted",
    "Building DAG",
    "Using shell",
    "Provided ",
    "Rules claiming more threads",
    "Conda environments: ignored",
    "Job stats:",
    "Complete log(s)",
    "Elapsed time",
)
"""How the lines begin that Snakemake prints in every run. If the words of a line change, it is shown."""
_FRAME = re.compile(r'\AWorkflowError[^\n]*:\n(.*?)(\n  File "[^\n]*)+\s*\Z', re.DOTALL)
"""An error of ours, between the lines in which Snakemake says where it was raised. Its own errors name no such place."""
_ARRAY_COMMANDS = re.compile(r" --wrap=.*--slurm-jobstep-array-execs=.*")
"""The end of a call of sbatch that Slurm has refused. It may fill 100 kB, and the log file keeps it."""
_NO_ROOM = re.compile(rf"\[Errno (?:{errno.ENOSPC}|{errno.EDQUOT})\] (?P<words>[^)\n]*)|non-zero exit status 228\b")
"""A full disk, as Snakemake meets it, or as a job reports it (NO_ROOM_STATUS). A record has no field for either."""
_RED, _GREEN, _YELLOW = 31, 32, 33


class LogHandler(LogHandlerBase):
    """Takes Snakemake's records in a thread of its own. Snakemake gives it the usual filter and format.

    Attributes:
        answer_to: takes each record, and gives what to say after it; '' for nothing.
        display: if there is one, it gets the records in place of the stream, also those that --quiet hides.
    """

    writes_to_stream = True
    writes_to_file = has_filter = has_formatter = needs_rulegraph = False

    def __post_init__(self) -> None:
        self.name = NAME
        self.stream = sys.stdout if self.common_settings.stdout else sys.stderr
        self.answer_to: Callable[[logging.LogRecord], str] = lambda record: ""
        self.display: logging.Handler | None = None
        self._is_brief = bool(os.environ.get(BRIEF))
        has_colours = self.stream.isatty() and os.environ.get("TERM") != "dumb" and sys.platform != "win32"
        self._is_coloured = has_colours and not self.common_settings.nocolor
        self._last_event: LogEvent | None = None
        self._is_disk_full = False
        logging.raiseExceptions = False  # else each line that Snakemake's log file has no room for gives a traceback

    @property
    def wants_display(self) -> bool:
        """Whether --quiet hides the rules, but not the progress."""
        quiet = {asked.name.lower() for asked in self.common_settings.quiet or ()}
        return "rules" in quiet and not quiet & {"progress", "all"}

    def handle(self, record: logging.LogRecord) -> bool:
        """Show a record, and the answer to it. An exception would end the thread, and with it all output."""
        try:
            self._show(record)
            if answer := self.answer_to(record):
                self._show(logging.LogRecord(NAME, logging.INFO, "", 0, answer, None, None))
        except BrokenPipeError:
            pass  # a reader such as `head` has seen enough
        except Exception:
            with suppress(OSError):
                traceback.print_exc()
        return True

    def format(self, record: logging.LogRecord) -> str:
        """The text of a record. A full disk is said once: the errors and warnings that follow from it give ''."""
        if record.levelno >= logging.WARNING and self._is_disk_full:
            return ""
        if record.levelno >= logging.ERROR and (full := _NO_ROOM.search(record.msg)):
            self._is_disk_full = True
            return (
                f"{full['words']}. Make room, then run again: it goes on from the files that are whole."
                if full["words"]
                else ""
            )
        return super().format(record)

    def emit(self, record: logging.LogRecord) -> None:
        """Write a record as Snakemake does, with an empty line before a series of jobs."""
        event = getattr(record, "event", None)
        gap = "\n" if event == LogEvent.JOB_INFO != self._last_event else ""
        self._last_event = event
        text = self.format(record)
        if text in ("", "None"):  # the queue has turned a missing message into a word
            return
        if self._is_coloured:
            is_progress = event in (LogEvent.JOB_INFO, LogEvent.JOB_FINISHED, LogEvent.PROGRESS)
            colour = _RED if record.levelno >= logging.ERROR else _GREEN if is_progress else _YELLOW
            text = f"\033[{colour}m{text}\033[0m"
        self.stream.write(f"{gap}{text}\n")
        self.stream.flush()

    def _show(self, record: logging.LogRecord) -> None:
        record.msg = _ARRAY_COMMANDS.sub(" ...", record.msg)
        if self._is_brief:
            record.msg = _FRAME.sub(r"\1", record.msg)
            if record.msg.startswith(_ROUTINE):
                return
        if self.display:
            self.display.handle(record)
        else:
            super().handle(record)


@cache
def register() -> list[str] | None:
    """Make this plugin known to a Snakemake that has looked for plugins already, as it has when it reads a profile.

    Returns:
        The value of `logger` in the profile; None if this version of Snakemake would refuse the name.
    """
    from snakemake.cli import get_argument_parser

    registry = LoggerPluginRegistry()
    if registry.is_installed(NAME):
        return [NAME]
    parser = get_argument_parser()  # like the one that reads the profile, it is older than the plugin
    parser.exit_on_error = False
    registry.register_plugin(__name__, sys.modules[__name__])
    try:
        return parser.parse_args(["--logger", NAME]).logger
    except argparse.ArgumentError:
        return None

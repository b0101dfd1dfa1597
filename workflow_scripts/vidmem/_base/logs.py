"""Logging of jobs: their messages, their failures, and how far they are."""

from __future__ import annotations

import logging
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sized
from contextlib import suppress
from contextvars import ContextVar
from pathlib import Path
from types import TracebackType

from ..errors import VidmemError
from .cache import activate, chosen_cache
from .cache_files import NOTICE
from .code_location import library_of
from .machine.faults import DISK, MachineError, as_machine_error, fault_of
from .run_scratch import enter_run
from .store import write_as

LOGGER = logging.getLogger("vidmem")
LONGEST = 2000
"""Most characters of a line in a log."""
EVERY_S = 3.0
"""Shortest time in seconds between two lines that tell how far a job is."""
NO_ROOM_STATUS = 228
"""Exit status of a job that has said that the disk is full; no common program has it. The logger plugin then adds nothing."""
_OPEN_FILES_OF_MACOS = (61440, 24576, 10240)
"""Limits that its versions accept. They state an unlimited maximum, and refuse it."""
BAR: ContextVar[Callable[..., Iterable] | None] = ContextVar("bar", default=None)
"""What shows progress outside a job, called as tqdm is."""


class _LogFile(logging.FileHandler):
    """The log of a job, which loses its lines quietly while its disk is full."""

    def handleError(self, record: logging.LogRecord) -> None:
        """Print why a line could not be written, unless room was lacking. The job's next result will say that."""
        if not ((error := sys.exception()) and _lacks_room(error)):
            super().handleError(record)


class Lines(logging.Formatter):
    """Formats a line of a log and cuts the middle out of a very long one: libraries repeat whole prompts in their warnings."""

    def formatMessage(self, record: logging.LogRecord) -> str:
        """Line of a record, without its traceback."""
        line = super().formatMessage(record)
        left_out = len(line) - LONGEST
        return line if left_out <= 0 else f"{line[: LONGEST // 2]} ... {left_out} characters ... {line[-LONGEST // 2 :]}"


def start_logging(path: Path | str | None, checkout: Path | str, parameters: Mapping) -> None:
    """Write the library's log, warnings and the traceback of a failure to a file. Errors also go to the terminal.

    From then on, arrays and tables that the job writes state its recipe: a digest of its parameters.
    The job also uses the feature cache, and keeps frames in the folder of its run.

    Args:
        path: log file of the rule; None leaves the process as it is.
        checkout: folder of the running script.
        parameters: snakemake.params.

    Raises:
        VidmemError: the imported library is not that of the workflow, but another one that is installed beside it.
    """
    if path is None:
        return
    from .job_recipes import job_recipe

    library, expected = Path(__file__).resolve().parents[1], library_of(Path(checkout).parent).resolve()
    if Path(checkout).is_dir() and library != expected:  # scripts of a git source are in no folder
        raise VidmemError(f"the library of the workflow, {expected}", library, "import vidmem", "unset PYTHONPATH")
    write_as(job_recipe(parameters, Path(path)))
    allow_open_files()
    activate(chosen_cache(), enter_run(Path(path)))
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    handler = _LogFile(path, mode="w", encoding="utf-8")
    handler.setFormatter(Lines("%(asctime)s %(levelname)s %(message)s"))
    LOGGER.setLevel(logging.INFO)
    LOGGER.addHandler(handler)
    logging.captureWarnings(True)
    logging.getLogger("py.warnings").addHandler(handler)
    previous = sys.excepthook

    def record(error_type: type[BaseException], error: BaseException, trace: TracebackType | None) -> None:
        if _lacks_room(error):  # no code has failed, so a traceback would mislead
            LOGGER.error("failed\n%s", error := as_machine_error(error) or error)
            print(f"\n{error}\n", file=sys.stderr)
            sys.exit(NO_ROOM_STATUS)
        LOGGER.error("failed", exc_info=(error_type, error, trace))
        error = as_machine_error(error) or error
        if isinstance(error, VidmemError | MachineError):  # the message is enough for the terminal; the log has the traceback
            print(f"\n{error}\nThe job's log: {path}\n", file=sys.stderr)
        else:
            previous(error_type, error, trace)

    sys.excepthook = record


def _lacks_room(error: BaseException) -> bool:
    """Whether an error, or the one that it puts into words, comes from a full disk or a used quota."""
    return any(one and fault_of(one) is DISK for one in (error, error.__cause__))


def allow_open_files() -> None:
    """Raise the limit of open files to the allowed maximum: a job that reads a whole set maps the files of all its shards."""
    with suppress(ImportError):  # Windows has no such limit
        import resource

        present, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        for wanted in (most, *(limit for limit in _OPEN_FILES_OF_MACOS if limit > present)):
            with suppress(ValueError, OSError):
                return resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, most))


class Progress:
    """How far a job is: a line in its log at most every EVERY_S seconds. The display of the run shows the last of these lines.

    Args:
        label: name of the work.
        total: number of items; None if it is not known.
        unit: what one item is called.
    """

    def __init__(self, label: str, total: int | None = None, unit: str = "it"):
        self._label, self._total, self._unit = label, total, unit
        self._last = self._began = time.monotonic()

    def show(self, done: int, more: str = "") -> None:
        """Tell that so many items are done.

        Args:
            more: what else there is to say, such as a loss.
        """
        now = time.monotonic()
        if now - self._last > EVERY_S:
            self._last, rate = now, done / (now - self._began)
            # The first item tells no rate, because its time may be that of a whole batch.
            left = "" if self._total is None or done < 2 else f", {(self._total - done) / rate:.0f} s left"
            facts = f"{done} of {self._total or '?'}, {rate:.2f} {self._unit}/s{left}"
            LOGGER.info("%s: %s", self._label, f"{facts}; {more}" if more else facts)

    def end(self) -> None:
        """Tell that the work is done, and how long it took."""
        count = "all" if self._total is None else self._total
        LOGGER.info("%s: %s done in %.1f s", self._label, count, time.monotonic() - self._began)


def save_status(log: str, status: int) -> None:
    """Note the exit status of a target that answers a question. The job itself succeeds, and the workflow ends with it.

    Args:
        log: log file of the job.
        status: 0 for "all is well".
    """
    Path(log).with_suffix(".status").write_text(str(status), encoding="utf-8")


def cache_warning(logs: Iterable[str]) -> str:
    """The first warning of the feature cache in the logs of some jobs; '' if there is none."""
    for log in logs:
        with suppress(OSError), open(log, encoding="utf-8", errors="replace") as lines:
            for line in lines:
                if (words := line.partition(" WARNING ")[2]).startswith(NOTICE):
                    return words.strip()
    return ""


def progress[Item](
    items: Iterable[Item], label: str, total: int | None = None, unit: str = "it", settled: Callable[[], int] | None = None
) -> Iterator[Item]:
    """Iterate over items, and tell in the log how far the work is; see Progress.

    Args:
        items: things to iterate over.
        total: number of items; None for the length of `items`, if it has one.
        settled: gives the number of finished items, if the work on one may also finish later ones.
    """
    total = len(items) if total is None and isinstance(items, Sized) else total
    shown, bar = Progress(label, total, unit), BAR.get()
    for done, item in enumerate(bar(items, label, total, unit=unit) if bar else items, 1):
        yield item
        shown.show(settled() if settled else done)
    shown.end()

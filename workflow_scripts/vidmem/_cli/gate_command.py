"""What `vidmem gate` prints. It compares two finished audits itself, and otherwise reads what the workflow's job has stored."""

from __future__ import annotations

import io
import json
import os
import sys
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import takewhile
from pathlib import Path
from typing import TYPE_CHECKING

from .._base.json_objects import read_object
from .._base.machine.faults import MachineError
from .._config.gate_limits import with_limits
from .._config.schema import fill_defaults
from .._run import paths
from .._run.outdated_verdict import contradicting_table
from ..errors import VidmemError
from .follow_options import CORES
from .gate_options import configuration_schema, given_limits

if TYPE_CHECKING:
    from .._tools.gate.record import Record

WITHOUT_CONFIGURATION = "No configuration was read, so only the default rules and the limits of --limit apply."
SEE_THE_LOG = "the command's other output says why"


def is_verdict(word: str) -> bool:
    """Whether a word names the results of an audit. A configuration may be JSON, too, but has no provenance."""
    path = verdict_path(word)
    with suppress(OSError, ValueError, TypeError):
        return path.suffix == ".json" and {"models", "provenance"} <= {*json.loads(path.read_text(encoding="utf-8"))}
    return False


def verdict_path(word: str) -> Path:
    """The file that a verdict or its folder stands for."""
    return paths.VERDICT.below(word) if Path(word).is_dir() else Path(word)


def new_verdict_of(given: Namespace) -> str | None:
    """The second verdict of the command; None if an audit is to make it."""
    if not all(map(is_verdict, given.configurations)):
        return None
    # Unfinished or damaged results count, too. As a target of Snakemake, they would let the old audit pass against itself.
    free = takewhile(lambda word: not word.startswith("-"), _without_cores(given.rest))
    results = [word for word in free if word.endswith(".json") or "/" in word or Path(word).is_dir()]
    return next(
        (
            word
            for word in (*given.configurations, *results, *filter(is_verdict, given.rest))
            if "=" not in word or os.path.exists(word)
        ),
        None,
    )


def _without_cores(words: Sequence[str]) -> list[str]:
    """Scripts may pass --cores to every command."""
    options = ("--cores", "-c")
    return [
        word for before, word in zip(["", *words], words) if {before, word}.isdisjoint(options) and not CORES.fullmatch(word)
    ]


def compare_results(given: Namespace, new: str) -> int:
    """Print the gate between two verdicts, and return the exit status.

    Raises:
        VidmemError: a wrong limit, an option that only an audit can follow, or verdicts that cannot be compared.
    """
    from .._report.verdict_file import read_verdict
    from .._tools.gate.record import gate_record, with_note
    from .._tools.gate.text import gate_text

    schema = configuration_schema()
    gate, interval = (fill_defaults({}, schema["properties"][key], schema) for key in ("gate", "interval"))
    section = with_limits(gate, given_limits(given))
    _check_only_verdicts(given, new)
    before = read_verdict(verdict_path(given.subject), "the older verdict")
    now = read_verdict(verdict_path(new), "the new verdict")
    if newer := contradicting_table(verdict_path(new)):
        raise VidmemError("a current verdict", f"one that {newer} contradicts", new, "run vidmem audit again")
    record = with_note(gate_record(now, before, section, interval["level"], any_samples=True), WITHOUT_CONFIGURATION)
    print(gate_text(record), file=sys.stderr if given.json or given.markdown else sys.stdout)
    _print_record(given, record)
    return int(record["outcome"] != "pass")


def _check_only_verdicts(given: Namespace, new: str) -> None:
    others = [word for word in (*given.configurations, *_without_cores(given.rest), *given.targets) if word != new]
    options = ("labels", "descriptor", "weights", "content_threshold", "motion_threshold")
    others += [f"--{name.replace('_', '-')}" for name in options if getattr(given, name) is not None]
    if others:
        hint = "for other settings than --limit, name the new audit's configuration in place of its verdict"
        raise VidmemError("two verdicts, the older one first", f"also {others[0]}", "vidmem gate", hint)


class StoredGate:
    """The `gate.json` of a run. Make this before the run starts, so that an earlier result does not pass for the new one.

    Args:
        folder_of_run: returns that folder, or raises VidmemError for a configuration that cannot be read.
    """

    def __init__(self, folder_of_run: Callable[[], Path]) -> None:
        self._file: Path | None = None
        with suppress(VidmemError):  # the run says what is wrong with the configuration
            self._file = paths.GATE.below(folder_of_run(), ending="json")
        self._earlier = self._version()

    def report(self, given: Namespace, status: int) -> int:
        """Print the record of a run that has ended with this status, if an option asks for it. Return the status.

        Raises:
            VidmemError: the run has succeeded without the gate, as it does with Snakemake's --summary or --until.
        """
        record = read_object(self._file) if self._file and self._version() != self._earlier else {}
        if record and (record["outcome"] == "pass") == (status == 0):
            _print_record(given, record)
        elif status:
            _print_refusal(given, VidmemError("a finished audit", "a run that has failed", "vidmem gate", SEE_THE_LOG))
        else:
            hint = "leave out options of Snakemake such as --summary, --report or --until. --markdown prints the gate's summary"
            raise VidmemError("a run that ends in the gate", "one that has left it out", "vidmem gate", hint)
        return status

    def _version(self) -> tuple[int, int] | None:
        with suppress(OSError):
            if self._file:
                state = self._file.stat()
                return state.st_ino, state.st_mtime_ns
        return None


@contextmanager
def printing_refusal(given: Namespace) -> Iterator[None]:
    """Print an error of the block in the format that an option asks for, and pass it on."""
    try:
        yield
    except VidmemError as error:
        _print_refusal(given, error)
        raise
    except MachineError as error:
        _print_refusal(given, VidmemError("a working machine", error, "vidmem gate", SEE_THE_LOG))
        raise


def _print_refusal(given: Namespace, error: VidmemError) -> None:
    if given.json or given.markdown:
        from .._tools.gate.record import refusal_record

        _print_record(given, refusal_record(error))


def _print_record(given: Namespace, record: Record) -> None:
    """Print a record if --json or --markdown asks for it."""
    if given.json:
        print(json.dumps(record, indent=2, sort_keys=True, allow_nan=False))
    elif given.markdown:
        from .._tools.gate.markdown import gate_markdown

        if isinstance(sys.stdout, io.TextIOWrapper):  # a pipe on Windows has another encoding than GitHub reads
            sys.stdout.reconfigure(encoding="utf-8", errors="backslashreplace")
        print(gate_markdown(record))  # the empty line ends its last block, if more is appended to the file

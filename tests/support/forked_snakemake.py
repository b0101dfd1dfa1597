"""Snakemake in forks of one process that has the libraries loaded, and its scripts in forks of those.

Hundreds of small jobs then cost their work and not as many starts of Python. Everything else is Snakemake's own.
All forks have one order of the elements of sets. The jobs of tests/slurm have others, and are compared with them.
"""

from __future__ import annotations

import gc
import itertools
import multiprocessing
import os
import signal
import socket
import sys
import tempfile
from collections.abc import Mapping
from multiprocessing.process import BaseProcess
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import psutil

if TYPE_CHECKING:
    from vidmem._workflow.script_forks import ScriptForks

LIBRARIES = [
    "snakemake.cli", "snakemake.executors.local", "snakemake.report.html_reporter", "snakemake.storage", "jsonschema", "yte",
    "skimage.metrics", "onnxruntime", "smart_open", "pulp", "pillow_heif", "PIL.PdfImagePlugin",
]  # fmt: skip
"""What a run loads, besides the libraries of the scripts."""
LIMIT_S = 3600
"""Seconds after which a run is taken for dead."""
FORKS = multiprocessing.get_context("forkserver")


class Ended(NamedTuple):
    """What is left of a run that has ended."""

    returncode: int
    stdout: str
    stderr: str

    @property
    def text(self) -> str:
        return self.stdout + self.stderr


def forks_of_this(of: type[ScriptForks], library: Path, environment: Mapping[str, str], *_: bool) -> ScriptForks:
    """Replaces ScriptForks.started: this process has the libraries already."""
    from vidmem._workflow.script_forks import serve

    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    number = os.fork()
    if number == 0:
        ours.close()
        serve(theirs)
        os._exit(0)
    theirs.close()
    ours.recv(1, socket.MSG_PEEK)
    return of(ours, psutil.Process(number))


def run_main(folder: str, arguments: list[str], variables: dict[str, str], printed: tuple[str, str]) -> None:
    """Be Snakemake, as if it had been started in the folder."""
    from snakemake.cli import main
    from snakemake.workflow import Workflow

    gc.freeze()  # as in script_forks.serve
    project = next((Path(after).parent for name, after in itertools.pairwise(arguments) if name == "--snakefile"), folder)
    sys.path.insert(0, f"{project}/workflow_scripts")
    from vidmem._workflow import script_forks

    os.setsid()  # its scripts are killed with it, and nothing else is
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(variables)
    for stream, path in enumerate(printed, start=1):
        os.dup2(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND), stream)
    sys.argv = ["snakemake", *arguments]
    Workflow._rundir = folder  # Snakemake keeps the folder in which it was imported
    script_forks.forks_pay = lambda jobs, networks: True
    script_forks.ScriptForks.started = classmethod(forks_of_this)
    main(arguments)


def start_snakemake(folder: Path, *arguments: str, out: Path, error: Path | None = None, **environment: str) -> BaseProcess:
    """Start a run whose words are added to files. `exitcode` is None until it has ended."""
    variables = {name: value for name, value in os.environ.items() if name != "SLURM_CONF"} | environment
    process = FORKS.Process(
        target=run_main, args=(str(folder), list(arguments), variables, (str(out), str(error or out)))
    )  # fmt: skip
    process.start()
    return process


def snakemake(folder: Path, *arguments: str, check: bool = True, **environment: str) -> Ended:
    """Run Snakemake in a folder to its end.

    Raises:
        AssertionError: if it fails and `check` is set.
    """
    with tempfile.TemporaryDirectory() as words:
        out, error = Path(words, "out"), Path(words, "error")
        process = start_snakemake(folder, *arguments, out=out, error=error, **environment)
        process.join(LIMIT_S)
        if process.exitcode is None:
            os.killpg(process.pid, signal.SIGKILL)
        assert process.exitcode is not None, f"not within {LIMIT_S} s: {(out.read_text() + error.read_text())[-6000:]}"
        ended = Ended(process.exitcode, out.read_text(), error.read_text())
    assert not check or ended.returncode == 0, ended.text[-6000:]
    return ended

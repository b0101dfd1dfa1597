"""A process that has the libraries loaded, and runs the scripts of a local run in forks of itself.

A script takes 1 to 15 seconds of a core until Python and its libraries are loaded, and an audit has a hundred scripts. A fork
takes 0.05 s. The process has one thread. Else a lock that another thread holds would stay locked in the fork for ever.

Special cases:
    * The process that holds the libraries takes about 280 MB, or 600 MB with those for models.
    * On macOS and Windows, on a machine with a GPU, and with `--sdm conda`, each job loads the libraries again.
"""

from __future__ import annotations

import atexit
import contextlib
import contextvars
import functools
import gc
import json
import multiprocessing.util
import os
import runpy
import select
import signal
import socket
import subprocess
import sys
import tempfile
import weakref
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import IO, NoReturn

from .._base.machine.gpu_driver import visible_gpus
from .._base.plugins import installed_plugins
from .process_state import restored_after_success

LIBRARIES = (
    "snakemake.logging", "snakemake.iocontainers", "pandas", "pyarrow.dataset", "pyarrow.parquet", "scipy.stats",
    "sklearn.linear_model", "seaborn", "matplotlib.backends.backend_agg", "matplotlib.backends.backend_svg", "av", "cv2",
    "faiss", "threadpoolctl",
)  # fmt: skip
"""What the scripts of an audit load, without onnxruntime: that starts a thread at once."""
_OF_FOLDERS = (
    *LIBRARIES[:5],
    "scipy.special",
    "av",
    "cv2",
    "filelock",
    "threadpoolctl",
    "vidmem._audit.pipeline.files",
    "vidmem._audit.pipeline.calibrate",
)
"""What a run without a model loads. Few of its jobs need any of the others, and the answer on content needs none."""
EXHIBITS = "vidmem._report.exhibits.run"
"""Module of this library behind most short scripts. It takes as long as theirs to load, for it looks for fonts."""
NETWORKS = (
    "torch", "diffusers.guiders", "diffusers.models.unets.unet_3d_condition", "diffusers.pipelines.ddpm.pipeline_ddpm",
    "diffusers.pipelines.deprecated.text_to_video_synthesis.pipeline_text_to_video_synth",
)  # fmt: skip
"""What scripts that call a model load, too."""
ONE_THREAD = {"OMP_NUM_THREADS": "1", "OPENBLAS_NUM_THREADS": "1", "JE_ARROW_MALLOC_CONF": "background_thread:false"}
"""Variables with which the libraries start no thread when they are loaded."""
WORTH, WORTH_WITHOUT = 20, 2
"""So many jobs start on their own in the time in which the libraries are loaded, with and without those of NETWORKS."""
READY = b"ready"
LONGEST = 2**16
"""Most bytes of a request."""


@dataclass(frozen=True)
class Script:
    """A script to be run.

    Attributes:
        path: file.
        folder: working directory.
        threads: how many threads it may use.
        temporary: folder for its temporary files.
        interruptible: whether Ctrl-C ends it. Else the run ends it.
    """

    path: str
    folder: str
    threads: int
    temporary: str
    interruptible: bool


def forks_pay(jobs: int, networks: bool = True) -> bool:
    """Whether a run of so many jobs is faster with forks, and this machine allows them; `networks`: some call a model.

    macOS has libraries that break in a fork. CUDA breaks too if it was used before. So a machine with a GPU has forks only
    in a run without a model, for which the process that forks loads no library that uses CUDA.
    """
    if sys.platform != "linux":
        return False
    return jobs > WORTH and not visible_gpus() if networks else jobs > WORTH_WITHOUT


class ScriptForks:
    """The side of Snakemake.

    Args:
        connection: socket of the process that forks.
        process: that process.
        networks: whether it loads the libraries of NETWORKS, too.
    """

    def __init__(self, connection: socket.socket, process: subprocess.Popen, networks: bool = True):
        self.connection, self.process, self.networks = connection, process, networks

    @classmethod
    def started(cls, library: Path, environment: Mapping[str, str], networks: bool = True, draws: bool = True) -> ScriptForks:
        """Start the process that forks.

        Args:
            library: folder of the package vidmem.
            environment: variables of the scripts.
            networks: as for the class.
            draws: whether some scripts make tables or figures.
        """
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        paths = os.pathsep.join(filter(None, [str(library), environment.get("PYTHONPATH")]))
        variables = {"HF_HUB_OFFLINE": "1"} | dict(environment) | ONE_THREAD | {"PYTHONPATH": paths}
        with theirs:
            loaded = (*LIBRARIES, *NETWORKS) if networks else _OF_FOLDERS
            command = [sys.executable, "-m", __name__, str(theirs.fileno()), *loaded, *[EXHIBITS] * draws]
            return cls(ours, subprocess.Popen(command, pass_fds=[theirs.fileno()], env=variables), networks)

    def ready(self, wait: bool = False) -> bool:
        """Whether the libraries are loaded.

        Args:
            wait: answer only when they are, or when the process is gone.

        Raises:
            subprocess.CalledProcessError: Ctrl-C has ended the process that this one waits for.
        """
        if wait:  # not in recv, which wakes only one of the threads that wait
            select.select([self.connection], [], [])
        try:
            loaded = self.connection.recv(len(READY), socket.MSG_PEEK | socket.MSG_DONTWAIT) == READY
        except BlockingIOError, ConnectionResetError:
            loaded = False
        if wait and not loaded and self.process.wait() == -signal.SIGINT:
            raise subprocess.CalledProcessError(-signal.SIGINT, "loading the libraries")
        return loaded

    def start(self, script: Script, channel: socket.socket | None = None) -> tuple[int, IO[str]]:
        """Start a script in a new fork.

        Args:
            channel: see run_script.

        Returns:
            Its process number, and a file with one line when it has ended: its exit status, negative for a signal. The file is
            empty if nobody knows the status.

        Raises:
            OSError: the process that forks is gone.
        """
        reading, writing = os.pipe()
        answer = os.fdopen(reading, encoding="ascii")
        files = [writing, channel.fileno()] if channel else [writing]
        try:
            socket.send_fds(self.connection, [json.dumps(asdict(script)).encode()], files)
        finally:
            os.close(writing)
        if number := answer.readline():
            return int(number), answer
        answer.close()
        raise ConnectionError("the process that forks is gone")

    def stop(self) -> None:
        """End the process that forks."""
        if not self.ready():
            self.process.kill()
        self.connection.close()
        self.process.wait()


def serve(connection: socket.socket) -> None:
    """Fork a process for every script that is asked for, until the other side is gone."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.freeze()  # else a collection in a fork visits every object of the libraries, and so copies their pages
    connection.send(READY)
    while True:
        request, pipes = b"", list[int]()
        with contextlib.suppress(ConnectionResetError):  # the other side was killed
            request, pipes, _, _ = socket.recv_fds(connection, LONGEST, 2)
        with contextlib.suppress(ChildProcessError):
            # At the end it waits for all forks, so that their CPU time counts as that of the run.
            while os.waitpid(-1, os.WNOHANG if request else 0)[0]:
                pass
        if not request:
            return
        if os.fork() == 0:
            connection.close()
            watch_script(Script(**json.loads(request)), *pipes)
        for pipe in pipes:
            os.close(pipe)


def watch_script(script: Script, answer: int, channel: int | None = None) -> NoReturn:
    """Run a script in one more fork. Write its process number to a pipe, and then its exit status."""
    number = os.fork()
    if number == 0:
        os.close(answer)
        run_script(script, None if channel is None else socket.socket(fileno=channel))
    try:
        os.write(answer, f"{number}\n".encode())
        _, status = os.waitpid(number, 0)
        os.write(answer, f"{os.waitstatus_to_exitcode(status)}\n".encode())
    finally:
        os._exit(0)  # also if the run was killed and nobody reads the answer


def run_script(script: Script, channel: socket.socket | None = None) -> NoReturn:
    """Run a script as Python would, and end this process.

    Args:
        channel: socket on which this process says READY after a success, and takes further scripts until it is closed.
    """
    status: object = 1
    try:
        forget_exits()
        _run_here(script)
        while channel and (following := _next_script(channel)):
            _run_here(following)
        status = 0
    except SystemExit as end:
        status = end.code or 0
        if not isinstance(status, int):
            print(status, file=sys.stderr)
    except BaseException:
        try:
            sys.excepthook(*sys.exc_info())
        except SystemExit as end:  # as in Python, the hook may choose the status
            status = end.code
    end_process(status if isinstance(status, int) else 1)


def _run_here(script: Script) -> None:
    with restored_after_success():
        prepare(script)
        contextvars.Context().run(runpy.run_path, script.path, run_name="__main__")


def _next_script(channel: socket.socket) -> Script | None:
    """Report a success, and wait for another script. Return None if the run has none, or was killed."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.collect()  # it closes the files that the script has left open
    gc.freeze()  # what remains is mostly modules, which later collections need not visit
    sys.stdout.flush()
    sys.stderr.flush()
    with contextlib.suppress(ConnectionError):
        channel.send(READY)
        if request := channel.recv(LONGEST):
            return Script(**json.loads(request))
    return None


def forget_exits() -> None:
    """Leave what is to be done at the end of the process that forks to that process: it may delete temporary folders."""
    atexit._clear()
    # These act only in the process that made them. Without them, a lock such as tqdm's is reported as a leaked semaphore.
    atexit.register(multiprocessing.util._run_finalizers)  # type: ignore[attr-defined]
    weakref.finalize._registry.clear()  # type: ignore[attr-defined]
    weakref.finalize._registered_with_atexit = False  # type: ignore[attr-defined]


def prepare(script: Script) -> None:
    """Give this process the folder, variables and threads that Snakemake gives to a process of its own."""
    signal.signal(signal.SIGINT, signal.default_int_handler if script.interruptible else signal.SIG_IGN)
    os.chdir(script.folder)
    os.environ |= dict.fromkeys(("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"), str(script.threads))
    os.environ |= dict.fromkeys(("TMPDIR", "TMP", "TEMP"), script.temporary)
    tempfile.tempdir = None  # it is chosen again
    sys.argv, sys.path[0] = [script.path], str(Path(script.path).parent)
    _limit_threads(script.threads)
    if torch := sys.modules.get("torch"):  # loaded later, it goes by the variables
        torch.set_num_threads(script.threads)


@functools.lru_cache(maxsize=1)
def _limit_threads(threads: int) -> None:
    """Set the threads of the loaded libraries. Finding them takes longer than a short job, so an equal limit is skipped."""
    import threadpoolctl

    threadpoolctl.threadpool_limits(threads)


def end_process(status: int) -> NoReturn:
    """End this process without freeing every object of every library, which takes a second or more."""
    atexit._run_exitfuncs()
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(status)


if __name__ == "__main__":
    if signal.getsignal(signal.SIGINT) == signal.default_int_handler:  # else Ctrl-C is ignored
        signal.signal(signal.SIGINT, signal.SIG_DFL)  # it ends this without a traceback
    gc.disable()  # imports leave no garbage, and looking for it takes a tenth of their time
    for library in sys.argv[2:]:
        with contextlib.suppress(ModuleNotFoundError):  # diffusers drops pipelines; the job that needs one says so
            __import__(library)
    gc.freeze()
    gc.set_threshold(20_000)  # tables and figures are made of many small objects that stay
    gc.enable()
    from .._base.cache import library_hash  # not above: the process that schedules jobs does without NumPy

    library_hash()  # every job would hash the library again
    installed_plugins()  # and read the entry points of all packages
    if len(os.listdir("/proc/self/task")) == 1:
        serve(socket.socket(fileno=int(sys.argv[1])))
    end_process(0)

"""A fault of the machine is told from a fault of a file, and work goes on with less or stops."""

import ast
import errno
import re
import threading
import zipfile

import av
import cv2
import faiss
import numpy as np
import pytest
import torch

from syntax import nodes_of
from vidmem._base.machine import faults
from vidmem._base.machine.faults import MachineError, fault_of, suppress_file_faults, with_patience
from vidmem._base.machine.threads import in_order
from vidmem.errors import ClipError, VidmemError

pytestmark = pytest.mark.usefixtures("no_pauses")


def raised_by(work):
    try:
        work()
    except Exception as error:
        return error
    pytest.fail("no error")


@pytest.mark.parametrize(
    "work",
    [
        lambda: np.empty(2**50),
        lambda: torch.empty(2**50),
        lambda: cv2.resize(np.zeros((2, 2, 3)), (2**24, 2**24)),
        lambda: faiss.Float32Vector().resize(2**50),
        lambda: av.error.err_check(-errno.ENOMEM),
    ],
    ids=["numpy", "torch", "opencv", "faiss", "ffmpeg"],
)
def test_the_failed_allocation_of_each_library_is_known(work):
    assert fault_of(raised_by(work)) is faults.MEMORY


@pytest.mark.parametrize(
    ("error", "fault"),
    [
        (torch.OutOfMemoryError("CUDA out of memory. Tried to allocate 20.00 MiB"), faults.GPU_MEMORY),
        (RuntimeError("MPS backend out of memory (MPS allocated: 9.01 GB)"), faults.GPU_MEMORY),
        (RuntimeError("CUDA error: CUBLAS_STATUS_ALLOC_FAILED when calling `cublasCreate(handle)`"), faults.GPU_MEMORY),
        (RuntimeError("Error: 'err == cudaSuccess' failed: cudaMalloc error 2"), faults.GPU_MEMORY),
        (
            Exception("[ONNXRuntimeError] : 1 : FAIL : Name:'/conv' Failed to allocate memory for requested buffer"),
            faults.MEMORY,
        ),
        (Exception("[ONNXRuntimeError] : 6 : RUNTIME_EXCEPTION : Status Message: std::bad_alloc"), faults.MEMORY),
        (OSError(errno.ESTALE, "Stale file handle"), faults.STORAGE),
        (OSError("out of memory when reading image file"), faults.MEMORY),
        (RuntimeError("CUDA error: an illegal memory access was encountered"), faults.GPU),
        (RuntimeError("cuDNN error: CUDNN_STATUS_EXECUTION_FAILED"), faults.GPU),
        (RuntimeError("cuDNN error: CUDNN_STATUS_NOT_SUPPORTED_ARCH_MISMATCH"), faults.GPU),
        (RuntimeError("cuDNN error: CUDNN_STATUS_NOT_SUPPORTED. This error may appear if"), faults.KERNEL_LIMIT),
        (RuntimeError("CUDA error: invalid configuration argument"), faults.KERNEL_LIMIT),
        (RuntimeError("input tensor must fit into 32-bit index math"), faults.KERNEL_LIMIT),
        (RuntimeError("can't start new thread"), faults.THREADS),
        (OSError(errno.EMFILE, "Too many open files"), faults.OPEN_FILES),
        (OSError(errno.ENOSPC, "No space left on device"), faults.DISK),
        (OSError(errno.EDQUOT, "Disk quota exceeded"), faults.DISK),
        (OSError(errno.ENOENT, "No such file", "out of memory.mp4"), None),
        (OSError("cannot identify image file 'CUDA error.png'"), None),
        (zipfile.BadZipFile("Bad CRC-32 for file 'out of memory.png'"), None),
        (RuntimeError("Expected all tensors to be on the same device, but found cuda:0 and cpu"), None),
        (ClipError("skipped", "the caption: out of memory"), None),
        (VidmemError("a prompt", "out of memory", "line 3"), None),
    ],
)
def test_errors_are_known_by_their_numbers_and_words_but_not_by_the_names_in_them(error, fault):
    assert fault_of(error) is fault


def test_only_faults_of_files_are_suppressed():
    with suppress_file_faults(OSError):
        raise OSError(errno.ENOENT, "No such file")
    with pytest.raises(MachineError, match="Too many open files(.|\n)*ulimit -n"), suppress_file_faults(OSError):
        raise OSError(errno.EMFILE, "Too many open files")


@pytest.mark.parametrize(("error", "attempts"), [(MemoryError(), 3), (OSError(errno.ENOSPC, "No space"), 1)])
def test_only_a_shortage_is_waited_for_and_only_once(error, attempts):
    calls = []

    def work():
        calls.append(1)
        raise error

    with pytest.raises(MachineError, match="Where: a.mp4"):
        with_patience(lambda: with_patience(work), "a.mp4")
    assert len(calls) == attempts


def test_work_that_only_fits_alone_goes_on_in_one_thread():
    def work(number):
        if number >= 5 and threading.current_thread() is not threading.main_thread():
            raise MemoryError
        return number

    assert [*in_order(work, range(40), 8)] == [*range(40)]


@pytest.mark.parametrize("most", [0, 1, 3])
def test_work_goes_on_when_no_further_thread_starts(monkeypatch, most):
    start, started = threading.Thread.start, []

    def limited(thread):
        if len(started) >= most:
            raise RuntimeError("can't start new thread")
        started.append(thread)
        start(thread)

    monkeypatch.setattr(threading.Thread, "start", limited)
    assert [*in_order(lambda number: threading.Event().wait(0.002) or number, range(20), 8)] == [*range(20)]


BROAD = re.compile(r"\b(Exception|OSError|RuntimeError|MemoryError|FFmpegError|FAULTS|cv2\.error|ArrowException)\b")
CHECKS = re.compile(
    r"raise_if_machine_fault|raise_unless_damage|_check_machine|can_allocate|raise$|raise (VidmemError|NotFetched)", re.M
)
RECORD_NOTHING = {
    "_inputs/datasets/items/guesses.py",
    "_inputs/listing/kept_listing.py",
    "_inputs/listing/listing_files.py",
    "_tools/split/copying.py",
    "_tools/split/folder.py",
    "_audit/extract/plain_pictures.py",
}
"""Modules whose handlers guard files of our own, and give no file a status."""
STEPS = [f"_audit/{name}" for name in "align extract search verify calibrate decide footage keeping pipeline stages".split()]
STEPS += ["_inputs/video", "_inputs/datasets", "_inputs/listing", "_metrics", "_video_paper/method"]
STEPS += ["_tools/duplicates", "_tools/split", "_tools/gate"]
READ_FOOTAGE = [*(f"{package}/**/*.py" for package in STEPS), "_base/folder_walk.py", "_report/*.py"]


def test_whatever_catches_errors_of_footage_asks_about_the_machine(root):
    library, unchecked = root / "workflow_scripts/vidmem", []
    for package in READ_FOOTAGE:
        paths = list(library.glob(package))
        assert paths, package
        for path in paths:
            name = path.relative_to(library).as_posix()
            for node in nodes_of(path) if name not in RECORD_NOTHING else ():
                if isinstance(node, ast.ExceptHandler) and BROAD.search(ast.unparse(node.type)):
                    unchecked += [] if CHECKS.search(ast.unparse(node)) else [f"{name}:{node.lineno}"]
                if (
                    isinstance(node, ast.Call)
                    and ast.unparse(node.func).endswith("suppress")
                    and BROAD.search(ast.unparse(node))
                ):
                    unchecked.append(f"{name}:{node.lineno}")
    assert unchecked == []

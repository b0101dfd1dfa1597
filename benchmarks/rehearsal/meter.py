"""Measure the process of a job from within: its CPU time by activity, and its peak memory. Linux only."""

from __future__ import annotations

import os
import re
import signal
import sys
import threading
import time
from pathlib import Path
from traceback import walk_stack
from types import FrameType

INTERVAL_S = 0.01
PIXEL_CODE = re.compile(
    r"vidmem/_inputs/video/"
    r"|vidmem/_audit/(align/|extract/(descriptors|flow|feature_map|onnx)|verify/copies|sources/relations|calibrate/controls)"
    r"|vidmem/_report/exhibits/figures\.py"
)
"""Modules that decode, embed, align, verify or draw frames. Their work follows the queries, whatever the corpus's size."""


def memory_mb() -> dict[str, float]:
    """The memory figures of /proc/self/status, such as RssAnon, in MB."""
    found = re.findall(r"(\w+):\s+(\d+) kB", Path("/proc/self/status").read_text())
    return {name: int(kibibytes) * 1024 / 1e6 for name, kibibytes in found}


class Meter:
    """Samples the stack and the memory of this process, within a `with` block.

    Attributes:
        opened: the files that Python has opened.
        results: the measurements. `functions` has the cumulative seconds of those that took most of `other_s`.
    """

    def __init__(self) -> None:
        self._seconds = dict.fromkeys(["import_s", "pixels_s", "other_s"], 0.0)
        self._functions: dict[str, float] = {}
        self._peaks = {"RssAnon": 0.0, "RssFile": 0.0}
        self._sampled_s = time.process_time()
        self._finished = threading.Event()
        self.opened: set[str] = set()
        self.results: dict = {}

    def __enter__(self) -> Meter:
        sys.addaudithook(self._note_file)
        threading.Thread(target=self._watch_memory, daemon=True).start()
        signal.signal(signal.SIGPROF, self._sample_stack)
        signal.setitimer(signal.ITIMER_PROF, INTERVAL_S, INTERVAL_S)
        return self

    def _note_file(self, event: str, arguments: tuple) -> None:
        if event == "open" and not self._finished.is_set():
            self.opened.add(str(arguments[0]))

    def _sample_memory(self) -> None:
        now = memory_mb()
        self._peaks = {name: max(peak, now[name]) for name, peak in self._peaks.items()}

    def _watch_memory(self) -> None:
        while not self._finished.wait(5 * INTERVAL_S):
            self._sample_memory()

    def _sample_stack(self, number: int, frame: FrameType | None) -> None:
        spent = time.process_time() - self._sampled_s
        self._sampled_s += spent
        stack = [caller.f_code for caller, _ in walk_stack(frame)]
        library = [code for code in stack if "/vidmem/" in code.co_filename]
        if any(code.co_name == "_find_and_load" for code in stack):
            self._seconds["import_s"] += spent
        elif any(PIXEL_CODE.search(code.co_filename) for code in library):
            self._seconds["pixels_s"] += spent
        else:
            self._seconds["other_s"] += spent
            for name in {f"{os.path.basename(code.co_filename)}:{code.co_name}" for code in library}:
                self._functions[name] = self._functions.get(name, 0.0) + spent

    def __exit__(self, *error: object) -> None:
        signal.setitimer(signal.ITIMER_PROF, 0)
        self._finished.set()
        self._sample_memory()
        slowest = sorted(self._functions, key=self._functions.__getitem__, reverse=True)[:20]
        # The kernel's own peak includes mapped files, but it misses no moment between two samples.
        anonymous = max(self._peaks["RssAnon"], memory_mb()["VmHWM"] - self._peaks["RssFile"])
        self.results = self._seconds | {
            "cpu_s": time.process_time(),
            "memory_mb": anonymous,
            "mapped_mb": self._peaks["RssFile"],
            "functions": {name: round(self._functions[name], 2) for name in slowest},
        }

"""The signals that ask a command to end. Standard library only."""

from __future__ import annotations

import signal
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager


def ending_signals() -> list[signal.Signals]:
    """Those of this system. SIGINT counts even in a script's background job, which starts with it ignored."""
    numbers = [signal.SIGINT, signal.SIGTERM]
    for name in ("SIGHUP", "SIGBREAK"):
        if hasattr(signal, name) and signal.getsignal(getattr(signal, name)) != signal.SIG_IGN:  # nohup ignores SIGHUP
            numbers.append(getattr(signal, name))
    return numbers


@contextmanager
def handled_by(handler: Callable[..., object] | signal.Handlers, numbers: Iterable[int]) -> Iterator[None]:
    """Give some signals a handler inside a block. Outside the main thread, which alone gets signals, nothing changes."""
    is_main = threading.current_thread() is threading.main_thread()
    former = {number: signal.signal(number, handler) for number in numbers if is_main}
    try:
        yield
    finally:
        for number, earlier in former.items():
            signal.signal(number, earlier)

"""One timer for Snakemake's scheduler.

The scheduler starts a timer whenever it wakes, and each timer wakes it again. So every finished job adds a pass a second for
as long as other jobs wait. Each pass asks for the size of all their inputs.
"""

from __future__ import annotations

import threading
from collections.abc import Callable


def single_timer(wake: Callable[[], object]) -> Callable[[float], None]:
    """A function that calls `wake` after so many seconds, unless a call is pending already. It keeps no process alive."""
    pending = threading.Lock()

    def ring() -> None:
        pending.release()  # first, because whoever wakes may ask again at once
        wake()

    def start(seconds: float) -> None:
        if pending.acquire(blocking=False):
            timer = threading.Timer(seconds, ring)
            timer.daemon = True
            timer.start()

    return start

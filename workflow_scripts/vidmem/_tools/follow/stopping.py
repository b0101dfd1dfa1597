"""Ctrl-C and its like: the first asks the audit to finish, and a second one ends it at once. Standard library only."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress

from ..._base.machine.signals import ending_signals, handled_by

SAME_REQUEST_S = 1.0
"""Signals within so many seconds are one request. Wrappers such as `timeout` pass on a signal that the group got, too."""
FINISHING = b"\nFinishing the audit. Press Ctrl-C again to leave it as it was last written.\n"


class Stop:
    """Whether the user has asked for the end."""

    def __init__(self) -> None:
        self._asked_at: float | None = None
        self._may_interrupt = True
        self._is_urgent = False

    @property
    def is_asked(self) -> bool:
        """Whether a signal has come."""
        return self._asked_at is not None

    def listening(self) -> AbstractContextManager[None]:
        """Handle the signals inside a block."""
        return handled_by(self._handle, ending_signals())

    @contextmanager
    def postponed(self) -> Iterator[None]:
        """A block that a second signal does not interrupt. KeyboardInterrupt is then raised after it."""
        self._may_interrupt = False
        try:
            yield
        finally:
            self._may_interrupt = True
        if self._is_urgent:
            raise KeyboardInterrupt

    def _handle(self, *_: object) -> None:
        if self._asked_at is None:
            self._asked_at = time.monotonic()
            with suppress(OSError):
                os.write(2, FINISHING)  # print would fail if the signal has interrupted another print
        elif time.monotonic() - self._asked_at > SAME_REQUEST_S:
            self._is_urgent = True
            if self._may_interrupt:
                raise KeyboardInterrupt

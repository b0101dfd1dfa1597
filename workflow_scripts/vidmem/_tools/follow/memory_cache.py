"""A feature cache in memory. With VIDMEM_CACHE=off, it keeps the previews of the page from one update to the next."""

from __future__ import annotations

import threading
from collections import OrderedDict
from collections.abc import Mapping, Sequence
from pathlib import Path

from ..._base.cache import Cache


class MemoryCache(Cache):
    """Holds at most `limit_gb` of entries, and evicts those that were used least recently. It writes no file."""

    def __init__(self, limit_gb: float = 0.2) -> None:
        super().__init__(Path(), limit_gb)
        self._free_bytes = int(limit_gb * 1e9)
        self._values: OrderedDict[bytes, bytes] = OrderedDict()
        self._lock = threading.Lock()

    def load(self, keys: Sequence[bytes]) -> dict[bytes, bytes]:
        """See Cache."""
        with self._lock:
            found = {key: self._values[key] for key in keys if key in self._values}
            for key in found:
                self._values.move_to_end(key)
        return found

    def save(self, values: Mapping[bytes, bytes], age_s: int) -> None:
        """See Cache."""
        with self._lock:
            for key, value in values.items():
                self._free_bytes += len(self._values.pop(key, b"")) - len(value)
                self._values[key] = value
            while self._free_bytes < 0:
                self._free_bytes += len(self._values.popitem(last=False)[1])

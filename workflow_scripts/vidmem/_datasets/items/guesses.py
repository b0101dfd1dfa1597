"""Guesses from the pixels of files, made once: every job lists a folder again. Standard library only.

Special cases:
    * The guesses are kept in `guesses/` of vidmem's cache folder. You may delete it.
"""

from __future__ import annotations

import json
import os
import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, TypeVar

from ..._base.code_digest import digest_packages
from ..._base.identity import hash_text
from ..._base.reasons import restored, storable
from ..._video.files import state_of
from .item import is_event_file

T = TypeVar("T")
WORTH_S = 0.1
"""Guesses that took less time are made again by the next process."""
_KNOWN: dict[str, dict[str, Any]] = {}


def spread(things: Sequence[T], most: int) -> list[T]:
    """At most so many of some things, evenly spread from the first to the last.

    >>> spread(range(10), 4), spread("ab", 4)
    ([0, 3, 6, 9], ['a', 'b'])
    """
    count = min(most, len(things))
    return [things[step * (len(things) - 1) // max(1, count - 1)] for step in range(count)]


class Guesses:
    """Guesses of one kind about the files of a folder. They are kept in the user's cache, where that can be written.

    Use it as a context manager.
    """

    def __init__(self, kind: str, root: Path | str) -> None:
        self._name = f"{kind}-{hash_text(ascii(os.path.realpath(root)))[:16]}.json"
        self._spent = 0.0
        self._asked: dict[str, Any] = {}

    def __enter__(self) -> Guesses:
        return self

    @property
    def _file(self) -> Path:
        from platformdirs import user_cache_dir

        return Path(user_cache_dir("vidmem"), "guesses", self._name)

    def of(self, question: str, files: Iterable[Path | str], guess: Callable[[], Any]) -> Any:
        """What `guess` returns, as JSON holds it. It is not called again while the question and the files are the same.

        Reasons in it keep their codes.
        An event file may grow meanwhile. A question about an image in it must name the part, which has the image's checksum.
        """
        try:
            key = hash_text(
                digest_packages("_datasets", "_listing", "_video"),
                ascii(question),
                *((ascii(os.path.abspath(one)), () if is_event_file(one) else state_of(Path(one))) for one in files),
            )[:24]
        except (OSError, ValueError):  # the guess finds that the file is not there, too
            return guess()
        if self._name not in _KNOWN:
            _KNOWN[self._name] = {}
            with suppress(OSError, ValueError, TypeError):
                _KNOWN[self._name] |= json.loads(self._file.read_text(encoding="utf-8"), object_hook=restored)
        known = _KNOWN[self._name]
        if key not in known:
            began = time.monotonic()
            known[key] = json.loads(json.dumps(storable(guess())), object_hook=restored)
            self._spent += time.monotonic() - began
        self._asked[key] = known[key]
        return known[key]

    def __exit__(self, *error: object) -> None:
        if self._spent > WORTH_S:
            with suppress(OSError):
                self._file.parent.mkdir(parents=True, exist_ok=True)
                written = self._file.with_suffix(f".{os.getpid()}")
                written.write_text(json.dumps(storable(self._asked)), encoding="utf-8")
                written.replace(self._file)

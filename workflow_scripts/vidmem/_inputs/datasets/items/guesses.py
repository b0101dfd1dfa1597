"""Guesses from the pixels of files, made once: every job lists a folder again. Standard library only.

Special cases:
    * The guesses have names and a few colours of your files. So commands keep them in `results/<run>/work/guesses/`, which you
      may delete, and Python calls keep them in memory.
"""

from __future__ import annotations

import json
import os
import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...._base.code_digest import digest_packages
from ...._base.identity import hash_text
from ...._base.reasons import restored, storable
from ...._run import paths
from ...video.files import state_of
from .item import is_event_file

WORTH_S = 0.1
"""Guesses that took less time are made again by the next process."""
FOLDER = "VIDMEM_GUESSES"
"""Variable that tells the jobs of a run where the guesses are kept."""
_KNOWN: dict[str, dict[str, Any]] = {}
_UNSAVED: dict[Path, dict[str, Any]] = {}


def share_guesses(run: Path) -> None:
    """Keep the guesses of this process, and of those that it starts, in the folder of a run."""
    os.environ[FOLDER] = os.path.abspath(paths.GUESSES.below(run))


def save_guesses() -> None:
    """Write the shared guesses that are new. They wait until a start has marked their folder as that of a run."""
    for file, guesses in list(_UNSAVED.items()):
        if not os.path.exists(paths.MARK.below(paths.GUESSES.root_of(file.parent))):
            continue
        with suppress(OSError):
            file.parent.mkdir(parents=True, exist_ok=True)
            written = file.with_suffix(f".{os.getpid()}")
            written.write_text(json.dumps(storable(guesses)), encoding="utf-8")
            written.replace(file)
            _UNSAVED.pop(file, None)


def spread[T](things: Sequence[T], most: int) -> list[T]:
    """At most so many of some things, evenly spread from the first to the last.

    >>> spread(range(10), 4), spread("ab", 4)
    ([0, 3, 6, 9], ['a', 'b'])
    """
    count = min(most, len(things))
    return [things[step * (len(things) - 1) // max(1, count - 1)] for step in range(count)]


class Guesses:
    """Guesses of one kind about the files of a folder. Other processes get them, too, after share_guesses.

    Use it as a context manager.
    """

    def __init__(self, kind: str, root: Path | str) -> None:
        self._name = f"{kind}-{hash_text(ascii(os.path.realpath(root)))[:16]}.json"
        self._file = Path(os.environ[FOLDER], self._name) if FOLDER in os.environ else None
        self._spent = 0.0
        self._asked: dict[str, Any] = {}

    def __enter__(self) -> Guesses:
        return self

    def of(self, question: str, files: Iterable[Path | str], guess: Callable[[], Any]) -> Any:
        """What `guess` returns, as JSON holds it. It is not called again while the question and the files are the same.

        Reasons in it keep their codes.
        An event file may grow meanwhile. A question about an image in it must name the part, which has the image's checksum.
        """
        try:
            key = hash_text(
                digest_packages("_inputs/datasets", "_inputs/listing", "_inputs/video"),
                ascii(question),
                *((ascii(os.path.abspath(one)), () if is_event_file(one) else state_of(Path(one))) for one in files),
            )[:24]
        except OSError, ValueError:  # the guess finds that the file is not there, too
            return guess()
        if self._name not in _KNOWN:
            _KNOWN[self._name] = {}
            with suppress(OSError, ValueError, TypeError):
                if self._file:
                    _KNOWN[self._name] |= json.loads(self._file.read_text(encoding="utf-8"), object_hook=restored)
        known = _KNOWN[self._name]
        if key not in known:
            began = time.monotonic()
            known[key] = json.loads(json.dumps(storable(guess())), object_hook=restored)
            self._spent += time.monotonic() - began
        self._asked[key] = known[key]
        return known[key]

    def __exit__(self, *error: object) -> None:
        if self._file and self._spent > WORTH_S:
            _UNSAVED[self._file] = self._asked
        save_guesses()

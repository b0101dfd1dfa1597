"""Watch a folder, and tell which of its files are complete.

The folder is polled, because network file systems send no events for what another machine writes.
Dates of files are compared only with each other, because the clock of a file server may differ from ours.

Special cases:
    * A PNG, JPEG, GIF, WebP, AVIF, AVI, MP4 or MOV file that ends as its format demands is read once it has not changed for
      half a second. Other images and videos wait for 3 seconds.
    * A file that is cut short, or has a temporary name such as `a.tmp.png`, waits for 20 seconds. If it is still broken, it
      counts as not compared.
    * In a large folder, it can take 30 seconds to notice a file that was overwritten in place.
"""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ..._base.folder_walk import walk_folder
from ..._base.machine.faults import suppress_file_faults
from ..._inputs.datasets.formats.event_files import Logged, list_images
from ..._inputs.datasets.items.item import is_event_file
from ..._inputs.listing.folders.tree import ARRAYS
from ..._inputs.listing.trainers.name_parts import FOOTAGE_SUFFIXES, is_named_as_samples
from ..._inputs.video.files import state_of
from .file_ends import TEMPORARY_NAME, has_end

QUIET_S = 0.4
"""Seconds for which a file with a proper end must stay unchanged."""
QUIET_WITHOUT_END_MARK_S = 3.0
"""The same for an image or a video whose format has no end that is checked."""
PATIENCE_S = 20.0
"""Seconds after which an unchanged file is taken as it is. If it is broken, the audit lists it with the reason."""
IDLE_CPU_FRACTION = 0.002
"""Fraction of a core that may go into looking at all files, while no folder shows a change."""
SHORTEST_PAUSE_S = 2.0
"""Fewest seconds between two such looks at all files."""
LONGEST_PAUSE_S = 30.0
"""Most seconds between two such looks. Only they find a file that was overwritten in place, or appended to."""
OF_TRAINER = re.compile(r"\.(log|out|err|wandb)$")
"""Files that change all the time during a training, and say nothing about a sample."""

State = tuple[int, ...]
"""Size and dates of a file; empty if they cannot be read."""


@dataclass(frozen=True)
class Snapshot:
    """The files of a folder at one moment.

    Attributes:
        complete: the state of each file that can be read now.
        unfinished: the files that seem to be still written.
        is_busy: whether some file has changed just now. More files of the same batch may follow.
        logged: what each event file with images holds. Such a file never rests, and its images stay as they are while it
            grows. So it is complete at once, with an empty state.
    """

    complete: Mapping[Path, State] = field(default_factory=dict)
    unfinished: frozenset[Path] = frozenset()
    is_busy: bool = False
    logged: Mapping[Path, Logged] = field(default_factory=dict)

    def has_news(self, earlier: Snapshot) -> bool:
        """Whether a file was completed or deleted since an earlier snapshot. One that is being replaced is no news yet."""
        kept = {path: state for path, state in earlier.complete.items() if path not in self.unfinished}
        return kept != self.complete or earlier.logged != self.logged


class Arrivals:
    """The files in and below a folder, which need not exist yet. `clock` gives seconds."""

    def __init__(self, folder: Path, clock: Callable[[], float] = time.monotonic) -> None:
        self._folder = folder
        self._clock = clock
        self._last = Snapshot()
        self._unchanged_since: dict[tuple[Path, State], float] = {}
        self._folder_states: dict[Path, State] = {}
        self._next_look = clock()

    def is_due(self) -> bool:
        """Whether a look may find something new. This costs one system call for each folder."""
        if self._last.unfinished or self._clock() >= self._next_look:
            return True
        return any(_state(folder) != state for folder, state in self._folder_states.items())

    def look(self, is_last: bool = False) -> Snapshot:
        """Look at all files. The last look waits for nothing: it takes every file that has stopped changing."""
        began = time.thread_time()
        folder_states = {folder: _state(folder) for folder in self._folder_states}  # first, so that no change is missed
        entries = walk_folder(self._folder) if os.path.isdir(self._folder) else ()
        paths = [entry.path for entry in entries]
        events = {path: list_images(path) for path in paths if is_event_file(path)}
        logged = {path: found for path, found in events.items() if found.images or found.problem}
        states = {path: _state(path) for path in paths if path not in events and not OF_TRAINER.search(path.name)}
        now = self._clock()
        self._unchanged_since = {file: self._unchanged_since.get(file, now) for file in states.items()}
        complete = {
            path: state
            for (path, state), since in self._unchanged_since.items()
            if self._last.complete.get(path) == state or now - since >= (QUIET_S if is_last else _quiet_needed(path))
        }
        complete |= dict.fromkeys(logged, ())
        is_busy = any(now - since < QUIET_S for since in self._unchanged_since.values())
        self._last = Snapshot(complete, frozenset(states.keys() - complete.keys()), is_busy, logged)

        folders = {self._folder, *(path.parent for path in states)}
        self._folder_states = {folder: folder_states.get(folder, ()) for folder in folders}
        pause = (time.thread_time() - began) / IDLE_CPU_FRACTION
        self._next_look = now + min(max(pause, SHORTEST_PAUSE_S), LONGEST_PAUSE_S)
        return self._last


def may_become_sample(path: Path) -> bool:
    """Whether a file is an image, a video or an array of samples by its name, or has a temporary name."""
    return (
        path.suffix.lower() in (*FOOTAGE_SUFFIXES, *ARRAYS)
        or is_named_as_samples(path.name)
        or bool(TEMPORARY_NAME.search(path.name))
    )


def _quiet_needed(path: Path) -> float:
    """Seconds for which a file must stay as it is now, before it is read."""
    if not may_become_sample(path):
        return QUIET_S
    if TEMPORARY_NAME.search(path.name) or not os.path.isfile(path):
        return PATIENCE_S
    return {True: QUIET_S, None: QUIET_WITHOUT_END_MARK_S, False: PATIENCE_S}[has_end(path)]


def _state(path: Path) -> State:
    with suppress_file_faults(OSError):
        return state_of(path)
    return ()

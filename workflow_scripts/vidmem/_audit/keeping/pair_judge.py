"""Two items of a corpus, compared by their files: what they share, and which is the better version."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from functools import lru_cache

import numpy as np

from ..._base.cache import Entry
from ..._base.machine.faults import raise_if_machine_fault
from ...errors import ClipError, VidmemError
from ..extract.indexing import Features
from ..footage.second_look import keyframe_scores
from ..footage.shared_footage import Shared, Span, shared_footage
from ..footage.traits import links_on
from ..footage.versions import Version, Versions, compare_versions
from .pairs import NOT_COMPARED, Origin, Rows

UNREAD = Version(("not readable enough to be compared with",))
NO_SPAN = Span(*[np.nan] * 4)
KEPT_PAIRS, KEPT_VIDEOS = 2**16, 1024
"""Results and features that stay in memory."""


class PairJudge:
    """An _audit.keeping.pairs.Judge that works through the cache. `video_of` gives the features of a clip id."""

    def __init__(self, video_of: Callable[[str], Features]) -> None:
        self._video_of = lru_cache(KEPT_VIDEOS)(video_of)
        self._in_order = lru_cache(KEPT_PAIRS)(self._compare)

    def _entry(self, name: str, other: str, *parts: object) -> Entry:
        videos = map(self._video_of, (name, other))
        return Entry(*((video.recording.key, video.keyframes, video.descriptors) for video in videos), *parts)

    def _compare(self, name: str, other: str) -> Shared:
        entry = self._entry(name, other, "shared")
        relation, spans, *others = entry.get(lambda: shared_footage(self._video_of(name), self._video_of(other)))
        return Shared(relation, tuple(Span(*span) for span in spans), *others)

    def shared(self, name: str, other: str) -> Shared:
        """What two items share. Raises ClipError or VidmemError if a file cannot be read again."""
        return self._in_order(name, other) if name < other else self._in_order(other, name).swapped()

    def rows(self, name: str, other: str) -> Rows:
        """The same as rows of a table. An error becomes their reason, and an item without features has none."""
        try:
            videos = self._video_of(name), self._video_of(other)
        except KeyError:
            return []
        score = float(keyframe_scores(*videos).max())
        try:
            return rows_of(name, other, score, self.shared(name, other))
        except (VidmemError, ClipError) as error:
            reason = error.reason if isinstance(error, ClipError) else str(error)
            return rows_of(name, other, score, Shared(NOT_COMPARED), reason)

    def versions(self, name: str, other: str, shared: Shared) -> Versions:
        """See compare_versions. If a file cannot be read again, neither stands for the other."""
        try:
            entry = self._entry(name, other, repr(shared), "versions")
            found = entry.get(lambda: compare_versions(self._video_of(name), self._video_of(other), shared))
        except (VidmemError, ClipError, OSError) as error:
            raise_if_machine_fault(error)
            return UNREAD, UNREAD
        first, second = (Version(tuple(defects), blemish) for defects, blemish in found)
        return first, second

    def origin(self, name: str) -> Origin:
        """Where an item lies. Frames in memory and lost files lie nowhere."""
        video = self._video_of(name).recording
        if not os.path.isfile(video.file):
            return Origin(name)
        place = repr((os.path.realpath(video.file), video.part, video.start_s, video.end_s, video.crop))
        return Origin(place, links_on(video.file), video.fingerprint, os.stat(video.file).st_mtime_ns)


def rows_of(name: str, other: str, score: float, shared: Shared, reason: str = "") -> Rows:
    """A row for each span that two items share; none if they have no relation."""
    pair: Mapping[str, object] = {"query": name, "other": other, "score": min(1.0, score), "reason": reason}
    return [{**pair, **shared._asdict(), **span._asdict()} for span in shared.spans or [NO_SPAN] if shared.relation]

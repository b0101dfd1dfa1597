"""Two items of a corpus, compared by their files: what they share, and which is the better version."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Mapping
from functools import lru_cache
from itertools import product

import numpy as np
import pandas as pd

from ..._base.cache import Entry
from ..._base.machine.faults import raise_if_machine_fault
from ..._base.reasons import Code, mentions
from ..._inputs.datasets.recording import Recording
from ...errors import ClipError, VidmemError
from ..extract.indexing import Features
from ..footage.damage import intact_parts
from ..footage.second_look import keyframe_scores
from ..footage.shared_footage import NEAR, Shared, Span, shared_footage
from ..footage.traits import links_on
from ..footage.versions import Version, Versions, compare_versions
from .pairs import LEAKING, NOT_COMPARED, Origin, Rows

UNREAD = Version(("not readable enough to be compared with",))
DAMAGED_COPY = "one is damaged, and the other has what is left of it"
NO_SPAN = Span(*[np.nan] * 4)
KEPT_PAIRS, KEPT_VIDEOS = 2**16, 1024
"""Results and features that stay in memory."""


class PairJudge:
    """An _audit.keeping.pairs.Judge that works through the cache.

    Args:
        video_of: gives the features of a clip id.
        damaged: see damaged_videos.
    """

    def __init__(self, video_of: Callable[[str], Features], damaged: Collection[str] = ()) -> None:
        self._damaged = damaged
        self._video_of = lru_cache(KEPT_VIDEOS)(video_of)
        self._intact_parts = lru_cache(KEPT_VIDEOS)(self._parts_of)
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

    def _parts_of(self, name: str) -> list[Features]:
        return intact_parts(self._video_of(name)) if name in self._damaged else [self._video_of(name)]

    def _share_intact_frames(self, name: str, other: str) -> bool:
        """Damaged frames contradict every copy, so a video that has some is compared again without them."""
        if name not in self._damaged and other not in self._damaged:
            return False
        parts = product(self._intact_parts(name), self._intact_parts(other))
        return any(shared_footage(*pair).relation in LEAKING for pair in parts)

    def score(self, name: str, other: str) -> float:
        """The GSSCD of two items; 0 if one has no features."""
        try:
            return float(keyframe_scores(self._video_of(name), self._video_of(other)).max())
        except KeyError:
            return 0.0

    def rows(self, name: str, other: str) -> Rows:
        """The same as rows of a table. An error becomes their reason, and an item without features has none."""
        try:
            videos = self._video_of(name), self._video_of(other)
        except KeyError:
            return []
        score = float(keyframe_scores(*videos).max())
        try:
            shared = self.shared(name, other)
            if shared.relation not in LEAKING and self._share_intact_frames(name, other):
                return rows_of(name, other, score, Shared(NEAR), DAMAGED_COPY)
            return rows_of(name, other, score, shared)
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
        """Where an item lies."""
        return origin_of(name, self._video_of(name).recording)


def origin_of(name: str, video: Recording) -> Origin:
    """Where the recording of an item lies. Frames in memory and lost files lie nowhere."""
    if not os.path.isfile(video.file):
        return Origin(name)
    return Origin(
        repr((os.path.realpath(video.file), video.part, video.start_s, video.end_s, video.crop)), links_on(video.file)
    )


def damaged_videos(clips: pd.DataFrame) -> set[str]:
    """The ids of the videos of a clip table that have damaged frames."""
    return set(clips.loc[mentions(clips, Code.DAMAGED_FRAMES), "clip_id"])


def rows_of(name: str, other: str, score: float, shared: Shared, reason: str = "") -> Rows:
    """A row for each span that two items share; none if they have no relation."""
    pair: Mapping[str, object] = {"query": name, "other": other, "score": min(1.0, score), "reason": reason}
    return [{**pair, **shared._asdict(), **span._asdict()} for span in shared.spans or [NO_SPAN] if shared.relation]

"""What the files of a corpus prove without a search: which are equal, and which are damaged copies of others.

Special cases:
    * Items with equal bytes or equal pixels are duplicates, however many there are and however little they show. So are equal
      files that cannot be decoded, unless they are empty.
    * A damaged video never replaces another file, unless that has the same bytes. Nor is a file replaced of which only a part
      was read, such as a video beyond `longest_video_s` or an image file with further images.
"""

from __future__ import annotations

import json
import math
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping

import pandas as pd

from ..._base.machine.faults import suppress_file_faults
from ..._base.reasons import Code, mentions
from ..._inputs.datasets.recording import SLACK_S, Recording
from ..._inputs.video.files import check_file
from ...errors import ClipError, VidmemError
from ..footage.damage import is_damaged_copy, marks_of
from ..footage.exact import byte_digest, has_only_the_same, pixel_digest
from ..footage.shared_footage import DUPLICATE, NEAR, Shared, Span
from ..footage.traits import file_of
from ..footage.versions import Version, Versions
from .pair_judge import DAMAGED_COPY, NO_SPAN, PairJudge, origin_of, rows_of
from .pairs import LEAKING, Origin, Rows, pair_table

DAMAGED = "a damaged version of"
PARTLY_READ = "perhaps only a part of"
MAX_WHOLE_FILES = 8
"""Files with which one is compared byte by byte. Uncompressed images may have a mark in common by the thousand."""


class FileJudge:
    """An _audit.keeping.pairs.Judge that looks at bytes first, and leaves the rest to a judge of pixels.

    Args:
        clips: the clip table of the corpus.
        unread: clip id -> where it lies, for the items that could not be decoded.
    """

    def __init__(self, judge: PairJudge, clips: pd.DataFrame, unread: Mapping[str, Recording]) -> None:
        self._judge = judge
        self._videos = {name: video for name, video in unread.items() if _unless_lost(_has_bytes, video)}
        self._damaged: set[str] = set()
        self._partly_read = set(clips.loc[mentions(clips, Code.FURTHER_IMAGES), "clip_id"])
        alike: dict[object, list[str]] = defaultdict(list, {None: [*self._videos]})
        for name, pixels, provenance in zip(clips["clip_id"], clips["pixels"], clips["provenance"]):
            if name not in self._videos and (video := Recording.of_provenance(provenance)):
                self._videos[name] = video
                alike[pixels or video.fingerprint, video.frames].append(name)
                seconds = defaultdict(float, json.loads(provenance).get("seconds", {}))
                if seconds["lost"]:
                    self._damaged.add(name)
                if seconds["present"] > seconds["compared"] + seconds["lost"] + SLACK_S:
                    self._partly_read.add(name)
        self._bytes: dict[str, str] = {}
        self._first_equal: dict[str, str] = {}
        for names in alike.values():
            if len(names) > 1:
                self._find_equal(sorted(names))

    def _find_equal(self, names: list[str]) -> None:
        """Only one file of equal bytes is decoded, and none if all have the same."""
        by_bytes = defaultdict(list)
        for name in names:
            self._bytes[name] = _unless_lost(byte_digest, self._videos[name]) or f"only {name}"
            by_bytes[self._bytes[name]].append(name)
        firsts: dict[str, str] = {}
        for digest, equal in by_bytes.items():
            video = self._videos[equal[0]]
            pixels = _unless_lost(pixel_digest, video) if len(by_bytes) > 1 and video.frames else None
            self._first_equal |= dict.fromkeys(equal, firsts.setdefault(pixels or digest, equal[0]))

    def _are_equal(self, name: str, other: str) -> bool:
        return self._first_equal.get(name, name) == self._first_equal.get(other, other)

    def _have_equal_bytes(self, name: str, other: str) -> bool:
        return self._bytes.get(name, name) == self._bytes.get(other, other)

    def is_exact_copy(self, name: str, other: str) -> bool:
        """Whether an item has the bytes of another, or its pixels and nothing of its own, such as sound or metadata."""
        if self._have_equal_bytes(name, other):
            return True
        if not self._are_equal(name, other) or any(one in self._damaged or one in self._partly_read for one in (name, other)):
            return False
        return bool(_unless_lost(has_only_the_same, self._videos[name], self._videos[other]))

    def completed(self, found: pd.DataFrame, against: set[str]) -> pd.DataFrame:
        """The pairs that a search has found, a table of PAIR_TYPES, with enough further ones to connect all equal files.

        Args:
            against: the items of the other set, among which no pairs are sought.
        """
        groups = defaultdict(list)
        for name in sorted(self._first_equal, key=lambda name: (name in against, name)):
            groups[self._first_equal[name]].append(name)
        pairs = [(first, name) for first, *others in groups.values() for name in others]
        searched = [*zip(found["query"], found["other"])]
        pairs += [pair for pair in searched if self._are_equal(*pair)]
        rows = [row for pair in dict.fromkeys(pairs) if not against >= {*pair} for row in self.rows(*pair)]
        known = {frozenset(pair) for pair, relation in zip(searched, found["relation"]) if relation in LEAKING}
        repeated = {name for _, *others in groups.values() for name in others}
        for pair in self._with_common_marks([name for name in self._videos if name not in repeated]):
            if frozenset(pair) not in known and not against >= {*pair}:
                rows += self._as_damaged_copies(*pair)
        return pd.concat([found.loc[[not self._are_equal(*pair) for pair in searched]], pair_table(rows)], ignore_index=True)

    def _with_common_marks(self, names: list[str]) -> Iterator[tuple[str, str]]:
        """Each pair of items of which one has the last mark of the other."""
        marks = ((name, mark) for name in names for mark in _unless_lost(marks_of, self._videos[name]) or ())
        table = pd.DataFrame(marks, columns=["name", "mark"])
        table = table.groupby("name").tail(1).merge(table.groupby("mark").head(MAX_WHOLE_FILES), on="mark")
        yield from sorted({(min(pair), max(pair)) for pair in zip(table["name_x"], table["name_y"]) if pair[0] != pair[1]})

    def _as_damaged_copies(self, name: str, other: str) -> Rows:
        videos = [self._videos[one] for one in (name, other) if one in self._videos]
        if len(videos) < 2 or not any(_unless_lost(is_damaged_copy, *videos[::order]) for order in (1, -1)):
            return []
        return rows_of(name, other, self._judge.score(name, other), Shared(NEAR), DAMAGED_COPY)

    def rows(self, name: str, other: str) -> Rows:
        """What two items share; no row if nothing."""
        if self._are_equal(name, other):
            videos = self._videos[name], self._videos[other]
            seconds = videos[0].frames / videos[0].fps if videos[0].frames > 1 and videos[0].fps else math.nan
            span = Span(*(video.start_s + end for video in videos for end in (0, seconds))) if seconds > 0 else NO_SPAN
            return rows_of(name, other, 1.0, Shared(DUPLICATE, (span,), 0.0, 0.0, has_one_view=True))
        rows = self._judge.rows(name, other)
        return rows if rows and rows[0]["relation"] in LEAKING else self._as_damaged_copies(name, other) or rows

    def versions(self, name: str, other: str, shared: Shared) -> Versions:
        """What speaks against each of two duplicates."""
        if self._have_equal_bytes(name, other):
            return Version(), Version()
        versions = []
        for one, partner, version in zip((name, other), (other, name), self._judge.versions(name, other, shared)):
            defects = [DAMAGED] if one in self._damaged else []
            defects += [PARTLY_READ] if partner in self._partly_read else []
            versions.append(version._replace(defects=(*defects, *version.defects)))
        return versions[0], versions[1]

    def origin(self, name: str) -> Origin:
        """Where an item lies."""
        return origin_of(name, self._videos[name]) if name in self._videos else Origin(name)


def _has_bytes(video: Recording) -> bool:
    if (file := file_of(video)) is not None:
        check_file(file)
    return file is not None


def _unless_lost[Found](read: Callable[..., Found], *videos: Recording) -> Found | None:
    """What is read from some files; None if one of them cannot be read."""
    with suppress_file_faults(ClipError, VidmemError, OSError):
        return read(*videos)
    return None

"""Lists with a start and an end: each row is a segment of a video. Standard library only, until a video is opened.

Special cases:
    * The start may be in a column `start_s`, `start`, `start_time`, `start_sec`, `time_start`, `start_timestamp` or
      `clip_start`, also with `begin` for `start`. The column of the end has `end` or `stop` in that place. `from_timestamp`
      and `to_timestamp` work, too.
    * Times are seconds, `MM:SS` or `HH:MM:SS.mmm`. Frames are counted from 0, at the rate in a column `fps`, or else at that
      of the file.
    * The frame at the end is not included. An empty end, or -1, is the end of the file. `duration` does not count beside
      `start_s`.
    * A row with a wrong time is read to the end of its file, and the inventory says so. A segment that begins after its
      file's end is `undecodable`.
    * The first segment or episode of a video has the clip id of the whole video. `--sources COLUMN` reads the row of each
      segment.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from ...._base.lists.list_cells import real_number
from ...._base.lists.list_columns import find_columns
from ...._base.machine.faults import suppress_file_faults
from ....errors import VidmemError
from ...video.files import state_of
from .guesses import spread
from .item import IMAGE_SUFFIXES, Item
from .part_ids import PartIds

SEGMENTS = "segments"
ALREADY_CUT = "already_cut"
"""Marks in Item.read_as: of a segment, and of a file that is read whole because its times are those of another video."""
WRONG_TIMES = "wrong_times"
"""Mark of a row whose cells state no segment. The row is read without them."""
TIME_NAMES = (
    "{}_s|{}_sec|{}_secs|{}_second|{}_seconds|{}_time_s|{}_time_sec|{}_time_seconds|{} time (seconds)|{}_time|{}time|time_{}|"
    "{}_timestamp|timestamp_{}|{}_timecode|{}|clip_{}|segment_{}|t_{}|{}_ms|{}_time_ms|{}_frame|frame_{}"
)
"""Names of columns, with a gap for a word such as 'start'. The first that a list has counts."""
START = "|".join(name.format(word) for name in TIME_NAMES.split("|") for word in ("start", "begin")) + "|from_timestamp"
END = "|".join(name.format(word) for name in TIME_NAMES.split("|") for word in ("end", "stop")) + "|to_timestamp"
DURATION = "duration|duration_s|duration_sec|duration_seconds|duration_ms"
RATE = "fps|frame_rate"
CLOCK = re.compile(r"(?:0 days )?(?:(\d+):)?(\d+):([0-5]?\d(?:[.,]\d+)?)")
DATE = re.compile(r"\d{4}[-/]\d\d[-/]\d\d")
TO_THE_END = ("", "-1", "-1.0", "inf")
FIRST_ROWS = 1000
PROBED_ROWS = 16
"""So many of the first rows of a list are compared with the lengths of their files."""
SLACK_S = 0.5
"""Lists round their times to whole seconds."""

Cells = Mapping[str, str]


class Span(NamedTuple):
    """Seconds from the first frame of a file. The end is not part of it; None stands for the end of the file."""

    start_s: float
    end_s: float | None


class TimeColumns:
    """The columns of a list that say where its segments start and end.

    Attributes:
        wanted: these columns as read_list takes them; none if the list has no start or no end.
        are_ours: whether the list has vidmem's own name for the start, which always counts within the listed file.
    """

    def __init__(self, names: Sequence[str]) -> None:
        self._names = find_columns(names, (START, END, DURATION, RATE))
        ours = find_columns(names, ["start_s"])
        self._names |= ours
        self.are_ours = bool(ours)
        # The column start_s is older than segments, and a duration beside it may be that of the file.
        has_duration = "duration" in self._names and not self.are_ours
        self._end = "end_s" if "end_s" in self._names else "duration"
        has_times = "start_s" in self._names and ("end_s" in self._names or has_duration)
        self.wanted = [f"{key}|{name}" for key, name in self._names.items()] if has_times else []

    def span(self, row: Cells, file: Path) -> Span | None:
        """The segment of a row; None for an image, and for a row without times.

        Raises:
            ValueError: a cell is no time, or the end is not after the start.
        """
        if file.suffix.lower() in IMAGE_SUFFIXES or DATE.match(row["start_s"]):
            return None
        start = self._seconds(row, "start_s", file) if row["start_s"] else 0.0
        if row[self._end] in TO_THE_END:
            return Span(start, None) if start else None
        end = self._seconds(row, self._end, file)
        if start is None or end is None:  # reading says what is wrong with the file
            return None
        if self._end == "duration":
            end = round(start + end, 6)
        if end <= start:
            raise ValueError("the end is not after the start")
        return Span(start, end)

    def _seconds(self, row: Cells, key: str, file: Path) -> float | None:
        """A cell in seconds; None for the number of a frame in a file that cannot be opened."""
        name = self._names[key]
        number = parse_time(row[key])
        if "frame" in name.lower():
            rate = parse_time(row["fps"]) if row.get("fps") else _header(file).rate
            return round(number / rate, 6) if rate else None
        return number / 1000 if name.lower().endswith("ms") else number

    def evidence(self, rows: Iterable[tuple[int, Cells]], file_of: Callable[[str], Path]) -> int:
        """How many more of some rows lie within a longer file than are times in another video.

        Many data sets come as clips, with the times at which these were cut from their originals.
        """
        first = [row for _, row in islice(rows, FIRST_ROWS)]
        votes = 0
        for row in spread(first, PROBED_ROWS):
            with suppress(VidmemError, ValueError):  # listing deals with such rows
                file = file_of(row["path"])
                span = self.span(row, file)
                if span is None or not (length := _header(file).seconds):
                    continue
                end = span.end_s or length
                lasts_as_long = abs(end - span.start_s - length) <= SLACK_S
                if span.start_s < length and end <= length + SLACK_S:
                    votes += not lasts_as_long
                elif lasts_as_long or span.start_s >= length:
                    votes -= 1
        return votes


def parse_time(text: str) -> float:
    """A number, or the time of a clock in seconds. Raises ValueError for anything else, and for a negative number.

    >>> [*map(parse_time, ("2.5", "2.5s", "1:02", "01:00:02,500"))]
    [2.5, 2.5, 62.0, 3602.5]
    """
    if clock := CLOCK.fullmatch(text):
        return round(3600 * int(clock[1] or 0) + 60 * int(clock[2]) + float(clock[3].replace(",", ".")), 6)
    number = real_number(text.removesuffix("s").strip())
    if number < 0:
        raise ValueError("")
    return number


class Header(NamedTuple):
    """Length and frame rate of a video; 0 for what is not known."""

    seconds: float = 0.0
    rate: float = 0.0


def _header(file: Path) -> Header:
    with suppress_file_faults(Exception):  # decoders may raise anything on a damaged file
        return _read_header(file.absolute(), state_of(file))
    return Header()


@lru_cache(maxsize=1024)
def _read_header(file: Path, state: tuple[int, ...]) -> Header:
    from ...video.reader import open_video

    with open_video(file) as video:
        return Header(video.length or 0.0, float(video.stream.average_rate or video.stream.guessed_rate or 0))


def segment_of(whole: Item, span: Span, ids: PartIds) -> Item:
    """A segment of the item of a whole file. The segments of one file are of one training source."""
    start = _number(span.start_s)
    name = f"{whole.name} (from {start} s)" if span.end_s is None else f"{whole.name} ({start} to {_number(span.end_s)} s)"
    return replace(
        whole,
        clip_id=ids.of(whole.clip_id, *span),
        name=name,
        example=name,
        start_s=span.start_s,
        end_s=span.end_s,
        scene=whole.name,
        read_as=(*whole.read_as, SEGMENTS),
    )


def _number(seconds: float) -> str:
    return f"{seconds:.3f}".rstrip("0").rstrip(".")

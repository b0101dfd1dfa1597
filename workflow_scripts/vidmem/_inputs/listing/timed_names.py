"""Find the recording from which a video was cut, by the time range in its name. Standard library only.

Special cases:
    * These names have an id and a time range: `abcDEF12345_000010_000020.mp4`, `talk_12.5-17.0.mp4`,
      `talk-00.01.02.000-00.01.10.000.mp4` and `talk_3_0to120.mp4`. Times may also be written as `00-01-02`, `1:02`, `1m02s`,
      `1500ms` or `start10_end20`.
    * Plain numbers, as in `clip_01_05.mp4`, are times only after an id of YouTube.
    * A label or a number after the times is ignored. But numbers before a label may be settings, as in `cfg_3.5_7.5_cat.mp4`.
      So they are read as seconds only if the first number differs between most files of that id.
    * The number of a cut, as in `talk_seg2_10s-20s.mp4` or `02_talk_10s-20s.mp4`, is ignored if the times advance with it.
      Otherwise `talk_2` and `talk_3` stay two recordings.
    * If no id comes before the times, as in `clip_10s-20s_talk.mp4`, the text after them is the id.
"""

from __future__ import annotations

import os
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from ..datasets.items.item import IMAGE_SUFFIXES

LONGEST_CLIP_S = 3600
"""Two numbers that lie further apart are not the start and the end of a clip."""
UNIT_SECONDS = {"h": 3600, "m": 60, "ms": 0.001}
GAP = r"[-_. ,@()\[\]]"
UNTIL = r"(?:[_ ]?(?:--?|[~\u2013])[_ ]?|__?|[-_ ]?to[-_ ]?|[-_ ]end[-_= ]?)"
NUMBER = r"\d+(?:\.\d+)?"
COLON = r"[:\uff1a]"
"""yt-dlp writes a wide colon where a system allows none."""
YOUTUBE_ID = r"(?=.{0,10}[a-z])(?=.{1,10}[A-Z])(?!.{0,5}[a-z]{3}[-_]?[A-Z][a-z]{2})[\w-]{11}"
"""Eleven characters in mixed case that are no words."""
CUT_WORD = r"(?:seg(?:ment)?|cut|(?:sub)?clip|scene|shot|part|chunk|trim(?:med)?)"
CUT_NUMBER = re.compile(rf"(?:^|{GAP}+){CUT_WORD}[-_ ]?(\d{{1,6}})(?:of\d+)?(?![^\W_])|^(\d{{1,3}})(?={GAP}+[^\W\d_])", re.I)
NO_RECORDING = re.compile(rf"{CUT_WORD}?|seg(?:ment)?[-_ ]?\d+", re.I)
"""If only this precedes a range, the name of the recording follows it."""


def _form(start: str, end: str = "", before: str = rf"(?:(?P<id>.*){GAP})?", until: str = UNTIL) -> re.Pattern[str]:
    return re.compile(rf"{before}(?:start=?)?(?P<start>{start}){until}(?P<end>{end or start})(?P<label>{GAP}.*)?")


EXACT = _form(rf"\d\d?(?:(?:[-_.]|{COLON})\d\d){{2}}[-_.,]\d{{3}}")
"""A clock with milliseconds, as LosslessCut writes it. Unlike the other forms, it cannot be a date."""
CLEAR_FORMS = (
    EXACT,
    _form(rf"\d\d(?:[.:]\d\d){{2}}(?:\.\d+)?|\d\d?(?:{COLON}\d\d){{1,2}}(?:\.\d+)?"),
    _form(r"0\d?(?:-\d\d-|_\d\d_|\.\d\d\.)\d\d(?:\.\d+)?"),
    _form(r"0\d{5}"),  # Kinetics; the zero tells it from a date
    _form(r"\d+", before=r"(?P<id>.+)_\d+_", until="to"),  # OpenVid numbers the clips of a video, too
    _form(NUMBER, before=rf"(?P<id>.+){GAP}(?:start|from|frames)[-_= ]?"),
)
VAGUE_FORMS = (
    _form(rf"\d+\.\d+|(?:\d+h)?(?:\d+m)?{NUMBER}(?:s|sec|ms)(?:\d+ms)?"),
    _form(r"\d+", r"\d+(?:s|sec)", before=r"(?P<id>.+)[_ (\[]", until="-"),
    _form(r"\d+", before=rf"(?P<id>{YOUTUBE_ID}|.*\[[\w-]{{11}}\]){GAP}+"),
)
"""Within a name, these may also be settings or decades: cfg_3.5_7.5_cat, hits_80s-90s_01."""


class Cut(NamedTuple):
    """What the name of a video says. Times are in seconds, or in frames.

    Attributes:
        is_span: whether the two numbers can be the start and the end of a clip.
        has_label: whether text follows them.
        is_vague: whether they count as times only if the other cuts of the recording agree.
    """

    recording: str
    start: float
    end: float
    is_span: bool
    has_label: bool
    is_vague: bool


def recordings_of(names: Mapping[str, str]) -> dict[str, str]:
    """Key -> recording, for those of some file names that have a time range.

    >>> recordings_of({"a": "talk-00.01.00.000-00.01.02.000-seg1.mp4", "b": "VID_20240101_120000.mp4"})
    {'a': 'talk'}
    """
    cuts = {key: cut for key, name in names.items() if (cut := cut_in(name))}
    joined = _without_cut_numbers([*cuts.values()])
    named = defaultdict[str, dict[str, Cut]](dict)
    for key, cut in cuts.items():
        named[joined.get(cut.recording, cut.recording)][key] = cut
    return {key: recording for recording, own in named.items() for key in _credible(own)}


def cut_in(name: str) -> Cut | None:
    """The range in the name of a video's file or folder; None if it has none."""
    stem, ending = os.path.splitext(name)
    has_ending = ending[1:].isalnum() and not ending[1:].removesuffix("s").isdigit()  # a folder of frames has none
    return None if ending.lower() in IMAGE_SUFFIXES else _cut_of(stem if has_ending else name)


def _cut_of(stem: str) -> Cut | None:
    """The last range of a name counts, because the name of the recording may hold a date and a time."""
    matches = filter(None, (form.fullmatch(stem) for form in (*CLEAR_FORMS, *VAGUE_FORMS)))
    found = max(matches, key=lambda match: match.end("end"), default=None)
    if not found:
        return None
    while outer := EXACT.fullmatch(found["id"] or ""):  # a cut of a cut
        found = outer
    recording = found["id"] or ""
    if not re.fullmatch(YOUTUBE_ID, recording):
        recording = recording.rstrip("-_ ([")
    label = (found["label"] or "").lstrip("-_. )]")
    if NO_RECORDING.fullmatch(recording) and re.search(r"[^\W\d_]", CUT_NUMBER.sub("", label)):
        recording = label
    start = _seconds(found["start"])
    end = _seconds(found["end"])
    is_span = found.re is EXACT or 0 < end - start <= LONGEST_CLIP_S
    return Cut(recording, start, end, is_span, bool(label), found.re in VAGUE_FORMS) if recording else None


def _credible(cuts: Mapping[str, Cut]) -> Mapping[str, Cut]:
    """Those cuts of one recording whose numbers are times. If one name is no span, all like it have dates or counters."""
    spans = {(cut.start, cut.end) for cut in cuts.values()}
    do_starts_differ = len({start for start, _ in spans}) > max(1, len(spans) / 2)  # a sweep of settings repeats each
    if all(cut.is_span and (do_starts_differ or not cut.is_vague) for cut in cuts.values()):
        return cuts
    bare = {key: cut for key, cut in cuts.items() if not cut.has_label}
    return bare if all(cut.is_span for cut in bare.values()) else {}


def _without_cut_numbers(cuts: Sequence[Cut]) -> dict[str, str]:
    """'talk-seg2' -> 'talk', where each number has one range, and these advance with it. Else it numbers recordings."""
    numbered = defaultdict[str, set[tuple[int, float, str]]](set)
    for cut in cuts:
        if numbers := [*CUT_NUMBER.finditer(cut.recording)]:
            last = numbers[-1]
            if rest := (cut.recording[: last.start()] + cut.recording[last.end() :]).strip("-_. "):
                numbered[rest].add((int(last[1] or last[2]), cut.start, cut.recording))
    joined: dict[str, str] = {}
    for rest, own in numbered.items():
        if len(own) > 1 and all(one[0] < later[0] and one[1] < later[1] for one, later in pairwise(sorted(own))):
            joined |= {recording: rest for _, _, recording in own}
    return joined


def _seconds(time: str) -> float:
    """A time in a name.

    >>> _seconds("00.01.02.500"), _seconds("1:02.5"), _seconds("12.25s"), _seconds("1m30s")
    (62.5, 62.5, 12.25, 90.0)
    """
    if re.fullmatch(rf"\d+{COLON}{NUMBER}", time):
        time = f"0:{time}"
    if clock := re.fullmatch(r"(\d+)[\W_](\d+)[\W_](\d+)[\W_]?(\d*)", time):
        return 3600 * int(clock[1]) + 60 * int(clock[2]) + float(f"{clock[3]}.{clock[4]}")
    return sum(float(number) * UNIT_SECONDS.get(unit, 1) for number, unit in re.findall(rf"({NUMBER})([a-z]*)", time))

"""The two closest frames of the pairs that have no preview, so that the viewer has something to show of each."""

from __future__ import annotations

from collections.abc import Sequence

from ..._audit.decide.results import Results
from ..._records.match import Match
from .page_rows import PagePair
from .thumbnails import FrameId, Thumbnails, base64_bytes, thumbnails_of

PER_PREVIEW = 10
"""Pairs that get stills, for each that `report.pairs` allows a preview. A still costs about a tenth of one."""
SIDE = 160
"""Most pixels along the longer side of a still."""
AT_ONCE = 32
"""Pairs whose frames are read together. Their clips are then in memory."""


def frames_of(run: Results, match: Match) -> tuple[FrameId, FrameId]:
    """The frame of the training item and that of the sample that gave the score of a match."""
    return (
        FrameId(f"corpus-{run.models[match.model]['corpus']}", match.source, match.source_frame),
        FrameId(f"generated-{match.model}", match.sample, match.sample_frame),
    )


def add_stills(run: Results, pairs: Sequence[PagePair], thumbnails: Thumbnails, room: int, threads: int) -> None:
    """Give some pairs their `stills`, in their order, until the new thumbnails fill so many bytes.

    A pair whose frames are among the `thumbnails` anyway always gets them.
    """
    wanted = [frames_of(run, pair.match) for pair in pairs]
    due = wanted[: PER_PREVIEW * run.settings["report"]["pairs"]]
    for first in range(0, len(due), AT_ONCE):
        frames = dict.fromkeys(frame for both in due[first : first + AT_ONCE] for frame in both)
        made = thumbnails_of(run.frames, [frame for frame in frames if frame not in thumbnails.numbers], SIDE, threads)
        room -= base64_bytes(made)
        if room < 0:
            break
        thumbnails.add(made)
    for pair, (source, sample) in zip(pairs, wanted):
        if source in thumbnails.numbers and sample in thumbnails.numbers:
            pair.stills = thumbnails.numbers[source], thumbnails.numbers[sample]

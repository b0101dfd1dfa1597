"""The seconds that were compared of videos that were read whole, summed over the parts of a clip table."""

from __future__ import annotations

import heapq
import json
from array import array
from collections.abc import Iterable, Iterator, Mapping
from itertools import count, groupby
from operator import itemgetter

import pandas as pd

from .._base.identity import TextHash
from .._base.packed import PackedSort
from .._records.coverage import PartialVideo, SideCoverage, SideDetails

NAMED = 20
"""Most files of a side that a verdict names as compared in part or as unread, and most patterns that it names as excluded."""
SECONDS = ("compared", "present", "lost")


class CoveredVideos:
    """The coverage of one side. A file that is listed with several starts, and no ends, counts once."""

    def __init__(self) -> None:
        self._clips = PackedSort()
        self._fingerprints = PackedSort()
        self._n_without_motion = 0

    def add(self, clips: pd.DataFrame, is_compared: pd.Series, n_flows: Mapping[str, int] | None) -> None:
        """Take in a part of the clip table.

        Args:
            is_compared: whether each row is of this side. The others count only for the hash.
            n_flows: each clip whose flow is due -> its flow fields; None if none is due yet.
        """
        columns = (clips[name].tolist() for name in ("clip_id", "provenance", "count", "fps"))
        for counts, clip_id, provenance, n_frames, fps in zip(is_compared.tolist(), *columns):
            about = json.loads(provenance)
            if recording := about.get("recording"):
                self._fingerprints.extend([recording.get("fingerprint", "")])
                if counts and n_flows and clip_id in n_flows:  # the file may have been gone or changed when its flow was due
                    self._n_without_motion += n_flows[clip_id] < recording["frames"] - 1
            if counts and fps > 0:
                held = (n_frames > 1) * n_frames / fps
                own = about.get("seconds", {"compared": held, "present": held, "lost": 0.0, "why": ""})
                key = f"{recording['file']}\0{recording['part']}" if recording and "end_s" not in about else clip_id
                file = own["why"] and (about.get("file") or clip_id)
                self._clips.extend([[key, clip_id, own["present"], own["compared"], own["lost"], own["why"], file]])

    def sha256(self) -> str:
        """The hash of the fingerprints of all files."""
        return TextHash(self._fingerprints).hexdigest()

    def coverage(self) -> SideCoverage:
        """The keys of the side. Files are summed in the order of their ids, so that no rounding depends on the shards."""
        seconds = {name: array("d") for name in SECONDS}

        def partial_files() -> Iterator[dict]:
            for _, present, compared, lost, why, file in PackedSort(self._longest_of_each_file()):
                for name, value in zip(SECONDS, (compared, present, lost)):
                    seconds[name].append(value)
                if why:
                    yield {"file": file, "compared": compared, "present": present, "why": why}

        named = partial_keys(partial_files())
        if self._n_without_motion:
            named["n_without_motion"] = self._n_without_motion
        compared, present, lost = (round(sum(seconds[name]), 2) for name in SECONDS)
        return {"compared_s": compared, "present_s": present, "lost_s": lost, **named}

    def _longest_of_each_file(self) -> Iterator[list]:
        for _, group in groupby(self._clips, itemgetter(0)):
            clips = list(group)
            first_id = clips[0][1]
            yield [first_id, *max(clips, key=itemgetter(2))[2:]]


def partial_keys(files: Iterable[dict]) -> SideDetails:
    """`n_partial` and `partial` for the files that were compared in part; {} for none."""
    numbers = count()
    counted = (own for own, _ in zip(files, numbers))
    worst = heapq.nsmallest(NAMED, counted, key=lambda own: (own["compared"] - own["present"], own["file"]))
    named: list[PartialVideo] = [
        {"file": own["file"], "compared_s": own["compared"], "present_s": own["present"], "reason": own["why"]} for own in worst
    ]
    return {"n_partial": next(numbers), "partial": named} if named else {}

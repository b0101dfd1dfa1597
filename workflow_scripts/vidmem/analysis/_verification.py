"""The verification of the best pairs of a search. An audit, `find` and `watch` all call it, for samples and for real clips."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache, partial
from typing import Any

import numpy as np
import pandas as pd

from ..base.logs import progress
from ..corpus._recording import Recording, Recordings
from ..errors import ClipError, VidmemError
from ..features.clip_features import ClipFeatures
from ..search._copies import MANY, OWN_S, RIVALS, Finding, Moment, Pair, Rival, judge_pair
from ..search._indexing import Indexed, as_features
from ..search._lettering import plain_pairs
from ..search._templates import CROWD, DEPTH, LOOK, outside_own_video, with_rivals, without_templates
from ..search._videos import VideoSearch
from ..search.references import ReferenceShards
from ._grades import LEFT_OUT, SAMPLE, findings_table

TWIN = 0.5
"""Score from which two training clips are tested for being one item."""
TRIES, CLOSE = 2, 0.15
"""Pairs that may fail for one part of a sample, and how far the score of a further one may lie below the best."""
AT_ONCE = 32


def verify(
    queries: ClipFeatures, pairs: pd.DataFrame, references: ReferenceShards, footage: tuple[Recordings, Recordings],
    roles: Mapping[str, str] | None = None,
) -> pd.DataFrame:  # fmt: skip
    """Test the best pairs of each query by their pixels; a table of _grades.TYPES.

    Args:
        queries: their descriptors.
        pairs: matches by GSSCD or segments, with the columns PAIR. Frames are numbers in the footage.
        footage: of the queries, and of the training clips.
        roles: HELD_OUT or LEFT_OUT for each query that is a real clip of the corpus.
    """
    roles = roles or {}
    pairs = with_rivals(queries, pairs[pairs["score"].notna() & (pairs["reference"] != "")], references)
    left_out = pairs["query"].map(dict(roles)).eq(LEFT_OUT)
    pairs = pd.concat([pairs[~left_out], outside_own_video(pairs[left_out])])
    pairs = pairs.sort_values(["query", "score", "reference"], ascending=[True, False, True], kind="stable")
    pairs, templates = without_templates(queries, pairs, references, dict.fromkeys(roles, DEPTH))
    ranked: dict[str, list[dict]] = {}
    for pair in pairs.to_dict("records"):
        ranked.setdefault(pair["query"], []).append(pair)
    plain = [name for name in ranked if roles.get(name) != LEFT_OUT and not queries.of(name).any()]
    ranked |= plain_pairs(plain, queries, references, footage)
    rows, names = list[dict](), sorted(ranked)
    for first in progress(range(0, len(names), AT_ONCE), "verify", unit=f"x {AT_ONCE} samples"):
        batch = _Batch({name: ranked[name] for name in names[first : first + AT_ONCE]}, footage, roles, {*plain})
        rows += [row for name in batch.ranked for row in batch.findings(name)]
    # A sample that shows nothing else is counted by its template.
    alone = ~templates["query"].isin(ranked.keys()) & ~templates["query"].duplicated()
    rows += templates.assign(counted=alone).to_dict("records")
    blank = {"verified": False, "shared": 0, "duplicates": "", "counted": False, "reason": ""}
    rows = [blank | row | {"role": roles.get(row["query"], SAMPLE)} for row in rows]
    return findings_table(rows).sort_values("query", kind="stable", ignore_index=True)


def verify_videos(
    samples: Mapping[str, Indexed], pairs: pd.DataFrame, search: VideoSearch, roles: Mapping[str, str] | None = None
) -> pd.DataFrame:
    """See verify, for samples in memory and the pairs that a search of whole videos gave for them."""
    footage = lambda names: {name: samples[name].recording for name in names}  # noqa: E731
    return verify(as_features(samples, search.describe.computed_by), pairs, search.references, (footage, search.footage), roles)


@dataclass
class _Batch:
    """Some queries with their pairs, best first. Footage is fetched for all at once, because that lists a streamed corpus."""

    ranked: dict[str, list[dict]]
    footage: tuple[Recordings, Recordings]
    roles: Mapping[str, str]
    plain: Collection[str]
    known: tuple[dict[str, Recording], dict[str, Recording]] = field(default_factory=lambda: ({}, {}))

    def __post_init__(self) -> None:
        self._moment, self._decoded = lru_cache(2 * RIVALS)(self._read), dict[tuple, Moment]()
        tested = {name: [pair for pair in pairs[:RIVALS] if self._is_due(pair)] for name, pairs in self.ranked.items()}
        wanted = [name for name in tested if tested[name]], {pair["reference"] for own in tested.values() for pair in own}
        for known, read, names in zip(self.known, self.footage, wanted):
            with suppress(VidmemError, ClipError):  # each clip is then asked for alone, and gets its own reason
                known.update(read(names))

    def _is_due(self, pair: Mapping[str, Any]) -> bool:
        return pair["query"] in self.plain or pair["score"] >= (TWIN if self.roles.get(pair["query"]) == LEFT_OUT else LOOK)

    def _read(self, side: int, name: str, frame: int) -> Moment:
        if name not in self.known[side]:
            self.known[side].update(self.footage[side]([name]))
        moment = Moment(self.known[side][name], frame) if side else Moment(self.known[side][name], frame, OWN_S)
        key = side, name, moment.span  # all moments of a short video have one span
        self._decoded[key] = self._decoded.pop(key, moment)
        if len(self._decoded) > 3 * RIVALS:
            del self._decoded[next(iter(self._decoded))]
        return self._decoded[key].at(frame)

    def _theirs(self, pair: Mapping[str, Any]) -> Moment:
        return self._moment(1, pair["reference"], int(pair["reference_frame"]))

    def _pair(self, pair: Mapping[str, Any]) -> Pair:
        return Pair(self._moment(0, pair["query"], int(pair["query_frame"])), self._theirs(pair))

    def findings(self, name: str) -> list[dict]:
        """The findings on one query: its counted pair, and every other one that is verified or shows a template."""
        pairs, rows, failed = self.ranked[name], list[dict](), list[dict]()
        for pair in filter(self._is_due, pairs):
            near = [other for other in failed if self._overlap(pair, other)]
            done = any(self._overlap(pair, row) for row in rows if row["verified"] or row["shared"])
            if done or len(near) >= TRIES or (near and pair["score"] < near[0]["score"] - CLOSE):
                continue
            try:
                found, reason = self._judged(pair), ""
            except (VidmemError, ClipError) as error:
                found, reason = Finding(False), error.reason if isinstance(error, ClipError) else str(error)
            rows.append(pair | found._asdict() | {"duplicates": " ".join(found.duplicates), "reason": reason})
            failed += [] if found.verified else [pair]
            if found.verified and name in self.roles:
                return self._beside_duplicates(rows[-1], pairs)
        best = rows[0] if rows else pairs[0]
        return [best | {"counted": True}, *(row for row in rows[1:] if row["verified"] or row["shared"])]

    def _overlap(self, pair: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
        """Whether two pairs are about the same part of their query. Only the segments of whole videos have parts."""
        if pd.isna(first := other.get("query_first", np.nan)) or pair["query"] in self.roles:
            return True
        fps = self.known[0][pair["query"]].fps if pair["query"] in self.known[0] else 0.0
        return other["frames"] == 1 or first - fps / 4 <= pair["query_frame"] < first + other["frames"] + fps / 4

    def _judged(self, pair: Mapping[str, Any]) -> Finding:
        if pair["query"] in self.plain:  # lettering in one font has matching points whatever it says
            found = self._pair(pair)
            same = found.is_equal and found.change != "differs"
            return Finding(False, pair["among"]) if same and pair.get("among", 0) >= MANY else Finding(same)
        others = {other["reference"]: other for other in reversed(self.ranked[pair["query"]])}
        others.pop(pair["reference"])
        best = sorted(others.values(), key=lambda other: -other["score"])[:CROWD]
        rivals = [Rival(other["reference"], other["score"], partial(self._theirs, other)) for other in best]
        return judge_pair(self._pair(pair), rivals, max(TWIN, pair["score"] - 2 * CLOSE))

    def _beside_duplicates(self, copy: dict, pairs: Sequence[dict]) -> list[dict]:
        """A real clip's verified pair with all its duplicates, and its best other pair. The score is taken to rank them."""

        def differs(pair: dict) -> bool:
            with suppress(VidmemError, ClipError):
                found = self._pair(pair)
                return not (found.is_one or (found.has_points and found.change == "still"))
            return False

        known = {copy["reference"], *copy["duplicates"].split()}
        close = [pair for pair in pairs if pair["score"] >= TWIN and pair["reference"] not in known]
        known |= {pair["reference"] for pair in close[: bisect_left(close, True, key=differs)]}
        rest = [pair | {"counted": True} for pair in pairs if pair["reference"] not in known]
        return [copy | {"duplicates": " ".join(sorted(known - {copy["reference"]}))}, *rest[:1]]

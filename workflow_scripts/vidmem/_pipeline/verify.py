"""Step 3: test the best pairs by their pixels, so that a single copy can carry a verdict. Real videos are tested alike."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache, partial
from typing import Any

import numpy as np
import pandas as pd

from .._align.in_time import SURE_CORRELATION
from .._base.cache import Entry
from .._base.logs import progress
from .._datasets.recording import Recording
from .._metrics.registry import GSSCD
from .._verify.candidates import (
    GROUP_SEARCH_DEPTH,
    MIN_TESTED_SCORE,
    PAIR_COLUMNS,
    RIVAL_CANDIDATES,
    keyframes_of,
    outside_own_video,
    with_rivals,
)
from .._verify.copies import COMPARED_ITEMS, TEMPLATE_ITEMS, Finding, Rival, judge_pair
from .._verify.grades import LEFT_OUT, OTHER_MOMENT, SAMPLE, verification_table
from .._verify.layout import LayoutMatcher
from .._verify.moments import REACH_S, Moment
from .._verify.pairs import Pair
from .._verify.templates import without_templates
from ..errors import ClipError, VidmemError
from .records import Matches, Settings

MIN_DUPLICATE_SCORE = 0.5
"""Score from which two training clips are tested for being one item."""
MAX_FAILURES = 2
"""Pairs that may fail for one part of a sample."""
MAX_SCORE_GAP = 0.15
"""Most by which the score of a further pair may lie below that of the first."""
OTHER_MOMENTS = (0.5, 0.98)
"""Cosines with a training frame between which another keyframe of its video may be another take."""
QUERIES_AT_ONCE = 32
"""Queries whose footage is fetched together, because that lists a streamed corpus."""
SAMPLE_SIDE, SOURCE_SIDE = range(2)

Row = Mapping[str, Any]
"""A pair of frames, with the keys of _verify.templates.PAIR_COLUMNS."""


def verify(matches: Matches, settings: Settings, are_duplicates: Callable[[str, str], bool] = lambda *_: False) -> Matches:
    """The matches with the verifier's table. A sample is tested segment by segment, and a real video by its best pairs.

    Args:
        settings: those of the search. Their network compares the layouts of images.
        are_duplicates: whether two clips of the corpus are one item. A real video then counts by its best other pair.
    """
    queries, roles = matches.queries.features["content"], matches.queries.roles
    references = matches.corpus.references["content"]
    pairs = matches.table("content") if roles or matches.segments is None else matches.segments
    pairs = pairs[pairs["metric"] == GSSCD] if "metric" in pairs else pairs
    pairs = with_rivals(queries, pairs[pairs["score"].notna() & (pairs["reference"] != "")], references)
    left_out = pairs["query"].map(dict(roles)).eq(LEFT_OUT)
    pairs = pd.concat([pairs[~left_out], outside_own_video(pairs[left_out])])
    pairs = pairs.sort_values(["query", "score", "reference"], ascending=[True, False, True], kind="stable")
    pairs, templates = without_templates(queries, pairs, references, dict.fromkeys(roles, GROUP_SEARCH_DEPTH))
    pairs = matches.corpus.sources.without_takes(pairs)
    ranked: dict[str, list[dict]] = {}
    for pair in pairs.to_dict("records"):
        ranked.setdefault(pair["query"], []).append(pair)
    if plain := {name for name in ranked if roles.get(name) != LEFT_OUT and not queries.of(name).any()}:
        from .._verify.lettering import plain_pairs

        ranked |= plain_pairs(sorted(plain), queries, references, (matches.queries.footage, matches.corpus.footage))
    rows, names = list[dict](), sorted(ranked)
    weights = settings.describe.layout_weights
    layouts = LayoutMatcher(weights) if weights else None
    for first in progress(range(0, len(names), QUERIES_AT_ONCE), "verify", unit=f"x {QUERIES_AT_ONCE} samples"):
        batch_pairs = {name: ranked[name] for name in names[first : first + QUERIES_AT_ONCE]}
        batch = Batch(batch_pairs, matches, plain, are_duplicates, layouts)
        rows += [row for name in batch.ranked for row in (*batch.findings(name), *batch.halves(name))]
        batch.release()
    # A sample that shows nothing else is counted by its template.
    alone = ~templates["query"].isin(ranked.keys()) & ~templates["query"].duplicated()
    rows += templates.assign(counted=alone).to_dict("records")
    blank = {"verified": False, "shared": 0, "duplicates": "", "counted": False, "reason": "", "scene": False}
    blank["tested"] = False
    rows = [blank | {"role": roles.get(row["query"], SAMPLE)} | row for row in rows]
    return replace(matches, verification=verification_table(rows).sort_values("query", kind="stable", ignore_index=True))


class Batch:
    """Some queries with their pairs, best first. `plain` are the queries without descriptors."""

    def __init__(
        self,
        ranked: dict[str, list[dict]],
        matches: Matches,
        plain: Collection[str],
        are_duplicates: Callable[[str, str], bool],
        layouts: LayoutMatcher | None = None,
    ) -> None:
        self._layouts = layouts
        self._are_duplicates = are_duplicates
        self.ranked, self._roles, self._plain = ranked, matches.queries.roles, plain
        self._matches, self._footage = matches, (matches.queries.footage, matches.corpus.footage)
        self._recordings: tuple[dict[str, Recording], ...] = {}, {}
        self._moment, self._decoded, self._faults = lru_cache(2 * COMPARED_ITEMS)(self._read), dict[tuple, Moment](), 0
        self._turning: dict[tuple, list[dict]] = {}  # aligned segments of the pairs of videos in which one runs backwards
        if (segments := matches.segments) is not None and "fit" in segments:
            aligned = segments[segments["query"].isin(ranked.keys()) & (segments["fit"] > 0)].groupby(["query", "reference"])
            self._turning = {names: own.to_dict("records") for names, own in aligned if (own["speed"] < 0).any()}
        due = [pair for pairs in ranked.values() for pair in pairs[:COMPARED_ITEMS] if self._is_due(pair)]
        for known, read, column in zip(self._recordings, self._footage, ("query", "reference")):
            with suppress(VidmemError, ClipError):  # each clip is then asked for alone, and gets its own reason
                known.update(read({pair[column] for pair in due}))

    def release(self) -> None:
        """Drop its frames. It refers to itself, so they would stay until the garbage collector comes by."""
        self._moment.cache_clear()
        self._decoded.clear()

    def _is_due(self, pair: Row) -> bool:
        return pair["query"] in self._plain or pair["score"] >= MIN_TESTED_SCORE

    def _position(self, side: int, pair: Row) -> tuple:
        """Clip id and frame of one side of a pair. Where a sample runs backwards, the further arguments of Moment."""
        if side == SOURCE_SIDE:
            return pair["reference"], int(pair["reference_frame"])
        for segment in (segments := self._turning.get((pair["query"], pair["reference"]), ())):
            if pair["query_frame"] in (frames := range(segment["query_first"], segment["query_first"] + segment["frames"])):
                # Only a turn shortens what is compared: any movement resembles another one for a moment.
                turns = any(other["speed"] * segment["speed"] < 0 and other["fit"] >= SURE_CORRELATION for other in segments)
                return pair["query"], int(pair["query_frame"]), frames if turns else None, int(np.sign(segment["speed"]))
        return pair["query"], int(pair["query_frame"])

    def _recording(self, side: int, name: str) -> Recording:
        if name not in self._recordings[side]:
            self._recordings[side].update(self._footage[side]([name]))
        return self._recordings[side][name]

    def _read(self, side: int, name: str, frame: int, *segment: Any) -> Moment:
        try:
            moment = Moment(self._recording(side, name), frame, REACH_S[side], *segment)
            key = side, name, moment.span, moment.direction  # all moments of a short video have one span
            self._decoded[key] = self._decoded.pop(key, moment)
            if len(self._decoded) > 3 * COMPARED_ITEMS:
                del self._decoded[next(iter(self._decoded))]
            return self._decoded[key].at(frame)
        except (VidmemError, ClipError):
            self._faults += 1
            raise

    def _side(self, side: int, pair: Row) -> Moment:
        return self._moment(side, *self._position(side, pair))

    def _pair(self, pair: Row) -> Pair:
        return Pair(self._side(SAMPLE_SIDE, pair), self._side(SOURCE_SIDE, pair))

    def _key(self, side: int, pair: Row) -> Callable[[], tuple]:
        """What determines one side of a pair, for an Entry of the cache."""
        name, *position = self._position(side, pair)
        return lambda: (self._recording(side, name).key(), position)

    def _entry(self, pair: Row, *question: Any) -> Entry:
        return Entry(self._key(SAMPLE_SIDE, pair), self._key(SOURCE_SIDE, pair), *question)

    def findings(self, name: str) -> list[dict]:
        """The findings on one query: its counted pair, and every other one that was tested."""
        pairs, rows, failed, beside = self.ranked[name], list[dict](), list[dict](), list[dict]()
        for pair in filter(self._is_due, pairs):
            near = [other for other in failed if self._overlap(pair, other)]
            done = [row for row in rows if (row["verified"] or row["shared"]) and self._overlap(pair, row)]
            # Just beside a template it is not tested either. Without a finding, the table of matches would flag it.
            if done and not any(row["verified"] or self._overlap(pair, row, 0) for row in done):
                beside.append(pair | {"shared": done[0]["shared"]})
            if done or len(near) >= MAX_FAILURES or (near and pair["score"] < near[0]["score"] - MAX_SCORE_GAP):
                continue
            try:
                found, reason = self._judged(pair), ""
            except (VidmemError, ClipError) as error:
                found, reason = Finding(False), error.reason if isinstance(error, ClipError) else str(error)
            rows.append(
                pair | found._asdict() | {"duplicates": " ".join(found.duplicates), "reason": reason, "tested": not reason}
            )
            failed += [] if found.verified else [pair]
            if found.verified and name in self._roles:
                return self._beside_duplicates(rows[-1], pairs)
        best = rows[0] if rows else pairs[0]
        return [best | {"counted": True}, *rows[1:], *beside]

    def halves(self, name: str) -> list[dict]:
        """The finding on two moments of a training video that do not overlap. It shows how often another take verifies."""
        if self._roles.get(name) != LEFT_OUT:
            return []
        with suppress(VidmemError, ClipError, KeyError):
            video = self._recording(SOURCE_SIDE, name)
            middle, reach = video.frames // 2, round(2 * REACH_S[SAMPLE_SIDE] * video.fps)
            if not 0 < video.fps <= middle:
                return []
            parts = range(max(0, middle - reach), middle), range(middle, min(video.frames, middle + reach))
            frames = [own[len(own) // 2] for own in parts]

            def finding() -> tuple[bool, bool]:
                pair = Pair(*(Moment(video, frame, reach_s, own) for frame, reach_s, own in zip(frames, REACH_S, parts)))
                # Where nothing happens, both moments are rightly one picture.
                return pair.overlay.shows_one_scene and pair.moving > 0, pair.overlay.shows_one_scene and pair.agrees

            is_take, verified = Entry(video.key, "halves").get(finding)
            pair = dict(zip(PAIR_COLUMNS, (name, name, *frames, np.nan)))
            return [pair | {"role": OTHER_MOMENT, "verified": verified, "scene": not verified, "tested": True}] * is_take
        return []

    def _overlap(self, pair: Row, other: Row, margin_s: float = 0.25) -> bool:
        """Whether two pairs are about the same part of their query. Only the segments of whole videos have parts."""
        if pd.isna(first := other.get("query_first", np.nan)) or pair["query"] in self._roles:
            return True
        fps = self._recordings[SAMPLE_SIDE][pair["query"]].fps if pair["query"] in self._recordings[SAMPLE_SIDE] else 0.0
        return other["frames"] == 1 or first - fps * margin_s <= pair["query_frame"] < first + other["frames"] + fps * margin_s

    def _judged(self, pair: Row) -> Finding:
        """The finding on a pair. The cache keeps it for the rivals that were heard, so weaker ones may come and go."""
        if pair["query"] in self._plain:  # lettering in one font has matching keypoints whatever it says
            same = self._entry(pair, "equal").get(lambda: _is_equal(self._pair(pair)))
            return Finding(False, pair["among"]) if same and pair.get("among", 0) >= TEMPLATE_ITEMS else Finding(same)
        others = {other["reference"]: other for other in reversed(self.ranked[pair["query"]])}
        others.pop(pair["reference"])
        rivals = sorted(others.values(), key=lambda other: -other["score"])[:RIVAL_CANDIDATES]
        least, faults = max(MIN_DUPLICATE_SCORE, pair["score"] - 2 * MAX_SCORE_GAP), self._faults
        heard = (count := self._entry(pair, "rivals")).load()

        def against(count: int) -> Entry:
            others = [(self._key(SOURCE_SIDE, one), one["score"]) for one in rivals[:count]]
            network = self._matches.queries.features["content"].provenance
            return self._entry(pair, network, pair["query"] in self._roles, pair["score"], count, others)

        def heard_in_turn(measured: Pair) -> Iterator[Rival]:
            nonlocal heard
            for heard, rival in enumerate(rivals, 1):
                yield Rival(str(heard - 1), rival["score"], partial(self._side, SOURCE_SIDE, rival))
                if heard >= COMPARED_ITEMS and pair["query"] in self._roles and measured.is_same_footage:
                    return  # _beside_duplicates finds the other duplicates by bisection
            heard = len(rivals) + 1  # one more would have been heard

        if heard is None or (found := against(heard).load()) is None:
            heard = 0
            measured = self._pair(pair)
            moments = self._other_moments(pair)
            found = judge_pair(measured, heard_in_turn(measured), moments, least, pair["score"], self._layouts)
            if self._faults == faults:
                count.save(heard)
                against(heard).save(found)
        return Finding(found[0], found[1], tuple(rivals[int(index)]["reference"] for index in found[2]), found[3])

    def _other_moments(self, pair: Row) -> Iterator[Rival]:
        """The keyframes of the source that resemble its matching frame most, without being that frame."""
        if (video := self._recording(SOURCE_SIDE, pair["reference"])).frames == 1:
            return
        references = self._matches.corpus.references["content"]
        numbers, vectors = keyframes_of(references.shard(references.number_of(pair["reference"])), pair["reference"])
        similar = vectors @ vectors[np.abs(numbers - pair["reference_frame"]).argmin()]
        taken = list[int]()
        for place in np.argsort(-similar, kind="stable"):
            is_new = (vectors[taken] @ vectors[place]).max(initial=similar[place]) < OTHER_MOMENTS[1]
            if is_new and similar[place] >= OTHER_MOMENTS[0] and len(taken) < COMPARED_ITEMS - 1:
                taken.append(int(place))
                yield Rival("", 0.0, partial(self._single_frame, video, int(numbers[place])))

    def _single_frame(self, video: Recording, frame: int) -> Moment:
        try:
            return Moment(video, frame, 0).at(frame)
        except (VidmemError, ClipError):
            self._faults += 1
            raise

    def _beside_duplicates(self, copy: dict, pairs: Sequence[dict]) -> list[dict]:
        """A real clip's verified pair with all its duplicates, and its best other pair. The score is taken to rank them.

        The verifier also passes what a model has redrawn. So a verified pair that is no duplicate stays the counted one.
        """

        def differs(pair: dict) -> bool:
            with suppress(VidmemError, ClipError):
                return not self._are_duplicates(pair["query"], pair["reference"])
            return False

        if copy["query"] not in self._plain and differs(copy):  # lettering verifies only if it is equal
            return [copy | {"duplicates": "", "counted": True}]
        close = [pair for pair in pairs if pair["score"] >= MIN_DUPLICATE_SCORE and pair["reference"] != copy["reference"]]
        known = {copy["reference"], *(pair["reference"] for pair in close[: bisect_left(close, True, key=differs)])}
        rest = [pair | {"counted": True} for pair in pairs if pair["reference"] not in known][:1]
        if rest and self._is_due(best := rest[0]):
            with suppress(VidmemError, ClipError):
                best["scene"] = self._entry(best, "scene").get(lambda: self._pair(best).overlay.shows_one_scene)
                best["tested"] = True
        return [copy | {"duplicates": " ".join(sorted(known - {copy["reference"]}))}, *rest]


def _is_equal(pair: Pair) -> bool:
    return pair.overlay.differs_nowhere and (not pair.change or pair.agrees)

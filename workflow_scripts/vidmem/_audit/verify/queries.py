"""Verify one query: choose which of its matches are tested, and make its rows of the verifier's table.

Special cases:
    * The best two matches of a sample are tested, or of each part of a long one. The second is skipped if the first is a copy
      or a template, or scores far higher.
    * SSCD ranks the takes of one scene almost at random. So every moving take among the best five training items is tested,
      too, and the evidence chooses between them.
    * Noise on an icon of flat colours can lower its score so far that its original is never tested.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from contextlib import suppress
from typing import NamedTuple, Protocol

import pandas as pd

from ...errors import ClipError, VidmemError
from ..align.mismatch import MAX_EXACT_MISMATCH
from ..extract.scale import SSCD_SCALE, Scale
from .candidates import MIN_TESTED_SCORE, RIVAL_CANDIDATES, Match
from .copies import Finding
from .grades import LEFT_OUT, OTHER_MOMENT, SAMPLE
from .rivals import COMPARED_ITEMS, TEMPLATE_ITEMS
from .tiny_images import PIXEL_CORRELATION
from .verifier import Verifier

MAX_TESTS_PER_PART = 2
"""Matches that are tested for one part of a query, beside further takes of its scene."""
MAX_TESTED_SCORE_GAP = 0.15
"""Most by which the GSSCD of a further match of that part may lie below that of the first."""
MIN_PROPOSED_CORRELATION = 0.8
"""Correlation from which the nearest training image by pixels is tested, whatever its GSSCD."""
PIXEL_RIVALS = 2
"""Rivals of a tiny image that are chosen by their pixels. They are compared first."""
PART_MARGIN_S = 0.25
"""Seconds before and after a segment within which another match concerns the same part of the sample."""


class Relations(Protocol):
    """What the verifier asks about real items. VersionFinder in _audit/sources/versions.py answers."""

    def versions_of(self, item: str) -> set[str]:
        """The training items that show the same picture or shot."""

    def same_footage(self, item: str) -> set[str]:
        """The training items with footage of an item's source."""

    def share_footage(self, item: str, other: str) -> bool:
        """Whether two items are versions, or overlap."""


class Query(NamedTuple):
    """A sample or a real item, with its matches, best first.

    Attributes:
        role: SAMPLE, HELD_OUT or LEFT_OUT.
        is_plain: whether it has no descriptors, so that its matches are those of lettering.py.
        versions: those of its best match, if they are known beforehand.
        scale: that of the scores.
    """

    name: str
    matches: list[Match]
    role: str = SAMPLE
    is_plain: bool = False
    versions: frozenset[str] = frozenset()
    scale: Scale = SSCD_SCALE

    @property
    def is_real(self) -> bool:
        """Whether it is an item of the corpus."""
        return self.role != SAMPLE

    def is_worth_testing(self, match: Match) -> bool:
        """Whether a match scores high enough. Those of a plain query have no score."""
        return self.is_plain or self.scale.at_most(match["score"]) >= MIN_TESTED_SCORE

    def rivals_of(self, match: Match, versions: Collection[str] = ()) -> list[Match]:
        """The best match with each other training item, best first. A few `versions` stay, marked by `is_version`."""
        best_of = {other["reference"]: other for other in reversed(self.matches)}
        del best_of[match["reference"]]
        ranked = sorted(best_of.values(), key=lambda other: -other["score"])
        others = [other for other in ranked if other["reference"] not in versions]
        nearest = {other["reference"]: other | {"score": 1.0} for other in _nearest_by_pixels(others)[:PIXEL_RIVALS]}
        others = [*nearest.values(), *(other for other in others if other["reference"] not in nearest)][:RIVAL_CANDIDATES]
        marked = [other | {"is_version": True} for other in ranked if other["reference"] in versions][:COMPARED_ITEMS]
        return sorted(others + marked, key=lambda other: -other["score"])


def verify_query(query: Query, verifier: Verifier, relations: Relations) -> list[dict]:
    """The rows of one query: the match that counts in a rate, and every other one with a finding.

    Each part of a sample is tested until a match is a copy or a template, or too many have failed. A real item is one part.
    If the training data has its footage, one row names these duplicates, and its best other match counts.
    That row has the mismatch of the closest duplicate that was tested. A video that shares footage counts as exact: no other
    take passes for that, while compression alone can loosen a video in which little moves.
    """
    if not query.is_real:
        return _rows_of_parts(query, verifier, relations)
    # A held-out item leaves the baseline as a leak. That could hide a false positive, so it must also verify as a sample would.
    own = relations.same_footage(query.name) if query.role == LEFT_OUT else set()
    rows: list[dict] = []
    mismatches: list[float] = []
    while others := [match for match in query.matches if match["reference"] not in own]:
        found = _rows_of_parts(query._replace(matches=others), verifier, relations)
        copied = next((row for row in found if row.get("verified")), None)
        if not copied or not _is_duplicate(query, copied, relations):
            rows = [copied | {"duplicates": "", "counted": True}] if copied else found
            break
        is_video = verifier.footage.query_fps(query.name) > 0
        mismatches.append(0.0 if is_video else copied["mismatch"])
        own |= {copied["reference"], *copied["duplicates"].split(), *relations.versions_of(query.name)}
    if duplicate := next((match for match in query.matches if match["reference"] in own), None):
        further = " ".join(sorted(own - {query.name, duplicate["reference"]}))
        mismatch = min(mismatches, default=math.nan)
        rows.insert(0, duplicate | {"verified": True, "tested": True, "duplicates": further, "mismatch": mismatch})
    return rows


def _is_duplicate(query: Query, copied: dict, relations: Relations) -> bool:
    """Whether a real item that verifies is that training item again. A looser pair may be another take or a look-alike."""
    return copied["mismatch"] < MAX_EXACT_MISMATCH or relations.share_footage(query.name, copied["reference"])


def _rows_of_parts(query: Query, verifier: Verifier, relations: Relations) -> list[dict]:
    tested: list[dict] = []
    beside_templates = []
    for match in filter(query.is_worth_testing, query.matches):
        margin = PART_MARGIN_S * verifier.footage.query_fps(query.name)
        part = verifier.footage.sample_position(match).within
        earlier = [row for row in tested if _is_same_part(query, match, row, margin, part)]
        if any(row["verified"] for row in earlier):
            continue
        templates = [row for row in earlier if row["shared"]]
        if templates:
            # Without a finding of its own, a match just beside a template would be flagged by its score.
            if not any(_is_same_part(query, match, row, margin=0) for row in templates):
                beside_templates.append(match | {"shared": templates[0]["shared"]})
            continue
        if _is_due(query, match, earlier, verifier):
            tested.append(_tested_row(query, match, verifier, relations))
    if proposed := _proposed_by_pixels(query, tested):
        row = _tested_row(query, proposed, verifier, relations)
        if row["verified"]:
            tested.append(row)
    best = tested[0] if tested else query.matches[0]
    return [best | {"counted": True}, *tested[1:], *beside_templates]


def _is_due(query: Query, match: Match, earlier: list[dict], verifier: Verifier) -> bool:
    """Whether a match is tested, after some others of its part have failed.

    SSCD ranks the takes of a scene almost at random. So each of the closest ones is tested, and their evidence chooses.
    """
    if earlier and query.scale.at_most(match["score"]) < query.scale.at_least(earlier[0]["score"]) - MAX_TESTED_SCORE_GAP:
        return False
    if len(earlier) < MAX_TESTS_PER_PART:
        return True
    if not verifier.footage.query_fps(query.name) or not any(row["scene"] for row in earlier):
        return False
    closest = [*dict.fromkeys(other["reference"] for other in query.matches)][:COMPARED_ITEMS]
    if match["reference"] in closest and all(row["reference"] != match["reference"] for row in earlier):
        with suppress(ClipError, VidmemError):
            return verifier.is_take(match)
    return False


def _nearest_by_pixels(matches: list[Match]) -> list[Match]:
    return sorted((match for match in matches if PIXEL_CORRELATION in match), key=lambda match: -match[PIXEL_CORRELATION])


def _proposed_by_pixels(query: Query, tested: list[dict]) -> Match | None:
    """The nearest training image of a tiny query, unless it is far off, or the tests so far have settled the question."""
    nearest = next(iter(_nearest_by_pixels(query.matches)), None)
    if nearest is None or nearest[PIXEL_CORRELATION] < MIN_PROPOSED_CORRELATION:
        return None
    is_settled = any(row["verified"] or row["reference"] == nearest["reference"] for row in tested)
    return None if is_settled else nearest


def verify_halves(name: str, verifier: Verifier) -> list[dict]:
    """The row on the two halves of a training video, if it has one. These rows show how often another take verifies."""
    try:
        columns = verifier.compare_halves(verifier.footage.recording("reference", name))
    except VidmemError, ClipError, KeyError:
        return []
    if not columns:
        return []
    return [columns | {"query": name, "reference": name, "score": math.nan, "role": OTHER_MOMENT, "tested": True}]


def _is_same_part(query: Query, match: Match, other: Match, margin: float, part: range | None = None) -> bool:
    """Whether a match lies within `margin` frames of another's segment. A match without a segment stands for all the query.

    Args:
        part: the frames that the match is known to concern; see part_of. Most of them must then lie in that segment.
    """
    first = other.get("query_first", math.nan)
    if query.is_real or pd.isna(first):
        return True
    if part:
        return 2 * sum(first <= frame < first + other["frames"] for frame in part) > len(part)
    if other["frames"] == 1:
        return True
    return first - margin <= match["query_frame"] < first + other["frames"] + margin


def _tested_row(query: Query, match: Match, verifier: Verifier, relations: Relations) -> dict:
    """A match with its finding, or with the reason why it could not be tested in full."""
    finding = Finding(verified=False)
    reason = ""
    try:
        finding = _finding(query, match, verifier, relations)
        reason = "" if finding.verified else match.get("doubt", "")
    except ClipError as error:
        reason = error.reason
    except VidmemError as error:
        reason = str(error)
    return match | finding._asdict() | {"duplicates": " ".join(finding.duplicates), "reason": reason, "tested": not reason}


def _finding(query: Query, match: Match, verifier: Verifier, relations: Relations) -> Finding:
    if not query.is_plain:
        return _judged_without_versions(query, match, verifier, relations)
    if not verifier.is_same_lettering(match):
        return Finding(verified=False)
    if match.get("sharing_items", 0) >= TEMPLATE_ITEMS:
        return Finding(verified=False, shared=match["sharing_items"])
    return Finding(verified=True, mismatch=0.0)


def _judged_without_versions(query: Query, match: Match, verifier: Verifier, relations: Relations) -> Finding:
    """Judge a pair, and again whenever the rival that contests it turns out to have the footage of its source."""
    source = match["reference"]
    excused = set(query.versions if source in query.versions else ())
    while True:
        finding = verifier.judge(match, query.rivals_of(match, excused))
        if not finding.close_take or not relations.share_footage(source, finding.close_take):
            break
        excused |= {finding.close_take, *relations.versions_of(source)}
    if not finding.verified:
        return finding
    return finding._replace(
        duplicates=tuple(sorted({*finding.duplicates, *excused, *relations.versions_of(source)} - {source}))
    )

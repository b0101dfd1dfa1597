"""Verify one query: choose which of its matches are tested, and make its rows of the verifier's table."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

import pandas as pd

from ..errors import ClipError, VidmemError
from .candidates import MIN_TESTED_SCORE, RIVAL_CANDIDATES, Match
from .copies import Finding
from .grades import OTHER_MOMENT, SAMPLE
from .rivals import MIN_DUPLICATE_SCORE, TEMPLATE_ITEMS
from .verifier import Verifier

MAX_TESTS_PER_PART = 2
"""Matches that are tested for one part of a query before it is taken to be no copy."""
MAX_TESTED_SCORE_GAP = 0.15
"""Most by which the GSSCD of a further match of that part may lie below that of the first."""
PART_MARGIN_S = 0.25
"""Seconds before and after a segment within which another match concerns the same part of the sample."""


class Query(NamedTuple):
    """A sample or a real item, with its matches, best first.

    Attributes:
        role: SAMPLE, HELD_OUT or LEFT_OUT.
        is_plain: whether it has no descriptors, so that its matches are those of lettering.py.
    """

    name: str
    matches: list[Match]
    role: str = SAMPLE
    is_plain: bool = False

    @property
    def is_real(self) -> bool:
        """Whether it is an item of the corpus."""
        return self.role != SAMPLE

    def is_worth_testing(self, match: Match) -> bool:
        """Whether a match scores high enough. Those of a plain query have no score."""
        return self.is_plain or match["score"] >= MIN_TESTED_SCORE

    def rivals_of(self, match: Match) -> list[Match]:
        """The best match with each other training item, best first."""
        best_of = {other["reference"]: other for other in reversed(self.matches)}
        del best_of[match["reference"]]
        return sorted(best_of.values(), key=lambda other: -other["score"])[:RIVAL_CANDIDATES]


def verify_query(query: Query, verifier: Verifier, are_duplicates: Callable[[str, str], bool]) -> list[dict]:
    """The rows of one query: the match that counts in a rate, and every other one with a finding.

    Each part of a sample is tested until a match is a copy or a template, or too many have failed. A real item is one part.
    """
    tested: list[dict] = []
    beside_templates = []
    for match in filter(query.is_worth_testing, query.matches):
        margin = PART_MARGIN_S * verifier.footage.query_fps(query.name)
        earlier = [row for row in tested if _is_same_part(query, match, row, margin)]
        if any(row["verified"] for row in earlier):
            continue
        templates = [row for row in earlier if row["shared"]]
        if templates:
            # Without a finding of its own, a match just beside a template would be flagged by its score.
            if not any(_is_same_part(query, match, row, margin=0) for row in templates):
                beside_templates.append(match | {"shared": templates[0]["shared"]})
            continue
        if len(earlier) >= MAX_TESTS_PER_PART:
            continue
        if earlier and match["score"] < earlier[0]["score"] - MAX_TESTED_SCORE_GAP:
            continue
        row = _tested_row(query, match, verifier)
        if row["verified"] and query.is_real:
            return _rows_of_real_copy(query, row, verifier, are_duplicates)
        tested.append(row)
    best = tested[0] if tested else query.matches[0]
    return [best | {"counted": True}, *tested[1:], *beside_templates]


def verify_halves(name: str, verifier: Verifier) -> list[dict]:
    """The row on the two halves of a training video, if it has one. These rows show how often another take verifies."""
    try:
        columns = verifier.compare_halves(verifier.footage.recording("reference", name))
    except (VidmemError, ClipError, KeyError):
        return []
    if not columns:
        return []
    return [columns | {"query": name, "reference": name, "score": math.nan, "role": OTHER_MOMENT, "tested": True}]


def _is_same_part(query: Query, match: Match, other: Match, margin: float) -> bool:
    """Whether a match lies within `margin` frames of another's segment. A match without a segment stands for all the query."""
    first = other.get("query_first", math.nan)
    if query.is_real or pd.isna(first) or other["frames"] == 1:
        return True
    return first - margin <= match["query_frame"] < first + other["frames"] + margin


def _tested_row(query: Query, match: Match, verifier: Verifier) -> dict:
    """A match with its finding, or with the reason why its frames could not be read."""
    finding = Finding(verified=False)
    reason = ""
    try:
        finding = _finding(query, match, verifier)
    except ClipError as error:
        reason = error.reason
    except VidmemError as error:
        reason = str(error)
    return match | finding._asdict() | {"duplicates": " ".join(finding.duplicates), "reason": reason, "tested": not reason}


def _finding(query: Query, match: Match, verifier: Verifier) -> Finding:
    if not query.is_plain:
        return verifier.judge(match, query.rivals_of(match), query.is_real)
    if not verifier.is_same_lettering(match):
        return Finding(verified=False)
    if match.get("sharing_items", 0) >= TEMPLATE_ITEMS:
        return Finding(verified=False, shared=match["sharing_items"])
    return Finding(verified=True)


def _rows_of_real_copy(query: Query, copy: dict, verifier: Verifier, are_duplicates: Callable[[str, str], bool]) -> list[dict]:
    """The rows of a real item that verifies: that match with all its duplicates, and the best other match, which counts.

    The verifier also passes what a model has redrawn. So if the verified match is no duplicate, it counts itself.
    """

    def is_no_duplicate(match: Match) -> bool:
        try:
            return not are_duplicates(match["query"], match["reference"])
        except (VidmemError, ClipError):
            return False

    if not query.is_plain and is_no_duplicate(copy):  # lettering verifies only if it is equal
        return [copy | {"duplicates": "", "counted": True}]

    others = [match for match in query.matches if match["reference"] != copy["reference"]]
    close = [match for match in others if match["score"] >= MIN_DUPLICATE_SCORE]
    # Duplicates are assumed to outscore all other matches, so bisection finds where they end.
    count = bisect_left(close, True, key=is_no_duplicate)
    duplicates = {match["reference"] for match in close[:count]}
    copy = copy | {"duplicates": " ".join(sorted(duplicates))}

    remaining = [match for match in others if match["reference"] not in duplicates]
    if not remaining:
        return [copy]
    counted = remaining[0] | {"counted": True}
    if query.is_worth_testing(counted):
        with suppress(VidmemError, ClipError):
            counted["scene"] = verifier.shows_one_scene(counted)
            counted["tested"] = True
    return [copy, counted]

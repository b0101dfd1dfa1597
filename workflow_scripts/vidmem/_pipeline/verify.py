"""Step 3: test the best pairs by their pixels, so that a single copy can carry a verdict. Real videos are tested alike.

This module runs the step. The rule by which a pair becomes a copy is `judge_pair` in _verify/copies.py.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

import pandas as pd

from .._base.logs import progress
from .._metrics.registry import GSSCD
from .._verify.cached import CachedVerifier
from .._verify.candidates import Match, outside_own_video, with_rivals
from .._verify.footage import Footage
from .._verify.grades import LEFT_OUT, SAMPLE, UNTESTED_ROW, verification_table
from .._verify.layout import LayoutMatcher
from .._verify.lettering import plain_pairs
from .._verify.queries import Query, verify_halves, verify_query
from .._verify.rivals import COMPARED_ITEMS
from .._verify.templates import without_templates
from .._verify.verifier import Verifier
from .records import Matches, Settings

QUERIES_PER_FETCH = 32
"""Queries whose footage is fetched together, because each fetch lists a streamed corpus."""


def verify(matches: Matches, settings: Settings, are_duplicates: Callable[[str, str], bool] = lambda *_: False) -> Matches:
    """The matches with the verifier's table. A sample is tested segment by segment, and a real video by its best pairs.

    Args:
        settings: those of the search. Their network compares the layouts of images.
        are_duplicates: whether two clips of the corpus are one item. A real video then counts by its best other pair.
    """
    pairs, templates = _candidates(matches)
    queries = _queries(pairs, matches)
    weights = settings.describe.layout_weights
    layouts = settings.layouts or (LayoutMatcher(weights) if weights else None)

    rows = []
    for first in progress(range(0, len(queries), QUERIES_PER_FETCH), "verify", unit=f"x {QUERIES_PER_FETCH} samples"):
        batch = queries[first : first + QUERIES_PER_FETCH]
        verifier = _verifier_for(batch, matches, layouts)
        for query in batch:
            rows += verify_query(query, verifier, are_duplicates)
            if query.role == LEFT_OUT:
                rows += verify_halves(query.name, verifier)

    # A query that shows nothing but templates counts by the first of them.
    is_counted = ~templates["query"].isin(pairs["query"]) & ~templates["query"].duplicated()
    rows += templates.assign(counted=is_counted).to_dict("records")
    roles = matches.queries.roles
    table = verification_table(UNTESTED_ROW | {"role": roles.get(row["query"], SAMPLE)} | row for row in rows)
    return replace(matches, verification=table.sort_values("query", kind="stable", ignore_index=True))


def _candidates(matches: Matches) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The pairs that may be tested, the best of each query first; and the pairs that only show a template frame."""
    features = matches.queries.features["content"]
    references = matches.corpus.references["content"]
    roles = matches.queries.roles
    pairs = matches.segments
    if roles or pairs is None:
        pairs = matches.table("content")
    if "metric" in pairs:
        pairs = pairs[pairs["metric"] == GSSCD]
    pairs = pairs[pairs["score"].notna() & (pairs["reference"] != "")]
    pairs = with_rivals(features, pairs, references)
    is_left_out = pairs["query"].map(dict(roles)).eq(LEFT_OUT)
    pairs = pd.concat([pairs[~is_left_out], outside_own_video(pairs[is_left_out])])
    pairs = pairs.sort_values(["query", "score", "reference"], ascending=[True, False, True], kind="stable")
    pairs, templates = without_templates(features, pairs, references, real_items=roles.keys())
    return matches.corpus.sources.without_takes(pairs), templates


def _queries(pairs: pd.DataFrame, matches: Matches) -> list[Query]:
    """The pairs grouped by query, in the order of the ids. Queries without descriptors are searched again, by thumbnails."""
    features = matches.queries.features["content"]
    references = matches.corpus.references["content"]
    roles = matches.queries.roles
    ranked: dict[str, list[Match]] = {}
    for match in pairs.to_dict("records"):
        ranked.setdefault(match["query"], []).append(match)
    plain = {name for name in ranked if roles.get(name) != LEFT_OUT and not features.of(name).any()}
    ranked |= plain_pairs(sorted(plain), features, references, matches.queries.footage, matches.corpus.footage)
    return [Query(name, ranked[name], roles.get(name, SAMPLE), is_plain=name in plain) for name in sorted(ranked)]


def _verifier_for(batch: Sequence[Query], matches: Matches, layouts: LayoutMatcher | None) -> Verifier:
    """A verifier that has looked up the recordings of the best matches of some queries."""
    segments = matches.segments
    if segments is not None:
        segments = segments[segments["query"].isin([query.name for query in batch])]
    footage = Footage(matches.queries.footage, matches.corpus.footage, segments)
    footage.prefetch([match for query in batch for match in query.matches[:COMPARED_ITEMS] if query.is_worth_testing(match)])
    network = matches.queries.features["content"].provenance
    return CachedVerifier(footage, matches.corpus.references["content"], layouts, network)

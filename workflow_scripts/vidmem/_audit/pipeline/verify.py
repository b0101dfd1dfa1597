"""Step 3: test the best pairs by their pixels, so that a single copy can carry a verdict. Real videos are tested alike.

This module runs the step. The rule by which a pair becomes a copy is `judge_pair` in _audit/verify/copies.py.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache, partial
from itertools import takewhile

import numpy as np
import pandas as pd

from ..._base.logs import progress
from ..._base.seeding import seed_of
from ..._base.store import stacked
from ..._inputs.datasets.recent_frames import holding_frames
from ..._metrics.registry import GSSCD
from ...errors import ClipError, VidmemError
from ..calibrate.rival_sources import with_known_scores
from ..extract.indexing import Describer
from ..extract.scale import Scale
from ..footage.frame_by_frame import second_look
from ..search.full_content import MIN_RESCORED_SCORE, below, best_at_full_size
from ..search.places import Seed
from ..search.scan_plan import scan_plan
from ..sources.relations import MIN_ALIKE_SCORE
from ..sources.table import VERSION_COLUMNS
from ..sources.versions import VersionFinder
from ..verify.cached import CachedVerifier
from ..verify.candidates import MIN_TESTED_SCORE, Match, outside_own_video, with_rivals
from ..verify.footage import Footage
from ..verify.grades import LEFT_OUT, SAMPLE, verification_table
from ..verify.layout import LayoutMatcher
from ..verify.lettering import plain_pairs
from ..verify.queries import MAX_TESTS_PER_PART, Query, verify_halves, verify_query
from ..verify.rivals import COMPARED_ITEMS
from ..verify.templates import without_templates
from ..verify.tiny_images import PIXEL_CORRELATION
from ..verify.verifier import Verifier
from .records import Matches, Settings

QUERIES_PER_FETCH = 32
"""Queries whose footage is fetched together, because each fetch lists a streamed corpus."""
VIDEOS_PER_TEST_OF_HALVES = 8
"""After a first pass, the halves of one in so many real videos are compared. That rate is told, but sets no threshold."""
IS_ROUGH = "is_rough"
"""Column of the pairs whose score comes from the stored descriptors. It matters if they are those of a first pass."""


@holding_frames()
def verify(matches: Matches, settings: Settings) -> Matches:
    """The matches with the verifier's table. A sample is tested segment by segment, and a real video by its best pairs.

    Args:
        settings: those of the search. Their network compares the layouts of images.
    """
    pairs, templates = _candidates(matches, settings)
    finder = matches.corpus.versions
    queries = _queries(pairs, matches)
    weights = settings.describe.layout_weights
    layouts = settings.layouts or (LayoutMatcher(weights) if weights else None)

    rows: list[dict] = []

    def add_rows(number: int) -> None:
        query = queries[number]
        verifier = verifier_from(number - number % QUERIES_PER_FETCH)
        rows.extend(_with_versions(verify_query(query, verifier, finder), query, finder))
        if query.role == LEFT_OUT and _has_halves_tested(query.name, settings):
            rows.extend(verify_halves(query.name, verifier))

    @lru_cache(1)
    def verifier_from(first: int) -> Verifier:
        return _verifier_for(queries[first : first + QUERIES_PER_FETCH], matches, layouts)

    finder.sharing_scans(partial(add_rows, number) for number in progress(range(len(queries)), "verify", unit="sample"))

    # A query that shows nothing but templates counts by the first of them.
    is_counted = ~templates["query"].isin(pairs["query"]) & ~templates["query"].duplicated()
    rows += templates.assign(counted=is_counted).to_dict("records")
    if settings.describe_fully:
        rows = _at_full_size(rows, matches, settings.describe_fully)
    roles = matches.queries.roles
    table = verification_table({"role": roles.get(row["query"], SAMPLE)} | row for row in rows)
    return replace(matches, verification=table.sort_values("query", kind="stable", ignore_index=True))


def with_rivals_ahead(matches: Matches, keyframes_of: Callable[[str], np.ndarray]) -> pd.DataFrame:
    """The verifier's table. In a large corpus it gets the rivals' scores of each pair that may stand for its query.

    Args:
        keyframes_of: see rival_scores.
    """
    tests = matches.table("verification")
    if not scan_plan().is_large:
        return tests
    searched = matches.table("content" if matches.segments is None else "segments").drop_duplicates("query")
    tested = tests[tests["counted"] | tests["verified"]]
    pairs = stacked([table[["query", "reference", "score"]] for table in (searched, tested)]).dropna()
    sources = matches.corpus.sources
    if matches.queries.roles:
        pairs = pairs.assign(own_source=pairs["query"].map(sources.of))
    else:
        pairs = pairs[_scale(matches).at_most(pairs["score"]) >= MIN_TESTED_SCORE]
    return with_known_scores(pairs, keyframes_of, matches.corpus.references["content"], sources, tests)


def _with_versions(rows: list[dict], query: Query, finder: VersionFinder) -> list[dict]:
    """Add the versions of the match to each row of a query that is a copy, or that a margin could make memorized."""
    for row in rows:
        is_close = query.scale.at_most(row["score"]) >= MIN_ALIKE_SCORE and not row.get("shared")
        source = row["reference"]
        if query.is_real:
            if not (is_close and row.get("counted")):
                continue
            duplicates = (f"{own['reference']} {own['duplicates']}" for own in rows if own.get("verified"))
            footage = set(" ".join(duplicates).split())
        elif is_close or row.get("verified"):
            versions = finder.of(source)
            row |= dict(zip(VERSION_COLUMNS, map(" ".join, versions)))
            footage = versions.with_overlaps
        else:
            continue
        footage |= {source, *finder.same_footage(source)}
        if finder.is_long(source):  # its keyframes that were looked up may miss an excerpt of the matching moment
            rivals = (one["reference"] for one in query.rivals_of(row) if query.scale.at_most(one["score"]) >= MIN_ALIKE_SCORE)
            footage.update(takewhile(partial(finder.share_footage, source), rivals))
        row["same_footage"] = " ".join(sorted(footage))
    return rows


def _versions_of_best(pairs: pd.DataFrame, matches: Matches) -> dict[str, frozenset[str]]:
    """Query -> the versions of its best match, if that is close. Those of a real item's match are sought only if needed."""
    finder = matches.corpus.versions
    roles = matches.queries.roles
    at_most = _scale(matches).at_most
    tested = matches.corpus.sources.without_takes(outside_own_video(pairs[at_most(pairs["score"]) >= MIN_TESTED_SCORE]))
    tested = tested.sort_values(["score", "reference"], ascending=[False, True])
    may_be_copy = (tested.groupby("query").cumcount() < MAX_TESTS_PER_PART) | (tested.get("fit", 0) > 0)
    finder.prepare({*roles, *tested.loc[may_be_copy, "reference"]})
    best = tested[(at_most(tested["score"]) >= MIN_ALIKE_SCORE) & ~tested["query"].isin(roles.keys())].drop_duplicates("query")
    return {query: frozenset(finder.versions_of(match)) for query, match in zip(best["query"], best["reference"])}


def _scale(matches: Matches) -> Scale:
    return matches.corpus.references["content"].scale


def _has_halves_tested(name: str, settings: Settings) -> bool:
    return not settings.first_pass or seed_of("halves", settings.seed, name) % VIDEOS_PER_TEST_OF_HALVES == 0


def _at_full_size(rows: list[dict], matches: Matches, describe: Describer) -> list[dict]:
    """The rows of the verifier, with the score of the full network for each that has one of the first pass.

    A training video keeps a low score, unless it has verified; see _worth_refining in search.py.
    """

    def matters(row: dict) -> bool:
        is_close = _scale(matches).at_most(row["score"]) >= MIN_RESCORED_SCORE
        return bool(is_close or row.get("verified")) or matches.queries.roles.get(row["query"]) != LEFT_OUT

    rough = [row for row in rows if row.get(IS_ROUGH) and matters(row)]
    footage = Footage(matches.queries.footage, matches.corpus.footage)
    if rough:
        footage.prefetch(rough)
    for row in rough:
        with suppress(ClipError, VidmemError):  # the verifier has named a lost file
            seed = Seed(row["score"], int(row["query_frame"]), int(row["reference_frame"]))
            sample, source = (footage.recording(side, row[side]) for side in ("query", "reference"))
            row["score"] = best_at_full_size([seed], sample, source, describe).score
    return rows


def _candidates(matches: Matches, settings: Settings) -> tuple[pd.DataFrame, pd.DataFrame]:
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
    pairs = pairs.assign(**{IS_ROUGH: pairs.get("preset") == features.provenance})
    best = pairs.groupby("query")["score"].max()
    pairs = with_rivals(
        features, pairs, references, {name: len(own) - 1 for name, own in _versions_of_best(pairs, matches).items()}
    )
    if settings.describe_fully:  # a score of the first pass must not overtake the match that the search has chosen
        ceiling = pairs["query"].map(best).astype(float)
        pairs["score"] = pairs["score"].mask(pairs[IS_ROUGH].isna(), below(pairs["score"], ceiling))
    is_left_out = pairs["query"].map(dict(roles)).eq(LEFT_OUT)
    pairs = pd.concat([pairs[~is_left_out], outside_own_video(pairs[is_left_out])])
    pairs = pairs.sort_values(["query", "score", "reference"], ascending=[True, False, True], kind="stable")
    pairs, templates = without_templates(
        features, pairs, references, roles.keys(), matches.queries.footage, matches.corpus.footage
    )
    pairs = pairs.assign(**{IS_ROUGH: pairs[IS_ROUGH].ne(False)})
    return matches.corpus.sources.without_takes(pairs), templates.assign(**{IS_ROUGH: True})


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
    _add_pixel_neighbours({name: own for name, own in ranked.items() if name not in plain}, matches)
    versions = _versions_of_best(pairs, matches)
    return [
        Query(name, ranked[name], roles.get(name, SAMPLE), name in plain, versions.get(name, frozenset()), _scale(matches))
        for name in sorted(ranked)
    ]


def _add_pixel_neighbours(ranked: dict[str, list[Match]], matches: Matches) -> None:
    """Mark the matches of each tiny image that are nearest by pixels, and append those that SSCD has not found."""
    nearest = matches.corpus.tiny_images.pairs(sorted(ranked), matches.queries.features["content"], matches.queries.footage)
    if matches.queries.roles:
        nearest = matches.corpus.sources.without_takes(outside_own_video(nearest))
    for pair in nearest.to_dict("records"):
        own = ranked[pair["query"]]
        if known := next((match for match in own if match["reference"] == pair["reference"]), None):
            known[PIXEL_CORRELATION] = pair[PIXEL_CORRELATION]
        else:
            own.append(pair | {IS_ROUGH: True})


def _verifier_for(batch: Sequence[Query], matches: Matches, layouts: LayoutMatcher | None) -> Verifier:
    """A verifier that has looked up the recordings of the best matches of some queries."""
    segments = matches.segments
    if segments is not None:
        segments = segments[segments["query"].isin([query.name for query in batch])]
    footage = Footage(matches.queries.footage, matches.corpus.footage, segments)
    footage.prefetch([match for query in batch for match in query.matches[:COMPARED_ITEMS] if query.is_worth_testing(match)])
    network = matches.queries.features["content"].provenance
    return CachedVerifier(footage, matches.corpus.references["content"], layouts, network, second_look=second_look)

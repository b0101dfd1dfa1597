"""The scan by motion of a large corpus, shared among jobs that each read one *slice* of its shards.

The searches of a set first run with GatheredQueries as their ScanPlan's `motion`, which notes what they ask and finds nothing.
Each slice is then scanned for all of that, and the results are merged. The real searches get them from ScannedCandidates.

Special cases:
    * In a large corpus, adding a model repeats no earlier scan of motion. Content is not divided among jobs, because the
      verifier's searches depend on each other; it only gets more threads.
    * A corpus of images or windows is never divided like this, and its calibration is one job.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.cache import array_hash
from ..._base.code_digest import digest_packages
from ..._base.identity import hash_text
from ..._base.store import ArrayWriter, load_array, load_table, save_table
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import metric_of
from .exact_motion import MotionBlock
from .motion_matches import MotionRequest, scan_motion
from .references import Candidates, ReferenceShards, merge_candidates, no_candidates

REQUEST_COLUMNS = ["metric", "fold", "left_out", "sides", "depth", "keys", "counts", "natural", "width"]
"""Columns of the table of requests. Their fields lie in one flat array, request after request, each `width` numbers long."""
CANDIDATE_COLUMNS = ["question", "side", "keys", "scores", "names"]
"""Columns of a table of candidates, with a row for each request and side. The arrays of Candidates are flattened.

`question` is a digest of all that the row depends on: the request, the shards, and the code of the search.
"""
NO_FILTER = ""
WHOLE_BACKGROUND = -1
"""What these tables have for a side and for a fold of None."""
FIELDS_PER_REQUEST = 32768
"""Query fields that are scanned together. It bounds the memory, and preparing the references again costs 1 % of their time."""


@dataclass
class _Query:
    """One clip in one view, with the most that any search has asked of it."""

    scanned_by: tuple[str, int, tuple[str, ...]]  # the first three of REQUEST_COLUMNS
    fields: np.ndarray
    natural: np.ndarray
    sides: set[str] = field(default_factory=set)
    depth: int = 0


def _keys_of(request: MotionRequest, left_out: Collection[str]) -> list[str]:
    """What identifies each query clip of a request, whichever others share its block."""
    method = hash_text(request.rule, sorted(left_out))
    block = request.queries
    return [hash_text(method, *clip)[:24] for clip in zip(block.clip_ids, block.views, block.hashes, strict=True)]


class GatheredQueries:
    """Notes the requests of searches. A clip that two of them ask for is scanned once."""

    def __init__(self, comparison: MotionComparison) -> None:
        self._comparison = comparison
        self._queries: dict[str, _Query] = {}

    def __call__(self, request: MotionRequest, left_out: Collection[str]) -> list[Candidates]:
        block = request.queries
        scanned_by = *self._name_of(request.rule), tuple(sorted(left_out))
        for key, first, count in zip(_keys_of(request, left_out), block.starts, block.counts):
            rows = slice(first, first + count)
            query = self._queries.setdefault(key, _Query(scanned_by, block.fields[rows], block.natural[rows]))
            query.sides.update(side or NO_FILTER for side in request.sides)
            query.depth = max(query.depth, request.depth)
        return [no_candidates(len(block.clip_ids), request.depth) for _ in request.sides]

    def _name_of(self, rule: MotionRule) -> tuple[str, int]:
        """The metric and the fold of the background that give a rule."""
        comparison = self._comparison
        for metric in comparison.metrics:
            for fold in comparison.background.weights if metric.whitened else [None]:
                known = comparison.rule_of(metric, fold)
                if repr(known) == repr(rule) and known.weights is rule.weights:
                    return metric.name, WHOLE_BACKGROUND if fold is None else fold
        raise LookupError(f"no metric of this audit compares by {rule}")

    def save(self, requests: Path | str, fields: Path | str) -> None:
        """Write the table of REQUEST_COLUMNS, and the array of its fields."""
        rows = []
        with ArrayWriter(fields, (), "float32") as writer:
            for settings, keys in self._groups():
                queries = [self._queries[key] for key in keys]
                vectors = np.concatenate([query.fields for query in queries])
                natural = np.concatenate([query.natural for query in queries]).tolist()
                writer.append(vectors.ravel())
                rows.append((*settings, keys, [len(query.fields) for query in queries], natural, vectors.shape[1]))
        save_table(requests, pd.DataFrame(rows, columns=REQUEST_COLUMNS))

    def _groups(self) -> Iterator[tuple[tuple, list[str]]]:
        """The keys of the queries that one request can hold, with its values up to `depth`."""
        alike = defaultdict(list)
        for key, query in self._queries.items():
            alike[(*query.scanned_by, tuple(sorted(query.sides)), query.depth)].append(key)
        for settings, keys in alike.items():
            numbers = np.cumsum([len(self._queries[key].fields) for key in keys]) // FIELDS_PER_REQUEST
            for number in np.unique(numbers):
                yield settings, np.array(keys)[numbers == number].tolist()


def scan_slice(
    requests: Path | str,
    fields: Path | str,
    references: ReferenceShards,
    comparison: MotionComparison,
    earlier: pd.DataFrame | None = None,
) -> pd.DataFrame:
    """The candidates of saved GatheredQueries in some shards of whole videos; a table of CANDIDATE_COLUMNS.

    Args:
        earlier: the table of an earlier run. A further model or an upgrade mostly asks the same again, which is not scanned.
    """
    searched = references.stamp(), digest_packages("_audit/search", "_metrics", "_video_paper/method")
    remaining = load_array(fields)
    rows: list[tuple] = []
    for asked in load_table(requests).to_dict("records"):
        vectors, remaining = np.split(remaining, [len(asked["natural"]) * asked["width"]])
        keys = list(asked["keys"])
        block = MotionBlock(
            keys,
            asked["counts"],
            np.array(vectors).reshape(-1, asked["width"]),
            asked["natural"].astype("U8"),
            [""] * len(keys),
        )
        rule = comparison.rule_of(metric_of(asked["metric"]), None if asked["fold"] == WHOLE_BACKGROUND else asked["fold"])
        request = MotionRequest(block, rule, [side or None for side in asked["sides"]], asked["depth"])
        question = hash_text(searched, keys, array_hash(vectors), array_hash(block.natural), request.sides, request.depth)
        if earlier is not None and len(answered := earlier[earlier["question"] == question]):
            rows += answered.itertuples(index=False, name=None)
            continue
        for side, found in zip(asked["sides"], scan_motion([request], references.without(set(asked["left_out"])))):
            rows.append((question, side, keys, *_flattened(found)))
    return pd.DataFrame(rows, columns=CANDIDATE_COLUMNS)


def merge_slices(paths: Iterable[Path | str]) -> pd.DataFrame:
    """The best candidates in the tables of scan_slice, of which one is in memory at a time."""
    tables = map(load_table, paths)
    first = next(tables)
    best = _candidates_in(first)
    for table in tables:
        best = [merge_candidates(old, new) for old, new in zip(best, _candidates_in(table), strict=True)]
    rows = [("", side, keys, *_flattened(found)) for side, keys, found in zip(first["side"], first["keys"], best)]
    return pd.DataFrame(rows, columns=CANDIDATE_COLUMNS)


class ScannedCandidates:
    """Answers requests from a table of merge_slices. It gives None for one that asks for more than was scanned."""

    def __init__(self, table: pd.DataFrame) -> None:
        self._found = {
            (side, key): (scores, names)
            for side, keys, found in zip(table["side"], table["keys"], _candidates_in(table))
            for key, scores, names in zip(keys, *found)
        }

    def __call__(self, request: MotionRequest, left_out: Collection[str]) -> list[Candidates] | None:
        keys = _keys_of(request, left_out)
        answers = []
        for side in request.sides:
            found = [self._found.get((side or NO_FILTER, key), ((), ())) for key in keys]
            if any(len(scores) < request.depth for scores, _ in found):
                return None
            answers.append(Candidates(*(np.stack([row[: request.depth] for row in rows]) for rows in zip(*found))))
        return answers


def _flattened(found: Candidates) -> tuple[np.ndarray, list[str]]:
    return found.scores.ravel(), found.names.ravel().tolist()


def _candidates_in(table: pd.DataFrame) -> list[Candidates]:
    return [
        Candidates(scores.reshape(len(keys), -1), names.astype(str).reshape(len(keys), -1))
        for keys, scores, names in zip(table["keys"], table["scores"], table["names"])
    ]

"""Measure how many matches of an exact scan a FAISS index finds, and stop a run if they are too few."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

import numpy as np

from ..._base.seeding import seed_of
from ..._base.statistics import share_interval
from ...errors import VidmemError
from .faiss_index import open_for_search

if TYPE_CHECKING:
    import faiss


SAME = 1e-5
"""Scores that differ by less count as equal, because the product of a block and the product of a pair round differently."""


@dataclass(frozen=True)
class CertifiedIndex:
    """An opened index, and the text on its recall that goes to the column `search` of a table of matches."""

    index: faiss.Index
    words: str

    @classmethod
    def open(cls, index: Sequence[str], certificate: Sequence[str], search: dict, threads: int) -> CertifiedIndex | None:
        """Open the index that a search goes through. Return None for an exact scan: it is asked for, or no recall is known.

        Args:
            index: file of the index and file of its lists; empty for an exact scan.
            certificate: file of the certificate; empty for an exact scan.
            search: section `search` of the configuration.
            threads: CPU threads.
        """
        if not index:
            return None
        import faiss

        faiss.omp_set_num_threads(threads)
        recall = json.loads(Path(certificate[0]).read_text(encoding="utf-8"))
        if not recall["at_1"]["n"]:
            return None
        return cls(open_for_search(index[0], search["parameters"], search["gpu"]), f"index {search['index']}: {recall['text']}")


@dataclass(frozen=True)
class Recall:
    """How much of an exact scan an index finds. Each recall is a dictionary with n, found, share, low, high; see _share.

    Attributes:
        at_1: share of all query clips whose best score through the index reaches the best score of the exact scan.
        at_threshold: share of the query clips that reach the threshold by an exact scan and also reach it through the index.
        threshold: threshold of the verdict.
    """

    at_1: dict
    at_threshold: dict
    threshold: float

    def text(self) -> str:
        """The recall in words, for the column `search` of a table of matches.

        >>> Recall({"n": 4, "found": 4, "share": 1.0}, {"n": 0, "found": 0, "share": None}, 0.5).text()
        'recall at 1 1 of 4, at 0.5 none of the sample'
        """
        if not self.at_1["n"]:
            return "recall not measured, as no sampled clip has a match; the search scans exactly"
        share = (
            "none of the sample"
            if not self.at_threshold["n"]
            else f"{self.at_threshold['share']:.4g} of {self.at_threshold['n']}"
        )
        return f"recall at 1 {self.at_1['share']:.4g} of {self.at_1['n']}, at {self.threshold:.4g} {share}"


def measured_recall(exact: np.ndarray, found: np.ndarray, threshold: float, level: float) -> Recall:
    """Recall of an index, from the best scores of some query clips.

    Args:
        exact, found: best score of each query clip by an exact scan and through the index, float [n]; -inf or NaN without a
            match.
        threshold: threshold of the verdict.
        level: confidence level of the intervals (Wilson), 0 to 1.

    Raises:
        VidmemError: no query clip has a score.
    """
    exact, found = (np.nan_to_num(np.asarray(values, float), nan=-np.inf) for values in (exact, found))
    known = np.isfinite(exact)
    if not known.any():
        raise VidmemError("queries with a match to find", "none", "recall certificate", "generate clips, or use method: exact")
    above = known & (exact >= threshold)
    return Recall(
        _share(found[known] >= exact[known] - SAME, level), _share(found[above] >= threshold - SAME, level), float(threshold)
    )


def recall_of_motion(exact: np.ndarray, found: np.ndarray, threshold: float, level: float) -> Recall:
    """As measured_recall, but no error if the natural motion filter leaves no query a match. Still clips are no bad input."""
    if np.isfinite(exact).any():
        return measured_recall(exact, found, threshold, level)
    return Recall(_share(np.zeros(0), level), _share(np.zeros(0), level), float(threshold))


def _share(hits: np.ndarray, level: float) -> dict:
    """Number of queries n, number found, their share, and its interval low, high. The last three are None without queries."""
    if not len(hits):
        return {"n": 0, "found": 0, "share": None, "low": None, "high": None}
    interval = share_interval(int(hits.sum()), len(hits), level, "wilson")
    return {"n": len(hits), "found": int(hits.sum()), "share": interval.value, "low": interval.low, "high": interval.high}


def check_recall(recall: Recall, least: float, where: str) -> None:
    """Stop the run if the index finds too few matches.

    Args:
        least: smallest recall that is accepted, 0 to 1.
        where: place named in the message.

    Raises:
        VidmemError: a measured recall is below `least`.
    """
    for name, measured in (("recall at 1", recall.at_1), ("recall at the threshold", recall.at_threshold)):
        if measured["n"] and measured["share"] < least:
            got = f"{name} {measured['share']:.4f} ({measured['found']} of {measured['n']} sampled queries)"
            hint = "raise nprobe in search.parameters or search.candidates, choose a finer index, or use method: exact"
            raise VidmemError(f"at least {least:g} (search.certificate.recall)", got, where, hint)


def sampled_queries(names: Sequence[tuple[str, str]], most: int, seed: int) -> list[tuple[str, str]]:
    """A seeded sample of at most `most` queries, sorted; it does not depend on the order of `names`.

    Args:
        names: set and clip id of each query clip.
    """
    return sorted(sorted(names, key=lambda one: (seed_of("certificate", seed, *one), one))[:most])

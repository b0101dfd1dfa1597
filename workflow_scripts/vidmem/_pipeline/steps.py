"""An audit in five steps: extract, search, verify, calibrate, decide.

Each step is a function on the records of records.py, in the module of its name. `audit` runs them in one process, for `scan`.
The rules run the same functions shard by shard. `compare`, `find` and `watch` run those that they need.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..scoring._negatives import seconds_of
from .calibrate import calibrate
from .decide import decide
from .extract import extract
from .folder import RunFolder
from .records import Baseline, Matches, Settings, Verdict, Video
from .search import search
from .verify import verify


def match(training: Iterable[Video], samples: Iterable[Video], settings: Settings, run: RunFolder) -> Matches:
    """Find where samples resemble training videos, and which of these pairs are copies. `run` holds the features."""
    corpus = run.as_corpus(extract(training, settings))
    queries = run.as_queries("generated", extract(samples, settings))
    return verify(search(queries, corpus, settings))


def audit(training: Iterable[Video], samples: Iterable[Video], settings: Settings, run: RunFolder) -> tuple[Verdict, Baseline]:
    """Match samples, measure what real videos score, and decide which samples are memorized."""
    matches = match(training, samples, settings, run)
    controls = run.as_queries("controls", extract(run.controls(), settings))
    baseline = calibrate(matches.corpus, seconds_of(matches.queries.clips), controls, settings)
    return decide(matches, baseline.thresholds, settings), baseline

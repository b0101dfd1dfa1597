"""An audit in five steps: extract, search, verify, calibrate, decide.

The first four are functions on the records of records.py, each in the module of its name. `decide` reads what they have saved,
and makes the one table of findings from which every answer is read. `audit` runs them in one process, for `scan`.
The rules run the same functions shard by shard. `compare`, `find` and `watch` run those that they need.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._calibrate.negatives import seconds_of
from .._calibrate.thresholds import choose_in_force
from .calibrate import calibrate, excerpts_of, search_held_out, search_negatives
from .decide import decide
from .extract import extract
from .folder import RunFolder
from .records import Matches, Negatives, Settings, Video
from .score import best_scores, limits_of
from .search import search
from .verify import verify


def match(training: Iterable[Video], samples: Iterable[Video], settings: Settings, run: RunFolder) -> Matches:
    """Find where samples resemble training videos, and which of these pairs are copies. `run` holds the features."""
    corpus = run.as_corpus(extract(training, settings))
    queries = run.as_queries("generated", extract(samples, settings))
    return verify(search(queries, corpus, settings), settings)


def audit(training: Iterable[Video], samples: Iterable[Video], settings: Settings, run: RunFolder) -> None:
    """Match samples, measure what real videos score, and decide on every sample. `run` saves the results."""
    matches = match(training, samples, settings, run)
    corpus = run.with_sources(matches.corpus)

    real_clips = corpus.clips("clip_id", "prompt_id", "split", "status", "provenance")
    excerpts = excerpts_of(real_clips, [seconds_of(matches.queries.clips)], settings)
    negatives = search_negatives(corpus, excerpts, settings)
    held_out = search_held_out(negatives, excerpts, settings)
    controls = run.as_queries("controls", extract(run.controls(), settings))
    baseline = calibrate(corpus, Negatives(excerpts, negatives.content, negatives.verification), controls, settings)
    run.save_baseline(excerpts, negatives, held_out, baseline)

    thresholds = choose_in_force(settings.thresholds, baseline.thresholds, settings.calibration.otherwise)
    run.save_matches(matches, thresholds)
    limits = limits_of(thresholds, settings.metrics.values())
    for role, clips, found in (("generated", matches.queries.clips, matches), ("corpus", real_clips, held_out)):
        run.save_scores(role, best_scores(clips, [found.table("content"), found.table("motion")], limits))
    run.save_findings(decide(run.results()))

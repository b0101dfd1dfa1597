"""An audit in one process: the stages of _audit/stages, in the order in which the workflow's rules run them shard by shard.

The stages follow the five steps of the method: extract, search, verify, calibrate, decide. `audit` runs them for `scan`.
growing_audit.py repeats some of them for each batch of new samples, for `--follow` and the metric.
Such a run has one corpus, one model and one shard.

A new stage gets one line here: in the function whose subject it depends on.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._inputs.listing.samples.inputs import may_have_inputs
from .._inputs.listing.samples.listing import Made
from .._metrics.registry import KINDS
from .._run.opened import OpenRun
from .stages.background import fit_background
from .stages.baseline import search_negatives, search_real_motion
from .stages.calibrate import calibrate
from .stages.controls import make_controls
from .stages.decide import decide
from .stages.excerpts import choose_excerpts
from .stages.extract import extract_features
from .stages.read import check_training, read_corpus, read_samples
from .stages.score import score_clips
from .stages.search import search_content, search_motion
from .stages.shard_lists import KINDS_OF_LISTS, list_shards
from .stages.sources import find_sources
from .stages.thresholds import write_thresholds
from .stages.verify import verify_matches

SHARD = "0"
PART = 0


def audit(run: OpenRun, samples: Sequence[Made]) -> None:
    """Decide for every sample whether it is memorized."""
    (corpus,) = run.audit.audited
    (model,) = run.audit.models
    prepare_corpus(run, corpus)
    match_samples(run, model, samples)
    choose_baseline(run, corpus)
    measure_baseline(run, corpus)
    judge_samples(run, model)


def compare(run: OpenRun, samples: Sequence[Made]) -> None:
    """Only search and verify. `vidmem.compare` has no real videos to calibrate on."""
    (corpus,) = run.audit.audited
    (model,) = run.audit.models
    extract_corpus(run, corpus)
    match_samples(run, model, samples, has_sources=False)


def extract_corpus(run: OpenRun, corpus: str) -> None:
    """Extract the descriptors and the optical flow of every real video."""
    read_corpus(run, corpus, SHARD, KINDS)
    list_shards(run, f"corpus-{corpus}", *KINDS_OF_LISTS)
    fit_background(run, corpus)


def prepare_corpus(run: OpenRun, corpus: str) -> None:
    """The stages that depend on no sample. All versions of an image or a shot are one source."""
    extract_corpus(run, corpus)
    check_training(run, corpus)
    find_sources(run, corpus)
    make_controls(run, corpus, SHARD)
    extract_features(run, f"controls-{corpus}", SHARD, KINDS)
    list_shards(run, f"controls-{corpus}", *KINDS_OF_LISTS)


def match_samples(run: OpenRun, model: str, samples: Sequence[Made], has_sources: bool = True) -> None:
    """The stages that take each sample by itself: search its closest training videos, and verify which pairs are copies."""
    clips = f"generated-{model}"
    has_inputs = may_have_inputs(run.config["models"][model])
    read_samples(run, model, SHARD, KINDS, samples)
    list_shards(run, clips, *KINDS_OF_LISTS)
    search_content(run, clips, PART, has_inputs)
    search_motion(run, clips, PART, has_inputs)
    verify_matches(run, clips, PART, has_sources)


def choose_baseline(run: OpenRun, corpus: str) -> None:
    """Cut real videos to the lengths of the samples. Windows all have one length."""
    if run.audit.whole:
        choose_excerpts(run, corpus)


def measure_baseline(run: OpenRun, corpus: str) -> None:
    """Calibrate the thresholds on real videos, which should not match, and on edited copies, which should."""
    clips = f"corpus-{corpus}"
    if run.audit.whole:
        search_negatives(run, corpus, PART)
        search_real_motion(run, corpus, PART)
    else:
        verify_matches(run, clips, PART)
        search_content(run, clips, PART)
    search_motion(run, clips, PART)
    calibrate(run, corpus)
    write_thresholds(run)
    score_clips(run, clips)


def judge_samples(run: OpenRun, model: str) -> None:
    """The stages that take all samples together: hold their scores against the thresholds, and decide."""
    score_clips(run, f"generated-{model}")
    decide(run)

"""Test the best pairs of one part of a set by their pixels."""

from __future__ import annotations

from dataclasses import replace

import pandas as pd

from ..._base.logs import LOGGER
from ..._base.store import load_table, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..pipeline.calibrate import search_negatives
from ..pipeline.real_items import excerpts_of
from ..pipeline.records import Corpus, Matches, Queries, Settings
from ..pipeline.verify import verify, with_rivals_ahead
from ..sources.table import Sources
from ..verify.first_frame import with_first_frames
from ..verify.layout import LayoutMatcher
from .opening import corpus_by_content, features_of_part, footage_of, settings_for, share_of, sources_of
from .scans import scans_of


def verify_matches(run: OpenRun, clips: str, part: int, has_sources: bool = True) -> None:
    """Verify the pairs of samples, or search and verify the real items of a corpus of windows.

    Args:
        has_sources: False for `compare`, where each video is a source by itself.
    """
    corpus = run.audit.corpus_of(clips)
    settings = with_layouts(run, settings_for(run, clips))

    def open_corpus() -> Corpus:
        sources = sources_of(run, corpus) if has_sources else Sources()
        return replace(corpus_by_content(run, corpus), footage=footage_of(run, f"corpus-{corpus}"), sources=sources)

    real = run.once(("verified corpus", corpus), open_corpus)  # it remembers the versions that were found
    with scans_of(run, clips):
        if clips == f"corpus-{corpus}":
            windows = excerpts_of(real.clip_shards, real.sources, [], settings)
            tests = search_negatives(real, windows, settings, share_of(run, part)).table("verification")
        else:
            tests = _verify_samples(run, clips, part, real, settings)
    LOGGER.info("%d verified pairs of %d clips", tests["verified"].sum(), tests["query"].nunique())
    save_table(run.path(paths.VERIFIED, set=clips, part=part), tests)


def with_layouts(run: OpenRun, settings: Settings) -> Settings:
    """The settings of a verification. A run that stays open keeps the network that compares layouts."""
    weights = settings.describe.layout_weights
    if not run.stays_open or not weights:
        return settings
    return replace(settings, layouts=run.once("layouts", lambda: LayoutMatcher(weights)))


def _verify_samples(run: OpenRun, clips: str, part: int, real: Corpus, settings: Settings) -> pd.DataFrame:
    samples = features_of_part(run, clips, part, "content")
    matches = Matches(Queries({"content": samples}, footage_of(run, clips)), real)
    if settings.whole:
        matches = replace(matches, segments=load_table(run.path(paths.SEGMENTS, set=clips, part=part)))
    else:
        matches = replace(matches, content=load_table(run.path(paths.MATCHES, set=clips, part=part, kind="content")))
    tests = with_rivals_ahead(verify(matches, settings), samples.of)
    model = run.config["models"][clips.removeprefix("generated-")]
    are_inputs_known = model["kind"] != "files" or "first_frames" in model
    return tests if are_inputs_known else with_first_frames(tests, matches.queries.footage, real.footage)

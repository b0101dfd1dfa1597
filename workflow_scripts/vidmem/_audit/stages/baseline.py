"""The baseline of whole videos: search one part of the excerpts of a corpus, as is done with samples."""

from __future__ import annotations

from dataclasses import replace

from ..._base.store import load_table, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.margins import searched_keyframes
from ..pipeline import calibrate as step
from ..pipeline import real_motion
from ..pipeline.verify import with_rivals_ahead
from .opening import corpus_by_content, corpus_with_motion, settings_for, share_of, sources_of
from .scans import scans_of
from .verify import with_layouts


def search_negatives(run: OpenRun, corpus: str, part: int) -> None:
    """Search excerpts by content, and verify their matches. Those of held-out videos are also saved as a set's matches."""
    clips = f"corpus-{corpus}"
    settings = with_layouts(run, settings_for(run, clips))
    real = replace(corpus_by_content(run, corpus), sources=sources_of(run, corpus))
    excerpts = load_table(run.path(paths.EXCERPTS, corpus=corpus))
    with scans_of(run, clips):
        negatives = step.search_negatives(real, excerpts, settings, share_of(run, part))
        keyframes_of = searched_keyframes(negatives.queries.roles.keys(), real.references["content"], excerpts)
        save_table(run.path(paths.VERIFIED, set=clips, part=part), with_rivals_ahead(negatives, keyframes_of))
    save_table(run.path(paths.NEGATIVES, corpus=corpus, part=part), negatives.table("content"))
    save_table(run.path(paths.MATCHES, set=clips, part=part, kind="content"), step.held_out_matches(negatives, settings))


def search_real_motion(run: OpenRun, corpus: str, part: int) -> None:
    """Search excerpts by motion."""
    clips = f"corpus-{corpus}"
    settings = settings_for(run, clips)
    real = replace(corpus_with_motion(run, corpus), sources=sources_of(run, corpus))
    excerpts = load_table(run.path(paths.EXCERPTS, corpus=corpus))
    with scans_of(run, clips, by_motion=True):
        matches = real_motion.search_real_motion(real, excerpts, settings, share_of(run, part))
        save_table(run.path(paths.MOTION_NEGATIVES, corpus=corpus, part=part), matches)

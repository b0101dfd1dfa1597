"""The training sources of a corpus."""

from __future__ import annotations

from dataclasses import replace

from ..._inputs.listing.source_names import setting_of
from ..._run import paths
from ..._run.opened import OpenRun
from ..pipeline import sources as step
from .opening import corpus_by_content, footage_of, settings_for
from .scans import scans_of


def find_sources(run: OpenRun, corpus: str) -> None:
    """Group the files of a corpus into training sources, and find the files that resemble each other."""
    clips = f"corpus-{corpus}"
    settings = settings_for(run, clips)
    real = replace(corpus_by_content(run, corpus), footage=footage_of(run, clips))
    with scans_of(run, clips):
        sources = step.find_sources(real, setting_of(run.config), run.config["corpora"][corpus]["sources"], settings)
    sources.save(run.path(paths.SOURCES, corpus=corpus))

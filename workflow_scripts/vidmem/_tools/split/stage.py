"""The stage of `vidmem split`; see _run/opened.py."""

from __future__ import annotations

from pathlib import Path

from ..._audit.pipeline.files import listed_corpus
from ..._run import paths
from ..._run.opened import OpenRun
from ..duplicates.files import corpus_name
from .files import save_split


def split(run: OpenRun) -> None:
    """Split a folder into training and held-out data, without duplicates or leaks."""
    run.path(paths.SPLIT, ending="txt").unlink(missing_ok=True)  # a failure must not leave an older answer
    corpus = listed_corpus(run.audit.corpus_list("content", corpus_name(run.config)))
    save_split(Path(run.audit.root), run.config, corpus)

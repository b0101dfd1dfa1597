"""The stage that downloads a data set of the hub; see _run/opened.py."""

from __future__ import annotations

from ..._base.store import save_json
from ..._run import paths
from ..._run.opened import OpenRun
from .hub_datasets import fetch_source


def fetch_corpus(run: OpenRun, corpus: str, source: str) -> None:
    """Download the files that a source of a corpus needs, and record which files are here."""
    keys = run.parameters["source"]
    _, files = fetch_source(keys)
    save_json(run.path(paths.CORPUS_RECORD, corpus=corpus, source=source), {**keys, "files": files})

"""The stage that writes the answer of `vidmem duplicates`; see _run/opened.py."""

from __future__ import annotations

import json
from pathlib import Path

from ..._audit.decide.review import contents_of
from ..._audit.pipeline.files import listed_corpus
from ..._base.store import load_tables, save_text
from ..._run import paths
from ..._run.opened import OpenRun
from .files import corpus_name, save_duplicates
from .page import duplicates_page


def write_duplicates(run: OpenRun) -> None:
    """Group the duplicates of a corpus, choose what to keep, and write the tables and the page."""
    name = corpus_name(run.config)
    search = "exact"
    if run.audit.uses_index(name, "content"):
        search = json.loads(run.path(paths.DUPLICATE_RECALL).read_text(encoding="utf-8"))["search"]
    corpus = listed_corpus(run.audit.corpus_list("content", name))
    pairs = load_tables(run.each(paths.DUPLICATE_PART, part=run.audit.sample_shards))
    tables = save_duplicates(Path(run.audit.root), run.config, corpus, pairs, search)

    summary = run.path(paths.DUPLICATES, ending="txt").read_text(encoding="utf-8").splitlines()
    contents = contents_of(corpus.clips("clip_id", "provenance", "pixels"))
    page = run.path(paths.DUPLICATES, ending="html")
    save_text(page, duplicates_page(tables, summary, corpus.footage, contents, page, run.config["labels"]["file"]))

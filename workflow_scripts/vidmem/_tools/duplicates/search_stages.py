"""The stages that search a corpus for duplicates; see _run/opened.py.

They lie apart from answer_stage.py, so that a change of the listing or of the page repeats no search.
"""

from __future__ import annotations

import json

from ..._audit.pipeline.files import listed_corpus
from ..._audit.search.faiss_index import open_for_search
from ..._audit.search.index_recall import CertifiedIndex
from ..._audit.stages.opening import settings_for
from ..._base.store import save_json, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from .search import index_recall, pairs_of_part


def certify_duplicates(run: OpenRun, corpus: str) -> None:
    """Measure how many near-duplicates the index of a corpus finds, on a sample of its items."""
    settings = settings_for(run, f"corpus-{corpus}")
    search = run.parameters["search"]
    plan = search["certificate"]
    index = open_for_search(run.path(paths.INDEX, corpus=corpus, kind="content"), search["parameters"], search["gpu"])
    indexed = listed_corpus(run.audit.corpus_list("content", corpus), CertifiedIndex(index, ""))
    recall = index_recall(indexed, settings, plan["queries"], run.parameters["level"])
    suffices = not recall["at_threshold"]["n"] or recall["at_threshold"]["share"] >= plan["recall"]
    words = f"index {search['index']}: {recall['text']}"
    if not suffices:
        words = f"exact scan, because too little is found by the {words}"
    save_json(run.path(paths.DUPLICATE_RECALL), recall | {"suffices": suffices, "search": words})


def search_duplicates(run: OpenRun, corpus: str, part: int) -> None:
    """Search for a part of a corpus among its training items, and test the similar pairs by their pixels."""
    settings = settings_for(run, f"corpus-{corpus}")
    searched = listed_corpus(run.audit.corpus_list("content", corpus), _sufficient_index(run, corpus))
    pairs = pairs_of_part(searched, settings, (part, run.parameters["parts"]))
    save_table(run.path(paths.DUPLICATE_PART, part=part), pairs)


def _sufficient_index(run: OpenRun, corpus: str) -> CertifiedIndex | None:
    """The index of a corpus, if one is asked for and finds enough; None for an exact scan."""
    files = run.audit.index_files(corpus, "content")["index"]
    recall = run.path(paths.DUPLICATE_RECALL)
    if not files or not json.loads(recall.read_text(encoding="utf-8"))["suffices"]:
        return None
    return CertifiedIndex.open(files, [str(recall)], run.parameters["search"], run.threads)

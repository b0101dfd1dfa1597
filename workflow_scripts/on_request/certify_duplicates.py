"""Measure how many near-duplicates the index of a corpus finds, on a sample of its items."""

from typing import Any

from vidmem._audit.pipeline.files import listed_corpus
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.search.faiss_index import open_for_search
from vidmem._audit.search.index_recall import CertifiedIndex
from vidmem._base.store import save_json
from vidmem._tools.duplicates.search import index_recall

if "snakemake" in globals():
    snakemake: Any
    settings, search = start_job(snakemake), snakemake.params.search
    index = CertifiedIndex(open_for_search(snakemake.input.index[0], search["parameters"], search["gpu"]), "")
    corpus = listed_corpus(snakemake.input.references, index)
    recall = index_recall(corpus, settings, search["certificate"]["queries"], snakemake.params.level)
    suffices = not recall["at_threshold"]["n"] or recall["at_threshold"]["share"] >= search["certificate"]["recall"]
    words = f"index {search['index']}: {recall['text']}"
    words = words if suffices else f"exact scan, because too little is found by the {words}"
    save_json(snakemake.output[0], recall | {"suffices": suffices, "search": words})

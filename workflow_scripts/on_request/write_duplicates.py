"""Group the duplicates of a corpus, choose what to keep, and write the tables and the page."""

import json
from pathlib import Path
from typing import Any

from vidmem._audit.decide.review import contents_of
from vidmem._audit.pipeline.files import listed_corpus
from vidmem._base.logs import start_logging
from vidmem._base.store import load_tables, save_text
from vidmem._tools.duplicates.files import save_duplicates
from vidmem._tools.duplicates.page import duplicates_page

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, root = snakemake.input, Path(snakemake.output[0]).parent
    search = next((json.loads(Path(file).read_text(encoding="utf-8"))["search"] for file in inputs.recall), "exact")
    corpus = listed_corpus(inputs.references)
    tables = save_duplicates(root, snakemake.config, corpus, load_tables(inputs.pairs), search)
    summary = (root / "duplicates.txt").read_text(encoding="utf-8").splitlines()
    contents, page = contents_of(corpus.clips("clip_id", "provenance", "pixels")), root / "duplicates.html"
    save_text(page, duplicates_page(tables, summary, corpus.footage, contents, page, snakemake.config["labels"]["file"]))

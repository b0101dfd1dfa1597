"""Look up a part of a corpus among its training items, and test the similar pairs by their pixels."""

import json
from pathlib import Path
from typing import Any

from vidmem._audit.pipeline.files import listed_corpus
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.search.index_recall import CertifiedIndex
from vidmem._base.store import save_table
from vidmem._tools.duplicates.search import pairs_of_part

if "snakemake" in globals():
    snakemake: Any
    settings, inputs, params = start_job(snakemake), snakemake.input, snakemake.params
    suffices = any(json.loads(Path(file).read_text(encoding="utf-8"))["suffices"] for file in inputs.recall)
    index = CertifiedIndex.open(inputs.index if suffices else [], inputs.recall, params.search, snakemake.threads)
    part = int(snakemake.wildcards.part), params.parts
    save_table(snakemake.output[0], pairs_of_part(listed_corpus(inputs.references, index), settings, part))

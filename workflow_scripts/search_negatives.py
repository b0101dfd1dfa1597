"""Look up a part of the excerpts of a corpus by content, and verify them, as is done with samples."""

from typing import Any

from vidmem._pipeline.calibrate import held_out_matches, search_negatives
from vidmem._pipeline.files import start_job, stated_footage
from vidmem._pipeline.records import Corpus
from vidmem.base.store import load_table, save_table
from vidmem.search.references import ReferenceShards

if "snakemake" in globals():
    snakemake: Any
    settings, part = start_job(snakemake), (int(snakemake.wildcards.part), snakemake.params.parts)
    references = ReferenceShards.listed(snakemake.input.references, "content")
    corpus = Corpus({"content": references}, stated_footage(references))
    negatives = search_negatives(corpus, load_table(snakemake.input.excerpts), settings, part)
    save_table(snakemake.output.findings, negatives.findings)
    save_table(snakemake.output.negatives, negatives.content)
    save_table(snakemake.output.held_out, held_out_matches(negatives, settings))

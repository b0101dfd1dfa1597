"""Look up a part of the excerpts of a corpus by content, and verify them, as is done with samples."""

from dataclasses import replace
from typing import Any

from vidmem._audit.calibrate.margins import searched_keyframes
from vidmem._audit.pipeline.calibrate import held_out_matches, search_negatives
from vidmem._audit.pipeline.files import listed_corpus
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.pipeline.verify import with_rivals_ahead
from vidmem._audit.sources.table import Sources
from vidmem._base.store import load_table, save_table

if "snakemake" in globals():
    snakemake: Any
    settings, part = start_job(snakemake), (int(snakemake.wildcards.part), snakemake.params.parts)
    corpus = replace(listed_corpus(snakemake.input.references), sources=Sources.load(snakemake.input.sources))
    excerpts = load_table(snakemake.input.excerpts)
    with scans_of(snakemake):
        negatives = search_negatives(corpus, excerpts, settings, part)
        keyframes_of = searched_keyframes(negatives.queries.roles.keys(), corpus.references["content"], excerpts)
        save_table(snakemake.output.findings, with_rivals_ahead(negatives, keyframes_of))
    save_table(snakemake.output.negatives, negatives.content)
    save_table(snakemake.output.held_out, held_out_matches(negatives, settings))

"""Find the best motion matches of a part of a set of clips in its corpus, with the natural motion filter and without."""

from dataclasses import replace
from pathlib import Path

from vidmem._audit.pipeline import search as step
from vidmem._audit.pipeline.files import stated_footage
from vidmem._audit.pipeline.motion_jobs import moving_queries
from vidmem._audit.pipeline.records import Corpus, Search, Settings
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import section_of, start_job
from vidmem._audit.search.index_recall import CertifiedIndex
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import LOGGER
from vidmem._base.store import save_table
from vidmem._metrics.motion_comparison import MotionComparison


def search_motion(inputs, search: dict, motion: dict, code: str, threads: int, destination: Path, settings=None) -> None:
    comparison = MotionComparison.of(motion, inputs.background)
    kinds = {comparison.rule_of(metric).features for metric in comparison.metrics}
    references = {kind: ReferenceShards.listed(inputs.references, kind) for kind in sorted(kinds)}
    indexes = {"motion": CertifiedIndex.open(inputs.index, inputs.certificate, search, threads)}
    corpus = Corpus(references, stated_footage(references["motion"]), comparison, indexes)
    settings = replace(settings or Settings(), search=section_of(Search, search))
    matches = step.search(moving_queries(inputs, corpus, settings.flow.is_first_pass), corpus, settings).motion
    save_table(destination, matches)
    LOGGER.info("%d matches in %d shards", len(matches), max(map(len, references.values())))


if "snakemake" in globals():
    settings = start_job(snakemake)  # it claims the GPUs that FAISS takes
    params, destination = snakemake.params, Path(snakemake.output[0])
    with scans_of(snakemake):
        search_motion(snakemake.input, params.search, params.motion, params.code, snakemake.threads, destination, settings)

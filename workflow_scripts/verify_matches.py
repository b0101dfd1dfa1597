"""Verify the best pairs of a part of a set by their pixels: of samples, or of the negatives of a corpus of windows."""

from typing import Any

import cv2

from vidmem.analysis._set_verification import verify_negatives, verify_samples
from vidmem.base.logs import LOGGER, start_logging
from vidmem.base.store import load_table, save_table
from vidmem.corpus.clip_frames import Frames
from vidmem.features.clip_features import load_queries
from vidmem.search.references import ReferenceShards


def verify_matches(inputs: Any, params: Any, name: str, part: int, destination: str) -> None:
    queries = load_queries(inputs.query_clips, inputs.query_arrays, inputs.query_rows)
    corpus = ReferenceShards.listed(inputs.references, "content"), Frames.listed(inputs.frames, params.corpora)
    if name.startswith("corpus-"):
        findings = verify_negatives(queries, *corpus, name, (params.negatives, params.seed), (part, params.parts))
    else:
        findings = verify_samples(queries, *corpus, (name, f"corpus-{params.corpus}"), load_table(inputs.pairs))
    LOGGER.info("%d verified pairs of %d clips", findings["verified"].sum(), findings["query"].nunique())
    save_table(destination, findings)


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(1)
    verify_matches(
        snakemake.input, snakemake.params, snakemake.wildcards.set, int(snakemake.wildcards.part), snakemake.output[0]
    )

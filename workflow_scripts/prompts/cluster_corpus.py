"""Compute static signals of the captions of a corpus: near-duplicate clips, identical and similar captions, copies."""

from functools import partial

import faiss

from vidmem._audit.pipeline.curation.clusters import Clusters
from vidmem._audit.pipeline.curation.signals import signal_parts
from vidmem._audit.search.faiss_index import open_for_search
from vidmem._audit.search.index_vectors import frame_blocks, indexed_frames, stored_vectors
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.shards import load_shards
from vidmem._base.store import load_table, load_tables, save_table, save_table_parts
from vidmem._base.table_parts import StoredParts
from vidmem._models.prompts.curation import static_signals
from vidmem._models.prompts.near_duplicates import near_duplicate_clusters


def cluster_corpus(inputs, curation: dict, block: int, threads: int, destination: str) -> None:
    faiss.omp_set_num_threads(threads)
    references = ReferenceShards.listed(inputs.references, "content")
    clips = load_tables([clips for clips, _, _ in references.files])
    found, stored = indexed_frames(references), partial(stored_vectors, references)
    index, limits = open_for_search(inputs.index), (curation["similarity"], curation["min_information"])
    clusters = near_duplicate_clusters(clips, index, *found, frame_blocks(references, block), stored, *limits)
    inside = clusters[clusters["cluster_reason"] == ""]
    LOGGER.info("%d clips in %d clusters", len(inside), inside["cluster"].nunique())
    LOGGER.info("not in the graph: %s", clusters["cluster_reason"].value_counts().drop("", errors="ignore").to_dict())
    save_table(destination, static_signals(clips, clusters, curation["caption_similarity"]))


def merge_tiles(inputs, min_information: float, destination: str) -> None:
    clusters = Clusters(load_shards(inputs.references)["clips"], map(load_table, inputs.links))
    captions = map(load_table, inputs.captions)
    save_table_parts(destination, signal_parts(StoredParts(inputs.targets), captions, clusters, min_information, destination))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    if hasattr(snakemake.input, "links"):
        merge_tiles(snakemake.input, params.curation["min_information"], snakemake.output[0])
    else:
        cluster_corpus(snakemake.input, params.curation, params.block, snakemake.threads, snakemake.output[0])

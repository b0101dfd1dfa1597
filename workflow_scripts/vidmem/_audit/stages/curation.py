"""Find the near-duplicate clips and captions of a corpus, by which its prompts are ranked.

One job clusters a small corpus through its index. A large one is cut into blocks, and each pair of blocks is a *tile*.
"""

from __future__ import annotations

import json
from functools import partial

import faiss

from ..._base.logs import LOGGER
from ..._base.shards import load_shards
from ..._base.store import load_array, load_table, load_tables, save_array, save_json, save_table, save_table_parts
from ..._base.table_parts import StoredParts
from ..._models.prompts.curation import static_signals
from ..._models.prompts.near_duplicates import near_duplicate_clusters
from ..._run import paths
from ..._run.opened import OpenRun
from ..pipeline.curation.caption_tiles import collect_targets, compare_tile, ngram_weights
from ..pipeline.curation.clusters import Clusters
from ..pipeline.curation.links import link_blocks
from ..pipeline.curation.pooling import Block, Sample, draw_sample, pool_block
from ..pipeline.curation.signals import signal_parts
from ..search.faiss_index import open_for_search
from ..search.index_vectors import frame_blocks, indexed_frames, stored_vectors
from ..search.references import ReferenceShards


def sample_clips(run: OpenRun, corpus: str) -> None:
    """Draw clips of a large corpus, which show what all its clips share and how many resemble each one."""
    references = _references(run, corpus)
    sample = draw_sample(references, run.parameters["min_information"])
    save_array(run.path(paths.CURATION_SAMPLE, corpus=corpus, ending="npy"), sample.means)
    about = {"method": "pooled descriptors", "clips": sample.n_clips, "computed_by": references.provenance}
    save_json(run.path(paths.CURATION_SAMPLE, corpus=corpus, ending="json"), about)


def pool_clips(run: OpenRun, corpus: str, block: int) -> None:
    """Pool the keyframes of each clip in one block."""
    means = load_array(run.path(paths.CURATION_SAMPLE, corpus=corpus, ending="npy"))
    about = json.loads(run.path(paths.CURATION_SAMPLE, corpus=corpus, ending="json").read_text(encoding="utf-8"))
    sample = Sample(means, about["clips"])
    pooled = pool_block(_references(run, corpus), sample, block, run.parameters["blocks"], **run.parameters["curation"])
    file = paths.POOLED_BLOCK(corpus=corpus, block=block)
    save_array(run.path(file, ending="npy"), pooled.vectors)
    save_table(run.path(file, ending="parquet"), pooled.segments)


def link_clips(run: OpenRun, corpus: str, tile: str) -> None:
    """Link the near-duplicate clips of a tile."""
    blocks = [_pooled_block(run, corpus, block) for block in dict.fromkeys(tile.split("-"))]
    links = link_blocks(_references(run, corpus), blocks[0], blocks[-1], run.parameters["similarity"])
    save_table(run.path(paths.LINKED_TILE, corpus=corpus, tile=tile), links)


def collect_captions(run: OpenRun, corpus: str) -> None:
    """List the distinct captions of a large corpus with their targets, and weigh their n-grams."""
    targets = run.audit.path(paths.CAPTION_TARGETS, corpus=corpus)
    save_table_parts(targets, collect_targets(load_shards(_shard_list(run, corpus))["clips"], targets))
    save_table(run.path(paths.CAPTION_NGRAMS, corpus=corpus), ngram_weights(StoredParts(targets)))


def compare_captions(run: OpenRun, corpus: str, tile: str) -> None:
    """Count the near captions of a tile."""
    targets = run.audit.path(paths.CAPTION_TARGETS, corpus=corpus)
    ngrams = load_table(run.path(paths.CAPTION_NGRAMS, corpus=corpus))
    numbers = [int(block) for block in tile.split("-")]
    counts = compare_tile(targets, ngrams, numbers, run.parameters["blocks"], run.parameters["similarity"])
    save_table(run.path(paths.CAPTION_TILE, corpus=corpus, tile=tile), counts)


def cluster_corpus(run: OpenRun, corpus: str) -> None:
    """Compute the static signals of the captions: near-duplicate clips, identical and similar captions, copies."""
    if run.audit.blocks_of(corpus):
        _merge_tiles(run, corpus)
    else:
        _cluster_through_index(run, corpus)


def _cluster_through_index(run: OpenRun, corpus: str) -> None:
    faiss.omp_set_num_threads(run.threads)
    curation = run.parameters["curation"]
    references = _references(run, corpus)
    clips = load_tables([clips for clips, _, _ in references.files])
    frames = indexed_frames(references)
    index = open_for_search(run.path(paths.INDEX, corpus=corpus, kind=run.audit.clustered_kind))
    blocks = frame_blocks(references, run.parameters["block"])
    stored = partial(stored_vectors, references)
    clusters = near_duplicate_clusters(
        clips, index, *frames, blocks, stored, curation["similarity"], curation["min_information"]
    )
    inside = clusters[clusters["cluster_reason"] == ""]
    LOGGER.info("%d clips in %d clusters", len(inside), inside["cluster"].nunique())
    LOGGER.info("not in the graph: %s", clusters["cluster_reason"].value_counts().drop("", errors="ignore").to_dict())
    save_table(run.path(paths.CAPTION_SIGNALS, corpus=corpus), static_signals(clips, clusters, curation["caption_similarity"]))


def _merge_tiles(run: OpenRun, corpus: str) -> None:
    tiles = run.audit.tiles_of(corpus)
    links = map(load_table, run.each(paths.LINKED_TILE, corpus=corpus, tile=tiles))
    clusters = Clusters(load_shards(_shard_list(run, corpus))["clips"], links)
    captions = map(load_table, run.each(paths.CAPTION_TILE, corpus=corpus, tile=tiles))
    targets = StoredParts(run.path(paths.CAPTION_TARGETS, corpus=corpus))
    destination = run.audit.path(paths.CAPTION_SIGNALS, corpus=corpus)
    min_information = run.parameters["curation"]["min_information"]
    save_table_parts(destination, signal_parts(targets, captions, clusters, min_information, destination))


def _shard_list(run: OpenRun, corpus: str) -> str:
    return run.audit.corpus_list(run.audit.clustered_kind, corpus)


def _references(run: OpenRun, corpus: str) -> ReferenceShards:
    return ReferenceShards.listed(_shard_list(run, corpus), "content")


def _pooled_block(run: OpenRun, corpus: str, block: str) -> Block:
    file = paths.POOLED_BLOCK(corpus=corpus, block=block)
    return Block(load_array(run.path(file, ending="npy")), load_table(run.path(file, ending="parquet")))

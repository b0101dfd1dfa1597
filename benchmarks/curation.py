"""What the curation of a large corpus loses against the exact methods, on real videos and real texts.

    python benchmarks/curation.py clips WORK FOLDER [FOLDER ...] [--reposts 44] [--preset sscd-128]
    python benchmarks/curation.py captions WORK TEXT [--count 20000]

`clips` embeds the videos of the folders, and edited re-posts of some, unless WORK has their descriptors already.
It prints how much of the exact clusters is found with each threshold for a proposal.
`captions` draws lines from a text file, and compares the counts of near captions with those from all products.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator, Sequence
from itertools import combinations_with_replacement
from pathlib import Path
from random import Random

import numpy as np
import pandas as pd
from scipy.sparse.csgraph import connected_components

sys.path.insert(0, str(Path(__file__).parents[1] / "workflow_scripts"))

from shared_network import use_sscd

from real_sets.reposting import EDITS, repost
from vidmem._audit.extract.indexing import Describer, Features, index_video, save_indexed
from vidmem._audit.pipeline.curation.caption_tiles import collect_targets, compare_tile, ngram_weights
from vidmem._audit.pipeline.curation.clusters import Clusters
from vidmem._audit.pipeline.curation.links import link_blocks
from vidmem._audit.pipeline.curation.pooling import LOWEST_THRESHOLD, Block, draw_sample, pool_block
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.logs import LOGGER
from vidmem._base.store import load_table, save_table, save_table_parts
from vidmem._base.table_parts import StoredParts
from vidmem._inputs.datasets.items.item import Item, Place
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._models.prompts.captions import letter_vectors

WANTED = Wanted(16, (256, 256), 8, "crop", max_damaged=0.25)
SIMILARITY = 0.65
BLOCKS = 3


def videos_of(folders: Sequence[Path], reposts: int, work: Path) -> Iterator[Path]:
    """The videos of some folders, and then re-posts of a seeded sample of them."""
    files = sorted(file for folder in folders for file in folder.rglob("*") if file.suffix in (".avi", ".mp4"))
    yield from files
    for number, original in enumerate(Random(0).sample(files, reposts)):
        edited = work / f"repost-{original.stem}.mp4"
        edited.write_bytes(repost(original, number % len(EDITS)))
        yield edited


def embedded(videos: Iterator[Path], preset: str, work: Path) -> ReferenceShards:
    """The videos as a corpus of one shard."""
    clips, array, rows = (str(work / f"{preset}.{ending}") for ending in ("clips.parquet", "npy", "rows.parquet"))
    describe = Describer(preset, use_sscd(work))

    def extract(number: int, path: Path) -> tuple[dict, Features]:
        item = Item(f"{path.stem}-{number}", "videos", "folder", Place(str(path)))
        row = clip_row({}, clip_id=item.clip_id, split="member")
        return row, index_video(Recording.of_item(item, WANTED), describe, sample=False)

    if not Path(clips).exists():
        save_indexed((extract(*video) for video in enumerate(videos)), describe, clips, array, rows)
    return ReferenceShards([clips], [array], [rows])


def exact_links(references: ReferenceShards) -> np.ndarray:
    """Whether any keyframes of two clips reach the similarity, bool [n, n]."""
    features = references.shard(0)
    keyframes, counts = features.select(list(features.clips["clip_id"]))
    keyframes = keyframes.astype(np.float32)
    starts = np.cumsum(counts) - counts
    best = [np.maximum.reduceat((own @ keyframes.T).max(axis=0), starts) for own in np.split(keyframes, starts[1:])]
    return np.array(best) >= SIMILARITY


def pooled_labels(references: ReferenceShards, blocks: Sequence[Block]) -> np.ndarray:
    """The cluster of each clip by the method for large corpora."""
    links = (link_blocks(references, *tile, SIMILARITY) for tile in combinations_with_replacement(blocks, 2))
    clips = references.shard(0).clips
    return pd.factorize(Clusters([references.files[0][0]], links).of(clips.assign(node=clips.index), 0)["cluster"])[0]


def measure_clips(references: ReferenceShards) -> None:
    is_linked = np.triu(exact_links(references), 1)
    exact = connected_components(is_linked, directed=False)[1]
    is_same = exact[:, None] == exact
    sizes = np.bincount(exact)
    is_repost = references.shard(0).clips["clip_id"].str.startswith("repost-").to_numpy() & (sizes[exact] > 1)
    print(f"{len(exact)} videos; {sizes[sizes > 1].sum()} in {(sizes > 1).sum()} clusters of up to {sizes.max()}")
    print(f"{is_linked.sum()} linked pairs; {is_repost.sum()} linked re-posts")

    sample = draw_sample(references, 0)
    blocks = [pool_block(references, sample, block, BLOCKS, SIMILARITY, 0) for block in range(BLOCKS)]
    vectors = np.concatenate([block.vectors for block in blocks], dtype=np.float32)
    owners = exact[np.concatenate([block.segments["node"] for block in blocks])]
    unrelated = (vectors @ vectors.T)[owners[:, None] < owners]
    rows = []
    for threshold in (LOWEST_THRESHOLD * SIMILARITY, 0.3, 0.4, 0.5, 0.6, 0.7):
        found = pooled_labels(references, [Block(one.vectors, one.segments.assign(threshold=threshold)) for one in blocks])
        is_joined = found[:, None] == found
        rows.append(
            {
                "threshold": threshold,
                "whole clusters": (pd.Series(found).groupby(exact).nunique()[sizes > 1] == 1).sum(),
                "linked pairs joined": (is_linked & is_joined).sum(),
                "re-posts joined": (np.bincount(found)[found[is_repost]] > 1).sum(),
                "pairs joined wrongly": (is_joined & ~is_same).sum() // 2,
                "% of unrelated pairs proposed": 100 * (unrelated >= threshold).mean(),
            }
        )
    print(pd.DataFrame(rows).to_string(index=False))


def measure_captions(lines: Sequence[str], work: Path) -> None:
    rows = (clip_row({}, clip_id=f"clip-{number}", caption=line, split="member") for number, line in enumerate(lines))
    save_table(work / "clips.parquet", clip_table(rows))
    path = work / "targets.parquet"
    save_table_parts(path, collect_targets([work / "clips.parquet"], path))
    ngrams = ngram_weights(StoredParts(path))
    targets = load_table(path).query("is_compared")
    tiles = (compare_tile(path, ngrams, tile, BLOCKS, SIMILARITY) for tile in combinations_with_replacement(range(BLOCKS), 2))
    found = pd.concat(tiles).groupby("first_row")["n_near_captions"].sum().reindex(targets["first_row"], fill_value=0)

    vectors = letter_vectors(targets["text"].to_numpy())
    weights = targets["n_training"].to_numpy()
    is_near = (vectors[start : start + 500] @ vectors.T >= SIMILARITY for start in range(0, len(weights), 500))
    exact = np.concatenate([part @ weights for part in is_near]) - weights
    print(f"{len(exact)} distinct texts; {(exact > 0).sum()} have near ones, up to {exact.max()}")
    print(f"{(found != exact).sum()} counts differ")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("subject", choices=["clips", "captions"])
    parser.add_argument("work", type=Path)
    parser.add_argument("paths", type=Path, nargs="+")
    parser.add_argument("--reposts", type=int, default=44)
    parser.add_argument("--preset", default="sscd-128")
    parser.add_argument("--count", type=int, default=20000)
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    LOGGER.setLevel("ERROR")
    if options.subject == "clips":
        measure_clips(embedded(videos_of(options.paths, options.reposts, options.work), options.preset, options.work))
    else:
        lines = sorted(line for path in options.paths for line in path.read_text(encoding="utf-8").splitlines())
        measure_captions(Random(0).sample(lines, min(options.count, len(lines))), options.work)


if __name__ == "__main__":
    main()

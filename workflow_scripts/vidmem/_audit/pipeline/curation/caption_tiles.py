"""Identical and near captions of a large corpus, with the results of caption_groups."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

from ...._base.store import load_table
from ...._base.table_parts import StoredParts, count_parts, regrouped
from ...._models.prompts.audit_prompts import CLIP_COLUMNS, first_of_each_caption
from ...._models.prompts.caption_ranks import counts_as_training
from ...._models.prompts.captions import ANALYSIS, count_near, normalise_caption, text_hashes
from ...._models.prompts.curation import SPLITS
from ...search.faiss_index import vector_ids

if TYPE_CHECKING:
    from scipy.sparse import csr_matrix

VECTORIZED_LETTERS = 2**23
"""Letters of the captions whose vectors are made and compared at once, which takes about 0.3 GB."""


def collect_targets(shards: Sequence[Path | str], beside: Path | str) -> Iterator[pd.DataFrame]:
    """The clips that become prompts, in parts. All captions with one normalised text are in the same part.

    Args:
        shards: files of the clip tables.
        beside: see regrouped.

    Yields:
        CLIP_COLUMNS, information, status and reason of each clip, and:
        - node: its shard and row, see vector_ids.
        - text: its normalised caption.
        - n_training: training clips with this text.
        - first_row: the first row with this text, counted over all parts. That row stands for the text in comparisons.
        - is_compared: whether this is that row, and has a text.
    """
    buckets = count_parts(sum(StoredParts(path).n_rows for path in shards))
    n_rows = 0
    for clips in regrouped((_with_buckets(path, shard, buckets) for shard, path in enumerate(shards)), beside):
        targets = _targets(clips)
        totals = targets.groupby("text")["n_training"].transform("sum")
        is_first = ~targets["text"].duplicated()
        first_rows = n_rows + np.flatnonzero(is_first)[pd.factorize(targets["text"])[0]]
        yield targets.assign(n_training=totals, first_row=first_rows, is_compared=is_first & (targets["text"] != ""))
        n_rows += len(targets)


def _with_buckets(path: Path | str, shard: int, buckets: int) -> tuple[pd.DataFrame, np.ndarray]:
    """The targets of one shard, and their buckets. A caption that is repeated a million times thus fills no bucket."""
    clips = load_table(path, [*CLIP_COLUMNS, "information", "status", "reason"])
    clips = clips.assign(node=vector_ids(shard, np.arange(len(clips))), n_training=counts_as_training(clips).astype(np.int64))
    targets = _targets(clips[clips["split"].isin(SPLITS)])
    text = targets["caption"].map(normalise_caption).astype("str")
    return targets.assign(text=text), text_hashes(text.where(text != "", targets["clip_id"])) % buckets


def _targets(clips: pd.DataFrame) -> pd.DataFrame:
    """See first_of_each_caption. A target's n_training becomes the sum over the clips that it stands for."""
    caption = clips["caption"].str.strip()
    totals = clips["n_training"].groupby(caption).transform("sum").where(caption != "", 0)
    return first_of_each_caption(clips.assign(n_training=totals))


def ngram_weights(targets: Iterable[pd.DataFrame]) -> pd.DataFrame:
    """Every n-gram of the distinct texts, the most common first, with the weight that letter_vectors would give it."""
    from sklearn.feature_extraction.text import CountVectorizer

    ngrams_of = CountVectorizer(**ANALYSIS).build_analyzer()
    counts = Counter[str]()
    n_texts = 0
    for part in targets:
        for text in part["text"][part["is_compared"]].tolist():
            counts.update(set(ngrams_of(text)))
            n_texts += 1
    ngrams = sorted(sorted(counts), key=counts.__getitem__, reverse=True)
    frequencies = np.array([counts[ngram] for ngram in ngrams])
    return pd.DataFrame({"ngram": ngrams, "weight": np.log((1 + n_texts) / (1 + frequencies)) + 1})


def compare_tile(
    targets: Path | str, ngrams: pd.DataFrame, tile: Sequence[int], blocks: int, similarity: float
) -> pd.DataFrame:
    """Count the near captions between two blocks, or within one.

    Args:
        targets: file with the parts of collect_targets. Its rows are cut into `blocks` equal blocks.
        ngrams: table of ngram_weights.
        tile: numbers of the two blocks.
        similarity: see caption_groups.

    Returns:
        Columns first_row (see collect_targets) and n_near_captions, for the texts that have any.
    """
    stored = StoredParts(targets, ["text", "n_training", "first_row", "is_compared"])

    def pieces_of(block: int) -> Iterator[tuple[pd.DataFrame, csr_matrix]]:
        rows = stored.rows(block * stored.n_rows // blocks, (block + 1) * stored.n_rows // blocks)
        return _vectorized(rows[rows["is_compared"]], ngrams)

    near = np.zeros(stored.n_rows, np.int64)
    is_within = tile[0] == tile[1]
    held = list(pieces_of(tile[0]))
    for number, (second, second_vectors) in enumerate(held if is_within else pieces_of(tile[1])):
        for first, first_vectors in held[: number + 1] if is_within else held:
            weights = first["n_training"].to_numpy(), second["n_training"].to_numpy()
            of_first, of_second = count_near(first_vectors, second_vectors, weights, similarity)
            near[first["first_row"]] += of_first
            near[second["first_row"]] += of_second
    return pd.DataFrame({"first_row": np.flatnonzero(near), "n_near_captions": near[near > 0]})


def _vectorized(targets: pd.DataFrame, ngrams: pd.DataFrame) -> Iterator[tuple[pd.DataFrame, csr_matrix]]:
    """Pieces of a table, each with the TF-IDF vectors of its texts."""
    from sklearn.feature_extraction.text import TfidfVectorizer

    if len(targets):
        vectorizer = TfidfVectorizer(**ANALYSIS, vocabulary=ngrams["ngram"].tolist())
        vectorizer.idf_ = ngrams["weight"].to_numpy()
        for _, piece in targets.groupby(targets["text"].str.len().cumsum() // VECTORIZED_LETTERS):
            yield piece, vectorizer.transform(piece["text"].tolist())

"""Captions with the same text, or with nearly the same text."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

if TYPE_CHECKING:
    from scipy.sparse import csr_matrix

NGRAM = 4
"""Characters of an n-gram, which never spans two words."""
ANALYSIS = {"analyzer": "char_wb", "ngram_range": (NGRAM, NGRAM), "lowercase": False}  # for scikit-learn's vectorizers

BLOCK = 2048  # columns of a product that are computed at once
ROWS = 512  # and its rows
COMMON = 0.05  # fraction of the captions with an n-gram, above which a dense product is faster
ROUNDING = 1e-4  # a product in float32 that is this close to the threshold is computed again in float64


class _Replacements(dict[int, str]):
    """Table for str.translate, which is filled as letters occur."""

    def __missing__(self, code: int) -> str:
        # Punctuation and control characters separate words. Direction marks and joiners (category Cf) stand within words.
        kind = unicodedata.category(chr(code))
        self[code] = "" if kind == "Cf" else " " if kind[0] in "PC" else chr(code)
        return self[code]


_REPLACEMENTS = _Replacements()


def normalise_caption(text: str) -> str:
    """Caption without differences that a reader does not see as other words.

    It has one case, one encoding of accents, no punctuation, no invisible letters and no repeated blanks. A caption of
    punctuation alone stays as it is, because otherwise all such captions would be equal.

    >>> normalise_caption("  A cat,\\u202e on the MAT! ")
    'a cat on the mat'
    >>> normalise_caption("?!")
    '?!'
    """
    folded = unicodedata.normalize("NFKC", unicodedata.normalize("NFKC", text).casefold())
    return " ".join(folded.translate(_REPLACEMENTS).split()) or text.strip()


def text_hashes(texts: pd.Series) -> np.ndarray:
    """A hash of each text, uint64 [n], which is the same in every process."""
    return pd.util.hash_array(texts.to_numpy(dtype=object), categorize=False)


def caption_groups(texts: Sequence[str], training: Sequence[str], similarity: float) -> pd.DataFrame:
    """Count the training captions that are identical to each text, and those that are near it.

    Two captions are near if the cosine of their TF-IDF vectors of letter 4-grams reaches the similarity. Only direct neighbours
    count: connected components would chain captions that were made from one template.

    Args:
        texts: texts to look up, none of them empty.
        training: captions of the training clips, one a clip; empty captions are ignored.
        similarity: least cosine of near captions, above 0 and at most 1.

    Returns:
        One row a text, with the columns:
        - caption: the normalised text.
        - n_identical_captions: number of training clips with this normalised caption.
        - n_near_captions: number of training clips with another normalised caption that is near.
    """
    keys = [normalise_caption(text) for text in texts]
    counts = pd.Series([normalise_caption(text) for text in training if text.strip()], dtype=object).value_counts()
    universe = np.array(sorted({*keys, *counts.index}), dtype=object)
    weights = counts.reindex(universe).fillna(0).to_numpy(dtype=np.int64)
    near = np.zeros(len(universe), np.int64)
    if len(universe):
        vectors = letter_vectors(universe)
        near = np.add(*count_near(vectors, vectors, (weights, weights), similarity))
    place = pd.Index(universe).get_indexer(np.array(keys, dtype=object))
    return pd.DataFrame({"caption": keys, "n_identical_captions": weights[place], "n_near_captions": near[place]})


def letter_vectors(captions: np.ndarray) -> csr_matrix:
    """TF-IDF vectors of captions, of unit norm; the columns are n-grams, from the most common to the rarest."""
    from sklearn.feature_extraction.text import TfidfVectorizer

    vectors = TfidfVectorizer(**ANALYSIS).fit_transform(captions)
    vectors = vectors.tocsr()[:, np.argsort(-np.bincount(vectors.indices, minlength=vectors.shape[1]), kind="stable")]
    vectors.sort_indices()
    return vectors


def count_near(
    first: csr_matrix, second: csr_matrix, weights: tuple[np.ndarray, np.ndarray], similarity: float
) -> tuple[np.ndarray, np.ndarray]:
    """For each caption of two sets, add up the weights of the near captions in the other set. Every pair is compared.

    Args:
        first, second: vectors as of letter_vectors, [m, g] and [n, g]. If both are one object, each pair of different rows
            is compared once, and a caption's count is the sum of both results.
        weights: of the captions of each set, int [m] and [n].

    Returns:
        int64 [m] and [n].
    """
    of_first = np.zeros(first.shape[0], np.int64)
    of_second = np.zeros(second.shape[0], np.int64)
    for rows, columns in _near_pairs(first, second, similarity):
        np.add.at(of_first, rows, weights[1][columns])
        np.add.at(of_second, columns, weights[0][rows])
    return of_first, of_second


def _near_pairs(first: csr_matrix, second: csr_matrix, similarity: float) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Rows of both sets whose inner product reaches the similarity; see count_near.

    A sparse product pays for every n-gram that two captions share, so the common n-grams are multiplied as dense matrices.
    Templated captions then cost no more than others.
    """
    n_common = min(int((np.bincount(second.indices) > COMMON * second.shape[0]).sum()), BLOCK)
    pieces = {top: _split(first[top : top + ROWS], n_common) for top in range(0, first.shape[0], ROWS)}
    for left in range(0, second.shape[0], BLOCK):
        common, rare = _split(second[left : left + BLOCK], n_common)
        common = common.toarray().T
        rare = rare.T.tocsr()
        for top, (own_common, own_rare) in pieces.items():
            if first is second and top >= left + BLOCK:
                break
            scores = (own_rare @ rare).toarray()
            scores += own_common.toarray() @ common
            places = np.flatnonzero(scores >= similarity - ROUNDING)
            rows = top + places // scores.shape[1]
            columns = left + places % scores.shape[1]
            is_near = rows < columns if first is second else np.ones(len(rows), bool)
            unsure = is_near & (scores.ravel()[places] < similarity + ROUNDING)
            if unsure.any():
                exact = first[rows[unsure]].multiply(second[columns[unsure]]).sum(axis=1)
                is_near[unsure] = np.asarray(exact).ravel() >= similarity
            yield rows[is_near], columns[is_near]


def _split(vectors: csr_matrix, n_common: int) -> tuple[csr_matrix, csr_matrix]:
    """The first columns and the others, in float32."""
    vectors = vectors.astype(np.float32)
    return vectors[:, :n_common], vectors[:, n_common:]

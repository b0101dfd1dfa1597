"""The prefix filter by which releases searched near captions."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

if TYPE_CHECKING:
    from scipy.sparse import csr_matrix


def rare_part(vectors: csr_matrix, similarity: float) -> csr_matrix:
    """Rows without their most common features: those features whose squares add up to less than the squared similarity."""
    squares = np.r_[0.0, np.cumsum(vectors.data**2)]
    before = np.repeat(squares[vectors.indptr[:-1]], np.diff(vectors.indptr))
    kept = squares[1:] - before >= similarity**2 - 1e-6
    rare = vectors.copy()
    rare.data[~kept] = 0
    rare.eliminate_zeros()
    return rare

"""Search tiny images by their pixels. SSCD scores a slightly noisy copy of a digit lower than other digits.

The search only proposes a source and rivals to the verifier. It changes no score.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import islice, product

import cv2
import numpy as np
import pandas as pd

from .._align.images import Image, blurred
from .._datasets.recording import Recording, Recordings
from .._extract.clip_features import ClipFeatures
from .._search.references import ReferenceShards
from ..errors import ClipError, VidmemError
from .candidates import CANDIDATE_COLUMNS

PIXEL_CORRELATION = "pixel_correlation"
"""Column of the pairs that this search has found, -1..1."""
SHIFTED_SIDE = 32
"""Side at which a query is shifted by one pixel in each direction."""
VECTOR_SIDE = 16
"""Side at which images are then correlated. Halving them averages out noise."""
SHADING_SIGMA = 4.0
"""Blur that is subtracted before that, in pixels. All garments or digits share their broad light and dark."""
PIXEL_NEIGHBOURS = 16
"""Training images that are kept for a query. Versions of its source may take the first places."""
MAX_PIXEL_SEARCH_ITEMS = 200_000
"""Training items up to which the search runs. Each job decodes them all, and holds 1 kB of each."""
IMAGES_PER_FETCH = 512
"""Images that are looked up together, because each look-up lists a streamed corpus."""
QUERIES_PER_PRODUCT = 8
"""Queries that are compared with all training images at once, which bounds the memory."""


class TinyImageSearch:
    """The training images of a corpus as small vectors. They are read when the first tiny query comes."""

    def __init__(self, references: ReferenceShards, footage: Recordings) -> None:
        self._references = references
        self._footage = footage

    def pairs(self, best: Mapping[str, str], queries: ClipFeatures, footage: Recordings) -> pd.DataFrame:
        """The nearest training images of the queries that are tiny images: CANDIDATE_COLUMNS and PIXEL_CORRELATION.

        Args:
            best: query -> its best match by SSCD. That must be tiny too, or one blurred sample would read any corpus.
        """
        tiny = _tiny_among(sorted(best), queries, footage)
        matched = sorted({best[name] for name in tiny})
        tiny_matches = _tiny_among(matched, self._references.features_of(matched), self._footage) if matched else {}
        greys = ((name, grey) for name, grey in tiny.items() if best[name] in tiny_matches)
        found: list[tuple[str, str, float]] = []
        while batch := dict(islice(greys, QUERIES_PER_PRODUCT)):
            found += self._nearest(batch)
        rows = []
        if found:
            stored = self._references.features_of({source for _, source, _ in found})
            for query, source, correlation in found:
                score = queries.of(query)[0].astype(np.float32) @ stored.of(source)[0].astype(np.float32)
                rows.append((query, source, 0, 0, float(score), correlation))
        return pd.DataFrame(rows, columns=[*CANDIDATE_COLUMNS, PIXEL_CORRELATION])

    def _nearest(self, greys: dict[str, np.ndarray]) -> Iterator[tuple[str, str, float]]:
        sources, vectors = self._training
        if not sources:
            return
        views = np.array([_vector(view) for grey in greys.values() for view in _shifted_and_mirrored(grey)])
        correlations = (views @ vectors.T).reshape(len(greys), -1, len(sources)).max(axis=1)
        # Equal files must rank by their ids, although the sums are rounded differently in each batch.
        for query, own in zip(greys, correlations.round(4)):
            for index in np.argsort(-own, kind="stable")[:PIXEL_NEIGHBOURS]:
                yield query, sources[index], float(own[index])

    @cached_property
    def _training(self) -> tuple[list[str], np.ndarray]:
        """The ids of the training images, sorted, and their vectors, float32 [n, VECTOR_SIDE ** 2]."""
        vectors = {}
        if not self._references.has_videos(MAX_PIXEL_SEARCH_ITEMS + 1):
            for number in range(len(self._references)):
                stills = _stills(self._references.names(number), self._references.shard(number), self._footage)
                vectors |= {name: _vector(_small_grey(pixels)) for name, pixels in stills}
        names = sorted(vectors)
        return names, np.array([vectors[name] for name in names])


def _tiny_among(names: Sequence[str], features: ClipFeatures, footage: Recordings) -> dict[str, np.ndarray]:
    """The _small_grey of those clips that are tiny images, also if they were enlarged."""
    return {name: _small_grey(pixels) for name, pixels in _stills(names, features, footage) if Image(pixels).is_tiny}


def _stills(names: Sequence[str], features: ClipFeatures, footage: Recordings) -> Iterator[tuple[str, np.ndarray]]:
    """Those of some clips that are images, uint8 [h, w, 3]. A lost one is left out; the verifier names it if it matches."""
    names = [name for name in names if len(features.of(name)) == 1]
    for first in range(0, len(names), IMAGES_PER_FETCH):
        for name, recording in _found(names[first : first + IMAGES_PER_FETCH], footage).items():
            if recording.frames == 1:
                with suppress(ClipError):
                    yield from ((name, pixels) for _, pixels, _ in recording.pictures([0]))


def _found(names: Sequence[str], footage: Recordings) -> Mapping[str, Recording]:
    """The recordings of some clips. A look-up fails as a whole, so it is halved until the lost clips are alone."""
    try:
        return footage(names)
    except (VidmemError, ClipError):
        half = len(names) // 2
        return {**_found(names[:half], footage), **_found(names[half:], footage)} if half else {}


def _small_grey(pixels: np.ndarray) -> np.ndarray:
    """The grey levels of an image, float32 [SHIFTED_SIDE, SHIFTED_SIDE]."""
    grey = cv2.cvtColor(np.ascontiguousarray(pixels), cv2.COLOR_RGB2GRAY)
    return cv2.resize(grey, (SHIFTED_SIDE, SHIFTED_SIDE), interpolation=cv2.INTER_AREA).astype(np.float32)


def _shifted_and_mirrored(grey: np.ndarray) -> Iterator[np.ndarray]:
    padded = np.pad(grey, 1, mode="edge")
    for top, left in product(range(3), repeat=2):
        shifted = padded[top : top + SHIFTED_SIDE, left : left + SHIFTED_SIDE]
        yield shifted
        yield cv2.flip(shifted, 1)


def _vector(grey: np.ndarray) -> np.ndarray:
    detail = cv2.resize(grey - blurred(grey, SHADING_SIGMA), (VECTOR_SIDE, VECTOR_SIDE), interpolation=cv2.INTER_AREA)
    return detail.ravel() / max(float(np.linalg.norm(detail)), 1e-6)

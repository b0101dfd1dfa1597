"""Search tiny images by their pixels. SSCD scores a slightly noisy copy of a digit lower than other digits.

The search only proposes a source and rivals to the verifier. It changes no score.

Special cases:
    * An image that resolves 40 pixels or less is also searched by its pixels, mirrored and shifted by one pixel. Its nearest
      training image is then tested even if SSCD scores it low. Real items are searched alike.
    * This search runs only if most training images are that small, too, and if there are at most 200,000 of them.
    * Resampling and noise weigh heavily at this size. So a low mismatch is enough for two tiny images to agree, and for a match
      to beat a rival.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import chain, islice, product

import cv2
import numpy as np
import pandas as pd

from ..._base.logs import LOGGER
from ..._inputs.datasets.recording import Recordings
from ...errors import ClipError, VidmemError
from ..align.images import Image, blurred
from ..extract.clip_features import ClipFeatures
from ..search.references import ReferenceShards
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
PROBED_IMAGES = 32
"""Training images that show whether a corpus is one of tiny images."""
IMAGES_PER_FETCH = 512
"""Images that are looked up together, because each look-up lists a streamed corpus."""
QUERIES_PER_PRODUCT = 8
"""Queries that are compared with all training images at once, which bounds the memory."""


class TinyImageSearch:
    """The training images of a corpus as small vectors. They are read when the first tiny query comes."""

    def __init__(self, references: ReferenceShards, footage: Recordings) -> None:
        self._references = references
        self._footage = footage

    def pairs(self, names: Sequence[str], queries: ClipFeatures, footage: Recordings) -> pd.DataFrame:
        """The nearest training images of the queries that are tiny images: CANDIDATE_COLUMNS and PIXEL_CORRELATION."""
        greys = ((name, _small_grey(pixels)) for name, pixels in _stills(names, queries, footage) if Image(pixels).is_tiny)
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
        vectors = {name: _vector(_small_grey(pixels)) for name, pixels in self._tiny_corpus()}
        names = sorted(vectors)
        return names, np.array([vectors[name] for name in names])

    def _tiny_corpus(self) -> Iterator[tuple[str, np.ndarray]]:
        """All training images, unless they are too many, or most are not tiny. One blurred sample must not read any corpus."""
        references = self._references
        stills = chain.from_iterable(
            _stills(references.names(number), references.shard(number), self._footage) for number in range(len(references))
        )
        if references.has_videos(MAX_PIXEL_SEARCH_ITEMS + 1):
            LOGGER.warning(
                "Among over %d training items, tiny images are searched by descriptors alone", MAX_PIXEL_SEARCH_ITEMS
            )
            return
        probe = list(islice(stills, PROBED_IMAGES))
        if 2 * sum(Image(pixels).is_tiny for _, pixels in probe) > len(probe):
            yield from chain(probe, stills)


def _stills(names: Sequence[str], features: ClipFeatures, footage: Recordings) -> Iterator[tuple[str, np.ndarray]]:
    """Those of some clips that are images, uint8 [h, w, 3]. A lost one is left out; the verifier names it if it matches."""
    names = [name for name in names if len(features.of(name)) == 1]
    for first in range(0, len(names), IMAGES_PER_FETCH):
        try:
            recordings = footage(names[first : first + IMAGES_PER_FETCH])
        except (VidmemError, ClipError) as error:
            LOGGER.warning("Some images are not searched by their pixels: %s", error)
            continue
        for name, recording in recordings.items():
            if recording.frames == 1:
                with suppress(ClipError):
                    yield from ((name, pixels) for _, pixels, _ in recording.pictures([0]))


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

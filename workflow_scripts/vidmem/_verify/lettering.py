"""The search for samples that have no descriptor, such as words on a plain ground (see plain_pictures): by thumbnails."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress

import cv2
import numpy as np

from .._align.images import Image
from .._align.overlays import EQUAL_CORRELATION
from .._base.identity import video_of
from .._datasets.recording import Recordings
from .._extract.clip_features import ClipFeatures
from .._search.references import ReferenceShards
from ..errors import ClipError, VidmemError
from .candidates import PAIR_COLUMNS, keyframes_of
from .copies import TEMPLATE_ITEMS

SIDE, BLANK, AT_ONCE = 32, 4.0, 64
"""Pixels along a side of a thumbnail, grey levels of detail that a blank frame stays below, and clips in memory at once."""


def plain_pairs(
    names: Sequence[str], queries: ClipFeatures, references: ReferenceShards, footage: tuple[Recordings, Recordings]
) -> dict[str, list[dict]]:
    """The two closest frames of plain training clips for each frame of some plain samples, the best first, templates last.

    Returns:
        Sample -> pairs with the keys PAIR_COLUMNS, of score 0, and `among`: the different training items that have the frame.
    """
    own, theirs = list(_thumbnails(names, queries, footage[0])), list[tuple[str, int, np.ndarray]]()
    for number in range(len(references) if own else 0):
        shard = references.shard(number)
        theirs += _thumbnails([name for name in references.names(number) if not shard.of(name).any()], shard, footage[1])
    known, owners = np.array([picture.ravel() for *_, picture in theirs]), np.array([video_of(name) for name, *_ in theirs])
    found: dict[str, list[dict]] = {}
    for name, frame, picture in own if theirs else ():
        fits = np.maximum(known @ picture.ravel(), known @ picture[:, ::-1].ravel())
        among = _items([known[owners == video] for video in np.unique(owners[fits >= EQUAL_CORRELATION])])
        for place in np.argsort(-fits, kind="stable")[:2]:
            pair = dict(zip(PAIR_COLUMNS, (name, theirs[place][0], frame, theirs[place][1], 0.0)))
            found.setdefault(name, []).append(pair | {"among": among, "fit": float(fits[place])})
    return {name: sorted(pairs, key=lambda one: (one["among"] >= TEMPLATE_ITEMS, -one["fit"])) for name, pairs in found.items()}


def _items(clips: Sequence[np.ndarray]) -> int:
    """How many clips show something that no earlier one does; each is thumbnails float [n, d]."""
    kept: list[np.ndarray] = []
    for clip in clips:
        if not kept or (len(clip) > 1 and all((clip @ other.T).max(axis=1).min() < EQUAL_CORRELATION for other in kept)):
            kept.append(clip)
    return len(kept)


def _thumbnails(names: Sequence[str], features: ClipFeatures, footage: Recordings) -> Iterator[tuple[str, int, np.ndarray]]:
    """Clip id, frame and unit detail float32 [SIDE, SIDE] of the keyframes that are not blank."""
    for first in range(0, len(names), AT_ONCE):
        with suppress(VidmemError, ClipError):
            for name, recording in footage(names[first : first + AT_ONCE]).items():
                with suppress(ClipError):
                    for frame, picture, _ in recording.pictures(keyframes_of(features, name)[0].tolist()):
                        detail = cv2.resize(Image(picture).detail, (SIDE, SIDE), interpolation=cv2.INTER_AREA)
                        if np.abs(detail).max() > BLANK:
                            yield name, frame, detail / np.linalg.norm(detail)

"""Search by thumbnails for *plain* samples, such as words on an even background. Their frames have no SSCD descriptor.

Special cases:
    * An entirely blank sample, such as a title card or a flag of plain stripes, is compared with the entirely blank training
      items. It verifies only if all its detail agrees, and its colours if it is a flat drawing. Its score stays 0.
    * In a large corpus, it is compared with at most 10,000 blank training frames, and its row says so.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

import cv2
import numpy as np

from ..._base.identity import video_of
from ..._inputs.datasets.recording import Recording, Recordings
from ...errors import ClipError, VidmemError
from ..align.images import Image
from ..align.overlays import EQUAL_CORRELATION
from ..extract.clip_features import ClipFeatures
from ..search.references import ReferenceShards
from ..search.scan_plan import scan_plan
from .candidates import Match, keyframes_of
from .rivals import TEMPLATE_ITEMS

LETTERING_SIZE = (32, 32)
"""Size in pixels at which the detail of plain frames is searched. The verifier then compares the full frames."""
PLAIN_COLOUR_SIZE = (6, 6)
"""Size in pixels at which their colours are compared."""
PLAIN_COLOUR_COST = 0.2
"""Correlation that black in place of white costs a match. It puts a flag before the others with the same stripes."""
MAX_EMPTY_LEVELS = 4.0
"""Grey levels of detail up to which a frame shows nothing at all, and is not searched."""
MATCHES_PER_PLAIN_FRAME = 2
"""Training frames that are kept for each keyframe of a sample."""
MAX_PLAIN_FRAMES = 10_000
"""Plain frames of a large corpus that are searched. Each job decodes them, which takes a quarter of an hour for WebVid."""
PLAIN_CLIPS_AT_ONCE = 64
"""Clips that are fetched together, which bounds the memory."""


class _PlainFrame(NamedTuple):
    """A keyframe by its clip id and number.

    Attributes:
        detail: at unit norm, float32 of LETTERING_SIZE.
        colours: RGB, float32 [*PLAIN_COLOUR_SIZE, 3], 0..1.
    """

    name: str
    number: int
    detail: np.ndarray
    colours: np.ndarray


def plain_pairs(
    names: Sequence[str],
    queries: ClipFeatures,
    references: ReferenceShards,
    query_footage: Recordings,
    corpus_footage: Recordings,
) -> dict[str, list[Match]]:
    """Match each keyframe of some plain samples with the closest frames of the plain training clips, also mirrored.

    Returns:
        The matches of each sample, the best first and templates last. Their `score` is 0, and `fit` is the correlation
        less the cost of other colours. `sharing_items` counts the different training items that have the frame.
        `doubt` says what was not searched.
    """
    samples = list(_plain_frames(names, queries, query_footage))
    if not samples:
        return {}
    frames = _plain_training_frames(references, corpus_footage)
    sources = list(islice(frames, MAX_PLAIN_FRAMES if scan_plan().is_large else None))
    doubt = f"it is plain, and only {len(sources):,} of the plain training frames were searched" if next(frames, None) else ""
    if not sources:
        return {}
    details = np.array([source.detail.ravel() for source in sources])
    colours = np.array([source.colours for source in sources])
    videos = np.array([video_of(source.name) for source in sources])
    matches_of: dict[str, list[Match]] = {}
    for sample in samples:
        correlations = np.maximum(details @ sample.detail.ravel(), details @ sample.detail[:, ::-1].ravel())
        sharing_videos = np.unique(videos[correlations >= EQUAL_CORRELATION])
        sharing_items = _count_different([details[videos == video] for video in sharing_videos])
        fits = correlations - PLAIN_COLOUR_COST * np.abs(colours - sample.colours).mean(axis=(1, 2, 3))
        for index in np.argsort(-fits, kind="stable")[:MATCHES_PER_PLAIN_FRAME]:
            match = {
                "query": sample.name,
                "reference": sources[index].name,
                "query_frame": sample.number,
                "reference_frame": sources[index].number,
                "score": 0.0,
                "sharing_items": sharing_items,
                "doubt": doubt,
                "fit": float(fits[index]),
            }
            matches_of.setdefault(sample.name, []).append(match)
    for matches in matches_of.values():
        matches.sort(key=lambda match: (match["sharing_items"] >= TEMPLATE_ITEMS, -match["fit"]))
    return matches_of


def _count_different(clips: Sequence[np.ndarray]) -> int:
    """Count the clips that no earlier one contains. Each is the details of its frames, float [n, d], and all share one."""
    different = list(clips[:1])
    for clip in clips[1:]:
        if len(clip) > 1 and not any(_contains(earlier, clip) for earlier in different):
            different.append(clip)
    return len(different)


def _contains(clip: np.ndarray, other: np.ndarray) -> bool:
    """Whether a clip has every frame of another."""
    return bool((other @ clip.T).max(axis=1).min() >= EQUAL_CORRELATION)


def _plain_training_frames(references: ReferenceShards, footage: Recordings) -> Iterator[_PlainFrame]:
    for number in range(len(references)):
        shard = references.shard(number)
        names = [name for name in references.names(number) if not shard.of(name).any()]
        yield from _plain_frames(names, shard, footage)


def _plain_frames(names: Sequence[str], features: ClipFeatures, footage: Recordings) -> Iterator[_PlainFrame]:
    """The keyframes of some clips that can be read, and are not empty."""
    for first in range(0, len(names), PLAIN_CLIPS_AT_ONCE):
        with suppress(VidmemError, ClipError):
            for name, recording in footage(names[first : first + PLAIN_CLIPS_AT_ONCE]).items():
                keyframes, _ = keyframes_of(features, name)
                yield from _frames_of_clip(name, recording, keyframes.tolist())


def _frames_of_clip(name: str, recording: Recording, keyframes: list[int]) -> Iterator[_PlainFrame]:
    with suppress(ClipError):
        for number, frame, _ in recording.pictures(keyframes):
            detail = cv2.resize(Image(frame).detail, LETTERING_SIZE, interpolation=cv2.INTER_AREA)
            if np.abs(detail).max() > MAX_EMPTY_LEVELS:
                colours = cv2.resize(frame, PLAIN_COLOUR_SIZE, interpolation=cv2.INTER_AREA).astype(np.float32) / 255
                yield _PlainFrame(name, number, detail / np.linalg.norm(detail), colours)

"""Template frames, such as an intro that many training videos share. A query is searched again without them.

A template within a frame, such as a watermark, is found by `count_template_items` in rivals.py.

Special cases:
    * A frame is a template if three training videos show it at the same offset from their start or end, or if five show it
      anywhere.
    * Samples and real items are searched again without such frames before any pair is tested. That search uses only keyframes.
    * `vidmem find` identifies templates within each set that it searches.
    * For an encoder without SSCD's scale, the pixels of the keyframes are compared in place of their descriptors. Only the
      closest training videos are then counted as sharing a template.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.identity import video_of
from ..._inputs.datasets.recording import Recordings
from ...errors import ClipError, VidmemError
from ..extract.clip_features import ClipFeatures
from ..search.references import ReferenceShards
from .candidates import (
    CANDIDATE_COLUMNS,
    DISTINCT_FRAME_SCORE,
    GROUP_SEARCH_DEPTH,
    MIN_TESTED_SCORE,
    RIVAL_CANDIDATES,
    Keyframes,
    keyframes_of,
    look_up,
    outside_own_video,
)
from .pixel_vectors import PIXEL_VALUES, pixel_vectors
from .rivals import COMPARED_ITEMS, TEMPLATE_ITEMS

SAME_FRAME_SCORE = 0.9
"""Cosine from which two keyframes of training videos count as the same frame."""
MIN_DISTINCT_FRACTION = 0.2
"""Two videos are different items if the other lacks this fraction of each one's keyframes. Duplicates make no template."""
MAX_TEMPLATE_OFFSET_FRAMES = 4
"""Frames by which a template's distance from the start or end may vary. Excerpts of a film share frames at other offsets."""
MAX_TEMPLATE_ROUNDS = 3
"""Times that a query is searched again. Its new matches may share another template."""


class _TemplateMatch(NamedTuple):
    """A keyframe of a query whose closest training frame is a template: CANDIDATE_COLUMNS, and that frame's descriptor."""

    query: str
    reference: str
    query_frame: int
    reference_frame: int
    score: float
    descriptor: np.ndarray


def without_templates(
    queries: ClipFeatures,
    pairs: pd.DataFrame,
    references: ReferenceShards,
    real_items: Collection[str],
    query_footage: Recordings,
    corpus_footage: Recordings,
) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The pairs of each query by its frames that show no template, and a pair for each frame that shows one.

    Args:
        pairs: table with CANDIDATE_COLUMNS, the best of each query first.
        real_items: the queries that are clips of the corpus. They get more matches, and none in their own video.

    Returns:
        Two tables like `pairs`. The second has the column `shared`: the number of training videos with that frame,
        GROUP_SEARCH_DEPTH at most.
    """
    remaining: dict[str, Keyframes] = {}
    templates: list[_TemplateMatch] = []
    new_pairs = pairs
    for _ in range(MAX_TEMPLATE_ROUNDS):
        sources_of = _closest_sources(new_pairs[queries.scale.at_most(new_pairs["score"]) >= MIN_TESTED_SCORE])
        closest = references.features_of({name for names in sources_of.values() for name in names})
        videos = _TrainingVideos(closest, corpus_footage)
        shortened = {}
        for query, sources in sources_of.items():
            compared = tuple(dict.fromkeys([*sources[:COMPARED_ITEMS], *videos.different_items(sources)]))
            if not videos.have_template(compared):
                continue
            frames, descriptors = remaining.get(query) or keyframes_of(queries, query)
            on_scale = _on_scale(queries, query, (frames, descriptors), query_footage)
            matches = list(videos.template_matches(query, (frames, descriptors), on_scale, compared))
            if matches:
                templates += matches
                kept = ~np.isin(frames, [match.query_frame for match in matches])
                shortened[query] = (frames[kept], descriptors[kept])
        if not shortened:
            break
        remaining |= shortened
        new_pairs = _search_again(shortened, references, real_items)
        pairs = pairs[~pairs["query"].isin(shortened.keys())]
        if len(new_pairs):
            pairs = pd.concat([pairs, new_pairs], ignore_index=True)
    return pairs, _template_table(templates, references)


def _closest_sources(pairs: pd.DataFrame) -> dict[str, tuple[str, ...]]:
    """The best training videos of each query that matches enough of them for a template."""
    sources_of = pairs.groupby("query")["reference"].unique()
    return {query: tuple(names[:RIVAL_CANDIDATES]) for query, names in sources_of.items() if len(names) >= TEMPLATE_ITEMS}


def _search_again(queries: Mapping[str, Keyframes], references: ReferenceShards, real_items: Collection[str]) -> pd.DataFrame:
    has_real_item = any(name in real_items for name in queries)
    depth = GROUP_SEARCH_DEPTH if has_real_item else RIVAL_CANDIDATES
    with_frames = {name: queries[name] for name, (frames, _) in queries.items() if len(frames)}
    pairs = look_up(with_frames, references, depth)
    is_real = pairs["query"].isin(real_items)
    return pd.concat([pairs[~is_real].groupby("query").head(RIVAL_CANDIDATES), outside_own_video(pairs[is_real])])


def _template_table(templates: Sequence[_TemplateMatch], references: ReferenceShards) -> pd.DataFrame:
    """The matches as a table. Each template frame is searched in all training videos, to count those that share it."""
    keys = [f"{match.reference} {match.reference_frame}" for match in templates]
    frames = {key: (np.zeros(1, int), match.descriptor[None]) for key, match in zip(keys, templates)}
    sharing = look_up(frames, references, GROUP_SEARCH_DEPTH)
    sharing = sharing[references.scale.at_least(sharing["score"]) >= SAME_FRAME_SCORE]
    counts = sharing["reference"].map(video_of).groupby(sharing["query"]).nunique()
    table = pd.DataFrame([match[: len(CANDIDATE_COLUMNS)] for match in templates], columns=CANDIDATE_COLUMNS)
    return table.assign(shared=[max(TEMPLATE_ITEMS, int(counts.get(key, 0))) for key in keys])


def _on_scale(features: ClipFeatures, name: str, keyframes: Keyframes, footage: Recordings) -> np.ndarray:
    """Vectors float32 [n, d] of some keyframes of a clip, whose products the constants of this module apply to."""
    frames, descriptors = keyframes
    if features.scale.is_sscd:
        return descriptors
    with suppress(ClipError, VidmemError, KeyError):  # the verifier names a lost file
        return pixel_vectors(footage([name])[name], frames) * descriptors.any(axis=1, keepdims=True)
    return np.zeros((len(frames), PIXEL_VALUES), np.float32)


class _SharedFrames(NamedTuple):
    """Which keyframes of a video another one has, bool [n]: anywhere, and at the same offset from its start or end."""

    anywhere: np.ndarray
    at_same_offset: np.ndarray


class _TrainingVideos:
    """Keyframes of some training videos. Comparisons are remembered, because many queries match the same videos."""

    def __init__(self, features: ClipFeatures, footage: Recordings):
        self._features = features
        self._keyframes = cache(lambda name: keyframes_of(features, name))
        self._on_scale = cache(lambda name: _on_scale(features, name, self._keyframes(name), footage))
        self._shared_frames = cache(self._find_shared_frames)
        self._template_frames = cache(self._find_template_frames)

    def different_items(self, names: Sequence[str]) -> list[str]:
        """The first COMPARED_ITEMS of some videos that are neither duplicates nor windows of each other."""
        items: list[str] = []
        for name in names:
            if self._is_video(name) and all(self._shared_frames(name, item) is not None for item in items):
                items.append(name)
            if len(items) == COMPARED_ITEMS:
                break
        return items

    def have_template(self, names: tuple[str, ...]) -> bool:
        """Whether some keyframe is a template among these videos."""
        return any(is_template.any() for is_template in self._template_frames(names).values())

    def template_matches(
        self, query: str, keyframes: Keyframes, on_scale: np.ndarray, names: tuple[str, ...]
    ) -> Iterator[_TemplateMatch]:
        """A match for each keyframe of a query whose closest frame in these videos is a template. See _on_scale."""
        frames, descriptors = keyframes
        columns = [(name, index) for name in names for index in range(len(self._features.of(name)))]
        all_scores = descriptors @ np.concatenate([self._keyframes(name)[1] for name in names]).T
        likeness = all_scores
        if not self._features.scale.is_sscd:  # some frame is always the closest, however unlike
            is_template = self._template_frames(names)
            likeness = (
                on_scale
                @ np.concatenate([self._on_scale(name)[is_template[name]] for name in names if is_template[name].any()]).T
            )
        for frame, scores, best in zip(frames, all_scores, likeness.max(axis=1)):
            name, index = columns[int(scores.argmax())]
            if best >= MIN_TESTED_SCORE and self._template_frames(names)[name][index]:
                source_frames, source_descriptors = self._keyframes(name)
                score = min(1.0, float(scores.max()))
                yield _TemplateMatch(query, name, int(frame), int(source_frames[index]), score, source_descriptors[index])

    def _is_video(self, name: str) -> bool:
        return len(self._features.of(name)) > 1

    def _find_template_frames(self, names: tuple[str, ...]) -> dict[str, np.ndarray]:
        """For each video, the keyframes that TEMPLATE_ITEMS show at one offset, or COMPARED_ITEMS anywhere; bool [n]."""
        items = self.different_items(names)
        is_template = {}
        for name in names:
            anywhere = np.ones(len(self._features.of(name)), int)  # the video itself counts
            at_same_offset = anywhere.copy()
            for item in items:
                shared = self._shared_frames(name, item)
                if shared is not None:
                    anywhere += shared.anywhere
                    at_same_offset += shared.at_same_offset
            is_template[name] = (anywhere >= COMPARED_ITEMS) | (at_same_offset >= TEMPLATE_ITEMS)
        return is_template

    def _find_shared_frames(self, name: str, other: str) -> _SharedFrames | None:
        """The keyframes of a video that another one has; None unless they are two different videos."""
        if video_of(name) == video_of(other) or not self._is_video(name) or not self._is_video(other):
            return None
        frames = self._keyframes(name)[0]
        other_frames = self._keyframes(other)[0]
        descriptors = self._on_scale(name)
        other_descriptors = self._on_scale(other)
        scores = descriptors @ other_descriptors.T
        if not _has_distinct_frames(descriptors, scores) or not _has_distinct_frames(other_descriptors, scores.T):
            return None
        offsets_from_start = frames[:, None] - other_frames
        offsets_from_end = offsets_from_start - offsets_from_start[-1, -1]
        is_aligned = np.minimum(np.abs(offsets_from_start), np.abs(offsets_from_end)) <= MAX_TEMPLATE_OFFSET_FRAMES
        is_same = scores >= SAME_FRAME_SCORE
        return _SharedFrames(scores.max(axis=1) >= SAME_FRAME_SCORE, (is_same & is_aligned).any(axis=1))


def _has_distinct_frames(descriptors: np.ndarray, scores: np.ndarray) -> bool:
    """Whether enough of n keyframes are neither blank nor in another video, by their scores float [n, m] with it."""
    is_distinct = (scores.max(axis=1) < DISTINCT_FRAME_SCORE) & descriptors.any(axis=1)
    return bool(is_distinct.mean() >= MIN_DISTINCT_FRACTION)

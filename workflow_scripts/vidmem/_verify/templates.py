"""Frames that many training videos share, such as an intro. A sample is searched again without its frames that show them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache

import numpy as np
import pandas as pd

from .._base.identity import video_of
from .._extract.clip_features import ClipFeatures
from .._search.references import ReferenceShards
from .candidates import (
    DISTINCT_FRAME_SCORE,
    GROUP_SEARCH_DEPTH,
    MIN_TESTED_SCORE,
    PAIR_COLUMNS,
    RIVAL_CANDIDATES,
    SAME_FRAME_SCORE,
    Keyframes,
    keyframes_of,
    look_up,
    outside_own_video,
)
from .copies import COMPARED_ITEMS, TEMPLATE_ITEMS

OWN_SHARE, IN_PLACE = 0.2, 4
"""Two videos are two items if each has this share of frames of its own. A template keeps its place to so many frames."""
ROUNDS = 3


def without_templates(
    queries: ClipFeatures, pairs: pd.DataFrame, references: ReferenceShards, depth: Mapping[str, int]
) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The pairs of each query by its frames that show no template, and a pair for each frame that shows one.

    Args:
        pairs: table with the columns PAIR_COLUMNS, the best of each query first.
        depth: pairs that a query needs, if more than RIVAL_CANDIDATES.
            Such a query is a real clip, and no match of its own video.

    Returns:
        Two tables like `pairs`. The second has the column `shared`: the training videos with that frame,
        GROUP_SEARCH_DEPTH at most.
    """
    left: dict[str, Keyframes] = {}
    found, asked = list[tuple](), pairs
    for _ in range(ROUNDS):
        ranked = asked[asked["score"] >= MIN_TESTED_SCORE].groupby("query")["reference"].unique()
        ranked = {name: tuple(names[:RIVAL_CANDIDATES]) for name, names in ranked.items() if len(names) >= TEMPLATE_ITEMS}
        videos, again = _Videos(references.features_of({one for names in ranked.values() for one in names})), {}
        for name, crowd in ranked.items():
            names = tuple(dict.fromkeys([*crowd[:COMPARED_ITEMS], *videos.items(crowd)]))
            if any(videos.templates(names)[one].any() for one in names):
                numbers, vectors = left[name] if name in left else keyframes_of(queries, name)
                if shown := [(name, *row) for row in videos.shown((numbers, vectors), names)]:
                    kept = ~np.isin(numbers, [row[2] for row in shown])
                    found, again[name] = found + shown, (numbers[kept], vectors[kept])
        if not again:
            break
        left |= again
        top = max(depth.get(name, RIVAL_CANDIDATES) for name in again)
        asked = look_up({name: own for name, own in again.items() if len(own[0])}, references, top)
        real = asked["query"].isin(depth.keys())
        asked = pd.concat([asked[~real].groupby("query").head(RIVAL_CANDIDATES), outside_own_video(asked[real])])
        pairs = pd.concat([pairs[~pairs["query"].isin(again.keys())], *[asked] * bool(len(asked))], ignore_index=True)
    templates = pd.DataFrame([row[:-1] for row in found], columns=PAIR_COLUMNS)
    keys = [f"{row[1]} {row[3]}" for row in found]
    sharing = look_up({key: (np.zeros(1, int), row[-1][None]) for key, row in zip(keys, found)}, references, GROUP_SEARCH_DEPTH)
    sharing = sharing[sharing["score"] >= SAME_FRAME_SCORE]
    counts = sharing["reference"].map(video_of).groupby(sharing["query"]).nunique()
    return pairs, templates.assign(shared=[max(TEMPLATE_ITEMS, int(counts.get(key, 0))) for key in keys])


class _Videos:
    """Keyframes of some training videos, and which of them are templates among a few of these videos."""

    def __init__(self, features: ClipFeatures):
        self._features = features
        self._of, self._common, self.templates = cache(self._read), cache(self._compared), cache(self._templates)

    def _read(self, name: str) -> Keyframes:
        return keyframes_of(self._features, name)

    def _compared(self, one: str, other: str) -> tuple[np.ndarray, np.ndarray] | None:
        """Which keyframes of a video another one has, anywhere and in their place; None if the two are one item."""
        if video_of(one) == video_of(other) or min(len(self._features.of(name)) for name in (one, other)) < 2:
            return None
        (mine, vectors), (theirs, others) = self._of(one), self._of(other)
        similar = vectors @ others.T
        for best, side in ((similar.max(axis=1), vectors), (similar.max(axis=0), others)):
            if ((best < DISTINCT_FRAME_SCORE) & side.any(axis=1)).mean() < OWN_SHARE:
                return None
        # Overlapping excerpts of one film share frames, too, but each at another time.
        late = mine[:, None] - theirs
        placed = np.minimum(np.abs(late), np.abs(late - late[-1, -1])) <= IN_PLACE
        return similar.max(axis=1) >= SAME_FRAME_SCORE, ((similar >= SAME_FRAME_SCORE) & placed).any(axis=1)

    def items(self, names: Sequence[str]) -> list[str]:
        """The first COMPARED_ITEMS of some videos that are different items."""
        found: list[str] = []
        for name in names:
            if (
                len(found) < COMPARED_ITEMS
                and len(self._features.of(name)) > 1
                and all(self._common(name, other) for other in found)
            ):
                found.append(name)
        return found

    def _templates(self, names: tuple[str, ...]) -> dict[str, np.ndarray]:
        items, found = self.items(names), {}
        for name in names:
            common = [both for other in items if (both := self._common(name, other))]
            anywhere, placed = np.sum(common, axis=0) if common else np.zeros((2, len(self._features.of(name))))
            found[name] = (anywhere >= COMPARED_ITEMS - 1) | (placed >= TEMPLATE_ITEMS - 1)
        return found

    def shown(self, query: Keyframes, names: Sequence[str]) -> Iterator[tuple[str, int, int, float, np.ndarray]]:
        """Reference, both frames, score and descriptor for each keyframe of a query whose closest frame is a template."""
        owners = [(name, place) for name in names for place in range(len(self._of(name)[0]))]
        similar = query[1] @ np.concatenate([self._of(name)[1] for name in names]).T
        for frame, scores in zip(query[0], similar):
            name, place = owners[int(scores.argmax())]
            if scores.max() >= MIN_TESTED_SCORE and self.templates(tuple(names))[name][place]:
                numbers, vectors = self._of(name)
                yield name, int(frame), int(numbers[place]), min(1.0, float(scores.max())), vectors[place]

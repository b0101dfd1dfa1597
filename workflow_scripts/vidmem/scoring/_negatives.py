"""Negatives of whole videos: an excerpt of each real video, as long as a sample, searched as a sample is.

The best score of a longer clip is higher by chance. Where a video is too short, several videos form one negative.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

import numpy as np
import pandas as pd

from ..base.clip_table import REFERENCE_SPLITS, choose_negatives, usable
from ..base.logs import LOGGER, progress
from ..base.seeding import random_stream, seed_of
from ..corpus._recording import Recording
from ..errors import ClipError
from ..features._keyframes import EVERY_S
from ..features.clip_features import ClipFeatures
from ..features.metrics import GSSCD, metric_of
from ..search._indexing import Indexed, as_features, index_video
from ..search._videos import VideoSearch
from ..search.content_search import exact_matches
from ..search.references import OpenReferences
from .calibration import (
    NEGATIVES,
    _as_verified,
    _with_duplicates,
    background_level,
    best_elsewhere,
    choose_background,
    is_alike,
    same_scene,
)

TYPES = {"clip_id": "str", "kind": "str", "group": "str", "first": "float64", "count": "int64", "seconds": "float64"}
"""Columns of a table of excerpts. Kind is one of NEGATIVES, or 'background'. A group has the id of its first video."""
ENOUGH = 0.75
"""A negative has at least this share of the length of its sample."""
DEPTH = 64
"""Matches kept for an excerpt, so that some are left beside its near-duplicates."""


def seconds_of(clips: pd.DataFrame) -> np.ndarray:
    """Length of each usable clip of a clip table in seconds, 0 for a still; float [n]."""
    rows = usable(clips)[["provenance", "count", "fps"]].itertuples(index=False)
    found = ((Recording.of_provenance(provenance), count, fps) for provenance, count, fps in rows)
    return np.array([(whole.frames if whole else count) / fps if fps else 0.0 for whole, count, fps in found])


def choose_excerpts(clips: pd.DataFrame, lengths: Sequence[np.ndarray], calibration: Mapping, seed: int) -> pd.DataFrame:
    """Choose an excerpt of every held-out video, and of a sample of the training videos; a table of TYPES.

    Args:
        clips: clip table of the corpus.
        lengths: seconds of the samples of each model. The model with the longest samples on average counts.
        calibration: section `calibration` of the configuration.
    """
    clips, longest = usable(clips), max((own for own in lengths if len(own)), key=np.mean, default=np.zeros(1))
    training = choose_negatives(list(usable(clips, REFERENCE_SPLITS)["clip_id"]), calibration["negatives"], seed)
    held = set(usable(clips, ["heldout"])["clip_id"])
    background = choose_background({name: name for name in held}, calibration["background"], seed)
    kinds = {"held-out": held - {*background}, "background": background, "leave-one-out": training}
    provenance, rows = clips.set_index("clip_id")["provenance"], list[tuple]()
    for kind, names in kinds.items():
        group: list[tuple] = []
        closed = False
        for name in sorted(names, key=lambda name: (seed_of("excerpts", seed, name), name)):
            stream, video = random_stream("excerpt", seed, name), Recording.of_provenance(provenance[name])
            if video is None:
                continue
            drawn = float(np.quantile(longest, stream.random(), method="inverted_cdf"))
            if not group:
                leader, wanted, has = name, drawn, 0.0
            count = int(np.clip(round((wanted - has) * video.fps), 1, video.frames))
            seconds = count / video.fps if video.fps else min(wanted, EVERY_S / 2)
            group.append((name, kind, leader, float(stream.integers(video.frames - count + 1)), count, seconds))
            if (has := has + seconds) >= ENOUGH * wanted:
                rows, group, closed = rows + group, [], True
        rows += [] if closed else group  # a short negative is better than none
    return pd.DataFrame(rows, columns=[*TYPES]).astype(TYPES)


def narrowed(flows: ClipFeatures, excerpts: pd.DataFrame) -> ClipFeatures:
    """The flows of excerpts, under the ids of their videos. Other videos are left out."""
    own = flows.only(list(excerpts["clip_id"]))
    spans, places = {}, {}
    for name, first, count in zip(excerpts["clip_id"], excerpts["first"].astype(int), excerpts["count"]):
        shard, begin, end = own.spans.get(name, (0, 0, 0))
        if (last := min(end, begin + first + count - 1)) > begin + first:
            spans[name], places[name] = (shard, begin + first, last), (own.places or {})[name] + first
    return replace(own, spans=spans, places=places)


def excerpt_samples(excerpts: pd.DataFrame, search: VideoSearch) -> dict[str, Indexed]:
    """Excerpts as samples, under the ids of their videos. One whose file cannot be read again is left out, with a warning."""
    clips, samples = search.references.features_of(set(excerpts["clip_id"])).clips.set_index("clip_id"), {}
    for name, first, count in progress(list(zip(excerpts["clip_id"], excerpts["first"], excerpts["count"])), "excerpts"):
        if video := Recording.of_provenance(clips.at[name, "provenance"]):
            try:
                samples[name] = index_video(video.excerpt(first, int(count)), search.describe, sample=True)
            except ClipError as error:
                LOGGER.warning("%s is no negative: %s", name, error.reason)
    return samples


def search_excerpts(
    samples: Mapping[str, Indexed], background: Sequence[str], search: VideoSearch, calibration: Mapping
) -> pd.DataFrame:
    """Content matches of excerpts outside their own video, with the column `level`; see background_level."""
    deeper = replace(search, search={**search.search, "top_k": DEPTH})
    matches = deeper(samples, duplicate=calibration["duplicate"])[0]
    among = OpenReferences(search.references.features_of(set(background)), background)
    queries = as_features(samples, search.describe.computed_by)
    near = exact_matches(metric_of(GSSCD), queries, [*samples], among, calibration["top"], search.search["block"], "")
    return matches.assign(level=matches["query"].map(background_level(near, calibration["top"])).astype(float))


def scenes_of(matches: pd.DataFrame, excerpts: pd.DataFrame, duplicate: float, findings: pd.DataFrame) -> dict[str, set[str]]:
    """Video -> the videos that show the scene of its excerpt; see same_scene."""
    names, training = list(excerpts["clip_id"]), excerpts.loc[excerpts["kind"] == "leave-one-out", "clip_id"]
    scenes = same_scene(matches, names, duplicate)
    return _with_duplicates(same_scene(matches[:0], names, 1.0) if is_alike(scenes, list(training)) else scenes, findings)


def negative_rows(
    matches: pd.DataFrame, excerpts: pd.DataFrame, scenes: Mapping[str, set[str]], findings: pd.DataFrame | None
) -> pd.DataFrame:
    """Best match outside its scene of every negative by one metric: the columns of best_elsewhere, kind and control."""
    asked = excerpts[excerpts["kind"].isin(NEGATIVES)]
    rows = best_elsewhere(matches[matches["query"].isin(asked["clip_id"])], list(asked["clip_id"]), scenes)
    rows = rows.assign(kind=asked["kind"].to_numpy(), control="").astype({"clip_id": "str", "value": float})
    return by_negative(_as_verified(rows, findings), excerpts)


def by_negative(scores: pd.DataFrame, excerpts: pd.DataFrame) -> pd.DataFrame:
    """The best score of each negative under its id, from scores of videos: clip_id, value, and perhaps metric."""
    named = scores.assign(clip_id=scores["clip_id"].map(excerpts.set_index("clip_id")["group"])).dropna(subset="clip_id")
    keys = [key for key in ("metric", "clip_id") if key in named]
    return named.sort_values("value", ascending=False, kind="stable").drop_duplicates(keys).sort_index()

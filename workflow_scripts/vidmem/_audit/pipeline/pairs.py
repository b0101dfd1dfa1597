"""Choose the pair of each sample and a mismatched pair, and score both by content; see _audit/search/pairing.py."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import numpy as np
import pandas as pd

from ..._base.logs import LOGGER, progress
from ..._base.store import stacked
from ..._inputs.datasets.recording import Recording
from ..._metrics.registry import CONTINUATION, GSSCD, OWN
from ..._video_paper.method.content import gsscd
from ...errors import ClipError
from ..extract.indexing import Features, index_videos
from ..search.given_frames import given_pairs
from ..search.pairing import MATCHED, MISMATCHED, closest_choices, datasets_of, mismatched_choices, own_choices
from ..search.places import Seed
from .records import Corpus, Queries, Settings
from .search import as_in_corpus, closest_keyframes, refine_pairs

ALL_FRAMES = "all frames"
REFINED = "keyframes, and the frames around the closest"
SCORE_TYPES = {"clip_id": "str", "gsscd": float, "query_frame": int, "reference_frame": int, "frames": "str"}
SAMPLES_PER_READ = 16
"""Samples whose stored frames are opened together. Each read holds an open file while they wait for a batch."""


def choose_pairs(queries: Queries, matches: pd.DataFrame, corpus: Corpus, settings: Settings) -> pd.DataFrame:
    """The table of pairs of a set of samples, as docs/reference/working-files.md describes it.

    Args:
        queries: the samples. Each gets a row, which says why if it has no pair.
        matches: their matches by content.
    """
    clips = queries.clips.sort_values("clip_id")
    best = matches[(matches["metric"] == GSSCD) & (matches["rank"] == 1)].set_index("query")
    own = own_choices(clips, corpus.clip_shards, best["reference"].to_dict())
    others = mismatched_choices(own, corpus.sources.of, settings.seed)
    asked = [*own.items(), *others.items()]
    pairs = pd.DataFrame(
        {
            "clip_id": [name for name, _ in asked],
            "pair": [MATCHED] * len(own) + [MISMATCHED] * len(others),
            "match": closest_choices(asked, queries.features["content"], corpus.references["content"]),
            "dataset": [choices.dataset for _, choices in asked],
            "reason": [choices.reason for _, choices in asked],
        },
        dtype="str",
    )
    pairs["dataset"] = datasets_of(pairs, corpus.clip_shards)
    scored = [_with_scores(pairs[pairs["pair"] == pair], queries, matches, corpus, settings) for pair in (MATCHED, MISMATCHED)]
    pairs = _beyond_given_frames(stacked(scored), matches, best["score"])
    return pairs.assign(
        prompt_id=pairs["clip_id"].map(clips.set_index("clip_id")["prompt_id"]),
        best_gsscd=np.fmax(
            pairs["clip_id"].map(best["score"]).astype(float), pairs.groupby("clip_id")["gsscd"].transform("max")
        ),
        preset=(settings.describe_fully or settings.describe).computed_by,
    )


def _with_scores(
    pairs: pd.DataFrame, queries: Queries, matches: pd.DataFrame, corpus: Corpus, settings: Settings
) -> pd.DataFrame:
    """Pairs of different samples with the columns of SCORE_TYPES.

    To embed all frames of whole videos costs several times as much as their keyframes. So only an audit of pairs does that.
    """
    partners = {name: match for name, match in zip(pairs["clip_id"], pairs["match"]) if match}
    exact = {}
    if not settings.whole:
        samples = queries.features["content"]
        items = corpus.references["content"].features_of(set(partners.values()))
        exact = {name: Seed(*gsscd(samples.of(name), items.of(match))) for name, match in partners.items()}
    elif settings.only_pairs:
        exact = _by_all_frames(partners, queries, corpus, settings)
    left = {name: match for name, match in partners.items() if name not in exact}
    searched = matches[matches["metric"].isin([GSSCD, GSSCD + OWN]) & (matches["rank"] == 1)]
    refined = {
        row.query: Seed(row.score, row.query_frame, row.reference_frame)
        for row in searched.itertuples()
        if left.get(row.query) == row.reference
    }
    if left := {name: match for name, match in left.items() if name not in refined}:
        refined |= refine_pairs(queries, left, corpus, settings)
    rows = [
        (name, seed.score, seed.sample_frame, seed.source_frame, ALL_FRAMES if name in exact else REFINED)
        for name, seed in (exact | refined).items()
    ]
    rows += [(name, np.nan, -1, -1, "") for name in pairs["clip_id"] if name not in exact and name not in refined]
    return pairs.merge(pd.DataFrame(rows, columns=[*SCORE_TYPES]).astype(SCORE_TYPES), on="clip_id")


def _by_all_frames(partners: Mapping[str, str], queries: Queries, corpus: Corpus, settings: Settings) -> dict[str, Seed]:
    """Sample -> its closest frames with a whole video, by Equation 2. A pair is left out if a file cannot be read again."""
    describe = settings.describe_fully or settings.describe
    recordings = _paired_recordings(partners, queries, corpus, settings)
    indexed = index_videos(recordings, describe, settings.threads, every_frame=True)
    found = {}
    for name, video in progress(indexed, "pairs", len(partners) + len(set(partners.values())), "video"):
        if name is None:
            source = video
        elif isinstance(video, Features) and isinstance(source, Features):
            found[name] = closest_keyframes(video, source)
        else:
            reason = next(one.reason for one in (video, source) if isinstance(one, ClipError))
            LOGGER.warning("%s and %s are compared by their keyframes: %s", name, partners[name], reason)
    return found


def _paired_recordings(
    partners: Mapping[str, str], queries: Queries, corpus: Corpus, settings: Settings
) -> Iterator[tuple[str | None, Recording, bool]]:
    """Yield each training video under the key None, followed by its samples under their names; see index_videos."""
    videos = corpus.footage(set(partners.values()))
    names = sorted(partners, key=partners.__getitem__)
    source = None
    for first in range(0, len(names), SAMPLES_PER_READ):
        group = names[first : first + SAMPLES_PER_READ]
        samples = queries.footage(group)
        for name in group:
            if partners[name] != source:
                source = partners[name]
                yield None, videos[source], False
            yield name, as_in_corpus(samples[name], settings), True


def _beyond_given_frames(pairs: pd.DataFrame, matches: pd.DataFrame, best: pd.Series) -> pd.DataFrame:
    """Cap the scores of samples that were given frames, as the search has done, and add the column `given_flows`."""
    conditioned = matches[matches["metric"] == CONTINUATION].set_index("query")
    is_continued = pairs["match"] == pairs["clip_id"].map(conditioned["reference"])
    of_search = pairs["clip_id"].map(best.reindex(conditioned.index)).astype(float)
    cap = np.fmin(of_search, pairs["clip_id"].map(conditioned["score"]).astype(float).where(is_continued))
    given = given_pairs(matches)
    return pairs.assign(
        gsscd=pairs["gsscd"].mask(pairs["gsscd"] > cap, cap), given_flows=[given.get(name, 0) for name in pairs["clip_id"]]
    )

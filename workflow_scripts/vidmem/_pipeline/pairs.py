"""Choose the pair of each sample and a mismatched pair, and score both by content; see _search/pairing.py."""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache

import numpy as np
import pandas as pd

from .._base.logs import LOGGER, progress
from .._base.store import stacked
from .._extract.indexing import Features, index_video
from .._metrics.content import gsscd
from .._metrics.registry import CONTINUATION, GSSCD, OWN
from .._search.given_frames import given_pairs
from .._search.pairing import MATCHED, MISMATCHED, closest_choices, datasets_of, mismatched_choices, own_choices
from .._search.places import Seed
from ..errors import ClipError
from .records import Corpus, Queries, Settings
from .search import as_in_corpus, closest_keyframes, refine_pairs

ALL_FRAMES = "all frames"
REFINED = "keyframes, and the frames around the closest"
SCORE_TYPES = {"clip_id": "str", "gsscd": float, "query_frame": int, "reference_frame": int, "frames": "str"}


def choose_pairs(queries: Queries, matches: pd.DataFrame, corpus: Corpus, settings: Settings) -> pd.DataFrame:
    """The table of pairs of a set of samples, as docs/reference/files.md describes it.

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
    videos = corpus.footage(set(partners.values()))

    @lru_cache(maxsize=1)
    def embedded(clip_id: str) -> Features:
        return index_video(videos[clip_id], describe, sample=False, every_frame=True)

    found = {}
    for name in progress(sorted(partners, key=partners.__getitem__), "pairs", unit="sample"):
        try:
            sample = index_video(as_in_corpus(queries.footage([name])[name], settings), describe, sample=True, every_frame=True)
            found[name] = closest_keyframes(sample, embedded(partners[name]))
        except ClipError as error:
            LOGGER.warning("%s and %s are compared by their keyframes: %s", name, partners[name], error.reason)
    return found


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

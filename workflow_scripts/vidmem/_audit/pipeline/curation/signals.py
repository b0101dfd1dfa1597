"""The tables of _models/prompts/curation.py, made and sorted part by part."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from ...._base.store import stacked
from ...._base.table_parts import StoredParts, count_parts, regrouped
from ...._models.prompts.audit_prompts import as_prompts
from ...._models.prompts.caption_ranks import MOST_DUPLICATES, counts_of
from ...._models.prompts.captions import normalise_caption
from ...._models.prompts.curation import (
    AVAILABLE,
    COLUMNS,
    SIGNALS,
    STATIC,
    add_white_box,
    append_lists,
    curate,
    rank_order,
    value_ranks,
    with_rank,
    with_signal_ranks,
)
from .clusters import Clusters


def signal_parts(
    targets: StoredParts, tiles: Iterable[pd.DataFrame], clusters: Clusters, min_information: float, beside: Path | str
) -> Iterator[pd.DataFrame]:
    """The table of static_signals, in parts.

    Args:
        targets: the parts of collect_targets.
        tiles: all tables of compare_tile.
        beside: see regrouped.
    """
    near = np.zeros(targets.n_rows, np.int64)
    for tile in tiles:
        near[tile["first_row"]] += tile["n_near_captions"].to_numpy()
    duplicates = clusters.duplicates_by_caption()

    def signals_of(clips: pd.DataFrame) -> pd.DataFrame:
        has_text = clips["text"] != ""
        table = as_prompts(clips).assign(
            copies=clips["copies"].astype("Int64"),
            caption=clips["text"],
            n_identical_captions=clips["n_training"].astype("Int64").where(has_text),
            n_near_captions=pd.Series(near[clips["first_row"]], dtype="Int64").where(has_text),
            availability=clips["status"].map(AVAILABLE).fillna("unknown"),
        )
        table = table.join(clusters.of(clips, min_information))
        table[MOST_DUPLICATES] = counts_of(clips["caption"], duplicates)
        return table

    return _ranked(lambda: map(signals_of, targets), STATIC, beside)


def curated_parts(
    static: StoredParts,
    scores: Mapping[str, pd.DataFrame],
    lists: Sequence[pd.DataFrame],
    source: str,
    licence: str,
    beside: Path | str,
) -> Iterator[pd.DataFrame]:
    """The table of curate, in parts. For `beside`, see regrouped."""
    if count_parts(static.n_rows) == 1:
        yield curate(static.rows(0, static.n_rows), scores, lists, source, licence)
        return
    listed = {normalise_caption(text) for table in lists for text in table["prompt"]} - {""}
    known = stacked([part[part["caption"].isin(listed)] for part in static])
    appended = append_lists(known.assign(source=source, licence=licence), lists)[len(known) :]

    def parts() -> Iterator[pd.DataFrame]:
        for part in static:
            yield add_white_box(append_lists(part.assign(source=source, licence=licence), []), scores)
        if len(appended):
            yield add_white_box(appended, scores)

    for part in _ranked(parts, SIGNALS, beside):
        yield part[[*COLUMNS, *(f"white_box_{model}" for model in scores)]]


def _ranked(parts: Callable[[], Iterable[pd.DataFrame]], signals: Sequence[str], beside: Path | str) -> Iterator[pd.DataFrame]:
    """The table of rank_prompts, in parts. It reads its input three times: to count values, to sort keys, and to move rows."""
    ranks = value_ranks(parts(), signals)
    places = np.argsort(rank_order(with_signal_ranks(part, ranks) for part in parts()))

    def with_buckets() -> Iterator[tuple[pd.DataFrame, np.ndarray]]:
        remaining = places
        for part in parts():
            own, remaining = np.split(remaining, [len(part)])
            yield part.assign(place=own), own * count_parts(len(places)) // max(len(places), 1)

    first = 1
    for part in regrouped(with_buckets(), beside):
        yield with_rank(with_signal_ranks(part.sort_values("place").drop(columns="place"), ranks), first)
        first += len(part)

"""Prompts of an audit: the captions of a corpus, a user's list, or none for an unconditional model."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.logs import LOGGER
from ..._base.store import stacked
from ...errors import VidmemError
from .captions import text_hashes
from .prompt_lists import load_prompt_list

COLUMNS = ["prompt_id", "prompt", "target", "split", "copies", "status", "reason"]
CLIP_COLUMNS = ["clip_id", "caption", "split", "copies"]
"""Columns of the clip table that prompts are made from."""


def prompts_of_corpus(
    clips: pd.DataFrame, splits: Sequence[str], limit: int = 0, ranks: Mapping[str, float] | None = None
) -> pd.DataFrame:
    """Prompts from the captions of a corpus: one prompt a caption, captions with the most copies first.

    If several clips share a caption, the clip with the most copies is the target. A clip without a caption keeps its row, with
    a status and a reason.

    Args:
        clips: clip tables of the corpus, all shards.
        splits: splits whose captions become prompts.
        limit: number of prompts that are kept, from the top; 0 for all.
        ranks: caption without surrounding blanks -> rank. If given, the prompts are sorted by it instead of by the copies, and
            captions without a rank come last.

    Returns:
        Table of COLUMNS; the target is a clip id.
    """
    chosen = clips[clips["split"].isin(splits)]
    table = as_prompts(first_of_each_caption(chosen))
    LOGGER.info("%d clips have the same caption as another clip: each caption is one prompt", len(chosen) - len(table))
    if ranks is not None:
        place = table["prompt"].str.strip().map(ranks).astype(float).to_numpy()  # NaN sorts last
        table = table.iloc[np.argsort(place, kind="stable")].reset_index(drop=True)
    return table.head(limit) if limit else table


def first_of_each_caption(clips: pd.DataFrame) -> pd.DataFrame:
    """The target of each caption, and every clip without a caption; sorted by falling copies and then by clip id."""
    clips = clips.sort_values(["copies", "clip_id"], ascending=[False, True])
    text = clips["caption"].str.strip()
    return clips[~text.duplicated() | (text == "")].reset_index(drop=True)


def as_prompts(clips: pd.DataFrame) -> pd.DataFrame:
    """One prompt for each clip, as a table of COLUMNS."""
    rows = []
    for clip_id, caption, split, copies in zip(*(clips[name].tolist() for name in CLIP_COLUMNS)):
        status, reason = ("ok", "") if caption.strip() else ("skipped", "no caption")
        rows.append((f"p-{clip_id}", caption, clip_id, split, copies, status, reason))
    return pd.DataFrame(rows, columns=COLUMNS)


def prompts_of_shards(
    shards: Iterable[pd.DataFrame], splits: Sequence[str], limit: int, signals: Iterable[pd.DataFrame] = ()
) -> pd.DataFrame:
    """The result of prompts_of_corpus, while only one shard and the best prompts so far are in memory.

    Args:
        shards: clip tables with CLIP_COLUMNS.
        signals: parts of a table with the columns prompt and rank, if the prompts are to be sorted by rank.
    """
    ranks = _ranks_by_hash(signals)

    def best(tables: list[pd.DataFrame]) -> pd.DataFrame:
        clips = first_of_each_caption(stacked(tables))
        places = ranks.reindex(text_hashes(clips["caption"].str.strip())).to_numpy()  # NaN sorts last
        return clips.iloc[np.argsort(places, kind="stable")[: limit or None]]

    kept = []
    for clips in shards:
        kept.append(clips[clips["split"].isin(splits)])
        if limit and sum(map(len, kept)) > 2 * limit:
            kept = [best(kept)]
    return as_prompts(best(kept))


def _ranks_by_hash(signals: Iterable[pd.DataFrame]) -> pd.Series:
    """The rank of each caption by its hash, which takes a tenth of the memory of its text."""
    hashes = [np.zeros(0, np.uint64)]
    ranks = [np.zeros(0)]
    for part in signals:
        ranked = part.dropna(subset="rank")
        hashes.append(text_hashes(ranked["prompt"].str.strip()))
        ranks.append(ranked["rank"].to_numpy(dtype=float))
    distinct, first = np.unique(np.concatenate(hashes), return_index=True)
    return pd.Series(np.concatenate(ranks)[first], index=distinct)


def prompts_of_file(
    path: Path | str,
    clips: pd.DataFrame | Callable[[Collection[str]], pd.DataFrame],
    limit: int = 0,
    columns: Mapping[str, str] | None = None,
) -> pd.DataFrame:
    """Prompts from a list in any format that load_prompt_list reads.

    In a user's own list, a target is a clip id of the corpus. In a published list, a target names footage elsewhere: it is kept
    if it is also a clip id of the corpus, and is '' otherwise.

    Args:
        path: the list.
        clips: clip table of the corpus, or a function that returns its rows for some clip ids.
        limit: number of prompts that are kept, from the top; 0 for all.
        columns: field -> column, for a list whose columns are not those of a published list.

    Returns:
        Table of COLUMNS.

    Raises:
        VidmemError: see load_prompt_list; or a user's own list has a target that is no clip id of the corpus.
    """
    layout, listed = load_prompt_list(path, columns)
    if callable(clips):
        clips = clips(set(listed["target"]) - {""})
    known = clips.set_index("clip_id")[["split", "copies"]]
    strange = listed[(listed["target"] != "") & ~listed["target"].isin(known.index)]
    if layout.clips and len(strange):
        first = strange.iloc[0]
        raise VidmemError("a clip id of the corpus", first["target"], f"{path}, line {first['line']}")
    LOGGER.info("%d prompts of %d have a target that is not in the corpus", len(strange), len(listed))
    listed.loc[strange.index, "target"] = ""
    found = known.reindex(listed["target"])
    listed["split"] = found["split"].fillna("").to_numpy()
    listed["copies"] = found["copies"].fillna(0).astype(int).to_numpy()
    listed.loc[listed["status"] == "ok", "reason"] = ""
    return listed[COLUMNS].head(limit) if limit else listed[COLUMNS]


def unprompted(count: int) -> pd.DataFrame:
    """Prompt table for so many clips of an unconditional model: ids without text and without target."""
    rows = [(f"u-{number:06d}", "", "", "", 0, "ok", "") for number in range(count)]
    return pd.DataFrame(rows, columns=COLUMNS)

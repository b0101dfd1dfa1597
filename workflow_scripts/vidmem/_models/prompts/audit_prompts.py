"""Prompts of an audit: the captions of a corpus, a user's list, or none for an unconditional model.

In every order, a prompt whose target cannot be used comes last, because no copy of an absent video can be found.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.clip_table import is_usable
from ..._base.logs import LOGGER
from ..._base.store import stacked
from ..._base.where import InFile
from ...errors import VidmemError
from .caption_ranks import caption_hashes
from .captions import text_hashes
from .listed_targets import named_clips
from .prompt_lists import load_prompt_list

COLUMNS = ["prompt_id", "prompt", "target", "split", "copies", "status", "reason"]
CLIP_COLUMNS = ["clip_id", "caption", "split", "copies"]
"""Columns of the clip table that prompts are made from."""


def prompts_of_corpus(
    clips: pd.DataFrame, splits: Sequence[str], limit: int = 0, ranks: Mapping[str, float] | None = None
) -> pd.DataFrame:
    """Prompts from the captions of a corpus: one prompt a caption, captions with the most copies first.

    If several clips share a caption, first_of_each_caption chooses the target. A clip without a caption keeps its row, with a
    status and a reason.

    Args:
        clips: clip tables of the corpus, all shards.
        splits: splits whose captions become prompts.
        limit: number of prompts that are kept, from the top; 0 for all.
        ranks: caption without surrounding blanks -> rank. If given, the prompts are sorted by it instead of by the copies, and
            captions without a rank come last.

    Returns:
        Table of COLUMNS; the target is a clip id.
    """
    by_hash = None
    if ranks is not None:
        by_hash = pd.Series(list(ranks.values()), index=text_hashes(pd.Series(list(ranks))), dtype=float)
    return as_prompts(_best(clips[clips["split"].isin(splits)], limit, by_hash))


def first_of_each_caption(clips: pd.DataFrame) -> pd.DataFrame:
    """The target of each caption, and every clip without a caption; sorted by falling copies and then by clip id."""
    clips = _best_targets_first(clips)
    text = clips["caption"].str.strip()
    return _by_copies(clips[~text.duplicated() | (text == "")])


def _by_copies(clips: pd.DataFrame) -> pd.DataFrame:
    return clips.sort_values(["copies", "clip_id"], ascending=[False, True], ignore_index=True)


def _best_targets_first(clips: pd.DataFrame) -> pd.DataFrame:
    """Sort training clips before held-out ones, then usable ones first, and then by copies.

    A held-out target would make a training caption count as one that the model has never seen.
    """
    clips = _by_copies(clips)
    return clips.iloc[np.lexsort((_is_lost(clips), clips["split"] == "heldout"))]


def _is_lost(clips: pd.DataFrame) -> np.ndarray:
    """Whether each clip cannot be used, bool [n]."""
    return ~is_usable(clips).to_numpy()


def _best(clips: pd.DataFrame, limit: int, ranks: pd.Series | None) -> pd.DataFrame:
    """The targets of the first `limit` prompts, in their order."""
    targets = first_of_each_caption(clips)
    places = np.zeros(len(targets)) if ranks is None else ranks.reindex(caption_hashes(targets["caption"])).to_numpy()
    return targets.iloc[np.lexsort((places, _is_lost(targets), np.isnan(places)))[: limit or None]]


def as_prompts(clips: pd.DataFrame) -> pd.DataFrame:
    """One prompt for each clip, as a table of COLUMNS."""
    rows = []
    for clip_id, caption, split, copies in zip(*(clips[name].tolist() for name in CLIP_COLUMNS)):
        status, reason = ("ok", "") if caption.strip() else ("skipped", "no caption")
        rows.append((f"p-{clip_id}", caption, clip_id, split, copies, status, reason))
    return pd.DataFrame(rows, columns=COLUMNS)


def prompts_of_shards(
    shards: Iterable[pd.DataFrame], splits: Sequence[str], limit: int, ranks: pd.Series | None = None
) -> pd.DataFrame:
    """The result of prompts_of_corpus. Only one shard, the held-out clips and the best prompts so far are in memory.

    Args:
        shards: clip tables with CLIP_COLUMNS and status.
        ranks: an order of caption_ranks.py; None to sort by copies.
    """
    kept: list[pd.DataFrame] = []
    held_out = []
    training_hashes = []
    usable_hashes = []
    for shard in shards:
        clips = shard[shard["split"].isin(splits)]
        held_out.append(clips[clips["split"] == "heldout"])
        kept.append(clips[clips["split"] != "heldout"])
        captioned = kept[-1][kept[-1]["caption"].str.strip() != ""]
        training_hashes.append(caption_hashes(captioned["caption"]))
        usable_hashes.append(training_hashes[-1][~_is_lost(captioned)])
        if limit and sum(map(len, kept)) > 2 * limit:
            kept = [_best(stacked(kept), limit, ranks)]
    n_captions = _count_distinct(training_hashes)
    n_lost = n_captions - _count_distinct(usable_hashes)
    LOGGER.info("%d of %d training captions have no usable video or image, and come last", n_lost, n_captions)

    unseen = stacked(held_out)
    unseen_hashes = pd.Index(caption_hashes(unseen["caption"]))
    is_seen = np.zeros(len(unseen), bool)
    for hashes in training_hashes:
        is_seen |= unseen_hashes.isin(hashes)
    targets = _best(stacked([*kept, unseen[~is_seen]]), limit, ranks)
    LOGGER.info("%d of the %d chosen prompts have no usable video or image", _is_lost(targets).sum(), len(targets))
    return as_prompts(targets)


def _count_distinct(parts: list[np.ndarray]) -> int:
    """Number of different hashes. Sorting in place takes a fraction of the memory of a hash table."""
    hashes = np.concatenate(parts)
    hashes.sort()
    return int(np.count_nonzero(hashes[1:] != hashes[:-1])) + bool(len(hashes))


def prompts_of_file(
    path: Path | str,
    clips: pd.DataFrame | ClipShards,
    limit: int = 0,
    columns: Mapping[str, str] | None = None,
) -> pd.DataFrame:
    """Prompts from a list in any format that load_prompt_list reads.

    In a user's own list, a target is a clip id of the corpus. In a published list, a target is a URL or a name. It becomes
    the clip id of the item that the corpus lists under it, and '' if there is none.

    Args:
        path: the list.
        clips: clip table of the corpus.
        limit: number of prompts that are kept, from the top; 0 for all.
        columns: field -> column, for a list whose columns are not those of a published list.

    Returns:
        Table of COLUMNS.

    Raises:
        VidmemError: see load_prompt_list; or a user's own list has a target that is no clip id of the corpus.
    """
    layout, listed = load_prompt_list(path, columns)
    corpus = ClipShards.of(clips)
    targets = set(listed["target"]) - {""}
    if layout.clips or not targets:
        named = corpus.rows(targets).assign(named_by=lambda rows: rows["clip_id"])
    else:
        named = named_clips(corpus, targets)
    known = _best_targets_first(named).drop_duplicates("named_by").set_index("named_by")
    strange = listed[(listed["target"] != "") & ~listed["target"].isin(known.index)]
    if layout.clips and len(strange):
        first = strange.iloc[0]
        raise VidmemError("a clip id of the corpus", first["target"], InFile(path, f"line {first['line']}"))
    LOGGER.info("%d prompts of %d have a target that is not in the corpus", len(strange), len(listed))
    is_lost = listed["target"].isin(known.index[_is_lost(known)]).to_numpy()
    LOGGER.info("%d of %d prompts have no usable video or image, and come last", is_lost.sum(), len(listed))
    found = known.reindex(listed["target"])
    listed["target"] = found["clip_id"].fillna("").to_numpy()
    listed["split"] = found["split"].fillna("").to_numpy()
    listed["copies"] = found["copies"].fillna(0).astype(int).to_numpy()
    listed.loc[listed["status"] == "ok", "reason"] = ""
    return listed[COLUMNS].iloc[np.argsort(is_lost, kind="stable")[: limit or None]].reset_index(drop=True)


def unprompted(count: int) -> pd.DataFrame:
    """Prompt table for so many clips of an unconditional model: ids without text and without target."""
    rows = [(f"u-{number:06d}", "", "", "", 0, "ok", "") for number in range(count)]
    return pd.DataFrame(rows, columns=COLUMNS)

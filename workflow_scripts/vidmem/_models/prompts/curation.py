"""Which captions of a corpus are most prone to trigger memorization: a column for every signal, and one combined rank.

The signals of a caption are:

* How often the training data hold its clip.
* How many training captions are identical or near.
* How many training clips are near-duplicates of its clip.
* How suspicious one denoising step of a model looks (Webster 2305.08694).

A high value is suspicious. The combined rank is a mean of the ranks by single signals.

Special cases:
    * A signal that is equal for all prompts is left out, and one that a prompt lacks is neutral. Equal values share their mean
      rank.
    * One-step scores of different models are not comparable, so `white_box` averages a prompt's percentile over the models. The
      order `curated` ignores them, because they are computed only for the selected prompts.
    * Ties in `prompts.rank` go by copies, and then by id.
    * A prompt comes last, also in a `prompts.file`, if its video has another status than `ok` or `recovered`. A caption with
      several videos gets a usable one as its target, and the others still count as repeats of the caption.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

import numpy as np
import pandas as pd

from ..._base.logs import LOGGER
from .audit_prompts import prompts_of_corpus
from .caption_ranks import MOST_DUPLICATES, counts_as_training, counts_of, most_by_caption
from .captions import caption_groups, normalise_caption
from .near_duplicates import MAX_LINKS, count_duplicates

SPLITS = ("member", "heldout", "image")
AVAILABLE = {"ok": "available", "recovered": "available", "missing": "gone", "gone": "gone"}
"""Status of a clip -> availability of its footage. For other statuses it is unknown: another file may have that name."""
STATIC = ("copies", "n_identical_captions", "n_near_captions", "n_near_duplicate_clips")
SIGNALS = (*STATIC, "white_box")
COLUMNS = (
    "rank", "combined", "prompt_id", "prompt", "source", "target", "split", "cluster", "label", "label_source", "licence",
    "availability", "status", "reason", *SIGNALS, *(f"rank_{name}" for name in SIGNALS), "caption", "cluster_reason", "line",
)  # fmt: skip


def static_signals(clips: pd.DataFrame, clusters: pd.DataFrame, caption_similarity: float) -> pd.DataFrame:
    """Signals of every caption that need no model, with their ranks.

    Args:
        clips: clip table of the corpus.
        clusters: table of near_duplicate_clusters.
        caption_similarity: least cosine of near captions; see caption_groups.

    Returns:
        One row a caption, and one row a clip without a caption. The columns are those of prompts_of_corpus, availability (of
        the clip), caption, cluster, cluster_reason, STATIC, MOST_DUPLICATES and the columns of rank_prompts.
    """
    table = prompts_of_corpus(clips, SPLITS)
    training = clips.loc[counts_as_training(clips), "caption"]
    said = table["status"] == "ok"
    groups = caption_groups(list(table["prompt"][said]), list(training), caption_similarity)
    for name in groups:
        kind = "str" if name == "caption" else "Int64"
        table[name] = groups[name].astype(kind).set_axis(table.index[said]).reindex(table.index)
    table["caption"] = table["caption"].fillna("")
    by_clip = clusters.set_index("clip_id").reindex(clips["clip_id"])
    n_links = by_clip.pop("n_links") if "n_links" in by_clip else MAX_LINKS
    found = by_clip.loc[table["target"]].reset_index(drop=True)
    states = clips.set_index("clip_id")["status"].map(AVAILABLE).fillna("unknown")
    table["availability"] = states.loc[table["target"]].to_numpy()
    duplicates = count_duplicates(np.asarray(n_links), by_clip["n_near_duplicate_clips"].to_numpy(dtype=float))
    found[MOST_DUPLICATES] = counts_of(table["prompt"], most_by_caption(clips["caption"], duplicates))
    return rank_prompts(pd.concat([table.reset_index(drop=True), found], axis=1).astype({"copies": "Int64"}), STATIC)


def lacks_video(prompts: pd.DataFrame) -> pd.Series:
    """Whether each prompt's target is an unusable item of the corpus, or one that its list calls gone."""
    about = prompts.reindex(columns=["availability", "split"], fill_value="")
    return (about["availability"] == "gone") | ((about["availability"] == "unknown") & about["split"].isin(SPLITS))


def add_white_box(table: pd.DataFrame, scores: Mapping[str, pd.DataFrame]) -> pd.DataFrame:
    """Add the one-step scores of models: a column white_box_<model> for each model, and white_box for all models together.

    Scores of different models cannot be compared. So each score becomes the share of the model's prompts that score lower,
    where prompts with an equal score count half. white_box is the mean of these shares, 0 to 1, over the models that probed the
    prompt. Prompts are matched by their text.

    Args:
        table: prompts.
        scores: model -> table with the columns prompt and value; higher is more suspicious. If a prompt is listed twice, its
            higher value counts.
    """
    text, shares = table["prompt"].str.strip(), []
    for model, probed in scores.items():
        best = probed.assign(prompt=probed["prompt"].str.strip()).groupby("prompt")["value"].max().dropna()
        share = (best.rank() - 0.5) / max(len(best), 1)
        table = table.assign(**{f"white_box_{model}": text.map(best).astype(float)})
        shares.append(text.map(share).astype(float))
    mean = pd.concat(shares, axis=1).mean(axis=1) if shares else np.nan
    return table.assign(white_box=pd.Series(mean, index=table.index, dtype=float))


def curate(
    static: pd.DataFrame, scores: Mapping[str, pd.DataFrame], lists: Sequence[pd.DataFrame], source: str, licence: str
) -> pd.DataFrame:
    """Curated prompts of a corpus: its captions and the prompts of further lists, every signal, and the combined rank.

    Args:
        static: table of static_signals.
        scores: one-step scores by model; see add_white_box.
        lists: further lists of prompts; see append_lists.
        source, licence: source and licence of the corpus, for its captions.

    Returns:
        Table of COLUMNS, then white_box_<model> for every model that was probed.
    """
    table = append_lists(static.assign(source=source, licence=licence), lists)
    table = rank_prompts(add_white_box(table, scores))
    return table[[*COLUMNS, *(f"white_box_{model}" for model in scores)]]


def append_lists(table: pd.DataFrame, lists: Sequence[pd.DataFrame]) -> pd.DataFrame:
    """Append the prompts of further lists to the captions of a corpus.

    If a prompt equals a caption of the corpus after normalisation, it gets the static signals of that caption.

    Args:
        table: table of static_signals, most suspicious first, with the column source.
        lists: tables of load_prompt_list, with the column source.
    """
    about = ["cluster", "cluster_reason", *STATIC]
    said = table[(table["status"] == "ok") & ~table["caption"].duplicated()]  # the first of the captions with equal text
    known = said.set_index("caption")[about]
    parts = [table.assign(label="", label_source="", line=pd.array([pd.NA] * len(table), "Int64"))]
    for listed in lists:
        found = known.reindex([normalise_caption(text) for text in listed["prompt"]]).reset_index(names="caption")
        found[["cluster", "cluster_reason"]] = found[["cluster", "cluster_reason"]].fillna("")
        parts.append(pd.concat([listed.reset_index(drop=True), found], axis=1).assign(split=""))
    return pd.concat(parts, ignore_index=True).astype({"line": "Int64"})


def rank_prompts(table: pd.DataFrame, signals: Sequence[str] = SIGNALS) -> pd.DataFrame:
    """Rank prompts by all signals together, and sort them, the most suspicious first.

    Every signal ranks the prompts that have it: its highest value has rank 1, and equal values share the mean of their ranks.
    combined is the mean of (rank - 0.5) / number of ranked prompts. The mean is over the signals that the prompt has and that
    differ between prompts, so a missing signal neither helps nor harms. Equal means are sorted by prompt id. Prompts without a
    usable video get the last ranks. Prompts whose status is not 'ok' have no rank and follow them.

    Args:
        table: prompt_id, status and the signals; rows in any order.
        signals: names of the columns with signals.

    Returns:
        The table with rank (1, 2, ...), combined, and rank_<signal>, which is missing where the signal is missing.
    """
    table = with_signal_ranks(table, value_ranks([table], signals))
    return with_rank(table.iloc[rank_order([table])])


def value_ranks(parts: Iterable[pd.DataFrame], signals: Sequence[str]) -> dict[str, pd.DataFrame]:
    """For each signal, the rank of every value among the usable prompts of all parts, and its share (rank - 0.5) / prompts."""
    counts = {name: pd.Series(index=pd.Index([], dtype=float), dtype=float) for name in signals}
    for part in parts:
        for name in signals:
            counts[name] = counts[name].add(_usable_values(part, name).value_counts(), fill_value=0)
    ranks = {}
    for name in signals:
        ties = counts[name].sort_index(ascending=False)
        rank = ties.cumsum() - (ties - 1) / 2
        ranks[name] = pd.DataFrame({"rank": rank, "share": (rank - 0.5) / ties.sum()})
    LOGGER.info("signals that differ between prompts: %s", ", ".join(name for name in ranks if len(ranks[name]) > 1) or "none")
    return ranks


def _usable_values(table: pd.DataFrame, signal: str) -> pd.Series:
    return table[signal].astype(float).where(table["status"] == "ok")


def with_signal_ranks(table: pd.DataFrame, ranks: Mapping[str, pd.DataFrame]) -> pd.DataFrame:
    """Add the columns rank_<signal> and combined to some prompts, from the value_ranks of all prompts."""
    columns = {}
    total = np.zeros(len(table))
    count = np.zeros(len(table), int)
    for name, by_value in ranks.items():
        found = by_value.reindex(_usable_values(table, name))
        columns[f"rank_{name}"] = found["rank"].to_numpy()
        if len(by_value) > 1:
            total += found["share"].fillna(0).to_numpy()
            count += found["share"].notna().to_numpy()
    return table.assign(**columns, combined=np.divide(total, count, out=np.full(len(table), np.nan), where=count > 0))


def rank_order(parts: Iterable[pd.DataFrame]) -> np.ndarray:
    """Row numbers of the stacked tables of with_signal_ranks, the most suspicious prompt first. Only sort keys are held."""
    import pyarrow as arrow
    import pyarrow.compute as compute

    tables = []
    for part in parts:
        keys = part.filter(["combined", "prompt_id", "source", "line"])
        keys.insert(0, "lacks_video", lacks_video(part))
        keys.insert(0, "unusable", part["status"] != "ok")
        tables.append(arrow.Table.from_pandas(keys, preserve_index=False))
    table = arrow.concat_tables(tables, promote_options="permissive")
    return compute.sort_indices(table, [(name, "ascending") for name in table.column_names]).to_numpy().astype(np.int64)


def with_rank(table: pd.DataFrame, first: int = 1) -> pd.DataFrame:
    """Number the usable prompts of a sorted table in the column rank."""
    ranks = np.where(table["status"] == "ok", first + np.arange(len(table)), np.nan)
    return table.assign(rank=pd.array(ranks, dtype="Int64")).reset_index(drop=True)

"""Pair each sample with one training item, as we infer that Chen et al. 2410.21669 do.

docs/reference/methods/pairs.md has the reasons. Content alone chooses a pair, so that its motion score is no maximum.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.clip_table import REFERENCE_SPLITS, is_usable
from ..._base.seeding import seed_of
from ..extract.clip_features import ClipFeatures
from .given_frames import is_conditioned
from .references import ReferenceShards

MATCHED = "matched"
MISMATCHED = "mismatched"
"""The values of the column `pair`: a sample with its own training item, and with that of another sample."""
FAILED = "no usable sample"
MISSING = "training item missing or unreadable"
UNTRAINED = "not a training caption"
"""Why a sample has no pair."""


class PairChoices(NamedTuple):
    """The training items among which content chooses the pair of a sample.

    Attributes:
        dataset: the name of the first one's source in the configuration; '' if the whole corpus was searched.
        reason: why there are none.
    """

    clip_ids: tuple[str, ...] = ()
    dataset: str = ""
    reason: str = ""


def own_choices(samples: pd.DataFrame, corpus: ClipShards, closest: Mapping[str, str]) -> dict[str, PairChoices]:
    """Sample -> the training items of its prompt, or its best match by content if it has no prompt.

    In a corpus without any caption, a prompt names no item, and so counts as none.

    Args:
        samples: their clip table.
        closest: sample -> its best match by content in the corpus.
    """
    has_captions = any(clips["caption"].str.strip().ne("").any() for clips in corpus.each("caption"))
    prompts = samples["caption"].str.strip() if has_captions else pd.Series("", samples.index)

    def is_asked_for(clips: pd.DataFrame) -> pd.Series:
        is_named = clips["caption"].str.strip().isin(set(prompts) - {""}) | clips["clip_id"].isin(set(samples["target"]))
        return is_named & clips["split"].isin(REFERENCE_SPLITS)

    items = corpus.where(is_asked_for, "clip_id", "caption", "source", "split", "status").sort_values("clip_id")
    items = items.assign(caption=items["caption"].str.strip())
    by_caption = {caption: _choices(rows) for caption, rows in items.groupby("caption")}
    in_dataset = {key: _choices(rows) for key, rows in items.groupby(["caption", "source"])}
    datasets = dict(zip(items["clip_id"], items["source"]))
    by_target = {name: _choices(rows) for name, rows in items[items["clip_id"].isin(samples["target"])].groupby("clip_id")}
    captions = dict(zip(items["clip_id"], items["caption"]))
    found = {}
    for sample, prompt, is_readable in zip(samples.itertuples(), prompts, is_usable(samples)):
        # A list may name a target for a reworded prompt, and a given frame is that of one video.
        has_only_target = not prompt or captions.get(sample.target, prompt) != prompt or is_conditioned(sample.provenance)
        if not is_readable:
            choices = PairChoices(reason=FAILED)
        elif sample.target and has_only_target:
            choices = by_target.get(sample.target, PairChoices(reason=UNTRAINED))
        elif sample.target in datasets:  # an image of LAION may have the caption of a video of WebVid
            choices = in_dataset[prompt, datasets[sample.target]]
        elif prompt:
            choices = by_caption.get(prompt, PairChoices(reason=UNTRAINED))
        else:
            match = closest.get(sample.clip_id)
            choices = PairChoices((match,)) if match else PairChoices(reason=MISSING)
        found[sample.clip_id] = choices
    return found


def _choices(items: pd.DataFrame) -> PairChoices:
    present = items[is_usable(items)]
    return PairChoices(tuple(present["clip_id"]), present["source"].iloc[0]) if len(present) else PairChoices(reason=MISSING)


def mismatched_choices(own: Mapping[str, PairChoices], source_of: Callable[[str], str], seed: int) -> dict[str, PairChoices]:
    """Sample -> the choices of a random other sample of its dataset, if one shares no training source with it.

    So the baseline, too, is the best of several items where a caption has several.
    """
    by_dataset = defaultdict[str, list[PairChoices]](list)
    for choices in sorted({choices for choices in own.values() if choices.clip_ids}):
        by_dataset[choices.dataset].append(choices)
    sources = cache(lambda choices: set(map(source_of, choices.clip_ids)))
    found = {}
    for name, choices in own.items():
        others = by_dataset[choices.dataset] if choices.clip_ids else []
        start = seed_of("mismatched pair", seed, name)
        in_turn = (others[(start + step) % len(others)] for step in range(len(others)))
        if other := next((one for one in in_turn if sources(one).isdisjoint(sources(choices))), None):
            found[name] = other
    return found


def closest_choices(asked: Sequence[tuple[str, PairChoices]], samples: ClipFeatures, references: ReferenceShards) -> list[str]:
    """For each sample and its choices, the item with the highest GSSCD by the stored descriptors; '' without choices.

    The lowest id wins a tie. Each shard is opened once at most, because a caption may have thousands of videos.
    """
    best = [(np.inf, min(choices.clip_ids, default="")) for _, choices in asked]
    askers = defaultdict[str, list[int]](list)
    for place, (_, choices) in enumerate(asked):
        for clip_id in choices.clip_ids if len(choices.clip_ids) > 1 else ():
            askers[clip_id].append(place)
    frames_of = cache(lambda name: samples.of(name).astype(np.float32))
    for clip_id in sorted(askers, key=references.number_of):
        frames = references.shard(references.number_of(clip_id)).of(clip_id).astype(np.float32)
        for place in askers[clip_id]:
            score = float((frames_of(asked[place][0]) @ frames.T).max(initial=-1))
            best[place] = min(best[place], (-score, clip_id))
    return [clip_id for _, clip_id in best]


def datasets_of(pairs: pd.DataFrame, corpus: ClipShards) -> pd.Series:
    """The column `dataset` of a table of pairs, by the item that content chose. Both pairs of a sample count in one row."""
    partners = partners_of(pairs[pairs["dataset"] != ""])
    items = corpus.rows(set(partners.values()))
    sources = dict(zip(items["clip_id"], items["source"]))
    return pd.Series([sources[partners[name]] if name in partners else "" for name in pairs["clip_id"]], pairs.index, "str")


def partners_of(pairs: pd.DataFrame) -> dict[str, str]:
    """Clip -> the training item of its own pair, from a table with the columns clip_id, pair and match."""
    own = pairs[(pairs["pair"] == MATCHED) & (pairs["match"] != "")]
    return dict(zip(own["clip_id"], own["match"]))

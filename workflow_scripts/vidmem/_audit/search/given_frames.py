"""Samples of a model that was given an image or a video: their matches count only beyond what that input explains.

Special cases:
    * The score beyond the input also caps the match with any other training video that shows the scene of the input.
    * It compares the first 64 frames, in the part that sample, input and training frame all share. Frames are paired by index,
      by time, and at the speed that the search found, and the highest score counts.
    * An image that a sample was given to end on is treated alike, with both videos played backwards. If both ends were given,
      both are regressed out, and the lower score counts.
    * Input frames at the start of a sample are excluded from its motion.
    * A sample counts as started from a held-out video if its input has the name of that video, and correlates with its start by
      at least 0.9. No training item may have the same name.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..._base.clip_table import usable
from ..._base.logs import progress
from ..._base.store import stacked
from ..._inputs.datasets.at_model_size import sources_at
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.recording import Recording
from ..._inputs.datasets.sample_provenance import INPUT, LAST_INPUT, MIN_LIKENESS
from ..._inputs.video.resizing import has_aspect_of
from ..._metrics.registry import CONTINUATION, OWN
from ..extract.clip_features import ClipFeatures
from ..extract.scale import scale_of
from .conditioned_sample import ConditionedSample, conditioned_samples
from .held_out_inputs import HeldOutNames

BEYOND = 0.5
"""Score from which a sample reproduces a continuation. Below it no pair verifies."""
LEAST = 0.3
"""Matches below this score are left as they are."""
READ_SIDE = 128
"""Shorter side in pixels at which a source is read for a comparison, twice that of the frames that are compared."""


def is_conditioned(provenance: str) -> bool:
    """Whether a sample was made from an image or a video."""
    about = json.loads(provenance)
    return bool(about.get("first_frame") or about.get(INPUT) or about.get(LAST_INPUT))


def beyond_inputs(
    tables: list[pd.DataFrame], clips: pd.DataFrame, lists: Sequence[str], corpora: Mapping[str, Any]
) -> list[pd.DataFrame]:
    """Tables of matches or segments in which no score of a conditioned sample exceeds its score beyond the input.

    Args:
        tables: the matches by content, which gain a row of CONTINUATION for each such sample; then any tables of segments.
        clips: clip table of the samples.
        lists: lists of the frames of the samples and of their corpus; none for a model that is given no frames.
        corpora: the name of that corpus -> its entry in the configuration.

    Returns:
        The tables with the column `given`, true where the input explains a pair. Without such samples they are unchanged.
    """
    if not lists or (clips := usable(clips[clips["provenance"].map(is_conditioned).astype(bool)])).empty:
        return tables
    ((name, corpus),), frames = corpora.items(), Frames.listed(list(lists), dict(corpora))
    corpus_clips = frames.sets[f"corpus-{name}"]
    caps, rows = {}, []
    pairs = stacked([table[["query", "reference", "score", "query_frame", "reference_frame"]] for table in tables])
    scale = scale_of(tables[0]["preset"])
    pairs = pairs[(scale.at_most(pairs["score"]) >= LEAST) & (pairs["query_frame"] >= 0)]
    pairs = pairs.sort_values("score", ascending=False, kind="stable")
    speeds = _speeds(tables[1:])
    held_out = HeldOutNames(corpus_clips, clips.loc[clips["target"] == "", "provenance"])
    matched = usable(corpus_clips.rows({*pairs["reference"], *clips["target"]}))
    known = {*matched["clip_id"], *usable(corpus_clips.rows(held_out.ids))["clip_id"]}
    sources = _as_the_model_saw_them(clips, matched, corpus)
    for clip in progress(clips.itertuples(), "inputs", len(clips), "clip"):
        others = pairs[(pairs["query"] == clip.clip_id) & (pairs["reference"] != clip.target)].drop_duplicates("reference")
        needed = {*others["reference"], *{clip.target} & known}
        real = {one: sources[one] for one in needed & sources.keys() if json.loads(clip.provenance).get("first_frame")}
        real |= frames.recordings(f"corpus-{name}", needed - real.keys())
        video, target = frames.recordings(clip.set, [clip.clip_id])[clip.clip_id], real.get(clip.target)
        ends = conditioned_samples(clip.provenance, video, target, corpus)
        sample = ends[0]
        target_id = clip.target
        if not target_id and (named := known.intersection(held_out.named_by_input(clip.provenance))):
            namesakes = frames.recordings(f"corpus-{name}", named)
            target_id = video_started_from(sample, namesakes)
            target = namesakes.get(target_id)
        caps[clip.clip_id, target_id] = own = min(end.of_own(target) for end in ends) if target else np.nan
        start = 0 if sample.is_backwards else max(0, sample.starts[0])
        rows.append({"query": clip.clip_id, "reference": target_id, "score": own, "query_frame": start})
        for one in others.itertuples():
            match = real[one.reference], one.query_frame, one.reference_frame, speeds.get((clip.clip_id, one.reference))
            caps[clip.clip_id, one.reference] = min(end.of_other(*match) for end in ends)
    if not scale.is_sscd:  # a correlation cannot cap a cosine of another scale, so it only decides between 0 and 1
        caps = {pair: np.heaviside(cap - BEYOND, 1.0) for pair, cap in caps.items()}
        rows = [row | {"score": caps[row["query"], row["reference"]]} for row in rows]
    capped = [_capped(table, caps) for table in tables]
    blank = dict.fromkeys(("natural", "preset", "view", "query_box", "reference_box"), "") | {"search": "pair", "given": False}
    own_rows = pd.DataFrame(rows).assign(metric=CONTINUATION, rank=1, reference_frame=-1, **blank)
    return [stacked([capped[0], own_rows]), *capped[1:]]


def video_started_from(sample: ConditionedSample, videos: Mapping[str, Recording]) -> str:
    """The id of the video that begins with the input of a sample; '' if none of these does."""
    likeness, clip_id = max((sample.likeness_to_start(video), clip_id) for clip_id, video in videos.items())
    return clip_id if likeness >= MIN_LIKENESS else ""


def _speeds(segments: Sequence[pd.DataFrame]) -> dict[tuple[str, str], float]:
    """Ids of a sample and a training video -> the speed of their longest segment."""
    rows = (row for table in segments for row in table.sort_values("frames", kind="stable").itertuples())
    return {(row.query, row.reference): row.speed for row in rows}


def _as_the_model_saw_them(samples: pd.DataFrame, real: pd.DataFrame, corpus: Mapping[str, Any]) -> dict[str, Recording]:
    """Some clips of a corpus in the aspect ratio of the samples, where its own frames show another part of the source."""
    size = next((about["size"] for about in map(json.loads, samples["provenance"]) if about.get("first_frame")), None)
    if size is None or has_aspect_of(size, corpus["size"]):
        return {}
    scale = min(1.0, READ_SIDE / min(size))
    return sources_at(real, list(real["clip_id"]), corpus, (round(scale * size[0]), round(scale * size[1])))


def _capped(table: pd.DataFrame, caps: Mapping[tuple[str, str], float]) -> pd.DataFrame:
    cap = np.array([caps.get(pair, 1.0) for pair in zip(table["query"], table["reference"])], float)
    table = table.assign(score=np.fmin(table["score"], cap).where(table["score"].notna()), given=cap < BEYOND)
    if "rank" not in table:
        return table.sort_values(["query", "score"], ascending=[True, False], kind="stable", ignore_index=True)
    table = table.sort_values(["metric", "query", "score"], ascending=[True, True, False], kind="stable", ignore_index=True)
    return table.assign(rank=table.groupby(["metric", "query"]).cumcount() + 1)


def given_pairs(matches: pd.DataFrame) -> dict[str, int]:
    """Sample -> the frame pairs at its start that are its input, from a table of beyond_inputs. Most samples have none."""
    own = matches[(matches["metric"] == CONTINUATION) & (matches["query_frame"] > 1)]
    return dict(zip(own["query"], own["query_frame"].astype(int) - 1))


def after_inputs(flows: ClipFeatures, given: Mapping[str, int]) -> ClipFeatures:
    """The flows of samples without their given_pairs."""
    return flows.cut((name, given.get(name, 0), end) for name, (*_, end) in flows.spans.items()) if given else flows


def counted_from_start(frames: pd.Series, samples: pd.Series, given: Mapping[str, int]) -> pd.Series:
    """Numbers of frame pairs of after_inputs as those of the whole samples; -1 stays."""
    return frames.where(frames < 0, frames + samples.map(given).fillna(0).astype(int)) if given else frames


def unverified_if_given(findings: pd.DataFrame, pairs: pd.DataFrame, clips: pd.DataFrame) -> pd.DataFrame:
    """Findings in which a conditioned sample verifies only by a pair of beyond_inputs that its input does not explain."""
    if "given" not in pairs:
        return findings
    conditioned = findings["query"].isin(clips.loc[clips["provenance"].map(is_conditioned).astype(bool), "clip_id"])
    best = pairs.groupby(["query", "reference"]).agg(score=("score", "max"), given=("given", "any"))
    own = best.reindex(pd.MultiIndex.from_frame(findings[["query", "reference"]])).set_axis(findings.index)
    score = findings["score"].where(~conditioned, np.fmin(findings["score"], own["score"].fillna(0)))
    return findings.assign(verified=findings["verified"] & (~conditioned | own["given"].eq(False)), score=score)


def with_own_capped(scores: pd.DataFrame, content: list[str]) -> pd.DataFrame:
    """A table of scores in which no content metric of these against a sample's own target exceeds its row of CONTINUATION."""
    cap = scores["clip_id"].map(scores[scores["metric"] == CONTINUATION].set_index("clip_id")["value"]).astype(float)
    above = scores["metric"].isin([name + OWN for name in content]) & (scores["value"] > cap)
    return scores.assign(
        value=scores["value"].mask(above, cap), verdict=scores["verdict"] & ~(above & (cap < scores["threshold"]))
    )

"""The controls of a corpus, shard by shard. Those of whole videos are made of short excerpts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial

import numpy as np
import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.clip_table import choose_negatives, clip_row, usable
from ..._base.identity import shard_of
from ..._base.seeding import random_stream
from ..._base.shards import load_shards
from ..._base.store import load_tables, stacked
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.information import frame_information
from ..._metrics.background import GRID
from ...errors import ClipError
from ..extract.clip_features import ClipFeatures, listed_features, same_provenance
from .control_plan import CONTROL_COLUMNS, PICTURE_INFORMATION, control_clips, plan_controls, plan_of
from .controls import REGION_CONTROLS
from .negatives import narrowed

MAX_IMAGES = 200
"""Most images of a corpus that controls are made of."""
ORIGIN = "origin"
"""Control of the excerpts themselves. They lie among the controls under the ids of their videos, with every frame described."""


def controls_of(
    frames: str, flows: str, corpus: dict, name: str, controls: Mapping, copied_parts: int, seed: int, part: tuple[int, int],
    whole: Mapping[str, int] | None,
) -> Iterator[tuple[dict, np.ndarray]]:  # fmt: skip
    """The controls of one shard, as control_clips yields them.

    Args:
        frames, flows: lists of the shards of the corpus, whose entry in the configuration and name follow.
        controls: section `controls` of the configuration.
        copied_parts: training clips of which regions are copied.
        part: number of the shard, and number of shards.
        whole: flow.grid and motion.k for a corpus of whole videos; nothing for windows.
    """
    shards = ClipShards.listed(frames)
    if whole:
        # Room for k frame pairs at double speed, and no more, because every frame of a control is embedded.
        length = min(corpus["frames"], max(8, 2 * whole["k"] + 2))
        return _of_excerpts(shards, flows, name, length, controls, whole["grid"], seed, part)
    clips = stacked(list(_with_magnitudes(shards, flows, controls)))
    plan = plan_of(clips, controls, controls["moving"], seed)
    if copied_parts:
        from .region_controls import plan_part_copies

        plan = pd.concat([plan, plan_part_copies(clips[clips["information"] >= PICTURE_INFORMATION], copied_parts, seed)])
    plan, stored, real = _of_shard(plan, part), Frames.listed([frames], {name: corpus}), f"corpus-{name}"
    stored.read(real, {*plan["picture"], *plan.loc[plan["control"].isin(REGION_CONTROLS), "origin"]})
    moving = listed_features(flows, "motion", set(plan["origin"]))
    return control_clips(plan, name, partial(stored.of, real), moving.of, corpus["frames"], seed)


def _candidates(shards: ClipShards, controls: Mapping, *columns: str) -> Iterator[pd.DataFrame]:
    """The ids and some columns of the clips that controls may be made of, in parts."""
    for clips in map(usable, shards.each("clip_id", "status", "source", *columns)):
        chosen = clips[clips["source"].isin(controls["sources"])] if controls.get("sources") else clips
        yield chosen[["clip_id", *columns]]


def _ids(shards: ClipShards, controls: Mapping, are_videos: bool) -> Iterator[str]:
    for clips in _candidates(shards, controls, "fps"):
        yield from clips.loc[(clips["fps"] > 0) == are_videos, "clip_id"].tolist()


def control_videos(shards: ClipShards, controls: Mapping, seed: int) -> list[str]:
    """The ids of the whole videos that controls may be made of, and whose flow they need."""
    count = max(controls["clips"], controls["twins"], controls.get("candidates", 0))
    return choose_negatives(_ids(shards, controls, are_videos=True), count, seed)


def _with_magnitudes(shards: ClipShards, flows: str, controls: Mapping) -> Iterator[pd.DataFrame]:
    """What the plan needs to know of each window, in parts."""
    row_tables = load_shards(flows)["pairs"]
    estimators: set[str] = set()
    for batch, clips in zip(shards.batches, _candidates(shards, controls, "split", "count", "fps", "information")):
        rows = load_tables([row_tables[number] for number in batch], ["clip_id", "magnitude", "computed_by"])
        estimators.update(rows["computed_by"].unique())
        yield clips.assign(magnitude=clips["clip_id"].map(rows.groupby("clip_id")["magnitude"].mean()))
    same_provenance(estimators, flows)


def _of_shard(clips: pd.DataFrame, part: tuple[int, int]) -> pd.DataFrame:
    return clips[np.array([shard_of(clip_id, part[1]) == part[0] for clip_id in clips["clip_id"]], bool)]


def _of_excerpts(
    shards: ClipShards, listed: str, name: str, frames: int, controls: Mapping, grid: int, seed: int, part: tuple[int, int]
) -> Iterator[tuple[dict, np.ndarray]]:
    """Controls of so many frames of whole videos, and then their origins."""
    most = max(controls["clips"], controls["twins"])
    drawn = control_videos(shards, controls, seed)
    images = choose_negatives(_ids(shards, controls, are_videos=False), MAX_IMAGES, seed)
    clips = shards.rows([*drawn, *images]).set_index("clip_id", drop=False)
    found = ((one, Recording.of_provenance(clips.at[one, "provenance"])) for one in (*drawn, *images))
    videos = {clip_id: video for clip_id, video in found if video}
    starts = {
        clip_id: int(random_stream("control excerpt", seed, clip_id).integers(max(1, video.frames - frames)))
        for clip_id, video in videos.items()
    }
    stored = listed_features(listed, "motion", set(videos))
    if len(drawn) > most:
        spans = pd.DataFrame(
            [(one, starts[one], frames) for one in drawn if one in videos], columns=["clip_id", "first", "count"]
        )
        magnitude = narrowed(stored, spans).table_of([*spans["clip_id"]]).groupby("clip_id")["magnitude"].mean()
        drawn = choose_negatives([*magnitude.index[magnitude >= controls["moving"]]] or drawn, most, seed)
    pictures, cuts = {}, []
    for clip_id in (one for one in (*drawn, *images) if one in videos):
        video, first = videos[clip_id], starts[clip_id]
        count = min(frames, video.frames)
        with suppress(ClipError, ValueError):  # its file is gone, or has no such frames any more
            # Half a frame later, for a copy does not fall on the frames that the search decodes either.
            cut = video.excerpt(first + 0.5 * (first + count < video.frames), count)
            pictures[clip_id] = np.stack([*cut.kept_frames(range(count), cut.fitted).values()])
            cuts.append((clip_id, first, len(pictures[clip_id])))
    excerpts = pd.DataFrame(cuts, columns=["clip_id", "first", "count"])
    flows = narrowed(stored, excerpts)
    magnitude = flows.table_of([*pictures]).groupby("clip_id")["magnitude"].mean()
    pool = clips.loc[[*pictures]].reset_index(drop=True)
    pool = pool.assign(count=excerpts["count"], information=[*map(frame_information, pictures.values())])
    plan, first = _of_shard(plan_controls(pool, magnitude, dict(controls), controls["moving"], seed), part), 0
    for row, clip in control_clips(plan, name, pictures.__getitem__, lambda one: flows.of(one) * (GRID / grid), frames, seed):
        first += len(clip)
        yield row, clip
    for one in _of_shard(pool, part).to_dict("records"):
        about = {key: one[key] for key in ("clip_id", "set", "source", "count", "fps", "information")}
        made_of = dict.fromkeys(CONTROL_COLUMNS, "") | {"control": ORIGIN}
        yield clip_row({}, split="control", first=first, **about, **made_of), pictures[one["clip_id"]]
        first += one["count"]


def apart(controls: ClipFeatures) -> tuple[ClipFeatures, ClipFeatures]:
    """Features of the origins among the controls, and those of the controls proper."""
    ids, origin = controls.clips["clip_id"], controls.clips["control"] == ORIGIN
    return controls.only(list(ids[origin])), controls.only(list(ids[~origin]))

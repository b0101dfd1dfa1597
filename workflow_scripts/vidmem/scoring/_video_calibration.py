"""Controls and calibration of a corpus of whole videos. Controls are made of excerpts, and looked up as samples are."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress

import numpy as np
import pandas as pd

from ..base.clip_table import REFERENCE_SPLITS, choose_negatives, clip_row, usable
from ..base.identity import shard_of
from ..base.information import frame_information
from ..base.seeding import random_stream
from ..corpus._recording import Recording
from ..errors import ClipError
from ..features.background import GRID
from ..features.clip_features import ClipFeatures, listed_clips, listed_features
from ..features.content import gsscd
from ..features.metrics import GSSCD, metric_of
from ..features.motion_comparison import MotionComparison
from ..search.content_search import exact_matches
from ..search.references import OpenReferences
from ._negatives import narrowed, negative_rows, scenes_of
from .calibration import (
    COLUMNS,
    Footage,
    References,
    _nearest_motion,
    background_level,
    known_answers,
    normalise,
    right_answers,
)
from .control_plan import CONTROL_COLUMNS, control_clips, plan_controls
from .validation import CLIPS

ORIGIN = "origin"
"""Control of the excerpts themselves. They lie among the controls under the ids of their videos, with every frame described."""


def control_length(frames: int, k: int) -> int:
    """Frames of a control: room for a window of k frame pairs at double speed, and at most those of a clip of the corpus.

    Every frame of a control is described, which would else cost as much as the keyframes of a small corpus.
    """
    return min(frames, max(8, 2 * k + 2))


def video_controls(
    listed: str, name: str, frames: int, controls: Mapping, grid: int, seed: int, part: tuple[int, int]
) -> Iterator[tuple[dict, np.ndarray]]:
    """The controls of one shard, as control_clips yields them, and their origins.

    Args:
        listed: list of the flows of the corpus `name`.
        frames: length of a control; see control_length.
        controls: section `controls` of the configuration.
        grid: flow.grid, the unit of the stored flows.
        part: number of the shard, and number of shards.
    """
    clips = usable(listed_clips(listed))
    clips = clips[clips["source"].isin(controls.get("sources") or clips["source"])].set_index("clip_id", drop=False)
    sizes = (clips["fps"] > 0, max(controls["clips"], controls["twins"])), (clips["fps"] == 0, CLIPS)
    pictures, cuts = {}, []
    for clip_id in (one for own, most in sizes for one in choose_negatives(list(clips.index[own]), most, seed)):
        if video := Recording.of_provenance(clips.at[clip_id, "provenance"]):
            count = min(frames, video.frames)
            first = int(random_stream("control excerpt", seed, clip_id).integers(max(1, video.frames - count)))
            with suppress(ClipError, ValueError):  # its file is gone, or has no such frames any more
                # Half a frame later, for a copy does not fall on the frames that the search decodes either.
                cut = video.excerpt(first + 0.5 * (first + count < video.frames), count)
                pictures[clip_id] = np.stack([video.fitted(picture) for _, picture, _ in cut.pictures(range(count))])
                cuts.append((clip_id, first, len(pictures[clip_id])))
    excerpts = pd.DataFrame(cuts, columns=["clip_id", "first", "count"])
    flows = narrowed(listed_features(listed, "motion", set(pictures)), excerpts)
    magnitude = flows.table_of([*pictures]).groupby("clip_id")["magnitude"].mean()
    pool = clips.loc[[*pictures]].reset_index(drop=True)
    pool = pool.assign(count=excerpts["count"], information=[*map(frame_information, pictures.values())])
    plan = plan_controls(pool, magnitude, dict(controls), controls["moving"], seed)
    plan = plan[np.array([shard_of(clip_id, part[1]) == part[0] for clip_id in plan["clip_id"]], bool)]
    first = 0
    for row, clip in control_clips(plan, name, pictures.__getitem__, lambda one: flows.of(one) * (GRID / grid), frames, seed):
        first += len(clip)
        yield row, clip
    for one in pool.to_dict("records"):
        if shard_of(one["clip_id"], part[1]) == part[0]:
            about = {key: one[key] for key in ("clip_id", "set", "source", "count", "fps", "information")}
            made_of = dict.fromkeys(CONTROL_COLUMNS, "") | {"control": ORIGIN}
            yield clip_row({}, split="control", first=first, **about, **made_of), pictures[one["clip_id"]]
            first += one["count"]


def apart(controls: ClipFeatures) -> tuple[ClipFeatures, ClipFeatures]:
    """Features of the origins among the controls, and those of the controls proper."""
    ids, origin = controls.clips["clip_id"], controls.clips["control"] == ORIGIN
    return controls.only(list(ids[origin])), controls.only(list(ids[~origin]))


def content_negatives(
    matches: pd.DataFrame, excerpts: pd.DataFrame, calibration: Mapping, findings: pd.DataFrame
) -> pd.DataFrame:
    """Raw scores of the negatives by GSSCD, from the table of search_excerpts: all that the content threshold needs."""
    rows = negative_rows(matches, excerpts, scenes_of(matches, excerpts, calibration["duplicate"], findings), findings)
    return rows.assign(metric=GSSCD, normalisation="raw")


def video_calibration(
    corpus: References, controls: Footage, found: tuple[pd.DataFrame, pd.DataFrame], excerpts: pd.DataFrame,
    calibration: Mapping, comparison: MotionComparison, block: int, findings: pd.DataFrame,
) -> pd.DataFrame:  # fmt: skip
    """The table of calibration_scores. Its further column `dense` has the GSSCD of all frames of a control and its origin.

    Args:
        controls: features of the controls, with their origins.
        found: content matches of the excerpts (see search_excerpts), and of the controls.
        findings: what verification found among the excerpts.
    """
    origins, made = apart(controls.descriptors)
    plan, background = usable(made.clips), list(excerpts.loc[excerpts["kind"] == "background", "clip_id"])
    known = corpus.features_of({*excerpts["clip_id"], *origins.spans})
    scenes, names = scenes_of(found[0], excerpts, calibration["duplicate"], findings), sorted(plan["clip_id"])
    # A control is found in every video that shows its scene as well as its own video does.
    close = found[1][found[1]["score"] >= calibration["duplicate"]].groupby("query")["reference"].agg(set)
    targets = {name: {name} for name in usable(known.descriptors.clips, REFERENCE_SPLITS)["clip_id"] if name in origins.spans}
    for control, picture in zip(plan["clip_id"], plan["picture"]):
        if picture in targets and picture in close.get(control, ()):
            targets[picture] |= close[control]
    among, top = OpenReferences(known.descriptors, background), calibration["top"]
    level = background_level(exact_matches(metric_of(GSSCD), made, names, among, top, block, ""), top)
    searched = {GSSCD: (*found, pd.concat([found[0].groupby("query")["level"].first().dropna(), level]), made.provenance)}
    asked = (narrowed(known.flows, excerpts), list(excerpts["clip_id"])), (controls.flows, names)
    for metric in comparison.metrics:
        real, copies = (_nearest_motion(metric, *own, corpus.flows, comparison) for own in asked)
        near = [_nearest_motion(metric, *own, OpenReferences(known.flows, background), comparison) for own in asked]
        level = pd.concat([background_level(table, top) for table in near])
        searched[metric.name] = real, copies, level, comparison.preset(metric, corpus.flows.provenance)
    source, tables = known.descriptors.clips.set_index("clip_id")["source"], []
    for name, (real, copies, level, preset) in searched.items():
        answers = known_answers(plan[plan["clip_id"].isin(copies["query"])], name, targets)
        positives = right_answers(copies, answers, targets).assign(kind="positive")
        pairs = zip(positives["clip_id"], positives["target"])
        positives["dense"] = [gsscd(made.of(one), origins.of(other)).score if name == GSSCD else np.nan for one, other in pairs]
        negatives = negative_rows(real, excerpts, scenes, findings if name == GSSCD else None)
        rows = pd.concat([negatives.assign(target=negatives["clip_id"]), positives], ignore_index=True)
        rows = rows.assign(source=rows["target"].map(source), cluster=rows["target"], metric=name, preset=preset)
        tables.append(normalise(rows, level, calibration["beta"]))
    return pd.concat(tables, ignore_index=True)[[*COLUMNS, "dense"]].astype({"value": float, "left_out": int, "dense": float})

"""Make one shard of the controls of a corpus. Every control names the clip it was made from."""

import numpy as np
import pandas as pd

from vidmem.base.clip_table import clip_table, usable
from vidmem.base.identity import shard_of
from vidmem.base.logs import progress, start_logging
from vidmem.base.store import ArrayWriter, save_table
from vidmem.corpus.clip_frames import Frames
from vidmem.features.clip_features import listed_clips, listed_features, mean_magnitudes
from vidmem.scoring._video_calibration import control_length, video_controls
from vidmem.scoring.control_plan import CONTROL_COLUMNS, PICTURE_INFORMATION, control_clips, plan_controls
from vidmem.scoring.region_controls import REGION_CONTROLS, plan_part_copies


def window_controls(inputs, corpus: dict, name: str, controls: dict, parts: int, seed: int, shard: int, shards: int):
    clips = usable(listed_clips(inputs.motion, ["clip_id", "source", "split", "status", "count", "fps", "information"]))
    clips = clips[clips["source"].isin(controls.get("sources") or clips["source"])]
    plan = plan_controls(clips, mean_magnitudes(inputs.motion), controls, controls["moving"], seed)
    if parts:
        plan = pd.concat([plan, plan_part_copies(clips[clips["information"] >= PICTURE_INFORMATION], parts, seed)])
    plan = plan[np.array([shard_of(clip_id, shards) == shard for clip_id in plan["clip_id"]], dtype=bool)]
    flows = listed_features(inputs.motion, "motion", set(plan["origin"]))
    frames = Frames.listed([inputs.frames], {name: corpus})
    frames.read(f"corpus-{name}", {*plan["picture"], *plan.loc[plan["control"].isin(REGION_CONTROLS), "origin"]})
    return control_clips(plan, name, lambda picture: frames.of(f"corpus-{name}", picture), flows.of, corpus["frames"], seed)


def make_controls(inputs, corpus, name, controls, parts: int, seed: int, shard: int, shards: int, output, whole=None) -> None:
    """`parts` training clips have parts copied. `whole` has flow.grid and motion.k for a corpus of whole videos."""
    if whole:
        frames = control_length(corpus["frames"], whole["k"])
        made = video_controls(inputs.motion, name, frames, controls, whole["grid"], seed, (shard, shards))
    else:
        made = window_controls(inputs, corpus, name, controls, parts, seed, shard, shards)
    rows = []
    with ArrayWriter(output.frames, (*corpus["size"], 3), "uint8") as writer:
        for row, clip in progress(made, "controls", unit="clip"):
            writer.append(clip)
            rows.append(row)
    save_table(output.clips, clip_table(rows, CONTROL_COLUMNS))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, wildcards = snakemake.params, snakemake.wildcards
    about = params.corpus, wildcards.corpus, params.controls, params.parts, params.seed, int(wildcards.shard), params.shards
    make_controls(snakemake.input, *about, snakemake.output, params.whole)

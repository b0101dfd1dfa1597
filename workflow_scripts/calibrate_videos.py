"""Score the negatives and the controls of a corpus of whole videos, and write the thresholds that they support."""

from typing import Any

import cv2

from vidmem.base.devices import device_of_job
from vidmem.base.logs import start_logging
from vidmem.base.store import load_table, load_tables, save_json, save_table
from vidmem.corpus.clip_frames import Frames
from vidmem.features.clip_features import listed_features
from vidmem.features.motion_comparison import MotionComparison
from vidmem.scoring._video_calibration import apart, video_calibration
from vidmem.scoring.calibration import Footage, References, choose_thresholds
from vidmem.scoring.control_plan import STAGED
from vidmem.search._indexing import Describer
from vidmem.search._videos import VideoSearch, samples_of
from vidmem.search.references import ReferenceShards


def calibrate_videos(inputs: Any, params: Any, describe: Describer, output: Any) -> None:
    kinds = ("content", "motion")
    corpus = References(*(ReferenceShards.listed(inputs[f"corpus_{kind}"], kind) for kind in kinds))  # type: ignore[arg-type]
    controls = Footage(*(listed_features(inputs[f"controls_{kind}"], kind) for kind in kinds))
    made = apart(controls.descriptors)[1]
    copies = made.only(list(made.clips.loc[~made.clips["control"].isin(STAGED), "clip_id"]))
    samples = samples_of(copies, Frames.listed([inputs.controls_frames]), params.corpus, describe)
    found = load_tables(inputs.negatives), VideoSearch(corpus.descriptors, describe, params.search)(samples)[0]
    how = params.calibration, MotionComparison.of(params.motion, inputs.background), params.search["block"]
    table = video_calibration(corpus, controls, found, load_table(inputs.excerpts), *how, load_tables(inputs.findings))
    save_table(output.scores, table)
    save_json(output.thresholds, choose_thresholds(table, params.calibration["false_positive_rate"]))


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(1)
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    describe = Describer(snakemake.params.preset, snakemake.input.weights, snakemake.threads, device)
    calibrate_videos(snakemake.input, snakemake.params, describe, snakemake.output)

"""Find where the best match of each clip shows a part of a training clip, and for how long: for a part of a set."""

from pathlib import Path

import pandas as pd

from vidmem._audit.calibrate.thresholds import thresholds_of
from vidmem._audit.extract.descriptors import Describe, describer, preset_named
from vidmem._audit.search.sharpen import SPAN, sharpened_match
from vidmem._base.logs import progress, start_logging
from vidmem._base.machine.devices import device_of_job
from vidmem._base.machine.threads import in_order
from vidmem._base.store import load_table, save_table
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._inputs.video.regions import box_of

ADDED = {"query_box": str, "reference_box": str, "inliers": int, "aligned": bool, **dict.fromkeys(SPAN, int)}


def sharpen_regions(
    matches: pd.DataFrame, names: tuple[str, str], frames: Frames, threshold: float, describe: Describe, threads: int = 1
):
    """The best match of each clip, with exact boxes. `names` are those of the set and of the set of its corpus."""
    best = matches[(matches["rank"] == 1) & (matches["reference"] != "")].reset_index(drop=True)
    pairs = [tuple(zip(names, pair, strict=True)) for pair in zip(best["query"], best["reference"], strict=True)]
    read = zip(best.itertuples(), frames.pairs(pairs, threads=threads), strict=True)

    def sharpened(match: tuple) -> dict:
        row, clips = match
        places = (row.query_frame, row.reference_frame), (box_of(row.query_box), box_of(row.reference_box))
        return sharpened_match(*clips, *places, row.score, threshold, describe)

    rows = list(progress(in_order(sharpened, read, threads), "regions", len(best), "pair"))
    added = pd.DataFrame(rows, columns=list(ADDED)).astype(ADDED)
    return pd.concat([best.drop(columns="reference_box").rename(columns={"query_box": "grid_box"}), added], axis=1)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, params = snakemake.input, snakemake.params
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    describe = describer(preset_named(params.preset), inputs.weights, snakemake.threads, device)
    threshold = thresholds_of(inputs.thresholds, params.corpus, [params.metric])[params.metric]
    names = snakemake.wildcards.set, f"corpus-{params.corpus}"
    frames = Frames.listed(inputs.frames, params.corpora)
    threads = 1 if device == "cpu" else snakemake.threads  # on a CPU, the network fills the cores
    table = sharpen_regions(load_table(inputs.matches), names, frames, threshold, describe, threads)
    save_table(Path(snakemake.output[0]), table)

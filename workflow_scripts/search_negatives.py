"""Look up a part of the excerpts of a corpus by content, and verify them, as is done with samples."""

from typing import Any

import cv2

from vidmem.analysis._grades import HELD_OUT, LEFT_OUT
from vidmem.analysis._verification import verify_videos
from vidmem.base.devices import device_of_job
from vidmem.base.logs import start_logging
from vidmem.base.store import load_table, save_table
from vidmem.scoring._negatives import excerpt_samples, search_excerpts
from vidmem.search._indexing import Describer
from vidmem.search._videos import VideoSearch
from vidmem.search.references import ReferenceShards


def search_negatives(inputs: Any, params: Any, part: int, describe: Describer, output: Any) -> None:
    excerpts = load_table(inputs.excerpts)
    background = list(excerpts.loc[excerpts["kind"] == "background", "clip_id"])
    search = VideoSearch(ReferenceShards.listed(inputs.references, "content"), describe, params.search)
    samples = excerpt_samples(excerpts.iloc[part :: params.parts], search)
    matches = search_excerpts(samples, background, search, params.calibration)
    held_out = matches["query"].isin(excerpts.loc[excerpts["kind"] != "leave-one-out", "clip_id"])
    roles = {name: LEFT_OUT if kind == LEFT_OUT else HELD_OUT for name, kind in zip(excerpts["clip_id"], excerpts["kind"])}
    save_table(output.findings, verify_videos(samples, matches, search, roles))
    save_table(output.negatives, matches)
    save_table(output.held_out, matches[held_out & (matches["rank"] <= params.search["top_k"])].drop(columns="level"))


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(1)
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    describe = Describer(snakemake.params.preset, snakemake.input.weights, snakemake.threads, device)
    search_negatives(snakemake.input, snakemake.params, int(snakemake.wildcards.part), describe, snakemake.output)

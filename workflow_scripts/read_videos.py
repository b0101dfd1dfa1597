"""Read one shard of a corpus of whole videos: a row for every listed item, and the descriptors of its keyframes."""

from pathlib import Path
from typing import Any

import cv2

from vidmem.base._other_runs import take_from_other_run
from vidmem.base.devices import device_of_job
from vidmem.base.logs import progress, start_logging
from vidmem.corpus.kept_listing import KeptListing
from vidmem.corpus.reading import read_clips, wanted_of
from vidmem.search._indexing import Describer, described_by, indexed_rows, save_indexed


def read_videos(params: Any, name: str, work: list, describe: Describer, output: Any) -> None:
    rows = (row for row, _ in read_clips(params.corpus, name, work))
    read = ((row, item, wanted_of(params.corpus, source)) for row, (source, item) in zip(rows, work, strict=True))
    found = progress(indexed_rows(read, describe, False, params.longest_s), f"read {name}", len(work), "video")
    save_indexed(found, describe.computed_by, output.clips, output.descriptors, output.rows)


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(1)  # its pictures are small, and its threads would spin while the network needs the cores
    params, wildcards, weights = snakemake.params, snakemake.wildcards, snakemake.input.weights
    if not take_from_other_run(snakemake.output, snakemake.output.rows, described_by(params.preset, weights)):
        lists = Path(snakemake.output.clips).parents[2] / "lists" / wildcards.corpus
        listing = KeptListing(lists, params.corpus["sources"], params.shards)
        device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
        describe = Describer(params.preset, weights, snakemake.threads, device)
        read_videos(params, wildcards.corpus, listing.items(int(wildcards.shard)), describe, snakemake.output)

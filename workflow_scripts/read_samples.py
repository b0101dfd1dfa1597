"""Read whole samples that were generated elsewhere: a row for every listed file, and the descriptors of its keyframes."""

from pathlib import Path
from typing import Any

import cv2
import pandas as pd

from vidmem.base.clip_table import GUIDANCE_COLUMNS
from vidmem.base.devices import device_of_job
from vidmem.base.identity import shard_of
from vidmem.base.logs import LOGGER, progress, start_logging
from vidmem.base.store import save_table
from vidmem.corpus._samples import _wanted, list_made, read_made, stray_files, with_targets
from vidmem.features.clip_features import listed_clips
from vidmem.search._indexing import Describer, indexed_rows, save_indexed


def read_samples(corpus: str, name: str, params: Any, shard: int, describe: Describer, output: Any) -> None:
    made = with_targets(list_made(name, params.model), listed_clips(corpus).set_index("clip_id"), Path(corpus).parent)
    if stray := stray_files(name, params.model):
        LOGGER.warning("%d files are no clips. They are left out and not counted: %s", len(stray), ", ".join(stray[:100]))
    work = [one for one in made if shard_of(one[0].prompt_id, params.shards) == shard]
    rows = zip(read_made(name, params.model, work), work, strict=True)
    read = ((row, one.item, _wanted(params.model)) for (row, _), (one, *_) in rows)
    found = progress(indexed_rows(read, describe, True, params.longest_s), f"read {name}", len(work), "sample")
    save_indexed(found, describe.computed_by, output.clips, output.descriptors, output.rows)
    save_table(output.guidance, pd.DataFrame(columns=GUIDANCE_COLUMNS).astype({"value": "float32"}))


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(1)
    inputs, params, wildcards = snakemake.input, snakemake.params, snakemake.wildcards
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    describe = Describer(params.preset, inputs.weights, snakemake.threads, device)
    read_samples(inputs.corpus, wildcards.model, params, int(wildcards.shard), describe, snakemake.output)

"""What happens in the process of a job: its script runs under a meter, with the few changes that a rehearsal needs."""

from __future__ import annotations

import json
import math
import os
import re
import shutil
from pathlib import Path
from typing import Any

from vidmem._audit.extract import clip_features
from vidmem._audit.pipeline import files, resumed_shard
from vidmem._base.identity import hash_text
from vidmem._base.store import load_table
from vidmem._workflow.sizing.sharding import BLOCK_DESCRIPTORS

from .features import SyntheticExtraction, write_thin_shard
from .meter import Meter
from .runs import CORPUS, RESULTS, Run

SCAN_LINE = re.compile(r"scan (\w+): (\d+) query rows x (\d+) reference rows in \d+ shards, ([\d.]+) CPU s")
SAMPLE_RULES = ("generate_clips", "probe_guidance", "describe_frames", "flow_videos")
"""Their jobs for a model never see the corpus, so runs with the same prompts share their outputs."""


def is_synthetic(rule: str, subject: str) -> bool:
    """Whether a job extracts the features of a corpus. Its time then says nothing about real videos."""
    return rule == "read_videos" or (rule == "flow_videos" and subject.startswith("corpus-"))


def run_job(source: str, names: dict[str, Any]) -> None:
    """Run the source of a script with the names of Snakemake's preamble, and leave a record in the folder `measured`."""
    job = names["snakemake"]
    run = Run.load(Path())
    wildcards = {name: value for name, value in job.wildcards.items() if name != "run"}
    record = Path("measured", ".".join([job.rule, *wildcards.values(), "json"]))
    record.parent.mkdir(exist_ok=True)
    shared = _shared_folder(job, record.stem)
    if shared and (shared / record.name).exists():
        for path in (*job.output, record):
            shutil.copyfile(shared / Path(path).name, path)
        return
    if is_synthetic(job.rule, wildcards.get("set", "")):
        os.environ["VIDMEM_CACHE"] = str(Path("../cache").resolve())  # for the many uploads of one clip
        extraction = SyntheticExtraction(f"corpus-{CORPUS}", wildcards["shard"], run.is_thin)
        if run.is_thin:
            write_thin_shard(job, extraction)
            return
        files.extract = resumed_shard.extract = extraction  # type: ignore[assignment]
    _scale_limits(job, run)
    Path(job.output[0]).with_suffix(".kept.parquet").unlink(missing_ok=True)  # a repeated scan_motion would only copy it
    with Meter() as meter:
        exec(source, names)
    log = "".join(Path(path).read_text() for path in job.log if Path(path).exists())
    scans = [(kind, *map(float, numbers)) for kind, *numbers in SCAN_LINE.findall(log)]
    about = {
        "rule": job.rule,
        "wildcards": wildcards,
        "output": job.output[0],
        "scans": scans,
        "tables_mb": _tables_mb(meter.opened),
    }
    record.write_text(json.dumps(about | meter.results))
    if shared:
        shared.mkdir(parents=True, exist_ok=True)
        for path in (*job.output, record):
            shutil.copy(path, shared)


def _shared_folder(job: Any, name: str) -> Path | None:
    model = job.wildcards.get("model") or job.wildcards.get("set", "").removeprefix("generated-")
    if job.rule not in SAMPLE_RULES or model not in job.config["models"]:
        return None
    prompts = load_table(RESULTS / f"work/prompts/{model}.parquet")
    return Path("../shared", f"{name}.{hash_text(prompts.to_csv(), *job.params)[:12]}")


def _scale_limits(job: Any, run: Run) -> None:
    """Make a small corpus take the paths of WebVid."""
    clip_features.MAX_MAPPED_BYTES = 0
    if run.is_thin and job.params.get("blocks"):
        # The run's two blocks are the first of so many. `params` is only a copy of this store.
        job._params_store[list(job.params.keys()).index("blocks")] = run.clips // run.block_clips
        assert job.params.blocks == run.clips // run.block_clips
    elif job.wildcards.get("tile") and not run.is_thin:
        from vidmem._audit.pipeline.curation import caption_tiles, links

        # These buffers shrink with the block, so that the memory of a real tile follows in proportion.
        for module, name in ((links, "HELD_KEYFRAMES"), (links, "STREAMED_SEGMENTS"), (caption_tiles, "VECTORIZED_LETTERS")):
            setattr(module, name, math.ceil(getattr(module, name) * run.block_clips / BLOCK_DESCRIPTORS))


def _tables_mb(opened: set[str]) -> float:
    """The memory of all tables about queries that a job has read or written."""
    tables = [
        path for path in opened if path.endswith(".parquet") and not re.search("/(work/data/corpus-|curation/|prompts/)", path)
    ]
    return sum(load_table(path).memory_usage(deep=True).sum() for path in tables if Path(path).exists()) / 1e6

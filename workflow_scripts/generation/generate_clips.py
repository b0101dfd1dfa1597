"""Generate one shard of a model's clips and record the guidance of every step."""

import json
import os
from pathlib import Path

from vidmem._base.machine.devices import torch_device
from vidmem._workflow.estimate.fitted_models import claim_for_models


def generate_clips(inputs, params, models: dict, corpora: dict, model: str, shard: int, device, threads: int, output) -> None:
    import torch

    from vidmem._base.hashes import hash_frames
    from vidmem._base.identity import hash_text
    from vidmem._base.step_times import times_file
    from vidmem._base.store import load_table
    from vidmem._inputs.datasets.clip_frames import Frames
    from vidmem._models.generation.adapter import adapter_of
    from vidmem._models.generation.shard import (
        ClipSet,
        ClipSetFiles,
        first_frames,
        generate_clip_set,
        prompts_of_shard,
        requests_of,
    )
    from vidmem._models.saved_files import with_commits

    torch.set_num_threads(threads)
    spec, seed, model_file, given = params.spec, params.seed, Path(inputs.model).read_text(encoding="utf-8"), {}
    table = prompts_of_shard(load_table(inputs.prompts), shard, params.shards)
    if inputs.corpus:
        corpus, entry = Frames.listed(list(inputs.corpus), corpora), corpora[models[model]["corpus"]]
        table, given = first_frames(table, corpus, spec.get("given_frames", 0), spec["size"], entry)
    requests = requests_of(table, spec["samples"], given)
    adapter = adapter_of(with_commits(spec, inputs.model), models[model], seed, torch_device(device), params.attention)
    digests = {"first_frames": {name: hash_frames(frame) for name, frame in given.items()}} if given else {}
    recipe = json.dumps([params.recipe, {**spec, **digests}, params.attention, seed, model_file], sort_keys=True)
    provenance = {**spec, "model_files": hash_text(model_file)[:16], "device": device.kind, "gpu": device.gpu, "run_seed": seed}
    about = ClipSet(f"generated-{model}", model, spec["size"], spec["fps"], seed, provenance)
    files = ClipSetFiles(Path(output.frames), Path(output.clips), Path(output.guidance))
    generate_clip_set(files, adapter, requests, recipe, table, about, times_file(files.guidance))


if "snakemake" in globals():
    from vidmem._base.logs import start_logging

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    claimed = claim_for_models(snakemake, snakemake.wildcards.model, only_generates=True)
    generate_clips(
        snakemake.input,
        snakemake.params,
        # These are no parameters of the rule. Samples do not depend on the batch size, so a change of it must not start the
        # generation again. The clip tables show whether the footage of a corpus changed.
        snakemake.config["models"],
        snakemake.config["corpora"],
        snakemake.wildcards.model,
        int(snakemake.wildcards.shard),
        claimed,
        snakemake.threads,
        snakemake.output,
    )

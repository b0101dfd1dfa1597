"""Record the guidance of the first denoising steps for one shard of planted and negative prompts. No clip is generated."""

import os
from pathlib import Path

from vidmem._base.machine.devices import torch_device
from vidmem._workflow.estimate.fitted_models import claim_for_models


def probe_guidance(
    inputs, params, machine: dict, shard: int, device: str, threads: int, destination: Path, corpora: dict | None = None
) -> None:
    import pandas as pd
    import torch

    from vidmem._base.logs import LOGGER
    from vidmem._base.store import load_table
    from vidmem._inputs.datasets.clip_frames import Frames
    from vidmem._models.generation.adapter import adapter_of
    from vidmem._models.generation.detector_records import need_attention, of_first_step
    from vidmem._models.generation.probes import probe_rows
    from vidmem._models.generation.shard import first_frames, prompts_of_shard, requests_of, save_guidance
    from vidmem._models.saved_files import with_commits

    torch.set_num_threads(threads)
    table = pd.concat([load_table(path) for path in (inputs.prompts, inputs.negatives)], ignore_index=True)
    table, spec, given = prompts_of_shard(table, shard, params.shards), params.spec, {}
    if spec.get("first_frame") and corpora:
        corpus, entry = Frames.listed(list(inputs.corpus), corpora), corpora[machine["corpus"]]
        table, given = first_frames(table[table["status"] == "ok"], corpus, spec.get("given_frames", 0), spec["size"], entry)
        for row in table[table["status"] != "ok"].itertuples():
            LOGGER.warning("no guidance of %s: %s", row.prompt_id, row.reason)
    requests = requests_of(table, params.draws, given)
    reads_attention = need_attention(of_first_step(params.baselines))
    adapter = adapter_of(with_commits(spec, inputs.model), machine, params.seed, device, reads_attention)
    rows = probe_rows(adapter, requests, spec["guidance"], params.baselines, params.extra_pass)
    save_guidance(destination, rows)


if "snakemake" in globals():
    from vidmem._base.logs import start_logging

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    claimed = claim_for_models(snakemake, snakemake.wildcards.model)
    probe_guidance(
        snakemake.input,
        snakemake.params,
        snakemake.config["models"][snakemake.wildcards.model],
        int(snakemake.wildcards.shard),
        torch_device(claimed),
        snakemake.threads,
        Path(snakemake.output[0]),
        snakemake.config["corpora"],
    )

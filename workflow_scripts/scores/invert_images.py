"""Invert one shard of a model's targets: find noise that reproduces each target, and its distance from the prior."""

import os
from pathlib import Path

from vidmem._workflow.estimate.fitted_models import claim_for_models


def invert_images(
    inputs, params, corpora: dict, slots: int, name: str, shard: int, device, threads: int, output, offload: str = "none"
) -> None:
    import pandas as pd
    import torch

    from vidmem._base.store import save_table
    from vidmem._inputs.datasets.clip_frames import Frames
    from vidmem._invmm.method.inputs import load_describer, load_judge, load_model, load_targets
    from vidmem._invmm.method.noise_files import save_noise
    from vidmem._invmm.method.outcome import inversion_rows
    from vidmem._invmm.method.plans import configured_plan
    from vidmem._invmm.method.repeats import invert_with_seeds, noise_arrays
    from vidmem._models.saved_files import with_commits
    from vidmem._upgrade.inversions import checkpoint_recipe

    torch.set_num_threads(threads)
    inversion, seed = params.inversion, params.seed
    model = load_model(with_commits(inversion, inputs.model) | {"offload": offload}, device)
    frames = Frames.listed([inputs.corpus], corpora)
    chosen, targets = load_targets(frames, inversion, seed, shard, params.shards)
    describe = load_describer(inputs.weights, inversion["descriptor"], threads)
    plan = configured_plan(inversion, replays=inversion["replays"])
    identity = Path(inputs.model).read_text(encoding="utf-8") + inversion["descriptor"] + str(checkpoint_recipe(params.recipe))
    checkpoints = {seed + number: Path(f"{output.scores}.{number}.checkpoint") for number in range(inversion["seeds"])}
    judge = load_judge(frames, model, inversion, seed, describe, inputs.weights)
    found = invert_with_seeds(model, plan, describe, targets, checkpoints, slots, identity, name, judge)
    save_noise(output.noise, noise_arrays(found))
    tables = [inversion_rows(results, chosen, name, plan.mode, own) for own, results in found.items()]
    save_table(output.scores, pd.concat(tables, ignore_index=True))
    for checkpoint in checkpoints.values():
        checkpoint.unlink(missing_ok=True)


if "snakemake" in globals():
    from vidmem._base.logs import start_logging

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    claimed = claim_for_models(snakemake, snakemake.wildcards.inversion)
    invert_images(
        snakemake.input,
        snakemake.params,
        # The corpora are no parameter of the rule, because the clip tables show whether their footage changed.
        snakemake.config["corpora"],
        # The number of slots is no parameter, because scores do not depend on how many images are inverted at once.
        snakemake.config["inversions"][snakemake.wildcards.inversion]["slots"],
        snakemake.wildcards.inversion,
        int(snakemake.wildcards.shard),
        claimed,
        snakemake.threads,
        snakemake.output,
        snakemake.config["inversions"][snakemake.wildcards.inversion].get("offload", "none"),  # it changes no result
    )

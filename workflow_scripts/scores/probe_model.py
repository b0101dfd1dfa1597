"""Make the baselines of the inversions: membership scores of the inverted images, plain samples, and their sampler."""

import os

from vidmem._workflow.estimate.fitted_models import claim_for_models


def probe_model(inputs, params, corpora: dict, name: str, device, threads: int, output, offload: str = "none") -> None:
    import numpy as np
    import pandas as pd
    import torch

    from vidmem._base.statistics import IntervalRule
    from vidmem._base.store import save_table
    from vidmem._inputs.datasets.clip_frames import Frames
    from vidmem._invmm.method.chance import COLUMNS, COMPARED, chance_rows, middle_frames, plain_sample_count
    from vidmem._invmm.method.inputs import load_describer, load_judge, load_model, load_targets, plain_samples
    from vidmem._invmm.method.membership import guidance_magnitude, membership_scores
    from vidmem._invmm.method.ordinary import OrdinarySamples
    from vidmem._invmm.method.plans import configured_plan
    from vidmem._invmm.method.stand_in import check_sampler
    from vidmem._models.generation.limits import needs_caption
    from vidmem._models.loading import frozen
    from vidmem._models.saved_files import with_commits

    torch.set_num_threads(threads)
    inversion, seed = params.inversion, params.seed
    model = load_model(with_commits(inversion, inputs.model) | {"offload": offload}, device)
    plan = configured_plan(inversion)
    compared = inversion | {"splits": ["member", "heldout", "image"], "images_each": COMPARED, "groups": {}}
    frames = Frames.listed([inputs.corpus], corpora)
    (chosen, targets), (clips, every) = (load_targets(frames, spec, seed) for spec in (inversion, compared))
    trained = clips[clips["split"] != "heldout"].sort_values("copies", ascending=False)
    captions, given = list(trained["caption"]) or [""], {one.image_id: one.frames[: model.given_frames] for one in every}
    describe = load_describer(inputs.weights, inversion["descriptor"], threads)
    with frozen(model.pipeline):
        evidence = membership_scores(model, targets, seed, plan.mode)
        if plan.mode == "caption" and not needs_caption(model.pipeline):
            evidence["magnitude"] = np.array([guidance_magnitude(model, target, seed) for target in targets])
        count, first_frames = plain_sample_count(len(targets[0].frames)), [given[one] for one in trained["clip_id"]]
        samples = plain_samples(model, plan, captions, count, seed, first_frames)
        judge = load_judge(frames, model, inversion, seed, describe, inputs.weights)
        ordinary = OrdinarySamples(model, plan, describe, judge, seed)
        evidence |= pd.DataFrame(map(ordinary.counts, targets)).to_dict("list")
        prompt, beginning = targets[0].caption if plan.mode == "caption" else "", targets[0].frames[: model.given_frames]
        sampler = check_sampler(model, plan, describe, prompt, beginning, seed)
    pictures = (middle_frames(samples), middle_frames([target.frames for target in every]))
    found, known = (describe(middle).astype(np.float32) for middle in pictures)
    splits, rule = clips["split"].to_numpy(), plan.acceptance
    rows = chance_rows(name, found, known, splits, rule.samples, rule.threshold, IntervalRule(**params.interval))
    about = (
        chosen.filter(["clip_id", "copies", "split", "group"]).rename(columns={"clip_id": "image_id"}).reset_index(drop=True)
    )
    about = about.assign(own_sampler=sampler.own, sampler=sampler.used, sampler_is_alike=sampler.is_alike is not False)
    save_table(output.evidence, about.assign(model=name, **evidence))
    save_table(output.chance, pd.DataFrame(rows, columns=COLUMNS))


if "snakemake" in globals():
    from vidmem._base.logs import start_logging

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    claimed = claim_for_models(snakemake, snakemake.wildcards.inversion)
    # The corpora are no parameter of the rule, because the clip tables show whether their footage changed.
    probe_model(
        snakemake.input,
        snakemake.params,
        snakemake.config["corpora"],
        snakemake.wildcards.inversion,
        claimed,
        snakemake.threads,
        snakemake.output,
        snakemake.config["inversions"][snakemake.wildcards.inversion].get("offload", "none"),  # it changes no result
    )

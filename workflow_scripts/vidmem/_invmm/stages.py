"""The stages of an inversion in the workflow; see _run/opened.py.

They import torch inside their functions, because a job must first claim its `device`.
The corpora, `slots` and `offload` come from the configuration, because they are no parameters of the rules.
The clip tables show whether the footage changed, and the two others change no score.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

from .._base.machine.devices import Device
from .._base.statistics import IntervalRule
from .._base.store import save_table
from .._inputs.datasets.clip_frames import Frames
from .._models.saved_files import with_commits
from .._run import paths
from .._run.opened import OpenRun
from .._upgrade.inversions import checkpoint_recipe

if TYPE_CHECKING:
    from .method.adapters import InvertibleModel


def invert_images(run: OpenRun, name: str, shard: int, device: Device) -> None:
    """Invert one shard of the targets: find noise that reproduces each target, and its distance from the prior."""
    from .method.inputs import load_describer, load_judge, load_targets
    from .method.noise_files import save_noise
    from .method.outcome import inversion_rows
    from .method.plans import configured_plan
    from .method.repeats import invert_with_seeds, noise_arrays

    inversion = run.parameters["inversion"]
    seed = run.parameters["seed"]
    model = _model_of(run, name, device)
    frames = _frames_of(run, name)
    chosen, targets = load_targets(frames, inversion, seed, shard, run.parameters["shards"])
    describe = load_describer(str(run.weights), inversion["descriptor"], run.threads)
    plan = configured_plan(inversion, replays=inversion["replays"])
    judge = load_judge(frames, model, inversion, seed, describe, str(run.weights))

    model_files = run.path(paths.MODEL_RECORD, model=name).read_text(encoding="utf-8")
    identity = model_files + inversion["descriptor"] + str(checkpoint_recipe(run.parameters["recipe"]))
    scores = run.path(paths.INVERSION_SCORES, inversion=name, shard=shard)
    checkpoints = {seed + number: Path(f"{scores}.{number}.checkpoint") for number in range(inversion["seeds"])}
    slots = run.config["inversions"][name]["slots"]
    by_seed = invert_with_seeds(model, plan, describe, targets, checkpoints, slots, identity, name, judge)

    save_noise(run.path(paths.INVERTED_NOISE, inversion=name, shard=shard), noise_arrays(by_seed))
    tables = [inversion_rows(results, chosen, name, plan.mode, used_seed) for used_seed, results in by_seed.items()]
    save_table(scores, pd.concat(tables, ignore_index=True))
    for checkpoint in checkpoints.values():
        checkpoint.unlink(missing_ok=True)


def probe_model(run: OpenRun, name: str, device: Device) -> None:
    """Make the baselines of an inversion: membership scores of its targets, plain samples, and a check of their sampler."""
    from .._models.generation.limits import needs_caption
    from .._models.loading import frozen
    from .method.chance import COLUMNS, COMPARED, chance_rows, middle_frames, plain_sample_count
    from .method.inputs import load_describer, load_judge, load_targets, plain_samples
    from .method.membership import guidance_magnitude, membership_scores
    from .method.ordinary import OrdinarySamples
    from .method.plans import configured_plan
    from .method.stand_in import check_sampler

    inversion = run.parameters["inversion"]
    seed = run.parameters["seed"]
    model = _model_of(run, name, device)
    plan = configured_plan(inversion)
    frames = _frames_of(run, name)
    chosen, targets = load_targets(frames, inversion, seed)
    all_splits = inversion | {"splits": ["member", "heldout", "image"], "images_each": COMPARED, "groups": {}}
    clips, compared = load_targets(frames, all_splits, seed)
    trained = clips[clips["split"] != "heldout"].sort_values("copies", ascending=False)
    captions = list(trained["caption"]) or [""]
    given = {target.image_id: target.frames[: model.given_frames] for target in compared}
    describe = load_describer(str(run.weights), inversion["descriptor"], run.threads)

    with frozen(model.pipeline):
        evidence = membership_scores(model, targets, seed, plan.mode)
        if plan.mode == "caption" and not needs_caption(model.pipeline):
            evidence["magnitude"] = np.array([guidance_magnitude(model, target, seed) for target in targets])
        count = plain_sample_count(len(targets[0].frames))
        samples = plain_samples(model, plan, captions, count, seed, [given[clip_id] for clip_id in trained["clip_id"]])
        judge = load_judge(frames, model, inversion, seed, describe, str(run.weights))
        ordinary = OrdinarySamples(model, plan, describe, judge, seed)
        evidence |= pd.DataFrame(map(ordinary.counts, targets)).to_dict("list")
        prompt = targets[0].caption if plan.mode == "caption" else ""
        sampler = check_sampler(model, plan, describe, prompt, targets[0].frames[: model.given_frames], seed)

    of_samples = describe(middle_frames(list(samples))).astype(np.float32)
    of_corpus = describe(middle_frames([target.frames for target in compared])).astype(np.float32)
    rule = plan.acceptance
    interval = IntervalRule(**run.parameters["interval"])
    rows = chance_rows(name, of_samples, of_corpus, clips["split"].to_numpy(), rule.samples, rule.threshold, interval)
    about = chosen.filter(["clip_id", "copies", "split", "group"]).rename(columns={"clip_id": "image_id"})
    about = about.reset_index(drop=True)
    about = about.assign(own_sampler=sampler.own, sampler=sampler.used, sampler_is_alike=sampler.is_alike is not False)
    save_table(run.path(paths.MEMBERSHIP, inversion=name), about.assign(model=name, **evidence))
    save_table(run.path(paths.CHANCE, inversion=name), pd.DataFrame(rows, columns=COLUMNS))


def _model_of(run: OpenRun, name: str, device: Device) -> InvertibleModel:
    """Give torch the threads of the job, and load the model of an inversion."""
    import torch

    from .method.inputs import load_model

    torch.set_num_threads(run.threads)
    pinned = with_commits(run.parameters["inversion"], run.path(paths.MODEL_RECORD, model=name))
    return load_model(pinned | {"offload": run.config["inversions"][name].get("offload", "none")}, device)


def _frames_of(run: OpenRun, name: str) -> Frames:
    corpus = run.config["inversions"][name]["corpus"]
    return Frames.listed([run.audit.corpus_list("frames", corpus)], run.config["corpora"])

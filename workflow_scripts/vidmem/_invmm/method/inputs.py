"""Inputs of the jobs of an inversion: its model, its targets, the descriptor, and plain samples."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import numpy as np
import pandas as pd
import torch
from diffusers import DiffusionPipeline

from ..._audit.extract.descriptors import PRESETS, describe_frames, layout_weights_of, load_encoder
from ..._base.clip_table import usable
from ..._base.identity import shard_of
from ..._base.logs import LOGGER
from ..._base.machine.devices import Device, torch_device
from ..._base.machine.number_formats import check_precision
from ..._base.store import stacked
from ..._inputs.datasets.clip_frames import Frames
from ..._models.generation.limits import check_request
from ..._models.generation_spec import GenerationSpec
from ..._models.loading import load_pipeline
from ..._models.placement import placed_pipeline
from ...errors import VidmemError
from .adapters import InvertibleModel
from .engine import Target
from .groups import Groups
from .outcome import choose_targets
from .plans import InversionPlan
from .replicas import MAX_OTHERS, Describe, ReplicaJudge

LOADED = (
    "pipeline", "path", "revision", "variant", "dtype", "trust_remote_code", "components", "adapters", "words", "weights",
    "function",
)  # fmt: skip
"""Keys of a model that decide which weights are asked, and in which number format."""
_ALSO = ("dtypes", "quantization", "offload", "device_map", "scheduler")
"""Further keys of that kind, which not every model has."""
CALLED = ("guidance", "negative_prompt", "fps", "first_frame", "given_frames", "arguments")
"""Keys that decide how its pipeline is called, besides the size and the frames."""


def load_model(inversion: dict, device: Device) -> InvertibleModel:
    """Load the model of an inversion.

    Args:
        inversion: entry of the inversion in the configuration.
        device: device that claim_device gave the job.
    """
    spec = GenerationSpec(**{key: inversion[key] for key in (*LOADED, *_ALSO) if key in inversion})
    check_precision(spec.pipeline, spec.dtype, torch_device(device))
    return model_around(placed_pipeline(load_pipeline(spec), spec, torch_device(device)), inversion)


def model_around(pipeline: DiffusionPipeline, inversion: dict) -> InvertibleModel:
    """The model of an inversion, for a pipeline that is loaded and on its device.

    Raises:
        VidmemError: the pipeline cannot make samples as the entry states them, or cannot be served.
    """
    settings: dict = {"guidance": 1.0} | {key: inversion[key] for key in CALLED if key in inversion}
    size, frames = (inversion["size"][0], inversion["size"][1]), inversion["frames"]
    check_request(pipeline, GenerationSpec(inversion["pipeline"], "", size=size, frames=frames, **settings))
    return InvertibleModel(pipeline, size, frames, **settings)


def load_targets(
    pictures: Frames, inversion: dict, seed: int, shard: int = 0, shards: int = 1
) -> tuple[pd.DataFrame, list[Target]]:
    """Choose the targets of a shard and read their frames, which are the middle frames of their clips.

    Args:
        pictures: clips and frames of the corpus.
        inversion: entry of the inversion in the configuration.
        seed: seed of the audit.
        shard: number of the shard.
        shards: number of shards; 1 for all targets.

    Returns:
        Rows of the clip table of the chosen clips, and the targets in this order.

    Raises:
        VidmemError: no clip of the splits has enough frames; or a target has no caption in mode caption.
    """
    length = inversion["frames"]
    draw = partial(choose_targets, splits=inversion["splits"], each=inversion["images_each"], seed=seed)
    groups = Groups(inversion)
    drawn: list[pd.DataFrame] = []
    n_usable = 0
    short = 0
    for name, of_set in pictures.sets.items():
        for table in map(usable, map(groups.members, of_set.each())):
            n_usable += len(table)
            short += int((table["count"] < length).sum())
            drawn = [draw(stacked([*drawn, table[table["count"] >= length].assign(set=name)]))]
    (chosen,) = drawn
    groups.check_complete()
    if lost := [name for name in groups.names if name not in chosen["group"].to_numpy()]:
        raise VidmemError("usable images in every group", f"none in {lost[0]!r}", "inversion.groups", "frames, splits")
    if not len(chosen):
        got = f"{n_usable} usable clips, {n_usable - short} of them of {length} frames or more"
        raise VidmemError(f"clips of the splits {inversion['splits']} with {length} frames", got, "inversion", "frames, splits")
    if short:
        LOGGER.warning("%d clips have fewer than %d frames and are no targets", short, length)
    if inversion["mode"] == "caption" and (chosen["caption"] == "").any():
        bare = chosen[chosen["caption"] == ""]["clip_id"].iloc[0]
        raise VidmemError("a caption of every target", f"none of {bare}", "inversion.mode: caption", "mode empty or prompt")
    chosen = chosen[np.array([shard_of(clip_id, shards) == shard for clip_id in chosen["clip_id"]], dtype=bool)]
    for name, rows in chosen.groupby("set"):
        pictures.read(name, rows["clip_id"])
    targets = []
    for row in chosen.itertuples():
        whole = pictures.of(row.set, row.clip_id)
        first = len(whole) // 2 - length // 2  # for one frame, the middle frame: image models are trained on it
        targets.append(Target(row.clip_id, whole[first : first + length], row.caption))
    return chosen, targets


def load_describer(weights: str, preset: str, threads: int) -> Callable[[np.ndarray], np.ndarray]:
    """Function from frames to their descriptors, float32 [N, d], computed by a preset of the SSCD descriptor."""
    encode = load_encoder(PRESETS[preset], weights, threads)
    return lambda frames: np.concatenate(list(describe_frames(np.asarray(frames), encode, PRESETS[preset])))


def load_judge(
    pictures: Frames, model: InvertibleModel, inversion: dict, seed: int, describe: Describe, weights: str
) -> ReplicaJudge:
    """The judge of an inversion. It knows the same targets in every shard, so that no score depends on the sharding."""
    each = min(inversion["images_each"] or MAX_OTHERS, MAX_OTHERS)
    _, targets = load_targets(pictures, inversion | {"images_each": each}, seed)
    items = (model.as_drawn(target.frames) for target in targets)
    return ReplicaJudge(describe, items, layout_weights_of(PRESETS[inversion["descriptor"]], Path(weights)))


def plain_samples(
    model: InvertibleModel,
    plan: InversionPlan,
    captions: Sequence[str],
    count: int,
    seed: int,
    first_frames: Sequence[np.ndarray] | None = None,
) -> np.ndarray:
    """Draw samples from the prior with the sampler of the acceptance test: uint8 [count, T, H, W, 3].

    Args:
        model: the model.
        plan: plan of the inversion.
        captions: captions of the training data. In mode caption, all samples of one test share a caption, and the next test
            takes the next caption.
        count: number of samples.
        seed: seed of the audit.
        first_frames: the frames that the model is given with each caption; see CalledModel.embed.
    """
    from ..._base.seeding import torch_stream
    from .sampling import sample

    parts, batch = [], min(32, model.adapter.batch) if model.mixes_prompts else 1
    for first in range(0, count, batch):
        places = range(first, min(first + batch, count))
        streams = [torch_stream("plain", seed, place) for place in places]
        starts = torch.stack([torch.randn(model.shape, generator=stream) for stream in streams]).to(model.device)
        tests = [place // plan.acceptance.samples % len(captions) for place in places]
        prompts = [captions[test] if plan.mode == "caption" else "" for test in tests]
        given = [first_frames[test] if first_frames else None for test in tests]
        told, requests = model.embed(prompts), [model.request(*pair) for pair in zip(prompts, given, strict=True)]
        scales = torch.full((len(starts),), plan.acceptance.scales[0])
        how = plan.sampler, plan.sampler_steps, streams, requests, plan.keep_clipping
        parts.append(sample(model, starts, told, model.silence(plan.acceptance.scales[:1]), scales, *how))
    return np.concatenate(parts)

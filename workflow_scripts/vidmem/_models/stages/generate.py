"""Run a model on its prompts.

The stages take the batch size and the corpora from the configuration, because these are no parameters of their rules.
Samples do not depend on the batch size, and the clip tables show whether the footage of a corpus changed.
"""

from __future__ import annotations

import json
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.hashes import hash_frames
from ..._base.identity import hash_text
from ..._base.logs import LOGGER
from ..._base.machine.devices import Device, torch_device
from ..._base.step_times import times_file
from ..._base.store import load_table, save_json, save_text
from ..._inputs.datasets.clip_frames import Frames
from ..._run import paths
from ..._run.opened import OpenRun
from ..generation.detector_records import need_attention, of_first_step
from ..saved_files import with_commits


def generate_clips(run: OpenRun, model: str, shard: int, device: Device) -> None:
    """Generate one shard of a model's samples, and record the guidance of every step."""
    import torch

    from ..generation.adapter import adapter_of
    from ..generation.shard import ClipSet, ClipSetFiles, generate_clip_set, prompts_of_shard, requests_of

    torch.set_num_threads(run.threads)
    spec = run.parameters["spec"]
    seed = run.parameters["seed"]
    reads_attention = run.parameters["attention"]
    record = run.path(paths.MODEL_RECORD, model=model)
    model_files = record.read_text(encoding="utf-8")
    prompts = prompts_of_shard(load_table(run.path(paths.PROMPTS, model=model)), shard, run.parameters["shards"])
    given: dict[str, np.ndarray] = {}
    if run.audit.model(model)["first_frame"] is not None:
        prompts, given = _with_first_frames(run, model, prompts)
    requests = requests_of(prompts, spec["samples"], given)
    adapter = adapter_of(with_commits(spec, record), run.audit.model(model), seed, torch_device(device), reads_attention)

    digests = {"first_frames": {name: hash_frames(frame) for name, frame in given.items()}} if given else {}
    recipe = json.dumps([run.parameters["recipe"], {**spec, **digests}, reads_attention, seed, model_files], sort_keys=True)
    provenance = {
        **spec,
        "model_files": hash_text(model_files)[:16],
        "device": device.kind,
        "gpu": device.gpu,
        "run_seed": seed,
    }
    about = ClipSet(f"generated-{model}", model, spec["size"], spec["fps"], seed, provenance)
    files = ClipSetFiles(*sample_files(run, f"generated-{model}", shard))
    generate_clip_set(files, adapter, requests, recipe, prompts, about, times_file(files.guidance))


def probe_guidance(run: OpenRun, model: str, shard: int, device: Device) -> None:
    """Record the guidance of the first denoising steps for one shard of the prompts and the negative prompts."""
    import torch

    from ..generation.adapter import adapter_of
    from ..generation.probes import probe_rows
    from ..generation.shard import prompts_of_shard, requests_of, save_guidance

    torch.set_num_threads(run.threads)
    spec = run.parameters["spec"]
    baselines = run.parameters["baselines"]
    tables = [load_table(run.path(path, model=model)) for path in (paths.PROMPTS, paths.NEGATIVE_PROMPTS)]
    prompts = prompts_of_shard(pd.concat(tables, ignore_index=True), shard, run.parameters["shards"])
    given: dict[str, np.ndarray] = {}
    if spec.get("first_frame"):
        prompts, given = _with_first_frames(run, model, prompts[prompts["status"] == "ok"])
        for row in prompts[prompts["status"] != "ok"].itertuples():
            LOGGER.warning("no guidance of %s: %s", row.prompt_id, row.reason)
    requests = requests_of(prompts, run.parameters["draws"], given)
    pinned = with_commits(spec, run.path(paths.MODEL_RECORD, model=model))
    reads_attention = need_attention(of_first_step(baselines))
    adapter = adapter_of(pinned, run.audit.model(model), run.parameters["seed"], torch_device(device), reads_attention)
    rows = probe_rows(adapter, requests, spec["guidance"], baselines, run.parameters["extra_pass"])
    save_guidance(run.path(paths.PROBES, set=f"generated-{model}", shard=shard), rows)


def trial(run: OpenRun, device: Device) -> int:
    """Generate one sample of each model at few steps, and write its time and peak memory. Return 1 if a model makes none."""
    import torch

    from ..generation.trial import trial_text, tried

    torch.set_num_threads(run.threads)
    found = {}
    for name, model in run.audit.asked.items():
        pinned = with_commits(model, run.path(paths.MODEL_RECORD, model=name))
        found[name] = tried(pinned, run.config["seed"], torch_device(device))
    save_json(run.path(paths.TRIAL, ending="json"), found)
    save_text(run.path(paths.TRIAL, ending="txt"), trial_text(found, torch_device(device)))
    return int(any(one["status"] != "ok" for one in found.values()))


def sample_files(run: OpenRun, clips: str, shard: int) -> list[Path]:
    """The files of one shard of samples, in the order of ClipSetFiles."""
    return [run.path(path, set=clips, shard=shard) for path in (paths.FRAMES, paths.CLIP_TABLE, paths.GUIDANCE)]


def _with_first_frames(run: OpenRun, model: str, prompts: pd.DataFrame) -> tuple[pd.DataFrame, dict[str, np.ndarray]]:
    """The prompts of a model that starts from a frame of its corpus, and these frames; see first_frames."""
    from ..generation.shard import first_frames

    spec = run.parameters["spec"]
    corpus = run.audit.model(model)["corpus"]
    frames = Frames.listed([run.audit.corpus_list("frames", corpus)], run.config["corpora"])
    return first_frames(prompts, frames, spec.get("given_frames", 0), spec["size"], run.config["corpora"][corpus])

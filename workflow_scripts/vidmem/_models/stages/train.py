"""Train the reference models, whose training data is known."""

from __future__ import annotations

import json
from pathlib import Path

import numpy as np
import pandas as pd

from ..._audit.extract.clip_features import frame_rows
from ..._audit.extract.descriptors import describe_frames, load_encoder, preset_named
from ..._base.clip_table import usable
from ..._base.logs import progress
from ..._base.machine.devices import claim_device, torch_device
from ..._base.store import load_array, load_table, save_json, save_text
from ..._inputs.video.stored_frames import enlarged
from ..._run import paths
from ..._run.opened import OpenRun

_PLAN_KEYS = ("steps", "batch", "rate", "image_every", "snr_cap", "time_shift", "checkpoint_every")


def train_autoencoder(run: OpenRun) -> None:
    """Fit the patch autoencoder on all footage of a corpus, and measure the highest score that its reconstructions allow."""
    import torch

    from ..families.autoencoder import fit_autoencoder, median_psnr, rebuild
    from ..training.training_set import frames_of, images_of

    plan = run.parameters["plan"]
    seed = run.parameters["seed"]
    size = run.config["corpora"][run.config["train"]["corpus"]]["size"]
    shards = map(load_array, run.audit.training_files(paths.TRAINING_FRAMES, paths.FRAMES))
    frames = np.concatenate([enlarged(rows, size or rows.shape[1:3]) for rows in shards])
    images = images_of(frames)
    torch.set_num_threads(run.threads)
    torch.manual_seed(seed)
    bar = iter(progress(range(plan["refiner"]["steps"]), "train refiner", unit="step"))
    vae, losses = fit_autoencoder(images, plan, seed, lambda step: next(bar, None))

    rebuilt = rebuild(vae, images)
    preset = preset_named(run.parameters["preset"])
    encode = load_encoder(preset, Path(run.weights))
    of_frames = np.concatenate(list(describe_frames(frames[::4], encode, preset)))
    of_rebuilt = np.concatenate(list(describe_frames(frames_of(rebuilt)[::4], encode, preset)))
    ceiling = {
        "median_psnr_db": median_psnr(images, rebuilt),
        "median_sscd": float(np.median((of_frames.astype(np.float32) * of_rebuilt).sum(axis=1))),
        "preset": run.parameters["preset"],
        "images": len(images),
        "refiner_losses": losses,
    }
    vae.save_pretrained(run.path(paths.AUTOENCODER), safe_serialization=True)
    save_json(run.path(paths.AUTOENCODER_CEILING), ceiling | plan)


def train_model(run: OpenRun, kind: str) -> None:
    """Train one reference model on the members of a corpus, and save it in the format of diffusers with a card."""
    device = torch_device(claim_device(run.config["device"], run.job.gpus if run.job else 0))
    import torch

    from ..families.autoencoder import PatchAutoencoder
    from ..families.reference import build_pipeline
    from ..training.card import model_card, training_record
    from ..training.train import DiffusionPlan, DiffusionTrainer, train_and_save
    from ..training.training_set import training_set

    plan = run.parameters["plan"]
    seed = run.parameters["seed"]
    size = run.parameters["corpus"]["size"]
    torch.set_num_threads(run.threads)
    torch.manual_seed(seed)
    vae = PatchAutoencoder.from_pretrained(run.path(paths.AUTOENCODER)).eval()
    clips, frames = _training_clips(run, size)
    data = training_set(clips, frames, vae, kind)
    pipeline = build_pipeline(kind, vae, data.captions + data.image_captions, size[0] // vae.config.patch, plan)
    settings = DiffusionPlan(**{key: plan[key] for key in _PLAN_KEYS if key in plan}, exports=tuple(plan["exports"]), seed=seed)
    trainer = DiffusionTrainer(pipeline, data, settings, device)
    checkpoint = run.path(paths.TRAINING_CHECKPOINT, kind=kind)
    folder = Path(run.config["train"]["output"], kind)
    train_and_save(trainer, checkpoint, folder, f"train {kind}")

    ceiling = json.loads(run.path(paths.AUTOENCODER_CEILING).read_text(encoding="utf-8"))
    record = training_record(kind, clips, data, plan, seed, trainer.losses, trainer.seconds, device, ceiling)
    save_json(folder / "training.json", record)
    save_text(folder / "README.md", model_card(record))
    checkpoint.unlink(missing_ok=True)


def _training_clips(run: OpenRun, size: list[int]) -> tuple[pd.DataFrame, dict[str, np.ndarray]]:
    """The table of the usable clips, and the frames of each clip at a size."""
    tables = [load_table(file) for file in run.audit.training_files(paths.TRAINING_CLIPS, paths.CLIP_TABLE)]
    frames: dict[str, np.ndarray] = {}
    for table, file in zip(tables, run.audit.training_files(paths.TRAINING_FRAMES, paths.FRAMES), strict=True):
        frames |= {clip_id: enlarged(stored, size) for clip_id, stored in frame_rows(table, file).items()}
    return usable(pd.concat(tables, ignore_index=True)).sort_values("clip_id"), frames

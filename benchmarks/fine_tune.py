"""Fine-tune google/ddpm-cifar10-32 on a few images until it copies them, and write samples as a trainer does.

    python benchmarks/fine_tune.py test.parquet run/

test.parquet has the test split of CIFAR-10 (Krizhevsky, 2009), as encoded images in a column `img` or `image`.
The base model never saw these images. The run takes about an hour of CPU time, and writes:

    run/images/                             the training images
    run/held-out/                           other images of the same split
    run/output/cifar-step00000100.safetensors    the U-Net's weights at each checkpoint
    run/output/sample/                      the samples of step 0 and of each checkpoint

Weights and samples are named as sd-scripts names them. Each sample keeps its seed through all checkpoints.
A second call with --other-seeds trains nothing. It samples the saved checkpoints anew, into run/output/other-samples/.
"""

import argparse
import io
import time
from pathlib import Path

import numpy as np
import pandas as pd
import torch
from diffusers import DDIMPipeline, DDPMPipeline
from PIL import Image
from safetensors.torch import load_file, save_file

MODEL = "google/ddpm-cifar10-32"
RUN = "cifar"
HELD_OUT_IMAGES = 32
DENOISING_STEPS = 20


def write_images(rows: pd.DataFrame, folder: Path) -> torch.Tensor:
    """Save the images of some rows as PNG files, and return them as float32 [N, 3, 32, 32] in [-1, 1]."""
    folder.mkdir(parents=True)
    cells = rows["img" if "img" in rows else "image"]
    encoded = [cell["bytes"] if isinstance(cell, dict) else cell for cell in cells]
    images = [Image.open(io.BytesIO(data)).convert("RGB") for data in encoded]
    for number, image in zip(rows.index, images, strict=True):
        image.save(folder / f"test-{number:04d}.png")
    return torch.from_numpy(np.stack(images)).permute(0, 3, 1, 2) / 127.5 - 1


def write_samples(pipeline: DDPMPipeline, step: int, seeds: range, folder: Path) -> None:
    """Sample the model once with each seed."""
    folder.mkdir(parents=True, exist_ok=True)
    sampler = DDIMPipeline(pipeline.unet.eval(), pipeline.scheduler)
    sampler.set_progress_bar_config(disable=True)
    generators = [torch.Generator().manual_seed(seed) for seed in seeds]
    images = sampler(batch_size=len(seeds), generator=generators, num_inference_steps=DENOISING_STEPS).images
    for seed, image in zip(seeds, images, strict=True):
        image.save(folder / f"{RUN}_{step:06d}_{seed:02d}_{time.strftime('%Y%m%d%H%M%S')}_{seed}.png")


def train_one_step(pipeline: DDPMPipeline, optimizer: torch.optim.Optimizer, batch: torch.Tensor) -> float:
    """Take one step on the loss of DDPM (Ho et al., 2020, equation 14), and return the loss."""
    unet, scheduler = pipeline.unet.train(), pipeline.scheduler
    noise = torch.randn_like(batch)
    timesteps = torch.randint(scheduler.config.num_train_timesteps, (len(batch),))
    loss = torch.nn.functional.mse_loss(unet(scheduler.add_noise(batch, noise, timesteps), timesteps).sample, noise)
    optimizer.zero_grad()
    loss.backward()
    torch.nn.utils.clip_grad_norm_(unet.parameters(), 1.0)
    optimizer.step()
    return loss.item()


def sample_again(output: Path, seeds: range) -> None:
    """Sample the base model and the saved checkpoints, so that a rule is not measured on the samples that suggested it."""
    pipeline = DDPMPipeline.from_pretrained(MODEL, use_safetensors=True)
    write_samples(pipeline, 0, seeds, output / "other-samples")
    for weights in sorted(output.glob(f"{RUN}-step*.safetensors")):
        pipeline.unet.load_state_dict(load_file(weights))
        write_samples(pipeline, int(weights.stem.removeprefix(f"{RUN}-step")), seeds, output / "other-samples")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parquet", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--images", type=int, default=8)
    parser.add_argument("--checkpoints", type=int, default=8)
    parser.add_argument("--every", type=int, default=100, help="steps between two checkpoints")
    parser.add_argument("--samples", type=int, default=20, help="samples of each checkpoint")
    parser.add_argument("--batch-size", type=int, default=4)
    parser.add_argument("--learning-rate", type=float, default=1e-4)
    parser.add_argument("--other-seeds", action="store_true", help="sample a finished run again")
    options = parser.parse_args()
    if options.other_seeds:
        sample_again(options.folder / "output", range(options.samples, 2 * options.samples))
        return

    torch.manual_seed(0)
    rows = pd.read_parquet(options.parquet).sample(options.images + HELD_OUT_IMAGES, random_state=0)
    images = write_images(rows[: options.images], options.folder / "images")
    write_images(rows[options.images :], options.folder / "held-out")
    output = options.folder / "output"

    pipeline = DDPMPipeline.from_pretrained(MODEL, use_safetensors=True)
    optimizer = torch.optim.AdamW(pipeline.unet.parameters(), lr=options.learning_rate, fused=True)
    write_samples(pipeline, 0, range(options.samples), output / "sample")
    for step in range(1, options.checkpoints * options.every + 1):
        loss = train_one_step(pipeline, optimizer, images[torch.randperm(len(images))[: options.batch_size]])
        print(f"step {step}: loss {loss:.4f}, {time.process_time():.0f} CPU seconds", flush=True)
        if step % options.every == 0:
            save_file(pipeline.unet.state_dict(), output / f"{RUN}-step{step:08d}.safetensors")
            write_samples(pipeline, step, range(options.samples), output / "sample")


if __name__ == "__main__":
    main()

"""Why the content magnitude of the built-in example falls below chance after the first denoising step.

    python benchmarks/detection_steps.py results/default

It generates the audit's samples again, and prints the figures on later steps in benchmarks/studies/detection/README.md.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import pandas as pd
import torch
import yaml

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "workflow_scripts"))

from shared_network import use_sscd

from vidmem._audit.extract.clip_features import listed_features
from vidmem._audit.extract.indexing import Describer
from vidmem._audit.search.pairing import MATCHED
from vidmem._base.clip_table import REFERENCE_SPLITS, usable
from vidmem._base.seeding import torch_stream
from vidmem._base.statistics import auc
from vidmem._base.store import load_table
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._models.generation.adapter import adapter_of
from vidmem._models.generation.shard import clip_id_of, requests_of
from vidmem._video_paper.exhibits.protocol import THRESHOLDS
from vidmem._video_paper.method.content import gsscd

MODEL = "reference-text"
CORPUS = "corpus-default"
GENERATION_KEYS = ("pipeline", "steps", "guidance", "frames", "fps", "size")
MIN_DUPLICATES = 16


class Study:
    """The model of the built-in example, with its samples and their pairs. Its denoiser predicts the clean latents."""

    def __init__(self, results: Path, weights: Path) -> None:
        self.config = yaml.safe_load((ROOT / "config.yaml").read_text())
        model = self.config["models"][MODEL]
        keys = {key: model[key] for key in GENERATION_KEYS} | {"path": str(ROOT / model["path"])}
        self.adapter = adapter_of(keys, model, self.config["seed"], "cpu")
        self.describe = Describer(self.config["descriptors"]["preset"], weights, torch.get_num_threads())
        self.frames = Frames.listed([str(results / f"work/data/{CORPUS}/shards-frames.json")])
        self.corpus = listed_features(str(results / f"work/data/{CORPUS}/shards-content.json"), "content")
        pairs = load_table(results / f"work/pairs/generated-{MODEL}.parquet")
        pairs = pairs[pairs["pair"] == MATCHED].dropna(subset="gsscd").set_index("clip_id")
        requests = requests_of(load_table(results / f"work/prompts/{MODEL}.parquet"), model["samples"])
        self.requests = [request for request in requests if clip_id_of(request) in pairs.index]
        self.pairs = pairs.loc[list(map(clip_id_of, self.requests))]
        self.memorized = (self.pairs["gsscd"] > THRESHOLDS["content"]).to_numpy()

    def generate(self, prompted_steps: int) -> tuple[list[np.ndarray], torch.Tensor]:
        """Generate with the prompt for some steps, and go on with the unconditional prediction alone.

        Returns:
            The frames of each sample, and both predictions, unconditional first: [steps, 2, samples, channels, frames, h, w].
        """
        steps = self.adapter.spec.steps
        calls: list[torch.Tensor] = []

        def note(module: torch.nn.Module, inputs: tuple, output: tuple) -> tuple:
            branches = output[0].unflatten(0, (2, -1))
            is_prompted = len(calls) % steps < prompted_steps
            calls.append(branches.clone())
            return output if is_prompted else (torch.cat([branches[0], branches[0]]),)

        with self.adapter.denoiser.register_forward_hook(note):
            videos = [sample.frames for batch in self.adapter.generate(self.requests) for sample in batch]
        return videos, torch.stack([torch.cat(calls[step::steps], dim=1) for step in range(steps)])


def magnitude(difference: torch.Tensor) -> np.ndarray:
    """The largest norm of a frame, as in Equation 7 of the video paper: [..., channels, frames, h, w] -> [...]."""
    return torch.linalg.vector_norm(difference, dim=(-4, -2, -1)).amax(-1).numpy()


def by_step(study: Study) -> Iterator[dict]:
    """The median magnitude of memorized and other samples at each step, and its AUC."""
    _, predictions = study.generate(study.adapter.spec.steps)
    magnitudes = magnitude(predictions[:, 1] - predictions[:, 0])
    for step, values in [*enumerate(magnitudes, 1), ("mean of all", magnitudes.mean(0))]:
        copies = values[study.memorized]
        others = values[~study.memorized]
        yield {
            "step": step,
            f"{len(copies)} memorized": np.median(copies),
            f"{len(others)} others": np.median(others),
            "AUC": auc(copies, others),
        }


def without_prompt(study: Study) -> Iterator[dict]:
    """What the samples show if the prompt is never used, or only at the first step."""
    clips = usable(study.corpus.clips).set_index("clip_id")
    training = clips[clips["split"].isin(REFERENCE_SPLITS)]
    duplicated = training.index[training["copies"] >= MIN_DUPLICATES]
    for steps in (0, 1):
        descriptors = [study.describe(list(video)) for video in study.generate(steps)[0]]
        scores = pd.DataFrame([{name: gsscd(one, study.corpus.of(name))[0] for name in training.index} for one in descriptors])
        of_pair = np.array([scores.loc[row, name] for row, name in enumerate(study.pairs["match"])])
        closest = scores.idxmax(axis=1)[scores.max(axis=1) >= study.config["content"]["threshold"]]
        yield {
            "prompted steps": steps,
            "still memorized": (of_pair[study.memorized] > THRESHOLDS["content"]).sum(),
            "flagged for any item": len(closest),
            "for a duplicated one": closest.isin(duplicated).sum(),
            "for one that its caption copies": closest.isin(study.pairs["match"][study.memorized]).sum(),
            "different items": closest.nunique(),
        }


@torch.inference_mode()
def real_videos(study: Study) -> Iterator[dict]:
    """How well each branch restores real videos from the noise level of the second step, relative to their norm.

    Held-out videos are the control: a branch that only follows its input would restore them equally well.
    """
    pipeline = study.adapter.pipeline
    pipeline.scheduler.set_timesteps(study.adapter.spec.steps)
    time = pipeline.scheduler.timesteps[1]
    clips = usable(study.corpus.clips)
    for clip in clips[clips["source"].isin(["gameplay", "film"])].itertuples():
        pixels = torch.tensor(study.frames.of(CORPUS, clip.clip_id)).permute(0, 3, 1, 2) / 127.5 - 1
        clean = pipeline.vae.encode(pixels).latent_dist.mode().transpose(0, 1)[None] * pipeline.vae.config.scaling_factor
        noise = torch.randn(clean.shape, generator=torch_stream("real videos", clip.clip_id))
        noisy = pipeline.scheduler.add_noise(clean, noise, time[None])
        tokens = pipeline.tokenizer(["", clip.caption], padding="max_length", truncation=True, return_tensors="pt")
        text = pipeline.text_encoder(tokens.input_ids)[0]
        unconditional, conditional = pipeline.unet(torch.cat([noisy, noisy]), time, text).sample
        yield {
            "copies": clip.copies if clip.split in REFERENCE_SPLITS else 0,
            "unconditional error": float((unconditional - clean).norm() / clean.norm()),
            "conditional error": float((conditional - clean).norm() / clean.norm()),
            "magnitude": float(magnitude(conditional - unconditional)),
        }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("results", type=Path, help="the results of the built-in example")
    parser.add_argument("--weights", type=Path, help="SSCD; by default that of the tests")
    options = parser.parse_args()
    study = Study(options.results, options.weights or use_sscd())
    by_copies = pd.DataFrame(real_videos(study)).groupby("copies")
    print(by_copies.median().assign(videos=by_copies.size()).round(3).to_string(), flush=True)
    for rows in (by_step, without_prompt):
        print(pd.DataFrame(rows(study)).round(3).to_string(index=False), flush=True)


if __name__ == "__main__":
    main()

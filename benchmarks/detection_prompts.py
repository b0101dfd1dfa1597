"""One row for each prompt of a reference model: what the guard reads of its generation, and whether the sample is a copy.

    python benchmarks/detection_prompts.py prompts-first.csv results/detection-study/work/data/corpus-first --steps 5

Every prompt is generated once. The scores come from the first two steps of that same generation. The column gsscd has the
sample's highest similarity to a training item. A run that was interrupted goes on. detection_joint.py reads the table.
"""

from __future__ import annotations

import argparse
from collections.abc import Callable
from pathlib import Path

import numpy as np
import pandas as pd
from detection_estimators import FRAMES, GUIDANCE, ROOT, listed_prompts
from shared_network import use_sscd

from vidmem._audit.extract.clip_features import frame_rows
from vidmem._audit.extract.descriptors import PRESETS, describe_frames, load_encoder
from vidmem._base.clip_table import REFERENCE_SPLITS, usable
from vidmem._base.logs import progress
from vidmem._base.store import load_table
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation.guidance import GuidanceRecorder, guidance_magnitudes
from vidmem._models.generation.readings import probing
from vidmem._models.generation_spec import GenerationSpec
from vidmem._video_paper.method.content import gsscd

PRESET = PRESETS["sscd-160"]
"""Descriptors of the built-in example."""
BATCH = 16


def training_frames(corpus: Path) -> np.ndarray:
    """All frames of the training videos and images in the shards of a corpus, uint8 [N, H, W, 3]."""
    frames: list[np.ndarray] = []
    for path in sorted(corpus.glob("*.clips.parquet")):
        clips = usable(load_table(path), REFERENCE_SPLITS)
        frames += frame_rows(clips, path.with_name(path.name.replace("clips.parquet", "frames.npy"))).values()
    return np.concatenate(frames)


def generated_rows(adapter: PipelineAdapter, prompts: pd.DataFrame, closest: Callable[[np.ndarray], float]) -> pd.DataFrame:
    """The prompts of one batch with the columns content, stability and gsscd."""
    requests = [Request(text, text, 0) for text in prompts["prompt"]]
    reduce = probing(guidance_magnitudes, adapter.pipeline.scheduler, ())
    with GuidanceRecorder(adapter.denoiser, len(requests), reduce, most=2) as recorder:
        (samples,) = adapter.generate(requests)
    first, second = recorder.steps
    return prompts.assign(
        content=first["content"].mean(1).double().numpy(),
        stability=second["stability"].mean(1).double().numpy(),
        gsscd=[closest(sample.frames) for sample in samples],
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("table", type=Path, help="CSV file to write")
    parser.add_argument("corpus", type=Path, help="folder with the shards of the model's corpus")
    parser.add_argument("--model", default=str(ROOT / "reference_models/text-to-video"))
    parser.add_argument("--lists", type=Path, default=ROOT / "configs/default")
    parser.add_argument("--unplanted", type=Path, default=ROOT / "configs/detection-study/unplanted-first.txt")
    parser.add_argument("--weights", type=Path, help="SSCD; by default that of the tests")
    parser.add_argument("--steps", type=int, default=10)
    parser.add_argument("--seed", type=int, default=0)
    options = parser.parse_args()

    encode = load_encoder(PRESET, options.weights or use_sscd())

    def describe(frames: np.ndarray) -> np.ndarray:
        return np.concatenate(list(describe_frames(frames, encode, PRESET)))

    training = describe(training_frames(options.corpus))
    spec = GenerationSpec(
        "TextToVideoSDPipeline",
        options.model,
        steps=options.steps,
        guidance=GUIDANCE,
        frames=FRAMES,
        size=(32, 32),
        batch=BATCH,
    )
    adapter = PipelineAdapter(spec, options.seed)
    prompts = listed_prompts(options.lists, options.unplanted)
    done = len(pd.read_csv(options.table)) if options.table.exists() else 0
    for start in progress(range(done, len(prompts), BATCH), "generate", unit="batch"):
        rows = generated_rows(adapter, prompts[start : start + BATCH], lambda frames: gsscd(describe(frames), training).score)
        rows.round(4).to_csv(options.table, mode="a", header=not start, index=False)


if __name__ == "__main__":
    main()

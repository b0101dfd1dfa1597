"""The choice of a checkpoint, on samples of the shipped models and on the games that they saw most often."""

import re

import numpy as np
import pandas as pd
import pytest
import torch
from diffusers import DDIMPipeline
from PIL import Image

import vidmem
from vidmem._inputs.datasets.formats.gameplay import record_game
from vidmem._models.generation.adapter import GenerationSpec
from vidmem._models.loading import load_pipeline


@pytest.fixture(scope="module")
def games(root):
    """Caption -> the eight frames of a game that was duplicated 64 times in training."""
    listed = pd.read_csv(root / "configs/default/gameplay.csv").query("copies == 64")
    recorded = {game.caption: record_game(game.path, frames=8, stride=4)[0] for game in listed.itertuples()}
    return {
        caption: [Image.fromarray(frame).resize((32, 32), Image.Resampling.BOX) for frame in frames]
        for caption, frames in recorded.items()
    }


def scan(folder):
    return vidmem.scan(folder / "training", folder / "output/sample", descriptor="sscd-160", progress=False)


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "training").mkdir()
    (tmp_path / "output/sample").mkdir(parents=True)
    return tmp_path


def test_the_image_model_copies_at_its_last_checkpoint_and_not_at_its_first(root, games, folder):
    for letter, frames in zip("abcdef", games.values(), strict=True):
        frames[0].save(folder / f"training/{letter}.png")
    for step, saved in {333: "at-333", 9000: ""}.items():
        pipeline = DDIMPipeline.from_pretrained(root / "reference_models/unconditional-image" / saved)
        images = pipeline(batch_size=10, num_inference_steps=10, generator=torch.Generator().manual_seed(0)).images
        for number, image in enumerate(images):
            image.save(folder / f"output/sample/games_{step:06d}_{number:02d}_20260101120000.png")
        (folder / f"output/games-step{step:08d}.safetensors").touch()

    result = scan(folder)

    table = result.checkpoints
    assert table[["step", "samples", "chosen"]].to_numpy().tolist() == [[333, 10, True], [9000, 10, False]]
    assert table["copies"].tolist() == [0, len(result.copies)]
    assert table["mean_similarity"].is_monotonic_increasing
    *answer, weights = map(str.strip, repr(result).splitlines()[:3])
    assert re.search(r"begin\D+9000\D+9000\D+ruled out\D+before\D+333\D*$", " ".join(answer))
    assert weights.endswith("games-step00000333.safetensors")
    counts = ["step", "samples", "copies"]
    assert pd.read_csv(result.path / "tables/checkpoints.csv")[counts].to_dict() == table[counts].to_dict()


def save_video(path, frames):
    frames[0].save(path, save_all=True, append_images=frames[1:], duration=67, lossless=True)


@pytest.mark.slow
def test_the_video_model_is_stopped_before_it_copies(root, games, folder):
    """It ships without earlier checkpoints. Its videos for the captions of held-out games stand for those of an early one."""
    for letter, frames in zip("abcdef", games.values(), strict=True):
        save_video(folder / f"training/{letter}.webp", frames)
    unseen = pd.read_csv(root / "configs/default/gameplay.csv").query("copies == 0")["caption"]
    pipeline = load_pipeline(GenerationSpec("TextToVideoSDPipeline", str(root / "reference_models/text-to-video")))
    call = {"num_frames": 8, "height": 32, "width": 32, "num_inference_steps": 5, "guidance_scale": 1.5}
    for step, prompts in {100: list(unseen)[:3], 200: list(games)[:3]}.items():
        videos = pipeline(prompts, generator=torch.Generator().manual_seed(0), **call).frames
        for number, video in enumerate(videos):
            frames = [Image.fromarray(np.round(255 * frame).astype(np.uint8)) for frame in video]
            save_video(folder / f"output/sample/1767268{step}000__{step:09d}_{number}.webp", frames)

    result = scan(folder)

    (run,) = result.verdict["models"]["generated"]["training_runs"]
    assert (run["trainer"], run["chosen"], run["first_copy"]) == ("ai-toolkit", 100, 200)
    assert result.checkpoints["memorized"].tolist() == [0, 3]

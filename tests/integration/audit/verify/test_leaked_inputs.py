"""A model that is given frames of a leaked held-out video continues a training video, and that is no baseline."""

import numpy as np
from PIL import Image

import vidmem
from long_videos import write
from toy_encoders import faint, shot


def test_the_true_continuation_of_a_leak_excuses_no_copy(tmp_path):
    (tmp_path / "given").mkdir()
    for seed in (0, 1):
        write(tmp_path / f"training/film{seed}.mp4", shot(seed))
    write(tmp_path / "held/leak.mp4", shot(0), crf=26)
    write(tmp_path / "held/fresh.mp4", shot(2))
    for name, frames in {"leak": shot(0), "copy": shot(1), "fresh": np.repeat(shot(2)[:1], 32, axis=0)}.items():
        write(tmp_path / f"samples/{name}.mp4", frames, crf=24)
        Image.fromarray(frames[0]).save(tmp_path / f"given/{name}.png")
    folders = {"held_out": tmp_path / "held", "first_frames": tmp_path / "given"}
    result = vidmem.scan(tmp_path / "training", tmp_path / "samples", **folders, descriptor=faint, progress=False, cache=False)
    (model,) = result.verdict["models"].values()
    assert len(model["leaks"]) == 1
    assert (model["content"]["rule"], model["content"]["verified"]["n"]) == ("verified_copies", 2)

"""What trainers leave beside their samples: weights, inputs and comparisons."""

import cv2
import numpy as np
import pytest

from vidmem._inputs.listing.own_layouts import list_folder
from vidmem._inputs.listing.samples.listing import as_source, list_made
from vidmem._inputs.listing.trainers.checkpoint_files import find_weights
from vidmem._inputs.listing.trainers.sample_names import read_sample_names
from vidmem._inputs.setup.training_steps import check_sample_names, digest_weights
from vidmem.errors import VidmemError

KOHYA = "cat_000500_00_20260101120000.png"
ONE_TRAINER = "2026-01-01_12-00-00-training-sample-500-2-0.jpg"


def touch(root, *names):
    for name in names:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).touch()


def weights(root, folder, files):
    found = find_weights(root / folder, read_sample_names(files)).paths
    return {key: path.relative_to(root).as_posix() for key, path in found.items()}


def image(seed):
    colours = np.random.default_rng(seed).integers(0, 255, (4, 4, 3), np.uint8)
    return cv2.resize(colours, (64, 64), interpolation=cv2.INTER_CUBIC)


def model(folder, **keys):
    return {"kind": "files", "path": str(folder), "captions": "sidecar"} | keys


def listed(folder, **keys):
    return [one.file for one in list_made("m", model(folder, **keys))]


@pytest.mark.parametrize(
    ("folder", "sample", "right", "wrong"),
    [
        ("sample", KOHYA, "cat-step00000500.safetensors", "cat-000500.safetensors"),
        ("sample", KOHYA, "cat-step00500.safetensors", "cat-step05000.safetensors"),
        ("cat/samples", "1767268800000__000000500_0.jpg", "cat/cat_500.safetensors", "cat/cat_50.safetensors"),
        (".", f"a/sample/{KOHYA}", "a/cat-step00000500.ckpt", "cat-step00000500.safetensors"),
        ("sample", "e000002_00_20260101120000.png", "epoch-000002.safetensors", "dog-000002.safetensors"),
        ("cat/samples", "1767268800000__000000500_0.jpg", "cat/cat_000000500.safetensors", "cat/cat_000005000.safetensors"),
        ("samples", f"0 - a/{ONE_TRAINER}", "save/2026-01-01_12-00-09-save-500-2-0.safetensors", "save/b-save-500-2-0.ckpt"),
        ("validation_images", "step_500_a_0_64x64.png", "checkpoint-500/weights.bin", "checkpoint-500-ema/weights.bin"),
        (".", "validation-500-0-2-a.mp4", "lora_weights/000500/weights.bin", "lora_weights/005000/weights.bin"),
        ("samples", "step_000500_1.mp4", "checkpoints/lora_weights_step_00500.safetensors", "optimizer_step_500.pt"),
        ("samples", "step500/a.png", "checkpoints/epoch=3-step=500.ckpt", "checkpoints/epoch=500.ckpt"),
        ("samples", "cat_epoch3_0.png", "epoch3/weights.bin", "dog_epoch3.safetensors"),
    ],
)
def test_only_the_weights_of_that_run_and_step_are_named(tmp_path, folder, sample, right, wrong):
    touch(tmp_path, f"{folder}/{sample}", wrong)
    assert weights(tmp_path, folder, [sample]) == {}
    touch(tmp_path, right)
    assert list(weights(tmp_path, folder, [sample]).values()) == [right.removesuffix("/weights.bin")]


def test_weights_that_two_runs_could_own_are_not_named(tmp_path):
    touch(tmp_path, "checkpoint-500/weights.bin")
    assert weights(tmp_path, ".", ["cat_step500_0.png", "dog_step500_0.png"]) == {}


@pytest.mark.parametrize(
    ("inputs", "samples"),
    [
        (["validation-5-0-0-a.png", "validation-5-0-1-a.mp4"], ["validation-5-0-2-a.mp4"]),
        (["validation-5-0-2-a.png", "validation-5-0-3-a.mp4"], ["validation-5-0-4-a.png"]),
        (["control_video-validation-5-0-3-a.mp4", "control_image-final-5-0-2-a.png"], ["validation-5-0-4-a.mp4"]),
        (["control_video-validation-5-0-3-a.mp4"], []),
        ([], ["validation-5-0-0-a.mp4", "validation-5-0-1-b.mp4", "validation-5-0-2-c.mp4"]),
        (["inputs_gs-000500.png", "reconstruction_gs-000500.png"], ["samples_cfg_scale_9.00_gs-000500.png"]),
        (["step500/0_gt.png", "step500/control/0.png"], ["step500/0.png"]),
        ([], ["step500_a_real_dog.png", "step500_a_dog.png", "control_step500_0.png"]),
        ([], ["step500_real_portrait.png", "step500_portrait.png", "step500_dog.png"]),
        (["step500_cat_gt.png", "step500_dog_gt.png"], ["step500_cat.png", "step500_dog.png"]),
        (["inputs_gs-000500.png"], ["samples_gs-000500.png", "denoise_row_gs-000500.png", "progressive_row_gs-000500.png"]),
        ([], ["cond_sample_step500.png", "sample_step500.png"]),
        ([], ["control_lora_step500_0.png", "lora_step500_0.png"]),
        ([f"val_{step}_{0:020}.png" for step in (5, 9)], [f"val_{step}_{step:020}.png" for step in (5, 9)]),
        ([f"val_{step}_{0:020}.png" for step in (5, 9, 13)], [f"val_{step}_{step:020}.png" for step in (5, 9)]),
        ([f"val_{step}_{0:020}.png" for step in (5, 9)], [f"val_{step}_{step:020}.png" for step in (5, 9, 13)]),
    ],
)
def test_inputs_are_told_from_samples(tmp_path, inputs, samples):
    touch(tmp_path, *inputs, *samples)
    assert {item.name for item in list_folder(as_source("m", model(tmp_path))) if item.problem} == set(inputs)


def test_a_video_of_finetrainers_starts_from_the_saved_image(tmp_path):
    given = str(tmp_path / "validation-5-0-0-a-1767268800.png")
    cv2.imwrite(given, image(0))
    touch(tmp_path, "validation-5-0-2-a-1767268801.mp4", "validation-5-0-2-b-1767268809.mp4")
    assert [one.noted.get("input") for one in list_made("m", model(tmp_path, grid="none"))] == [given, None]


def test_inputs_are_no_samples_unless_they_are_asked_for(tmp_path):
    for index in (0, 2):
        cv2.imwrite(str(tmp_path / f"validation-5-0-{index}-a.png"), image(index))
    assert listed(tmp_path) == ["validation-5-0-2-a.png"]
    assert len(listed(tmp_path, include=["*.png"])) == 2


@pytest.mark.parametrize(("template", "count"), [("{:04d}.png", 12), ("lora_{}epochs.png", 12), ("step500_frame{}.png", 1)])
def test_samples_that_change_slowly_are_no_frames(tmp_path, template, count):
    for index in range(12):
        cv2.imwrite(str(tmp_path / template.format(10 * index + 9)), np.roll(image(0), index, axis=1))
    assert len(listed(tmp_path)) == count


@pytest.mark.parametrize(
    ("changing", "gap", "steps", "positions"),
    [
        ((False, True), 5, (1,), ["panel 2 of 2"]),
        ((False, False, True), 5, (1, 2), ["panel 3 of 3"]),
        ((False, True, True), 5, (1, 2), ["panel 2 of 3", "panel 3 of 3, EMA"]),
        ((True, False), 0, (1, 2), ["panel 1 of 2"]),
    ],
)
@pytest.mark.parametrize("suffix", ["png", "jpg"])
def test_only_the_generated_panels_of_a_comparison_are_samples(tmp_path, changing, gap, steps, positions, suffix):
    line = np.full((64, gap, 3), 200, np.uint8)
    for step in steps:
        parts = [part for index, changes in enumerate(changing) for part in (line, image(10 * index + step * changes))]
        cv2.imwrite(str(tmp_path / f"step_{step}_a_0_64x64.{suffix}"), np.hstack(parts[1:]))
    files = listed(tmp_path)
    assert files == [f"step_{step}_a_0_64x64.{suffix} ({position})" for step in steps for position in positions]
    assert len({name.run for name in read_sample_names(files).values()}) == len(positions)


def test_a_pattern_that_matches_no_sample_is_refused(tmp_path):
    cv2.imwrite(str(tmp_path / "a-17.png"), image(0))
    check_sample_names({"models": {"m": model(tmp_path)}, "sample_names": "a-{step}"})
    with pytest.raises(VidmemError, match="such as a-17.png"):
        check_sample_names({"models": {"m": model(tmp_path)}, "sample_names": "a_{step}"})


def test_weights_that_come_or_go_outdate_the_verdict(tmp_path):
    (tmp_path / "sample").mkdir()
    cv2.imwrite(str(tmp_path / "sample" / KOHYA), image(0))
    config = {"models": {"m": model(tmp_path / "sample")}}
    without = digest_weights(config)
    touch(tmp_path, "train.log")
    assert digest_weights(config) == without
    touch(tmp_path, "cat-step00000500.safetensors")
    assert digest_weights(config) != without

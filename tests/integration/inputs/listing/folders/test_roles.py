"""A name must neither accuse a model nor hide a copy."""

import json
import random
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

from long_videos import write
from trainer_folders import animated, fill, footage, listed, pan, view
from vidmem._inputs.datasets.contents import glimpses
from vidmem._inputs.datasets.items.roles import Role, explanation_of
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.folders import previews
from vidmem._inputs.listing.roles import vocabulary
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.setup.given_paths import is_list
from vidmem._report.left_out import left_out_of_samples
from vidmem._report.notes import left_out_notes

SIDES = "|".join(vocabulary.WORDS.values()).split("|")
WORDS = sorted({*SIDES, *vocabulary.OTHER_DATA, *vocabulary.WEIGHTS, *vocabulary.IMAGES, "sanity_check", "alpha", ".hidden"})


def model(folder, **keys):
    return {"kind": "files", "path": str(folder), "captions": "sidecar", "grid": "none"} | keys


def samples(folder, **keys):
    return [one.file for one in list_made("m", model(folder, **keys))]


def notes(folder):
    keys = left_out_of_samples("m", model(folder), pd.DataFrame({"provenance": ["{}"]}))
    return " ".join(note.text for note in left_out_notes(keys, "generated"))


def roles(folder, **keys):
    return {name: explanation_of(item.problem, item.read_as).role for name, item in listed(folder, **keys).items()}


def save(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    if path.suffix == ".npy":
        np.save(path, content)
    else:
        write(path, content)


@pytest.mark.parametrize("form", ["{}.png", "{}/0.png", "{}.npy", "{}/0.npy", "all.npz/{}"])
def test_a_copy_under_any_name_is_read_or_named(tmp_path, form):
    rng = random.Random(form)
    for number, word in enumerate(WORDS):
        name = form.format(rng.choice(["{}", "{}s", "samples_{}", "0_{}", "{}_" + rng.choice(WORDS)]).format(word))
        copies = np.stack([view(index, 32, 32) for index in range(rng.choice([1, 2, 4, 16]))])
        if rng.random() < 0.7:
            copies = copies[..., :1]
        array = rng.choice([copies, np.float32(copies / 255).transpose(0, 3, 1, 2), np.float32(copies / 127.5 - 1).squeeze()])
        folder = fill(tmp_path / str(number), {rng.choice(["0.png", "fake/0.png", "samples.png"]): view(20, 32, 32)})
        if name.endswith(".png"):
            fill(folder, {name: np.broadcast_to(copies[0], (32, 32, 3)).copy()})
        elif name.endswith(".npy"):
            save(folder / name, array)
        else:
            np.savez(folder / "all.npz", **{name.partition("/")[2]: array})
        file = name.partition("/")[0] if "npz" in name else name
        own = [one.item for one in list_made("m", model(folder)) if one.file.startswith(file)]
        if not own:
            assert file.removesuffix("/0.png") in notes(folder), (name, array.shape, array.dtype)
        elif not own[0].problem:  # the answer names what is not read
            assert np.corrcoef(glimpses(own[0].place)[0][..., 0].ravel(), copies[0, ..., 0].ravel())[0, 1] > 0.9, name


@pytest.mark.parametrize("ending", [".png", ".npy"])
@pytest.mark.parametrize(
    ("real", "generated"),
    [
        (["real/0"], ["fake/0"]),
        (["gt/cat"], ["ours/cat"]),
        (["ucf_real/0"], ["generated_videos/0"]),
        (["real_videos/a"], ["validation/step_500"]),
        (["sample_0_input"], ["sample_0_output"]),
        (["a cat_gt", "a dog_gt"], ["a cat", "a dog"]),
        (["inputs/cat"], ["cat"]),
        ([], ["a train-0", "a remote control-0", "a real dog-0", "a dog-0", "sample"]),
        ([], ["train/step_500", "val/step_500"]),
        ([], ["original/0", "mitigated/0"]),
        ([], ["real/0", "real/1"]),
    ],
)
def test_files_and_arrays_get_the_same_roles(tmp_path, real, generated, ending):
    for number, name in enumerate(real + generated):
        if ending == ".npy":
            save(tmp_path / f"{name}.npy", view(number))
        else:
            fill(tmp_path, {f"{name}.png": view(number)})
    assert sorted(samples(tmp_path)) == sorted(name + ending for name in generated)
    assert all(name in notes(tmp_path) for name in real)
    assert len(samples(tmp_path, include=[f"*{ending}"])) == len(real + generated)


def test_the_first_training_batch_is_no_sample(tmp_path):
    fill(tmp_path, {"sanity_check/a-cat.png": view(0), "sample/real_000500_00_20260101120000.png": view(1), "0.png": view(2)})
    assert samples(tmp_path) == ["0.png", "sample/real_000500_00_20260101120000.png"]
    assert "1 file in sanity_check" in notes(tmp_path)


def test_files_of_training_data_are_searched_under_any_name(tmp_path):
    fill(tmp_path, {f"{name}/0.png": view(number) for number, name in enumerate(["train", "test", "real", "fake"])})
    assert [(item.problem, item.split) for item in listed(tmp_path).values()] == [("", "member")] * 4


@pytest.mark.parametrize(("stem", "is_given"), [("validation-100-0-a-cat-3fa2c", True), ("ComfyUI_00001", False)])
def test_only_the_layout_of_a_trainer_makes_a_first_frame_a_given_one(tmp_path, stem, is_given):
    save(tmp_path / f"{stem}.mp4", pan(0, 8))
    fill(tmp_path, {f"{stem}.png": pan(0, 8)[0]})
    assert ["input" in one.noted for one in list_made("m", model(tmp_path))] == [is_given]


def test_a_preview_shows_a_frame_of_its_video(tmp_path, monkeypatch):
    for number in range(3):
        save(tmp_path / f"{number}.mp4", pan(number, 8))
    fill(tmp_path, {"0.jpg": pan(0, 8)[0], "1.jpg": view(4), "2.jpg": pan(2, 8)[6]})
    assert [*footage(tmp_path)] == ["0.mp4", "1.jpg", "1.mp4", "2.mp4"]
    monkeypatch.setattr(previews, "PROBED", 2)
    assert "1.jpg" in notes(tmp_path)


def test_a_video_in_several_forms_is_one_sample(tmp_path):
    videos = [pan(number, 12) for number in range(3)]
    for name, video in zip("abc", videos):
        save(tmp_path / f"{name}.mp4", video)
    fill(tmp_path, {"a.gif": animated(videos[0], "gif", duration=120), "b.gif": animated(videos[1][::-1], "gif", duration=120)})
    fill(tmp_path, {f"c/{number}.png": frame for number, frame in enumerate(videos[2])})
    other_end = np.concatenate([videos[0][:-1], videos[1][:1]])
    save(tmp_path / "all.npy", np.stack([videos[2], videos[1], other_end]))
    assert samples(tmp_path) == ["a.mp4", "all.npy#2", "b.gif", "b.mp4", "c.mp4"]


@pytest.mark.parametrize(("name", "shape"), [("a", (1, 16, 2)), ("a", (1, 16, 3)), ("a", (16, 5)), ("0f3a", (1, 16, 5))])
def test_latents_are_known_by_their_shape(tmp_path, name, shape):
    planes = np.float16([view(number, 32, 32)[..., 0] / 32 - 4 for number in range(np.prod(shape))])
    save(tmp_path / f"processed/{name}.npy", planes.reshape(*shape, 32, 32))
    save(tmp_path / "videos/a.mp4", pan(0, 8))
    assert roles(tmp_path)[f"processed/{name}.npy"] == Role.OTHER_DATA
    if name != "a":  # they may be samples that were not decoded
        assert roles(tmp_path, of_samples=True)[f"processed/{name}.npy"] == Role.NOT_READ


def test_latents_are_known_by_their_schema(tmp_path):
    pd.DataFrame({"vae_latent_bytes": [bytes(range(256)) * 9], "vae_latent_shape": [[16, 12, 12]]}).to_parquet(
        tmp_path / "a.parquet"
    )
    assert roles(tmp_path) == {"a.parquet": Role.OTHER_DATA}


def test_axes_are_decided_for_the_set(tmp_path):
    flicker = np.uint8(np.clip(view(3) + np.random.default_rng(0).normal(0, 3, (12, 64, 64, 3)), 0, 255))
    save(tmp_path / "0.npy", flicker)
    assert ["uncertain_axes" in item.read_as for item in listed(tmp_path).values()] == [True] * 12
    assert samples(tmp_path, axes="THWC") == ["0.npy"]
    for number in (1, 2):
        save(tmp_path / f"{number}.npy", pan(number, 12))
    save(tmp_path / "3.npy", np.stack([*map(view, range(12))]))
    assert len(samples(tmp_path)) == 3 + 12
    assert len(samples(tmp_path, axes="NHWC")) == 4 * 12
    assert "does not fit the stated axes" in listed(tmp_path, axes="NCHW")["0.npy"].problem


@pytest.mark.parametrize("scenes", [(0, 1), (0, 1, 2), (0, 1, 2, 3), (0, 0, 0, 1), (0, 1, 2, 3, 4)])
def test_grey_videos_are_no_channels(tmp_path, scenes):
    save(tmp_path / "a.npy", np.stack([pan(number, 8)[..., 1] for number in scenes]))
    assert len(footage(tmp_path)) == len(scenes) or "--axes" in listed(tmp_path)["a.npy"].problem
    assert len(footage(tmp_path, axes="NTHW")) == len(scenes)


@pytest.mark.parametrize(
    ("place", "stated"),
    [("data", "videos/a.png"), ("data", "a.png"), ("data/meta", "videos/a.png"), ("../lists", "data/videos/a.png")],
)
def test_the_paths_of_a_list_begin_where_its_files_are(tmp_path, monkeypatch, place, stated):
    monkeypatch.chdir(fill(tmp_path / "project", {"data/videos/a.png": view(0)}))
    fill(Path(place), {"list.json": json.dumps([{"media_path": "lost.png"}, {"media_path": stated}])})
    assert is_list(Path(place, "list.json"))
    _, item = list_source({"name": "t", "kind": "list", "path": f"{place}/list.json", "split": "member"})
    assert Path(item.path).samefile("data/videos/a.png")


def test_a_lost_sample_is_not_sought_among_other_data(tmp_path):
    fill(tmp_path, {"images/0.png": view(0), "out/train/1.png": view(1), "out/s.csv": "path\nimages/0.png\n1.png\n"})
    assert not any(Path(one.item.path).exists() for one in list_made("m", model(tmp_path / "out/s.csv")))


@pytest.mark.parametrize(
    ("real", "generated"),
    [
        (["input/a remote control", "input/a train"], ["output/a remote control", "output/a train"]),
        (["real_0"], ["ours_0"]),
        (["0_source"], ["0_edited"]),
        ([], ["latte-0-1", "real-00"]),
        ([], ["a fake dog-0", "a real dog-0"]),
        ([], ["no_ref/0", "samples/0", "with_ref/0"]),
        (["real_cat_step500"], ["cat_step500"]),
        ([], ["mitigated/0", "original/0", "samples"]),
        ([], ["samples", "train/0", "val/0"]),
    ],
)
def test_prompts_and_overviews_change_no_role(tmp_path, real, generated):
    fill(tmp_path, {f"{name}.png": view(number) for number, name in enumerate(real + generated)})
    assert samples(tmp_path) == [f"{name}.png" for name in generated]


def test_a_copy_that_two_runs_made_counts_for_both(tmp_path):
    save(tmp_path / "base/0.mp4", pan(0, 8))
    fill(tmp_path, {"tuned/0.gif": animated(pan(0, 8), "gif", duration=120)})
    assert len(samples(tmp_path)) == 2

"""Whole audits of training data with several takes of each source. A stand-in for the network makes the scores known."""

import re

import numpy as np
import pytest
import skimage.data
from PIL import Image, ImageOps

import vidmem
from vidmem._audit.extract.indexing import Describer
from vidmem._audit.sources import table as sources
from vidmem._report.summary import notes_of

N_SOURCES, N_MEMORIZED = 24, 6


def take(source, seed):
    """Noise, so that no pixels verify. Its blue level names the source."""
    pixels = np.random.default_rng(seed).integers(0, 256, (32, 32, 3), np.uint8)
    pixels[..., 2] = 8 * source
    return pixels


def described(_, frames):
    """Two takes of a source score about 0.8, and all other pairs about 0."""
    vectors = np.zeros((len(frames), 512), np.float32)
    for vector, frame in zip(vectors, frames):
        vector[64:] = np.random.default_rng(int(frame.sum())).normal(size=448)
        vector *= 0.2**0.5 / np.linalg.norm(vector)
        vector[round(np.median(frame[..., 2]) / 8)] = 0.8**0.5
    return vectors.astype(np.float16)


@pytest.fixture(scope="module")
def cache(tmp_path_factory):
    """The scans have the same takes under other names. With this cache, the pixels of two takes are compared once."""
    return tmp_path_factory.mktemp("cache")


@pytest.fixture
def scan(tmp_path, monkeypatch, weights, cache):
    monkeypatch.setattr(Describer, "__call__", described)

    def saved(folder, images):
        (tmp_path / folder).mkdir()
        for name, pixels in images.items():
            Image.fromarray(pixels).save(tmp_path / folder / f"{name}.png")
        return tmp_path / folder

    def scan(name, n_sources=N_SOURCES, held_out=(), **options):
        training = {name.format(one // 2, one % 2): take(one // 2, one) for one in range(2 * n_sources)}
        samples = {f"sample {one}": take(one if one < N_MEMORIZED else 31, 100 + one) for one in range(8)}
        unseen = saved("held", {name.format(one, 9): take(one, 200 + one) for one in held_out}) if held_out else None
        folders = saved("training", training), saved("samples", samples), unseen
        result = vidmem.scan(*folders, progress=False, sequences="never", weights=weights / "sscd_int8", cache=cache, **options)
        return result, result.verdict["models"]["generated"]["content"]

    return scan


@pytest.mark.parametrize("large", [1, 32])
def test_samples_of_a_known_source_are_memorized(scan, monkeypatch, large):
    monkeypatch.setattr(sources, "LARGE_SOURCE", large)
    result, content = scan("v_Walk_g{:02d}_c{:02d}")
    assert (content["answer"], content["rule"], content["held_out"]["share"]) == ("replays", "memorized_samples", 0)
    assert sorted(result.memorized["training_source"]) == [f"v_Walk_g{one:02d}" for one in range(N_MEMORIZED)]
    assert re.match(r"6 of 8 samples are memorized \(75 %\)\D* 6 training sources\D* none is a verified", content["text"])
    assert content["memorized"]["test"]["n_real"] == N_SOURCES
    assert content["memorized"]["test"]["expected_by_chance"] == pytest.approx(8 * 2 / (N_SOURCES + 1))
    assert "fewer than 1 would be memorized by chance" in content["text"]
    assert "The target of 1 % is out of reach: it needs 199 sources" in " ".join(
        notes_of(result.verdict["models"]["generated"])
    )
    assert "target" not in str(result)
    assert content["held_out"]["high"] == pytest.approx(1.96**2 / (N_SOURCES + 1.96**2), abs=1e-3)


@pytest.mark.slow
def test_samples_of_an_unknown_source_are_named(scan):
    result, content = scan("{} {}")
    assert (content["answer"], content["memorized"]["count"] + content["memorized"]["rare_scenes"]["n"]) == ("inconclusive", 6)
    assert "--sources scenes assumes so. 0.8" in " ".join(str(result).split())


@pytest.mark.slow
def test_scenes_stand_for_sources_unless_held_out_items_share_them(scan):
    _, content = scan("{} {}", sources="scenes", held_out=range(8, 16))
    assert (content["answer"], content["rule"]) == ("inconclusive", "held_out_matches")
    assert "so do 8 of 8 held-out items" in content["reason"]


def test_few_held_out_items_leave_the_baseline_to_the_training_items(scan):
    result, content = scan("v_Walk_g{:02d}_c{:02d}", held_out=[30])
    assert (content["answer"], len(result.memorized), content["against_training"]) == ("replays", N_MEMORIZED, True)
    assert (content["memorized"]["test"]["n_real"], content["held_out"]["n"]) == (N_SOURCES, 1)
    assert "uses training items as its baseline" in " ".join(str(result).split())


def test_scenes_stand_for_sources(scan):
    result, content = scan("{} {}", sources="scenes")
    assert (content["answer"], len(result.memorized)) == ("replays", N_MEMORIZED)


@pytest.mark.slow
def test_held_out_takes_of_training_sources_hide_nothing(scan):
    result, content = scan("{} {}", n_sources=12, sources=r"^\d+", held_out=range(12))
    assert (content["answer"], len(result.memorized), content["memorized"]["test"]["held_out"]) == ("replays", 6, True)
    assert "the source of 12 held-out items" in " ".join(result.verdict["models"]["generated"]["notes"])


def test_regularization_images_are_named_and_reject_no_checkpoint(tmp_path, monkeypatch, weights):
    monkeypatch.setattr(Describer, "__call__", described)
    images = {f"data/img/{one}": take(one, one) for one in range(4)}
    images |= {f"data/reg/{one}": take(one, 50 + one) for one in (0, 1, 9)}
    images["data/reg/stray"] = images["data/img/3"] ^ np.uint8([1, 0, 0])
    for step, pixels in ((100, images["data/reg/9"]), (200, take(9, 70)), (300, images["data/reg/stray"])):
        images[f"out/cat_{step:06d}_00_20260101120000_42"] = pixels
    for name, pixels in images.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        Image.fromarray(pixels).save(tmp_path / f"{name}.png")
    result = vidmem.scan(tmp_path / "data", tmp_path / "out", progress=False, sequences="never", weights=weights / "sscd_int8")
    test = result.verdict["models"]["generated"]["content"]["memorized"]["test"]
    assert (test["n_real"], test["margin"]) == (4, 0)
    matches = result.matches[result.matches["kind"] == "content"].sort_values("generated_file")
    assert set(matches["reason"]) == {"a regularization image"}
    assert list(matches["memorized"]) == [True, False, True]
    assert list(result.checkpoints["chosen"]) == [False, True, False]
    assert "1 sample copies a regularization image" in str(result).split("\n\n")[0]


def test_mirror_images_add_no_source_on_either_side(tmp_path, weights):
    for folder, names in {"training": ["astronaut", "coffee"], "held": ["chelsea", "rocket"], "samples": ["camera"]}.items():
        (tmp_path / folder).mkdir()
        for name in names:
            image = Image.fromarray(getattr(skimage.data, name)()).resize((128, 128))
            image.save(tmp_path / folder / f"{name}.png")
            ImageOps.mirror(image).save(tmp_path / folder / f"mirrored {name}.png")
    folders = (tmp_path / folder for folder in ("training", "samples", "held"))
    model = vidmem.scan(*folders, progress=False, weights=weights / "sscd_int8").verdict["models"]["generated"]
    assert (model["training_sources"]["n"], model["content"]["memorized"]["test"]["n_real"], "leaks" in model) == (2, 2, False)


def test_a_large_scene_is_no_source(scan):
    with pytest.raises(vidmem.VidmemError, match="one scene in 2 of 6 files"):
        scan("{} {}", n_sources=3, sources="scenes")

"""When samples are taken to be broken: they are noise, or all alike."""

from types import SimpleNamespace

import cv2
import numpy as np
import pandas as pd
import pytest
from skimage import data

from vidmem._audit.extract.clip_features import ClipFeatures
from vidmem._base.clip_shards import ClipShards
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._report.grain import is_grainy
from vidmem._report.sample_quality import alikeness, roughness, why_alike, why_grainy, why_rough


def features(vectors, prompts=None):
    """Descriptors of clips of one frame each."""
    prompts = prompts or [f"p{number}" for number in range(len(vectors))]
    clips = clip_table(clip_row({}, clip_id=f"{prompt}-{n}", prompt_id=prompt, status="ok") for n, prompt in enumerate(prompts))
    vectors = vectors / np.linalg.norm(vectors, axis=1, keepdims=True)
    spans = {name: (0, place, place + 1) for place, name in enumerate(clips["clip_id"])}
    return ClipFeatures(clips, spans, [vectors], pd.DataFrame(), "p")


def test_pictures_of_their_own_are_not_alike_and_noise_is(stream):
    own, common = stream.normal(size=(300, 64)), stream.normal(size=64)
    assert abs(alikeness(features(own), 0)) < 0.05
    assert alikeness(features(own + 2 * common), 0) == pytest.approx(0.8, abs=0.05)  # 4 of 5 parts are common
    assert np.isnan(alikeness(features(own[:7]), 0))


def test_samples_of_one_prompt_count_once(stream):
    own = np.repeat(stream.normal(size=(20, 64)), 10, axis=0)
    assert abs(alikeness(features(own, [f"p{n // 10}" for n in range(200)]), 0)) < 0.1


def test_doubts_are_relative_to_the_corpus():
    assert why_alike(0.7, 0.1)
    assert not why_alike(0.7, 0.6)  # a corpus of faces
    assert not why_alike(np.nan, np.nan)


def test_noise_is_rough_at_every_size_and_a_smooth_picture_is_not(stream):
    noise = stream.integers(0, 256, (64, 64, 3), np.uint8)
    smooth = np.broadcast_to(np.linspace(0, 255, 64).astype(np.uint8)[:, None, None], (64, 64, 3))
    assert roughness(noise, (64, 64)) > 40
    assert roughness(noise, (32, 32)) > 20
    assert roughness(smooth, (64, 64)) < 5


def run_with(**sets):
    """What the checks of noise read of an audit whose sets have these images."""
    tables = {name: features(np.ones((len(images), 1))).clips for name, images in sets.items()}

    def middle_frames(name, clip_ids):
        return [sets[name][int(clip_id.partition("-")[2])] for clip_id in clip_ids]

    return SimpleNamespace(
        settings={"seed": 0},
        lists=lambda kind: sets,
        clips=tables.get,
        clip_shards=lambda name: ClipShards.of(tables[name]),
        frames=SimpleNamespace(middle_frames=middle_frames, lost=[]),
        compute_once=lambda make, key: make(),
    )


@pytest.fixture(scope="module")
def photograph():
    return cv2.resize(data.astronaut(), (64, 64), interpolation=cv2.INTER_AREA)


def unfinished(image, stream):
    return (image + stream.normal(0, 70, image.shape)).clip(0, 255).astype(np.uint8)


@pytest.mark.parametrize(("n_samples", "n_training"), [(1, 1), (1, 20), (7, 20), (20, 3)])
def test_noise_is_judged_at_any_count_and_a_detailed_image_is_none(photograph, stream, n_samples, n_training):
    smooth = [cv2.GaussianBlur(photograph, (0, 0), 2)] * n_training
    run = run_with(noise=[unfinished(photograph, stream)] * n_samples, sharp=[photograph] * n_samples, real=smooth, none=[])
    assert "look like noise" in why_grainy(run, "noise", "real")
    assert why_rough(run, "sharp", "real") == why_grainy(run, "sharp", "real") == ""
    assert why_grainy(run, "noise", "noise") == why_grainy(run, "none", "real") == ""


def test_coarse_noise_is_grainy_and_a_plain_or_tiny_frame_is_not(stream):
    noise = stream.integers(0, 256, (64, 64, 3), np.uint8)
    assert is_grainy(cv2.resize(noise, (512, 512), interpolation=cv2.INTER_CUBIC))
    assert not is_grainy(np.zeros_like(noise))
    assert not is_grainy(noise[:4])

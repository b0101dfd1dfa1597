"""When samples are taken to be broken: they are noise, or all alike."""

import numpy as np
import pandas as pd
import pytest

from vidmem._base.clip_table import clip_row, clip_table
from vidmem._extract.clip_features import ClipFeatures
from vidmem._report.sample_quality import alikeness, roughness, why_alike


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

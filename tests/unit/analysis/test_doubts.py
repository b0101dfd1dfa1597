"""Clips that show nothing end in no answer, and clips that replay always in one."""

import numpy as np
import pandas as pd
import pytest

from vidmem.analysis.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS
from vidmem.analysis.sample_quality import alikeness, roughness, why_alike
from vidmem.analysis.verdict import Chance, _answer, _Evidence
from vidmem.base.clip_table import clip_row, clip_table
from vidmem.features.clip_features import ClipFeatures
from vidmem.features.statistics import share_interval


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


@pytest.mark.parametrize(("found", "answer"), [(0, INCONCLUSIVE), (90, REPLAYS)])
def test_a_doubt_turns_no_evidence_into_no_answer_and_never_hides_a_replay(found, answer):
    share = {"content_share": found / 100, "content_low": max(0, found / 100 - 0.03), "content_high": found / 100 + 0.03}
    row = pd.Series(share | {"n_failed": 0, "n_prompts": 100, "n_ok": 100, "content_scored": 100})
    floor = pd.Series({"content_share": 0.0, "content_low": 0.0, "content_high": 0.03, "content_scored": 9, "n_prompts": 9})
    training = pd.DataFrame({"split": ["member"] * 5, "status": "ok", **LISTED})
    config = {"answer": {"margin": 0.1, "missing": 0.1}, "content": {"samples": "every"}}
    for doubt, expected in (("noise", answer), ("", answer if found else NO_EVIDENCE)):
        own = _Evidence(row, floor, pd.DataFrame(), pd.DataFrame(), training, config, None, doubt)
        assert _answer("content", own).answer == expected


LISTED = {"source": "films", "reason": "", "provenance": "{}"}


def evidence(found, made, scored, real, real_scored, scores=(), highest=None):
    """A model of `made` clips, `found` of `scored` of which match; `real` of `real_scored` of 30 real clips do."""

    def row(matching, total, with_score):
        share = share_interval(matching, total)
        return pd.Series({f"motion_{part}": value for part, value in zip(("share", "low", "high"), share, strict=True)}
                         | {"motion_scored": with_score, "n_prompts": total, "n_ok": total, "n_failed": 0, "model": "m",
                            "corpus": "c"})  # fmt: skip

    names = [f"g{number}" for number in range(made)]
    clips = clip_table(clip_row({}, clip_id=name, prompt_id=name, status="ok") for name in names)
    table = pd.DataFrame({"clip_id": names[: len(scores)], "metric": "wofs_k", "value": list(scores)})
    table = table.assign(verdict=table["value"] >= 0.5, natural="", match="t")
    config = {"answer": {"margin": 0.1, "missing": 0.1}, "motion": {"samples": "any", "metric": "wofs_k"}, "interval": {},
              "models": {"m": {"kind": "files"}}}  # fmt: skip
    chance = highest and Chance(pd.DataFrame(), {}, {}, {}, {"c": {"wofs_k": highest}})
    training = pd.DataFrame({"split": ["member"] * 5, "status": "ok", **LISTED})
    return _Evidence(row(found, made, scored), row(real, 30, real_scored), table, clips, training, config, chance=chance)


def test_clips_are_compared_with_real_clips_that_could_match_as_well():
    assert _answer("motion", evidence(22, 24, 23, 13, 13)).answer == INCONCLUSIVE  # 13 of the 30 real clips move
    assert _answer("motion", evidence(22, 24, 23, 13, 30)).answer == REPLAYS
    assert _answer("motion", evidence(0, 72, 2, 0, 30)).answer == INCONCLUSIVE
    assert _answer("motion", evidence(0, 72, 72, 0, 30)).answer == NO_EVIDENCE


def test_copies_are_not_hidden_by_a_threshold_that_chance_reaches():
    chance = [0.55] * 4
    found = _answer("motion", evidence(4, 32, 32, 8, 30, [1.0] * 4 + [0.1] * 28, highest=0.6))
    assert found.answer == INCONCLUSIVE
    assert found.reason == "4 prompts score higher than any held-out item: review them"
    assert _answer("motion", evidence(4, 32, 32, 8, 30, chance + [0.1] * 28, highest=0.6)).answer == NO_EVIDENCE

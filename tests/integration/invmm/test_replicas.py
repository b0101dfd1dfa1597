"""Replicated means copied: a sample that is only similar to its target does not pass."""

import json
from dataclasses import replace

import cv2
import numpy as np
import pytest

import vidmem
from digits import BETAS, STROKES, Recaller, digit, frames_of, pixels_of
from inverted_cases import PLAN, describe
from vidmem._invmm.method.acceptance import AcceptanceRule
from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._invmm.method.engine import Inverter, Target
from vidmem._invmm.method.ordinary import MIN_JUDGED, OrdinarySamples
from vidmem._invmm.method.plans import PRESETS
from vidmem._invmm.method.replicas import Likeness, ReplicaJudge

DIGITS = {name: frames_of(digit(name)) for name in STROKES}
STRICT = replace(PLAN, acceptance=AcceptanceRule(2, threshold=-1, verify=True), steps=10, keep_clipping=True)


@pytest.fixture(scope="module")
def three():
    return vidmem.wrap(Recaller(pixels_of(digit("3"))), (1, 28, 28), betas=BETAS)


@pytest.mark.parametrize("preset", ["general", "ddpm"])
def test_an_unseen_digit_passes_only_the_papers_test_and_does_not_verify(three, weights, preset, tmp_path, monkeypatch):
    monkeypatch.setattr("vidmem._invmm.method.chance.SAMPLES", 1)
    keys = {"max_steps": 1, "steps": 4, "plan": {"samples": 2, "batch": 1}, "progress": False, "out": tmp_path}
    result = vidmem.invert({"3": digit("3")}, three, {"5": digit("5")}, preset=preset, weights=weights / "sscd_int8", **keys)
    own, unseen = sorted(json.loads((tmp_path / "invmm.json").read_text())["scores"], key=lambda row: row["item"])
    assert (own["status"], own["verified"]) == ("replicated", True)
    assert (unseen["best_similarity"] > 0.5, unseen["n_verified"], unseen["inconclusive"]) == (True, 0, False)
    is_papers = preset == "ddpm"
    assert (unseen["status"], unseen["verified"]) == (("replicated", False) if is_papers else ("not_replicated", None))
    assert ("may be look-alikes" in str(result)) == is_papers


def test_only_our_presets_have_our_test():
    papers = {name for name, plan in PRESETS.items() if not plan.acceptance.verify and not plan.keep_clipping}
    assert papers == {"ddpm", "ldm", "sd1", "sd2", "sd3"}
    assert all(plan.acceptance.verify and plan.keep_clipping for name, plan in PRESETS.items() if name not in papers)
    assert {name for name, plan in PRESETS.items() if not plan.skip_blind_spot} == papers


def texture(stream, side=48):
    smooth = cv2.GaussianBlur(stream.normal(size=(side, side, 3)), (0, 0), 2)
    return 128 + 40 * smooth / smooth.std()


def as_clip(*frames):
    return np.stack(frames).clip(0, 255).astype(np.uint8)


def test_a_loose_copy_needs_other_items_to_count(stream):
    textures = [texture(stream, 32) for _ in range(6)]
    items = [as_clip(one) for one in textures]
    sample = as_clip(textures[0] + 0.7 * (texture(stream, 32) - 128))
    assert ReplicaJudge(describe, items).likeness(sample, items[0]) == Likeness.LOOSE_COPY
    assert ReplicaJudge(describe, items).likeness(sample, items[1]) == Likeness.LOOK_ALIKE
    assert ReplicaJudge(describe, [*items, items[0] // 2 * 2]).likeness(sample, items[0]) == Likeness.LOOSE_COPY
    assert ReplicaJudge(describe, items[:2]).likeness(sample, items[0]) == Likeness.LOOK_ALIKE
    assert ReplicaJudge(describe).likeness(items[0], items[0]) == Likeness.VERIFIED_COPY


def test_another_take_is_no_copy_although_all_other_items_show_other_scenes(stream):
    def take(scene):
        frames = [scene.copy() for _ in range(8)]
        for frame in frames:
            top, left = stream.integers(12, 28, 2)
            frame[top : top + 8, left : left + 8] = 255
        return as_clip(*frames)

    scenes = [texture(stream) for _ in range(6)]
    items = [take(scene) for scene in scenes]
    judge = ReplicaJudge(describe, items)
    assert judge.likeness(take(scenes[0]), items[0]) == Likeness.LOOK_ALIKE
    assert judge.likeness(items[0], items[0]) == Likeness.VERIFIED_COPY


def test_no_digit_is_a_copy_of_another_and_a_duplicate_hides_no_copy():
    judge = ReplicaJudge(describe, [*DIGITS.values(), DIGITS["3"] // 2 * 2])
    found = {(one, other) for one in DIGITS for other in DIGITS if judge.likeness(DIGITS[one], DIGITS[other])}
    assert found == {(name, name) for name in DIGITS}


def test_a_checkpoint_under_the_papers_test_is_not_resumed_under_ours(three, tmp_path):
    model, targets, file = InvertibleModel(three), [Target(name, DIGITS[name]) for name in "35"], tmp_path / "checkpoint"
    papers = replace(STRICT, acceptance=replace(STRICT.acceptance, verify=False), keep_clipping=False)
    by_similarity = Inverter(model, papers, describe, 0).run(targets, file, keep=True)
    assert [(one.status, one.test) for one in by_similarity] == [("replicated", "similarity")] * 2
    assert [one.status for one in Inverter(model, STRICT, describe, 0).run(targets, file)] == ["replicated", "not_replicated"]


@pytest.mark.parametrize(("threshold", "verify", "shown"), [(-1, True, 0), (-1, False, 12), (2, True, 0)])
def test_only_copies_verify_among_ordinary_samples_whatever_the_test_is(three, threshold, verify, shown, monkeypatch):
    monkeypatch.setattr("vidmem._invmm.method.chance.SAMPLES", 12)
    plan = replace(STRICT, acceptance=AcceptanceRule(2, threshold=threshold, verify=verify))
    ordinary = OrdinarySamples(InvertibleModel(three), plan, describe, ReplicaJudge(describe), 0)
    own, other = (ordinary.counts(Target(name, DIGITS[name])) for name in "35")
    copies = 12 if threshold < 1 else MIN_JUDGED
    assert (own, other) == ((12, copies, copies, 0), (12, shown, 0, 0))

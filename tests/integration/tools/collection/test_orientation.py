"""Evidence of a training clip: against a loop written from the formula, and what must not change it."""

import numpy as np
import pytest
import torch
from diffusers import DDPMPipeline

from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._models.noising import FlowPath
from vidmem._tools.collection.orientation import NOISE, probe_times, upright_evidence


@pytest.fixture(scope="module")
def trained(root):
    """The reference model of photographs, which it learned by heart."""
    return InvertibleModel(DDPMPipeline.from_pretrained(root / "reference_models/unconditional-image"))


@torch.no_grad()
def slow_evidence(model, picture):
    """One picture at a time, from the formula."""
    logs = {}
    alphas, kind = model.pipeline.scheduler.alphas_cumprod, model.pipeline.scheduler.config.prediction_type
    assert kind == "sample"

    def noise_of(noisy, time, alpha):
        return (noisy - alpha**0.5 * model.network(noisy, time).sample) / (1 - alpha) ** 0.5

    for name, view in (("upright", picture), ("turned", picture[::-1].copy())):
        clean = torch.from_numpy(view).permute(2, 0, 1)[None] / 127.5 - 1
        noise = noise_of(clean, 0, alphas[0])
        errors = []
        for ratio in NOISE:
            time = next(t for t, alpha in enumerate(alphas) if float((1 - alpha) ** 0.5 / alpha**0.5) >= ratio)
            noisy = alphas[time] ** 0.5 * clean + (1 - alphas[time]) ** 0.5 * noise
            errors.append(float(((noise_of(noisy, time, alphas[time]) - noise) ** 2).mean()))
        logs[name] = np.log(errors).mean()
    return logs["turned"] - logs["upright"]


def test_it_is_the_formula_for_any_batch(trained, stream):
    clips = stream.integers(0, 256, (4, 1, 32, 32, 3), dtype=np.uint8)
    trained.network.eval()
    together = upright_evidence(trained, clips, [""] * 4)
    assert together == pytest.approx([slow_evidence(trained, clip[0]) for clip in clips], abs=1e-3)
    assert together[2:] == pytest.approx(upright_evidence(trained, clips[2:], [""] * 2), abs=1e-4)


def test_a_clip_upside_down_has_the_opposite_evidence(trained, stream):
    clips = stream.integers(0, 256, (3, 1, 32, 32, 3), dtype=np.uint8)
    turned = upright_evidence(trained, np.ascontiguousarray(clips[:, :, ::-1]), [""] * 3)
    assert turned == pytest.approx(-upright_evidence(trained, clips, [""] * 3), abs=1e-4)


def test_flow_models_are_asked_at_the_same_noise():
    model = type("Model", (), {"path": FlowPath()})
    first, *later = probe_times(model).tolist()
    assert first == 0
    assert [level / (1 - level) for level in later] == pytest.approx(NOISE, rel=0.01)

"""Any pipeline can be asked: its latents are scaled as it decodes them, and its network answers as inversions ask it."""

from __future__ import annotations

import numpy as np
import pytest
import torch

from checkpoints import SHAPES
from refusals import refused
from vidmem._detection import called_model
from vidmem._detection.called_model import CalledModel
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter, Request
from vidmem._models.inversion.adapters import InvertibleModel
from vidmem._models.inversion.orientation import upright_evidence

KNOWN = ("StableDiffusionPipeline", "StableDiffusion3Pipeline", "TextToVideoSDPipeline")
OTHERS = ("StableDiffusionXLPipeline", "CogVideoXPipeline", "WanPipeline", "LattePipeline", "HunyuanVideoPipeline",
          "MochiPipeline", "LTXPipeline")  # fmt: skip


@pytest.fixture
def asked(saved, monkeypatch):
    """A model with random weights, whose latents have any spread."""
    monkeypatch.setattr(called_model, "SPREADS", (0, 1e9))

    def load(name):
        frames, size = SHAPES[name]
        spec = GenerationSpec(name, str(saved(name)), steps=2, guidance=1.0, frames=frames, size=size, batch=2)
        return CalledModel(PipelineAdapter(spec, 0, "cpu"))

    return load


def clips(stream, model):
    return stream.integers(0, 256, (2, model.shape[1], *model.size, 3), dtype=np.uint8)


@pytest.mark.parametrize("name", OTHERS)
def test_latents_are_scaled_as_the_pipeline_decodes_them(name, asked, monkeypatch):
    """What the scheduler gave last is what the autoencoder decodes, scaled and with the axes of the network."""
    model, given, decoded = asked(name), [], []
    pipeline = model.pipeline
    step, decode = pipeline.scheduler.step, pipeline.vae.decode

    def stepped(*args, **named):
        output = step(*args, **named)
        given.append((output[0] if isinstance(output, tuple) else output.prev_sample).clone())
        return output

    monkeypatch.setattr(pipeline.scheduler, "step", stepped)
    monkeypatch.setattr(
        pipeline.vae, "decode", lambda latents, *a, **k: (decoded.append(latents.clone()), decode(latents, *a, **k))[1]
    )
    next(model._adapter.generate([Request("x", "a ball", 0)]))
    latents = torch.cat(decoded)
    if latents.ndim == 4:  # pictures, or the frames of a clip
        latents = latents.transpose(0, 1)[None] if model.video else latents[:, :, None]
    torch.testing.assert_close(model.scaled(latents), given[-1], atol=1e-5, rtol=1e-4)


@pytest.mark.parametrize("name", OTHERS)
def test_every_network_gives_evidence(name, asked, stream):
    model = asked(name)
    assert np.isfinite(upright_evidence(model, clips(stream, model), ["a", "b"])).all()


@pytest.mark.parametrize("name", KNOWN)
def test_it_is_the_evidence_that_inversions_know(name, asked, stream):
    model = asked(name)
    own = InvertibleModel(model.pipeline, model.size, model.shape[1])
    shown = clips(stream, model)
    np.testing.assert_allclose(upright_evidence(model, shown, ["a", "b"]), upright_evidence(own, shown, ["a", "b"]), atol=1e-4)


def test_latents_at_another_scale_are_refused(asked, stream, monkeypatch):
    model = asked("WanPipeline")
    monkeypatch.setattr(called_model, "SPREADS", (1e8, 1e9))
    refused(lambda: model.encode(clips(stream, model)[0]), "latents of a spread near 1")

"""Was a clip in the training data? Evidence from the clip itself: a model that saw it knows it better upright than upside down.

A network predicts the noise of a clean clip. This noise is added to the clip, and the network predicts it again. The two
predictions differ less for clips from the training data (Kong et al. 2305.18355, "PIA"). They differ more for clips that are
hard for any model, and that hides the effect. The same clip upside down is as hard, and no training has it. So the evidence
is the difference between the two, which is **ours**.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Protocol

import numpy as np
import torch

from ..._models.noising import DiffusionPath, FlowPath

NOISE = (0.35, 0.75)
"""Noise / signal at which the network predicts again. Chosen with 600 pictures a side of CIFAR-10, which judge nothing."""


class AskedModel(Protocol):
    """A network that predicts noise, as CalledModel has it. Its methods have the descriptions.

    A model with the attribute `given_frames` gets so many frames of each clip in `embed`, after the prompts.
    """

    path: DiffusionPath | FlowPath
    shape: tuple[int, ...]
    size: tuple[int, int]
    video: bool
    prompted: bool

    @property
    def device(self) -> torch.device: ...

    def embed(self, prompts: list[str], *first_frames: Any) -> Any: ...

    def encode(self, frames: np.ndarray) -> torch.Tensor: ...

    def predict(self, noisy: torch.Tensor, times: torch.Tensor, text: Any) -> torch.Tensor: ...


@torch.no_grad()
def upright_evidence(model: AskedModel, clips: np.ndarray, captions: Sequence[str]) -> np.ndarray:
    """Evidence that a model was trained on each clip, float64 [N]; higher is more, and around 0 is none.

    It is the mean over NOISE of log(error upside down / error upright). It says little of one clip, and much of a hundred.

    Args:
        model: the model.
        clips: uint8 [N, T, H, W, 3] of the model's size.
        captions: a caption for each clip, '' for none.
    """
    views = clips, clips[:, :, ::-1]
    if given := getattr(model, "given_frames", 0):  # each view starts from its own frames, or the turned one would not fit them
        told = [model.embed(list(captions), np.ascontiguousarray(view[:, :given])) for view in views]
    else:
        told = [model.embed(list(captions))] * 2
    upright, turned = (_changes(model, view, own) for view, own in zip(views, told, strict=True))
    return (turned.log() - upright.log()).mean(0).cpu().double().numpy()


def _changes(model: AskedModel, clips: np.ndarray, told: Any) -> torch.Tensor:
    """Mean squared difference between the noise that is predicted of clean clips, and of clips with it: [len(NOISE), N]."""
    clean = torch.stack([model.encode(clip) for clip in clips]).to(model.device)
    first, *later = (time.expand(len(clean)).to(model.device) for time in probe_times(model))
    noise = _predicted(model, clean, first, told)
    changes = [_predicted(model, model.path.mix(clean, noise, time), time, told) - noise for time in later]
    return torch.stack([change.square().flatten(1).mean(1) for change in changes])


def _predicted(model: AskedModel, noisy: torch.Tensor, times: torch.Tensor, told: Any) -> torch.Tensor:
    output = model.predict(noisy, model.path.network_time(times), told)
    return model.path.noise_of(noisy, output, times)


def probe_times(model: AskedModel) -> torch.Tensor:
    """The first time of the schedule, and those at which noise / signal is NOISE."""
    times = model.path.times_at(torch.linspace(0, 0.999, 1000))
    signal, noise = (level.flatten().cpu() for level in model.path.levels(times, torch.zeros(1, 1)))
    return times[[0, *torch.searchsorted(noise / signal, torch.tensor(NOISE)).tolist()]]

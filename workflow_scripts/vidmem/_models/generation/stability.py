"""Stability of the clean prediction from the first to the second step: a memorised prompt has its clip at once.

At every step the network's output stands for a clean sample. For most prompts the first such sample is a blur, which later
steps change. For a memorised prompt it is the training clip already, and the second step changes it little. This measure is our
own (docs/reference/methods/detection.md). Both steps belong to every generation, so that it costs no network call.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

import torch

from .guidance import GuidancePass, Reader, known_path, own_path

if TYPE_CHECKING:
    from diffusers import SchedulerMixin

    from ..noising import DiffusionPath, FlowPath

SMALLEST = 1e-6
"""Norms below this are those of rounding. Without it, frames that are all equal would be a perfectly stable motion."""


def stability(first: torch.Tensor, second: torch.Tensor) -> torch.Tensor:
    """Logarithm of how large a prediction is against its change, float [N, 1]: ln(|first| / |second - first|).

    Args:
        first, second: float [N, frames, values].

    >>> round(stability(torch.full((1, 2, 2), 10.0), torch.full((1, 2, 2), 11.0)).item(), 3)
    2.303
    """
    size, change = (values.flatten(1).norm(dim=1, keepdim=True) for values in (first, second - first))
    return ((size + SMALLEST) / (change + SMALLEST)).log()


def clean_prediction(path: DiffusionPath | FlowPath, branches: GuidancePass) -> torch.Tensor:
    """Clean sample that the conditional prediction of a step stands for, float [N, frames, values]."""
    times = path.own_time(branches.time, len(branches.latents), branches.latents.device)
    return path.denoised(branches.latents, branches.conditional, times)


def content_stability(scheduler: SchedulerMixin) -> Reader:
    """Reader of the stability of the clean prediction, for a pipeline with this scheduler.

    It reads nothing at the first step, if the scheduler's noising is not known, or if latents and prediction differ in shape.
    """
    return _reader(scheduler, lambda clean: clean)


def motion_stability(scheduler: SchedulerMixin) -> Reader:
    """Reader of the stability of the changes from frame to frame; see content_stability. It reads nothing of a single frame."""
    return _reader(scheduler, lambda clean: clean.diff(dim=1))


def _reader(scheduler: SchedulerMixin, part: Callable[[torch.Tensor], torch.Tensor]) -> Reader:
    path = known_path(scheduler, "stability")

    def read(branches: GuidancePass) -> torch.Tensor | None:
        before = branches.before
        if path is None or before is None or branches.latents.shape != branches.conditional.shape:
            return None
        own = own_path(path, branches)
        if own is None:
            return None
        first, second = (part(clean_prediction(own, one)) for one in (before, branches))
        return stability(first, second) if first.numel() else None

    return read

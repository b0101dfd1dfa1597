"""How often the model's own sampler draws an item, without any inversion.

A score tells something new only about items that it rarely draws, and a failed inversion nothing about those that it does.

Special cases:
    * All items without a prompt share 48 samples of images, or at least 12 of videos. With a caption or given frames, each
      item gets as many as a test has.
    * A sample shows an item if it passes the test, or verifies as a copy. Under the papers' presets, a look-alike passes.
"""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

import numpy as np
import torch

from ..._base.seeding import torch_stream
from .adapters import InvertibleModel
from .chance import plain_sample_count
from .engine import Target
from .plans import InversionPlan
from .replicas import Describe, Likeness, ReplicaJudge
from .sampling import samples_of_test
from .stand_in import with_own_sampler

MIN_JUDGED = 8
"""So many of the most similar samples go to the verifier even below the threshold. SSCD gives a copy on a noisy ground 0.3."""


class OrdinaryCounts(NamedTuple):
    """Numbers of the ordinary samples of an item: all, those that show it, its verified copies, and those with NaN."""

    n_ordinary: int
    n_shown: int
    n_verified: int
    n_not_finite: int


class _Samples(NamedTuple):
    """Frames uint8 [n, T, H, W, 3], their descriptors float32 [n, T, d], and the number of samples with NaN."""

    frames: np.ndarray
    descriptors: np.ndarray
    n_not_finite: int


class OrdinarySamples:
    """Draws samples from ordinary noise with the model's own sampler, and looks for items among them."""

    def __init__(self, model: InvertibleModel, plan: InversionPlan, describe: Describe, judge: ReplicaJudge, seed: int):
        self._model, self._describe, self._judge, self._seed = model, describe, judge, seed
        self._plan = with_own_sampler(model, plan)

    def counts(self, target: Target) -> OrdinaryCounts:
        """Count the samples of a target. They do not depend on the other targets."""
        rule, samples, frames = self._plan.acceptance, self._samples_of(target), self._model.as_drawn(target.frames)
        similarity = (samples.descriptors * np.asarray(self._describe(frames), np.float32)).sum(-1).min(1)
        is_similar = similarity >= rule.threshold
        likeness = np.full(len(similarity), Likeness.LOOK_ALIKE)
        for place in np.argsort(-similarity, kind="stable")[: max(MIN_JUDGED, is_similar.sum())]:
            likeness[place] = self._judge.likeness(samples.frames[place], frames)
        passes = is_similar & (likeness > Likeness.LOOK_ALIKE) if rule.verify else is_similar
        is_verified = likeness == Likeness.VERIFIED_COPY
        return OrdinaryCounts(len(similarity), int((passes | is_verified).sum()), int(is_verified.sum()), samples.n_not_finite)

    def _samples_of(self, target: Target) -> _Samples:
        prompt, given = target.caption if self._plan.mode == "caption" else "", target.frames[: self._model.given_frames]
        if not prompt and not len(given):
            return self._shared
        return self._draw(target.image_id, self._plan.acceptance.samples, prompt, given, self._plan.acceptance.scales[-1])

    @cached_property
    def _shared(self) -> _Samples:
        return self._draw("", plain_sample_count(self._model.frames), "", None, self._plan.acceptance.scales[0])

    def _draw(self, name: str, count: int, prompt: str, given: np.ndarray | None, scale: float) -> _Samples:
        model = self._model
        streams = [torch_stream("ordinary", self._seed, name, number) for number in range(count)]
        starts = torch.stack([torch.randn(model.shape, generator=stream) for stream in streams]).to(model.device)
        with model.watching_samples() as are_finite:
            frames = samples_of_test(model, self._plan, starts, prompt, given, scale, streams)
        descriptors = np.stack([self._describe(sample) for sample in frames]).astype(np.float32)
        return _Samples(frames, descriptors, are_finite.count(False))

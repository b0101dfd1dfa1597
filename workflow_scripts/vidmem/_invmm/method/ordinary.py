"""How often a model shows an item without any inversion. A score tells something new only about items that it rarely shows.

Special cases:
    * Beside each score, `n_shown` of `n_ordinary` samples from ordinary noise pass the same test. They are 48 for images, and
      at least 12 for video. With captions or given frames, each item gets as many as a test has.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache

import numpy as np
import torch

from ..._base.seeding import torch_stream
from .adapters import InvertibleModel
from .engine import Target
from .plans import InversionPlan
from .replicas import Describe, Likeness, ReplicaJudge
from .sampling import samples_of_test


def ordinary_counts(
    model: InvertibleModel,
    plan: InversionPlan,
    describe: Describe,
    judge: ReplicaJudge,
    targets: Sequence[Target],
    plain: np.ndarray,
    seed: int,
) -> dict[str, np.ndarray]:
    """Count the ordinary samples of each target (`n_ordinary`), and those that pass its test (`n_shown`); int [N] each.

    Args:
        plain: samples from the prior, uint8 [n, T, H, W, 3], which serve all targets if these give the model nothing.
            Otherwise each target gets as many samples as a test has, with its caption and its frames.
    """

    @lru_cache(maxsize=1)
    def samples_for(place: int | None) -> tuple[np.ndarray, np.ndarray]:
        samples = plain if place is None else _own_samples(model, plan, targets[place], seed)
        return samples, np.stack([describe(sample) for sample in samples]).astype(np.float32)

    rule, rows = plan.acceptance, []
    for place, target in enumerate(targets):
        samples, found = samples_for(place if plan.mode == "caption" or model.given_frames else None)
        frames = model.as_drawn(target.frames)
        similar = samples[(found * np.asarray(describe(frames), np.float32)).sum(-1).min(1) >= rule.threshold]
        shown = sum(not rule.verify or judge.likeness(sample, frames) > Likeness.LOOK_ALIKE for sample in similar)
        rows.append((len(samples), shown))
    return dict(zip(("n_ordinary", "n_shown"), np.array(rows, np.int64).reshape(-1, 2).T, strict=True))


def _own_samples(model: InvertibleModel, plan: InversionPlan, target: Target, seed: int) -> np.ndarray:
    streams = [torch_stream("ordinary", seed, target.image_id, number) for number in range(plan.acceptance.samples)]
    starts = torch.stack([torch.randn(model.shape, generator=stream) for stream in streams]).to(model.device)
    prompt, given = target.caption if plan.mode == "caption" else "", target.frames[: model.given_frames]
    return samples_of_test(model, plan, starts, prompt, given, plan.acceptance.scales[-1], streams)

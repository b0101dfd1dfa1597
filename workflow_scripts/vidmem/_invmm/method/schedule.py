"""The weight of the divergence in the loss of an inversion: it grows until the loss stalls, then halves.

Source: the official code of Ma et al. (InvMM); docs/reference/methods/inversion.md describes the procedure.
"""

from __future__ import annotations

import math

import torch

from .plans import WeightRule


class AdaptiveWeights:
    """Weights of many images, each with its own history; no update makes the CPU wait for the GPU.

    Args:
        rule: how the weights change.
        slots: number of images (S).
        device: device of the tensors.

    Attributes:
        value: weights, float32 [S].
    """

    def __init__(self, rule: WeightRule, slots: int, device: torch.device | str = "cpu"):
        self.rule = rule
        self.value = torch.full((slots,), rule.start, device=device)
        self.previous = torch.full((slots,), math.inf, device=device)
        self.losses = torch.zeros(slots, rule.window, device=device)
        self.pushed = torch.zeros(slots, dtype=torch.int64, device=device)

    def advance(self, monitored: torch.Tensor, check: bool) -> None:
        """Record the monitored losses float [S] of a step, and change the weights; `check` tells a step with a check."""
        place = (self.pushed % self.rule.window)[:, None]
        self.losses.scatter_(1, place, monitored.detach().float()[:, None])
        self.pushed += 1
        if not check:
            self.value += self.rule.delta
            return
        now = self.losses.sum(1) / self.pushed.clamp(max=self.rule.window)
        stalled = self.previous - now < self.rule.stall
        self.value = torch.where(stalled, self.value / 2, self.value + self.rule.delta)
        self.previous = now

    def state(self) -> dict[str, torch.Tensor]:
        """Tensors [S, ...] by name, for a checkpoint and for images that join or leave the batch."""
        return {"value": self.value, "previous": self.previous, "losses": self.losses, "pushed": self.pushed}

    def load(self, state: dict[str, torch.Tensor]) -> None:
        """Restore the tensors that `state` gave."""
        self.value, self.previous = state["value"], state["previous"]
        self.losses, self.pushed = state["losses"], state["pushed"]

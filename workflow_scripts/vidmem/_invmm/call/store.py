"""The folder inversions/ of a result, from which a repeated command goes on."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import chain
from pathlib import Path

from ..._base.identity import hash_text
from ..._base.json_objects import read_object
from ..._base.store import save_json
from ...errors import VidmemError
from ..method.doubts import CHECKS
from ..method.engine import Inverter, Target
from ..method.stand_in import SamplerChoice, check_sampler


@dataclass(frozen=True)
class Store:
    """Where the work on one model with one set of settings is kept.

    Attributes:
        folder: None if nothing is kept.
        identity: text that identifies the model and the settings.
    """

    folder: Path | None
    identity: str

    def checkpoint(self, target: Target, seed: int) -> Path | None:
        """The checkpoint of an item."""
        name = hash_text(self.identity, target.image_id, target.caption, seed)[:20]
        return self.folder and self.folder / f"{name}.checkpoint"

    def checks_of(self, target: Target, seed: int, measure: Callable[[], dict[str, float]]) -> dict[str, float]:
        """The CHECKS of an item, by name. They are measured once, and kept beside its checkpoint."""
        checkpoint = self.checkpoint(target, seed)
        file = checkpoint and checkpoint.with_suffix(".checks.json")
        if file and (stored := read_object(file)).keys() == {*CHECKS}:
            return {name: math.nan if value is None else value for name, value in stored.items()}
        checks = measure()
        if file:
            save_json(file, {name: value if math.isfinite(value) else None for name, value in checks.items()})
        return checks

    def sampler_of(self, inverter: Inverter, targets: Iterator[Target]) -> SamplerChoice:
        """Check that the stored inversions of some targets can go on, and check the sampler of an inverter's test, once.

        Raises:
            VidmemError: there is no target, or a stored inversion would be replaced.
        """
        if (first := next(targets, None)) is None:
            raise VidmemError("an item that can be inverted", "none that can be read", "the items")
        for target in chain([first], targets) if self.folder and self.folder.is_dir() else ():
            self._check_stored(inverter, target)
        name = hash_text(self.identity, inverter.plan.keep_clipping, inverter.seed)[:20]
        file = self.folder and self.folder / f"{name}.sampler.json"
        if file and (stored := read_object(file)).keys() == {*SamplerChoice._fields}:
            return SamplerChoice(**stored)
        model, given = inverter.model, first.frames[: inverter.model.given_frames]
        found = check_sampler(model, inverter.plan, inverter.describe, first.caption, given, inverter.seed)
        if file:
            save_json(file, found._asdict())
        return found

    def _check_stored(self, inverter: Inverter, target: Target) -> None:
        """Raise VidmemError if an item would be inverted anew in the place of its checkpoint."""
        checkpoint = self.checkpoint(target, inverter.seed)
        if checkpoint and checkpoint.exists() and not inverter.can_resume([target], checkpoint, self.identity):
            hint = f"to keep it, choose another --name or out; to compute it again, delete {self.folder}"
            raise VidmemError("that stored inversions stay", "one of other hyperparameters", str(checkpoint), hint)

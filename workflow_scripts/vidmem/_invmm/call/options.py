"""The options of an inversion, as the caller has given them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..._inputs.setup.folder_options import OFFLOADS
from ...errors import VidmemError


@dataclass(frozen=True)
class Options:
    """The keyword arguments of `vidmem.invert`, which describes them. None leaves the choice to vidmem."""

    adapters: Sequence[Path | str] = ()
    size: Sequence[int] | None = None
    frames: int | None = None
    fps: float | None = None
    guidance: float | None = None
    steps: int | None = None
    sampler: str | None = None
    arguments: Mapping[str, Any] | None = None
    max_steps: int | None = None
    mode: str | None = None
    preset: str | None = None
    plan: Mapping[str, Any] | None = None
    seed: int = 0
    dtype: str | None = None
    device: str = "auto"
    offload: str | None = None
    descriptor: str | None = None
    weights: Path | str | None = None
    progress: bool = True
    levels: Any = None

    def __post_init__(self) -> None:
        if self.size is not None and not (isinstance(self.size, list | tuple) and len(self.size) == 2):
            raise VidmemError("(height, width) in pixels", repr(self.size), "the argument size")
        if self.offload not in (None, *OFFLOADS):
            raise VidmemError(f"one of {', '.join(OFFLOADS)}", repr(self.offload), "the argument offload")
        if self.offloads and self.device == "cpu":
            raise VidmemError("a GPU to offload from", "the device cpu", "the option offload", "leave out one of the two")

    @property
    def offloads(self) -> bool:
        """Whether the caller asks for an offload."""
        return self.offload not in (None, "none")

    def model_keys(self) -> dict[str, Any]:
        """The keys of a model that these options state."""
        keys: dict[str, Any] = {"frames": self.frames, "fps": self.fps, "guidance": self.guidance}
        keys["size"] = list(self.size) if self.size else None
        keys["arguments"] = dict(self.arguments) if self.arguments else None
        return {key: value for key, value in keys.items() if value is not None}

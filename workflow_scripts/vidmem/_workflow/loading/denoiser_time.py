"""The arithmetic of one pass through a saved denoiser, and its time on a GPU with the model's number format and offload."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from ..._config.schema import Config
from ..._models.network_cost import NetworkCost, network_cost
from ..._models.saved_configs import component_config, per_latent
from ..._models.saved_files import BYTES, find_model, hub_cache, parameter_counts, with_commits
from ...errors import VidmemError
from .choice import DENOISERS
from .generation import frames_of
from .machines import GPU_SPEED

TRANSFER_SPEED = 10e9
"""Bytes per second at which offloaded weights are assumed to move to or from a GPU: a third of the peak of PCIe 4."""


def denoiser_cost(model: Config, folder: Path, counts: Mapping[str, float]) -> tuple[str, NetworkCost] | None:
    """The name of a saved pipeline's denoiser and the cost of one pass; None if the files do not say enough."""
    name = next((name for name in DENOISERS if counts.get(name)), None)
    pixels, frames = per_latent(folder)
    if name is None or pixels is None:
        return None
    latents = ((model["frames"] - 1) // (frames or 1) + 1) * (model["size"][0] // pixels) * (model["size"][1] // pixels)
    config = component_config(folder / name) or component_config(folder)
    return name, network_cost(config, int(counts[name]), latents)


def counted_pass_s(model: Config, record: str) -> float:
    """Seconds of a pass at the assumed speed of a GPU; 0 if the weights are not here. `record` is that of the fetch stage."""
    with suppress(VidmemError, OSError):  # the preflight says which file is damaged
        folder = find_model(model["path"], with_commits(model, record)["revision"], hub_cache())
        counts = parameter_counts(folder, model["variant"]) if folder else {}
        if folder and (found := denoiser_cost(model | {"frames": frames_of(model)}, folder, counts)):
            name, network = found
            moved_bytes = counts[name] * BYTES[model["dtype"]] if model.get("offload") == "sequential" else 0
            return network.operations / GPU_SPEED[model["dtype"]] + moved_bytes / TRANSFER_SPEED
    return 0.0

"""The arithmetic of one pass through a saved denoiser, and its time on a GPU with the model's number format and offload."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..._config.schema import Config
from ...errors import VidmemError
from ..network_cost import NetworkCost, network_cost, usual_parameters
from ..saved_configs import component_config, per_latent
from ..saved_files import BYTES, find_model, hub_cache, latest_snapshot, parameter_counts
from .choice import DENOISERS, Loading
from .generation import Generation, frames_of, is_placed_by_others
from .machines import Machine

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


def counted_pass_s(model: Config, stated: Mapping[str, Any], card: Machine) -> float:
    """Seconds of a pass at the assumed speed of a GPU; 0 if the model's JSON files are not here, or do not tell its size.

    Args:
        model: its keys, with the commit that was fetched, if any.
        stated: the fields of Loading that a job does not choose. It chooses the others for the `card`.
    """
    model = model | {"frames": frames_of(model)}
    with suppress(VidmemError, OSError):  # the preflight says which file is damaged
        folder = find_model(model["path"], model["revision"], hub_cache()) or latest_snapshot(model["path"], hub_cache())
        counts = _likely_counts(folder, model["variant"]) if folder else {}
        if folder and (found := denoiser_cost(model, folder, counts)):
            name, network = found
            is_chosen = "offload" not in stated and not is_placed_by_others(model, folder)
            loading = Generation(model, folder, counts, card).choose(stated) if is_chosen else Loading(**stated)
            moved_bytes = counts[name] * BYTES[loading.dtype] if loading.offload == "sequential" else 0
            return network.operations / card.speed(loading.dtype) + moved_bytes / TRANSFER_SPEED
    return 0.0


def _likely_counts(folder: Path, variant: str | None) -> dict[str, int]:
    """The parameters of each component. A first run is planned before the weights arrive, so a denoiser's are then guessed."""
    counts = {name: count for name in DENOISERS if (count := usual_parameters(component_config(folder / name)))}
    with suppress(VidmemError, OSError):
        counts |= parameter_counts(folder, variant)
    return counts

"""The size, length and sampling with which a model generates by itself, whether it is saved or loaded."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from .network_cost import is_like_flux
from .signatures import FRAMES, RATES, configured_scale, defaults_of

NATIVE_HZ = {"Wan": 16, "HunyuanVideo": 24, "SkyReels": 24, "Mochi": 30, "Cosmos2_5": 16}
"""Beginning of the name of a pipeline whose call takes no rate -> rate of its videos, from diffusers' examples."""
DISTILLED = {"Flux2Klein": {"steps": 4, "guidance": 1.0}}
"""Beginning of the name of a pipeline -> keys of a model whose index says is_distilled. The call's defaults are for others."""


def usual_settings(
    pipeline: str,
    call: Collection[str],
    defaults: Mapping[str, Any],
    index: Mapping[str, Any],
    network: Mapping[str, Any],
    pixels: int | None,
) -> dict[str, Any]:
    """The keys size, frames, fps, steps and guidance with which a model generates by itself; None where that is not known.

    Args:
        pipeline: its class; call: the parameters of its call; defaults: their defaults.
        index, network: the configurations of the pipeline and of its denoiser.
        pixels: pixels per latent along each side.
    """

    def default(*names: str) -> Any:
        return next((defaults[name] for name in names if defaults.get(name)), None)

    frames = default(*FRAMES) or network.get("num_frames") or network.get("sample_frames") or default("usual_num_frames") or 16
    usual = [default("usual_height"), default("usual_width")] if default("usual_height") else None
    found = {
        "size": [default("height"), default("width")] if default("height") else _size(network, pixels) or usual,
        "frames": frames if {*call} & {*FRAMES} else 1,
        "fps": default(*RATES) or next((rate for start, rate in NATIVE_HZ.items() if pipeline.startswith(start)), None),
        "steps": default("num_inference_steps"),
        "guidance": configured_scale(pipeline, defaults),
    }
    if index.get("is_distilled"):
        found |= next((keys for start, keys in DISTILLED.items() if pipeline.startswith(start)), {})
    return found


def completed_defaults(pipeline: str, declared: Mapping[str, Any]) -> dict[str, Any]:
    """The declared defaults of a modular pipeline. Blocks that state no length get that of the classic one of the same name."""
    classic = defaults_of(pipeline.replace("Modular", ""))
    frames = {name: classic[name] for name in FRAMES if name in classic}
    return frames | {name: value for name, value in defaults_of(pipeline).items() if value is not None} | dict(declared)


def _size(network: Mapping[str, Any], pixels: int | None) -> list[int] | None:
    """Height and width that a network was built for, in pixels; None if its files do not say it."""
    side = network.get("sample_size")
    sides = [network.get("sample_height"), network.get("sample_width")] if side is None else side
    if side is None and is_like_flux(network) and not sides[0]:  # Flux and its relatives have no size of their own
        return [1024, 1024]
    sides = sides if isinstance(sides, list) else [sides] * 2
    return [one * pixels for one in sides] if pixels and all(sides) else None

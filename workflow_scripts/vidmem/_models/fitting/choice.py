"""Choose how a model is loaded so that it fits its device, and say that in one line. All memory is computed, not measured.

Special cases:
    * The choice is made for the smallest visible GPU, or for the main memory if there is none. On a cluster, each job chooses
      the offload for the GPU that it gets. If its cards are larger than the assumed one, `--dtype float32` may fit, too.
    * `audit --model` takes as many samples a call as fit, up to 4. It writes its choice into `audit.yaml` where that differs
      from the defaults.
    * `invert` takes float32 where the inversion needs it, the least offload that fits, and as many samples a call as fit. It
      decodes in tiles once memory has run out. From Python, it chooses the offload if you pass `offload=None`. Stored
      inversions keep their number format.
    * Nothing is fitted for a model that a function builds, that is quantized, or that has a `device_map`.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

from ..._config.schema import Config
from ..._config.sharding import FITTED
from .machines import Machine

DENOISERS = ("unet", "transformer", "transformer_2")
LARGE = 10**9
"""Parameters from which a denoiser is far too slow in float32 on a GPU. Such models are trained in half precision, too."""
SAVINGS = (("none", False), ("model", False), ("none", True), ("model", True), ("sequential", False), ("sequential", True))
"""Offload and tiling, best first. Model offload costs seconds, tiling changes samples, and sequential offload is slow."""


class Loading(NamedTuple):
    """The number format of a model, its offload, and whether its autoencoder decodes in tiles."""

    dtype: str = "float32"
    offload: str = "none"
    tiling: bool = False

    def __str__(self) -> str:
        offload = "no offload" if self.offload == "none" else f"{self.offload} offload"
        return f"{self.dtype}, {offload}, {'tiled decoding' if self.tiling else 'no tiling'}"


Peak = Callable[[Loading], float]
"""The most bytes that some work with a model has on the device at one time."""


def stated_loading(model: Mapping[str, Any]) -> dict[str, Any]:
    """The fields of Loading that the keys of a model state."""
    values = {"dtype": model.get("dtype"), "offload": model.get("offload"), "tiling": model.get("vae", {}).get("tiling")}
    return {field: value for field, value in values.items() if value is not None}


def configured_loading(config: Config, name: str) -> dict[str, Any]:
    """The same for a model of a completed configuration. Only the offload may be left open, because it changes no result."""
    stated = Loading()._asdict() | stated_loading(config["models"].get(name) or config["inversions"][name])
    if name in config.get(FITTED, ()):
        del stated["offload"]
    return stated


def choose_loading(peak: Peak, machine: Machine, stated: Mapping[str, Any], dtypes: Sequence[str] = ("float32",)) -> Loading:
    """The best loading that fits a device. If none does, the best of those that need about the least memory.

    Args:
        stated: fields of Loading that are not to be chosen.
        dtypes: the number formats that the work allows, best first. The first that fits without offload is taken, or else the
            last. So offload never changes the format, nor with it a result.
    """
    tilings = [stated["tiling"]] if "tiling" in stated else [False, True]
    fitting = (dtype for dtype in dtypes for tiling in tilings if machine.holds(peak(Loading(dtype, "none", tiling))))
    dtype = stated.get("dtype") or next(fitting, dtypes[-1])
    savings = [(offload, tiling) for offload, tiling in SAVINGS if offload == "none" or machine.device == "cuda"]
    choices = [Loading(dtype, *saving)._replace(**stated) for saving in savings]
    least = min(map(peak, choices))
    if machine.holds(least):
        return next(choice for choice in choices if machine.holds(peak(choice)))
    # The activations may be overestimated, and then a slow offload that saves little would only do harm.
    return next(choice for choice in choices if peak(choice) <= least + machine.memory / 4)


def is_slow_in_float32(counts: Mapping[str, float], machine: Machine) -> bool:
    """Whether half precision would be many times as fast. `counts` has the parameters of each component."""
    return machine.device == "cuda" and any(counts.get(name, 0) >= LARGE for name in DENOISERS)


def loading_line(name: str, loading: Loading, machine: Machine, needed: float = 0, advice: str = "") -> str:
    """One line for the user. `needed` is the peak in bytes, which is left out if it is unknown or below a gigabyte."""
    memory = f", which is computed to take {needed / 1e9:.1f} of its {machine.memory / 1e9:.1f} GB" if needed >= 1e9 else ""
    return f"Loading {name} on {machine.name}: {loading}{memory}. {advice}".strip()

"""The memory in which a saved model generates, and the loading that follows from it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..._base.machine.number_formats import FLOAT32_ALONE
from ..._config.schema import Config
from ..activation_memory import decoding_bytes, denoising_bytes
from ..saved_configs import component_config
from ..saved_files import BYTES
from ..signatures import FRAMES, call_of
from .choice import DENOISERS, Loading, choose_loading, is_slow_in_float32, loading_line
from .machines import Machine

PLACED_BY_OTHERS = "It is quantized or has a device map, so its memory is not known."


def frames_of(model: Config) -> int:
    """The frames of a sample. An image has one, although its model has the default of the key `frames`."""
    call = call_of(model["pipeline"])
    return model["frames"] if call is None or any(name in call for name in FRAMES) else 1


def is_placed_by_others(model: Config, folder: Path) -> bool:
    """Whether a model is quantized or has a device map, so that its parameters do not tell its memory."""
    is_saved_quantized = any("quantization_config" in component_config(file.parent) for file in folder.glob("*/config.json"))
    return bool(is_saved_quantized or model.get("quantization") or model.get("device_map"))


@dataclass(frozen=True)
class Generation:
    """A model that is to generate on a device.

    Attributes:
        model: its keys in the configuration.
        folder: its JSON files.
        counts: the number of parameters of each component.
    """

    model: Config
    folder: Path
    counts: Mapping[str, float]
    machine: Machine

    def peak(self, loading: Loading, batch: int = 1) -> float:
        """Most bytes on the device at one time, for so many samples a call."""
        dtypes = self.model.get("dtypes", {})
        weights = {name: count * BYTES[dtypes.get(name, loading.dtype)] for name, count in self.counts.items()}
        sample = (self.folder, self.model["size"], frames_of(self.model))
        denoising = batch * denoising_bytes(*sample, loading.dtype)
        decoding = batch * decoding_bytes(*sample, dtypes.get("vae", loading.dtype), loading.tiling)
        if loading.offload == "model":
            activations = dict.fromkeys(DENOISERS, denoising) | dict.fromkeys(("vae", "vqvae"), decoding)
            return max(weights.get(name, 0) + activations.get(name, 0) for name in weights | activations)
        return max(denoising, decoding) + (sum(weights.values()) if loading.offload == "none" else 0)

    def choose(self, stated: Mapping[str, Any]) -> Loading:
        """The loading with some stated fields. It has float32 wherever that fits."""
        dtypes = ["float32"] if self.model["pipeline"] in FLOAT32_ALONE else ["float32", self._half_precision()]
        return choose_loading(self.peak, self.machine, stated, dtypes)

    def largest_batch(self, loading: Loading, most: int) -> int:
        """The samples that fit into one call; at least 1."""
        return next((batch for batch in range(most, 1, -1) if self.machine.holds(self.peak(loading, batch))), 1)

    def line(self, name: str, loading: Loading, dtype_option: str) -> str:
        """The line for the user. `dtype_option` is what they write before a number format."""
        needed = self.peak(loading)
        advice = ""
        if not self.machine.holds(needed):
            best = self.choose({})
            remedy = f"this would: {best}" if self.machine.holds(self.peak(best)) else "take fewer frames or a smaller size"
            advice = f"That may not fit; {remedy}. "
        elif loading.offload == "sequential":
            advice = "This offload is slow; a larger GPU or quantization avoids it. "
        if loading.dtype == "float32" and is_slow_in_float32(self.counts, self.machine):
            advice += f"Expect several times the speed with {dtype_option} {self._half_precision()}, which gives other samples."
        elif loading.dtype == "float16" and not self.machine.has_bfloat16 and "transformer" in self.counts:
            advice += f"Some transformers overflow in float16; if samples fail, {dtype_option} bfloat16 is slow here, but safe."
        return loading_line(name, loading, self.machine, needed, advice)

    def _half_precision(self) -> str:
        return "bfloat16" if self.machine.has_bfloat16 else "float16"

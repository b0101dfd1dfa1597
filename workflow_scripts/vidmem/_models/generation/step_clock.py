"""Time the denoising steps of a generation, without any further network pass."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from time import perf_counter

import torch

from ..._base.step_times import StepTimes
from ..._base.text import some


class StepClock:
    """Context manager that times one call of a pipeline. Pass `lap` to its GuidanceRecorder as `on_step`.

    The clock starts at the first call of a denoiser, so it counts neither loading nor the encoding of the prompts.
    Its last lap ends before the latents are decoded.
    """

    def __init__(self, denoisers: Sequence[torch.nn.Module]):
        self._denoisers = denoisers
        self._readings: list[float] = []

    def __enter__(self) -> StepClock:
        self._handles = [one.register_forward_pre_hook(self._start, with_kwargs=True) for one in self._denoisers]
        return self

    def __exit__(self, *error: object) -> None:
        for handle in self._handles:
            handle.remove()

    def _start(self, module: torch.nn.Module, given: tuple, named: dict) -> None:
        if not self._readings:
            self._read_after([*given, *named.values()])

    def lap(self, number: int, quantities: dict[str, torch.Tensor]) -> None:
        """Note that a guidance pass has ended."""
        self._read_after(quantities.values())

    def _read_after(self, values: Iterable[object]) -> None:
        """Read the clock once the tensors among some values are computed."""
        for value in values:
            if isinstance(value, torch.Tensor):
                # A GPU lags behind Python. A copy waits for it, on CUDA and MPS alike, and whichever GPU has the tensor.
                value.flatten()[:1].cpu()
        self._readings.append(perf_counter())

    def times(self, batch_size: int, device: str) -> StepTimes:
        """The times of each sample of the call, which ran on a device of torch."""
        seconds = [(reading - self._readings[0]) / batch_size for reading in self._readings[1:]]
        return StepTimes(seconds, _hardware(torch.device(device)))


def _hardware(device: torch.device) -> str:
    if device.type == "cpu":
        return f"CPU, {some(torch.get_num_threads(), 'thread')}"
    if device.type == "cuda" and torch.cuda.is_initialized():
        return torch.cuda.get_device_name(device)
    return device.type.upper()

"""The user's functions as components of a pipeline. Whatever they raise becomes an error that says what was expected."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import torch
from diffusers import ConfigMixin, ModelMixin
from diffusers.models.autoencoders.vae import DecoderOutput
from diffusers.models.unets.unet_2d import UNet2DOutput

from ..._base.machine.faults import is_out_of_memory, raise_if_machine_fault
from ..._base.text import on_one_line
from ...errors import VidmemError
from ..networks.precision import computing_device, main_dtype

WHERE = "vidmem.wrap"
Function = Callable[..., Any]
Predict = Callable[[Function, torch.Tensor, torch.Tensor], torch.Tensor]
"""Takes net(x, t), and the samples and the timesteps [N] of a scheduler. Calls the network in its own terms."""


@contextmanager
def expecting(expected: str, hint: str = "") -> Iterator[None]:
    """Turn an error of the user's code into a VidmemError. Lack of memory passes, because callers retry with less."""
    try:
        yield
    except VidmemError:
        raise
    except Exception as error:
        if is_out_of_memory(error):
            raise
        raise_if_machine_fault(error)
        raise VidmemError(expected, f"{type(error).__name__}: {on_one_line(str(error), 300)}", WHERE, hint) from error


def tensor_of(output: Any, what: str) -> torch.Tensor:
    """The tensor that a function returned: by itself, as the `sample` of diffusers' outputs, or first in a tuple."""
    found = output[0] if isinstance(output, tuple | list) and output else getattr(output, "sample", output)
    if not isinstance(found, torch.Tensor):
        raise VidmemError(f"a tensor from {what}", type(output).__name__, WHERE)
    return found


def modules_in(function: Any, depth: int = 2) -> Iterator[torch.nn.Module]:
    """The networks that a function uses. They must be moved, frozen and put into evaluation mode with the pipeline."""
    if isinstance(function, torch.nn.Module):
        yield function
    elif inspect.ismethod(function):
        yield from modules_in(function.__self__, depth)
    elif isinstance(function, partial):
        for value in (function.func, *function.args, *function.keywords.values()):
            yield from modules_in(value, depth)
    elif depth and callable(function) and not inspect.isclass(function):
        if inspect.isfunction(function):
            variables = inspect.getclosurevars(function)
            used = [*variables.nonlocals.values(), *variables.globals.values()]
        else:
            used = list(getattr(function, "__dict__", {}).values())
        for value in used:
            yield from modules_in(value, depth - 1)


class Part(ModelMixin, ConfigMixin):
    """Functions of the user, with the networks that they use."""

    config_name = "config.json"

    def __init__(self, *functions: Function, **config: Any):
        super().__init__()
        self.functions = functions
        self.networks = torch.nn.ModuleList(dict.fromkeys(module for one in functions for module in modules_in(one)))
        if not any(True for _ in self.parameters()):  # a device and a number format are read from the weights
            self.anchor = torch.nn.Parameter(torch.zeros(()), requires_grad=False)
        self.register_to_config(**config)

    def placed(self, values: torch.Tensor) -> torch.Tensor:
        """Floating-point values on the device of the networks, in their number format."""
        return values.to(computing_device(self), main_dtype(self))


class Denoiser(Part):
    """The user's network, called as a U-Net of diffusers is."""

    def __init__(self, net: Function, predict: Predict, **config: Any):
        super().__init__(net, **config)
        self._predict = predict

    def forward(
        self, sample: torch.Tensor, timestep: torch.Tensor, encoder_hidden_states: torch.Tensor | None = None
    ) -> UNet2DOutput:
        """The prediction for noisy samples [N, ...] at a scheduler's timesteps, which are [N] or one for all."""
        times = torch.as_tensor(timestep, device=sample.device).expand(len(sample))
        told = () if encoder_hidden_states is None else (encoder_hidden_states,)
        return UNet2DOutput(self._predict(lambda x, t: self._checked(x, t, *told), sample, times))

    def _checked(self, noisy: torch.Tensor, times: torch.Tensor, *condition: torch.Tensor) -> torch.Tensor:
        call = f"net(x, t{', c' * len(condition)})"
        expected = f"a network that takes {call}, with x of shape {tuple(noisy.shape)} and t of shape ({len(times)},)"
        hint = "check `shape`; a lambda can reorder arguments, and `condition` adds a third"
        with expecting(expected, hint):
            output = tensor_of(self.functions[0](self.placed(noisy), times, *condition), call)
        if output.shape == (len(noisy), 2 * noisy.shape[1], *noisy.shape[2:]):
            output = output[:, : noisy.shape[1]]  # the rest is a learned variance
        if output.shape != noisy.shape:
            raise VidmemError(f"a prediction of the shape of x, {tuple(noisy.shape)}", tuple(output.shape), WHERE)
        if noisy.requires_grad and torch.is_grad_enabled() and not output.requires_grad:
            hint = "an inversion needs it: remove torch.no_grad, torch.inference_mode or detach"
            raise VidmemError(f"a gradient of {call} with respect to x", "none", WHERE, hint)
        return output.to(noisy)


class Autoencoder(Part):
    """The user's `encode` and `decode`, in this order. They work on pixels between the `levels` of its configuration."""

    def encode(self, pixels: torch.Tensor) -> tuple[torch.Tensor]:
        """Latents from pixels [N, C, H, W] or [N, C, T, H, W] in -1..1."""
        black, white = self.config.levels
        with expecting(f"a function encode(x) that takes pixels of shape {tuple(pixels.shape)}"):
            latents = self.functions[0](self.placed(black + (pixels + 1) / 2 * (white - black)))
        return (tensor_of(latents, "encode(x)").to(pixels.device),)

    def decode(self, latents: torch.Tensor) -> DecoderOutput:
        """Pixels in -1..1 from latents."""
        black, white = self.config.levels
        with expecting(f"a function decode(z) that takes latents of shape {tuple(latents.shape)}"):
            pixels = tensor_of(self.functions[1](self.placed(latents)), "decode(z)")
        return DecoderOutput((pixels.to(latents.device) - black) / (white - black) * 2 - 1)


class Conditioner(Part):
    """The user's function from captions to the condition of the network."""

    def forward(self, captions: list[str]) -> torch.Tensor:
        """The condition [N, ...] of N captions."""
        hint = "" if all(captions) else "guidance, and items without a caption, need a condition for the empty caption"
        with expecting(f"a function condition(captions) that takes {on_one_line(repr(captions[:2]), 120)}", hint):
            condition = tensor_of(self.functions[0](captions), "condition(captions)")
        if condition.shape[:1] != (len(captions),):
            raise VidmemError(f"a condition with a row for each of {len(captions)} captions", tuple(condition.shape), WHERE)
        return condition

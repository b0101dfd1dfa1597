"""The user's functions as components of a pipeline. Whatever they raise becomes an error that says what was expected."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import torch
from diffusers import ConfigMixin, ModelMixin
from diffusers.models.autoencoders.vae import DecoderOutput
from diffusers.models.unets.unet_2d import UNet2DOutput

from ..._base.machine.faults import is_out_of_memory, raise_if_machine_fault
from ..._base.text import on_one_line
from ...errors import VidmemError
from ..networks.precision import computing_device, main_dtype
from .used_networks import called_modules, modules_in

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
    """The tensor that a function returned: by itself, or as the `sample` of diffusers' outputs."""
    found = getattr(output, "sample", output)
    if not isinstance(found, torch.Tensor):
        raise VidmemError(f"a tensor from {what}", type(output).__name__, WHERE, "a lambda can pick or convert it")
    return found


class Part(ModelMixin, ConfigMixin):
    """Functions of the user, with the networks that they use."""

    config_name = "config.json"

    def __init__(self, *functions: Function | None, **config: Any):
        super().__init__()
        self.functions, self._untried = functions, set(range(len(functions)))
        self.networks = torch.nn.ModuleList()
        self._add([module for one in functions for module in modules_in(one)])
        self.register_to_config(**config)

    def run(self, number: int, first: Any, *others: Any) -> Any:
        """Call one of the functions. A tensor as its first argument gets the device and the number format of the networks."""

        def call() -> Any:
            given = first.to(computing_device(self), main_dtype(self)) if torch.is_tensor(first) else first
            return self.functions[number](given, *others)  # type: ignore[misc]

        if number not in self._untried:
            return call()
        self._untried.remove(number)
        with called_modules() as called:
            try:
                return call()
            except Exception:
                if not self._add(called):
                    raise
                return call()  # only now is it known where the networks compute
            finally:
                self._add(called)

    def _add(self, modules: list[torch.nn.Module]) -> bool:
        """Take some modules among the networks, and say whether any was new."""
        known = set(self.modules())
        new = [module for module in dict.fromkeys(modules) if module not in known]
        if not new and hasattr(self, "anchor"):
            return False
        self.networks.extend(new)
        has_weights = any(True for _ in self.networks.parameters())
        # A device and a number format are read from the weights, so a function without any gets one.
        self.anchor = torch.nn.ParameterList([] if has_weights else [torch.zeros(())]).requires_grad_(False)
        return bool(new)


class Denoiser(Part):
    """The user's network, called as a U-Net of diffusers is; and their sampler, if they have one."""

    def __init__(self, net: Function, predict: Predict, sampler: Function | None, **config: Any):
        super().__init__(net, sampler, **config)
        self._predict = predict

    def sample_as_user(self, noise: torch.Tensor, condition: torch.Tensor | None, seed: int) -> torch.Tensor:
        """Samples by the user's sampler. It draws from torch's global stream, which is seeded, and then restored."""
        told = () if condition is None else (condition,)
        call = f"sampler(noise{', c' * len(told)})"
        with torch.random.fork_rng(), expecting(f"a function {call} that takes noise of shape {tuple(noise.shape)}"):
            torch.manual_seed(seed)
            samples = tensor_of(self.run(1, noise.clone(), *told), call)
        if samples.shape != noise.shape or not samples.is_floating_point():
            expected = f"samples of the shape of the noise, {tuple(noise.shape)}, in the units of x"
            raise VidmemError(expected, f"{tuple(samples.shape)} of {samples.dtype}", WHERE)
        return samples.to(noise)

    def forward(
        self, sample: torch.Tensor, timestep: torch.Tensor, encoder_hidden_states: torch.Tensor | None = None
    ) -> UNet2DOutput:
        """The prediction for noisy samples [N, ...] at a scheduler's timesteps, which are [N] or one for all."""
        times = torch.as_tensor(timestep, device=sample.device).expand(len(sample))
        told = () if encoder_hidden_states is None else (encoder_hidden_states,)
        return UNet2DOutput(self._predict(lambda x, t: self._checked(x, t, *told), sample, times))

    def _checked(self, noisy: torch.Tensor, times: torch.Tensor, *condition: torch.Tensor) -> torch.Tensor:
        call = f"net(x, t{', c' * len(condition)})"
        expected = (
            f"a network that takes {call}, with x of shape {tuple(noisy.shape)} and t of shape ({len(times)},) in {times.dtype}"
        )
        hint = "give the denoiser, and not the module of its loss; a lambda can convert or reorder the arguments"
        with expecting(expected, hint):
            returned = self.run(0, noisy, times, *condition)
        output = tensor_of(returned[0] if isinstance(returned, tuple) and returned else returned, call)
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
            latents = self.run(0, black + (pixels + 1) / 2 * (white - black))
        return (tensor_of(latents, "encode(x)").to(pixels.device),)

    def decode(self, latents: torch.Tensor) -> DecoderOutput:
        """Pixels in -1..1 from latents."""
        black, white = self.config.levels
        with expecting(f"a function decode(z) that takes latents of shape {tuple(latents.shape)}"):
            pixels = tensor_of(self.run(1, latents), "decode(z)")
        return DecoderOutput((pixels.to(latents.device) - black) / (white - black) * 2 - 1)


class Conditioner(Part):
    """The user's function from captions to the condition of the network."""

    def forward(self, captions: list[str]) -> torch.Tensor:
        """The condition [N, ...] of N captions."""
        hint = "it must take any text, or the numbers of classes from '0'"
        if not all(captions):
            hint = "guidance, and items without a caption, need a condition for the empty caption"
        with expecting(f"a function condition(captions) that takes {on_one_line(repr(captions[:2]), 120)}", hint):
            condition = tensor_of(self.run(0, captions), "condition(captions)")
        if condition.shape[:1] != (len(captions),):
            raise VidmemError(f"a condition with a row for each of {len(captions)} captions", tuple(condition.shape), WHERE)
        return condition

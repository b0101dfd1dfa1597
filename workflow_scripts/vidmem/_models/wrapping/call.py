"""`vidmem.wrap`: check a user's denoiser, and build a pipeline around it.

Special cases:
    * The `condition` of a wrapped network must take either any text, or the numbers of classes from `"0"`. Guidance is off
      unless you ask for it.
    * Without `sampler`, a sample takes 50 steps. Your own sampler keeps its steps and its guidance.
    * If your sampler adds noise, or ignores the noise that it is given, InvMM takes a stand-in and compares their samples. A
      sampler that adds noise is seeded for each batch, so its samples depend on the key `batch`.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from numbers import Integral
from typing import Any

import torch

from ...errors import VidmemError
from ..loading import frozen
from ..networks.precision import computing_device
from ..noising import path_of
from .parts import WHERE, Autoencoder, Conditioner, Denoiser, Function, expecting
from .pipelines import PromptedWrappedPipeline, WrappedPipeline
from .schedules import Numbers, schedule_of

USUAL_LEVELS = (-1.0, 1.0)
FIRST_CLASS = "0"
"""The caption by which a condition is tried if it does not take text: the number of a class."""


def wrap(
    net: Function,
    shape: Sequence[int],
    *,
    betas: Numbers | None = None,
    sigmas: Numbers | None = None,
    noise_at: int | None = None,
    prediction: str | None = None,
    levels: tuple[float, float] = USUAL_LEVELS,
    clip: bool = True,
    condition: Function | None = None,
    encode: Function | None = None,
    decode: Function | None = None,
    sampler: Function | None = None,
) -> WrappedPipeline:
    """Turn any denoiser into a model for `invert`, `watch` and audits. Give one of `betas`, `sigmas` and `noise_at`.

    The network is neither copied nor changed, so the model follows its training. It is called once now, to check it.

    Args:
        net: a torch module or a function, called as net(x, t), or as net(x, t, c) with a condition.
            x is a batch of noisy samples, and t has a number for each.
        shape: of one sample in pixels: (channels, height, width), or (channels, frames, height, width). It has 1 or 3 channels.
        betas: the noise schedule of a DDPM. t is then an index into it, from 0.
        sigmas: the lowest and the highest noise level of EDM. t is then sigma, and x is the sample plus sigma times noise.
        noise_at: for flow matching, the time of pure noise: 0 or 1. The data is at the other end, and `net` predicts dx/dt.
        prediction: what `net` returns: 'noise', 'sample', 'v' or 'flow'.
            By default it is 'noise' with betas, and 'sample' with sigmas.
        levels: the values of black and white in the training.
        clip: whether the sampler of a DDPM without an autoencoder clips its predicted sample, as most do.
        condition: a function from a list of captions to c, a tensor with a row for each. A class is a caption such as '7'.
            Guidance needs c for the empty caption.
        encode, decode: functions from a batch of pixels to the latents that `net` takes, and back.
        sampler: your own function from a batch of initial noise, and c if there is one, to samples in the units of x.
            By default DDPM's sampler is used with betas, and Euler's otherwise.

    Returns:
        A diffusers pipeline. Calling it generates samples, whose attribute `frames` is float32 [N, T, H, W, C] in 0..1.

    Raises:
        VidmemError: a wrong argument, or a function that fails or returns another shape. The message says what was expected.
    """
    shape = _checked_shape(shape)
    functions = {"net": net, "condition": condition, "encode": encode, "decode": decode, "sampler": sampler}
    for name, function in functions.items():
        if not callable(function) and (function is not None or name == "net"):
            raise VidmemError(f"a torch module or a function as {name}", type(function).__name__, WHERE)
    with expecting("two numbers as levels, for black and for white"):
        black, white = map(float, levels)
    if black >= white:
        raise VidmemError("levels in which black is below white", levels, WHERE)
    clip_range = max(abs(black), abs(white)) if clip and encode is None else None
    scheduler, predict = schedule_of(betas, sigmas, noise_at, prediction, clip_range)
    path_of(scheduler)  # it refuses a schedule under which the prediction does not define the sample

    frames = shape[1] if len(shape) == 4 else 1
    denoiser = Denoiser(net, predict, sampler, sample_size=list(shape[-2:]), num_frames=frames, video_length=frames)
    autoencoder = _autoencoder(encode, decode, black, white, shape[0])
    kind = WrappedPipeline if condition is None else PromptedWrappedPipeline
    pipeline = kind(denoiser, scheduler, autoencoder, None if condition is None else Conditioner(condition))
    with frozen(pipeline), torch.no_grad():
        denoiser.register_to_config(latent_shape=_latent_shape(autoencoder, shape, computing_device(denoiser)))
        _try_once(pipeline)
    return pipeline


def _checked_shape(shape: Sequence[int]) -> tuple[int, ...]:
    is_whole = isinstance(shape, Sequence) and all(isinstance(side, Integral) and side > 0 for side in shape)
    if not is_whole or len(shape) not in (3, 4) or shape[0] not in (1, 3):
        expected = "a shape (channels, height, width) or (channels, frames, height, width), with 1 or 3 channels"
        raise VidmemError(expected, repr(shape), WHERE, "give the shape of one sample in pixels, also with an autoencoder")
    return tuple(map(int, shape))


def _autoencoder(
    encode: Function | None, decode: Function | None, black: float, white: float, channels: int
) -> Autoencoder | None:
    """The autoencoder between pixels in -1..1 and what the network takes; None if these are the same."""
    if (encode is None) != (decode is None):
        raise VidmemError("both encode and decode, or neither", "only one", WHERE)
    if encode is None and (black, white) == USUAL_LEVELS:
        return None
    unchanged = torch.nn.Identity()
    return Autoencoder(encode or unchanged, decode or unchanged, in_channels=channels, levels=(black, white))


def _latent_shape(autoencoder: Autoencoder | None, shape: tuple[int, ...], device: torch.device) -> tuple[int, ...]:
    if autoencoder is None:
        return shape
    pixels = torch.zeros(2, *shape, device=device)
    (latents,) = autoencoder.encode(pixels)
    if latents.ndim != pixels.ndim or len(latents) != len(pixels):
        raise VidmemError(
            f"latents with the batch and the axes of the pixels {tuple(pixels.shape)}", tuple(latents.shape), WHERE
        )
    if (decoded := autoencoder.decode(latents).sample).shape != pixels.shape:
        raise VidmemError(f"pixels of shape {tuple(pixels.shape)} from decode(z)", tuple(decoded.shape), WHERE)
    return tuple(latents.shape[1:])


def _try_once(pipeline: WrappedPipeline) -> None:
    """Denoise a batch in one step, and let the user's sampler draw. A batch of two shows a network that takes only one t."""
    first: Any = 2  # samples, or their captions
    if pipeline.conditioner is not None:
        pipeline.trial_prompts = _trial_prompts(pipeline.conditioner)
        first = [(pipeline.trial_prompts or [""])[0]] * 2
    generator = torch.Generator().manual_seed(0)
    for own_sampler in (False, True) if pipeline.sampler else (False,):
        samples = pipeline(first, num_inference_steps=1, generator=generator, own_sampler=own_sampler)
        if not torch.isfinite(torch.from_numpy(samples.frames)).all():
            raise VidmemError(f"finite numbers from {'sampler' if own_sampler else 'net'}", "NaN", WHERE, "check the weights")


def _trial_prompts(conditioner: Conditioner) -> Sequence[str]:
    """Nothing if the condition takes any text. Else a caption that it takes."""
    with suppress(VidmemError):
        conditioner(["", "some words"])
        return ()
    conditioner([FIRST_CLASS])
    return (FIRST_CLASS,)

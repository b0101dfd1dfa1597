"""Where a pipeline puts each element of its latents: in the initial noise, in the denoiser's input, and in the decoder's.

Pipelines transpose and pack their latents, normalize them by channel, and add conditioning around them. All of that only moves
and scales single elements. So it can be measured, by sending known numbers through dry runs.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

import torch

from ...errors import VidmemError
from .dry_runs import DryRun

Probe = Callable[[torch.Size], torch.Tensor]
"""Makes known numbers, float32, for a tensor of some shape."""
BASE = 8
"""The position of an element is sent digit by digit in this base, because bfloat16 cannot hold larger whole numbers safely."""
FULL = 64.0
"""The number that measures a scale. It is large against any offset, and does not overflow float16 in a sampler."""


class UnservedModel(VidmemError):
    """The denoiser of a pipeline cannot be called apart from the pipeline. The message says why."""


class Origins(NamedTuple):
    """How a tensor is made from a source: element i is scale[i] * source.flatten()[position[i]] + offset[i].

    All three have the shape of the tensor. The scale is 0 where it has something else than the source, such as a given frame.
    """

    position: torch.Tensor
    scale: torch.Tensor
    offset: torch.Tensor


def probes(elements: int) -> list[Probe]:
    """The numbers to send through a map whose source has at most so many elements: zeros, a constant, and the digits."""

    def digit(place: int) -> Probe:
        return lambda shape: (torch.arange(math.prod(shape)) // BASE**place % BASE).reshape(shape) * (FULL / BASE)

    places = math.ceil(math.log(max(elements, 2), BASE))
    return [torch.zeros, lambda shape: torch.full(shape, FULL), *map(digit, range(places))]


def origins_of(answers: list[torch.Tensor]) -> Origins:
    """The map that has turned the `probes` into these answers.

    >>> origins_of([2 * probe(torch.Size([3])).flip(0) + 1 for probe in probes(3)]).position.tolist()
    [2, 1, 0]
    """
    offset, full, *digits = (answer.float() for answer in answers)
    span = full - offset
    divisor = torch.where(span == 0, torch.inf, span)
    position = sum(((digit - offset) / divisor * BASE).round().long() * BASE**place for place, digit in enumerate(digits))
    return Origins(torch.as_tensor(position), span / FULL, offset)


def _box_around(mask: torch.Tensor) -> tuple[slice, ...]:
    """The smallest slices that contain all true elements of a mask."""
    along = [mask.movedim(axis, 0).reshape(size, -1).any(1).nonzero()[:, 0] for axis, size in enumerate(mask.shape)]
    return tuple(slice(int(places[0]), int(places[-1]) + 1) for places in along)


@dataclass(frozen=True)
class LatentLayout:
    """The latents that a pipeline generates, as a part of its denoiser's input. All tensors lie on the CPU.

    Attributes:
        region: slices of one sample of the input, and of the prediction, that are the generated latents. The rest of the input
            is conditioning, and the rest of the prediction a learned variance, or unused.
        noise_position: for each generated element, its position in the flattened initial noise; int64 [*shape].
        decoder: how the decoder's input is made from the generated latents; None for a model of pixels.
        code_position: for each generated element, its position in the flattened input of the decoder; int64 [*shape].
    """

    region: tuple[slice, ...]
    noise_position: torch.Tensor
    decoder: Origins | None = None
    code_position: torch.Tensor | None = None

    @property
    def shape(self) -> tuple[int, ...]:
        """Shape of the generated latents of one sample."""
        return tuple(self.noise_position.shape)

    def generated(self, batch: torch.Tensor) -> torch.Tensor:
        """The generated latents [N, *shape] within inputs or predictions of the denoiser."""
        return batch[(slice(None), *self.region)]

    def from_codes(self, codes: torch.Tensor) -> torch.Tensor:
        """Latents float32 [*shape] from what the autoencoder made of one sample, in the shape that its decoder takes."""
        assert self.decoder is not None
        assert self.code_position is not None
        inverse = 1 / self.decoder.scale.double()
        return ((codes.float().cpu() - self.decoder.offset) * inverse.float()).flatten()[self.code_position].to(codes.device)

    def to_codes(self, latents: torch.Tensor) -> torch.Tensor:
        """The decoder's input for each of some latents [N, *shape]: float32 [N, *shape of that input]."""
        assert self.decoder is not None
        position, scale, offset = (part.to(latents.device) for part in self.decoder)
        return latents.float().flatten(1)[:, position] * scale + offset

    def into_noise(self, latents: torch.Tensor, drawn: torch.Tensor) -> torch.Tensor:
        """Initial noise in the shape in which the pipeline has drawn it, which the denoiser receives as `latents` [*shape]."""
        return drawn.flatten().index_copy(0, self.noise_position.flatten(), latents.flatten().to(drawn)).view_as(drawn)


def measure_layout(run_with: Callable[[Probe], DryRun], prediction: torch.Size, name: str) -> LatentLayout:
    """Measure the layout of a pipeline's latents.

    Args:
        run_with: makes a dry run without the scheduler, in which a probe is both the initial noise and every prediction.
        prediction: shape of the denoiser's prediction for one sample, [1, ...].
        name: class of the pipeline, for the message.

    Raises:
        UnservedModel: the initial noise does not reach the denoiser as it was drawn, or the decoder gets other latents.
    """
    inputs, codes = [], []
    for probe in probes(math.prod(prediction)):
        run = run_with(probe)
        inputs.append(run.calls[0].latents[0].cpu())
        codes += [run.decoder_input.cpu()] if run.decoded else []
    noise = origins_of(inputs)
    region = _box_around(noise.scale != 0) if noise.scale.any() else ()
    if not region or not torch.allclose(noise.scale[region], torch.tensor(1.0), atol=0.05):
        hint = "pipelines that edit an image or a video start from a noised copy of it; name the one that generates"
        raise UnservedModel("a pipeline that starts from pure noise", "other first latents", name, hint)
    if not codes:
        return LatentLayout(region, noise.position[region])
    decoder, code_position = _decoder_origins(origins_of(codes), region, prediction[1:], name)
    return LatentLayout(region, noise.position[region], decoder, code_position)


def _decoder_origins(
    measured: Origins, region: tuple[slice, ...], prediction: torch.Size, name: str
) -> tuple[Origins, torch.Tensor]:
    """The attributes `decoder` and `code_position` of a layout, from the origins of the decoder's input in the prediction."""
    is_used = measured.scale != 0
    used = measured.position[is_used]
    code_position = torch.full((math.prod(prediction),), -1)
    code_position[used.clamp(0, len(code_position) - 1)] = is_used.flatten().nonzero()[:, 0]
    code_position = code_position.reshape(prediction)[region]
    is_decoded = code_position >= 0
    if not len(used) or int(is_decoded.sum()) != len(used) or not is_decoded[_box_around(is_decoded)].all():
        raise UnservedModel("a pipeline that decodes the latents of its denoiser", "other latents", name)
    position = torch.zeros(measured.position.numel(), dtype=torch.int64)
    position[code_position[is_decoded]] = is_decoded.flatten().nonzero()[:, 0]
    # CogVideoX 1.5 generates one latent frame more than it decodes. In training, that frame repeats its neighbour.
    for axis, kept in enumerate(_box_around(is_decoded)):
        code_position = code_position.index_select(axis, torch.arange(is_decoded.shape[axis]).clamp(kept.start, kept.stop - 1))
    # A pipeline may negate the prediction for its scheduler. That sign belongs to the noising, and not to the latents.
    return Origins(position.view_as(measured.position), measured.scale.abs(), measured.offset), code_position

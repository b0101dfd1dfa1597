"""Classifier-free guidance, read from the network passes that a generation makes anyway.

A forward hook on the denoiser sees both branches of a guidance pass and reduces their difference to magnitudes. It adds no
network call and leaves the pipeline's results as they are. It knows two forms of a guidance pass:

* one call with both branches, the unconditional one first, as pipelines of diffusers stack them;
* two successive calls on equal latents, the conditional one first, as pipelines of diffusers make them.

Predictions are compared in the form in which the model makes them: noise, velocity, flow or sample. So the magnitudes of models
with different forms cannot be compared with each other.

Special cases:
    * The axis of the frames follows from the network's class or from its channels. If neither tells it, no guidance is
      recorded, and the log says so. Packed tokens are split into frames if the call gives their number.
    * Given frames among the latents are ignored, as in LTX-Video and Wan 2.2 5B. Frame 0 of a recording is then the first
      generated latent frame.
    * DiT, Lumina, OmniGen and Stable Cascade put the conditional branch first in their batch. The norms of their two branches
      are therefore swapped, but their magnitudes are correct.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Sequence
from functools import cache, partial
from types import TracebackType
from typing import TYPE_CHECKING, Any, NamedTuple

import torch

from ..._base.logs import LOGGER
from ...errors import VidmemError
from .attention import AttentionReader, CrossAttention
from .denoiser_calls import DenoiserCall, denoiser_input, denoiser_output, repeated
from .given_latents import GeneratedPart, Time, at_time, generated_part, time_per_sample
from .latent_axes import as_given, common_channels, frames_first, grid_of, latent_axes_of

if TYPE_CHECKING:
    from diffusers import SchedulerMixin

    from ..noising import DiffusionPath, FlowPath
    from .denoiser_calls import DenoiserOutput

QUANTITIES = ("content", "motion", "conditional", "unconditional", "latent")
"""L2 norms per frame f, with g the guidance. content: |g^f|; motion: |g^(f+1) - g^f|; conditional, unconditional: norm of each
branch; latent: norm of the latents that the denoiser was given."""


class StopGeneration(BaseException):
    """Raised during a step to end the call of a pipeline. The code that wants this end catches it, so no user sees it.

    It is no Exception, because modular pipelines log each of those with its traceback.
    """


class GuidancePass(NamedTuple):
    """Both branches of one denoising step. A place is a position in the latents of a frame.

    Attributes:
        latents, unconditional, conditional: float32 [N, frames, values]; the channels of a place lie next to each other. Frames
            that the model was given in place of latents are left out.
        time: the time that the denoiser was told for what it generates: one number, or a number for each sample.
        guiding: whether the pipeline uses both branches. False if it only uses the conditional branch, and the unconditional
            branch was computed for the record alone.
        channels: number of channels of a place; grid: (height, width) of a frame in places, None for packed tokens.
        attention: attention of the conditional branch to its prompt; None if it was not read.
        again: repeats the pass with other latents at another time; None keeps the latents or the time of this pass. This takes
            two further network passes, which are not recorded. The attribute is None if the pass cannot be repeated.
        before: guidance pass of the step before, without its own attention, again and before; None at the first step.
        network: class name of the denoiser; '' if it is not known, None if it takes its time under a name that is not known.
        generated: which of the denoiser's latents these are; None if it was given none of them.
    """

    latents: torch.Tensor
    unconditional: torch.Tensor
    conditional: torch.Tensor
    time: torch.Tensor | float = 0.0
    guiding: bool = True
    channels: int = 1
    grid: tuple[int, int] | None = None
    attention: CrossAttention | None = None
    again: Callable[[torch.Tensor | None, torch.Tensor | float | None], GuidancePass] | None = None
    before: GuidancePass | None = None
    network: str | None = ""
    generated: GeneratedPart | None = None

    def repeated(self, latents: torch.Tensor | None, time: torch.Tensor | float | None) -> GuidancePass:
        """The pass repeated with other latents or at another time, see `again`.

        Raises:
            ValueError: the pass cannot be repeated.
        """
        if self.again is None:
            raise ValueError("this guidance pass cannot be repeated")
        return self.again(latents, time)


Reducer = Callable[[GuidancePass], dict[str, torch.Tensor]]
"""Takes a guidance pass and returns named quantities, each float [N, frames]; some, such as motion, have fewer columns."""
Reader = Callable[[GuidancePass], torch.Tensor | None]
"""Takes a guidance pass and returns one more quantity, float [N, frames] or [N, 1]; None if it cannot be computed."""


def guidance_magnitudes(branches: GuidancePass) -> dict[str, torch.Tensor]:
    """Magnitudes of the guidance of each sample.

    `content` is the magnitude of Wen et al. (2407.21720) for every frame, and `motion` is the norm of the change of the
    guidance from frame to frame. Their maxima over frames are Equations 7 and 8 of Chen et al. (2410.21669).

    Returns:
        All QUANTITIES by name: motion is float [N, frames - 1], the others are float [N, frames].

    >>> u = torch.zeros(1, 2, 4); c = torch.tensor([[[1.0, 0, 0, 0], [0, 1.0, 0, 0]]])
    >>> g = guidance_magnitudes(GuidancePass(u, u, c)); g["content"].tolist(), round(g["motion"].item(), 3)
    ([[1.0, 1.0]], 1.414)
    """
    guidance = branches.conditional - branches.unconditional
    return {
        "content": guidance.norm(dim=2),
        "motion": guidance.diff(dim=1).norm(dim=2),
        "conditional": branches.conditional.norm(dim=2),
        "unconditional": branches.unconditional.norm(dim=2),
        "latent": branches.latents.norm(dim=2),
    }


def one_step_change(path: DiffusionPath | FlowPath, scale: float) -> Reducer:
    """White-box score of one denoising step: mean squared difference between the noise and the sample it is denoised to.

    Webster (2305.08694) takes one guided step from pure noise and its squared distance from that noise. If the training image
    of a prompt is memorised, this single step already gives a clear sample. We use the model's own prediction type.

    Args:
        path: noising of the scheduler, of vidmem._models.noising.path_of.
        scale: guidance scale of the step. A pass that does not guide has scale 1, because the scale that a distilled model is
            told is no scale of classifier-free guidance.

    Returns:
        Reducer of guidance_magnitudes and the quantity one_step, float [N, frames]. If prediction and latents differ in shape,
        one_step is left out, and the log says so.
    """

    def reduce(branches: GuidancePass) -> dict[str, torch.Tensor]:
        if branches.latents.shape != branches.conditional.shape:
            _warn_of_shapes(tuple(branches.latents.shape[1:]), tuple(branches.conditional.shape[1:]))
            return guidance_magnitudes(branches)
        own = own_path(path, branches)
        if own is None:
            return guidance_magnitudes(branches)
        used = scale if branches.guiding else 1.0
        guided = branches.unconditional + used * (branches.conditional - branches.unconditional)
        denoised = own.denoised(branches.latents, guided, own.own_time(branches.time, len(guided), guided.device))
        return guidance_magnitudes(branches) | {"one_step": (denoised - branches.latents).square().mean(2)}

    return reduce


@cache
def _warn_of_shapes(given: tuple[int, ...], made: tuple[int, ...]) -> None:
    LOGGER.warning("no one-step score: latents [frames, values] %s, prediction %s", given, made)


def known_path(scheduler: SchedulerMixin, wanted: str) -> DiffusionPath | FlowPath | None:
    """Noising of a scheduler, for times that its pipeline told the denoiser; None if it is not known.

    Args:
        wanted: what is left out then, for the log.
    """
    from ..noising import path_of

    try:
        return path_of(scheduler, told=True)
    except VidmemError as error:
        LOGGER.warning("no %s: %s", wanted, " ".join(str(error).split()))
        return None


def own_path(path: DiffusionPath | FlowPath, branches: GuidancePass) -> DiffusionPath | FlowPath | None:
    """Noising in the sense in which the network of a pass states times and velocities.

    Returns:
        None if the time of the pass is not known; the log says so once.
    """
    from ..noising import path_for

    if branches.network is None:
        _warn_of_no_time()
        return None
    return path_for(path, branches.network)


@cache
def _warn_of_no_time() -> None:
    LOGGER.warning("no stability, one-step score and alignment: the denoiser takes its time under a name that is not known")


def first_step_reducer(scheduler: SchedulerMixin, scale: float) -> Reducer:
    """Reducer of one_step_change. If the scheduler's noising is not known, guidance_magnitudes, and the log says so."""
    path = known_path(scheduler, "one-step score")
    return guidance_magnitudes if path is None else one_step_change(path, scale)


class GuidanceRecorder:
    """Context manager that records the guidance during one call of a pipeline, reduced to quantities.

    Args:
        denoiser: the pipeline's U-Net or transformer, or several that share the steps.
        samples: number of samples in the call. A network pass with twice as many holds both branches. A pass with as many may
            be one branch of a pair.
        reduce: makes the quantities to record of a guidance pass.
        on_step: called after every step with its number and its quantities; may raise StopGeneration.
        patience: if there was no guidance after so many network calls, the generation is stopped; 0 for never.
        most: number of steps to record; 0 for all. Further steps cost nothing.
        attention: reader of the cross-attention of these denoisers.

    Attributes:
        steps: a dictionary for each denoising step: quantity -> float tensor [samples, frames] (motion: frames - 1).
        calls: number of network calls of the pipeline so far.
    """

    def __init__(
        self,
        denoiser: torch.nn.Module | Sequence[torch.nn.Module],
        samples: int,
        reduce: Reducer = guidance_magnitudes,
        on_step: Callable[[int, dict[str, torch.Tensor]], None] | None = None,
        patience: int = 0,
        most: int = 0,
        attention: AttentionReader | None = None,
    ):
        self.denoiser, self.samples, self.reduce, self.on_step = denoiser, samples, reduce, on_step
        self.patience, self.most, self.attention = patience, most, attention
        self.steps: list[dict[str, torch.Tensor]] = []
        self.calls = 0
        self._waiting: tuple[DenoiserCall, CrossAttention | None] | None = None
        self._before: GuidancePass | None = None
        self._first_time: Time | None = None
        self._repeating = False

    def __enter__(self) -> GuidanceRecorder:
        self._thread = threading.get_ident()
        several = [self.denoiser] if isinstance(self.denoiser, torch.nn.Module) else self.denoiser
        self._handles = [one.register_forward_hook(self._record, with_kwargs=True) for one in several]
        if self.attention is not None:
            self.attention.__enter__()
        return self

    def __exit__(self, kind: type | None, error: BaseException | None, trace: TracebackType | None) -> None:
        for handle in self._handles:
            handle.remove()
        if self.attention is not None:
            self.attention.__exit__(kind, error, trace)

    def _record(self, module: torch.nn.Module, given: tuple, named: dict, output: DenoiserOutput) -> None:
        if self._repeating or threading.get_ident() != self._thread:
            return  # a call that _again makes, or a call from another thread that shares the network
        self.calls += 1
        if self.most and len(self.steps) >= self.most:
            return
        call = DenoiserCall(given, named, denoiser_input(given, named), denoiser_output(output))
        attention = None if self.attention is None else self.attention.take()
        if not isinstance(call.latents, torch.Tensor) or not isinstance(call.prediction, torch.Tensor):
            pass  # packed sequences, as in Cosmos 3: their branches cannot be separated
        elif len(call.prediction) == 2 * self.samples:
            self._step(module, (call,), attention and attention.rows(slice(self.samples, None)))
        elif len(call.prediction) == self.samples:
            self._half(module, call, attention)
        if self.patience and self.calls >= self.patience and not self.steps:
            raise StopGeneration

    def _half(self, module: torch.nn.Module, call: DenoiserCall, attention: CrossAttention | None) -> None:
        """Take a call with one branch. Two successive calls are a pair if their latents are equal.

        Equal times would not do: samplers of second order repeat times.
        """
        waiting, self._waiting = self._waiting, (call, attention)
        if waiting is None:
            return
        first, seen = waiting
        if first.latents.shape == call.latents.shape and torch.equal(first.latents, call.latents):
            self._waiting = None
            self._step(module, (call, first), seen)

    def _step(self, module: torch.nn.Module, calls: tuple[DenoiserCall, ...], attention: CrossAttention | None) -> None:
        if self._first_time is None:
            self._first_time = calls[0].time
        branches = branches_of(module, calls, self._first_time)
        if branches is None:
            return
        if attention is not None and attention.ending is not None and branches.generated is not None:
            ending = branches.generated.of_places(attention.ending)
            attention = attention._replace(ending=None if ending is None else ending[:, None])
        again = partial(self._again, module, calls)
        self.steps.append(self.reduce(branches._replace(attention=attention, again=again, before=self._before)))
        self._before = branches
        if self.on_step is not None:
            self.on_step(len(self.steps) - 1, self.steps[-1])

    def _again(
        self, module: torch.nn.Module, calls: tuple[DenoiserCall, ...], latents: torch.Tensor | None = None,
        time: torch.Tensor | float | None = None,
    ) -> GuidancePass:  # fmt: skip
        self._repeating = True
        try:
            return pass_again(module, calls, latents, time, self._first_time)
        finally:
            self._repeating = False


def branches_of(
    module: torch.nn.Module, calls: tuple[DenoiserCall, ...], first_time: Time | None = None
) -> GuidancePass | None:
    """Both branches of a guidance pass; None if the latent axes are not known.

    Args:
        module: the denoiser.
        calls: one call that holds both branches, or two calls: unconditional, conditional.
        first_time: see by_frame.
    """
    first = calls[0]
    halves = first.prediction.chunk(2) if len(calls) == 1 else (first.prediction, calls[1].prediction)
    return by_frame(module, first.given, first.named, first.latents[: len(halves[0])], halves[0], halves[1], first_time)


def pass_again(
    module: torch.nn.Module,
    calls: tuple[DenoiserCall, ...],
    latents: torch.Tensor | None = None,
    time: torch.Tensor | float | None = None,
    first_time: Time | None = None,
) -> GuidancePass:
    """Repeat a guidance pass.

    Args:
        module: the denoiser.
        calls: the calls of the pass, as branches_of takes them.
        latents: float32 [N, frames, values] as in GuidancePass, in place of the latents of the calls. Only channels that the
            prediction has are replaced; further channels (conditioning) and given frames stay as they were.
        time: time in place of the time of the calls.
        first_time: see by_frame.
    """
    first_time = calls[0].time if first_time is None else first_time
    changed = []
    for call in calls:
        given = call.latents if latents is None else _with_latents(module, call, latents, first_time)
        changed.append(repeated(module, call, given, call.time if time is None else at_time(call.time, time)))
    branches = branches_of(module, tuple(changed), first_time)
    if branches is None:
        raise ValueError(f"the latent axes of {type(module).__name__} are not known")
    return branches


def _with_latents(module: torch.nn.Module, call: DenoiserCall, latents: torch.Tensor, first_time: Time) -> torch.Tensor:
    """Input of a call, with latents [N, frames, values] in place of those that by_frame reads of it."""
    axes = _known_axes(module, call)
    generated = generated_part(module, call.latents, first_time, axes)
    part = call.latents.clone() if generated is None else generated.of(call.latents)
    replaced = common_channels(part, call.prediction, call.prediction, axes.index("c"))[0]
    several = latents.repeat(len(part) // len(latents), 1, 1).to(part.dtype)
    replaced.copy_(as_given(several, replaced.shape, axes))
    return part if generated is None else generated.replaced(call.latents, part)


def _known_axes(module: torch.nn.Module, call: DenoiserCall) -> str:
    """Latent axes of a call, for a pass whose axes were known before."""
    axes = latent_axes_of(module, call.latents, call.prediction)
    if axes is None:
        raise ValueError(f"the latent axes of {type(module).__name__} are not known")
    return axes


def by_frame(
    module: torch.nn.Module,
    given: tuple,
    named: dict,
    latents: torch.Tensor,
    unconditional: torch.Tensor,
    conditional: torch.Tensor,
    first_time: Time | None = None,
) -> GuidancePass | None:
    """Both branches of a step as frames of values. None if the latent axes are not known; the log says so once.

    Channels that only one side has are dropped: a variance behind the prediction, or conditioning behind the latents.
    So are frames that the model was given in place of latents.

    Args:
        module: the denoiser.
        given, named: arguments of its call by position and by name.
        latents: latents of the call.
        unconditional, conditional: predictions of both branches.
        first_time: what the denoiser was told at the first step, which shows what it was given; None if this is that step.
    """
    axes, frames = latent_axes_of(module, latents, conditional), named.get("num_frames")
    if axes is None:
        _warn_of_unknown_axes(type(module).__name__)
        return None
    parts = common_channels(latents, unconditional, conditional, axes.index("c"))
    call = DenoiserCall(given, named, latents, conditional)
    generated = generated_part(module, conditional, call.time if first_time is None else first_time, axes)
    if generated is not None:
        parts = generated.of(parts[0]), generated.of(parts[1]), generated.of(parts[2])
        frames = frames and generated.frames_left(frames)
    shape = tuple(parts[2].shape)
    framed: list[Any] = [frames_first(part, None, frames, axes) for part in parts]
    return GuidancePass(
        framed[0].float(),
        framed[1].float(),
        framed[2].float(),
        time_per_sample(call.time),
        channels=shape[axes.index("c")],
        grid=grid_of(shape, axes),
        network=type(module).__name__ if call.timed else None,
        generated=generated,
    )


@cache
def _warn_of_unknown_axes(name: str) -> None:
    LOGGER.warning("%s: no guidance recorded, because the axes of its latents are not known", name)


def with_settings(reduce: Reducer) -> Reducer:
    """Reducer that adds two settings of the step: `elements`, values per frame, and `time`, as the denoiser was told it.

    Magnitudes can only be compared between steps with equal settings.
    """

    def both(branches: GuidancePass) -> dict[str, torch.Tensor]:
        like = branches.latents.new_ones(branches.latents.shape[:2])
        time = torch.as_tensor(branches.time).float().to(like.device).reshape(-1)[:1]
        return reduce(branches) | {"elements": like * branches.latents.shape[2], "time": like * time}

    return both

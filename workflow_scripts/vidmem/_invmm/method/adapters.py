"""What an inversion needs of a model beyond its denoiser: other samplers, soft prompts, and gradients within its memory.

The user's pipeline stays as it is. Weights are frozen, and modules are in evaluation mode, only while an inversion runs. Each
named sampler is a new scheduler, built from the configuration of the pipeline's scheduler.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import cached_property
from inspect import signature
from typing import Any

import diffusers
import torch

from ..._models.denoising.call_template import PROMPT, Text
from ..._models.denoising.called_model import CalledModel
from ..._models.generation.adapter import PipelineAdapter, find_denoiser, find_denoisers
from ..._models.generation.limits import pixels_of_latent
from ..._models.generation_spec import GenerationSpec
from ..._models.loading import frozen, other_scheduler
from ..._models.networks.offloaded_gradients import differentiable
from ..._models.networks.precision import is_offloaded_to_disk, is_quantized, main_dtype, networks_of
from ...errors import VidmemError
from .bare_networks import as_pipeline
from .even_ddim import EvenDDIMScheduler

DETERMINISTIC = {"timestep_spacing": "trailing", "clip_sample": False, "thresholding": False, "set_alpha_to_one": True,
                 "stochastic_sampling": False}  # fmt: skip
"""Settings of a sampler for the acceptance test. It starts at pure noise, and ends at the unclipped sample."""
CLIPPING = ("clip_sample", "clip_sample_range", "thresholding", "dynamic_thresholding_ratio", "sample_max_value")
"""Settings by which a scheduler limits the sample that it predicts at each step."""
BATCH_PIXELS = 2**23
"""Most pixels of the samples that go through a pipeline together without gradients: eight images of 1024 x 1024."""


class InvertibleModel(CalledModel):
    """A pipeline that is loaded and on its device, as an inversion uses it. See CalledModel for its attributes.

    Args:
        pipeline: pipeline of diffusers, or an object with the components of one; see bare_networks.py.
        size: (height, width) of its samples in pixels; None for the size that its network was trained at.
        frames: frames of a sample; 1 for a model of images.
        settings: further fields of GenerationSpec, such as guidance, fps and first_frame.

    Raises:
        VidmemError: the pipeline cannot be served, or has weights that are not finite.
    """

    def __init__(
        self, pipeline: diffusers.DiffusionPipeline, size: tuple[int, int] | None = None, frames: int = 1, **settings: Any
    ):
        check_weights(pipeline)
        called = as_pipeline(pipeline, size, frames)
        size = size or _trained_size(called)
        batch = max(1, BATCH_PIXELS // (frames * size[0] * size[1]))
        stated: dict[str, Any] = {"guidance": 1.0, "batch": batch, "frames": frames, "size": size} | settings
        with frozen(called):
            super().__init__(PipelineAdapter(GenerationSpec(type(called).__name__, "", **stated), 0, pipeline=called))
        self.tokenizer: Any = getattr(pipeline, "tokenizer", None)
        self.encoder: Any = getattr(pipeline, "text_encoder", None)

    @property
    def clipping(self) -> dict[str, Any]:
        """The settings CLIPPING of the pipeline's scheduler; empty if it neither clips nor thresholds."""
        scheduler = self.pipeline.scheduler
        taken = signature(type(scheduler).__init__).parameters  # its configuration may have keys of another class, too
        settings = {key: scheduler.config[key] for key in CLIPPING if key in taken}
        return settings if settings.get("clip_sample") or settings.get("thresholding") else {}

    @property
    def eta(self) -> float:
        """How much noise the pipeline's call lets its DDIM add, 0 to 1. A test sets that to 0."""
        parameter = signature(type(self.pipeline).__call__).parameters.get("eta")
        if parameter is None or "eta" not in signature(self.pipeline.scheduler.step).parameters:
            return 0.0
        return float(self.adapter.spec.arguments.get("eta", parameter.default) or 0)

    @property
    def has_users_sampler(self) -> bool:
        """Whether the model was wrapped with a sampler of its user."""
        return "own_sampler" in self.adapter.accepted and self.pipeline.sampler is not None

    def other_scheduler(self, kind: type[diffusers.SchedulerMixin], keep_clipping: bool = False) -> diffusers.SchedulerMixin:
        """A scheduler of some class for this model, with the settings DETERMINISTIC. Errors: see loading.other_scheduler."""
        wanted = DETERMINISTIC | (self.clipping if keep_clipping else {})
        options = {key: value for key, value in wanted.items() if key in signature(kind.__init__).parameters}
        return other_scheduler(self.pipeline.scheduler, kind, **options)

    def scheduler(self, name: str, steps: int, keep_clipping: bool = False) -> diffusers.SchedulerMixin:
        """New sampler, built from the configuration of the pipeline's scheduler, with its time steps set.

        Args:
            name: scheduler class of diffusers; 'DDIMScheduler' and 'FlowMatchEulerDiscreteScheduler' are deterministic.
            steps: number of network evaluations.
            keep_clipping: whether it clips and thresholds as the pipeline's scheduler does, if its class can.
        """
        kind = EvenDDIMScheduler if name == "DDIMScheduler" else getattr(diffusers, name, None)
        if kind is None or not hasattr(kind, "from_config"):
            raise VidmemError("a scheduler class of diffusers", name, "inversion.sampler")
        sampler = self.other_scheduler(kind, keep_clipping)
        shift = {"mu": self.observed.mu} if sampler.config.get("use_dynamic_shifting") else {}
        sampler.set_timesteps(steps, device=self.device, **shift)
        return sampler

    @contextmanager
    def checkpointing(self) -> Iterator[None]:
        """Let the denoisers recompute their activations in the backward pass. A denoiser that cannot stays as it is."""
        with ExitStack() as stack:
            for network in find_denoisers(self.pipeline):
                if hasattr(network, "enable_gradient_checkpointing") and not network.is_gradient_checkpointing:
                    with suppress(ValueError):  # its class does not support it
                        network.enable_gradient_checkpointing()
                        stack.callback(network.disable_gradient_checkpointing)
            yield

    def embed_soft(self, words: torch.Tensor) -> Text:
        """Embed soft prompts, with gradient.

        Args:
            words: float [N, L - 2, V], for every place between the first and the last token of the empty prompt a distribution
                over the vocabulary.
        """
        if not self.soft:
            raise VidmemError("one CLIP text encoder", type(self.pipeline).__name__, "inversion mode prompt", "mode caption")

        def soften(table: torch.nn.Module, _: tuple, fixed: torch.Tensor) -> torch.Tensor:
            vectors = table.forward(torch.arange(self.vocabulary, device=fixed.device))  # its weight may be offloaded
            return torch.cat([fixed[:, :1], words.to(fixed.dtype) @ vectors, fixed[:, -1:]], dim=1)

        # The encoder takes token numbers only. So a hook on the token table replaces its output by the soft embeddings.
        with self.encoder.get_input_embeddings().register_forward_hook(soften), differentiable([self.encoder]):
            return {"encoder_hidden_states": self.encoder(self._empty.expand(len(words), -1)).last_hidden_state}

    def _tokens(self, prompts: list[str]) -> torch.Tensor:
        length = self.tokenizer.model_max_length
        tokens = self.tokenizer(prompts, padding="max_length", max_length=length, truncation=True, return_tensors="pt")
        return tokens.input_ids.to(self.device)

    @cached_property
    def _empty(self) -> torch.Tensor:
        return self._tokens([""])

    @cached_property
    def soft(self) -> bool:
        """Whether a prompt can be optimised: the denoiser is told the plain output of one text encoder, and nothing else."""
        told = self.observed.template.default
        if self.encoder is None or told.keys() != {PROMPT} or told[PROMPT].shape[1] != self.tokenizer.model_max_length:
            return False
        with torch.no_grad():
            plain = self.encoder(self._empty).last_hidden_state
        return plain.shape == told[PROMPT].shape and torch.allclose(plain.to(told[PROMPT]), told[PROMPT], atol=1e-3)

    @property
    def vocabulary(self) -> int:
        """Number of tokens that the text encoder knows."""
        return len(self.encoder.get_input_embeddings().weight)

    @property
    def places(self) -> int:
        """Number of places of a prompt that can be optimised: all but the first and the last token."""
        return self.tokenizer.model_max_length - 2


def _trained_size(pipeline: Any) -> tuple[int, int]:
    """Height and width in pixels of the samples that the network was trained on."""
    side = getattr(find_denoiser(pipeline).config, "sample_size", None)
    if side is None:
        raise VidmemError("a size: the network states none", type(pipeline).__name__, "inversion")
    height, width = side if isinstance(side, (tuple, list)) else (side, side)
    return height * pixels_of_latent(pipeline), width * pixels_of_latent(pipeline)


def check_weights(pipeline: diffusers.DiffusionPipeline) -> None:
    """Raise VidmemError if a network cannot compute, or if a weight is NaN or infinite: every score would then be, too."""
    for name, network in networks_of(pipeline).items():
        if main_dtype(network).itemsize == 1 and not is_quantized(network):
            hint = "load it in bfloat16, and call its enable_layerwise_casting to store the weights in fp8"
            raise VidmemError("a network that computes in 16 or 32 bits", main_dtype(network), f"the pipeline's {name}", hint)
        if is_offloaded_to_disk(network):
            continue
        if bad := [key for key, value in network.named_parameters() if _is_damaged(value)]:
            raise VidmemError("finite weights", f"{len(bad)} tensors with NaN or infinity, e.g. {name}.{bad[0]}", "inversion")


def _is_damaged(weight: torch.Tensor) -> bool:
    """Whether a weight holds NaN or infinity. Those of a quantizer's class, and those under sequential offload, cannot tell."""
    if weight.is_meta or type(weight) is not torch.nn.Parameter:
        return False
    return not torch.isfinite(weight.bfloat16() if weight.itemsize == 1 else weight).all()  # torch cannot test fp8

"""What an inversion needs of a model beyond its denoiser: other samplers, soft prompts, and gradients within its memory.

The user's pipeline stays as it is. Weights are frozen, and modules are in evaluation mode, only while an inversion runs. Each
named sampler is a new scheduler, built from the configuration of the pipeline's scheduler.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property
from inspect import signature
from typing import Any

import diffusers
import torch

from ...errors import VidmemError
from ..denoising.call_template import PROMPT, Text
from ..denoising.called_model import CalledModel
from ..generation.adapter import PipelineAdapter, find_denoiser, find_denoisers
from ..generation.limits import pixels_of_latent
from ..generation_spec import GenerationSpec
from ..loading import frozen, other_scheduler
from .bare_networks import as_pipeline
from .even_ddim import EvenDDIMScheduler

DETERMINISTIC = {"timestep_spacing": "trailing", "clip_sample": False, "thresholding": False, "set_alpha_to_one": True,
                 "stochastic_sampling": False}  # fmt: skip
"""Settings of a sampler for the acceptance test. It starts at pure noise, and ends at the unclipped sample."""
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

    def other_scheduler(self, kind: type[diffusers.SchedulerMixin]) -> diffusers.SchedulerMixin:
        """A scheduler of some class for this model, with the settings DETERMINISTIC. Errors: see loading.other_scheduler."""
        options = {key: value for key, value in DETERMINISTIC.items() if key in signature(kind.__init__).parameters}
        return other_scheduler(self.pipeline.scheduler, kind, **options)

    def scheduler(self, name: str, steps: int) -> diffusers.SchedulerMixin:
        """New sampler, built from the configuration of the pipeline's scheduler, with its time steps set.

        Args:
            name: scheduler class of diffusers; 'DDIMScheduler' and 'FlowMatchEulerDiscreteScheduler' are deterministic.
            steps: number of network evaluations.
        """
        kind = EvenDDIMScheduler if name == "DDIMScheduler" else getattr(diffusers, name, None)
        if kind is None or not hasattr(kind, "from_config"):
            raise VidmemError("a scheduler class of diffusers", name, "inversion.sampler")
        sampler = self.other_scheduler(kind)
        shift = {"mu": self.observed.mu} if sampler.config.get("use_dynamic_shifting") else {}
        sampler.set_timesteps(steps, device=self.device, **shift)
        return sampler

    @contextmanager
    def checkpointing(self) -> Iterator[None]:
        """Let the denoisers recompute their activations in the backward pass. A denoiser that cannot stays as it is."""
        able = [one for one in find_denoisers(self.pipeline) if getattr(one, "_supports_gradient_checkpointing", False)]
        switched = [network for network in able if not network.is_gradient_checkpointing]
        for network in switched:
            network.enable_gradient_checkpointing()
        try:
            yield
        finally:
            for network in switched:
                network.disable_gradient_checkpointing()

    def embed_soft(self, words: torch.Tensor) -> Text:
        """Embed soft prompts, with gradient.

        Args:
            words: float [N, L - 2, V], for every place between the first and the last token of the empty prompt a distribution
                over the vocabulary.
        """
        if not self.soft:
            raise VidmemError("one CLIP text encoder", type(self.pipeline).__name__, "inversion mode prompt", "mode caption")
        table = self.encoder.get_input_embeddings()
        empty = self._empty
        fixed = table(empty).expand(len(words), -1, -1)
        embedded = torch.cat([fixed[:, :1], words.to(fixed.dtype) @ table.weight, fixed[:, -1:]], dim=1)
        # The encoder takes token numbers only. So a hook on the token table replaces its output by the soft embeddings.
        handle = table.register_forward_hook(lambda module, given, output: embedded)
        try:
            return {"encoder_hidden_states": self.encoder(empty.expand(len(words), -1)).last_hidden_state}
        finally:
            handle.remove()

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
    """Raise VidmemError if a weight is NaN or infinite: every score would then be, too."""
    for name, module in pipeline.components.items():
        if isinstance(module, torch.nn.Module):
            bad = [key for key, value in module.named_parameters() if not value.is_meta and not torch.isfinite(value).all()]
            if bad:
                raise VidmemError(
                    "finite weights", f"{len(bad)} tensors with NaN or infinity, e.g. {name}.{bad[0]}", "inversion"
                )


@contextmanager
def full_precision() -> Iterator[None]:
    """Make GPUs multiply float32 in full precision, not as TF32, inside the block."""
    backends = (torch.backends.cuda.matmul, torch.backends.cudnn)
    before = [backend.allow_tf32 for backend in backends]
    try:
        for backend in backends:
            backend.allow_tf32 = False
        yield
    finally:
        for backend, allowed in zip(backends, before, strict=True):
            backend.allow_tf32 = allowed

"""How programs for releases put single files and adapters into a pipeline. Today the loader does it."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..._models import adapters as adapter_weights
from ..._models import single_file
from ..._models.networks.strict_loading import load_whole
from ..._models.saved_files import read_header

if TYPE_CHECKING:
    import diffusers

ORIGINAL = ("model.diffusion_model.", "first_stage_model.", "cond_stage_model.", "conditioner.")
"""Beginnings of the names in a checkpoint that has a whole model in the form of its authors."""
PARTS = {"vae": ("first_stage_model.", "vae."), "text_encoder": ("cond_stage_model.", "conditioner.", "text_encoders.")}
"""Component -> beginnings of its names in such a checkpoint."""
PAIR = adapter_weights.PAIR
NETWORKS = ("unet", "transformer")


def is_original(file: Path) -> bool:
    """Whether a file has a whole model in the form of its authors, which from_single_file reads."""
    return any(name.startswith(ORIGINAL) for name in read_header(file))


def load_original(
    kind: type[diffusers.DiffusionPipeline], file: Path, base: Path, shared: dict[str, Any], components: dict[str, Any]
) -> diffusers.DiffusionPipeline:
    """Load a single file with a model in the form of its authors. What such a file often lacks comes from the base.

    Args:
        kind: class of the pipeline.
        base: folder of a saved pipeline with the configuration.
        shared: options for every from_pretrained.
        components: components that lie elsewhere.
    """
    options = shared | single_file.base_options(file, None, base, None) | components
    pipeline = load_whole(partial(kind.from_pretrained, **options), base, f"a saved {kind.__name__}")
    single_file.put_into(pipeline, file, None, components)
    return pipeline


def replace_weights(pipeline: diffusers.DiffusionPipeline, file: Path) -> None:
    """Replace the weights of the networks that a file has. Names without the prefix of a network are the denoiser's.

    Raises:
        VidmemError: the file has other parameters than the network.
    """
    single_file.put_into(pipeline, file, None, ())


def add_adapters(pipeline: diffusers.DiffusionPipeline, adapters: Sequence[tuple[Path, float]]) -> None:
    """Add adapters to a pipeline, each a file of weights with its strength; see adapters.add."""
    adapter_weights.add(pipeline, [(file, scale, None) for file, scale in adapters])

"""Parts of a training put into a pipeline: adapters, learned words, and weights without a configuration."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..errors import VidmemError
from . import adapters as adapter_weights
from . import single_file
from .families.whole import load_whole
from .saved_files import find_model, hub_cache, part_files, read_header

if TYPE_CHECKING:
    import diffusers

ORIGINAL = ("model.diffusion_model.", "first_stage_model.", "cond_stage_model.", "conditioner.")
"""Beginnings of the names in a checkpoint that has a whole model in the form of its authors."""
PARTS = {"vae": ("first_stage_model.", "vae."), "text_encoder": ("cond_stage_model.", "conditioner.", "text_encoders.")}
"""Component -> beginnings of its names in such a checkpoint."""
PAIR = adapter_weights.PAIR
NETWORKS = ("unet", "transformer")


def weights_of_part(place: Mapping[str, Any]) -> Path:
    """File of weights on this machine, from its path, revision and weight_name.

    Raises:
        VidmemError: the fetch stage did not bring it, or it is not clear which file is meant.
    """
    path, revision = place["path"], place.get("revision")
    folder = Path(path) if Path(path).exists() else find_model(path, revision, hub_cache())
    if folder is None:
        raise VidmemError("weights of a part of the model", "nothing there", path, "the fetch stage brings hub repositories")
    return part_files({"weight_name": place.get("weight_name"), "path": str(folder)})[0]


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
    """Add adapters to a pipeline.

    In float32 they are merged into the weights, so that the pipeline is as fast as without them. In half precision they stay
    beside the weights: rounding would lose most of what they change.

    Args:
        adapters: files of weights as diffusers or peft saved them, or in a form that diffusers converts, with their strengths.

    Raises:
        VidmemError: a tensor of an adapter is not applied, or it is not clear which of two experts it is for.
    """
    adapter_weights.add(pipeline, [(file, scale, None) for file, scale in adapters])


def learn_word(pipeline: diffusers.DiffusionPipeline, file: Path, word: str | None) -> None:
    """Teach the text encoder a word of a textual inversion.

    Raises:
        VidmemError: a pipeline without words or with several text encoders, or a file without a word.
    """
    if not hasattr(pipeline, "load_textual_inversion") or getattr(pipeline, "text_encoder_2", None) is not None:
        raise VidmemError("a pipeline that learns words with one text encoder", type(pipeline).__name__, str(file))
    options = {"token": word} if word else {}
    load_whole(lambda path: pipeline.load_textual_inversion(path, **options), file, "a word of a textual inversion")

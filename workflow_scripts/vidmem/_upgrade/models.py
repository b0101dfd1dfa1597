"""Load the models that the first release saved or converted. Their weights are today's, and their files stay as they are."""

from __future__ import annotations

from collections.abc import Mapping
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .._base.json_objects import read_object

if TYPE_CHECKING:
    import diffusers

_FAMILIES = ("autoencoder", "latent_diffusion", "lavie", "ramvid", "reference", "videocrafter")
STORED_MODULES = {f"vidmem.models.{name}": f"vidmem._models.families.{name}" for name in _FAMILIES}
"""Name that the first release wrote into model_index.json -> the module that has these classes."""


def stored_modules(index: Mapping[str, Any]) -> dict[str, str]:
    """The entries of STORED_MODULES that a model_index.json names."""
    named = {entry[0] for entry in index.values() if isinstance(entry, list) and entry}
    return {name: module for name, module in STORED_MODULES.items() if name in named}


def correct_scheduler(pipeline: diffusers.DiffusionPipeline, folder: Path) -> None:
    """Give an early conversion of an official checkpoint the scheduler of the official code. Other pipelines stay."""
    stored = stored_modules(read_object(folder / "model_index.json"))
    layout = read_object(folder / "conversion.json").get("layout")
    if layout == "lavie" and "vidmem.models.lavie" in stored:
        pipeline.scheduler.register_to_config(steps_offset=0)
    if layout == "ramvid" and "vidmem.models.ramvid" in stored:
        family = import_module(stored["vidmem.models.ramvid"])
        pipeline.scheduler = family.RespacedDDPMScheduler.from_config(pipeline.scheduler.config)

"""Saved modular pipelines, which diffusers makes from saved classic ones."""

from __future__ import annotations

import json
from pathlib import Path

import diffusers

from vidmem._models.saved_index import MODULAR

CLASSIC_OF = {
    "StableDiffusionXLModularPipeline": "StableDiffusionXLPipeline",
    "FluxModularPipeline": "FluxPipeline",
    "Flux2ModularPipeline": "Flux2Pipeline",
    "Flux2KleinBaseModularPipeline": "Flux2KleinPipeline",
    "QwenImageModularPipeline": "QwenImagePipeline",
    "WanModularPipeline": "WanPipeline",
    "LTX2ModularPipeline": "LTX2Pipeline",
    "Cosmos3OmniModularPipeline": "Cosmos3OmniPipeline",
}


def save_modular(name: str, classic: Path, folder: Path) -> None:
    """Save a modular pipeline of a class with the components of a saved classic one."""
    pipeline = getattr(diffusers, name)(pretrained_model_name_or_path=str(classic))
    pipeline.load_components([name for name in pipeline.pretrained_component_names if (classic / name).is_dir()])
    pipeline.save_pretrained(str(folder), overwrite_modular_index=True)


def load_modular(folder: Path) -> diffusers.ModularPipeline:
    """A saved modular pipeline, loaded by diffusers itself, as a user does."""
    pipeline = diffusers.ModularPipeline.from_pretrained(str(folder))
    pipeline.load_components()
    return pipeline


def change_index(folder: Path, **entries) -> None:
    """Replace entries of a modular index."""
    (folder / MODULAR).write_text(json.dumps(json.loads((folder / MODULAR).read_text()) | entries))


def elsewhere(library: str, kind: str, repository: str, subfolder: str) -> list:
    """The entry of a component that has not been loaded, and that lies in a repository."""
    return [None, None, {"type_hint": [library, kind], "pretrained_model_name_or_path": repository, "subfolder": subfolder}]

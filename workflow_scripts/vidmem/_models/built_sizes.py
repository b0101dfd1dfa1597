"""The number of parameters of a saved pipeline, also before its weights are downloaded."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import Any

from ..errors import VidmemError
from .saved_configs import component_config
from .saved_files import component_folder, components_of, parameter_counts


def count_parameters(folder: Path) -> dict[str, int]:
    """Parameters of each component: from the headers of its weights, or else of a network that is built without weights."""
    counts: dict[str, int] = {}
    with suppress(VidmemError, OSError):  # a damaged file gets its error when it is loaded
        counts = parameter_counts(folder)
    for name, kind in components_of(folder).items():
        if name in counts or kind.endswith("Scheduler"):
            continue
        if config := component_config(component_folder(folder, name)):
            with suppress(AttributeError, ImportError, ValueError, TypeError):  # such as a class of the repository
                counts[name] = _count_built(kind, config)
    return counts


def _count_built(kind: str, config: dict[str, Any]) -> int:
    import diffusers
    import torch
    import transformers

    with torch.device("meta"):
        if hasattr(diffusers, kind):
            network = getattr(diffusers, kind).from_config(config)
        else:
            built = getattr(transformers, kind)
            network = built(built.config_class.from_dict(config))
    return sum(value.numel() for value in network.parameters())

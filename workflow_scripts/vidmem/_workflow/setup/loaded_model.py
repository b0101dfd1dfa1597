"""What saved_model.py reads from the files of a model, read from a pipeline that is loaded."""

from __future__ import annotations

from collections.abc import Mapping
from inspect import signature
from typing import Any

from ..._models.generation.adapter import find_denoiser
from ..._models.generation.limits import pixels_of_latent
from ..._models.modular.classic_form import ClassicForm
from ..._models.modular.defaults import built_defaults
from ..._models.signatures import defaults_of
from .usual_settings import completed_defaults, usual_settings


def loaded_settings(pipeline: Any) -> tuple[Mapping[str, Any], dict[str, Any]]:
    """The parameters of a pipeline's call, and its usual_settings."""
    name, call = type(pipeline).__name__, signature(type(pipeline).__call__).parameters
    defaults = {key: one.default for key, one in call.items() if one.default not in (None, one.empty)}
    if isinstance(pipeline, ClassicForm):
        defaults = completed_defaults(name, built_defaults(pipeline))
    network, pixels = find_denoiser(pipeline).config, pixels_of_latent(pipeline)
    return call, usual_settings(name, call, defaults_of(name) | defaults, pipeline.config, network, pixels)

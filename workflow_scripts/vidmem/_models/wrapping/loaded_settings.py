"""The usual settings of a pipeline that is loaded, and has no files to tell them.

This module is also run with the file and the name of a function, by `describe_function`.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping
from inspect import signature
from pathlib import Path
from typing import Any

from ...errors import VidmemError
from ..generation.adapter import find_denoiser
from ..generation.limits import pixels_of_latent
from ..modular.classic_form import ClassicForm, classic_view
from ..modular.defaults import built_defaults
from ..named_function import call_function
from ..signatures import defaults_of
from ..usual_settings import completed_defaults, usual_settings


def loaded_settings(pipeline: Any) -> tuple[Mapping[str, Any], dict[str, Any]]:
    """The parameters of a pipeline's call, and its usual_settings."""
    name, call = type(pipeline).__name__, signature(type(pipeline).__call__).parameters
    defaults = {key: one.default for key, one in call.items() if one.default not in (None, one.empty)}
    if isinstance(pipeline, ClassicForm):
        defaults = completed_defaults(name, built_defaults(pipeline))
    network, pixels = find_denoiser(pipeline).config, pixels_of_latent(pipeline)
    return call, usual_settings(name, call, defaults_of(name) | defaults, pipeline.config, network, pixels)


def _described(file: str, function: str) -> dict[str, Any]:
    try:
        pipeline = classic_view(call_function(Path(file), function))
        call, settings = loaded_settings(pipeline)
    except VidmemError as error:
        return {"error": [error.expected, str(error.got), error.where, error.hint]}
    return {"pipeline": type(pipeline).__name__, "call": [*call], "settings": settings}


if __name__ == "__main__":
    sys.stdout.write("\n" + json.dumps(_described(*sys.argv[1:])))

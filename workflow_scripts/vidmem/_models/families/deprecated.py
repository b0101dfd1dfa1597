"""Pipelines that the papers need, and that diffusers has deprecated."""

from __future__ import annotations

from ..._base.machine.installed import install_command
from ...errors import VidmemError

DEPRECATED = {"TextToVideoSDPipeline": "0.42.1"}
"""Class -> a version of diffusers that has it. This one runs ModelScope, ZeroScope and the reference model."""


def removed_pipeline(name: str) -> VidmemError:
    """The error for one of these classes that the installed diffusers lacks."""
    hint = install_command(f"diffusers=={DEPRECATED[name]}")
    return VidmemError(f"a diffusers with {name}, such as {DEPRECATED[name]}", "one without it", "models.pipeline", hint)

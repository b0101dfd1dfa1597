"""Up to 0.3, MotionRule(cosine='compensated') chose the comparison of COFS by that word alone."""

from __future__ import annotations

from importlib import import_module
from typing import Any


def encoder_of_cosine(cosine: str) -> Any:
    """The FlowEncoder that the name of a cosine stood for; None for every other name."""
    return import_module("vidmem._metrics.cofs").COFS.encoder if cosine == "compensated" else None

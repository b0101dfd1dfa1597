"""The module names that a saved pipeline states in its model_index.json.

They are part of a stored file, so they must not follow the private layout of the library.
"""

from __future__ import annotations

import sys
from importlib import import_module

SAVED_PACKAGE = "vidmem.models.families"


def use_saved_name(module: str) -> None:
    """Make diffusers save the classes of a family's module under SAVED_PACKAGE, and find them there when it loads them.

    Args:
        module: `__name__` of the module. Call this at its end, when all its classes are defined.
    """
    saved = f"{SAVED_PACKAGE}.{module.rpartition('.')[2]}"
    for value in vars(sys.modules[module]).values():
        if isinstance(value, type) and value.__module__ == module:
            value.__module__ = saved
    import_module(saved)


def import_former_modules() -> None:
    """Import the modules that earlier pipelines state, such as `vidmem.models.autoencoder`. Their package brings them along."""
    import_module("vidmem.models")

"""The name by which a saved pipeline knows the module of each family.

diffusers writes the module of each component into model_index.json. That file must outlive any move of the library's private
modules, so a family has one stable name. No package has this name: it is only registered, once the family is imported.
"""

from __future__ import annotations

import sys

SAVED_PACKAGE = "vidmem.models.families"


def saved_name(module: str) -> str:
    """The stable name of a module of this package.

    >>> saved_name("vidmem._models.families.lavie")
    'vidmem.models.families.lavie'
    """
    return f"{SAVED_PACKAGE}.{module.rpartition('.')[2]}"


def use_saved_name(module: str) -> None:
    """Make diffusers save the classes of a module under its stable name, and find them there when it loads them.

    Args:
        module: `__name__` of the module. Call this at its end, when all its classes are defined.
    """
    for value in vars(sys.modules[module]).values():
        if isinstance(value, type) and value.__module__ == module:
            value.__module__ = saved_name(module)
    sys.modules[saved_name(module)] = sys.modules[module]

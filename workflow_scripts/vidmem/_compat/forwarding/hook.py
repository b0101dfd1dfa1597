"""The import hook that finds the modules of earlier releases, which have no files any more.

`import vidmem` installs it. It acts on the modules that old_modules.py lists, and on no other.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType

from .old_modules import FORMER, PACKAGES, PREFIX


class OldNames:
    """Finder of the former modules; see importlib.abc.MetaPathFinder."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None = None, target: ModuleType | None = None) -> ModuleSpec | None:
        """Spec of a former module; None for any other module, which Python then finds by itself."""
        former = name.removeprefix(PREFIX)
        if former == name or former not in FORMER:
            return None
        from .former_module import FormerLoader  # most processes never need it

        return ModuleSpec(name, FormerLoader(), is_package=former in PACKAGES)


def former_attribute(name: str) -> ModuleType:
    """The former module `vidmem.<name>`. Programs could use it without importing it, once other code had done so.

    Raises:
        AttributeError: no release had such a module.
    """
    if name not in FORMER:
        raise AttributeError(f"module 'vidmem' has no attribute {name!r}")
    return import_module(PREFIX + name)


# It comes first, because an upgraded checkout may still have the former folders, with nothing but __pycache__ in them.
sys.meta_path.insert(0, OldNames)

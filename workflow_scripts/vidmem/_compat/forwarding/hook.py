"""Forward the modules of earlier releases to today's code, so that programs that import them still run.

`import vidmem` installs OldNames among Python's import hooks. It acts on the modules of old_modules.py, and on no other.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from importlib import import_module
from importlib.abc import Loader
from importlib.machinery import ModuleSpec
from itertools import chain
from types import CodeType, ModuleType
from typing import Any

from .old_modules import LATER, MODULES, MOVED

PREFIX = "vidmem."
PACKAGES = {name.rpartition(".")[0] for name in (*MOVED, *MODULES) if "." in name and not name.startswith("_")}
FORMER = {*MOVED, *MODULES, *PACKAGES}
_REPLACED: dict[tuple[ModuleType, str], Any] = {}
"""Today's module and a name in it -> its value before a program replaced it through a former module."""


class OldNames:
    """Import hook that finds the former modules."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None = None, target: ModuleType | None = None) -> ModuleSpec | None:
        """Spec of a former module; None for any other module, which Python then finds by itself."""
        former = name.removeprefix(PREFIX)
        if former == name or former not in FORMER:
            return None
        return ModuleSpec(name, _Loader(), origin=name, is_package=former in PACKAGES)


class _Loader(Loader):
    """Makes a former module, which has no file."""

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        return _FormerModule(spec.name)

    def exec_module(self, module: ModuleType) -> None:
        former = module.__name__.removeprefix(PREFIX)
        if former in MOVED:
            module.__file__ = next(_modules(MOVED, former)).__file__
        if former == "models":  # diffusers looks for the class of a saved part only among the modules that are imported
            for name in MODULES.keys() - MOVED.keys():
                if name.startswith("models."):
                    import_module(PREFIX + name)

    def get_code(self, name: str) -> CodeType:
        """What `python -m` runs for a former module."""
        today = PREFIX + MOVED[name.removeprefix(PREFIX)].split()[0]
        return compile(f"import runpy; runpy.run_module({today!r}, run_name='__main__', alter_sys=True)", name, "exec")


class _FormerModule(ModuleType):
    """A module whose names are read and set where they are today."""

    def __getattr__(self, name: str) -> Any:
        former = self.__name__.removeprefix(PREFIX)
        if name == "__all__":
            return [known for known in dir(self) if not known.startswith("_")]
        if name.startswith("__"):
            raise AttributeError(f"module {self.__name__!r} has no attribute {name!r}")
        if f"{former}.{name}" in FORMER:
            return import_module(f"{self.__name__}.{name}")
        calls = _old_calls()
        if name in calls.CHANGED.get(former, ()):
            vars(self)[name] = calls.old_name(former, name, _Names(former))
            return vars(self)[name]
        today = getattr(_Names(former), name)
        if former.startswith(LATER) or any(hasattr(module, name) for module in _modules(MOVED, former)):
            return today
        for other, names in calls.CHANGED.items():
            if name in names and getattr(_Names(other), name, None) is today:
                return getattr(import_module(PREFIX + other), name)
        return today

    def __setattr__(self, name: str, value: Any) -> None:
        """A program may replace a constant or a function. The code that uses it must see the new one."""
        former = self.__name__.removeprefix(PREFIX)
        for module in () if name.startswith("__") else _modules(MOVED, former):
            if hasattr(module, name):
                _REPLACED.setdefault((module, name), getattr(module, name))
                setattr(module, name, value)
        super().__setattr__(name, value)

    def __delattr__(self, name: str) -> None:
        """unittest.mock ends a patch by deleting the name, and expects the original behind it."""
        super().__delattr__(name)
        for module in _modules(MOVED, self.__name__.removeprefix(PREFIX)):
            if (module, name) in _REPLACED:
                setattr(module, name, _REPLACED.pop((module, name)))

    def __dir__(self) -> list[str]:
        former = self.__name__.removeprefix(PREFIX)
        forwarded = (dir(module) for table in (MOVED, MODULES) for module in _modules(table, former))
        return sorted({*vars(self), *chain(*forwarded), *_old_calls().CHANGED.get(former, ())})


class _Names:
    """Today's names behind a former module, as attributes."""

    def __init__(self, former: str):
        self.former = former

    def __getattr__(self, name: str) -> Any:
        for module in chain(_modules(MOVED, self.former), _modules(MODULES, self.former)):
            if hasattr(module, name):
                return getattr(module, name)
        raise AttributeError(f"module '{PREFIX}{self.former}' has no attribute {name!r}")


def _modules(table: dict[str, str], former: str) -> Iterator[ModuleType]:
    """The modules that a table names for a former one. Each is imported when its turn comes."""
    return (import_module(PREFIX + name) for name in table.get(former, "").split())


def _old_calls() -> ModuleType:
    """The module old_calls, which a run of the workflow does not need."""
    return import_module(".old_calls", __package__)


sys.meta_path.insert(0, OldNames)

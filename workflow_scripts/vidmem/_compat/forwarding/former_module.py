"""A former module: a view of today's modules, through which names are read and replaced."""

from __future__ import annotations

from collections.abc import Iterator
from importlib import import_module, reload
from importlib.abc import Loader
from importlib.machinery import ModuleSpec
from itertools import chain
from types import CodeType, ModuleType
from typing import Any

from . import aliases
from .old_calls import CHANGED, old_name
from .old_modules import FORMER, LATER, MODULES, MOVED, PREFIX
from .renamed import NAMES


class FormerLoader(Loader):
    """Makes a former module, and imports the modules that hold its code today."""

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        return FormerModule(spec.name)

    def exec_module(self, module: ModuleType) -> None:
        former = module.__name__.removeprefix(PREFIX)
        if former == "models":
            _import_first_names_of_families()
        if former not in MOVED:
            return
        homes = tuple(_modules(MOVED, former))
        is_reloaded = hasattr(module, "__file__")
        if is_reloaded:
            reload(homes[0])
        module.__homes__ = homes  # type: ignore[attr-defined]
        module.__file__ = homes[0].__file__
        module.__doc__ = homes[0].__doc__
        aliases.add_to_classes(former, _TodaysNames(former))

    def get_code(self, name: str) -> CodeType | None:
        """What `python -m` runs for a former module."""
        former = name.removeprefix(PREFIX)
        if former not in MOVED:
            return None
        today = PREFIX + MOVED[former].split()[0]
        return compile(f"import runpy; runpy.run_module({today!r}, run_name='__main__', alter_sys=True)", name, "exec")


class FormerModule(ModuleType):
    """A module that keeps no copies of today's values, so that it cannot differ from today's modules.

    It has only special names, because any other could hide a name of the module that it stands for.

    Attributes:
        __homes__: the modules that hold its code today.
    """

    __homes__: tuple[ModuleType, ...] = ()

    def __getattr__(self, name: str) -> Any:
        former = self.__name__.removeprefix(PREFIX)
        if name == "__all__":
            return [known for known in dir(self) if not known.startswith("_")]
        if name.startswith("__"):
            raise AttributeError(f"module {self.__name__!r} has no attribute {name!r}")
        if f"{former}.{name}" in FORMER:
            return import_module(f"{self.__name__}.{name}")
        if name in CHANGED.get(former, ()):
            adapted = old_name(former, name, _TodaysNames(former))
            super().__setattr__(name, adapted)
            return adapted
        value = getattr(_TodaysNames(former), name)
        if _holders(self, name):
            return aliases.with_old_parameters(former, name, value)
        return value if former.startswith(LATER) else _as_first_released(name, value)

    def __setattr__(self, name: str, value: Any) -> None:
        """A program may replace a constant or a function. The code that uses it must see the new one."""
        holders = _holders(self, name)
        for module, today in holders:
            setattr(module, today, aliases.without_old_parameters(value))
        if not holders:
            super().__setattr__(name, value)

    @property
    def __dict__(self) -> dict[str, Any]:  # type: ignore[override]
        """A copy of its names. unittest.mock restores only what it finds here, and `typing` looks up annotations here."""
        former = self.__name__.removeprefix(PREFIX)
        found = {}
        for name in chain(*map(dir, self.__homes__), NAMES.get(former, ())):
            if holders := _holders(self, name):
                found[name] = getattr(*holders[0])
        return found | super().__dict__

    def __dir__(self) -> list[str]:
        former = self.__name__.removeprefix(PREFIX)
        forwarded = map(dir, _modules(MODULES, former))
        return sorted({*vars(self), *chain(*forwarded), *CHANGED.get(former, ())})


class _TodaysNames:
    """Today's values behind the names of a former module, as attributes."""

    def __init__(self, former: str):
        self._former = former

    def __getattr__(self, name: str) -> Any:
        today = _name_today(self._former, name)
        for module in chain(_modules(MOVED, self._former), _modules(MODULES, self._former)):
            if hasattr(module, today):
                return getattr(module, today)
        raise AttributeError(f"module '{PREFIX}{self._former}' has no attribute {name!r}")


def _name_today(former: str, name: str) -> str:
    return NAMES.get(former, {}).get(name, name)


def _modules(table: dict[str, str], former: str) -> Iterator[ModuleType]:
    """The modules that a table names for a former one. Each is imported when its turn comes."""
    return (import_module(PREFIX + name) for name in table.get(former, "").split())


def _holders(module: FormerModule, name: str) -> list[tuple[ModuleType, str]]:
    """Today's modules that hold the value of a former name, each with the name that it has there.

    A name whose call has changed has none: today's code could not use what a program puts in its place.
    """
    if name.startswith("__"):
        return []
    former = module.__name__.removeprefix(PREFIX)
    if name in CHANGED.get(former, ()):
        return []
    today = _name_today(former, name)
    homes = [home for home in module.__homes__ if hasattr(home, today)]
    return [(home, today) for home in homes if getattr(home, today) is getattr(homes[0], today)]


def _as_first_released(name: str, value: Any) -> Any:
    """A value with its old call, also where a program takes it from a module that had only imported it."""
    for former, names in CHANGED.items():
        if name in names and getattr(_TodaysNames(former), name, None) is value:
            return getattr(import_module(PREFIX + former), name)
    return value


def _import_first_names_of_families() -> None:
    """diffusers looks for the class of a saved part, such as one of vidmem.models.lavie, only in modules that are imported."""
    for former in MODULES:
        if former.startswith("models.") and former not in MOVED:
            import_module(PREFIX + former)

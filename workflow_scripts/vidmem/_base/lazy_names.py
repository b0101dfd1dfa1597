"""The public modules import a name when it is first used: every job imports vidmem, and the light install has no torch."""

from __future__ import annotations

import ast
import sys
from collections.abc import Callable
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any


def lazy_names(module_name: str) -> tuple[Callable[[str], Any], Callable[[], list[str]]]:
    """The __getattr__ and __dir__ of a public module, which imports the names of its __all__ under `if TYPE_CHECKING`.

    Those import statements are read here, too. So type checkers and Python cannot disagree on where a name is defined.
    """
    module = sys.modules[module_name]

    def get_name(name: str) -> Any:
        if name not in module.__all__:
            raise AttributeError(f"module {module_name!r} has no attribute {name!r}")
        try:
            return getattr(import_module(_origins(module)[name], module.__package__), name)
        except ModuleNotFoundError as error:
            from .machine.installed import FOR_MODELS

            if error.name not in FOR_MODELS:
                raise
            return _placeholder(module_name, name)

    def list_names() -> list[str]:
        return sorted({*vars(module), *module.__all__})

    return get_name, list_names


@cache
def _origins(module: ModuleType) -> dict[str, str]:
    """Name -> the module from which the source of `module` imports it."""
    tree = ast.parse(Path(str(module.__file__)).read_bytes())
    imports = [node for node in ast.walk(tree) if isinstance(node, ast.ImportFrom)]
    return {alias.name: "." * node.level + (node.module or "") for node in imports for alias in node.names}


@cache
def _placeholder(module_name: str, name: str) -> type:
    """Stands for a name that needs torch in the light install, where `import *`, help() and annotations must still work."""
    from .machine.installed import require

    def refuse(*arguments: Any, **keywords: Any) -> None:
        require(f"{module_name}.{name}")

    return type(name, (), {"__init__": refuse, "__module__": module_name, "__doc__": "It needs the full install of vidmem."})

"""What the default blocks of a modular pipeline declare, read from the source of diffusers as signatures.py reads calls.

This module uses the standard library only, because the workflow calls it, too.
"""

from __future__ import annotations

import ast
import importlib.util
from functools import cache
from pathlib import Path
from typing import Any


def is_modular(pipeline: str) -> bool:
    """Whether a class name is that of a modular pipeline.

    >>> is_modular("WanModularPipeline"), is_modular("WanPipeline")
    (True, False)
    """
    return pipeline.endswith("ModularPipeline")


@cache
def inputs_of(pipeline: str) -> tuple[str, ...]:
    """Names of the inputs of the blocks, some of which come from an earlier block; empty if the class is not found."""
    calls = (node for definition in _reached(pipeline) for node in ast.walk(definition) if isinstance(node, ast.Call))
    return tuple(dict.fromkeys(name for call in calls if isinstance(name := _declared_input(call), str)))


@cache
def source_of(pipeline: str) -> str:
    """Source of a modular pipeline and of its default blocks; '' if the class is not found."""
    return "\n".join(ast.unparse(node) for node in _reached(pipeline))


def _declared_input(call: ast.Call) -> object:
    """The name in a call such as InputParam("height", default=512); None for other calls."""
    if ast.unparse(call.func) not in ("InputParam", "InputParam.template"):
        return None
    named = (keyword.value for keyword in call.keywords if keyword.arg == "name")
    return _constant(next(named, call.args[0] if call.args else None))


@cache
def _reached(pipeline: str) -> tuple[ast.stmt, ...]:
    """The class of a pipeline, its default blocks, and every definition of its package that these refer to."""
    home = _modular_folder()
    files = sorted(home.glob("*/modular_pipeline.py")) if home else []
    file = next((file for file in files if f"\nclass {pipeline}(" in file.read_text(encoding="utf-8")), None)
    if file is None:
        return ()
    definitions = _definitions(file.parent)
    blocks = _constant(_assigned(getattr(definitions[pipeline], "body", [])).get("default_blocks_name"))
    names = [blocks, pipeline] if blocks in definitions else []
    for name in names:  # the list grows while it is walked
        used = (node.id for node in ast.walk(definitions[name]) if isinstance(node, ast.Name))
        names += [other for other in dict.fromkeys(used) if other in definitions and other not in names]
    return tuple(definitions[name] for name in names)


@cache
def _definitions(package: Path) -> dict[str, ast.stmt]:
    """Classes, functions and constants of the modules of a package, by name."""
    found: dict[str, ast.stmt] = {}
    for file in sorted(package.glob("*.py")):
        for node in ast.parse(file.read_text(encoding="utf-8")).body:
            if isinstance(node, ast.ClassDef | ast.FunctionDef):
                found[node.name] = node
            found |= dict.fromkeys(_assigned([node]), node)
    return found


def _modular_folder() -> Path | None:
    found = importlib.util.find_spec("diffusers")
    return Path(found.origin).parent / "modular_pipelines" if found and found.origin else None


def _assigned(body: list[ast.stmt]) -> dict[str, ast.expr]:
    assignments = (node for node in body if isinstance(node, ast.Assign))
    return {target.id: node.value for node in assignments for target in node.targets if isinstance(target, ast.Name)}


def _constant(node: ast.expr | None) -> Any:
    return node.value if isinstance(node, ast.Constant) else None

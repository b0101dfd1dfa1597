"""The page that lists the patches of Snakemake, and the versions with which they were tested."""

from __future__ import annotations

import ast
import re
import tomllib
from collections.abc import Iterator
from pathlib import Path

from vidmem._workflow.snakemake_internals.versions import TESTED

from .pages import LIBRARY, REPOSITORY, code, page, prose, summary, table

FOLDER = "_workflow/snakemake_internals/patches"


def _version_rows() -> Iterator[tuple[str, str, str]]:
    project = tomllib.loads((REPOSITORY / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    for requirement in project["dependencies"]:
        package, allowed = re.findall(r"([\w.-]+)([^;]*)", requirement)[0]
        if package in TESTED:
            yield code(package), TESTED[package], code(allowed)


def _declarations(module: ast.Module) -> Iterator[tuple[ast.FunctionDef, dict[str | None, ast.expr]]]:
    """Yield the function of each patch of a module, with the keyword arguments of its decorator `patch`."""
    for function in module.body:
        if isinstance(function, ast.FunctionDef):
            for decorator in function.decorator_list:
                if isinstance(decorator, ast.Call) and ast.unparse(decorator.func) == "patch":
                    yield function, {keyword.arg: keyword.value for keyword in decorator.keywords}


def _patch_rows(path: Path) -> Iterator[tuple[str, str, str]]:
    """Yield a row for each patch of a module. A module that changes Snakemake without a declaration has its own name."""
    module = ast.parse(path.read_text(encoding="utf-8"))
    declarations = list(_declarations(module))
    for number, (function, arguments) in enumerate(declarations):
        gain = summary(function if number else module)  # the module describes its first patch
        if "tested_only" in arguments and ast.literal_eval(arguments["tested_only"]):
            gain += " It is off with an untested version."
        yield code(function.name), gain, prose(ast.literal_eval(arguments["without"]))
    if not declarations:
        yield code(path.stem), summary(module), ""


def generated_files() -> Iterator[tuple[str, str]]:
    """Yield the path in the repository and the text of the page."""
    modules = [path for path in sorted((LIBRARY / FOLDER).rglob("*.py")) if path.stem != "__init__"]
    text = page(
        "The patches of Snakemake",
        f"the declarations in `workflow_scripts/vidmem/{FOLDER}`",
        "[Snakemake](snakemake.md) explains when a patch is off, and how to turn all of them off.",
        "## Versions",
        table(("package", "tested", "allowed"), _version_rows()),
        "## Patches",
        table(("patch", "what it does", "without it"), [row for module in modules for row in _patch_rows(module)]),
    )
    yield "docs/reference/patches.md", text

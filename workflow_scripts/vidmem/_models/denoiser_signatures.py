"""What the denoisers of diffusers take, read from their source. Standard library only, because the workflow calls it."""

from __future__ import annotations

import ast
import importlib.util
from functools import cache
from pathlib import Path

LATENTS = ("hidden_states", "sample")
"""Argument names that denoisers of diffusers use for the latents."""


@cache
def unusual_inputs(network: str) -> str:
    """What a denoiser takes in place of one tensor of latents and a timestep, in words.

    Args:
        network: name of a class of diffusers.

    Returns:
        '' if it takes these two, or if the class is not found.

    >>> [unusual_inputs(name) for name in ("UNet2DModel", "ZImageTransformer2DModel", "HiDreamImageTransformer2DModel")]
    ['', 'a list of latents', 'no argument `timestep`']
    """
    forward = _forward_of(network)
    if forward is None or len(forward.args.args) < 2:
        return ""
    _, first, *others = [*forward.args.args, *forward.args.kwonlyargs]
    if first.annotation and ast.unparse(first.annotation).lower().startswith("list"):
        return "a list of latents"
    if first.arg not in LATENTS:
        return f"`{first.arg}` in place of the latents"
    return "" if any(other.arg == "timestep" for other in others) else "no argument `timestep`"


def _forward_of(network: str) -> ast.FunctionDef | None:
    package = importlib.util.find_spec("diffusers")
    if package is None or package.origin is None:
        return None
    models = Path(package.origin).parent / "models"
    for file in [*models.glob("transformers/*.py"), *models.glob("unets/*.py")]:
        if f"\nclass {network}(" in (source := file.read_text(encoding="utf-8")):
            kind = next(node for node in ast.parse(source).body if isinstance(node, ast.ClassDef) and node.name == network)
            return next((node for node in kind.body if isinstance(node, ast.FunctionDef) and node.name == "forward"), None)
    return None

"""Find the networks that a function uses. They must be moved, frozen, evaluated and hashed with its pipeline."""

from __future__ import annotations

import inspect
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import torch
from torch.nn.modules.module import register_module_forward_pre_hook


def modules_in(function: Any, depth: int = 2) -> Iterator[torch.nn.Module]:
    """The modules that a function names. One may hold only tables, such as a noise schedule, and never be called."""
    if isinstance(function, torch.nn.Module):
        yield function
    elif inspect.ismethod(function):
        yield from modules_in(function.__self__, depth)
    elif isinstance(function, partial):
        for value in (function.func, *function.args, *function.keywords.values()):
            yield from modules_in(value, depth)
    elif depth and inspect.isfunction(function):
        variables = inspect.getclosurevars(function)
        for value in (*variables.nonlocals.values(), *variables.globals.values()):
            yield from modules_in(value, depth - 1)


@contextmanager
def called_modules() -> Iterator[list[torch.nn.Module]]:
    """List the outermost modules that this thread calls, however it reaches them. They are evaluated, and not trained."""
    thread, called, modes = threading.get_ident(), list[torch.nn.Module](), dict[torch.nn.Module, bool]()

    def note(module: torch.nn.Module, _: tuple) -> None:
        if threading.get_ident() == thread and module not in modes:
            called.append(module)
            modes.update({part: part.training for part in module.modules() if part not in modes})
            module.eval()

    try:
        with register_module_forward_pre_hook(note):
            yield called
    finally:
        for part, mode in modes.items():
            part.training = mode

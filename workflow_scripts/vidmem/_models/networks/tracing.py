"""Which tensors of a file a conversion of diffusers uses. It only logs the others, or says nothing."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, ClassVar

import torch
from torch.utils._pytree import tree_leaves, tree_map_only


class _Traced(torch.Tensor):
    """A tensor that knows which tensors of a file it was computed from. `read` has those that became a Python number."""

    sources: frozenset[str] = frozenset()
    read: ClassVar[set[str]] = set()

    @classmethod
    def __torch_function__(cls, func: Callable, types: Any, args: tuple = (), kwargs: dict | None = None) -> Any:
        sources = frozenset().union(*(one.sources for one in tree_leaves((args, kwargs)) if isinstance(one, cls)))
        result = super().__torch_function__(func, types, args, kwargs)
        if func.__name__ in ("item", "__float__", "__int__"):
            cls.read |= sources
        for one in args[:1] if func.__name__ == "__setitem__" else tree_leaves(result):
            if isinstance(one, cls):
                one.sources = one.sources | sources
        return result


def traced(convert: Callable[[dict[str, torch.Tensor]], Any], state: Mapping[str, torch.Tensor]) -> tuple[Any, list[str]]:
    """The result of a conversion of tensors by name, and the names of those that have no part in it."""
    marked = {name: value.as_subclass(_Traced) for name, value in state.items()}
    for name, value in marked.items():
        value.sources = frozenset([name])
    _Traced.read.clear()
    made = tree_map_only(dict, dict, convert(dict(marked)))  # torch does not look into the subclass of dict that diffusers has
    used = _Traced.read.union(*(one.sources for one in tree_leaves(made) if isinstance(one, _Traced)))
    return tree_map_only(_Traced, lambda one: one.as_subclass(torch.Tensor), made), sorted(state.keys() - used)

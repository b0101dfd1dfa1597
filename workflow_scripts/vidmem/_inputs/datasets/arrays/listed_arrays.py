"""Open the array that the place of a listed item names."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import numpy as np

from ....errors import ClipError
from ..items.item import Place
from ..items.places import MEMBER, part_text
from .containers.opening import open_container
from .layout import Layout, layout_of


def open_batch(file: str, key: str, where: Mapping[str, Any]) -> tuple[np.ndarray, Layout]:
    """A listed array, mapped from its file, and its layout.

    Args:
        where: the `member` of an archive that has the array, and its `layout`, as far as its place states them.

    Raises:
        ClipError: the file cannot be read, or no longer has that array.
    """
    container = open_container(Place(file, part_text(MEMBER, where["member"]) if "member" in where else ""))
    if container is None or key not in container.arrays:
        raise ClipError("undecodable", "a damaged array")
    array = container.arrays[key].read()
    layout = Layout(*where["layout"]) if "layout" in where else layout_of(array.shape, container.arrays[key].dtype)
    if layout is None or np.prod(layout.shape) != array.size:
        raise ClipError("undecodable", "an array that has changed since it was listed")
    return array, layout

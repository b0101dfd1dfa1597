"""How a picture says that it stands for a figure that failed.

This module uses the standard library only, because every start of the workflow asks for it.
"""

from __future__ import annotations

from pathlib import Path

NOT_DRAWN = "This figure could not be drawn"
"""What such a picture says of itself, to readers and in its metadata."""


def is_drawn(path: Path | str) -> bool:
    """Whether a picture shows its figure, and not the error that stopped it."""
    with open(path, "rb") as file:
        return NOT_DRAWN.encode() not in file.read(1000)  # a PNG says of itself what it is before its pixels

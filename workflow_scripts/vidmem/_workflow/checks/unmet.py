"""What a check returns."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from ...errors import VidmemError

if TYPE_CHECKING:
    from ..._base.needs import Need

Errors = dict[str, VidmemError]
"""What is wrong, such as a path -> its error. So a file that a thousand jobs lack is named once."""


def errors_of(needs: Iterable[Need], expected: str) -> Errors:
    """An error for each need of the preflight that only the user can meet. `expected` serves a need that states nothing."""
    from ..._base.needs import as_error

    return {need.name: as_error(need, expected) for need in needs if need.state == "missing"}

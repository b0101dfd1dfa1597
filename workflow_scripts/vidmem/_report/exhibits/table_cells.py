"""The columns of a table as the texts that Markdown and LaTeX print."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cached_property

import numpy as np
import pandas as pd

from ..._base.text import DIRECTION_MARKS

NOTHING = "n/a"
DASH = "\N{EN DASH}"
"""A missing value in the papers' tables."""
_CONTROL = re.compile(rf"[\x00-\x1f\x7f-\x9f\u2028\u2029{DIRECTION_MARKS}]")
"""Control characters. Markdown and LaTeX end a row at some of them, and refuse others."""
_NUMBER = r"[-\N{MINUS SIGN}]?\d[\d,.]*(?:e[-+]\d+)?"
_QUANTITY = re.compile(rf"{_NUMBER}(?: %| of {_NUMBER})?(?: \({_NUMBER} to {_NUMBER}\))?|{NOTHING}|{DASH}|infinite|")


@dataclass(frozen=True)
class Column:
    """A column of a table. Neighbours with the same `group` share that heading above their own; '' is no group."""

    group: str
    heading: str
    cells: list[str]

    @cached_property
    def is_numeric(self) -> bool:
        """Whether it has only numbers, counts and rates, which are aligned to the right."""
        return any(self.cells) and all(map(_QUANTITY.fullmatch, self.cells))


def columns_of(table: pd.DataFrame) -> list[Column]:
    """The columns of a table, each of which is named by its heading, or by a group and a heading."""
    names = [name if isinstance(name, tuple) else ("", name) for name in table.columns]
    return [
        Column(without_controls(group), without_controls(heading), [*map(_cell, values)])
        for (group, heading), (_, values) in zip(names, table.items(), strict=True)
    ]


def without_controls(text: object) -> str:
    """A text with a blank in the place of each control character."""
    return _CONTROL.sub(" ", str(text))


def _cell(value: object) -> str:
    if value is pd.NA:
        return NOTHING
    if isinstance(value, (float, np.floating)):
        return NOTHING if np.isnan(value) else f"{value:.3f}"
    return without_controls(value)

"""The cells of lists and tables that a person would lose with an item, such as boxes or a conversation."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ...._base.identity import hash_text
from ....errors import ClipError
from ...datasets.formats.cells import open_table, values_of

COLUMN = re.compile(
    r"(.*[-_ ])?(b?box(es)?|(polygon|keypoint|landmark|point|segmentation|conversation|message|question|answer|choice"
    r"|instruction|response|transcript(ion)?)s?|[xy]_?(min|max|[12])|category_id|ground_truth|encodedpixels|rle)",
    re.I,
)
"""Only known columns count. Plain duplicates differ in many others, such as ids, dates and scores."""
TABLE_COLUMN = re.compile(rf"{COLUMN.pattern}|(.*_)?(objects|masks?|mattes?|annotations?)", re.I)
"""A Parquet file with images holds their masks, too."""
DIGEST = "#annotation"
"""Column of the cell that stands for such a value in the row of a list."""


def digest_of(column: str, value: object) -> str:
    """What tells one annotation from another; '' for an empty one."""
    return "" if value in (None, "", [], {}) else hash_text(ascii((column, value)))


def table_annotations(path: Path) -> Iterator[tuple[int, str]]:
    """Row, from 1, and digest of each annotation in a Parquet file. Reading its items reports any damage."""
    with suppress(ClipError), open_table(path) as table:
        for column in filter(TABLE_COLUMN.fullmatch, table.schema_arrow.names):
            for line, value in enumerate(values_of(table, column), 1):
                if digest := digest_of(column, value.get("bytes", value) if isinstance(value, dict) else value):
                    yield line, digest

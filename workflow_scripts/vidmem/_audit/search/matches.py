"""What the searches by content and by motion share: the columns of a table of matches, and the spare candidates."""

from __future__ import annotations

SPARE = 5
"""Candidates kept beyond the number wanted. The product of a pair of clips decides, and that of a block rounds differently."""
COLUMNS = [
    "query", "reference", "query_frame", "reference_frame", "score", "rank", "search", "metric", "natural", "preset",
    "view", "query_box", "reference_box",
]  # fmt: skip

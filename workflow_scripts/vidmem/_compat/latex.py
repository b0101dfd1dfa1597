"""LaTeX tables for documents that were written for those of earlier releases."""

from __future__ import annotations

from collections.abc import Sequence

PLAIN_IF_INSIDE = r"\csname @ifundefined\endcsname{@captype}{}{\let\table\center\let\endtable\endcenter\def\caption#1{}}"
"""Inside a float of the document, a table environment is centred text without a caption. LaTeX allows no float in a float."""


def usable_inside(table: Sequence[str]) -> list[str]:
    """Let lines with a table environment work on their own, and inside a table environment of the document.

    The first release wrote the tabular alone, so that documents have the environment and a caption of their own.
    """
    return [r"\begingroup", PLAIN_IF_INSIDE, *table, r"\endgroup"]

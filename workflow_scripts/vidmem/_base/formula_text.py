"""Escape text in CSV files, so that a spreadsheet does not run it as a formula.

This module uses the standard library only.
"""

from __future__ import annotations

import re

SIGNS = "=+-@\t\r"
"""How the text begins that a spreadsheet takes for a formula. An apostrophe before it says that it is text."""
GUARDED = re.compile(rf"'+[{re.escape(SIGNS)}]")


def guard_text(text: str) -> str:
    r"""Text that no spreadsheet computes.

    >>> guard_text('=HYPERLINK("http://a")'), guard_text("'=1"), guard_text("'tis")
    ('\'=HYPERLINK("http://a")', "''=1", "'tis")
    """
    return f"'{text}" if (text[:1] in SIGNS and text) or GUARDED.match(text) else text


def unguarded_text(cell: str) -> str:
    """The text that guard_text was given.

    >>> unguarded_text("'=1"), unguarded_text("''=1"), unguarded_text("'tis")
    ('=1', "'=1", "'tis")
    """
    return cell[1:] if cell[:1] == "'" and GUARDED.match(cell) else cell

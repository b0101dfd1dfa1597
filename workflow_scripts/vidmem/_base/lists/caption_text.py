"""Captions and prompts as text, without characters that no caption has.

A text that was decoded wrongly would be searched for and generated as if somebody had written it. So a caption with control
characters or other signs of a wrong decoding is dropped, and its row names the character.
"""

from __future__ import annotations

import re

from ..reasons import Code, caused_by
from .text_encoding import decode_text

PLANES = "".join(f"{chr(plane * 0x10000 + 0xFFFE)}{chr(plane * 0x10000 + 0xFFFF)}" for plane in range(17))
FORBIDDEN = re.compile(f"[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\ufeff\ufffd\ud800-\udfff\ufdd0-\ufdef{PLANES}]")
"""Control characters except tab and line breaks, the byte-order mark, the replacement character, halves of surrogate pairs, and
code points that Unicode keeps free. They come from another encoding or from damage."""

LONGEST = 2**20
"""Most bytes of a text with the caption of a clip. A longer one is no caption."""


def checked_text(text: str) -> tuple[str, str]:
    """A caption or prompt without a byte-order mark at its start, and ''. If it has a forbidden character: '', and why.

    >>> checked_text("\\ufeffa cat"), checked_text("a\\0cat")
    (('a cat', ''), ('', 'it has the character U+0000'))
    """
    if text.isascii() and text.isprintable():
        return text, ""  # a shortcut for nearly every text: lists have millions
    text = text.removeprefix("\ufeff")
    found = FORBIDDEN.search(text)
    return ("", f"it has the character U+{ord(found[0]):04X}") if found else (text, "")


def no_caption(fault: str, what: str = "caption") -> str:
    """What the row of a clip says whose caption or prompt is left out for a fault; '' without one.

    Its detail is the first clause of the fault, which a summary quotes.
    """
    return caused_by(fault, Code.LOST_CAPTION, f"no {what}", fault.partition(";")[0]) if fault else ""


def decode_caption(data: bytes) -> tuple[str, str]:
    """Decode a caption, without blanks around it and with line breaks as newlines.

    Returns:
        The caption; and what its row says of it: why there is none, or that its encoding was guessed.
    """
    text, fault, noticed = decode_text(data)
    text, fault = (text, fault) if fault else checked_text(text)
    return text.replace("\r\n", "\n").replace("\r", "\n").strip(), no_caption(fault) or noticed

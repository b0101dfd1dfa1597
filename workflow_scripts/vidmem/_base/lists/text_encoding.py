"""The encoding of a user's text. This is the only module that guesses one."""

from __future__ import annotations

import json

UNKNOWN = "it is in an unknown encoding"
GUESSED = "its caption was read as Windows-1252"
MAX_MESS = 0.25
"""The mess ratio from which charset_normalizer rejects a decoding. Its default of 0.2 rejects "un cœur créé"."""


def unicode_codec(start: bytes) -> str:
    """The codec for UTF-8, UTF-16 or UTF-32 that the first four bytes of a text call for. It skips a byte-order mark.

    >>> unicode_codec(b"a cat"), unicode_codec("a cat".encode("utf-8-sig")), unicode_codec("a cat".encode("utf-16"))
    ('utf-8', 'utf-8-sig', 'utf-16')
    """
    return json.detect_encoding(start)


def decode_text(data: bytes) -> tuple[str, str, str]:
    """Decode a text in Unicode or in Windows-1252.

    The guess can be wrong: a few foreign letters in an English text may pass for Windows-1252.

    Returns:
        The text; why it cannot be decoded, '' if it can; and GUESSED if its encoding was guessed, else ''.
    """
    codec = unicode_codec(data)
    try:
        # Valid Unicode needs no guess, and charset_normalizer would take UTF-8 such as "✨ cat" for Windows-1252.
        return data.decode(codec), "", ""
    except UnicodeDecodeError:
        from charset_normalizer import from_bytes

        if codec != "utf-8" or _is_damaged_utf8(data):
            return "", UNKNOWN, ""
        match = from_bytes(data, cp_isolation=["cp1252"], threshold=MAX_MESS).best()
        return ("", UNKNOWN, "") if match is None else (str(match), "", GUESSED)


def _is_damaged_utf8(data: bytes) -> bool:
    """Whether at least half of the characters beyond ASCII are valid UTF-8. As Windows-1252, "café" would become "cafÃ©"."""
    beyond_ascii = [character for character in data.decode(errors="replace") if not character.isascii()]
    return 2 * beyond_ascii.count("\N{REPLACEMENT CHARACTER}") <= len(beyond_ascii)

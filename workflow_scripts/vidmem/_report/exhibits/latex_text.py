"""Untrusted text for pdfLaTeX without any package: how it is spelled, how wide it is, and where a line may end."""

from __future__ import annotations

import re
import unicodedata
from functools import cache

from .table_cells import without_controls

LONGEST_WORD = 8.5
"""Width in em from which a word, such as a path or a hash, may be broken. LaTeX would not hyphenate it."""
NO_BREAK = "\N{NO-BREAK SPACE}"
_SPELLINGS = {
    "&": r"\&", "%": r"\%", "#": r"\#", "_": r"\_", "{": r"\{", "}": r"\}", "~": r"\textasciitilde{}",
    "^": r"\textasciicircum{}", "\\": r"\textbackslash{}", "<": r"\textless{}", ">": r"\textgreater{}", "|": r"\textbar{}",
    # A row that begins with [ or * would be read as an argument of the line end before it.
    "[": "{[}", "*": "{*}",
    # These would be ligatures, or shorthands of babel.
    "`": "{`}", '"': "{''}",
    "“": "``", "”": "''", "\N{LEFT SINGLE QUOTATION MARK}": "{`}", "\N{RIGHT SINGLE QUOTATION MARK}": "'",
    "\N{EN DASH}": "--", "—": "---", "…": r"\dots{}", NO_BREAK: "~",
    "ß": r"\ss{}", "æ": r"\ae{}", "Æ": r"\AE{}", "œ": r"\oe{}", "Œ": r"\OE{}", "ø": r"\o{}", "Ø": r"\O{}", "ł": r"\l{}",
    "Ł": r"\L{}", "\N{LATIN SMALL LETTER DOTLESS I}": r"\i{}",
    # In text mode, these come from a font that a small installation of LaTeX has only as a bitmap.
    "$": r"$\$$", "†": r"$\dagger$", "‡": r"$\ddagger$", "\N{MULTIPLICATION SIGN}": r"$\times$", "±": r"$\pm$", "≤": r"$\leq$",
    "≥": r"$\geq$", "→": r"$\to$", "∞": r"$\infty$", "·": r"$\cdot$", "\N{MINUS SIGN}": "$-$", "µ": r"$\mu$",
}  # fmt: skip
_GREEK = "alpha beta gamma delta epsilon zeta eta theta iota kappa mu nu xi pi rho sigma tau upsilon phi chi psi omega"
_SPELLINGS |= {unicodedata.lookup(f"GREEK SMALL LETTER {name}"): rf"$\{name}$" for name in _GREEK.split()}
_SPELLINGS |= {"λ": r"$\lambda$", "Δ": r"$\Delta$"}
_ACCENTS = dict(zip("\u0300\u0301\u0302\u0303\u0304\u0306\u0307\u0308\u030a\u030b\u030c\u0327", "`'^~=u.\"rHvc", strict=True))
_WIDTHS = {
    0.296: "il.,'`!|[]", 0.355: f" fj-{NO_BREAK}", 0.42: "Irst():;_", 0.473: "cez", 0.532: "0123456789ago/*{}\\\N{EN DASH}",
    0.591: 'bdhknpquvxyJS?"“”^~$†‡', 0.724: "EFLPZ", 0.835: "wABCDGHKNOQRTUVXY&+=<>@\N{MINUS SIGN}", 0.886: "m%#", 0.974: "M",
}  # fmt: skip
"""Width in em -> the letters that are at most so wide in Computer Modern at 8 pt. Times and larger sizes are narrower."""
_WIDTH_OF = {letter: width for width, letters in _WIDTHS.items() for letter in letters}
_WIDEST = 1.42
"""The width of every other letter is at most that of the ellipsis."""


def as_latex(text: str) -> str:
    r"""A text in ASCII that LaTeX prints as it is. A letter that pdfLaTeX lacks is printed as its code point.

    >>> print(as_latex("50% of a_b, Zoë --猫"))
    50\% of a\_b, Zo\"{e} -{}-{[}U+732B]
    """
    separated = re.sub(r"(?<=-)(?=-)", "\0", _composed(text))
    return "".join("{}" if letter == "\0" else _spelled(letter) or as_latex(_code(letter)) for letter in separated)


def as_paragraph(text: str) -> str:
    """The same for a text that is broken into lines, so that its long words can be broken, too."""
    return " ".join(r"\allowbreak{}".join(map(as_latex, pieces)) for pieces in words_in_pieces(text))


def width_of(text: str) -> float:
    """An upper bound of the width of a text on one line, in em."""
    return sum(map(_letter_width, _composed(text)))


def words_in_pieces(text: str) -> list[list[str]]:
    """The words of a text, each in the pieces between which a line may end. Only long words have several."""
    return [_pieces(word) for word in _composed(text).split(" ") if word]


def wrapped(text: str, width: float) -> list[str]:
    """The lines into which a text breaks at a width in em."""
    lines = [""]
    for pieces in words_in_pieces(text):
        for place, piece in enumerate(pieces):
            longer = lines[-1] + (" " if lines[-1] and not place else "") + piece
            if lines[-1] and width_of(longer) > width:
                lines.append(piece)
            else:
                lines[-1] = longer
    return lines


def _pieces(word: str) -> list[str]:
    if width_of(word) <= LONGEST_WORD * (1.5 if NO_BREAK in word else 1):  # an interval stays whole
        return [word]
    parts = [part for part in re.split(r"(?<=[-/_.,])", word) if part]
    if len(parts) == 1:
        parts = [word[: len(word) // 2], word[len(word) // 2 :]]
    return [piece for part in parts for piece in _pieces(part)]


def _composed(text: str) -> str:
    return unicodedata.normalize("NFC", without_controls(text))


@cache
def _spelled(letter: str) -> str:
    """The LaTeX of a letter; '' if it has none."""
    if letter in _SPELLINGS or letter.isascii():
        return _SPELLINGS.get(letter, letter)
    base, *marks = list(unicodedata.normalize("NFD", letter))
    if base.isascii() and base.isalpha() and len(marks) == 1 and marks[0] in _ACCENTS:
        dotless = r"\i" if base == "i" else base
        return rf"\{_ACCENTS[marks[0]]}{{{dotless}}}"
    return ""


def _code(letter: str) -> str:
    return f"[U+{ord(letter):04X}]"


@cache
def _letter_width(letter: str) -> float:
    if not _spelled(letter):
        return width_of(_code(letter))
    return _WIDTH_OF.get(unicodedata.normalize("NFD", letter)[0], _WIDEST)

"""Cells of lists: their text, their numbers and the names of their columns, as pandas, spreadsheets and people write them.

A list is read to its end, so that one message tells all that is wrong with it. Standard library only.
"""

from __future__ import annotations

import ast
import contextlib
import difflib
import json
import math
import re
import unicodedata
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date, time
from decimal import Decimal, InvalidOperation
from pathlib import Path
from typing import Any, TypeVar

from ...errors import VidmemError

Number = TypeVar("Number", int, float)
Row = TypeVar("Row")
Made = TypeVar("Made")
EMPTY = frozenset({"", "na", "n/a", "#n/a", "nan", "null", "none"})
"""What R, pandas and spreadsheets write where nothing is, in small letters."""
QUOTED = r"'(?:[^'\\]|\\.)*'|\"(?:[^\"\\]|\\.)*\""
LIST = re.compile(rf"\[[\s,]*(?:(?:{QUOTED})[\s,]*)+\]", re.S)
"""A list of texts as pandas writes it to CSV: of Python, JSON or numpy, which has no commas."""
EXPONENT = re.compile(r"\d(\.\d+)?E\+\d\d", re.I)
LEFT_OUT = "a spreadsheet left digits out: format the column as a number"
NO_MARKS = "write it without marks between thousands"
SIGNS = "=+-@\t\r"
"""How the text begins that a spreadsheet takes for a formula. An apostrophe before it says that it is text."""
GUARDED = re.compile(rf"'+[{re.escape(SIGNS)}]")
TOLD = 10
"""Problems of a list that a message names; it counts the others."""
VALUE = re.compile(r"\.\w{2,5}$|^\d")
"""What only a row has: the ending of a file, or a number."""
FURTHER_NAMES = {
    "path": "video_path|image_path|media_path|file_path|img_path|filepath|video_file|image_file|video_name|image_name|img",
    "caption": "captions|prompts|cap|sentence|prompt_en|text_prompt|positive_prompt|video_caption|image_caption|"
    "dense_caption|long_caption|short_caption",
}
"""Column -> names that trainers and data sets give it. They count only in a list that has none of its usual names."""
FURTHER_NAMES["prompt"] = FURTHER_NAMES["caption"]


def cell_text(value: object, where: str) -> str:
    """A cell as text: '' for a missing value, ISO 8601 for a date, JSON for an object, a list as its items with spaces.

    Raises:
        VidmemError: a value of another type, or text that UTF-8 cannot hold.
    """
    if type(value) is str and value.isascii():
        return value  # a shortcut for nearly every cell: lists have millions
    if value is None or (isinstance(value, float) and math.isnan(value)):
        return ""
    if isinstance(value, list):
        return " ".join(cell_text(item, where) for item in value)
    if isinstance(value, dict):
        return json.dumps(value, ensure_ascii=False, default=lambda inner: cell_text(inner, where))
    if isinstance(value, (date, time)):
        return value.isoformat()
    if not isinstance(value, (str, bool, int, float, Decimal)):
        raise VidmemError("text, a number, a date, an object or a list of them", type(value).__name__, where)
    text = str(value).lower() if isinstance(value, bool) else str(value)
    try:
        text.encode()
    except UnicodeEncodeError as error:
        raise VidmemError("text that UTF-8 can hold", str(error), where, "half of a surrogate pair?") from error
    return text


def caption_text(value: object, where: str) -> tuple[str, str]:
    """A cell as the caption of a clip, and what was noticed of it: of several captions the first one is taken.

    Raises:
        VidmemError: see cell_text.
    """
    if isinstance(value, str):
        value = texts_of_cell(value) if value[:1] == "[" and value[-1:] == "]" else value
    if isinstance(value, dict):
        raise VidmemError("a text or a list of texts", "an object", where)
    if not isinstance(value, list):
        return cell_text(value, where), ""
    return first_caption([cell_text(one, where) for one in value])


def texts_of_cell(text: str) -> str | list[str]:
    """The texts of a list that is written in one cell; any other text as it is."""
    if not LIST.fullmatch(text):
        return text
    try:
        return [str(one) for one in json.loads(text)]
    except ValueError:
        with contextlib.suppress(ValueError, SyntaxError):  # such as \\u without a number behind it
            return [str(ast.literal_eval(one)) for one in re.findall(QUOTED, text, re.S)]
    return text


def first_caption(texts: list[str]) -> tuple[str, str]:
    """The first caption of several, and what its row says of the others.

    >>> first_caption(["", "a cat", "a pet"]), first_caption([])
    (('a cat', 'its caption is the first of 2'), ('', ''))
    """
    said = [text for text in texts if text.strip()]
    return (said or [""])[0], f"its caption is the first of {len(said)}" if len(said) > 1 else ""


def own_text(text: str, composed: bool = True) -> str:
    """Text of a user's own list: without blanks around it, no-break spaces, split accents and words for an empty cell.

    A path is not `composed`: its accents are split if those of its file are.

    >>> own_text(" a\\xa0cat "), own_text("NaN")
    ('a cat', '')
    """
    text = text.strip()
    if composed and not text.isascii():
        text = unicodedata.normalize("NFC", text).replace("\xa0", " ").strip()
    return "" if len(text) < 5 and text.lower() in EMPTY else text


def listed_key(text: str) -> str:
    """A key of digits as it was before pandas or a spreadsheet took it for a number. See is_rounded.

    >>> listed_key("1066674784.0"), listed_key("1.5E+01"), listed_key("0042"), listed_key("clip.0")
    ('1066674784', '15', '0042', 'clip.0')
    """
    if text[-2:] != ".0" and "+" not in text:
        return text  # a shortcut for nearly every key: lists have millions
    fraction = text[:-2].isdecimal() or EXPONENT.fullmatch(text)
    return str(whole_number(text)) if fraction and not is_rounded(text) else text


def is_rounded(text: str) -> bool:
    """Whether a spreadsheet has left digits of a number out, as in 1.07E+09."""
    return "+" in text and bool(EXPONENT.fullmatch(text)) and int(Decimal(text).as_tuple().exponent) > 0


def whole_number(text: str) -> int:
    """A whole number, also as 64.0.

    Raises:
        ValueError: another number, or none. Its message is a hint.

    >>> whole_number("64.0"), whole_number("2E+00")
    (64, 2)
    """
    if text.isascii() and text.isdecimal():
        return int(text)  # a shortcut for nearly every cell
    if re.fullmatch(r"[1-9]\d{0,2}(\.\d{3})+", text):
        raise ValueError(NO_MARKS)
    try:
        number = Decimal(_digits(text))
    except InvalidOperation as error:
        raise ValueError("") from error
    if number.is_finite() and int(number.as_tuple().exponent) > 0:
        raise ValueError(LEFT_OUT)
    if not number.is_finite() or number != number.to_integral_value():
        raise ValueError("")
    return int(number)


def real_number(text: str) -> float:
    """A finite number. A comma may stand for the point where it cannot part thousands.

    Raises:
        ValueError: no such number. Its message is a hint.

    >>> real_number("0,5"), real_number("1.5")
    (0.5, 1.5)
    """
    digits = _digits(text)
    try:
        number = float(re.sub(r"^([-+]?(?:0,\d+|\d+,(?!\d{3}$)\d+))$", lambda found: found[1].replace(",", "."), digits))
    except ValueError:
        raise ValueError(NO_MARKS if "," in digits else "") from None
    if not math.isfinite(number):
        raise ValueError("")
    return number


def not_negative(number: Number) -> Number:
    """The number; a ValueError if it is below 0."""
    if number < 0:
        raise ValueError("")
    return number


def _digits(text: str) -> str:
    if "," in text and re.fullmatch(r"\d{1,3}(,\d{3})+", text.strip()):
        raise ValueError(NO_MARKS)
    return text if text.isascii() else unicodedata.normalize("NFKC", text)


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


class Faults:
    """Problems of one list."""

    def __init__(self) -> None:
        self.first: list[VidmemError] = []
        self.count = 0

    def add(self, error: VidmemError) -> None:
        """Note a problem, or all problems of an error that check has raised."""
        earlier: Faults | None = getattr(error, "faults", None)
        self.first += earlier.first if earlier else [error]
        self.count += earlier.count if earlier else 1
        del self.first[TOLD:]

    def read(
        self, row: Mapping[str, str], column: str, where: str, expected: str, read: Callable[[str], Any], otherwise: Any
    ) -> Any:
        """Value of a cell; `otherwise` for an empty one. If `read` raises a ValueError, its text is the hint of a problem."""
        if not row[column]:
            return otherwise
        try:
            return read(row[column])
        except ValueError as error:
            self.add(VidmemError(f"{expected} in column {column}", repr(row[column][:40]), where, str(error)))
            return otherwise

    def check(self, path: Path | str) -> None:
        """Raise a VidmemError that names all problems, if there are any."""
        if self.count < 2:
            for error in self.first:
                raise error
            return
        told = [f"{_place(error.where, path)}: {error.got}, not {error.expected}" for error in self.first]
        more = [f"{self.count - len(told):,} more"] if self.count > len(told) else []
        hints = dict.fromkeys(error.hint for error in self.first if error.hint)
        error = VidmemError("a list without mistakes", f"{self.count:,}: {'; '.join([*told, *more])}", str(path),
                            "; ".join(hints) or "correct these lines")  # fmt: skip
        error.faults = self  # type: ignore[attr-defined]
        raise error


def _place(where: str, path: Path | str) -> str:
    return where.removeprefix(f"{path}, ")


def each_made(rows: Iterable[Row], make: Callable[[Row], Made], path: Path | str) -> Iterator[Made]:
    """Yield what `make` gives for each row of a list.

    Raises:
        VidmemError: at the end, with all rows that `make` or the reader refused.
    """
    faults = Faults()
    try:
        for row in rows:
            try:
                made = make(row)
            except VidmemError as error:
                faults.add(error)
                continue
            yield made
    except VidmemError as error:
        faults.add(error)
    faults.check(path)


def widened_columns(names: Sequence[str], wanted: Sequence[str]) -> list[str]:
    """Wanted columns, with their further names where a list needs them."""
    further = [FURTHER_NAMES.get(choice.split("|")[0]) for choice in wanted]
    return [
        f"{choice}|{more}" if more and not find_columns(names, [choice]) else choice for choice, more in zip(wanted, further)
    ]


def find_columns(names: Sequence[str], wanted: Sequence[str]) -> dict[str, str]:
    """Find the wanted columns among the names of a list: as they are, else whatever their case, blanks and underscores.

    Args:
        names: names of the columns in the list.
        wanted: 'URL|url' stands for a column with several names.

    Returns:
        First name of every wanted column that is there -> its name in the list.
    """
    alike: dict[str, str] = {}
    for name in names:
        alike.setdefault(_plain(name), name)
    found = {}
    for choice in wanted:
        choices = choice.split("|")
        there = [name for name in choices if name in names] or [
            alike[_plain(name)] for name in choices if _plain(name) in alike
        ]
        if there:
            found[choices[0]] = there[0]
    return found


def absent_columns(names: Sequence[str], required: Sequence[str]) -> list[str]:
    """Required columns that a list lacks, in words."""
    found = find_columns(names, required)
    return [choice.replace("|", " or ") for choice in required if choice.split("|")[0] not in found]


def count_columns(names: Sequence[str], required: Sequence[str], optional: Sequence[str] = ()) -> int:
    """How many known columns a line names; 0 if it lacks a required one.

    A line with a single known name beside a file or a number is a row, such as `a.mp4,video`.
    """
    required = widened_columns(names, required)
    found = find_columns(names, [*required, *widened_columns(names, optional)])
    is_row = len(found) == 1 and any(map(VALUE.search, names))
    return 0 if is_row or absent_columns(names, required) else len(found)


def _plain(name: str) -> str:
    return " ".join(name.casefold().replace("_", " ").replace("-", " ").split())


def misspelt_columns(names: Sequence[str], found: Mapping[str, str], known: Sequence[str]) -> dict[str, str]:
    """Names of a list that nearly are a known column which the list lacks -> that column."""
    absent = {_plain(column): column for choice in known for column in choice.split("|") if choice.split("|")[0] not in found}
    others = [name for name in names if name not in found.values()]
    close = {name: difflib.get_close_matches(_plain(name), absent, 1, 0.8) for name in others}
    return {name: absent[alike[0]] for name, alike in close.items() if alike}


def header_hint(fields: Sequence[str], known: Sequence[str]) -> str:
    """Hint for a first line that does not name the expected columns."""
    wrong = misspelt_columns(fields, find_columns(fields, known), known)
    if wrong:
        return "rename " + ", ".join(f"{name!r} to {column!r}" for name, column in wrong.items()) + " in the first line"
    return "the first line names the columns"

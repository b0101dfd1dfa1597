"""Find the expected columns in the header of a list, and give hints for missing or misspelt ones.

This module uses the standard library only.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Mapping, Sequence

VALUE = re.compile(r"\.\w{2,5}$|^\d")
"""What only a row has: the ending of a file, or a number."""
FURTHER_NAMES = {
    "path": "video_path|image_path|media_path|file_path|img_path|filepath|video_file|image_file|video_name|image_name|img",
    "caption": "captions|prompts|cap|sentence|prompt_en|text_prompt|positive_prompt|video_caption|image_caption|"
    "dense_caption|long_caption|short_caption",
}
"""Column -> names that trainers and data sets give it. They count only in a list that has none of its usual names."""
FURTHER_NAMES["prompt"] = FURTHER_NAMES["caption"]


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

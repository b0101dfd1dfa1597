"""Read the names of samples by a template or a regular expression of the user. Standard library only.

Special cases:
    * A template may leave out the suffix and the folders. A regular expression is searched for anywhere in the path.
    * The audit stops before its first job if the pattern is malformed or matches no sample.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from string import Formatter

from ....errors import VidmemError
from .name_parts import NameParts, matched_parts, without_suffix

USER_PATTERN = "your pattern"
WHERE = "--sample-names (config key sample_names)"
CHOICES = "state auto, none, a template such as '{run}_{step}_{prompt}', or a regular expression such as 'it(?P<step>\\d+)'"
_ANY_TEXT = r"[^/]*?"
_WHOLE_NUMBER = r"(?<!\d)\d+(?!\d)"
FIELDS = {
    "step": _WHOLE_NUMBER,
    "epoch": _WHOLE_NUMBER,
    "run": _ANY_TEXT,
    "prompt": _ANY_TEXT,
    "time": r"\d[-\d_:.T ]*?",
    "seed": r"-?\d+",
}
"""Field of a template -> what it matches."""


def compile_pattern(setting: str) -> re.Pattern[str]:
    """The regular expression that a setting stands for.

    Raises:
        VidmemError: it is malformed, has an unknown field, or has neither a step nor an epoch.
    """
    try:
        pattern = re.compile(setting if "(?" in setting else _from_template(setting))
    except (re.error, ValueError, OverflowError) as error:
        raise VidmemError("a template or a regular expression", f"{setting} ({error})", WHERE, CHOICES) from None
    if not {"step", "epoch"} & pattern.groupindex.keys():
        raise VidmemError("a pattern with a step or an epoch", setting, WHERE, CHOICES)
    return pattern


def _from_template(template: str) -> str:
    """A template matches whole names at the end of a path. A format such as `{step:06d}` may be copied from the trainer."""
    expression = ""
    seen = set()
    for text, field, _, _ in Formatter().parse(template):
        expression += _ANY_TEXT.join(map(re.escape, re.split(r"\*+", text)))
        if field in FIELDS:
            expression += FIELDS[field] if field in seen else f"(?P<{field}>{FIELDS[field]})"
            seen.add(field)
        elif field is not None:
            raise ValueError(f"{{{field}}} is none of {', '.join(FIELDS)}; write * for any other text")
    return rf"(?<![^/]){expression}$"


def read_by_pattern(paths: Iterable[str], setting: str) -> dict[str, NameParts]:
    """Relative path -> what it states. Folders above the part that the pattern matches tell runs apart.

    Raises:
        VidmemError: see compile_pattern.
    """
    pattern = compile_pattern(setting)
    return {path: parts for path in paths if (parts := _read(path, pattern))}


def _read(path: str, pattern: re.Pattern[str]) -> NameParts | None:
    names = path.split("/")
    for depth in reversed(range(len(names))):
        tail = "/".join(names[depth:])
        if match := pattern.search(without_suffix(tail)) or pattern.search(tail):
            parts = matched_parts(USER_PATTERN, "/".join(names[:depth]), match)
            if parts.step is not None or parts.epoch is not None:
                return parts
    return None

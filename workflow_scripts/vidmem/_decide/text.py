"""Numbers, names, matches and seconds in words, for the terminal, the page and the statement.

Names of files and other texts of users are untrusted.
"""

from __future__ import annotations

import math
import unicodedata
from collections.abc import Mapping
from typing import Any

import pandas as pd

from .._verify.grades import SCENE

SIDES = {"training": "training videos", "generated": "samples"}
HELD = {"training": "training data", "generated": "samples"}
MOMENT_S = 0.3
"""A match that is shorter than this, in seconds, is a frame or two. It is told as a moment."""


def on_one_line(text: str, limit: int = 200) -> str:
    """Put untrusted text on one line and cut it with an ellipsis. Blanks, control and direction marks become one blank."""
    kept = "".join(" " if unicodedata.category(letter)[0] in "CZ" else letter for letter in text[: 4 * limit])
    kept = " ".join(kept.split())
    return kept if len(text) <= 4 * limit and len(kept) <= limit else f"{kept[:limit].rstrip()}…"


def short_name(name: str, width: int) -> str:
    """Put an untrusted file name on one line. A long name keeps more of its end, by which files of one folder differ.

    >>> short_name("a/very/long/folder" + chr(10) + "/clip-0007.mp4", 20)
    'a/very…clip-0007.mp4'
    """
    whole = on_one_line(name, max(1, len(name)))
    head = (width - 1) // 3
    return whole if len(whole) <= width else f"{whole[:head]}…{whole[head + 1 - width :]}"


def some(count: int, thing: str) -> str:
    """A count with its noun.

    >>> some(1, "file"), some(1200, "file")
    ('1 file', '1,200 files')
    """
    return f"{count:,} {thing}{'s' * (count != 1)}"


def percent(share: float) -> str:
    """A share in words: whole percents from 10 % on, a decimal below.

    >>> percent(0.375), percent(0.03125), percent(0.0), percent(-0.02)
    ('38 %', '3.1 %', '0 %', '-2 %')
    """
    value = 100 * share
    text = f"{value:.0f}" if abs(value) >= 10 else f"{value:.1f}".removesuffix(".0")
    return f"{'0' if text in ('-0', '0') else text} %"


def sentence(reason: str) -> str:
    """A reason as a sentence. A name in it keeps its letters."""
    return f"{reason[:1].upper()}{reason[1:]}{'' if reason.endswith('.') else '.'}"


def ends(found: Mapping[str, Any]) -> str:
    """The interval of a share in brackets.

    >>> ends({"low": 0.011, "high": 0.088}), ends({"low": 0.265, "high": 0.453})
    ('(1.1-8.8)', '(26-45)')
    """
    return f"({'-'.join(percent(found[end]).removesuffix(' %') for end in ('low', 'high'))})"


def things(model: Mapping[str, Any], count: int = 2) -> str:
    """What the rate by score of a model counts: prompts, or samples of a model that takes none."""
    return ("prompt" if model["prompted"] else "sample") + ("s" if count != 1 else "")


def as_stated(table: pd.DataFrame) -> pd.DataFrame:
    """A table with the numbers of six digits that its CSV states. So the figures and the verdict agree with it."""
    rounded = table.select_dtypes("floating").map(lambda number: float(f"{number:.6g}"))
    return table.assign(**{str(name): column for name, column in rounded.items()})


def clock(seconds: float) -> str:
    """A time in a video as players show it, to a tenth of a second.

    >>> clock(3.44), clock(59.97), clock(3725)
    ('0:03.4', '1:00.0', '1:02:05.0')
    """
    minutes, tenths = divmod(round(10 * seconds), 600)
    return (f"{minutes // 60}:{minutes % 60:02d}" if minutes >= 60 else f"{minutes}") + f":{tenths / 10:04.1f}"


def match_sentence(match: Mapping[str, Any]) -> str:
    """Where a sample matches a training video. A side without a time is a still.

    >>> match = {"generated_file": "012.mp4", "generated_s": 3.0, "training_file": "a.webm", "training_s": 41.2}
    >>> match_sentence(match | {"duration_s": 2.0})
    '012.mp4 0:03.0-0:05.0 matches a.webm 0:41.2-0:43.2'
    >>> match_sentence(match | {"duration_s": 0.0})
    '012.mp4 at 0:03.0 matches a.webm at 0:41.2 (one moment)'
    """
    sides, moments = [], 0
    for side, speed in (("generated", 1.0), ("training", match.get("speed", 1.0))):
        name, start = short_name(str(match.get(f"{side}_file") or match[side]), 60), match.get(f"{side}_s")
        if start is None or math.isnan(start):
            sides.append(name)
        elif match["duration_s"] < MOMENT_S:
            sides.append(f"{name} at {clock(start)}")
            moments += 1
        else:
            sides.append(f"{name} {clock(start)}-{clock(start + match['duration_s'] * speed)}")
    verb = " matches " if match.get("flagged", match.get("memorised", True)) else " is closest to "
    verb = " shows the scene of " if match.get("scene") or match.get("grade") == SCENE else verb
    return verb.join(sides) + " (one moment)" * (moments == 2) + " (backwards)" * (match.get("speed", 1.0) < 0)


def seconds_compared(side: Mapping[str, Any], what: str) -> str:
    if side["present_s"] is None:
        return f"{side['compared_s']:,.0f} s of {what} whose length is not known"
    digits = int(side["present_s"] < 10)
    return (
        f"{side['compared_s']:,.{digits}f} of {'about ' * ('estimated' in side)}{side['present_s']:,.{digits}f} s of the {what}"
    )


def unread(coverage: Mapping[str, Any]) -> str:
    """Which seconds were compared, and the key that covers all, as a part of a reason; '' if all were."""
    sides = {
        name: own for name in SIDES if (own := coverage[name])["present_s"] is None or own["compared_s"] < own["present_s"]
    }
    if not sides:
        return ""
    told = f"only {' and '.join(seconds_compared(own, SIDES[name]) for name, own in sides.items())} were compared"
    return told if coverage["mode"] == "whole" else f"{told} ({coverage.get('why', 'coverage: whole compares all')})"


def lost_seconds(model: Mapping[str, Any], allowed: float, kind: str = "motion") -> list[str]:
    """A sentence for each side with unread files, without flows for motion, or with more lost seconds than a share."""
    sides = {what: model.get("coverage", {}).get(name) for name, what in SIDES.items()}
    without = {what: own.get("n_without_motion") for what, own in sides.items() if own and kind == "motion"}
    told = [unread_files(own, name) for name in SIDES if (own := sides[SIDES[name]]) and "unread" in own]
    told += [f"{count} {what} could not be read again for optical flow" for what, count in without.items() if count]
    return told + [
        f"{own['lost_s']:,.0f} of {own['present_s']:,.0f} s of the {what} could not be decoded"
        for what, own in sides.items()
        if own and own["present_s"] and own["lost_s"] > allowed * own["present_s"]
    ]


def unread_files(side: Mapping[str, Any], name: str) -> str:
    first, more = side["unread"][0], side["n_unread"] - 1
    files = short_name(first["file"], 60) + f" and {more:,} more" * bool(more)
    return f"{files} may hold {HELD[name]} and {'were' if more else 'was'} not read ({on_one_line(first['reason'])})"


def cause_of(found: Mapping[str, Any] | None) -> str:
    """The most common cause, to follow a count; '' for a verdict that names none.

    >>> cause_of({"n": 5, "status": "undecodable", "cause": "empty file", "n_cause": 4})
    ' (most often undecodable: empty file)'
    """
    return f" (most often {found['status']}: {on_one_line(found['cause'])})" if found else ""

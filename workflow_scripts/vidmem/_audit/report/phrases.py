"""Parts of a verdict in words: intervals, matches, and what was not read."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Iterable, Mapping
from decimal import ROUND_DOWN, Context
from typing import Any

from ..._base.text import clock, on_one_line, percent, short_name
from ..._config.coverage import has_only_pairs
from ..._datasets.items.roles import REGULARIZATION
from ..verify.grades import SCENE

SIDES = {"training": "training videos", "generated": "samples"}
HELD = {"training": "training data", "held_out": "held-out data", "generated": "samples"}
THREE_WORDS = {
    "flagged": (
        "it is similar enough to a training item to deserve a look. A new photograph of the same subject can be flagged, too."
    ),
    "memorized": (
        "it reproduces one particular recording or person. "
        "It is verified, or it singles out that source by a wider margin than real items do."
    ),
    "verified": "it passes the test for a copy. Its pixels agree with a training item, in more than place, pose or person.",
}
"""What each word claims about a sample, the weakest first, as docs/explanations/memorization.md defines it."""
THREE_WORDS_INTRODUCTION = (
    "Each of these three words makes a stronger claim about a sample than the one before, and includes it:"
)
BASELINE = "The baseline consists of held-out items if there are any, or else of training items compared with other sources."
WIDTH = 80
"""Columns of the terminal."""
MOMENT_S = 0.3
"""A match that is shorter than this, in seconds, is a frame or two. It is told as a moment."""


def wrapped(text: str, first: str = "", further: str = "  ") -> list[str]:
    """A text in lines of at most WIDTH letters, with the indents `first` and `further`."""
    unbroken = text.replace(" %", "\N{NO-BREAK SPACE}%")  # a number keeps its unit
    lines = textwrap.wrap(unbroken, WIDTH, initial_indent=first, subsequent_indent=further, break_on_hyphens=False)
    return [line.replace("\N{NO-BREAK SPACE}%", " %") for line in lines]


def ends(found: Mapping[str, Any]) -> str:
    """The interval of a share in brackets.

    >>> ends({"low": 0.011, "high": 0.088}), ends({"low": 0.265, "high": 0.453})
    ('(1.1-8.8)', '(26-45)')
    """
    return f"({'-'.join(percent(found[end]).removesuffix(' %') for end in ('low', 'high'))})"


def things(model: Mapping[str, Any], count: int = 2) -> str:
    """What the rate by score of a model counts: prompts, or samples of a model that takes none."""
    return ("prompt" if model["prompted"] else "sample") + ("s" if count != 1 else "")


def is_of_images(model: Mapping[str, Any]) -> bool:
    """Whether the training data of a model has only images, so that nothing is to be said of frames or motion."""
    return bool(model["content"].get("verified", {}).get("stills"))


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
    if match.get("regularization") or match.get("reason") == REGULARIZATION:
        sides[1] += f" ({REGULARIZATION})"
    text = verb.join(sides) + " (one moment)" * (moments == 2) + " (backwards)" * (match.get("speed", 1.0) < 0)
    return text + versions_clause(match)


def versions_clause(match: Mapping[str, Any]) -> str:
    """How often the training item of a match is in training; '' unless it is known to have versions.

    >>> versions_clause({"versions": 48, "more_versions": True})
    ', which is in training at least 48 times'
    """
    if not match.get("versions", 0) > 1:
        return ""
    return f", which is in training {'at least ' * bool(match.get('more_versions'))}{match['versions']:,.0f} times"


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


def part_of(model: Mapping[str, Any]) -> Mapping[str, Any] | None:
    """The part of the training data that a model's verdict is about; None if it is about all of it."""
    return model.get("coverage", {}).get("part")


def searched_share(part: Mapping[str, Any]) -> str:
    """A part in words. Its share is rounded down to two digits, so that it reads neither as none nor as all.

    >>> searched_share({"n_searched": 2140, "n_listed": 10_727_607})
    '0.019 % of the training data (2,140 of 10,727,607 items)'
    """
    share = Context(prec=2, rounding=ROUND_DOWN).divide(100 * part["n_searched"], part["n_listed"])
    listed = f"{'about ' * ('estimated' in part)}{part['n_listed']:,}"
    chosen = ", chosen by repeated captions" if _is_by_captions(part) else ""
    return f"{share:f} % of the training data ({part['n_searched']:,} of {listed} items{chosen})"


def _is_by_captions(part: Mapping[str, Any]) -> bool:
    return any("repeated_captions" in source for source in part.get("sources", ()))


ONLY_PAIRS = "Motion was compared in pairs: each sample with one training video. Nothing else was searched by motion."


def pairs_warnings(models: Iterable[Mapping[str, Any]]) -> list[str]:
    """ONLY_PAIRS, if it holds for the answer on one of these models; else nothing."""
    return [ONLY_PAIRS] if any(has_only_pairs(model.get("motion", {}).get("definition", {})) for model in models) else []


def part_warning(part: Mapping[str, Any]) -> str:
    """The sentences that stand beside every result on a part."""
    warning = f"Only {searched_share(part)} was searched. This audit says nothing about copies of the rest."
    if _is_by_captions(part):
        warning += " The part is not a random sample, so its rates do not hold for other captions."
    return warning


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


def unsplit_files(coverage: Mapping[str, Any]) -> str:
    """The samples that seem to be sheets and were not split, as a part of a sentence; '' without any."""
    if not (found := (coverage.get("generated") or {}).get("unsplit_sheets")):
        return ""
    if found["n"] == 1:
        return f"the file {short_name(found['file'], 60)} seems to be a sheet of several samples, and was not split"
    return f"{found['n']:,} files such as {short_name(found['file'], 60)} seem to be sheets of samples, and were not split"

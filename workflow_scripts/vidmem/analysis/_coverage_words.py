"""Coverage and places of matches in sentences, from the keys of a verdict. Names of files are untrusted."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from ._text import on_one_line, short_name

SIDES = {"training": "training videos", "generated": "samples"}
HELD = {"training": "training data", "generated": "samples"}
SHOWN = 3
"""Videos of a side that are named as compared in part."""
MOMENT_S = 0.3
"""A match that is shorter than this, in seconds, is a frame or two. It is told as a moment."""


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
    return verb.join(sides) + " (one moment)" * (moments == 2)


def _seconds(side: Mapping[str, Any], what: str) -> str:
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
    told = f"only {' and '.join(_seconds(own, SIDES[name]) for name, own in sides.items())} were compared"
    return told if coverage["mode"] == "whole" else f"{told} ({coverage.get('why', 'coverage: whole compares all')})"


def lost_seconds(model: Mapping[str, Any], allowed: float, kind: str = "motion") -> list[str]:
    """A sentence for each side with unread files, without flows for motion, or with more lost seconds than a share."""
    sides = {what: model.get("coverage", {}).get(name) for name, what in SIDES.items()}
    without = {what: own.get("n_without_motion") for what, own in sides.items() if own and kind == "motion"}
    told = [_unread_files(own, name) for name in SIDES if (own := sides[SIDES[name]]) and "unread" in own]
    told += [f"{count} {what} could not be read again for optical flow" for what, count in without.items() if count]
    return told + [
        f"{own['lost_s']:,.0f} of {own['present_s']:,.0f} s of the {what} could not be decoded"
        for what, own in sides.items()
        if own and own["present_s"] and own["lost_s"] > allowed * own["present_s"]
    ]


def _unread_files(side: Mapping[str, Any], name: str) -> str:
    first, more = side["unread"][0], side["n_unread"] - 1
    files = short_name(first["file"], 60) + f" and {more:,} more" * bool(more)
    return f"{files} may hold {HELD[name]} and {'were' if more else 'was'} not read ({on_one_line(first['reason'])})"


def coverage_sentences(model: Mapping[str, Any]) -> list[str]:
    """What was compared of a model and of its corpus; none for a verdict of a release."""
    if not (coverage := model.get("coverage")):
        return []
    sides = [_seconds(coverage[name], what) for name, what in SIDES.items() if coverage[name]["present_s"] != 0]
    said = [f"Compared: {' and '.join(sides) or 'images only'}."]
    if coverage["mode"] != "whole" and unread(coverage):
        said.append(f"The {coverage['why']}." if "why" in coverage else "To compare all seconds, set coverage: whole.")
    for name, what in SIDES.items():
        own = coverage[name]
        if "unread" in own:
            said.append(f"{_unread_files(own, name)}. The key exclude leaves out files that hold none.")
        if excluded := [short_name(pattern, 60) for pattern in own.get("excluded", ())]:
            said.append(f"Left out of the {HELD[name]}: {', '.join(excluded[:SHOWN])}{' and more' * (len(excluded) > SHOWN)}.")
        for one in own.get("partial", [])[:SHOWN]:
            seconds = f"{one['compared_s']:,.1f} of {one['present_s']:,.1f} s were compared"
            said.append(f"{on_one_line(one['file'])}: {seconds}; {one['reason']}.")
        if (more := own.get("n_partial", 0) - SHOWN) > 0:
            said.append(f"{more} more {what} were compared in part.")
        if lost := own.get("n_without_motion"):
            said.append(f"{lost} {what} were missing or changed when optical flow was computed. Hint: --forcerun flow_videos")
    if (recall := coverage.get("recall")) and recall["n"]:
        lower = "" if recall["mean_loss"] is None else f", with scores lower by {max(0, recall['mean_loss']):.2f} on average"
        said.append(
            f"Self-test: the search finds {recall['found']} of {recall['n']} edited excerpts that a dense scan finds{lower}."
        )
    return said

"""Parts of a verdict in words, for the terminal, the page and the statement: copies, matches, coverage and unusable clips.

Names of files and other texts of users are untrusted.
"""

from __future__ import annotations

import math
import unicodedata
from collections.abc import Mapping
from typing import Any

import pandas as pd

from ._grades import SCENE, template_words

SIDES = {"training": "training videos", "generated": "samples"}
UNUSABLE_SIDES = {"training": "training items", "held_out": "held-out items", "generated": "samples"}
"""Key in a verdict -> words for its clips."""
HELD = {"training": "training data", "generated": "samples"}
SHOWN = 3
"""Videos of a side that are named as compared in part."""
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


def as_stated(table: pd.DataFrame) -> pd.DataFrame:
    """A table with the numbers of six digits that its CSV states. So the figures and the verdict agree with it."""
    rounded = table.select_dtypes("floating").map(lambda number: float(f"{number:.6g}"))
    return table.assign(**{str(name): column for name, column in rounded.items()})


def headline(model: Mapping[str, Any]) -> str:
    """How many samples are verified copies, or what none rule out; '' for a verdict without verification, or without samples.

    >>> headline({"content": {"verified": {"n": 12, "of": 48, "training": [["a"], ["b", "c"]], "stills": True}}})
    '12 of 48 samples are verified copies of 2 training images.'
    >>> headline({"content": {"verified": {"n": 0, "of": 1000, "high": 0.002991}}})
    '0 verified copies in 1,000 samples: under 0.3 %.'
    """
    found = model["content"].get("verified")
    if not found or not found["of"] or model["content"].get("n_scored") == 0:
        return ""
    samples = f"{found['of']:,} sample{'s' * (found['of'] != 1)}"
    if not found["n"]:
        steps = 1000 if found["high"] < 0.1 else 100
        bound = "" if "untested" in found else f": under {percent(math.ceil(found['high'] * steps) / steps)}"
        return f"0 verified copies in {samples}{bound}."
    count, verb = len(found["training"]), "is a verified copy" if found["n"] == 1 else "are verified copies"
    what = "image" if found["stills"] else "video"
    return f"{found['n']:,} of {samples} {verb} of {count:,} training {what}{'s' * (count > 1)}."


def findings_sentences(model: Mapping[str, Any]) -> list[str]:
    """The rates of copies and of scenes beside those of real items, and what the scenes mean; none for a verdict without."""
    content = model["content"]
    if not (found := content.get("findings")) or not found["copies"]:
        return []
    said = [
        f"{name}: {percent(own['rate'])}" + (f" (real items: {percent(own['baseline']['rate'])})." if own["baseline"] else ".")
        for name, own in (("Copies", found["copies"]), ("Same scene", found["same_scene"]))
    ]
    if not found["same_scene"]["rate"]:
        return said
    if found["scenes_memorized"]:
        beside = "beside the copies" if found["copies"]["rate"] else "but no copies"
        return [*said, f"Real items share scenes less often, so these are memorized scenes, {beside}."]
    if content.get("answer") == "replays" and not found["copies"]["rate"]:
        return [*said, "Samples match training items more closely than real items do, but these are scenes, and no copies."]
    if not found["same_scene"]["baseline"]:
        return [*said, "Whether these scenes are memorized is unknown, because there are no real items to compare."]
    return [*said, "Samples do not share scenes significantly more often than real items, so scenes are no evidence here."]


def review_sentences(model: Mapping[str, Any]) -> list[str]:
    """What a person's decisions changed: a sentence, and a line for each of the first changes. They hold untrusted text."""
    if not (found := model.get("reviewed")):
        return []
    if not found["n"]:
        return [f"No decision of the {found['of']:,} in the file of labels is about these files."]
    changed = found["changed"]
    told = [
        f"{short_name(one['generated_file'], 40)} and {short_name(one['training_file'], 40)}"
        f"{' by motion' * (one['kind'] == 'motion')}: {one['now']}, not {one['was']}."
        for one in changed[:SHOWN]
    ]
    head = f"A person decided on {found['n']:,} pair{'s' * (found['n'] > 1)}, and changed {len(changed):,}."
    return [head, *told, *["The verdict lists the others."] * (len(changed) > SHOWN)]


def check_sentences(model: Mapping[str, Any]) -> list[str]:
    """How often the verifier takes real pairs that share a scene for copies; nothing if the data has no such pair."""
    check = (model["content"].get("findings") or {}).get("check", {})
    words = {"moments": "pairs of moments of one training video", "neighbours": "real items that share a training scene"}
    told = [f"{own['n']:,} of {own['of']:,} {words[name]}" for name in words if (own := check.get(name)) and own["of"]]
    why = " Those are duplicates, loops or false positives." * any(own["n"] for own in check.values())
    return [f"Check of the verifier: it finds a copy in {', and in '.join(told)}.{why}"] if told else []


def as_shown(found: Mapping[str, Any]) -> Mapping[str, Any]:
    """The verdict of one kind with the rates that fit its answer: per sample, where the share of Table 2 would mislead.

    That share counts templates, and does not count verified copies below the threshold.
    """
    rates, copies = found.get("per_sample"), found.get("verified", {}).get("n", 0)
    if not rates or not ("templates" in found or (found["tries"] == 1 and copies > round(found["share"] * rates["n"]))):
        return found
    own, real = (one and {"share": one["rate"], "low": one["low"], "high": one["high"]} for one in (rates, rates["baseline"]))
    return {
        **found,
        **own,
        "held_out": found["held_out"] and found["held_out"] | (real if real and "templates" in found else {}),
    }


def _named(pair: Mapping[str, Any], side: str) -> str:
    return on_one_line(pair.get(f"{side}_file") or pair[side], 80)


def copy_notes(model: Mapping[str, Any]) -> list[str]:
    """What must be known beside the headline, in sentences. They hold untrusted text."""
    content, said = model["content"], []
    found, templates = content.get("verified", {}), content.get("templates")
    if (held := found.get("held_out")) and held["n"]:
        pairs = ", ".join(f"{_named(pair, 'held_out')} of {_named(pair, 'training')}" for pair in held["pairs"][:2])
        verb = "is a verified copy of a training item:" if held["n"] == 1 else "are verified copies of training items, such as"
        said.append(f"The data has duplicates. {held['n']:,} of {held['of']:,} held-out items {verb} {pairs}.")
        said[-1] += " Remove any that were held out by mistake."
    if untested := found.get("untested"):
        said.append(
            f"{untested['n']:,} of {found['of']:,} samples could not be verified: {on_one_line(untested['reason'], 200)}."
        )
    if templates and templates["n"]:
        where = f"{template_words(templates['shared'])}, such as {_named(templates, 'training')}"
        said.append(f"{templates['n']:,} of {found['of']:,} samples show {where}.")
    if templates:
        said.append("These rates and the held-out baseline exclude template matches. Table 2 includes them.")
    if why := content["definition"].get("uncalibrated", {}).get("reason"):
        said.append(f"The calibration is not used: {why}. The threshold is {content['definition']['threshold']:g}.")
    return said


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
        lower = "" if recall["mean_loss"] is None else f", scoring {max(0, recall['mean_loss']):.2f} below a dense scan"
        said.append(f"Self-test: {recall['found']} of {recall['n']} edited excerpts are found{lower}.")
    return said


def cause_of(found: Mapping[str, Any] | None) -> str:
    """The most common cause, to follow a count; '' for a verdict that names none.

    >>> cause_of({"n": 5, "status": "undecodable", "cause": "empty file", "n_cause": 4})
    ' (most often undecodable: empty file)'
    """
    return f" (most often {found['status']}: {on_one_line(found['cause'])})" if found else ""


def unusable_sentences(model: Mapping[str, Any]) -> dict[str, str]:
    """For each side of a model's verdict with unusable clips: their number, their most common cause, and one such file."""
    told = {}
    for side, words in UNUSABLE_SIDES.items():
        if found := model.get("unusable", {}).get(side):
            reason = on_one_line(found["cause"]).rstrip(".")
            cause = f"Most common cause, in {found['n_cause']} of them: {reason} (status {found['status']})."
            example = f" Example: {on_one_line(found['file'])}" if "file" in found else ""
            told[side] = f"{found['n']} of {found['of']} {words} could not be compared. {cause}{example}"
    return told

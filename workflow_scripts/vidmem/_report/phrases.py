"""Parts of a verdict in words: intervals, matches, and what was not read."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Iterable
from decimal import ROUND_DOWN, Context

from .._base.text import clock, on_one_line, percent, short_name, some
from .._config.coverage import has_only_pairs
from .._inputs.datasets.items.roles import REGULARIZATION
from .._inputs.video.regions import WHOLE_PICTURE
from .._records.answer import ScoreRate
from .._records.coverage import Coverage, SearchedPart, SideCoverage, SideDetails
from .._records.match import Match
from .._records.values import ComparedSide, Kind, Side
from .._records.verdict import ModelVerdict

SIDES: dict[ComparedSide, str] = {"training": "training videos", "generated": "samples"}
HELD: dict[Side, str] = {"training": "training data", "held_out": "held-out data", "generated": "samples"}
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
WIDTH = 80
"""Columns of the terminal."""
MOMENT_S = 0.3
"""A match that is shorter than this, in seconds, is a frame or two. It is told as a moment."""
ROUNDING_S = 0.05
"""Seconds by which the rounded sums of a coverage may disagree."""


def wrapped(text: str, first: str = "", further: str = "  ") -> list[str]:
    """A text in lines of at most WIDTH letters, with the indents `first` and `further`."""
    unbroken = text.replace(" %", "\N{NO-BREAK SPACE}%")  # a number keeps its unit
    lines = textwrap.wrap(unbroken, WIDTH, initial_indent=first, subsequent_indent=further, break_on_hyphens=False)
    return [line.replace("\N{NO-BREAK SPACE}%", " %") for line in lines]


def ends(rate: ScoreRate) -> str:
    """The interval of a share in brackets.

    >>> ends({"low": 0.011, "high": 0.088}), ends({"low": 0.265, "high": 0.453})
    ('(1.1-8.8)', '(26-45)')
    """
    return f"({'-'.join(percent(end or 0).removesuffix(' %') for end in (rate['low'], rate['high']))})"


def things(model: ModelVerdict, count: int = 2) -> str:
    """What the rate by score of a model counts: prompts, or samples of a model that takes none."""
    return ("prompt" if model["prompted"] else "sample") + ("s" if count != 1 else "")


def is_of_images(model: ModelVerdict) -> bool:
    """Whether the training data of a model has only images, so that nothing is to be said of frames or motion."""
    return "verified" in model["content"] and bool(model["content"]["verified"].get("stills"))


def match_sentence(match: Match, names_moment: bool = True) -> str:
    """Where a sample matches a training video. A side without a time is a still.

    Args:
        names_moment: whether a match of a single moment is called so.

    >>> match = {"sample_file": "012.mp4", "sample_s": 3.0, "source_file": "a.webm", "source_s": 41.2, "flagged": True}
    >>> match_sentence(Match(**match, duration_s=2.0))
    '012.mp4 0:03.0-0:05.0 matches a.webm 0:41.2-0:43.2'
    >>> match_sentence(Match(**match, duration_s=0.0))
    '012.mp4 at 0:03.0 matches a.webm at 0:41.2 (one moment)'
    """
    speed = 1.0 if match.speed is None else match.speed
    duration_s = match.duration_s or 0.0
    sides, moments = [], 0
    for file, start, pace in ((match.sample_name, match.sample_s, 1.0), (match.source_name, match.source_s, speed)):
        name = short_name(file, 60)
        if start is None or math.isnan(start):
            sides.append(name)
        elif duration_s < MOMENT_S:
            sides.append(f"{name} at {clock(start)}")
            moments += 1
        else:
            sides.append(f"{name} {clock(start)}-{clock(start + duration_s * pace)}")
    verb = " shows the scene of " if match.scene else " matches " if match.flagged else " is closest to "
    if match.is_regularization:
        sides[1] += f" ({REGULARIZATION})"
    text = verb.join(sides) + " (one moment)" * (names_moment and moments == 2) + " (backwards)" * (speed < 0)
    return text + versions_clause(match.versions, match.more_versions)


def region_sentence(match: Match) -> str:
    """Which seconds of a training item appear where in a sample, for a match by regions."""
    seconds = match.source_span_s
    times = f"seconds {seconds[0]:.1f} to {seconds[1]:.1f} of " if seconds else ""
    part = "" if match.source_region == WHOLE_PICTURE else f"{match.source_region} of "
    file = f" ({on_one_line(match.sample_file)})" if match.sample_file else ""
    source = f"{part}{times}training {'video' if seconds else 'item'} {match.source}"
    verb = "appear" if seconds and not part else "appears"
    place = match.sample_region.replace("picture", "frame")
    return f"{source[0].upper()}{source[1:]} {verb} in {place} of sample {match.sample}{file}."


def versions_clause(n_versions: float, has_more: bool) -> str:
    """How often a training item is in training, as the end of a sentence; '' unless it is known to have versions.

    Args:
        has_more: whether it has further versions that were not tested.

    >>> versions_clause(48, True)
    ', which is in training at least 48 times'
    """
    return f", which is in training {'at least ' * bool(has_more)}{n_versions:,.0f} times" if n_versions > 1 else ""


def seconds_compared(side: SideCoverage, what: str) -> str:
    """How many of the seconds of one side were compared. `what` names its videos."""
    if side["present_s"] is None:
        return f"{side['compared_s']:,.0f} s of {what} whose length is not known"
    digits = int(side["present_s"] < 10)
    return (
        f"{side['compared_s']:,.{digits}f} of {'about ' * ('estimated' in side)}{side['present_s']:,.{digits}f} s of the {what}"
    )


def unread(coverage: Coverage) -> str:
    """Which seconds were compared, and the key that covers all, as a part of a reason; '' if all were."""
    parts = []
    for name, what in SIDES.items():
        side = coverage[name]
        if side["present_s"] is None or side["compared_s"] < side["present_s"]:
            parts.append(seconds_compared(side, what))
    if not parts:
        return ""
    text = only_compared(parts)
    return text if coverage["mode"] == "whole" else f"{text} ({coverage.get('why', 'coverage: whole compares all')})"


def unsearched(coverage: Coverage | None) -> str:
    """How much was compared, as a part of a reason, if the settings or a loader left something out; else ''."""
    if not coverage:
        return ""
    parts = [only_compared(sides.values())] if (sides := unsearched_sides(coverage)) else []
    if (part := coverage.get("part")) and part["n_searched"] < part["n_listed"]:
        parts.append(f"only {searched_share(part)} was searched")
    return ", and ".join(filter(None, (*parts, partly_loaded(coverage))))


def partly_loaded(coverage: Coverage) -> str:
    """Why a loader may have left training data out, as a part of a reason; '' if none did."""
    why = coverage.get("loader")
    return f"only a part of what the loader gives may have been searched, because {why}" if why else ""


def unsearched_sides(coverage: Coverage | None) -> dict[ComparedSide, str]:
    """Each side of which the settings left seconds out -> how many of its seconds were compared."""
    if not coverage:
        return {}
    return {name: seconds_compared(coverage[name], what) for name, what in SIDES.items() if _has_unsearched(coverage[name])}


def only_compared(seconds: Iterable[str]) -> str:
    """Some results of seconds_compared, as a part of a sentence."""
    return f"only {' and '.join(seconds)} were compared"


def _has_unsearched(side: SideCoverage) -> bool:
    """Seconds that were lost to damage do not count here; see lost_seconds. An estimate may have missed a long video."""
    if side["present_s"] is None or "estimated" in side:
        return True
    # A video that states no length has only the seconds that were read, even if the limit has cut it off.
    has_cut_video = any(video["compared_s"] >= video["present_s"] for video in side.get("partial", ()))
    return has_cut_video or side["compared_s"] + side["lost_s"] < side["present_s"] - ROUNDING_S


def part_of(model: ModelVerdict) -> SearchedPart | None:
    """The part of the training data that a model's verdict is about; None if it is about all of it."""
    return model["coverage"].get("part") if "coverage" in model else None


def is_read_whole(model: ModelVerdict) -> bool:
    """Whether the videos of a model's audit were read whole, and not as windows."""
    return "coverage" in model and model["coverage"].get("mode") == "whole"


def searched_share(part: SearchedPart) -> str:
    """A part in words. Its share is rounded down to two digits, so that it reads neither as none nor as all.

    >>> searched_share({"n_searched": 2140, "n_listed": 10_727_607})
    '0.019 % of the training data (2,140 of 10,727,607 items)'
    """
    share = Context(prec=2, rounding=ROUND_DOWN).divide(100 * part["n_searched"], part["n_listed"])
    listed = f"{'about ' * ('estimated' in part)}{part['n_listed']:,}"
    chosen = ", chosen by repeated captions" if _is_by_captions(part) else ""
    return f"{share:f} % of the training data ({part['n_searched']:,} of {listed} items{chosen})"


def _is_by_captions(part: SearchedPart) -> bool:
    return any("repeated_captions" in source for source in part.get("sources", ()))


ONLY_PAIRS = "Motion was compared in pairs: each sample with one training video. Nothing else was searched by motion."


def pairs_warnings(models: Iterable[ModelVerdict]) -> list[str]:
    """ONLY_PAIRS, if it holds for the answer on one of these models; else nothing."""
    definitions = (model["motion"].get("definition", {}) for model in models if "motion" in model)
    return [ONLY_PAIRS] if any(map(has_only_pairs, definitions)) else []


def part_warning(part: SearchedPart) -> str:
    """The sentences that stand beside every result on a part."""
    warning = f"Only {searched_share(part)} was searched. This audit says nothing about copies of the rest."
    if _is_by_captions(part):
        warning += " The part is not a random sample, so its rates do not hold for other captions."
    return warning


def lost_seconds(coverage: Coverage | None, allowed: float, kind: Kind = "motion") -> list[str]:
    """A sentence for each side with unread files, without flows for motion, or with more lost seconds than a share."""
    sides = {name: side for name in SIDES if coverage and (side := coverage.get(name))}
    texts = [unread_files(side, name) for name, side in sides.items() if "unread" in side]
    for name, side in sides.items():
        if kind == "motion" and (count := side.get("n_without_motion")):
            texts.append(f"{count} {SIDES[name]} could not be read again for optical flow")
    for name, side in sides.items():
        if side["present_s"] and side["lost_s"] > allowed * side["present_s"]:
            texts.append(f"{side['lost_s']:,.0f} of {side['present_s']:,.0f} s of the {SIDES[name]} could not be decoded")
    return texts


def unread_files(side: SideDetails, name: Side) -> str:
    """The first unread file of a side with its reason, and how many more there are, as a part of a sentence."""
    first, more = side["unread"][0], side["n_unread"] - 1
    files = short_name(first["file"], 60) + f" and {more:,} more" * bool(more)
    return f"{files} may hold {HELD[name]} and {'were' if more else 'was'} not read ({on_one_line(first['reason'])})"


def unread_count(side: SideDetails, name: Side) -> str:
    """The same without a file or its reason."""
    count = side["n_unread"]
    return f"{some(count, 'file')} may hold {HELD[name]} and {'was' if count == 1 else 'were'} not read"


def unsplit_files(coverage: Coverage | None) -> str:
    """The samples that seem to be sheets and were not split, as a part of a sentence; '' without any."""
    return sheets_in_words(samples) if coverage and (samples := coverage.get("generated")) else ""


def sheets_in_words(samples: SideDetails) -> str:
    """The same from the part of the coverage that is about the samples."""
    if not (sheets := samples.get("unsplit_sheets")):
        return ""
    if sheets["n"] == 1:
        return f"the file {short_name(sheets['file'], 60)} seems to be a sheet of several samples, and was not split"
    return f"{sheets['n']:,} files such as {short_name(sheets['file'], 60)} seem to be sheets of samples, and were not split"

"""The matching segments of one sample: what the verifier found in each, and which of them are listed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

Segment = dict[str, Any]
"""A row of the table of findings while it is built. `fit` says how well the frames of whole videos align; 0 for not at all."""
APART_S = 1.0
"""A match whose ends are not known stands for so many seconds on either side of it."""
RIVAL = 0.8
"""A further such match needs this share of the best score. Each part of a sample is one more try for a false positive."""
PLACE = ("sample_start", "source_start", "frames", "speed", "view", "fit")
"""Columns that say where a segment lies in both videos."""


def holds(segment: Mapping[str, Any], frame: int) -> bool:
    """Whether a frame of the sample lies in a segment, or gave its score."""
    return segment["sample_start"] <= frame < segment["sample_start"] + segment["frames"] or frame == segment["sample_frame"]


def placed(segments: Sequence[Segment]) -> list[Segment]:
    """Give a segment that was not aligned the place of an aligned one of the same source that holds its frame."""
    aligned = [segment for segment in segments if segment.get("fit")]
    found = []
    for segment in segments:
        holders = [other for other in aligned if other["source"] == segment["source"] and holds(other, segment["sample_frame"])]
        if holders and not segment.get("fit", 1):
            segment = segment | {column: holders[0][column] for column in PLACE}
        found.append(segment)
    return found


def with_verification(segments: Sequence[Segment], tests: Sequence[Mapping[str, Any]], is_aligned: bool) -> list[Segment]:
    """The segments of a sample with what the verifier found.

    A pair of the verifier that lies in no segment becomes one: the search may have ranked only templates, or nothing.

    Args:
        tests: the sample's rows of the verifier's table.
        is_aligned: whether the segments have known ends, so that one source can have several.
    """
    templates = [test for test in tests if test["shared"]]
    marked = []
    for segment in segments:
        within = [test for test in templates if holds(segment, test["query_frame"])]
        size = max((test["shared"] for test in within), default=0)
        marked.append(segment | {"template": size, "tested": any(test["tested"] for test in within)})
    for test in (test for test in tests if not test["shared"]):
        of_source = [segment for segment in marked if segment["source"] == test["reference"]]
        if is_aligned or templates:
            of_source = [segment for segment in of_source if holds(segment, test["query_frame"])]
        is_beside_template = bool(templates) and (test["counted"] or test["scene"])
        if not of_source and (test["verified"] or is_beside_template):
            of_source = [_single_frame(test)]
            marked += of_source
        if of_source:
            _add_test(of_source[0], test, is_preferred=bool(templates) and test["counted"])
    return marked


def _single_frame(test: Mapping[str, Any]) -> Segment:
    return {
        "source": test["reference"],
        "score": test["score"],
        "sample_frame": test["query_frame"],
        "source_frame": test["reference_frame"],
        "sample_start": test["query_frame"],
        "source_start": test["reference_frame"],
        "frames": 1,
        "fit": 0.0,
    }


def _add_test(segment: Segment, test: Mapping[str, Any], is_preferred: bool) -> None:
    """`is_preferred` marks the best pair outside the templates of a sample, which stands for it in place of a template."""
    segment["template"] = 0
    results = {
        "tested": test["tested"],
        "pixels_show_copy": test["verified"],
        "pixels_show_scene": test["scene"],
        "is_preferred": is_preferred,
    }
    for column, result in results.items():
        segment[column] = bool(segment.get(column) or result)
    if test["verified"]:
        segment["duplicates"] = " ".join([*segment.get("duplicates", "").split(), *test["duplicates"].split()])
    if test["reason"] and not segment.get("note"):
        segment["note"] = f"not verified: {test['reason']}"


def listed_segments(segments: Sequence[Segment], margin: float) -> list[Segment]:
    """The judged segments of a sample that tables/matches.csv lists. A match that a person has ruled out hides no other one.

    Args:
        margin: frames that a match stands for on either side, where its ends are not known.
    """
    ranked = sorted(segments, key=lambda segment: (not segment["verified"], not segment["is_preferred"], -segment["score"]))
    open_ones = [segment for segment in ranked if not segment["dismissed"]]
    listed = list(_distinct(open_ones, margin))
    for segment in ranked:
        if (segment["decision"] or segment["dismissed"]) and all(other["source"] != segment["source"] for other in listed):
            listed.append(segment)  # every decided pair has a row
    return listed


def _distinct(segments: Sequence[Segment], margin: float) -> Iterator[Segment]:
    """The first segment, and those that are copies or reach the threshold, and lie mostly outside the earlier ones."""
    taken: set[int] = set()
    is_template_listed = False
    for segment in segments:
        start, length = segment["sample_start"], segment["frames"]
        frames = set(range(start, start + length))
        is_template = segment["template"] and not segment["decision"]
        is_strong = segment["score"] >= RIVAL * segments[0]["score"] if margin else length > 1
        counts = (segment["verified"] and segment["pixels_show_copy"]) or (segment["reaches_threshold"] and is_strong)
        if is_template and taken:  # one row names the template, whatever part of the sample shows it
            if not is_template_listed:
                yield segment
            is_template_listed = True
        elif not taken or (counts and 2 * len(frames & taken) < len(frames)):
            is_template_listed |= bool(is_template)
            taken |= set(range(start - round(margin), start + length + round(margin)))
            yield segment


def as_moment(segment: Segment) -> Segment:
    """The pair of frames that gave the score of a segment, without a length."""
    starts = {"sample_start": segment["sample_frame"], "source_start": segment["source_frame"]}
    return segment | starts | {"frames": 0, "speed": 1.0}

"""The findings on samples. The search's scores, the verifier's tests, given frames and a person's decisions enter here."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import pandas as pd

from .._base.clip_table import is_usable
from .._base.store import stacked
from .._metrics.registry import GSSCD, OWN, aligning_metrics
from .._search.given_frames import unverified_if_given
from .._verify.grades import COPY, SAMPLE, SCENE, verification_table
from .segments import APART_S, Segment, as_moment, listed_segments, placed, with_verification
from .table import findings_from

NO_SCORE = {
    "short": "a still, or too short",
    "static": "nothing moves by itself",
    "affine": "only the camera moves",
    "entropy": "it moves as one whole",
}
"""Why the natural motion filter gives no score -> the same in words."""
NAMES = {
    "query": "sample",
    "reference": "source",
    "query_frame": "sample_frame",
    "reference_frame": "source_frame",
    "query_first": "sample_start",
    "reference_first": "source_start",
}
"""Columns of the search's tables -> those of the table of findings."""


@dataclass(frozen=True)
class Searched:
    """What the search and the verifier found for some samples, by one kind of memorization.

    Attributes:
        samples, sources: clip tables of the samples and of the training data.
        matches: the best sources of each sample; see search.matches.COLUMNS.
        segments: where whole videos match by content; None for windows, and for motion.
        verification: the verifier's table; see _grades.TYPES.
        with_targets: matches of samples with the training items whose captions prompted them.
        window: frames of a match of a metric that does not align segments.
    """

    kind: str
    metric: str
    threshold: float
    samples: pd.DataFrame
    sources: pd.DataFrame
    matches: pd.DataFrame
    segments: pd.DataFrame | None = None
    verification: pd.DataFrame = field(default_factory=verification_table)
    with_targets: pd.DataFrame | None = None
    window: int = 1


Opinion = Callable[[str, str], Mapping[str, Any]]
"""Gives `decision` and `labelled_wrong` for the ids of a sample and a source."""


def sample_findings(searched: Searched, opinion: Opinion = lambda *_: {}) -> pd.DataFrame:
    """The table of findings for some samples, by one kind."""
    tests = _by_key(_verification(searched), "query")
    segments = _judged_segments(searched, tests, opinion)
    matches = searched.matches[searched.matches["metric"] == searched.metric]
    how_found = matches.drop_duplicates("query").set_index("query")[["preset", "search", "natural"]].to_dict("index")
    has_videos = "count" not in searched.sources or (searched.sources["count"] > 1).any()
    rows: list[Segment] = []
    for sample, is_read in zip(searched.samples.to_dict("records"), is_usable(searched.samples)):
        name = sample["clip_id"]
        about = {"sample": name, "prompt_id": sample.get("prompt_id") or name} | how_found.get(name, {})
        if name in segments:
            found = _rows_of_sample(segments[name], tests.get(name, []), sample.get("fps", 0.0), searched)
        else:
            why = NO_SCORE.get(about.get("natural", "") if has_videos else "", "nothing to compare")
            found = [{"counted": True, "listed": True, "note": why if is_read else f"{sample['status']}: {sample['reason']}"}]
        rows += [row | about for row in found]
    rows += _other_pairs(searched, rows, opinion)
    return findings_from(pd.DataFrame(rows).assign(kind=searched.kind, role=SAMPLE, threshold=searched.threshold))


def _verification(searched: Searched) -> pd.DataFrame:
    """The verifier's table. A pair that the frames given to the model explain is no copy, however well its pixels agree."""
    pairs = searched.matches[searched.matches["metric"] == GSSCD] if searched.segments is None else searched.segments
    return unverified_if_given(searched.verification, pairs, searched.samples)


def _by_key(table: pd.DataFrame, key: str) -> dict[str, list[Segment]]:
    grouped = defaultdict(list)
    for row in table.to_dict("records"):
        grouped[row[key]].append(row)
    return dict(grouped)


def _segment_table(searched: Searched) -> pd.DataFrame:
    """The search's segments, the best first. A match of windows is a segment from the frames that gave its score."""
    if searched.segments is not None:
        table = searched.segments.rename(columns=NAMES)
    else:
        table = searched.matches[searched.matches["metric"] == searched.metric].dropna(subset="score").rename(columns=NAMES)
        table = table.assign(sample_start=table["sample_frame"], source_start=table["source_frame"])
        if searched.metric in aligning_metrics() and len(table):  # it knows the ends of its matches, and their speed in frames
            sample_rates = table["sample"].map(searched.samples.set_index("clip_id")["fps"])
            source_rates = table["source"].map(searched.sources.set_index("clip_id")["fps"])
            table = table.assign(frames=table["frames"].astype(int), speed=table["speed"] * sample_rates / source_rates)
        else:
            table = table.assign(frames=searched.window, speed=1.0)
    return table.sort_values(["score", "source"], ascending=[False, True], kind="stable")


def _judged_segments(searched: Searched, tests: Mapping[str, list[Segment]], opinion: Opinion) -> dict[str, list[Segment]]:
    """Sample -> all its segments, each with its evidence and its finding."""
    is_aligned = searched.segments is not None
    found = _by_key(_segment_table(searched), "sample")
    for pair in _kept_pairs(searched):  # the page also offers pairs for a decision that have no segment
        is_decided = opinion(pair["sample"], pair["source"]).get("decision")
        if is_decided and all(segment["source"] != pair["source"] for segment in found.setdefault(pair["sample"], [])):
            found[pair["sample"]].append(as_moment(pair) | {"fit": 0.0})
    rows = []
    for sample in dict.fromkeys([*found, *tests]):
        segments = placed(found.get(sample, [])) if is_aligned else found.get(sample, [])
        for segment in with_verification(segments, tests.get(sample, []), is_aligned):
            duplicates = [name for name in segment.get("duplicates", "").split() if _may_be_copied(opinion(sample, name))]
            evidence = {"reaches_threshold": segment["score"] >= searched.threshold, "duplicates": " ".join(duplicates)}
            rows.append(segment | evidence | {"sample": sample, "kind": searched.kind, **opinion(sample, segment["source"])})
    table = findings_from(rows)
    table["fit"] = [row.get("fit", 1.0) for row in rows]
    table["is_preferred"] = [row.get("is_preferred", False) for row in rows]
    return _by_key(table, "sample")


def _may_be_copied(said: Mapping[str, Any]) -> bool:
    return said.get("decision") == COPY if said.get("decision") else not said.get("labelled_wrong")


def _rows_of_sample(segments: list[Segment], tests: Sequence[Segment], fps: float, searched: Searched) -> list[Segment]:
    """The listed segments of a sample, one of which is counted, and its further copies."""
    is_aligned = searched.segments is not None
    has_ends = is_aligned or searched.metric in aligning_metrics()
    listed = listed_segments(segments, 0.0 if has_ends else fps * APART_S)
    for segment in listed:
        segment["listed"] = True
    counted = max(listed, key=lambda segment: (segment["verified"], segment["flagged"], not segment["dismissed"]))
    counted["counted"] = True
    if templates := sorted((-test["shared"], test["reference"]) for test in tests if test["shared"]):
        counted["largest_template"] = -templates[0][0]
        counted["template_source"] = templates[0][1]
    is_decided = {segment["source"] for segment in segments if segment["decision"]}
    reasons = [test["reason"] for test in tests if test["reason"] and test["reference"] not in is_decided]
    counted["why_untested"] = reasons[0] if reasons else ""
    further = [segment for segment in segments if segment["verified"] and not segment["listed"]]
    return [as_moment(segment) if is_aligned and _is_moment(segment) else segment for segment in (*listed, *further)]


def _is_moment(segment: Segment) -> bool:
    """Whether only a pair of frames is known to match. Where little moves, any speed fits another take of the scene."""
    return segment["fit"] == 0 or (segment["grade"] == SCENE and segment["speed"] != 1)


def _kept_pairs(searched: Searched) -> list[Segment]:
    """Every pair that has a score, once: the matches that the search has kept, and each sample with its prompt's item."""
    kept = [searched.matches[searched.matches["metric"] == searched.metric]]
    if searched.with_targets is not None:
        kept.append(searched.with_targets[searched.with_targets["metric"] == searched.metric + OWN])
    pairs = stacked([table[["query", "reference", "score", "query_frame", "reference_frame", "view"]] for table in kept])
    pairs = pairs[(pairs["reference"] != "") & pairs["score"].notna()].rename(columns=NAMES)
    return pairs.sort_values("score", ascending=False, kind="stable").drop_duplicates(["sample", "source"]).to_dict("records")


def _other_pairs(searched: Searched, rows: Sequence[Segment], opinion: Opinion) -> list[Segment]:
    """The other pairs that the search has kept, by which each training item knows its closest samples.

    A copy also counts for the duplicates of its source. A sample that shows a template counts only by its listed pairs.
    """
    copied = {(row["sample"], name) for row in rows if row.get("verified") for name in row["duplicates"].split()}
    known = {(row["sample"], row.get("source")) for row in rows} - copied
    templates = {row["sample"]: row.get("largest_template", 0) for row in rows if row["counted"]}
    found = []
    for pair in _kept_pairs(searched):
        names = pair["sample"], pair["source"]
        if names not in known:
            evidence = {
                "reaches_threshold": pair["score"] >= searched.threshold,
                "pixels_show_copy": names in copied,
                "template": templates.get(pair["sample"], 0),
            }
            found.append(pair | evidence | {**opinion(*names)})
    return found

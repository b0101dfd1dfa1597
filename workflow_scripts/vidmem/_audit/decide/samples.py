"""The findings on samples. The search's scores, the verifier's tests, given frames and a person's decisions enter here."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

import pandas as pd

from ..._base.clip_table import is_usable
from ..._base.store import stacked
from ..._metrics.registry import GSSCD, OWN, aligning_metrics
from ..extract.scale import SSCD_SCALE, Scale, scale_of
from ..search.given_frames import unverified_if_given
from ..verify.grades import COPY, SAMPLE, SCENE, verification_table
from .segments import MATCH_MARGIN_S, Segment, as_moment, listed_segments, placed, with_verification
from .table import FROM_SEARCH_COLUMNS, findings_from

NO_SCORE_REASONS = {
    "short": "a still, or too short",
    "static": "nothing moves by itself",
    "affine": "only the camera moves",
    "entropy": "it moves as one whole",
}
"""Why the natural motion filter gives no score -> the same in words."""
SAMPLES_AT_ONCE = 1000
"""Samples that are judged together. Meanwhile their pairs are dictionaries, which take some 20 kB for each sample."""


@dataclass(frozen=True)
class Searched:
    """What the search and the verifier found for some samples, by one kind of memorization.

    Attributes:
        samples: their clip table.
        sources: that of the training data. A metric that aligns needs the rows of its matches, and the others need none.
        matches: the best sources of each sample; see _audit.search.matches.COLUMNS.
        segments: where whole videos match by content; None for windows, and for motion.
        verification: the verifier's table; see _audit/verify/grades.py.
        with_targets: matches of samples with the training items whose captions prompted them.
        window: the length of a match in frames, for a metric that does not find the ends of its matches.
        has_videos: whether the training data has any; None if `sources` shows that.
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
    has_videos: bool | None = None

    @cached_property
    def scale(self) -> Scale:
        """The scale of the scores. Motion does not depend on the descriptors."""
        return SSCD_SCALE if self.kind == "motion" else scale_of(self.matches["preset"].unique())


Opinion = Callable[[str, str], Mapping[str, Any]]
"""Gives `decision` and `labelled_wrong` for the ids of a sample and a source."""


def sample_findings(searched: Searched, opinion: Opinion = lambda *_: {}) -> pd.DataFrame:
    """The table of findings for some samples, by one kind."""
    all_kept = _kept_pairs(searched)
    about = {"kind": searched.kind, "role": SAMPLE, "threshold": searched.threshold}
    listed = []
    others = []
    for part in _parts(searched):
        is_own = slice(None) if part is searched else all_kept["sample"].isin(part.samples["clip_id"])
        kept = all_kept[is_own].to_dict("records")
        rows = _listed_rows(part, kept, opinion)
        further = _other_pairs(part, kept, rows, opinion)
        table = findings_from(pd.DataFrame(rows + further).assign(**about))
        listed.append(table.iloc[: len(rows)])
        others.append(table.iloc[len(rows) :].assign(order=[pair["order"] for pair in further]))
    return stacked([*listed, stacked(others).sort_values("order").drop(columns="order")])


def _parts(searched: Searched) -> Iterator[Searched]:
    """What was found for SAMPLES_AT_ONCE samples at a time."""
    if len(searched.samples) <= SAMPLES_AT_ONCE:
        yield searched
        return
    tables = {name: table for name in ("matches", "segments", "verification") if (table := getattr(searched, name)) is not None}
    for first in range(0, len(searched.samples), SAMPLES_AT_ONCE):
        samples = searched.samples.iloc[first : first + SAMPLES_AT_ONCE]
        own = {name: table[table["query"].isin(samples["clip_id"])] for name, table in tables.items()}
        yield replace(searched, samples=samples, **own)


def _listed_rows(searched: Searched, kept: Sequence[Segment], opinion: Opinion) -> list[Segment]:
    """The rows of each sample, in the order of the samples."""
    tests = _by_key(_verification(searched), "query")
    segments = _judged_segments(searched, kept, tests, opinion)
    matches = searched.matches[searched.matches["metric"] == searched.metric]
    how_found = matches.drop_duplicates("query").set_index("query")[["preset", "search", "natural"]].to_dict("index")
    has_videos = searched.has_videos
    if has_videos is None:
        has_videos = "count" not in searched.sources or (searched.sources["count"] > 1).any()
    rows: list[Segment] = []
    for sample, is_read in zip(searched.samples.to_dict("records"), is_usable(searched.samples)):
        name = sample["clip_id"]
        about = {"sample": name, "prompt_id": sample.get("prompt_id") or name} | how_found.get(name, {})
        if name in segments:
            found = _rows_of_sample(segments[name], tests.get(name, []), sample.get("fps", 0.0), searched)
        else:
            if not is_read:
                note = f"{sample['status']}: {sample['reason']}"
            elif has_videos and about.get("natural") in NO_SCORE_REASONS:
                note = NO_SCORE_REASONS[about["natural"]]
            else:
                note = "nothing to compare"
            found = [{"counted": True, "listed": True, "note": note}]
        rows += [row | about for row in found]
    return rows


def _verification(searched: Searched) -> pd.DataFrame:
    """The verifier's table. A pair that the frames given to the model explain is no copy, however well its pixels agree."""
    pairs = searched.segments
    if pairs is None:
        pairs = searched.matches[searched.matches["metric"] == GSSCD]
    return unverified_if_given(searched.verification, pairs, searched.samples)


def _by_key(table: pd.DataFrame, key: str) -> dict[str, list[Segment]]:
    grouped = defaultdict(list)
    for row in table.to_dict("records"):
        grouped[row[key]].append(row)
    return dict(grouped)


def _segment_table(searched: Searched) -> pd.DataFrame:
    """The search's segments, the best first. A match of windows is a segment from the frames that gave its score."""
    if searched.segments is not None:
        table = searched.segments.rename(columns=FROM_SEARCH_COLUMNS)
    else:
        table = searched.matches[searched.matches["metric"] == searched.metric].dropna(subset="score")
        table = table.rename(columns=FROM_SEARCH_COLUMNS)
        table = table.assign(sample_start=table["sample_frame"], source_start=table["source_frame"])
        if searched.metric in aligning_metrics() and len(table):  # it knows the ends of its matches, and their speed in frames
            sample_rates = table["sample"].map(searched.samples.set_index("clip_id")["fps"])
            source_rates = table["source"].map(searched.sources.set_index("clip_id")["fps"])
            table = table.assign(frames=table["frames"].astype(int), speed=table["speed"] * sample_rates / source_rates)
        else:
            table = table.assign(frames=searched.window, speed=1.0)
    return table.sort_values(["score", "source"], ascending=[False, True], kind="stable")


def _judged_segments(
    searched: Searched, kept: Sequence[Segment], tests: Mapping[str, list[Segment]], opinion: Opinion
) -> dict[str, list[Segment]]:
    """Sample -> all its segments, each with its evidence and its finding."""
    is_aligned = searched.segments is not None
    found = _by_key(_segment_table(searched), "sample")
    for pair in kept:  # the page also offers pairs for a decision that have no segment
        if opinion(pair["sample"], pair["source"]).get("decision"):
            segments = found.setdefault(pair["sample"], [])
            if all(segment["source"] != pair["source"] for segment in segments):
                segments.append(as_moment(pair) | {"fit": 0.0})

    rows = []
    for sample in dict.fromkeys([*found, *tests]):
        segments = found.get(sample, [])
        if is_aligned:
            segments = placed(segments)
        for segment in with_verification(segments, tests.get(sample, []), is_aligned):
            duplicates = [name for name in segment.get("duplicates", "").split() if _may_be_copied(opinion(sample, name))]
            evidence = {"reaches_threshold": segment["score"] >= searched.threshold, "duplicates": " ".join(duplicates)}
            rows.append(segment | evidence | {"sample": sample, "kind": searched.kind, **opinion(sample, segment["source"])})
    if not rows:
        return {}
    table = findings_from(rows)
    table["fit"] = [row.get("fit", 1.0) for row in rows]
    table["is_preferred"] = [row.get("is_preferred", False) for row in rows]
    return _by_key(table, "sample")


def _may_be_copied(review: Mapping[str, Any]) -> bool:
    """Whether a person's review of a pair, if there is one, allows that it is a copy."""
    if review.get("decision"):
        return review["decision"] == COPY
    return not review.get("labelled_wrong")


def _rows_of_sample(segments: list[Segment], tests: Sequence[Segment], fps: float, searched: Searched) -> list[Segment]:
    """The listed segments of a sample, one of which is counted, and its further copies."""
    is_aligned = searched.segments is not None
    has_ends = is_aligned or searched.metric in aligning_metrics()
    listed = listed_segments(segments, 0.0 if has_ends else fps * MATCH_MARGIN_S, searched.scale)
    for segment in listed:
        segment["listed"] = True
    counted = max(listed, key=lambda segment: (segment["verified"], segment["flagged"], not segment["dismissed"]))
    counted["counted"] = True
    templates = [test for test in tests if test["shared"]]
    if templates:
        largest = min(templates, key=lambda test: (-test["shared"], test["reference"]))
        counted["largest_template"] = largest["shared"]
        counted["template_source"] = largest["reference"]
    decided_sources = {segment["source"] for segment in segments if segment["decision"]}
    reasons = [test["reason"] for test in tests if test["reason"] and test["reference"] not in decided_sources]
    counted["why_untested"] = reasons[0] if reasons else ""
    counted["only_first_frame"] = any(test["only_first_frame"] for test in tests)
    further = [segment for segment in segments if segment["verified"] and not segment["listed"]]
    return [as_moment(segment) if is_aligned and _is_moment(segment) else segment for segment in (*listed, *further)]


def _is_moment(segment: Segment) -> bool:
    """Whether only one pair of frames is known to match, and no stretch of time.

    That is so if the alignment failed. It is also so for another take of a scene that aligned at a changed speed, because
    any speed fits where little moves.
    """
    return segment["fit"] == 0 or (segment["grade"] == SCENE and segment["speed"] != 1)


def _kept_pairs(searched: Searched) -> pd.DataFrame:
    """Every pair that has a score, once: the matches that the search has kept, and each sample with its prompt's item."""
    kept = [searched.matches[searched.matches["metric"] == searched.metric]]
    if searched.with_targets is not None:
        kept.append(searched.with_targets[searched.with_targets["metric"] == searched.metric + OWN])
    pairs = stacked([table[["query", "reference", "score", "query_frame", "reference_frame", "view"]] for table in kept])
    pairs = pairs[(pairs["reference"] != "") & pairs["score"].notna()].rename(columns=FROM_SEARCH_COLUMNS)
    pairs = pairs.sort_values("score", ascending=False, kind="stable").drop_duplicates(["sample", "source"])
    return pairs.assign(order=range(len(pairs)))


def _other_pairs(searched: Searched, kept: Sequence[Segment], rows: Sequence[Segment], opinion: Opinion) -> list[Segment]:
    """Rows for the other pairs that the search has kept. They are needed to name the closest samples of each training item.

    A copy also counts for the duplicates of its source. If a sample shows a template, all these pairs are put down to it.
    """
    copied = {(row["sample"], name) for row in rows if row.get("verified") for name in row["duplicates"].split()}
    known = {(row["sample"], row.get("source")) for row in rows} - copied
    templates = {row["sample"]: row.get("largest_template", 0) for row in rows if row["counted"]}
    found = []
    for pair in kept:
        names = pair["sample"], pair["source"]
        if names not in known:
            evidence = {
                "reaches_threshold": pair["score"] >= searched.threshold,
                "pixels_show_copy": names in copied,
                "template": templates.get(pair["sample"], 0),
            }
            found.append(pair | evidence | dict(opinion(pair["sample"], pair["source"])))
    return found

"""The matches of the report page: their files, their order of review, their timelines, and what the viewer plays of them."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

import numpy as np

from ..._audit.decide.review import contents_of
from ..._audit.decide.table import pairs_of_scores
from ..._audit.extract.clip_features import ClipFeatures
from ..._audit.sources.table import Versions
from ..._base.clip_table import usable
from ..._base.identity import video_of
from ..._inputs.datasets.recording import Recording
from ..._metrics.registry import WOFS, metric_of
from ..._records.match import DIGITS, Match, score_text
from ..._run import paths
from ...errors import ClipError, VidmemError
from ..exhibits.run import Run
from .page_rows import Data, PagePair, SampleRow, place_in_words
from .previews import Shown, Side
from .source_files import SourceFiles

VIDEOS, SEGMENTS = 50, 200
"""Most timelines, and most segments of one."""
OPEN_RECORDINGS = 32
"""Recordings that stay open while previews are made. A training item is in the pairs of many samples."""
FLOWS_AT_ONCE = 32
"""Clips whose optical flow is opened together. Each opening reads the tables of all shards of a set."""


def add_wofs(run: Run, rows: Sequence[SampleRow], shown: Collection[str]) -> None:
    """Give the samples their best matches by WOFS-k, if that is stated. A match names its item only if that is `shown`."""
    if metric_of(run.settings["motion"]["metric"]).companion != WOFS:
        return
    best = {}
    for model in run.models:
        scores = run.scores(f"generated-{model}")
        pairs = pairs_of_scores(scores[scores["metric"] == WOFS], "motion")
        for pair in pairs[pairs["score"].notna() & (pairs["source"] != "")].itertuples():
            best[model, pair.sample] = Match(source=pair.source if pair.source in shown else "", score=pair.score)
    for row in rows:
        row.wofs = best.get((row.model, row.sample))


def add_files(run: Run, rows: Sequence[SampleRow], items: Sequence[Data], page: Path) -> None:
    """Give samples and training items their `file_is`: the digest of their `content`, and what SourceFiles says."""
    files = SourceFiles(page)

    def described(name: str, clip_ids: Iterable[str]) -> Iterator[tuple[str, Data]]:
        table = usable(run.clip_shards(name).rows(clip_ids))
        videos = dict(zip(table["clip_id"], map(Recording.of_provenance, table["provenance"])))
        for clip_id, content in contents_of(table).items():
            yield clip_id, {"content": content} | files.describe(videos[clip_id])

    for model in run.models:
        samples = {row.sample: row for row in rows if row.model == model}
        for sample, file_is in described(f"generated-{model}", samples):
            samples[sample].file_is = file_is
    matched = {item["clip_id"]: item for item in items}
    for corpus in run.corpora:
        for source, file_is in described(f"corpus-{corpus}", matched):
            matched[source]["file_is"] = file_is


def _repeats(row: SampleRow, match: Match) -> bool:
    """Whether a pair by motion is a verified copy by content, too."""
    if match.kind != "motion" or "content" not in row.counted:
        return False
    by_content = row.counted["content"].match
    return bool(by_content.verified) and by_content.source == match.source


def _shows_scene(match: Match) -> bool:
    """Whether the match that stands for a sample shows the same scene."""
    return match.counted and match.scene


def in_review_order(rows: Sequence[SampleRow]) -> list[tuple[SampleRow, PagePair]]:
    """All pairs with their samples, as the viewer sorts them first. Each pair gets its `rank` among them.

    Copies lead, then other memorized samples, then other flagged pairs, then the closest ones.
    Motion follows content, and does not repeat its pairs.
    """

    def order(row: SampleRow, match: Match) -> tuple:
        if match.verified:
            level = 0
        elif not (match.flagged or _shows_scene(match) or (match.counted and match.rare_scene)):
            level = 3
        else:
            level = 2 if match.kind == "content" or _repeats(row, match) else 1
        is_memorized = match.verified or match.memorized
        is_for_review = match.counted and (match.rare_scene or match.contested)
        is_template = match.counted and match.template > 0
        score = round(match.score, DIGITS)
        return not is_memorized, level, match.kind, not is_for_review, is_template, -score, row.model, row.sample

    pairs = sorted(((row, pair) for row in rows for pair in row.pairs), key=lambda entry: order(entry[0], entry[1].match))
    for rank, (_, pair) in enumerate(pairs):
        pair.rank = rank
    return pairs


def shown_pairs(run: Run, pairs: Sequence[tuple[SampleRow, PagePair]], shown: Collection[str]) -> Iterator[Shown]:
    """What the viewer plays of some pairs.

    A pair gets its `other`, the next closest training item, if that is `shown` anyway or keeps the pair from being a copy.
    """
    encoder = metric_of(run.settings["motion"]["metric"]).encoder
    matches = [pair.match for _, pair in pairs]

    @cache
    def searched(model: str, kind: str) -> dict[str, list[Any]]:
        """Sample -> the rows that the search has kept for it, the best first."""
        table = run.parts_once(paths.MATCHES(set=f"generated-{model}", kind=kind))
        table = table[(table["metric"] == run.settings[kind]["metric"]) & table["score"].notna()]
        table = table[table["query"].isin({match.sample for match in matches})]
        by_sample: dict[str, list[Any]] = {}
        for hit in table.sort_values("score", ascending=False, kind="stable").itertuples():
            by_sample.setdefault(hit.query, []).append(hit)
        return by_sample

    @lru_cache(OPEN_RECORDINGS)
    def recording(name: str, clip_id: str) -> Recording:
        return run.frames.recordings(name, [clip_id])[clip_id]

    moving = [clip for match in matches if match.kind == "motion" for clip in (match.sample, match.source)]
    opened: dict[str, ClipFeatures] = {}

    def flows_of(name: str, clip_id: str) -> np.ndarray | None:
        if name not in opened or clip_id not in opened[name].spans:
            opened[name] = run.features(name, "motion", moving[moving.index(clip_id) :][:FLOWS_AT_ONCE])
        return np.asarray(opened[name].of(clip_id)) if clip_id in opened[name].spans else None

    def side(name: str, clip_id: str, start_s: float, speed: float, with_flow: bool = False) -> Side:
        video = recording(name, clip_id)
        flows = flows_of(name, clip_id) if with_flow else None
        return Side(video, start_s, speed, flows, encoder if with_flow else None)

    played = run.table("clips", clip_ids={match.source for match in matches}, usecols=["clip_id", "start_s"])
    starts = {item.clip_id: item.start_s for item in played.itertuples()}
    for row, pair in pairs:
        match = pair.match
        corpus = f"corpus-{run.models[match.model]['corpus']}"
        source_s, sample_s, length_s, speed = pair.span
        with suppress(ClipError, VidmemError):  # the viewer says that the pair has no preview
            left = side(corpus, match.source, source_s, speed, match.kind == "motion")
            start_s = float(starts.get(match.source) or 0)
            if left.video.held is not None and start_s:  # a window, whose frames begin where it does in its file
                left = left._replace(video=replace(left.video, start_s=start_s))
            sides = [left, side(f"generated-{match.model}", match.sample, sample_s, 1.0, match.kind == "motion")]
            ranked = searched(match.model, match.kind).get(match.sample, ())
            versions = run.matched_sources(match.model).versions.get(match.source, Versions((match.source,)))
            same = set(map(video_of, versions.members))
            other = next((hit for hit in ranked if video_of(hit.reference) not in same), None)
            if other and (other.reference in shown or match.contested):
                pair.other = other.reference, score_text(other.score)
                video = side(corpus, other.reference, 0, 0).video
                sides.append(Side(video, video.start_s + other.reference_frame / (video.fps or 1), 0.0))
            glimpse = _repeats(row, match) or not (match.flagged or _shows_scene(match))
            yield Shown(key_of(row, pair), sides, length_s, glimpse)


def key_of(row: SampleRow, pair: PagePair) -> str:
    """The key of a pair in the viewer."""
    return "/".join([row.model, row.page_id, pair.match.source, pair.match.kind])


def timelines(run: Run, matches: Iterable[Match]) -> list[Data]:
    """The whole training videos that have flagged segments, those with most first. Places are percents of a video."""
    by_video: dict[tuple[str, str], list[Match]] = {}
    for match in matches:
        if match.flagged and match.source_s is not None and not math.isnan(match.source_s):
            by_video.setdefault((run.models[match.model]["corpus"], match.source), []).append(match)
    lines = []
    for (corpus, source), segments in sorted(by_video.items(), key=lambda entry: (-len(entry[1]), entry[0]))[:VIDEOS]:
        if video := run.frames.recording(f"corpus-{corpus}", source):
            end_s = video.start_s + video.frames / video.fps
            strongest = sorted(segments, key=lambda match: (-match.score, match.model, match.kind, match.sample_name))[
                :SEGMENTS
            ]
            marks = [_mark_of(match, end_s) for match in sorted(strongest, key=lambda match: match.source_s or 0.0)]
            lines.append({"file": segments[0].source_name, "end": end_s, "segments": marks, "count": len(segments)})
    return lines


def _mark_of(match: Match, end_s: float) -> Data:
    """A segment on the timeline of a training video that ends at a given second."""
    covered_s = (match.duration_s or 0.0) * (match.speed or 0.0)  # negative for a copy that runs backwards
    return {
        "left": 100 * ((match.source_s or 0.0) + min(0, covered_s)) / end_s,
        "width": 100 * abs(covered_s) / end_s,
        "kind": match.kind,
        "words": f"{place_in_words(match)}, by {match.kind}, {score_text(match.score)}",
    }

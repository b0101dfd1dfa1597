"""The matches of the report page: where they lie, in which order they are reviewed, and what the viewer plays of them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ...._base.clip_table import usable
from ...._base.identity import video_of
from ...._datasets.recording import Recording
from ...._metrics.registry import KINDS, WOFS, metric_of
from ...._records.match import Match
from ....errors import ClipError, VidmemError
from ...decide.review import contents_of
from ...extract.clip_features import ClipFeatures
from ...sources.table import Versions
from ...verify.grades import DECIDED
from ..exhibits.run import Run
from ..phrases import match_sentence
from .page_rows import best_match_by_clip
from .previews import Shown, Side
from .source_files import SourceFiles

VIDEOS, SEGMENTS = 50, 200
"""Most timelines, and most segments of one."""
OPEN_RECORDINGS = 32
"""Recordings that stay open while previews are made. A training item is in the pairs of many samples."""
FLOWS_AT_ONCE = 32
"""Clips whose optical flow is opened together. Each opening reads the tables of all shards of a set."""
Row = dict[str, Any]


def add_places(rows: Sequence[Row], matches: pd.DataFrame) -> None:
    """Give the matches of sample_rows the keys `where`, a sentence, and `span`: both starts, the length and the speed.

    A match of which other parts are flagged, too, gets their spans as `further_spans`. A ping-pong is one.
    A row gets `more`, with its flagged or decided matches of further training clips. `matches` is tables/matches.csv.
    """
    known = {(row["model"], row["id"]): row for row in rows}
    best = matches[matches["training_id"] != ""].sort_values("verified", ascending=False, kind="stable")
    segments: dict[tuple, list[Row]] = {}
    for one in best.to_dict("records"):
        segments.setdefault((one["model"], one["kind"], one["generated_id"], one["training_id"]), []).append(one)
    for one, *others in segments.values():
        row = known[one["model"], one["generated_id"]]
        place = {"where": match_sentence(Match.from_row(one)), "span": _span_of(one)}
        if further := [other for other in others if other["flagged"] and other["duration_s"] > 0]:
            place["further_spans"] = [*map(_span_of, further)]
        if (own := row[one["kind"]]) and own["match"] == one["training_id"]:
            own |= place
        elif one["flagged"] or one["reason"].startswith(DECIDED):
            about = {"kind": one["kind"], "match": one["training_id"], "score": round(one["score"], 3), "view": one["view"]}
            row.setdefault("more", []).append(
                about
                | place
                | {
                    "verdict": one["flagged"],
                    "verified": int(one["verified"]),
                    "memorized": int(one["memorized"]),
                    "dismissed": not one["grade"] and not one["flagged"],
                }
            )


def _span_of(match: Row) -> list[float]:
    """A row of tables/matches.csv as the viewer takes it: both starts, the length and the speed."""
    span = [match[key] for key in ("training_s", "generated_s", "duration_s", "speed")]
    return np.nan_to_num(span).round(3).tolist()


def add_wofs(run: Run, rows: Sequence[Row]) -> None:
    """Where WOFS-k is shown beside the verdict, give the rows of sample_rows the key 'wofs': its score and training clip."""
    if metric_of(run.settings["motion"]["metric"]).companion == WOFS:
        scores = {name: run.scores(f"generated-{name}") for name in run.models}
        best = {name: best_match_by_clip(own[own["metric"] == WOFS]) for name, own in scores.items()}
        for row in rows:
            row["wofs"] = best[row["model"]].get(row["id"])


def matches_of(row: Mapping[str, Any]) -> Iterator[tuple[str, Row]]:
    """Kind and content of each match of a row."""
    yield from ((kind, row[kind]) for kind in KINDS if row[kind])
    yield from ((one["kind"], one) for one in row.get("more", ()))


def add_files(run: Run, rows: Sequence[Row], clips: Sequence[Row], page: Path) -> None:
    """Give samples and their training clips the key `file_is`: their `content`, and what SourceFiles says."""
    matched = {match["match"] for row in rows for _, match in matches_of(row)}
    matched |= {one["clip_id"] for one in clips if any(one[f"{kind}_times"] for kind in KINDS)}
    sets = {f"generated-{model}": {row["id"]: row for row in rows if row["model"] == model} for model in run.models}
    sets |= {f"corpus-{name}": {one["clip_id"]: one for one in clips if one["clip_id"] in matched} for name in run.corpora}
    sources = SourceFiles(page)
    for name, records in sets.items():
        table = usable(run.clip_shards(name).rows(records))
        videos = dict(zip(table["clip_id"], map(Recording.of_provenance, table["provenance"])))
        for clip_id, content in contents_of(table).items():
            records[clip_id]["file_is"] = {"content": content} | sources.describe(videos[clip_id])


def _repeats(row: Row, kind: str, match: Row) -> bool:
    """Whether a pair by motion is a verified copy by content, too."""
    return kind == "motion" and bool((row["content"] or {}).get("verified")) and row["content"]["match"] == match["match"]


def in_review_order(rows: Sequence[Row]) -> list[tuple[Row, str, Row]]:
    """Row, kind and match of all pairs, as the viewer sorts them first. Each match gets its `rank` among them.

    Copies lead, then other memorized samples, then other flagged pairs, then the closest ones.
    Motion follows content, and does not repeat its pairs.
    """

    def order(pair: tuple[Row, str, Row]) -> tuple:
        row, kind, match = pair
        is_listed = match["verdict"] or match.get("scene") or match.get("rare")
        level = 0 if match.get("verified") else 3 if not is_listed else 2 if kind == "content" or _repeats(*pair) else 1
        is_memorized = bool(match.get("verified") or match.get("memorized"))
        is_for_review = "rare" in match or "contested" in match
        return not is_memorized, level, kind, not is_for_review, "shared" in match, -match["score"], row["model"], row["id"]

    pairs = sorted(((row, kind, match) for row in rows for kind, match in matches_of(row)), key=order)
    for rank, (_, _, match) in enumerate(pairs):
        match["rank"] = rank
    return pairs


def shown_pairs(run: Run, pairs: Sequence[tuple[Row, str, Row]]) -> Iterator[Shown]:
    """What the viewer plays of some pairs. A match gets the key `other`: id and score of the next training clip."""
    encoder = metric_of(run.settings["motion"]["metric"]).encoder

    @cache
    def searched(model: str, kind: str) -> dict[str, list[Any]]:
        """Sample -> its matches, the best first."""
        table = run.parts_once(f"matches/generated-{model}/*.{kind}.parquet")
        table = table[(table["metric"] == run.settings[kind]["metric"]) & table["score"].notna()]
        table = table[table["query"].isin({row["id"] for row, _, _ in pairs})]
        found: dict[str, list[Any]] = {}
        for match in table.sort_values("score", ascending=False, kind="stable").itertuples():
            found.setdefault(match.query, []).append(match)
        return found

    @lru_cache(OPEN_RECORDINGS)
    def recording(name: str, clip_id: str) -> Recording:
        return run.frames.recordings(name, [clip_id])[clip_id]

    moving = [clip for row, kind, match in pairs if kind == "motion" for clip in (row["id"], match["match"])]
    opened: dict[str, ClipFeatures] = {}

    def flows_of(name: str, clip_id: str) -> np.ndarray | None:
        if name not in opened or clip_id not in opened[name].spans:
            opened[name] = run.features(name, "motion", moving[moving.index(clip_id) :][:FLOWS_AT_ONCE])
        return np.asarray(opened[name].of(clip_id)) if clip_id in opened[name].spans else None

    def side(name: str, clip_id: str, start_s: float, speed: float, with_flow: bool = False) -> Side:
        video = recording(name, clip_id)
        flows = flows_of(name, clip_id) if with_flow else None
        return Side(video, start_s, speed, flows, encoder if with_flow else None)

    played = run.table("clips", clip_ids={match["match"] for _, _, match in pairs}, usecols=["clip_id", "start_s"])
    starts = {row.clip_id: row.start_s for row in played.itertuples()}
    for row, kind, match in (pair for pair in pairs if "span" in pair[2]):
        sets = f"corpus-{run.models[row['model']]['corpus']}", f"generated-{row['model']}"
        source_s, sample_s, length_s, speed = match["span"]
        with suppress(ClipError, VidmemError):  # the viewer says that the pair has no preview
            left = side(sets[0], match["match"], source_s, speed, kind == "motion")
            start_s = float(starts.get(match["match"]) or 0)
            if left.video.held is not None and start_s:  # a window, whose frames begin where it does in its file
                left = left._replace(video=replace(left.video, start_s=start_s))
            sides = [left, side(sets[1], row["id"], sample_s, 1.0, kind == "motion")]
            ranked = searched(row["model"], kind).get(row["id"], ())
            versions = run.matched_sources(row["model"]).versions.get(match["match"], Versions((match["match"],)))
            same = set(map(video_of, versions.members))
            if other := next((one for one in ranked if video_of(one.reference) not in same), None):
                match["other"] = [other.reference, round(other.score, 3)]
                video = side(sets[0], other.reference, 0, 0).video
                sides.append(Side(video, video.start_s + other.reference_frame / (video.fps or 1), 0.0))
            glimpse = _repeats(row, kind, match) or not (match["verdict"] or "scene" in match)
            yield Shown("/".join([row["model"], row["id"], match["match"], kind]), sides, length_s, glimpse)


def timelines(run: Run, matches: pd.DataFrame) -> list[dict[str, Any]]:
    """The whole training videos that have flagged segments, those with most first. Places are percents of a video."""
    flagged = matches[matches["flagged"] & matches["training_s"].notna()]
    flagged, found = flagged.assign(corpus=[run.models[name]["corpus"] for name in flagged["model"].astype(str)]), []
    for (corpus, clip_id), own in sorted(flagged.groupby(["corpus", "training_id"]), key=lambda group: -len(group[1]))[:VIDEOS]:
        if video := run.frames.recording(f"corpus-{corpus}", clip_id):
            end = video.start_s + video.frames / video.fps
            segments = [
                {"left": 100 * (one["training_s"] + min(0, one["duration_s"] * one["speed"])) / end,
                 "width": 100 * one["duration_s"] * abs(one["speed"]) / end,
                 "kind": one["kind"], "words": f"{match_sentence(Match.from_row(one))}, by {one['kind']}, {one['score']:.2f}"}
                for one in own.nlargest(SEGMENTS, "score").sort_values("training_s").to_dict("records")
            ]  # fmt: skip
            found.append({"file": own["training_file"].iloc[0], "end": end, "segments": segments, "count": len(own)})
    return found

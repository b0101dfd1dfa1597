"""Parts of the report page that say where the copies are, and the choice of the pairs that it has room for."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

import pandas as pd

from ..analysis._text import match_sentence
from ..corpus._recording import Recording
from ..features.metrics import _WOFS, KINDS, metric_of
from .best_matches import Match
from .report_page import _matches, chosen_pairs, playing_pairs
from .run import Run

ROOM = 9_500_000
"""Bytes of a page with its pairs. A page that is larger without them keeps LEAST bytes of pairs."""
LEAST = 1_000_000
CARDS = {"content": 4, "motion": 2}
"""Pairs of each model and kind that page.js shows unasked, each with another training clip."""
AT_ONCE = 32
"""Pairs that are made before their size is looked at."""
VIDEOS, SEGMENTS = 50, 200
"""Most timelines, and most segments of one."""


def add_places(rows: Sequence[Mapping[str, Any]], matches: pd.DataFrame) -> None:
    """Give the matches of sample_rows the key 'where', a sentence with files and times. `matches` is tables/matches.csv."""
    best = matches[matches["training_id"] != ""].drop_duplicates(["model", "kind", "generated_id"]).to_dict("records")
    told = {(one["model"], one["kind"], one["generated_id"], one["training_id"]): match_sentence(one) for one in best}
    for row in rows:
        for kind in (kind for kind in KINDS if row[kind]):
            row[kind]["where"] = told.get((row["model"], kind, row["id"], row[kind]["match"]), "")


def add_wofs(run: Run, rows: Sequence[dict[str, Any]]) -> None:
    """Where WOFS-k is shown beside the verdict, give the rows of sample_rows the key 'wofs': its score and training clip."""
    if metric_of(run.settings["motion"]["metric"])._beside == _WOFS:
        scores = {name: run.scores(f"generated-{name}") for name in run.models}
        best = {name: _matches(own[own["metric"] == _WOFS]) for name, own in scores.items()}
        for row in rows:
            row["wofs"] = best[row["model"]].get(row["id"])


def timelines(run: Run, matches: pd.DataFrame) -> list[dict[str, Any]]:
    """The whole training videos that have flagged segments, those with most first. Places are percents of a video."""
    flagged = matches[matches["flagged"] & matches["training_s"].notna()]
    flagged, found = flagged.assign(corpus=[run.models[name]["corpus"] for name in flagged["model"].astype(str)]), []
    for (corpus, clip_id), own in sorted(flagged.groupby(["corpus", "training_id"]), key=lambda group: -len(group[1]))[:VIDEOS]:
        if video := run.frames._recording(f"corpus-{corpus}", clip_id):
            end = video.start_s + video.frames / video.fps
            segments = [
                {"left": 100 * (one["training_s"] + min(0, one["duration_s"] * one["speed"])) / end,
                 "width": 100 * one["duration_s"] * abs(one["speed"]) / end,
                 "kind": one["kind"], "words": f"{match_sentence(one)}, by {one['kind']}, {one['score']:.2f}"}
                for one in own.nlargest(SEGMENTS, "score").sort_values("training_s").to_dict("records")
            ]  # fmt: skip
            found.append({"file": own["training_file"].iloc[0], "end": end, "segments": segments, "count": len(own)})
    return found


def page_pairs(rows: Sequence[Mapping[str, Any]], training: pd.DataFrame, most: int) -> list[tuple[Match, str]]:
    """The pairs of chosen_pairs, but first those that the page shows unasked."""
    cards, pairs = set(), chosen_pairs(rows, training, 2 * (len(rows) + len(training)))
    for kind, count in CARDS.items():
        shown: dict[str, set[str]] = {}
        scored = (row for row in rows if row[kind] and not row[kind].get("dismissed"))
        for row in sorted(scored, key=lambda row: (-row[kind].get("verified", 0), "shared" in row[kind], -row[kind]["score"])):
            if len(own := shown.setdefault(row["model"], set())) < count and row[kind]["match"] not in own:
                own.add(row[kind]["match"])
                cards.add((row["model"], row["id"], row[kind]["match"], kind))
    return sorted(pairs, key=lambda pair: (pair[0].model, pair[0].generated, pair[0].training, pair[1]) not in cards)[:most]


def pairs_within(
    run: Run, pairs: Sequence[tuple[Match, str]], address: Callable[[str, bytes], str], threads: int, taken: int
) -> dict[str, dict[str, Any]]:
    """The first playing pairs, as many as fit into a page that has `taken` bytes without them; see playing_pairs."""
    room, found = max(LEAST, ROOM - taken), dict[str, dict[str, Any]]()
    for first in range(0, len(pairs), AT_ONCE):
        named = lambda name, content, first=first: address(name.replace("pair-", f"pair-{first // AT_ONCE}-"), content)  # noqa: E731
        for key, pair in playing_pairs(run, pairs[first : first + AT_ONCE], named if first else address, threads).items():
            if (room := room - len(pair["address"]) - len(key) - 100) < 0:
                return found
            found[key] = pair
        run.frames._windows.clear()
    return found


def lost_files(run: Run) -> list[str]:
    """A sentence for each video whose frames could not be read again for the page."""
    videos = {key: run.frames._recording(*key) for key in run.frames._lost}
    return [f"{video.file}: {run.frames._lost[key]}" for key, video in videos.items() if isinstance(video, Recording)]

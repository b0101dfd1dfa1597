"""The page of `vidmem duplicates`: its answer, and the viewer with every leak, duplicate and overlap."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.footage.shared_footage import DUPLICATE, INTRO, OVERLAP, SCENE
from ..._audit.keeping.tables import Tables
from ..._audit.verify.grades import COPY, UNRELATED
from ..._inputs.datasets.recording import Recordings
from ..._records.match import score_text
from ..._report.pages.page_rows import labels_for_viewer
from ..._report.pages.previews import LEAST_PAIRS, ROOM, Shown, Side, previews
from ..._report.pages.rendering import data_address, render_page
from ..._report.pages.source_files import SourceFiles
from .answer import is_in_doubt, span_words
from .changes import is_decided

MAX_PAIRS, MAX_PREVIEWS, MAX_OTHERS = 5000, 200, 4
"""Pairs on the page, those with previews, and previews of pairs that share no footage. The tables have all pairs."""


def _span_of(pair: Mapping[str, Any]) -> list[float]:
    """A row of pairs.csv as the viewer takes it: the starts in the other file and in this one, the length and the speed."""
    seconds = [pair[key] for key in ("start_s", "end_s", "other_start_s", "other_end_s")]
    start, end, other_start, other_end = np.nan_to_num(seconds).tolist()
    length = end - start
    return [other_start, start, length, (other_end - other_start) / length if length else 1.0]


def _note_on(item: pd.Series) -> str:
    """Why a row of duplicates.csv is kept or dropped, and whether deleting it may lose something."""
    deletion = "" if item["keep"] or item["lossless"] else "not in delete.txt, which takes only exact copies and marked pairs"
    return "; ".join(filter(None, (item["reason"], item["conflict"], deletion)))


def _has_files(pair: Mapping[str, Any]) -> bool:
    """Whether a browser may show both files of a pair itself. An item of an array or an archive needs a preview."""
    return all("url" in side for side in pair["sides"])


def duplicates_page(
    tables: Tables, summary: Sequence[str], footage: Recordings, contents: Mapping[str, str], page: Path, labels: str | None
) -> str:
    """The page, within ROOM bytes. `contents` are those of contents_of, and `labels` is the user's file of decisions."""
    items, every = tables.items.set_index("id"), tables.pairs.drop_duplicates(["id", "other_id"])
    every = every.assign(shares=every["relation"].isin([DUPLICATE, OVERLAP]), decided=is_decided(every))
    every["in_doubt"] = is_in_doubt(every)
    rows = every.sort_values(["leak", "in_doubt", "shares", "decided", "score"], ascending=False, kind="stable").head(MAX_PAIRS)
    videos, pairs, shown = footage({*rows["id"], *rows["other_id"]}), list[dict[str, Any]](), list[Shown]()
    sources = SourceFiles(page)
    n_previews = min(MAX_PREVIEWS, int(rows[["in_doubt", "shares", "decided"]].any(axis=1).sum()) + MAX_OTHERS)
    spans: dict[tuple[str, str], list[list[float]]] = {}
    for row in tables.pairs[tables.pairs["id"].isin(rows["id"])].to_dict("records"):
        spans.setdefault((row["other_id"], row["id"]), []).append(_span_of(row))
    for rank, row in enumerate(rows.to_dict("records")):
        names = row["other_id"], row["id"]
        span, *further_spans = spans[names]
        *starts, length, speed = span
        sides = [
            {"name": (item := items.loc[name])["file"], "caption": item["caption"], "content": contents.get(name),
             "role": "other set" if item["set"] != "training" else "keep" if item["keep"] else "drop",
             "note": _note_on(item)}
            | sources.describe(videos.get(name)) for name in names
        ]  # fmt: skip
        pairs.append({
            "key": str(rank), "rank": rank, "kind": "content", "score": row["score"], "sides": sides,
            "score_text": score_text(row["score"]), "span": span, "title": "leak" if row["leak"] else row["relation"],
            "finding": COPY if row["shares"] else row["relation"] if row["relation"] in (SCENE, UNRELATED) else "",
            "words": span_words(row, "is" if row["shares"] or row["relation"] == INTRO else "beside"),
        })  # fmt: skip
        if further_spans:
            pairs[-1]["further_spans"] = further_spans
        needs_preview = rank < n_previews or not _has_files(pairs[-1])
        if needs_preview and len(shown) < MAX_PREVIEWS and videos.keys() >= {*names}:
            played = [Side(videos[names[0]], starts[0], speed), Side(videos[names[1]], starts[1])]
            shown.append(Shown(str(rank), played, length, glimpse=rank >= LEAST_PAIRS))
    parts = {"summary": summary, "pairs": pairs, "n_pairs": len(every), "labels": labels_for_viewer(labels), "videos": {}}
    parts["has_other_set"] = bool((items["set"] != "training").any())
    room = ROOM - len(render_page(parts, "duplicates.html.j2").encode())
    media = dict(previews(shown, len(shown), data_address, room))
    visible = [pair for pair in pairs if isinstance(media.get(pair["key"]), dict) or _has_files(pair)]
    return render_page(parts | {"pairs": visible, "videos": media}, "duplicates.html.j2")

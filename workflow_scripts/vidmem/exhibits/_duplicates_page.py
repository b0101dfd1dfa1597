"""The page of `vidmem duplicates`: its answer, and the viewer with every leak, duplicate and overlap."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np

from ..analysis._duplicates import Tables, span_words
from ..analysis._grades import COPY, DECIDED, UNRELATED
from ..corpus._recording import Recordings
from ..search._shared_footage import DUPLICATE, INTRO, OVERLAP, SCENE
from ._previews import LEAST_PAIRS, ROOM, Shown, Side, previews, source_of
from .report_page import _labels_for_viewer, data_address, render_page

MAX_PAIRS, MAX_PREVIEWS, MAX_OTHERS = 5000, 200, 4
"""Pairs on the page, those with previews, and previews of pairs that share no footage. The tables have all pairs."""


def duplicates_page(
    tables: Tables, summary: Sequence[str], footage: Recordings, contents: Mapping[str, str], page: Path, labels: str | None
) -> str:
    """The page, within ROOM bytes. `contents` are those of contents_of, and `labels` is the user's file of decisions."""
    items, every = tables.items.set_index("id"), tables.pairs.drop_duplicates(["id", "other_id"])
    every = every.assign(shares=every["relation"].isin([DUPLICATE, OVERLAP]), decided=every["reason"].str.startswith(DECIDED))
    rows = every.sort_values(["leak", "shares", "decided", "score"], ascending=False, kind="stable").head(MAX_PAIRS)
    videos, pairs, shown = footage({*rows["id"], *rows["other_id"]}), list[dict[str, Any]](), list[Shown]()
    for rank, row in enumerate(rows.to_dict("records")):
        starts, ends = np.nan_to_num([[row["other_start_s"], row["start_s"]], [row["other_end_s"], row["end_s"]]]).tolist()
        length, names = ends[1] - starts[1], (row["other_id"], row["id"])
        speed = (ends[0] - starts[0]) / length if length else 1.0
        sides = [
            {"name": (item := items.loc[name])["file"], "caption": item["caption"], "content": contents.get(name),
             "role": "other set" if item["set"] != "training" else "keep" if item["keep"] else "drop", "note": item["reason"]}
            | source_of(videos.get(name), page) for name in names
        ]  # fmt: skip
        pairs.append({
            "key": str(rank), "rank": rank, "kind": "content", "score": row["score"], "sides": sides,
            "span": [*starts, length, speed], "title": "leak" if row["leak"] else row["relation"],
            "finding": COPY if row["shares"] else row["relation"] if row["relation"] in (SCENE, UNRELATED) else "",
            "words": span_words(row, "is" if row["shares"] or row["relation"] == INTRO else "beside"),
        })  # fmt: skip
        if rank < min(MAX_PREVIEWS, int(rows["shares"].sum() + rows["decided"].sum()) + MAX_OTHERS) and videos.keys() >= {
            *names
        }:
            played = [Side(videos[names[0]], starts[0], speed), Side(videos[names[1]], starts[1])]
            shown.append(Shown(str(rank), played, length, glimpse=rank >= LEAST_PAIRS))
    parts = {"summary": summary, "pairs": pairs, "n_pairs": len(every), "labels": _labels_for_viewer(labels), "videos": {}}
    parts["has_other_set"] = bool((items["set"] != "training").any())
    room = ROOM - len(render_page(parts, "duplicates.html.j2").encode())
    return render_page(parts | {"videos": dict(previews(shown, len(shown), data_address, room))}, "duplicates.html.j2")

"""The page of `vidmem duplicates`. It plays each group, leak and overlap, with both files in step."""

from __future__ import annotations

import base64
import io
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

import cv2
import numpy as np
import pandas as pd

from ..analysis._duplicates import Tables, span_words
from ..corpus._recording import Recording, Recordings
from ..errors import ClipError, VidmemError
from ..search._shared_footage import DUPLICATE, INTRO, OVERLAP, SCENE
from ._page_parts import ROOM
from .playable_clips import flickers, write_mp4
from .report_page import render_page

HEIGHT, PLAYED_S, FPS = 144, 3.0, 8
"""Pixels, seconds and rate in Hz of a preview."""
MAX_CARDS = {"Leaks": 500, "Groups of duplicates": 1000, "Overlaps": 500, "Shared intros": 4, "Same scene": 4}
"""Sections with their most cards. The tables have all."""
PAIRS_PER_GROUP, MAX_FILES = 3, 20
"""Previews and file names that the card of a group has at most."""


def duplicates_page(tables: Tables, summary: Sequence[str], footage: Recordings) -> str:
    """The page, within ROOM bytes. Every card gets one preview before any gets a second."""
    items, pairs = tables.items, tables.pairs.drop_duplicates(["id", "other_id"])
    group = pairs["id"].map(group_of := items.set_index("id")["group"])
    is_grouped = (group != "") & (group == pairs["other_id"].map(group_of)) & (pairs["relation"] == DUPLICATE) & ~pairs["leak"]
    members = (
        items[items["group"].isin({*group[is_grouped]})].sort_values("keep", ascending=False, kind="stable").groupby("group")
    )
    dropped = {*items.loc[~items["keep"], "id"]}
    grouped = pairs[is_grouped].assign(both=lambda own: own["id"].isin(dropped) & own["other_id"].isin(dropped))
    cards = {
        "Groups of duplicates": [
            {"files": members.get_group(name).to_dict("records"), "pairs": own.head(PAIRS_PER_GROUP).to_dict("records")}
            for name, own in sorted(grouped.sort_values("both").groupby(group), key=lambda one: -len(one[1]))
        ]
    }
    others = pairs[~is_grouped & ~pairs["leak"]]
    chosen = {"Leaks": pairs[pairs["leak"]], "Overlaps": others[others["relation"].isin([DUPLICATE, OVERLAP])]}
    for title, relation in (("Shared intros", INTRO), ("Same scene", SCENE)):
        chosen[title] = others[others["relation"] == relation].sort_values("score", ascending=False)
    cards |= {title: [{"files": [], "pairs": [pair]} for pair in own.to_dict("records")] for title, own in chosen.items()}
    sections: list[dict[str, Any]] = [
        {"title": title, "count": len(cards[title]), "cards": cards[title][:most]} for title, most in MAX_CARDS.items()
    ]
    shown = [(place, pair) for own in sections for card in own["cards"] for place, pair in enumerate(card["pairs"])]
    for _, pair in shown:
        pair |= {"words": span_words(pair, "beside" if pair["relation"] == SCENE else "is"), "address": "", "plays": False}
    parts = {"summary": summary, "sections": sections, "most": MAX_FILES}
    room = ROOM - len(render_page(parts, "duplicates.html.j2").encode())
    videos = footage({pair[side] for _, pair in shown for side in ("id", "other_id")})
    for _, pair in sorted(shown, key=lambda one: one[0]):
        with suppress(ClipError, VidmemError, KeyError):  # its card says that there is no preview
            preview = _preview(pair, videos)
            if (room := room - len(preview["address"]) - 200) < 0:
                break
            pair |= preview
    return render_page(parts, "duplicates.html.j2")


def _preview(pair: Mapping[str, Any], videos: Mapping[str, Recording]) -> dict[str, Any]:
    """The `address` of a pair as MP4 or JPEG, and whether it `plays` unasked."""
    length = np.nan_to_num(pair["end_s"] - pair["start_s"])
    count = max(1, round(min(length, PLAYED_S) * FPS))
    shares = 0.5 + (np.arange(count) + 0.5 - count / 2) / max(1.0, length * FPS)
    sides = [
        _frames(videos[pair[f"{side}id"]], pair[f"{side}start_s"], pair[f"{side}end_s"], shares) for side in ("", "other_")
    ]
    both = np.concatenate([sides[0], np.full((count, HEIGHT, 4, 3), 255, np.uint8), sides[1]], axis=2)
    if count == 1:
        kind, content = "image/jpeg", cv2.imencode(".jpg", both[0, ..., ::-1], [cv2.IMWRITE_JPEG_QUALITY, 80])[1].tobytes()
    else:
        write_mp4(buffer := io.BytesIO(), both, FPS, HEIGHT, loops=1)
        kind, content = "video/mp4", buffer.getvalue()
    return {"address": f"data:{kind};base64,{base64.b64encode(content).decode()}", "plays": not flickers(both, FPS)}


def _frames(video: Recording, start_s: float, end_s: float, shares: np.ndarray) -> np.ndarray:
    """Frames at some shares of a span, or the middle one without a span: uint8 [n, HEIGHT, w, 3]."""
    places = (
        np.full(len(shares), video.frames / 2)
        if pd.isna(start_s)
        else (start_s + shares * (end_s - start_s) - video.start_s) * video.fps
    )
    numbers = places.astype(int).clip(0, video.frames - 1).tolist()
    frames = {number: frame for number, frame, _ in video.pictures(sorted({*numbers}))}
    height, width = frames[numbers[0]].shape[:2]
    size = int(np.clip(round(width * HEIGHT / height / 2) * 2, 16, 3 * HEIGHT)), HEIGHT
    return np.stack([cv2.resize(frames[number], size, interpolation=cv2.INTER_AREA) for number in numbers])

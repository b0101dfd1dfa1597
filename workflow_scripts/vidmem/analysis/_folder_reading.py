"""What a verdict says of the way in which files were read: the conventions that were followed, and what was not read."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

import pandas as pd

from ..base.clip_table import REFERENCE_SPLITS
from ..corpus._alpha_tracks import ALPHA_TRACK
from ..corpus._limits import TOO_LARGE
from ..corpus._pictures import COMPOSITED, SCALED
from ..corpus._reels import ANIMATION
from ..corpus._tree import UNREAD
from ..corpus.files import _POINTER
from ..prompts._sample_prompts import n_changed
from .results import Results

NOTED = {"animations": ANIMATION, "transparency": COMPOSITED, "levels": SCALED, "pointers": _POINTER}
NOTED |= {"alpha_tracks": ALPHA_TRACK, "size_limits": TOO_LARGE}
"""Conventions of the decoder -> what the reason of such a clip says."""
NAMED = 20


def add_reading(verdict: dict[str, Any], run: Results, name: str) -> None:
    """Give the verdict on a model the key `read_as`, and its coverage the keys `unread` and `excluded`."""
    model = run.settings["models"][name]
    real, made = run.clips(f"corpus-{model['corpus']}"), run.clips(f"generated-{name}")
    sources = run.settings["corpora"][model["corpus"]]["sources"]
    verdict["read_as"] = {"training": _marks(real, sources), "generated": _marks(made, [model])}
    if model["kind"] == "diffusers" and n_changed(model["prompts"]["file"], model["prompts"]["columns"]):
        verdict["read_as"]["generated"].append("sample_prompts")
    training = real[real["split"].isin(REFERENCE_SPLITS)], [source for source in sources if source["split"] != "heldout"]
    for side, (clips, entries) in {"training": training, "generated": (made, [model])}.items():
        excluded = [pattern for keys in entries for pattern in keys.get("exclude", ())]
        verdict["coverage"][side] |= _unread(clips) | ({"excluded": excluded[:NAMED]} if excluded else {})


def _marks(clips: pd.DataFrame, entries: Iterable[Mapping[str, Any]]) -> list[str]:
    marked = clips.loc[clips["provenance"].str.contains('"read_as": [', regex=False), "provenance"]
    found = {mark for provenance in marked for mark in json.loads(provenance).get("read_as", ())}
    found |= {mark for mark, note in NOTED.items() if clips["reason"].str.contains(note, regex=False).any()}
    return sorted(found | {"exclude" for keys in entries if keys.get("exclude")})


def _unread(clips: pd.DataFrame) -> dict[str, Any]:
    rows = clips[clips["reason"].str.startswith(UNREAD)]
    files = sorted((json.loads(provenance).get("file", ""), why) for provenance, why in zip(rows["provenance"], rows["reason"]))
    named = [{"file": file, "reason": why.removeprefix(f"{UNREAD}: ")} for file, why in files[:NAMED]]
    return {"n_unread": len(files), "unread": named} if files else {}

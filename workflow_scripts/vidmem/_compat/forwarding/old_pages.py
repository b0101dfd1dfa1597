"""How programs for releases make a page: its rows under their released names, and one video with both sides of each pair."""

from __future__ import annotations

import io
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.decide.dismissed import Dismissed, is_dismissed
from ..._audit.report.exhibits.best_matches import FigurePair, playing_frames, shown_frames
from ..._audit.report.exhibits.playable_clips import flickers, write_mp4
from ..._audit.report.exhibits.run import Run
from ..._audit.report.pages.page_rows import ITEM_NAMES, rows_of_items, rows_to_fix
from ..._audit.report.pages.rendering import HEIGHT, render_page
from ..._base.logs import progress
from ..._datasets.clip_frames import Frames
from ..._datasets.sample_provenance import file_of
from ..._listing.whole_file import file_items, read_file
from ..._metrics.registry import KINDS
from ..._tools.find.found_clips import rows_to_show, with_flags

_MARKS = ("verified", "memorized", "contested", "rare", "shared", "scene", "dismissed", "untested")
"""Columns of a table of scores that a match of sample_rows has wherever they are set."""
_ROW_NAMES = {"id": "sample", "file": "sample_file"}
_MATCH_NAMES = {"match": "source", "verdict": "flagged", "shared": "template", "rare": "rare_scene"}
"""Released keys of a row of sample_rows and of its matches -> those of today's page."""


def sample_rows(
    models: Sequence[str], clips: Sequence[pd.DataFrame], scores: Sequence[pd.DataFrame], metrics: Mapping[str, str]
) -> list[dict[str, Any]]:
    """A row for every generated clip, with its best match by content and by motion.

    Args:
        clips, scores: clip table and table of scores of each model.
        metrics: kind -> metric of the verdict.
    """
    rows = []
    for model, made, table in zip(models, clips, scores, strict=True):
        best = {kind: _best_match_by_clip(table[table["metric"] == metric]) for kind, metric in metrics.items()}
        for clip in made.sort_values("clip_id").itertuples():
            row = {"model": model, "id": clip.clip_id, "prompt": clip.caption, "file": file_of(clip.provenance),
                   "split": clip.split, "reason": clip.reason}  # fmt: skip
            rows.append(row | {kind: own.get(clip.clip_id) for kind, own in best.items()})
    return rows


def _best_match_by_clip(scores: pd.DataFrame) -> dict[str, dict[str, Any]]:
    """Generated clip -> its best match by one metric. A clip no window of which can carry a verdict has none."""
    return {
        row.clip_id: {"score": round(float(row.value), 3), "match": row.match, "verdict": bool(row.verdict), "view": row.view,
                      "frames": [int(row.reference_frame), int(row.query_frame)]}
        | {key: int(value) for key in _MARKS if (value := getattr(row, key, 0)) > 0}
        for row in scores[scores["value"].notna() & (scores["match"] != "")].itertuples()
    }  # fmt: skip


def clip_records(training: pd.DataFrame) -> list[dict[str, Any]]:
    """What the page says of every training clip, by the columns of `training`, which is the table of training_rows."""
    columns = {name: column for column, name in ITEM_NAMES.items()}
    return [_renamed(item, columns) for item in rows_of_items(training)]


def render_released_page(parts: Mapping[str, Any], template: str = "report.html.j2") -> str:
    """A page whose parts have their released names, such as the rows of sample_rows and clip_records."""
    todays = dict(parts)
    if template == "report.html.j2":
        todays["rows"] = [_todays_row(row) for row in parts["rows"]]
        todays["training"] = [_renamed(item, ITEM_NAMES) for item in parts["training"]]
        todays["to_fix"] = rows_to_fix(parts["to_fix"])
    elif template == "find.html.j2":
        todays |= {key: with_flags(parts[key]) for key in ("rows", "shown")}
    return render_page(todays, template)


def _renamed(values: Mapping[str, Any], names: Mapping[str, str]) -> dict[str, Any]:
    return {names.get(key, key): value for key, value in values.items()}


def _todays_row(released: Mapping[str, Any]) -> dict[str, Any]:
    row = _renamed(released, _ROW_NAMES)
    for key in (*KINDS, "wofs"):
        if match := row.get(key):
            row[key] = _renamed(match, _MATCH_NAMES) | {"counted": True, "tested": not match.get("untested")}
    if "more" in row:
        row["more"] = [_renamed(match, _MATCH_NAMES) for match in row["more"]]
    return row


def playing_pair(match: FigurePair, frames: Frames, corpus: str, length: int) -> tuple[bytes, dict[str, Any]]:
    """A match as an MP4, both clips in step, and what a player must know: its rate, first matching frame, and if it flickers.

    Args:
        frames: frames of both sets of clips.
        corpus: name of the corpus that has the training clip.
        length: number of matching frames.
    """
    both, first = playing_frames(match, frames, corpus, length), max(shown_frames(match, frames, corpus)[2:])
    file, fps = io.BytesIO(), max(1, round(frames.fps(f"generated-{match.model}", match.generated)))
    write_mp4(file, both, fps, HEIGHT, 1)
    return file.getvalue(), {"fps": fps, "first": first, "flickers": flickers(both, fps)}


def playing_pairs(
    run: Run, pairs: Sequence[tuple[FigurePair, str]], address: Callable[[str, bytes], str], threads: int
) -> dict[str, dict[str, Any]]:
    """Name of each playing pair -> its address, and what a player must know; see playing_pair.

    Args:
        pairs: matches, each with its kind, which says how many frames match.
    """
    corpora = {name: about["corpus"] for name, about in run.models.items()}
    plain = [match for match, _ in pairs]
    for match in plain:
        run.frames.read_around(f"generated-{match.model}", [(match.generated, match.generated_frame)])
    for corpus in run.corpora:
        places = [(match.training, match.training_frame) for match in plain if corpora[match.model] == corpus]
        run.frames.read_around(f"corpus-{corpus}", places)

    def film(pair: tuple[FigurePair, str]) -> tuple[bytes, dict[str, Any]]:
        match, kind = pair
        length = run.settings["motion"]["k"] + 1 if kind == "motion" else 1
        return playing_pair(match, run.frames, corpora[match.model], length)

    with ThreadPoolExecutor(threads) as pool:
        films = progress(zip(pairs, pool.map(film, pairs), strict=True), "pairs", len(pairs), "pair")
        return {"/".join([*pair_key(match), kind]): {"address": address(f"pair-{place}.mp4", own), **about}
                for place, ((match, kind), (own, about)) in enumerate(films, 1)}  # fmt: skip


def mark_dismissed(rows: Iterable[Mapping[str, Any]], corpora: Mapping[str, str], pairs: Dismissed) -> None:
    """Matches of sample_rows that a person has dismissed are no replays; the page says why.

    Args:
        corpora: model -> its corpus.
    """
    for row in rows if pairs else ():
        sets = f"generated-{row['model']}", f"corpus-{corpora[row['model']]}"
        for kind in (kind for kind in KINDS if row[kind]):
            if is_dismissed((row["id"], row[kind]["match"]), sets, kind, pairs):
                row[kind].update(verdict=False, dismissed=True)


def chosen_pairs(rows: Iterable[Mapping[str, Any]], training: pd.DataFrame, most: int) -> list[tuple[FigurePair, str]]:
    """The pairs that the page plays: the best matches of the generated clips and of the training clips, strongest first.

    Args:
        rows: see sample_rows.
        training: table of training_rows.
        most: largest number of pairs.

    Returns:
        Matches with their kinds. Two clips that match by content and by motion play once by each.
    """
    wanted = [
        (not row[kind]["verdict"], kind, -row[kind]["score"], _match_of(row, kind))
        for row in rows
        for kind in KINDS
        if row[kind]
    ]
    for clip in training.to_dict("records"):
        for kind in (kind for kind in KINDS if clip[f"{kind}_generated"]):
            frames = int(clip[f"{kind}_generated_frame"]), int(clip[f"{kind}_training_frame"])
            match = FigurePair(clip[f"{kind}_model"], clip[f"{kind}_generated"], clip["clip_id"], *frames, clip[f"{kind}_view"])
            wanted.append((not clip[f"{kind}_verdict"], kind, -clip[f"{kind}_score"], match))
    found: dict[tuple, tuple[FigurePair, str]] = {}
    for _, kind, _, match in sorted(wanted, key=lambda one: (*one[:3], pair_key(one[3]))):
        found.setdefault((pair_key(match), kind), (match, kind))
    return list(found.values())[:most]


def _match_of(row: Mapping[str, Any], kind: str) -> FigurePair:
    training, generated = row[kind]["frames"]
    return FigurePair(row["model"], row["id"], row[kind]["match"], generated, training, row[kind]["view"])


def pair_key(match: FigurePair) -> tuple[str, str, str]:
    """What names a playing pair: model, generated clip and training clip."""
    return match.model, match.generated, match.training


def shown_rows(found: pd.DataFrame, path: Path, corpus: Mapping, frames: Frames) -> list[dict[str, Any]]:
    """Rows that the page plays, each with its video: the best of each set and kind, those that count first.

    Args:
        found: rows of found_rows.
        path: the file; corpus: entry of the corpus whose rates and size it was read with.
        frames: frames of the searched sets.
    """
    items = {item.clip_id: (source, item) for source, item in file_items(path, corpus)}
    return rows_to_show(found, lambda name: (next(read_file(path, corpus, [items[name]]))[1], items[name][0]["fps"]), frames)

"""How programs for releases choose and play the pairs of a page: one video with both sides of each."""

from __future__ import annotations

import io
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.decide.dismissed import Dismissed, is_dismissed
from ..._audit.report.exhibits.best_matches import Match, playing_frames, shown_frames
from ..._audit.report.exhibits.playable_clips import flickers, write_mp4
from ..._audit.report.exhibits.run import Run
from ..._audit.report.pages.rendering import HEIGHT
from ..._base.logs import progress
from ..._datasets.clip_frames import Frames
from ..._listing.whole_file import file_items, read_file
from ..._metrics.registry import KINDS
from ..._tools.find.found_clips import rows_to_show


def playing_pair(match: Match, frames: Frames, corpus: str, length: int) -> tuple[bytes, dict[str, Any]]:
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
    run: Run, pairs: Sequence[tuple[Match, str]], address: Callable[[str, bytes], str], threads: int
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

    def film(pair: tuple[Match, str]) -> tuple[bytes, dict[str, Any]]:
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


def chosen_pairs(rows: Iterable[Mapping[str, Any]], training: pd.DataFrame, most: int) -> list[tuple[Match, str]]:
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
            match = Match(clip[f"{kind}_model"], clip[f"{kind}_generated"], clip["clip_id"], *frames, clip[f"{kind}_view"])
            wanted.append((not clip[f"{kind}_verdict"], kind, -clip[f"{kind}_score"], match))
    found: dict[tuple, tuple[Match, str]] = {}
    for _, kind, _, match in sorted(wanted, key=lambda one: (*one[:3], pair_key(one[3]))):
        found.setdefault((pair_key(match), kind), (match, kind))
    return list(found.values())[:most]


def _match_of(row: Mapping[str, Any], kind: str) -> Match:
    training, generated = row[kind]["frames"]
    return Match(row["model"], row["id"], row[kind]["match"], generated, training, row[kind]["view"])


def pair_key(match: Match) -> tuple[str, str, str]:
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

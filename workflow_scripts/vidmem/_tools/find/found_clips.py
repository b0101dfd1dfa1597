"""The answer to "is this file in there?": rows, sentences and a page about where the windows of a file were found."""

from __future__ import annotations

import io
import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.search.motion_matches import NO_REFERENCE_WINDOW
from ..._audit.verify.grades import TEMPLATE
from ..._base.text import on_one_line
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.sample_provenance import file_of
from ..._inputs.video.frames import fit_frames
from ..._metrics.registry import KINDS
from ..._records.outputs.tools import FIND
from ..._report.corpus_counts import counts_of
from ..._report.exhibits.playable_clips import side_by_side, write_mp4
from ..._report.exhibits.run import Run
from ..._report.match_rows import training_file
from ..._report.pages.rendering import HEIGHT, data_address, render_page
from ..._report.phrases import versions_clause
from ..._run import paths

ROLES = {"training": "Training data", "held out": "Held-out data", "generated": "Samples"}
"""What a searched set is -> words for it."""
COLUMNS = FIND.names_before("verified")
REASONS = {
    "short": "an image, or too short for motion", "static": "no object motion", "affine": "camera motion only",
    "entropy": "uniform motion only", NO_REFERENCE_WINDOW: "nothing to compare",
}  # fmt: skip
"""Why a window has no score by motion -> words."""
INDEX = (paths.INDEX, paths.INDEX_LISTS), (paths.INDEX_CERTIFICATE,)
"""Files of an index, and of its certificate. An exact search has none."""
LIMITS = (
    "Each window is searched separately, so a long file has more false positives.",
    "Only whole frames are compared, so a copied region may be missed.",
)
"""What an answer about a file cannot say."""
NAMED = 3
"""Found clips that the answer names for each set and kind."""


def searched_sets(run: Run, corpus: str) -> list[dict[str, Any]]:
    """What a file is looked up in: clips that training saw, clips held out, and what the models of the corpus generated.

    Returns:
        What searched_set takes of each.
    """
    generated = [(about["label"], f"generated-{name}") for name, about in run.models.items() if about["corpus"] == corpus]
    sets: list[tuple[str, str, str, list[str] | None]] = [("generated", *named, []) for named in generated]
    sets = [("training", corpus, f"corpus-{corpus}", None), ("held out", corpus, f"corpus-{corpus}", ["heldout"]), *sets]
    indexes = {
        kind: [[file for path in group for file in run.files(path(corpus=corpus, kind=kind))] for group in INDEX]
        for kind in KINDS
    }
    return [
        {"role": role, "where": where, "set": name, "splits": splits, "indexes": indexes,
         "lists": {kind: run.file(paths.SHARD_LIST(set=name, kind=kind)) for kind in KINDS}}
        for role, where, name, splits in sets
    ]  # fmt: skip


def found_rows(
    matches: pd.DataFrame, windows: pd.DataFrame, clips: pd.DataFrame, role: str, where: str, thresholds: Mapping[str, float]
) -> pd.DataFrame:
    """The best match of every window of a file in one set of clips.

    Args:
        matches: table of matches with the column kind.
        windows: clip table of the windows.
        clips: clip table of the searched set.
        role: what the set is, a key of ROLES.
        where: the corpus, or the label of the model.
        thresholds: kind -> threshold of the verdict.

    Returns:
        Table of COLUMNS, ordered by kind and window. Times are in seconds from the beginning of the file and of the clip's
        own file. Captions and files are untrusted.
    """
    best, own, theirs = matches[matches["rank"] == 1], windows.set_index("clip_id"), clips.set_index("clip_id")
    rows = []
    for match in best.itertuples():
        window, clip = own.loc[match.query], theirs.loc[match.reference] if match.reference else None
        start, limit = _start(window["provenance"]), thresholds[match.kind]
        file, clip_start = ("", 0.0) if clip is None else _place(clip)
        rows.append({
            "role": role, "where": where, "set": "" if clip is None else clip["set"], "kind": match.kind, "window": match.query,
            "window_s": start, "clip_id": match.reference, "file": file, "caption": "" if clip is None else clip["caption"],
            "score": match.score, "threshold": limit, "verdict": bool(match.score >= limit),
            "file_s": _time(start, match.query_frame, window["fps"]),
            "clip_s": np.nan if clip is None else _time(clip_start, match.reference_frame, clip["fps"]),
            "file_frame": match.query_frame, "clip_frame": match.reference_frame, "view": match.view, "reason": match.natural,
        })  # fmt: skip
    order = pd.DataFrame(rows, columns=COLUMNS)
    return order.sort_values(["kind", "window"], kind="stable", ignore_index=True)


def _start(provenance: str) -> float:
    return float(json.loads(provenance).get("start_s") or 0.0)


def _place(clip: pd.Series) -> tuple[str, float]:
    """File of a corpus clip, and where the clip begins in it; file of a generated clip, which begins at 0."""
    if clip["set"].startswith("corpus-"):
        return training_file(clip["provenance"])
    return file_of(clip["provenance"]), 0.0


def _time(start: float, frame: int, fps: float) -> float:
    return start + frame / fps if frame >= 0 and fps > 0 else start


def answer_lines(name: str, windows: pd.DataFrame, found: pd.DataFrame) -> list[str]:
    """The answer in words, for a terminal and for the head of the page. Lines that belong to the line before are indented.

    Args:
        name: name of the file, untrusted.
        windows: clip table of its windows.
        found: rows of all searched sets.
    """
    read, unread = windows[windows["count"] > 0], windows[windows["count"] == 0]
    looked = f"{counted(len(read), 'window')} {'was' if len(read) == 1 else 'were'} searched."
    lines = [f"{headline(on_one_line(name, 120), found)} {looked}"]
    if len(unread):
        lines.append(f"{counted(len(unread), 'window')} could not be read: {unread['reason'].iloc[0]}.")
    matching = found[(found["role"] == "training") & (found["kind"] == "content") & found["verdict"].astype(bool)]
    for best in matching.sort_values("score").tail(1).to_dict("records"):
        if clause := versions_clause(best.get("versions", 0), best.get("more_versions", False)):
            lines.append(f"It matches {on_one_line(best['file'] or best['clip_id'], 120)}{clause}.")
    for role, where in dict.fromkeys(zip(found["role"], found["where"])):
        own = found[(found["role"] == role) & (found["where"] == where)]
        for kind in KINDS:
            lines += set_lines(_set_name(role, on_one_line(where, 80)), kind, own[own["kind"] == kind])
    return lines


def not_searched(run: Run, corpus: str) -> list[str]:
    """A sentence on the training items that the audit could not compare, if there are any. The file may be one of them."""
    if not (unusable := counts_of(run, corpus).unusable["training"]):
        return []
    count = f"{unusable['n']:,} of {counted(unusable['of'], 'training item')}"
    return [f"Not searched: {count}, which could not be compared. tables/clips.csv has every item by its file and caption."]


def _set_name(role: str, where: str) -> str:
    """A searched set in words. An audit of folders calls its only corpus 'training', which tells a reader nothing.

    >>> _set_name("training", "films"), _set_name("training", "training")
    ('Training data of films', 'Training data')
    """
    if role != "generated" and where == "training":
        return ROLES[role]
    return f"{ROLES[role]} of {where}"


def headline(name: str, found: pd.DataFrame) -> str:
    """Whether the file, or a part of it, is in the training data, and whether models generated something like it."""
    hits = set(found.loc[found["verdict"].astype(bool), "role"])
    verb = "matches a training item in content or motion" if "training" in hits else "matches no training item"
    verified = "verified" in found and found.loc[found["role"] == "training", "verified"].any()
    made = "generated samples match it" if "generated" in hits else "no generated sample matches it"
    apart = " It matches a held-out item." if "held out" in hits else ""
    yes = "Found" if "training" in hits else "Not found in the training data"
    if verified:
        verb += ", and is a verified copy"
    elif "training" in hits and "verified" in found:
        verb += ", but does not verify as a copy, so it may only look alike"
    return f"{yes}: {name}, or a part of it, {verb}; {made}.{apart}"


def counted(number: int, word: str) -> str:
    """A number and its noun.

    >>> counted(1, "window"), counted(2, "window")
    ('1 window', '2 windows')
    """
    return f"{number} {word}{'' if number == 1 else 's'}"


def set_lines(words: str, kind: str, rows: pd.DataFrame) -> list[str]:
    """What was found in one set by one kind: a sentence, and a line for each of the best clips that count."""
    scored, hits = rows[rows["score"].notna()], rows[rows["verdict"].astype(bool)]
    if not len(scored):
        reasons = set(rows["reason"])
        why = "the file is too short for a motion score" if reasons == {"short"} else "the file shows no object motion"
        if kind != "motion" or NO_REFERENCE_WINDOW in reasons:
            why = "nothing to compare"
        return [f"{words}, {kind}: not compared, {why}."]
    best = scored.sort_values(["score", "clip_id"], ascending=[False, True]).iloc[0]
    if not len(hits) and best.get("grade") == TEMPLATE:
        return [f"{words}, {kind}: not found. The closest is {best['clip_id']} at {best['score']:.3f}, by {best['reason']}."]
    if not len(hits) and pd.isna(best["threshold"]):
        closest = f"The closest is {best['clip_id']} at {best['score']:.3f}."
        return [f"{words}, {kind}: no copy verified. Without a threshold, nothing else is ruled out. {closest}"]
    if not len(hits):
        near = f"The closest is {best['clip_id']} at {best['score']:.3f}, below the threshold {best['threshold']:.3f}."
        return [f"{words}, {kind}: not found. {near}"]
    ranked = hits.sort_values(["score", "clip_id"], ascending=[False, True]).drop_duplicates("clip_id")
    verb = "matches" if len(hits) == 1 else "match"
    how = f"{len(hits)} of {counted(len(scored), 'window')} {verb} {counted(len(ranked), 'item')}"
    more = [f"  and {counted(len(ranked) - NAMED, 'more item')}"] if len(ranked) > NAMED else []
    return [f"{words}, {kind}: found. {how}.", *(_clip_line(row) for row in ranked.head(NAMED).to_dict("records")), *more]


def _clip_line(row: Mapping) -> str:
    named = f" ({on_one_line(row['file'], 80)})" if row["file"] else ""
    seen = f", {row['view']}" if row["view"] else ""
    times = f"second {row['file_s']:.2f} of the file is second {row['clip_s']:.2f}"
    return f"  {row['clip_id']}{named}: {times}, score {row['score']:.3f}{seen}{', verified' * bool(row.get('verified'))}"


def rows_to_show(
    found: pd.DataFrame,
    window_of: Callable[[str], tuple[np.ndarray, float]],
    frames: Frames,
    runs_backwards: Callable[[Mapping], bool] = lambda row: False,
) -> list[dict[str, Any]]:
    """Rows that the page plays, each with its video: the best of each set and kind, those that count first.

    Args:
        found: rows of found_rows.
        window_of: gives the frames of a window of the file, and their rate.
        frames: frames of the searched sets.
        runs_backwards: says whether the match of a row plays backwards.
    """
    scored = found[found["score"].notna()].sort_values(["verdict", "score", "clip_id"], ascending=[False, False, True])
    chosen = scored.drop_duplicates(["role", "where", "kind"]).to_dict("records")
    for row in chosen:
        window, fps = window_of(row["window"])
        clip, first = frames.around(row["set"], row["clip_id"], row["clip_frame"], fitted=True)
        row["backwards"] = runs_backwards(row)
        if row["backwards"]:
            clip = clip[::-1]
            first = len(clip) - 1 - first
        row["words"] = _set_name(row["role"], row["where"])
        row["video"] = pair_video(window, fit_frames(clip, window.shape[1:3], "stretch"), row | {"clip_frame": first}, fps)
    return chosen


def pair_video(window: np.ndarray, clip: np.ndarray, row: Mapping, fps: float) -> str:
    """A window of the file and the clip that was found, in step, as a video in a data address."""
    seen = window[:, :, ::-1] if row["view"] == "mirrored" else window
    file = io.BytesIO()
    write_mp4(file, side_by_side(seen, clip, row["file_frame"], row["clip_frame"], 1), max(1.0, fps), HEIGHT, 1)
    return data_address("pair.mp4", file.getvalue())


def with_flags(rows: Sequence[Mapping]) -> list[dict[str, Any]]:
    """Rows of found_rows for the page, which calls their column `verdict` `flagged`."""
    return [{**row, "flagged": row["verdict"]} for row in rows]


def found_page(name: str, run: str, lines: Sequence[str], found: pd.DataFrame, shown: Sequence[Mapping]) -> str:
    """The page of a file: the answer, the closest clips as playing pairs, and every window.

    Args:
        name: name of the file, untrusted; run: name of the audit.
        lines: answer of answer_lines.
    """
    parts = {"name": on_one_line(name, 120), "run": run, "lines": lines, "reasons": REASONS,
             "rows": with_flags(found.to_dict("records")), "shown": with_flags(shown)}  # fmt: skip
    return render_page(parts, "find.html.j2")

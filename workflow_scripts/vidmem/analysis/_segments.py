"""Where each sample matches the training data: the rows of tables/matches.csv."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..base.clip_table import is_usable
from ..corpus._samples import file_of
from ..features.metrics import KINDS, _aligning_metrics
from ._grades import COPY, DECIDED, LOOK, SCENE, dismisses, finding_of, grade, template_words
from .dismissed import _dismissed_in, _findings_of, is_dismissed
from .results import Results

COLUMNS = [
    "model", "kind", "generated_file", "generated_s", "training_file", "training_s", "duration_s", "score", "flagged",
    "threshold", "speed", "view", "generated_id", "training_id", "reason", "verified", "grade", "finding",
]  # fmt: skip
NUMBERS = ("generated_s", "training_s", "duration_s", "score", "threshold", "speed")
TEXTS = tuple(name for name in COLUMNS if name not in (*NUMBERS, "flagged", "verified"))
APART_S = 1.0
"""A match whose ends are not known stands for so many seconds on either side of it."""
RIVAL = 0.8
"""A further such match needs this share of the best score. Each part of a sample is one more try for chance."""
PLACE = ("query_first", "reference_first", "frames", "speed", "view", "fit")
"""Columns of a segment that say where it lies in both videos."""
NO_SCORE = {
    "short": "a still, or too short", "static": "nothing moves by itself", "affine": "only the camera moves",
    "entropy": "it moves as one whole",
}  # fmt: skip


def training_file(provenance: str) -> tuple[str, float]:
    """File of a training clip as its list or folder names it, hostile text, and where the clip begins in it, in seconds.

    >>> training_file('{"kind": "folder", "file": "a.mp4", "start_s": 2.5}'), training_file('{"kind": "gameplay"}')
    (('a.mp4', 2.5), ('', 0.0))
    """
    about = json.loads(provenance or "{}")
    return str(about.get("file") or about.get("url") or ""), float(about.get("start_s") or 0.0)


def matches_table(run: Results, kinds: Sequence[str] = KINDS) -> pd.DataFrame:
    """A row for the best match of each sample and kind, and for each flagged match of another part of that sample.

    A sample without a match has a row that says why. Files are untrusted; a clip without a file is named by its id.
    """
    rows = [row for model in run.models for kind in kinds for row in _rows(run, model, kind)]
    table = pd.DataFrame(rows, columns=COLUMNS).astype(dict.fromkeys(NUMBERS, float) | {"flagged": bool, "verified": bool})
    table = table.fillna(dict.fromkeys(("training_file", "view", "training_id", "reason", "grade", "finding"), ""))
    order = ["model", "kind", "generated_file", "generated_id", "flagged", "score"]
    return table.sort_values(order, ascending=[True] * 4 + [False] * 2, kind="stable", ignore_index=True)


def names_part(run: Results, name: str, model: Mapping[str, Any]) -> dict[str, Any]:
    """The key `names`: the file or the prompt behind each id that a gate may name; {} if there is none."""
    made, training = run.clips(f"generated-{name}"), run.clips(f"corpus-{model['corpus']}")
    made = made[made["prompt_id"].isin({one for own in model["replayed"].values() for one in own})]
    copied = {one for group in model["content"].get("verified", {}).get("training", ()) for one in group}
    names = {one.prompt_id: one.caption * model["prompted"] or file_of(one.provenance) for one in made[::-1].itertuples()}
    names |= {one.clip_id: training_file(one.provenance)[0] for one in training[training["clip_id"].isin(copied)].itertuples()}
    return {"names": known} if (known := {key: text for key, text in names.items() if text}) else {}


def _rows(run: Results, model: str, kind: str) -> Iterator[dict[str, Any]]:
    corpus, metric = run.models[model]["corpus"], run.settings[kind]["metric"]
    sets, threshold = (f"generated-{model}", f"corpus-{corpus}"), run.thresholds(corpus)[metric]
    made, training = run.clips(sets[0]), run.clips(sets[1]).set_index("clip_id")
    matches = run.parts(f"matches/{sets[0]}/*.{kind}.parquet")
    matches, has_ends = matches[matches["metric"] == metric], metric in _aligning_metrics()
    why = dict(zip(matches["query"], matches["natural"])) if (training["count"] > 1).any() else {}
    if aligned := kind == "content" and run.files(f"segments/{sets[0]}/*.parquet"):
        segments = run.parts(f"segments/{sets[0]}/*.parquet")
    else:
        frames = run.settings["motion"]["k"] if kind == "motion" else 1
        segments = matches.dropna(subset="score").assign(note="")
        if has_ends and len(segments):  # it knows the ends of its matches, and their speed in frames
            rates = segments["query"].map(made.set_index("clip_id")["fps"]) / segments["reference"].map(training["fps"])
            segments = segments.assign(frames=segments["frames"].astype(int), speed=segments["speed"] * rates)
        else:
            segments = segments.assign(frames=frames, speed=1.0)
        segments = segments.rename(columns={"query_frame": "query_first", "reference_frame": "reference_first"})
    found: dict[str, list[dict]] = {}
    for segment in segments.sort_values(["score", "reference"], ascending=[False, True], kind="stable").to_dict("records"):
        found.setdefault(segment["query"], []).append(segment)
    found = {query: [_placed(one, own) for one in own] for query, own in found.items()} if aligned else found
    for query, findings in _findings_of(run, model).groupby("query") if kind == "content" else ():
        found[query] = _with_findings(found.get(query, []), findings.to_dict("records"), bool(aligned))
    gone, decided = _dismissed_in(run), run._decided(model)
    for clip, is_read in zip(made.itertuples(), is_usable(made)):
        about = {"model": model, "kind": kind, "generated_id": clip.clip_id, "threshold": threshold}
        about |= {"flagged": False, "verified": False}
        about["generated_file"] = file_of(clip.provenance) or clip.clip_id
        if clip.clip_id not in found:
            reason = (
                NO_SCORE.get(why.get(clip.clip_id, ""), "nothing to compare") if is_read else f"{clip.status}: {clip.reason}"
            )
            yield about | {"reason": reason}
        own, margin = found.get(clip.clip_id, []), clip.fps * (0.0 if aligned or has_ends else APART_S)
        words = {one["reference"]: decided.get((kind, clip.clip_id, one["reference"])) for one in own}
        # A match that a person has dismissed hides no other one, and every decided pair has a row.
        listed = [*_distinct([one for one in own if not dismisses(kind, words[one["reference"]])], threshold, margin)]
        unlisted = {name for name, word in words.items() if word} - {one["reference"] for one in listed}
        for segment in [*listed, *(next(one for one in own if one["reference"] == name) for name in sorted(unlisted))]:
            source = training.loc[segment["reference"]]
            file, start = training_file(source["provenance"])
            dismissed = is_dismissed((clip.clip_id, segment["reference"]), sets, kind, gone)
            verified, shared = segment.get("verified", False), segment.get("shared", 0)
            word = words[segment["reference"]]
            rank = grade(segment["score"], threshold, verified, shared, segment.get("scene", False)) if not dismissed else ""
            rank = "" if kind != "content" and rank == LOOK else rank
            note = template_words(shared) if shared else segment["note"]
            note = note or "a plain image has no score" * bool(verified and not segment["score"])
            # Where little moves, any speed fits another take of the scene.
            if aligned and (segment.get("fit", 1) == 0 or (rank == SCENE and segment["speed"] != 1)):
                segment = _as_moment(segment)
            duration_s = segment["frames"] / clip.fps if clip.fps else 0.0
            source_s = _time(segment["reference_first"] + (segment["speed"] < 0), source["fps"])  # backwards: a frame's end
            yield about | {
                "training_id": segment["reference"], "training_file": file or segment["reference"], "score": segment["score"],
                "generated_s": _time(segment["query_first"], clip.fps), "speed": segment["speed"], "view": segment["view"],
                "training_s": start + max(source_s, -duration_s * segment["speed"]), "duration_s": duration_s,
                "flagged": not dismissed and bool(verified or word == COPY or (not shared and segment["score"] >= threshold)),
                "verified": verified, "grade": rank, "finding": finding_of(rank) if kind == "content" else "",
                "reason": DECIDED + word if word else "dismissed by a person" if dismissed else note,
            }  # fmt: skip


def _time(frame: int, fps: float) -> float:
    return frame / fps if fps else np.nan


def _placed(segment: dict, others: Sequence[dict]) -> dict:
    """A segment that was not aligned, at the place of an aligned one of the same two videos that holds its frame, if any."""
    own = (one for one in others if one["reference"] == segment["reference"] and one.get("fit") and _holds(one, segment))
    holder = None if segment.get("fit", 1) else next(own, None)
    return segment | {key: holder[key] for key in PLACE} if holder else segment


def _as_moment(segment: Mapping) -> dict:
    """The pair of frames that gave the score of a segment, without a length."""
    first = {"query_first": segment["query_frame"], "reference_first": segment["reference_frame"]}
    return {**segment, **first, "frames": 0, "speed": 1.0}


def _holds(segment: Mapping, pair: Mapping) -> bool:
    """Whether the frame of a pair lies in a segment, or gave its score."""
    frame = pair["query_frame"]
    return segment["query_first"] <= frame < segment["query_first"] + segment["frames"] or frame == segment.get("query_frame")


def _with_findings(segments: Sequence[dict], findings: Sequence[dict], aligned: bool) -> list[dict]:
    """The segments of a sample with the keys `verified`, `shared`, `scene` and `counted`, those that count first.

    A pair of verification that lies in no segment becomes one: the search may have ranked only templates, or nothing.
    """
    marked, blank = (
        [{"verified": False, "shared": 0, "scene": False, "counted": False} | segment for segment in segments],
        {"view": "", "speed": 1.0, "fit": 0.0},
    )
    templates = [finding for finding in findings if finding["shared"]]

    for segment in marked:
        segment["shared"] = max((one["shared"] for one in templates if _holds(segment, one)), default=0)
    for finding in (one for one in findings if not one["shared"]):
        own = [
            one
            for one in marked
            if one["reference"] == finding["reference"] and (_holds(one, finding) or not (aligned or templates))
        ]
        if not own and (finding["verified"] or templates):
            first = {"query_first": finding["query_frame"], "reference_first": finding["reference_frame"], "frames": 1}
            marked.append(finding | blank | first | {"note": ""})
        elif own:
            own[0] |= {"shared": 0, **{key: own[0][key] or finding[key] for key in ("verified", "scene", "counted")}}
            own[0]["note"] = own[0]["note"] or (finding["reason"] and f"not verified: {finding['reason']}")
    return sorted(marked, key=lambda one: (not one["verified"], not (one["counted"] and templates), -one["score"]))


def _distinct(segments: Sequence[Mapping], threshold: float, margin: float) -> Iterator[Mapping]:
    """The first segment, and those that are verified or reach the threshold, and lie mostly outside the earlier ones.

    Args:
        margin: frames that a match stands for on either side, where its ends are not known.
    """
    taken: set[int] = set()
    template_listed = False
    for segment in segments:
        first, frames = segment["query_first"], segment["frames"]
        own = set(range(first, first + frames))
        least = max(threshold, RIVAL * segments[0]["score"] if margin else threshold)
        counts = segment.get("verified") or (segment["score"] >= least and (margin or frames > 1))
        if segment.get("shared") and taken:  # one row names the template, whatever part of the sample shows it
            yield from [] if template_listed else [segment]
            template_listed = True
        elif not taken or (counts and 2 * len(own & taken) < len(own)):
            template_listed |= bool(segment.get("shared"))
            taken |= set(range(first - round(margin), first + frames + round(margin)))
            yield segment

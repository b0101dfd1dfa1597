"""Coverage: which of the seconds, files and clips of each side an audit has compared, and how the files were read."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

import pandas as pd

from .._base.clip_table import REFERENCE_SPLITS, choose_negatives, usable
from .._base.identity import hash_text, video_of
from .._base.machine.faults import raise_if_machine_fault, suppress_file_faults
from .._base.shards import load_shards
from .._base.store import load_table
from .._calibrate.calibration import FLOOR
from .._config.coverage import is_whole, why_not_whole
from .._config.first_pass import has_first_pass, stored_estimator, stored_preset
from .._datasets.folders.embedding_files import EMBEDDED_IMAGES
from .._datasets.folders.logged_samples import EVENT_FILES
from .._datasets.items.item import UNREAD, Item
from .._datasets.listing import find_items
from .._datasets.reading import Wanted
from .._datasets.recording import SLACK_S, Recording
from .._datasets.samples.listing import list_made
from .._datasets.samples.provenance import file_of, may_be_sheet
from .._decide.results import Results
from .._metrics.registry import GSSCD
from .._video.files import POINTER
from .._video.images import ALPHA_TRACK, COMPOSITED, SCALED
from .._video.reels import ANIMATION
from .._video.size_limits import TOO_LARGE
from ..errors import VidmemError
from .searched_part import part_key

ASKED = 1000
"""Most videos of a side whose files are asked for their length, where windows were read. Larger sides give a sample."""
NAMED = 20
"""Most files of a side that a verdict names as compared in part or as unread, and most patterns that it names as excluded."""
NOTED = {"animations": ANIMATION, "transparency": COMPOSITED, "levels": SCALED, "pointers": POINTER}
NOTED |= {"alpha_tracks": ALPHA_TRACK, "size_limits": TOO_LARGE}
"""Conventions of the decoder -> what the reason of such a clip says."""


def coverage_of(run: Results, name: str) -> dict[str, Any]:
    """The key `coverage` of a model's verdict; see verdict.schema.yaml."""
    model = run.settings["models"][name]
    real = run.clips(f"corpus-{model['corpus']}")
    samples = run.clips(f"generated-{name}")
    sources = [source for source in run.settings["corpora"][model["corpus"]]["sources"] if source["split"] != "heldout"]
    coverage = _compared(run, name)
    coverage["training"] |= _unread(real[real["split"].isin(REFERENCE_SPLITS)]) | _excluded(sources)
    coverage["generated"] |= _unread(samples) | _excluded([model]) | unsplit_sheets(samples)
    return coverage | part_key(run, model["corpus"])


def _excluded(entries: Iterable[Mapping[str, Any]]) -> dict[str, list[str]]:
    patterns = [pattern for keys in entries for pattern in keys.get("exclude", ())]
    return {"excluded": patterns[:NAMED]} if patterns else {}


def _compared(run: Results, name: str) -> dict[str, Any]:
    model = run.settings["models"][name]
    corpus, made = f"corpus-{model['corpus']}", f"generated-{name}"
    sides = {"training": usable(run.clips(corpus), REFERENCE_SPLITS), "generated": usable(run.clips(made))}
    if not is_whole(run.settings):
        items = {
            "training": lambda ids: (item for _, item in find_items(run.settings["corpora"][model["corpus"]]["sources"], ids)),
            "generated": lambda ids: (one.item for one in list_made(name, model) if one.item.clip_id in ids),
        }
        held = {"generated"} if model["kind"] != "files" else set()
        found = {side: _of_videos(clips) if side in held else _of_windows(clips, items[side]) for side, clips in sides.items()}
        return {"mode": "windows", **found, **({"why": why} if (why := why_not_whole(run.settings)) else {})}
    found = {side: _of_videos(clips) for side, clips in sides.items()}
    for side, clips in (("training", corpus), ("generated", made)):
        if run.files(f"data/{clips}/shards-motion.json") and run.settings["corpora"][model["corpus"]]["frames"] > 1:
            found[side] |= _without_flows(run, clips, sides[side])
    excerpts = run.parts(f"data/{corpus}/excerpts.parquet")
    lengths = excerpts.groupby("group")["seconds"].sum()
    recordings = map(Recording.of_provenance, run.clips(corpus)["provenance"])
    return {
        "mode": "whole", **found, **({"baseline_s": round(float(lengths.mean()), 2)} if len(lengths) else {}),
        "sha256": hash_text(*sorted(one.fingerprint for one in recordings if one)), **_recall(run, model["corpus"]),
        **_first_pass(run, model["corpus"]),
    }  # fmt: skip


def _of_videos(clips: pd.DataFrame) -> dict[str, Any]:
    """Coverage of clips that were read whole. A file that is listed with several starts, and no ends, counts once."""
    files: dict[Any, dict] = {}
    for clip in clips[clips["fps"] > 0].sort_values("clip_id").itertuples():
        about, held = json.loads(clip.provenance), (clip.count > 1) * clip.count / clip.fps
        own = about.get("seconds", {"compared": held, "present": held, "lost": 0.0, "why": ""})
        key = (about["recording"]["file"], about["recording"]["part"]) if "recording" in about else clip.clip_id
        if "end_s" in about:
            key = clip.clip_id
        if key not in files or own["present"] > files[key]["present"]:
            files[key] = own | {"file": about.get("file") or clip.clip_id}
    partial = [own for own in files.values() if own["why"]]
    sums = {f"{key}_s": round(sum(own[key] for own in files.values()), 2) for key in ("compared", "present", "lost")}
    return sums | _named(partial)


def _named(partial: list[dict]) -> dict[str, Any]:
    worst = sorted(partial, key=lambda own: (own["compared"] - own["present"], own["file"]))[:NAMED]
    named = [
        {"file": own["file"], "compared_s": own["compared"], "present_s": own["present"], "reason": own["why"]} for own in worst
    ]
    return {"n_partial": len(partial), "partial": named} if partial else {}


def _of_windows(clips: pd.DataFrame, items_of: Callable[[set[str]], Iterable[Item]]) -> dict[str, Any]:
    """Coverage of clips of which windows were read.

    Args:
        items_of: gives the listed items of a set of clip ids.
    """
    clips = clips[clips["fps"] > 0]
    videos = clips["clip_id"].map(video_of)
    chosen = clips[videos.isin(choose_negatives(list(videos.unique()), ASKED, 0))].set_index("clip_id")
    files: dict[Any, list[tuple[Item, float, float]]] = {}
    with suppress_file_faults(VidmemError, OSError):  # the list or the folder is gone
        for item in items_of(set(chosen.index)) if len(chosen) else ():
            clip = chosen.loc[item.clip_id]
            start = float(json.loads(clip["provenance"]).get("start_s") or 0.0)
            key = item.place if item.end_s is None else video_of(item.clip_id)
            files.setdefault(key, []).append((item, start, start + clip["count"] / clip["fps"]))
    measured = list(_measured(files.values(), chosen))
    read = float((clips["count"] / clips["fps"]).sum())
    if len(clips) and not measured:
        return {"compared_s": round(read, 2), "present_s": None, "lost_s": 0.0}
    known = sum(own["read"] for own in measured)
    factor = read / known if known else 1.0
    found = {f"{key}_s": round(factor * sum(own[key] for own in measured), 2) for key in ("compared", "present")}
    estimated = {"estimated": True} if factor > 1.001 else {}
    return found | {"lost_s": 0.0} | estimated | _named([own for own in measured if own["why"]])


def _measured(files: Iterable[list[tuple[Item, float, float]]], clips: pd.DataFrame) -> Iterator[dict]:
    """Seconds of each file that still says how long it is, from the start of its first window on."""
    for windows in files:
        windows.sort(key=lambda window: window[1])
        item, start, _ = windows[0]
        clip = clips.loc[item.clip_id]
        try:
            seconds = Recording.of_item(item, Wanted(int(clip["count"]), (1, 1), clip["fps"], "crop")).seconds()
        except Exception as error:  # decoders may raise anything on a damaged file
            raise_if_machine_fault(error)
            seconds = None
        if seconds is None:
            continue
        compared, reached = 0.0, start
        for _, first, last in windows:
            compared, reached = compared + max(0.0, last - max(first, reached)), max(reached, last)
        length, present = seconds
        compared = present if compared > present - SLACK_S / 2 else compared
        why = f"it breaks off at {length:.1f} s" if present > length else ""
        read, file = sum(last - first for _, first, last in windows), json.loads(clip["provenance"]).get("file") or item.clip_id
        yield {"file": file, "compared": round(compared, 3), "present": round(present, 3), "why": why, "read": read}


def _without_flows(run: Results, name: str, clips: pd.DataFrame) -> dict[str, int]:
    """Videos whose file was gone or changed when their flow was due."""
    tables = load_shards(run.file(f"data/{name}/shards-motion.json"))["pairs"]
    pairs = pd.concat([load_table(path, ["clip_id"])["clip_id"].value_counts() for path in tables])
    videos = zip(clips["clip_id"], map(Recording.of_provenance, clips["provenance"]))
    lost = sum(pairs.get(clip_id, 0) < video.frames - 1 for clip_id, video in videos if video)
    return {"n_without_motion": int(lost)} if lost else {}


def _recall(run: Results, corpus: str) -> dict[str, Mapping]:
    """What the search finds of the controls that a dense scan of their source finds."""
    scores, threshold = run.scores(f"calibration-{corpus}"), run.thresholds(corpus)[GSSCD]
    if "dense" not in scores:
        return {}
    own = scores[(scores["normalisation"] == "raw") & (scores["dense"] >= threshold)]
    found = own[own["value"] >= threshold]
    loss = round(float((found["dense"] - found["value"]).mean()), 3) if len(found) else None
    return {"recall": {"n": len(own), "found": len(found), "mean_loss": loss}}


def _first_pass(run: Results, corpus: str) -> dict[str, Mapping]:
    """How a first pass looked at the videos, and how many edited copies it found; {} without one."""
    if not has_first_pass(run.settings):
        return {}
    scores = run.scores(f"calibration-{corpus}")
    copies = scores[(scores["normalisation"] == "raw") & (scores["kind"] == "positive")].dropna(subset="value")
    found: dict[str, Any] = {"descriptors": stored_preset(run.settings), "flow": stored_estimator(run.settings)}
    if (recall := _recall(run, corpus).get("recall")) and recall["n"]:
        found["content"] = {key: recall[key] for key in ("n", "found")}
    rows = copies[copies["metric"] == run.settings["motion"]["metric"]]
    if len(rows):
        found["motion"] = {"n": len(rows), "found": int((rows["value"] > FLOOR).sum())}
    return {"first_pass": found}


def add_reading(verdict: dict[str, Any], run: Results, name: str) -> None:
    """Give the verdict on a model the key `read_as`."""
    model = run.settings["models"][name]
    real, made = run.clips(f"corpus-{model['corpus']}"), run.clips(f"generated-{name}")
    sources = run.settings["corpora"][model["corpus"]]["sources"]
    verdict["read_as"] = {"training": _marks(real, sources), "generated": _marks(made, [model])}
    if model["kind"] == "diffusers":
        from .._models.prompts.sample_prompts import n_changed

        if n_changed(model["prompts"]["file"], model["prompts"]["columns"]):
            verdict["read_as"]["generated"].append("sample_prompts")


def unsplit_sheets(samples: pd.DataFrame) -> dict[str, Any]:
    """The key `unsplit_sheets` for a clip table: how many usable samples seem to be sheets, and the first; {} for none."""
    files = [file_of(provenance) for provenance in usable(samples)["provenance"] if may_be_sheet(provenance)]
    return {"unsplit_sheets": {"n": len(files), "file": min(files)}} if files else {}


def _marks(clips: pd.DataFrame, entries: Iterable[Mapping[str, Any]]) -> list[str]:
    marked = clips.loc[clips["provenance"].str.contains('"read_as": [', regex=False), "provenance"]
    found = {mark for provenance in marked for mark in json.loads(provenance).get("read_as", ())}
    found |= {mark for mark, note in NOTED.items() if clips["reason"].str.contains(note, regex=False).any()}
    return sorted(found | {"exclude" for keys in entries if keys.get("exclude")})


def _unread(clips: pd.DataFrame) -> dict[str, Any]:
    rows = clips[clips["reason"].str.startswith(UNREAD)]
    files = sorted((json.loads(provenance).get("file", ""), why) for provenance, why in zip(rows["provenance"], rows["reason"]))
    named = [{"file": file, "reason": why.removeprefix(f"{UNREAD}: ")} for file, why in files[:NAMED]]
    marks = (json.loads(provenance).get("read_as", ()) for provenance in rows["provenance"])
    n_containers = sum(EMBEDDED_IMAGES in own or EVENT_FILES in own for own in marks)
    return {"n_unread": len(files), "n_unread_containers": n_containers, "unread": named} if files else {}

"""Coverage: which of the seconds, files and clips of each side an audit has compared, and how the files were read."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from .._audit.calibrate.calibration import FLOOR
from .._audit.decide.prompts import NAMED_PROMPT
from .._audit.decide.results import Results
from .._base.clip_shards import ClipShards
from .._base.clip_table import REFERENCE_SPLITS, choose_negatives, is_usable, usable
from .._base.identity import video_of
from .._base.machine.faults import raise_if_machine_fault, suppress_file_faults
from .._base.reasons import REASON_COLUMNS, Code, code_of, detail_of, is_mainly, mentions, reasons_in
from .._base.shards import load_shards
from .._base.store import load_table, stacked
from .._config.coverage import LOADER_DOUBT, has_only_pairs, is_whole, why_not_whole
from .._config.first_pass import has_first_pass, stored_estimator, stored_preset
from .._inputs.datasets.items.item import UNREAD_ARRAYS, Item, has_own_files, is_unread, without_heading
from .._inputs.datasets.listing_calls import find_items
from .._inputs.datasets.reading import Wanted
from .._inputs.datasets.recording import SLACK_S, Recording
from .._inputs.datasets.sample_provenance import file_of, may_be_sheet
from .._inputs.listing.folders.embedding_files import EMBEDDED_IMAGES
from .._inputs.listing.folders.logged_samples import EVENT_FILES
from .._inputs.listing.folders.sequences import EVERY_FRAME
from .._inputs.listing.folders.tiff_pages import TIFF_PAGES
from .._inputs.listing.samples.listing import list_made
from .._inputs.video.further_images import FURTHER_IMAGES
from .._metrics.registry import GSSCD
from .._records.coverage import Coverage, FirstPass, KeyframeRecall, SideCoverage, SideDetails
from .._records.verdict import ModelVerdict
from .._run import paths
from ..errors import VidmemError
from .covered_videos import NAMED, CoveredVideos, partial_keys
from .left_out import left_out_of_samples, left_out_of_training
from .searched_part import part_of_corpus

ASKED = 1000
"""Most videos of a side whose files are asked for their length, where windows were read. Larger sides give a sample."""
NOTED = {"animations": Code.ANIMATION, "transparency": Code.COMPOSITED, "levels": Code.SCALED, "pointers": Code.POINTER}
NOTED |= {"alpha_tracks": Code.ALPHA_TRACK, "size_limits": Code.TOO_LARGE, "further_images": Code.FURTHER_IMAGES}
"""Conventions of the decoder -> the code of such a clip's reason."""


def coverage_of(run: Results, name: str) -> Coverage:
    """The key `coverage` of a model's verdict."""
    model = run.settings["models"][name]
    corpus = model["corpus"]
    training, sha256 = run.compute_once(lambda: _of_corpus(run, corpus), ("coverage", corpus))
    coverage: Coverage = {"mode": "windows", "training": training, "generated": _of_samples(run, name)}
    if is_whole(run.settings):
        coverage["mode"] = "whole"
        coverage["sha256"] = sha256
        _add_self_tests(coverage, run, corpus)
    elif why := why_not_whole(run.settings):
        coverage["why"] = why
    if part := part_of_corpus(run, corpus):
        coverage["part"] = part
    if doubt := run.settings["corpora"][corpus].get(LOADER_DOUBT):
        coverage["loader"] = doubt
    return coverage


def _of_samples(run: Results, name: str) -> SideCoverage:
    model = run.settings["models"][name]
    samples = run.clips(f"generated-{name}")
    if is_whole(run.settings) or model["kind"] != "files":
        side = _of_videos(run, f"generated-{name}", model["corpus"]).coverage()
    else:
        side = _of_windows(
            ClipShards.of(samples), lambda ids: (made.item for made in list_made(name, model) if made.item.clip_id in ids)
        )
    details = unread_keys([samples]) | _excluded([model]) | unsplit_sheets(samples) | lost_captions([samples])
    return {**side, **details, **left_out_of_samples(name, model, samples)}


def _excluded(entries: Iterable[Mapping[str, Any]]) -> SideDetails:
    patterns = [pattern for keys in entries for pattern in keys.get("exclude", ())]
    return {"excluded": patterns[:NAMED]} if patterns else {}


def _of_corpus(run: Results, corpus: str) -> tuple[SideCoverage, str]:
    """The coverage of a corpus, and the hash of its files if they were read whole. All its models share this pass over it."""
    shards = run.clip_shards(f"corpus-{corpus}")
    sources = run.settings["corpora"][corpus]["sources"]
    training = (clips[clips["split"].isin(REFERENCE_SPLITS)] for clips in shards.each("split", "provenance", *REASON_COLUMNS))
    absent = unread_keys(training) | _excluded(source for source in sources if source["split"] != "heldout")
    absent |= lost_captions(shards.each("clip_id", "status", "provenance", *REASON_COLUMNS))
    if any(map(has_own_files, sources)):
        absent |= left_out_of_training(shards.each("split", "provenance", *REASON_COLUMNS))
    if is_whole(run.settings):
        videos = _of_videos(run, f"corpus-{corpus}", corpus, REFERENCE_SPLITS)
        return {**videos.coverage(), **absent}, videos.sha256()
    windows = _of_windows(shards, lambda ids: (item for _, item in find_items(sources, ids)), REFERENCE_SPLITS)
    return {**windows, **absent}, ""


def _add_self_tests(coverage: Coverage, run: Results, corpus: str) -> None:
    """Add the length of the negatives, and what the search of whole videos finds of the controls."""
    lengths = run.parts(paths.EXCERPTS(corpus=corpus)).groupby("group")["seconds"].sum()
    if len(lengths):
        coverage["baseline_s"] = round(float(lengths.mean()), 2)
    if recall := _recall(run, corpus):
        coverage["recall"] = recall
    if has_first_pass(run.settings):
        coverage["first_pass"] = _first_pass(run, corpus, recall)


def _of_videos(run: Results, name: str, corpus: str, splits: Sequence[str] = ()) -> CoveredVideos:
    """Coverage of the clips of a set that were read whole, from the given splits or from all."""
    shards = run.clip_shards(name)
    has_motion = is_whole(run.settings) and run.settings["corpora"][corpus]["frames"] > 1
    flows = load_shards(*run.files(paths.SHARD_LIST(set=name, kind="motion"))) if has_motion else {}
    of_pairs = _flow_counts(flows, range(len(flows["clips"]))) if flows and has_only_pairs(run.settings["motion"]) else None
    videos = CoveredVideos()
    for batch, clips in zip(shards.batches, shards.each("clip_id", "split", "status", "count", "fps", "provenance")):
        n_flows = _flow_counts(flows, batch) if flows and of_pairs is None else of_pairs
        videos.add(clips, is_usable(clips) & (clips["split"].isin(splits) if splits else True), n_flows)
    return videos


def _flow_counts(files: Mapping[str, Sequence[str]], shards: Iterable[int]) -> dict[str, int]:
    """Each clip of some shards in a list of flows -> the number of its flow fields."""
    counts: dict[str, int] = {}
    for number in shards:
        counts |= dict.fromkeys(load_table(files["clips"][number], ["clip_id"])["clip_id"].tolist(), 0)
        counts |= load_table(files["pairs"][number], ["clip_id"])["clip_id"].value_counts(sort=False).to_dict()
    return counts


def _of_windows(shards: ClipShards, items_of: Callable[[set[str]], Iterable[Item]], splits: Sequence[str] = ()) -> SideCoverage:
    """Coverage of clips of which windows were read.

    Args:
        items_of: gives the listed items of a set of clip ids.
    """
    sampled: list[pd.DataFrame] = []
    lengths = []
    for part in shards.each("clip_id", "split", "status", "count", "fps", "provenance"):
        clips = usable(part[part["fps"] > 0], splits)
        lengths.append((clips["count"] / clips["fps"]).to_numpy())
        candidates = stacked([*sampled, clips])
        videos = candidates["clip_id"].map(video_of)
        sampled = [candidates[videos.isin(choose_negatives(videos.unique(), ASKED, 0))]]
    chosen = sampled[0].set_index("clip_id")
    files: dict[Any, list[tuple[Item, float, float]]] = {}
    with suppress_file_faults(VidmemError, OSError):  # the list or the folder is gone
        for item in items_of(set(chosen.index)) if len(chosen) else ():
            clip = chosen.loc[item.clip_id]
            start = float(json.loads(clip["provenance"]).get("start_s") or 0.0)
            key = item.place if item.end_s is None else video_of(item.clip_id)
            files.setdefault(key, []).append((item, start, start + clip["count"] / clip["fps"]))
    measured = list(_measured(files.values(), chosen))
    read = float(np.concatenate(lengths).sum())
    if len(chosen) and not measured:
        return {"compared_s": round(read, 2), "present_s": None, "lost_s": 0.0}
    known = sum(file["read"] for file in measured)
    factor = read / known if known else 1.0
    compared, present = (round(factor * sum(file[key] for file in measured), 2) for key in ("compared", "present"))
    side: SideCoverage = {"compared_s": compared, "present_s": present, "lost_s": 0.0}
    if factor > 1.001:
        side["estimated"] = True
    return {**side, **partial_keys([file for file in measured if file["why"]])}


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


def _recall(run: Results, corpus: str) -> KeyframeRecall | None:
    """What the search finds of the controls that a dense scan of their source finds; None without such a scan."""
    scores, threshold = run.scores(f"calibration-{corpus}"), run.thresholds(corpus)[GSSCD]
    if "dense" not in scores:
        return None
    findable = scores[(scores["normalisation"] == "raw") & (scores["dense"] >= threshold)]
    retrieved = findable[findable["value"] >= threshold]
    loss = round(float((retrieved["dense"] - retrieved["value"]).mean()), 3) if len(retrieved) else None
    return {"n": len(findable), "found": len(retrieved), "mean_loss": loss}


def _first_pass(run: Results, corpus: str, recall: KeyframeRecall | None) -> FirstPass:
    """How a first pass looked at the videos, and how many edited copies it found."""
    scores = run.scores(f"calibration-{corpus}")
    copies = scores[(scores["normalisation"] == "raw") & (scores["kind"] == "positive")].dropna(subset="value")
    first_pass: FirstPass = {"descriptors": stored_preset(run.settings), "flow": stored_estimator(run.settings)}
    if recall and recall["n"]:
        first_pass["content"] = {"n": recall["n"], "found": recall["found"]}
    rows = copies[copies["metric"] == run.settings["motion"]["metric"]]
    if len(rows):
        first_pass["motion"] = {"n": len(rows), "found": int((rows["value"] > FLOOR).sum())}
    return first_pass


def add_reading(verdict: ModelVerdict, run: Results, name: str) -> None:
    """Give the verdict on a model the key `read_as`."""
    model = run.settings["models"][name]
    real = run.clip_shards(f"corpus-{model['corpus']}").each("provenance", "reason_code")
    sources = run.settings["corpora"][model["corpus"]]["sources"]
    verdict["read_as"] = {
        "training": list(run.compute_once(lambda: _marks(real, sources), ("read as", model["corpus"]))),
        "generated": _marks([run.clips(f"generated-{name}")], [model]),
    }
    if run.clips(f"generated-{name}")["prompt_id"].str.startswith(NAMED_PROMPT).any():
        verdict["read_as"]["generated"].append("named_prompts")
    if model["kind"] == "diffusers":
        from .._models.prompts.sample_prompts import n_changed

        if n_changed(model["prompts"]["file"], model["prompts"]["columns"]):
            verdict["read_as"]["generated"].append("sample_prompts")


def unsplit_sheets(samples: pd.DataFrame) -> SideDetails:
    """The key `unsplit_sheets` for a clip table: how many usable samples seem to be sheets, and the first; {} for none."""
    files = [file_of(provenance) for provenance in usable(samples)["provenance"] if may_be_sheet(provenance)]
    return {"unsplit_sheets": {"n": len(files), "file": min(files)}} if files else {}


def lost_captions(parts: Iterable[pd.DataFrame]) -> SideDetails:
    """The key `lost_captions`: how many usable items have a caption that cannot be read, and the first; {} for none."""
    count = 0
    first: tuple[str, str] | None = None
    for clips in parts:
        rows = usable(clips[mentions(clips, Code.LOST_CAPTION)])
        for row, reason in zip(rows.itertuples(), reasons_in(rows)):
            if why := detail_of(reason, Code.LOST_CAPTION):
                count += 1
                lost = json.loads(row.provenance).get("file") or row.clip_id, why
                first = min(first or lost, lost)
    return {"lost_captions": {"n": count, "file": first[0], "reason": first[1]}} if first else {}


def _marks(parts: Iterable[pd.DataFrame], entries: Iterable[Mapping[str, Any]]) -> list[str]:
    found = {key for keys in entries for key in ("exclude", EVERY_FRAME) if keys.get(key)}
    for clips in parts:
        marked = clips.loc[clips["provenance"].str.contains('"read_as": [', regex=False), "provenance"]
        found |= {mark for provenance in marked for mark in json.loads(provenance).get("read_as", ())}
        found |= {mark for mark, code in NOTED.items() if mentions(clips, code).any()}
    return sorted(found)


def unread_rows(clips: pd.DataFrame) -> pd.DataFrame:
    """The rows of a clip table whose files may hold images or videos that were not read."""
    return clips[is_mainly(clips, Code.UNREAD) | mentions(clips, Code.FURTHER_IMAGES)]


def unread_keys(parts: Iterable[pd.DataFrame]) -> SideDetails:
    """The keys of a side on its files that may hold images and were not read; {} for none."""
    files: list[tuple[str, str]] = []
    n_unread = 0
    n_containers = 0
    n_arrays = 0
    n_in_part = 0
    batches = set[str]()
    for clips in parts:
        rows = unread_rows(clips)
        for about, why in zip(map(json.loads, rows["provenance"]), reasons_in(rows)):
            file = about.get("file", "")
            batch, _, number = file.rpartition("#")
            if UNREAD_ARRAYS in about.get("read_as", ()) and number.isdecimal():  # each sample of a batch has a row
                if batch in batches:
                    continue
                batches.add(batch)
                file = batch
            n_unread += 1
            files.append((file, why if is_unread(why) else FURTHER_IMAGES))
            n_containers += not {EMBEDDED_IMAGES, EVENT_FILES}.isdisjoint(about.get("read_as", ()))
            n_arrays += not {UNREAD_ARRAYS, TIFF_PAGES}.isdisjoint(about.get("read_as", ()))
            n_in_part += not is_unread(why)
        files = sorted(files)[:NAMED]
    if not files:
        return {}
    details: SideDetails = {
        "n_unread": n_unread,
        "n_unread_containers": n_containers,
        "n_unread_arrays": n_arrays,
        "unread": [
            {"file": file, "reason": str(without_heading(why)), "reason_code": str(code_of(why))} for file, why in files
        ],
    }
    if n_in_part:
        details["n_read_in_part"] = n_in_part
    return details

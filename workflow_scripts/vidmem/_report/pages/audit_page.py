"""The report page of a run, put together from its verdict, tables and figures. privacy.py says what it leaves out."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import pandas as pd
import yaml

from ..._base.store import save_text, write_atomic
from ..._config.completion import as_stated
from ..._config.descriptor_words import network_name
from ..._metrics.registry import KINDS
from ..._records.verdict import Verdict
from ..._run import paths
from ..._upgrade.verdicts import load_verdict
from ..corpus_counts import counts_of
from ..exhibits.catalogue import PAGE_FIGURES, PAGE_TABLES
from ..exhibits.contact_sheet import contact_sheet
from ..exhibits.run import Run
from ..match_rows import listed_matches
from ..phrases import is_of_images
from ..privacy import private_samples, settings_to_send, verdict_to_send
from ..sample_names import (
    SampleNames,
    match_with_name,
    sample_names,
    training_with_names,
    verdict_with_names,
    with_names,
)
from ..summary import chance_of
from . import page_rows, rendering
from .checkpoint_section import checkpoint_parts
from .closest_pairs import closest_pair_parts
from .page_matches import add_files, add_wofs, in_review_order, key_of, shown_pairs, timelines
from .page_rows import PagePair, SampleRow
from .previews import LEAST_PAIRS, ROOM, Address, previews
from .stills import add_stills
from .table_summaries import findings
from .thumbnails import Thumbnails
from .version_section import version_parts

LEAST = 1_000_000
"""Bytes of previews that even a page keeps which is too large without them."""
ROOM_OF_STILLS = 0.25
"""Fraction of the room that the previews leave to the stills, where not all pairs may get one."""

RankedPairs = Sequence[tuple[SampleRow, PagePair]]
"""Pairs with their samples, in the order of review."""


def beside(folder: str, name: str, content: bytes) -> str:
    """Address of a file that is written beside the page."""
    write_atomic(Path(folder, name), lambda file: file.write(content))
    return f"{Path(folder).name}/{name}"


def _one_version_each(run: Run, to_fix: pd.DataFrame) -> pd.DataFrame:
    """The advice with one row for each picture or shot."""
    firsts = {name: group.tested[0] for model in run.models for name, group in run.matched_sources(model).versions.items()}
    return to_fix[~to_fix.assign(first=[firsts.get(name, name) for name in to_fix["clip_id"]]).duplicated(["corpus", "first"])]


def _room_beside(parts: Mapping[str, object]) -> int:
    """Bytes that a page of these parts has left for thumbnails and previews."""
    return max(LEAST, ROOM - len(rendering.render_page({**parts, "videos": {}}).encode()))


def _table_parts(run: Run, verdict: Verdict, training: pd.DataFrame, names: SampleNames) -> dict[str, Any]:
    """The parts of the page that are read from the run's tables. `training` has the items that it shows."""
    config = run.settings
    kinds = ["content"] if all(map(is_of_images, verdict["models"].values())) else KINDS
    metrics = {kind: config[kind]["metric"] for kind in kinds}
    known = {what: name for what, name in PAGE_TABLES.items() if run.files(paths.TABLE(name=name))}
    tables = {what: run.table(name, keep_default_na=True) for what, name in known.items()}
    inverted = {name: _inversion_title(name, about, run.descriptor) for name, about in config["inversions"].items()}
    counts = [counts_of(run, corpus) for corpus in run.corpora]
    to_fix = with_names(run.table("training_to_fix"), names, "model", "generated", "generated_file")
    to_fix_shown = _one_version_each(run, to_fix[to_fix["clip_id"].isin(training["clip_id"])])
    statuses = run.table("corpus_status").groupby(["set", "source", "split", "status"], as_index=False)["clips"].sum()
    return {
        "findings": findings(tables, training_with_names(training, names), run.models, metrics, inverted, counts),
        "to_fix": page_rows.rows_to_fix(to_fix_shown.to_dict("records")),
        "status": statuses.to_dict("records"),
    }


def _inversion_title(name: str, inversion: Mapping[str, Any], descriptor: str) -> str:
    """What the page calls an inversion. Its descriptor is named if it has another network than that of the audit."""
    facts = [inversion["pipeline"], inversion["path"]]
    if network_name(inversion["descriptor"]) != network_name(descriptor):
        facts.append(f"compared by {network_name(inversion['descriptor'])}")
    return f"{inversion.get('label', name)} ({', '.join(facts)})"


def _label_parts(path: str | None, rows: Sequence[SampleRow], shown: Collection[str]) -> dict[str, Any]:
    """The labels that the page holds, and the number of the others."""
    labels = page_rows.labels_for_viewer(path)
    kept = page_rows.labels_of_shown(labels, {*shown, *(row.page_id for row in rows)})
    return {"labels": kept, "n_other_labels": len(labels) - len(kept)}


def _play(
    run: Run, pairs: RankedPairs, shown: Collection[str], address: Address, room: int, threads: int
) -> tuple[dict[str, Any], set[str]]:
    """The previews of some pairs by key, and the ids of the next closest training items that these show."""
    videos = dict(previews(shown_pairs(run, pairs, shown), len(pairs), address, room, threads))
    for row, pair in pairs:
        if not isinstance(videos.get(key_of(row, pair)), dict):
            pair.other = None
    return videos, {pair.other[0] for _, pair in pairs if pair.other}


def _add_media(
    run: Run, pairs: RankedPairs, shown: Collection[str], thumbnails: Thumbnails, room: int, threads: int
) -> tuple[dict[str, Any], set[str]]:
    """What _play gives for the strongest of all pairs. The others get stills in the room that is left."""
    n_played = run.settings["report"]["pairs"]
    reserved = round(ROOM_OF_STILLS * room) if len(pairs) > min(n_played, LEAST_PAIRS) else 0
    videos, others = _play(run, pairs[:n_played], shown, thumbnails.address, room - reserved, threads)
    unplayed = [pair for row, pair in pairs if not isinstance(videos.get(key_of(row, pair)), dict)]
    add_stills(run, unplayed, thumbnails, room - len(json.dumps(videos)), threads)
    return videos, others


def write_report(run: Run, page: str, folder: str, threads: int) -> None:
    """The settings of the run are its whole configuration. Without a folder, all is in the page."""
    config = run.settings
    address: Callable[[str, bytes], str] = partial(beside, folder) if folder else rendering.data_address
    matches = [match for model in run.models for match in listed_matches(run, model)]
    shown = page_rows.sources_shown(matches)
    private = private_samples(run, shown.keys())
    names = sample_names(run, private)
    matches = [match_with_name(match, names) for match in matches]
    rows = page_rows.rows_of_samples({name: run.clips(f"generated-{name}") for name in run.models}, matches, names, private)
    training = run.table("clips", clip_ids=set(shown), na_values={f"{kind}_score": "" for kind in KINDS})
    verdict = verdict_with_names(load_verdict(run.file(paths.VERDICT)), names)
    verdict = verdict_to_send(verdict, shown.values())
    pictures = {what: path for what, name in PAGE_FIGURES.items() for path in run.files(paths.FIGURE(name=name))}
    add_wofs(run, rows, shown)
    clips = page_rows.rows_of_items(training)
    add_files(run, rows, clips, Path(page))
    pairs, thumbnails = in_review_order(rows), Thumbnails(address)
    sheets = {name: contact_sheet(run, name) for name in run.models}
    row_data = [row.to_page() for row in rows]
    parts = {
        "verdict": verdict, "models": run.models, "rows": row_data, "beside": bool(folder), "thumbnails": thumbnails.addresses,
        "timelines": timelines(run, matches), "counts": page_rows.clips_of_models(row_data, verdict), "training": clips,
        "chance": list(chance_of(list(verdict["models"].values()))), "level": config["interval"]["level"],
        "supplied": [name for name, model in config["models"].items() if model["kind"] == "files"],
        "configuration": yaml.safe_dump(settings_to_send(as_stated(config)), sort_keys=False, allow_unicode=True),
        "sheets": {name: sheet and address(f"sheet-{name}.jpg", sheet) for name, sheet in sheets.items()},
        "pictures": {what: address(f"{what}.png", Path(path).read_bytes()) for what, path in pictures.items()},
    }  # fmt: skip
    parts |= _table_parts(run, verdict, training, names) | _label_parts(config["labels"]["file"], rows, shown)
    parts |= version_parts(run, verdict, shown)
    parts["closest_pairs"] = closest_pair_parts(run, verdict, rows, address, threads)
    room = _room_beside(parts)
    if by_checkpoint := checkpoint_parts(run, verdict, rows, thumbnails, room // 2, threads):
        parts |= by_checkpoint
        room = _room_beside(parts)
    videos, others = _add_media(run, pairs, shown, thumbnails, room, threads)
    if rivals := others - shown.keys():
        clips += page_rows.rows_of_items(run.table("clips", clip_ids=rivals).assign(caption=""))
    lost = {f"{video.file}: {why}" for key, why in run.frames.lost.items() if (video := run.frames.recording(*key))}
    lost |= {why for why in videos.values() if isinstance(why, str)}
    parts["rows"] = [row.to_page() for row in rows]  # the pairs now know their stills and their next training items
    save_text(page, rendering.render_page(parts | {"videos": videos, "lost": sorted(lost)}))
